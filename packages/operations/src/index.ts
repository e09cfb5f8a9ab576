/** Kavka's own admin requests, and the rules that diagnose clusters, groups and links. */
export { startupProblem } from './admin/startup-problem.ts'
export { brokerReport, groupReports } from './admin/broker-report.ts'
export { describeTop, TOP_ORDERS } from './admin/top.ts'
export type { Top, TopQuery } from './admin/top.ts'
export { clusterEvidence } from './admin/cluster-evidence.ts'
export { diagnoseCluster } from './diagnosis/cluster/diagnose-cluster.ts'
export type { ClusterDiagnosis } from './diagnosis/cluster/diagnose-cluster.ts'
export { missingReplicas, surveyInSteps } from './diagnosis/cluster/topic-survey.ts'
export {
  BACKUP_VERDICT_KINDS,
  TIERING_VERDICT_KINDS,
  VERDICT_KINDS,
  VERDICT_REASONS,
} from './diagnosis/cluster/verdict.ts'
export type { Verdict, VerdictKind } from './diagnosis/cluster/verdict.ts'
export { diagnoseGroup } from './diagnosis/group/diagnose-group.ts'
export { isWaitingForTransaction } from './diagnosis/group/blocker-rules.ts'
export { LAG_HISTORY_MS, LagHistory } from './diagnosis/group/lag-history.ts'
export type { GroupEvidence } from './diagnosis/group/lag-history.ts'
export { lagMsOf, lagOf } from './diagnosis/group/measurement.ts'
export type { PartitionMeasurement } from './diagnosis/group/measurement.ts'
export { cutoverChecklist } from './diagnosis/link/cutover-checklist.ts'
export type { CutoverStep } from './diagnosis/link/cutover-checklist.ts'
export { HIDDEN_GROUPS, unselectedGroupFindings } from './diagnosis/link/group-findings.ts'
export {
  hiddenTopicFindings,
  lateWriteFindings,
  linkFindings,
  linkProblemsOf,
  pausedFinding,
  verificationFindings,
  verifiedShare,
} from './diagnosis/link/link-findings.ts'
export { linkGroupsOf } from './diagnosis/link/link-groups.ts'
export type { LinkGroup } from './diagnosis/link/link-groups.ts'
export { linkProblemTexts, retriedFindings } from './diagnosis/link/link-problems.ts'
export { LINK_CHOICE_EFFECTS, stoppedPartitionsOf } from './diagnosis/link/stopped-partitions.ts'
export { counted, enumerated, listed, numbered } from './diagnosis/wording.ts'
export { listTrash, purgeTopic, restoreTopic, trashDisabledReason } from './admin/trash.ts'
export type { TrashListing } from './admin/trash.ts'
export type { RestoreOutcome } from './admin/trash.ts'
export { brokersByHost, brokersOnDisk, otherProcesses, withAllProcesses } from './admin/host-brokers.ts'
export { CHECK_BUCKET_LIMITS, chooseBucketBroker } from './admin/bucket-requests.ts'
export { isRestoreRequired, throwIfRestoreRequired } from './admin/required-restore.ts'
export {
  cordonLogDir,
  placementPlan,
  placementStatus,
  placementStatusIfKnown,
  sendPlacementCommand,
} from './admin/placement-requests.ts'
export { logBounds } from './admin/log-extents.ts'
export { describeUpgrade } from './admin/upgrade.ts'
export type { UpgradeState } from './diagnosis/cluster/upgrade-state.ts'
export { groupedByHost } from './admin/process-hosts.ts'
export { backupStatus } from './admin/backup-status.ts'
export type { BackupStatus, RestoreProgress } from './admin/backup-status.ts'
export { createRestorePoint, listBackups } from './admin/restore-points.ts'
export type { RestorePoint } from './admin/restore-points.ts'
export { startRestore, waitForRestore } from './admin/restore-backup.ts'
export { backupReportIn, isBackupStale } from './diagnosis/cluster/backup-verdicts.ts'
export { alterLink, describeLinkOrigins, describeLinks, describeLinkUpstreams } from './admin/links.ts'
export * from './views/index.ts'
export * from './changes/groups/index.ts'
export * from './changes/security/index.ts'
export { applyChange, planChange, planId } from './changes/change.ts'
export * from './changes/cluster/index.ts'
export type { Applied, Change } from './changes/change.ts'
export { EFFECT_KINDS, isDestructive, outdatedText, refusalText } from './changes/plan.ts'
export type { Effect, EffectKind, Plan, Refusal, ShownPlan, Target } from './changes/plan.ts'
export * from './changes/configs/index.ts'
export * from './changes/topics/index.ts'
