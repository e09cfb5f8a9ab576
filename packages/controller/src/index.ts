export type {
  BeginQuorumEpoch,
  BeginQuorumEpochResponse,
  EndQuorumEpoch,
  Entry,
  EntryKind,
  Envelope,
  FetchRequest,
  FetchResponse,
  FetchResult,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  FetchSnapshotResult,
  QuorumError,
  RaftMessage,
  SnapshotId,
  VotePhase,
  VoteRequest,
  VoteResponse,
} from './raft/messages.ts'
export type { RoleState, Snapshot } from './raft/ready.ts'
export type { QuorumPeers, QuorumTraffic } from './quorum/peers.ts'
export type { Quorum, QuorumState, QuorumStateMachine } from './quorum/driver-contract.ts'
export { VoterDirectory } from './quorum/voter-directory.ts'
export { QuorumDriver } from './quorum/quorum-driver.ts'
export { identifyState } from './loader/identify-log.ts'
export { areDifferentLogs, createdMsOf, describeLog } from './quorum/log-identity.ts'
export type { LogIdentity } from './raft/messages.ts'
export { corruptLogAdvice, SecondLogError } from './quorum/storage-advice.ts'
export type { QuorumDriverOptions } from './quorum/driver-options.ts'
export { openStoredLog, recoverQuorum } from './quorum/recovery.ts'
export type { StoredLog } from './quorum/recovery.ts'
export { decodeVotersRecord, encodeVotersRecord } from './raft/voters-record.ts'
export type { Voter, VoterEndpoint, VotersRecord } from './raft/voters-record.ts'
export { VoterMembership } from './voters/voter-membership.ts'
export type { VoterAddresses } from './voters/voter-changes.ts'
export type { RaftOptions } from './raft/options.ts'
export { emptyImage, resourceKey } from './metadata/image.ts'
export type {
  BrokerRegistration,
  ConfigResourceKey,
  ControllerRegistration,
  Endpoint,
  MetadataChanges,
  MetadataImage,
  MetadataPublisher,
  Handover,
  PartitionRegistration,
  TopicImage,
} from './metadata/image.ts'
export type {
  ControllerChannel,
  ControllerReply,
  ControllerRequest,
  ControllerService,
  HostProbe,
  LivenessProbe,
} from './ports.ts'
export { ClusterClock } from './liveness/cluster-clock.ts'
export type { LivenessMessage, LivenessPeers } from './liveness/messages.ts'
export { SilentHostDetector } from './liveness/silent-host-detector.ts'
export type { VoterLease } from './liveness/voter-lease.ts'
export { FailoverChannel } from './failover-channel.ts'
export { LeaderSessions } from './leader-sessions.ts'
export { nodeRequest } from './node-request.ts'
export type { RecordCodec } from './metadata/record-codec.ts'
export type {
  BrokerChangeRecord,
  ConfigRecord,
  FeatureLevelRecord,
  MetadataRecord,
  NoOpRecord,
  PartitionChangeRecord,
  PartitionRecord,
  ProducerIdsRecord,
  RegisterBrokerRecord,
  RegisterControllerRecord,
  RemoveTopicRecord,
  SupportedFeature,
  TopicRecord,
  UnregisterBrokerRecord,
} from './metadata/records.ts'
export { MetadataLoader } from './loader/metadata-loader.ts'
export { QuorumController } from './quorum-controller/quorum-controller.ts'
export { controllerApiKeys } from './quorum-controller/request-operations.ts'
export type { MutationQuotas } from './quorum-controller/mutation-quotas.ts'
export type { ControllerMetricsView } from './quorum-controller/metrics-view.ts'
export { refusalOfAll } from './metadata/rejection.ts'
export type { IndexedImage } from './metadata/partition-index.ts'
export { authorizerOf, permissionsOf, servesClients } from './metadata/access/permissions.ts'
export type { AccessConfig, Permissions } from './metadata/access/permissions.ts'
export { mayCopyDeadLetters } from './metadata/configs/dead-letter-copies.ts'
export { admitted, onCluster, sorted, topicOf } from './metadata/access/api-access.ts'
export type { Admission } from './metadata/access/api-access.ts'
export { isKnownFilter } from './metadata/acls/acl-filter.ts'
export { hasEntry } from './metadata/acls/same-entry.ts'
export { hasOpenSslKeyword, isOpenSslSubject, isPartOfOpenSslSubject } from './metadata/acls/openssl-spelling.ts'
export { describeAcls } from './metadata/acls/describe-acls.ts'
export {
  aclOperations,
  aclResourceTypes,
  CLUSTER_RESOURCE,
  noAuthorizer,
  storesAcls,
} from './metadata/acls/operations.ts'
export type { AclOperation, AclResource, AclResourceType } from './metadata/acls/operations.ts'
export type { Requester, StandardAuthorizer } from './metadata/acls/standard-authorizer.ts'
export { AUDIT_LOGGER, AuditTrail } from './audit/audit-trail.ts'
export { joiningError } from './metadata/features/outdated-nodes.ts'
export { FORMAT_FEATURE, formatLevel } from './metadata/features/format-level.ts'
export { upgradeStatus } from './metadata/features/upgrade-status.ts'
export { reservedSchemaIds, withReservationSetting } from './metadata/schema-ids/reservation.ts'
export { awaitsMigration, nodesAwaitedByMigration } from './metadata/features/format-migration.ts'
export { registeredFeatures } from './metadata/features/readable-parts.ts'
export { hostCount, hostOf } from './metadata/hosts.ts'
export { SCHEMA_REGISTRY_FEATURE } from './metadata/features/schema-validation.ts'
export { describeClientQuotas } from './metadata/quotas/describe-client-quotas.ts'
export { tokenKeysOf } from './quorum-controller/token-keys.ts'
export type { TokenKeys } from './metadata/delegation-tokens/token-decisions.ts'
export { exportedUser, fingerprintOf } from './metadata/scram/exported-users.ts'
export type { ExportedUser } from './metadata/scram/exported-users.ts'
export { describeScramCredentials } from './metadata/scram/describe-scram-credentials.ts'
export { decodePartRecord, encodePartRecord, isPartRecord } from './metadata/part-records.ts'
export { defaultConnectionRate, limitInForce } from './metadata/quotas/limits-in-force.ts'
export type { ClientLimit, QuotaClient } from './metadata/quotas/limits-in-force.ts'
export { isHostName, notAHost } from './metadata/quotas/quota-entity.ts'
export { quotaEntityKey } from './metadata/quotas/quotas-part.ts'
export type { ClientQuotas, QuotaEntity } from './metadata/quotas/quotas-part.ts'
export { SCRAM_SHA_256, SCRAM_SHA_512 } from './metadata/scram/scram-part.ts'
export type { ScramCredential } from './metadata/scram/scram-part.ts'
export {
  GROUP_VERSION,
  SHARE_VERSION,
  STREAMS_VERSION,
  supportedFeatures,
} from './metadata/features/supported-features.ts'
export {
  directoryOf,
  hasOnlineDirectory,
  isReservedDirectory,
  LOST_DIRECTORY,
  UNASSIGNED_DIRECTORY,
} from './metadata/directories.ts'
export { partitionsOn } from './metadata/partition-index.ts'
export { grownReplicas, placeableHostCount } from './metadata/partitions/replica-assignment.ts'
export { awaitsReplicas, wantedReplicas } from './metadata/replication-defaults/wanted-replicas.ts'
export { CORDONED_LOG_DIRS, isBrokerCordoned } from './metadata/cordons.ts'
export { clusterOverrides, minInsyncReplicas, topicOverrides } from './metadata/effective-configs.ts'
export { listReassignments } from './metadata/partitions/list-reassignments.ts'
export { ReplicaLogState } from './metadata/unclean-recovery/replica-log.ts'
export { markerEpochOf, restoreEpochOf } from './metadata/trash/restore-plan.ts'
export { currentTopicId, formerTopicIds, isRestoredEmpty } from './metadata/trash/restored-topics-part.ts'
export type { RestoredPartition } from './metadata/trash/restored-topics-part.ts'
export { trashedOutcomeOf } from './metadata/trash/trash-part.ts'
export type { TrashEntry } from './metadata/trash/trash-part.ts'
export {
  isLiveOrRestorable,
  isWrittenAfterDeletion,
  lostTopicIds,
  replacedTopicIds,
  restorableTopic,
} from './metadata/trash/trashed-topics.ts'
export { modeOf, moveKey, runningOperation } from './metadata/placement-part.ts'
export type { StartedMove } from './metadata/placement-part.ts'
export { isBeingMoved, minIsrCap, rebuiltReplicaOf, stateOfMove, targetReplicas } from './metadata/started-moves.ts'
export { hasNoReachableReplica, isDirectoryOffline } from './metadata/placement-operations/lost-replicas.ts'
export { placementRunnerOf } from './metadata/placement-operations/placement-command.ts'
export { conflictWith, isSameKind, problemOfIntent } from './metadata/placement-operations/start-operation.ts'
export { settingsForReplicationFactor } from './metadata/placement-operations/complete-operation.ts'
export { isReassigning } from './metadata/partitions/alter-reassignments.ts'
export { verificationIdOf, verifierOf } from './metadata/partitions/reassignment-verifier.ts'
export { isActive } from './metadata/partitions/partition-changes.ts'
export { isUnreachableHold, PeerState } from './metadata/reachability.ts'
export type { PeerReport } from './metadata/reachability.ts'
export { awaitingLeadership } from './metadata/partitions/maintenance.ts'
export { bucketGeneration, bucketIdOf } from './metadata/tiers/bucket-id.ts'
export { BUCKET_FEATURE } from './metadata/tiers/tier-settings.ts'
export { tierBytes, tierOf } from './metadata/tiers-part.ts'
export type { Tier, TierPartition } from './metadata/tiers-part.ts'
export { newestRestorePoint, pointsOf } from './metadata/backup-part.ts'
export type { BackupPoint, BackupState } from './metadata/backup-part.ts'
export { clusterSettingsOf } from './metadata/backup/cluster-settings.ts'
export type { ClusterSettings } from './metadata/backup/cluster-settings.ts'
export { runnerOf } from './metadata/runner-updates.ts'
export { obstacleToBackup } from './metadata/backup/backup-settings.ts'
export {
  backupLoadedAtMs,
  inheritsObjects,
  isAwaitingRestore,
  isLoadingFromBackup,
  topicFromBackup,
  wholeClusterRestore,
} from './metadata/restores-part.ts'
export { RESTORE_LOSSES_MAX } from './metadata/backup/restore-losses.ts'
export type { RestoreLoss } from './metadata/backup/restore-losses.ts'
export type { TopicFromBackup } from './metadata/restores-part.ts'
export { isFollowedSetting } from './metadata/links/linked-settings.ts'
export { checkNewLink } from './metadata/links/update-link.ts'
export { ledgerKey, ledgerOf } from './metadata/link-ledger.ts'
export type { LedgerEntry, LedgerKind, LedgerMark, LedgerValues } from './metadata/link-ledger.ts'
export { updateLinkRequest } from './metadata/links/link-change-messages.ts'
export { foreignAclsOf } from './metadata/links/foreign-acls.ts'
export { isCurrentTerm, newTerm } from './metadata/links/runner-term.ts'
export { changedLineages, lineageOf, offsetGapsOf } from './metadata/lineage/derive-lineage.ts'
export { offsetLineageOf, offsetRetentionStartMs } from './metadata/lineage/offset-lineage.ts'
export type { OffsetLineage } from './metadata/lineage/offset-lineage.ts'
export { endOfEpoch, NO_LINEAGE } from './metadata/lineage/partition-lineage.ts'
export type { ForeignEpochs, PartitionLineage } from './metadata/lineage/partition-lineage.ts'
export { copyEpochOf, isReadOnlyCopy, readOnlyReason, succeedsLink, topicsCutFrom } from './metadata/links-part.ts'
export type { LinkedTopic } from './metadata/links-part.ts'
export type {
  AccessRequest,
  LinkChange,
  PartitionDifference,
  PartitionUpdate,
  ReversedTopic,
} from './metadata/links/link-change.ts'
export { cutEndOf, cutOf, cutOffsetOf, EMPTY_END_EPOCH, storedStop } from './metadata/links/linked-partition.ts'
export type { CopyProof, LinkedPartition, PartitionStop, TombstoneCoverage } from './metadata/links/linked-partition.ts'
export { isStoredAlike } from './metadata/links/partition-codec.ts'
export { afterLeaderTransition, safeOffsetAfter } from './metadata/links/partition-transitions.ts'
export type { LeaderTransition } from './metadata/links/partition-transitions.ts'
export { choicesOf, rewindFloorOf } from './metadata/links/linked-partitions.ts'
export { PRODUCER_ID_GAP } from './metadata/producer-ids/allocate-producer-ids.ts'
export { canSpare, degradationOf, isAvoided, isDemoted } from './metadata/degradation-part.ts'
export { RecentSamples } from './metadata/degradation/recent-samples.ts'
export { isOverloaded, LATE_LOOP, SLOW_DISK } from './metadata/degradation/symptoms.ts'
export type { Vitals } from './metadata/degradation/observed-broker.ts'
export {
  LATE_MS,
  LATE_PERCENT,
  scaledStallMs,
  SLOW_SYNC_MS,
  STALL_MS,
  SUSPECT_STALL_MS,
  TICKS_PER_SYNC,
  VITALS_INTERVAL_MS,
  WINDOW_MS,
} from './metadata/degradation/thresholds.ts'
export { hostedShareOf, imageBytes } from './metadata/memory-use.ts'
