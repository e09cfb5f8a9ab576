/** Names the ways in which the restored topics differ from the original ones. A dry run prints them too. */
import { formatDuration } from '@kavka/kernel'
import { counted } from '@kavka/operations'
import type { RestoreBackupRequest, RestoreBackupResponse } from '@kavka/protocol'
import { table } from '../../output/table.ts'
import { staleNotes } from './stale-partitions.ts'
import { downloadLimitNotes } from './texts.ts'

const NAMES_MAX = 5
const LOSSES_SHOWN_MAX = 100

export function restoreWarnings(request: RestoreBackupRequest, begun: RestoreBackupResponse): string[] {
  const { stale, excludedTopics, losses } = begun
  return [
    ...replicationWarning(request, begun),
    ...downloadLimitNotes(begun.downloadBytesPerSecond),
    ...staleNotes(stale),
    ...(excludedTopics.length > 0
      ? [`The point lacks the topics that kavka.backup.exclude.topics excluded: ${namesText(excludedTopics)}.`]
      : []),
    ...lossesText(losses),
  ]
}

export function retentionNote({ retentionGraceMs }: RestoreBackupResponse): string {
  return retentionGraceMs > 0
    ? `Retention by time resumes ${formatDuration(retentionGraceMs)} after the restore, or after a topic's retention.ms if that is shorter. Raise retention.ms to keep old records longer.`
    : 'Retention applies at once. Restore the topics with --config retention.ms=-1 to keep records that have become too old.'
}

export function lossesText(losses: RestoreBackupResponse['losses']): string[] {
  if (losses.length === 0) return []
  const rows = losses
    .slice(0, LOSSES_SHOWN_MAX)
    .map(({ topic, partition, startOffset, endOffset, key }) => [
      topic,
      partition,
      startOffset < endOffset ? `${startOffset}-${endOffset - 1}` : 'none',
      key,
    ])
  return [
    `Warning: the restore skips ${losses.length < LOSSES_SHOWN_MAX ? '' : 'at least '}${counted(losses.length, 'missing or corrupt object')}:`,
    table(['TOPIC', 'PARTITION', 'LOST OFFSETS', 'OBJECT'], rows).trimEnd(),
    ...(losses.length < LOSSES_SHOWN_MAX ? [] : ['The brokers log each one as backup-restore-skipped.']),
    'Transactions at these offsets can be incomplete. Compacted topics and committed offsets can have older values or deleted keys.',
  ]
}

function replicationWarning({ replicationFactor }: RestoreBackupRequest, { topics }: RestoreBackupResponse): string[] {
  const lowered = topics.filter(({ replicas, backupReplicas }) => replicas < backupReplicas)
  if (lowered.length === 0) return []
  const names = namesText(lowered.map((one) => `${one.name} (${one.replicas} instead of ${one.backupReplicas})`))
  const cause = replicationFactor > 0 ? 'of --replication-factor' : 'this cluster has too few running brokers'
  return [
    `Warning: the replication factor is lower than in the backup, because ${cause}: ${names}.`,
    'It does not rise when more brokers start. Start them before the restore, or run `kavka topic alter --all --replicas N` afterwards.',
  ]
}

function namesText(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  return names.toSorted().slice(0, NAMES_MAX).join(', ') + more
}
