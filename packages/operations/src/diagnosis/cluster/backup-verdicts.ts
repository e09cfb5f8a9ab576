/** Verdicts on the continuous backup and on restores from a bucket. */
import { formatDuration } from '@kavka/kernel'
import type { BackupReport, ClusterEvidence } from '@kavka/protocol'
import { counted, numbered } from '../wording.ts'
import { ascending, verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

type Reporter = BackupReport & { readonly id: number }

const UPLOAD_ALLOWANCE_MS = 300_000
const FACTS_MAX = 5
const COMMON = { reason: 'unknown', command: 'kavka backup status', count: 1 } as const
const ENABLE = '`kavka config set broker all kavka.backup.enable=true`'
const RETRY_FIX = 'Resolve the error that `kavka backup status` shows. The brokers retry by themselves.'

const FAILURES: Readonly<Record<string, Pick<Verdict, 'kind' | 'severity' | 'cause'> & Partial<Verdict>>> = {
  objects: {
    kind: 'backup-damaged',
    reason: 'bucket-object',
    severity: 'warning',
    cause: 'The newest restore point cannot be restored completely, because objects are missing from the bucket.',
    fix: 'The brokers upload again what their disks still have. `kavka bucket check` lists the missing objects and what to do.',
    command: 'kavka bucket check',
  },
  check: { kind: 'backup-check-failed', severity: 'warning', cause: 'The newest restore point cannot be checked.' },
  backup: { kind: 'backup-failed', severity: 'warning', cause: 'The backup fails to create restore points.' },
  restore: { kind: 'restore-failed', severity: 'warning', cause: 'A restore from a bucket fails.' },
  // Another cluster's restore may rightly hold the oldest point for hours.
  expiry: { kind: 'backup-expiry-failed', severity: 'info', cause: 'Expired restore points are not being deleted.' },
}

/** The alert KafkaBackupStale has the same limit. */
export function isBackupStale(ageMs: number, intervalMs: number): boolean {
  return ageMs > 2 * intervalMs + UPLOAD_ALLOWANCE_MS
}

/** The report that speaks for the cluster: the first one of a broker with an enabled backup, if there is one. */
export function backupReportIn(evidence: ClusterEvidence): BackupReport | null {
  const reporters = reportersIn(evidence)
  return reporters.find(({ isEnabled }) => isEnabled) ?? reporters[0] ?? null
}

export function backupVerdicts(evidence: ClusterEvidence): Verdict[] {
  const report = backupReportIn(evidence)
  if (report === null) return []
  const disabledOn = evidence.brokers
    .filter(({ self }) => self !== null && self.backup?.isEnabled !== true)
    .map(({ id }) => id)
  // A rolling restart that enables the backup waits for a healthy cluster after each node.
  const isBeingEnabled = disabledOn.length > 0 && report.newest === null
  const faults = [...failures(reportersIn(evidence)), ...staleness(report)].map((one): Verdict =>
    isBeingEnabled && one.kind !== 'restore-failed' ? { ...one, severity: 'info' } : one,
  )
  return [
    ...faults,
    ...partialNotices(report),
    ...requiredRestoreNotices(report),
    ...restoreNotices(report),
    ...disabledNotices(report, disabledOn),
  ]
}

function reportersIn({ brokers }: ClusterEvidence): Reporter[] {
  return brokers.flatMap(({ id, self }) => (self?.backup ? [{ ...self.backup, id }] : []))
}

function failures(reporters: readonly Reporter[]): Verdict[] {
  const all = reporters.flatMap(({ id, problems }) => problems.map((one) => ({ ...one, id })))
  return Object.entries(FAILURES).flatMap(([task, symptom]) => {
    const found = all.filter((one) => one.task === task)
    if (found.length === 0) return []
    const evidence = found
      .slice(0, FACTS_MAX)
      .map(
        ({ id, durationMs, message }) =>
          `Broker ${id}, for ${formatDuration(durationMs)}: ${message.replace(/\.$/, '')}.`,
      )
    return verdict({
      ...COMMON,
      fix: RETRY_FIX,
      ...symptom,
      evidence,
      count: found.length,
      nodes: ascending(found.map(({ id }) => id)),
    })
  })
}

function staleness({ unprotectedMs, intervalMs, newest }: BackupReport): Verdict[] {
  if (unprotectedMs === null || !isBackupStale(unprotectedMs, intervalMs)) return []
  const age = formatDuration(unprotectedMs)
  return [
    verdict({
      ...COMMON,
      kind: 'backup-stale',
      severity: 'warning',
      cause:
        newest === null ? `The backup has no restore point after ${age}.` : `The newest restore point is ${age} old.`,
      evidence: [`A restore point is due every ${formatDuration(intervalMs)} (kavka.backup.interval.ms).`],
      fix: 'If `kavka backup status` shows no error, an upload is still running. Compare the produce rate with the throughput to the bucket and remote.log.manager.copy.max.bytes.per.second.',
    }),
  ]
}

/** Only a notice: after the partitions have returned, a rolling restart must not wait for the next point. */
function partialNotices({ partial }: BackupReport): Verdict[] {
  if (partial === null) return []
  const { count, names } = partial
  return [
    verdict({
      ...COMMON,
      kind: 'backup-partial',
      severity: 'info',
      cause: `The newest restore point is partial, because ${counted(count, 'partition')} could not take part.`,
      evidence: [`Affected partitions: ${names.join(', ')}${count > names.length ? ', …' : ''}`],
      fix: 'Make these partitions available, or add their topics to kavka.backup.exclude.topics. Then run `kavka backup now`.',
      count,
    }),
  ]
}

/** Only a notice, because a script waits for a healthy cluster before it starts the restore. */
function requiredRestoreNotices({ isRestoreRequired }: BackupReport): Verdict[] {
  if (!isRestoreRequired) return []
  return [
    verdict({
      ...COMMON,
      kind: 'restore-required',
      reason: 'configuration',
      severity: 'info',
      cause: 'The cluster waits for a restore, and clients cannot create or use topics (kavka.restore.required).',
      fix: 'Run `kavka restore --from URL`. For an empty cluster, remove kavka.restore.required and restart the nodes.',
      command: 'kavka restore --dry-run',
    }),
  ]
}

function restoreNotices({ loadingTopics, isCreatingTopics }: BackupReport): Verdict[] {
  if (loadingTopics === 0 && !isCreatingTopics) return []
  const text = isCreatingTopics
    ? {
        cause: 'A restore from a bucket has not created all of its topics.',
        fix: 'If `kavka restore` is no longer running, repeat that command.',
      }
    : {
        cause: `A restore is loading ${counted(loadingTopics, 'topic')} from a bucket.`,
        fix: 'Clients can use a topic when all of its partitions are loaded. `kavka backup status` shows the progress.',
      }
  return [verdict({ ...COMMON, ...text, kind: 'restore-loading', severity: 'info', count: Math.max(1, loadingTopics) })]
}

function disabledNotices({ isEnabled, newest, retentionMs }: BackupReport, disabledOn: number[]): Verdict[] {
  const notice = { ...COMMON, kind: 'backup-disabled', reason: 'configuration', severity: 'info' } as const
  if (isEnabled) {
    const cause = `The brokers disagree on kavka.backup.enable: it is false on ${numbered('broker', disabledOn)}.`
    return disabledOn.length === 0
      ? []
      : [verdict({ ...notice, cause, nodes: disabledOn, fix: `Set it on every broker, or run ${ENABLE}.` })]
  }
  if (newest === null) return []
  const cause = `The backup is disabled, and its last restore point expires in ${formatDuration(Math.max(0, retentionMs - newest.ageMs))}.`
  return [verdict({ ...notice, cause, fix: `To keep a backup, run ${ENABLE}.` })]
}
