/** The effects of settings that can lose data in other ways than by retention. */
import type { ConfigResource } from '@kavka/client'
import { formatDuration, UNIT_MS } from '@kavka/kernel'
import { counted } from '../../diagnosis/wording.ts'
import type { Effect } from '../plan.ts'
import { resourceText } from './setting-changes.ts'
import type { Setting } from './setting-changes.ts'

export const TRASH_RETENTION = 'kavka.topic.trash.retention.ms'
export const BACKUP_RETENTION = 'kavka.backup.retention.ms'

/** The settings that delay compaction, with the records that they keep. */
const KEPT_FROM_COMPACTION = new Map([
  ['min.compaction.lag.ms', 'overwritten records'],
  ['delete.retention.ms', 'tombstones'],
])

export interface RiskEvidence {
  /** The setting has no value by default, so only the controller knows it. */
  readonly trashRetentionMs: number | null
  /** Null if they were not read. */
  readonly restorePointAgesMs: readonly number[] | null
}

/** `before` and `after` are effective values, or null if they are unknown. */
export function riskOf(
  resource: ConfigResource & { readonly settings: readonly Setting[] | null },
  key: string,
  [before, after]: readonly [string | null, string | null],
  evidence: RiskEvidence,
): Effect | null {
  const subject = resourceText(resource)
  const becomes = (value: string) => after?.trim().toLowerCase() === value && before?.toLowerCase() !== value
  if (key === TRASH_RETENTION) return trashRisk(evidence.trashRetentionMs, after === null ? UNIT_MS.d : Number(after))
  if (key === BACKUP_RETENTION && after !== null && Number(after) < Number(before ?? Infinity))
    return backupRisk(Number(after), evidence.restorePointAgesMs)
  if (key === 'kavka.backup.enable' && becomes('false'))
    return { kind: 'erases', text: `The backup stops, and all restore points expire after ${BACKUP_RETENTION}.` }
  if (key === 'remote.storage.enable' && becomes('false'))
    return { kind: 'erases', text: `Erases the records of ${subject} that are only in the bucket.` }
  if (key === 'unclean.leader.election.enable' && becomes('true')) {
    const text = 'A replica outside the ISR can become leader, which erases the acknowledged records that it lacks.'
    return { kind: 'erases', text }
  }
  if (key === 'errors.deadletterqueue.topic.name' && before && !after)
    return { kind: 'skips', text: `Records that ${subject} rejects are archived without a dead-letter record.` }
  const kept = KEPT_FROM_COMPACTION.get(key.replace(/^log\.cleaner\./, ''))
  // A broker has no such setting, and its default applies to every compacted topic.
  const policy = resource.settings?.find(({ name }) => name === 'cleanup.policy')?.value ?? 'compact'
  if (kept !== undefined && policy.includes('compact') && after !== null && Number(after) < Number(before ?? Infinity))
    return { kind: 'erases', text: `Compaction can erase the ${kept} of ${subject} ${delayText(Number(after))}.` }
  return null
}

function delayText(delayMs: number): string {
  return delayMs === 0 ? 'at once' : `after ${formatDuration(delayMs)}`
}

function trashRisk(beforeMs: number | null, afterMs: number): Effect | null {
  if (!(afterMs < (beforeMs ?? Infinity))) return null
  const text = `Topics that are deleted from now on are erased ${delayText(afterMs)}. Topics in the trash keep their expiry time.`
  return { kind: 'erases', text }
}

function backupRisk(retentionMs: number, agesMs: readonly number[] | null): Effect {
  const start = `Erases the restore points that are older than ${formatDuration(retentionMs)}`
  if (agesMs === null) return { kind: 'erases', text: `${start}. Their number is unknown.` }
  const count = agesMs.filter((ageMs) => ageMs > retentionMs).length
  const text = `${start}: ${count} of ${counted(agesMs.length, 'restore point')} now. The newest one is kept while the backup is enabled.`
  return { kind: 'erases', text, count }
}
