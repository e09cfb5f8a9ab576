/** An unavailable partition keeps its last backed-up state, so that the other partitions still get restore points. */
import { success } from '@kavka/kernel'
import { minInsyncReplicas, newestRestorePoint, tierOf } from '@kavka/controller'
import type { BackupPoint, BackupState, MetadataImage } from '@kavka/controller'
import { topicPartitionName, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { isLost } from '@kavka/tiering'
import type { Outcome } from '@kavka/tiering'
import type { BackupContext } from '../backup-context.ts'
import { logKey, logsByKey } from '../stored/point-content.ts'
import type { BackedUpLog, PointContent, StalePartition } from '../stored/point-content.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'

/** The metadata has a summary of each point. */
const NAMED_PARTITIONS_MAX = 5

export type Unavailable = Omit<StalePartition, 'timeMs'>

export interface Predecessor {
  /** The point before this one, which can be incomplete. Null if there is none, or if it is lost. */
  readonly content: PointContent | null
  readonly backup: BackupState
  readonly stored: StoredBackup
}

interface WholeEntry {
  readonly log: BackedUpLog
  readonly timeMs: number
}

/** True if the partition commits nothing until a broker returns, so waiting for it would stop the backup. */
export function commitsNothing({ image, config }: BackupContext, { topic, partition }: TopicPartition): boolean {
  const registration = image().topics.byName.get(topic)?.partitions[partition]
  if (registration === undefined) return false
  const { leader, isr, replicas } = registration
  const minIsr = Math.min(replicas.length, minInsyncReplicas(image(), { config: config() }, topic))
  return leader === null || isr.length < minIsr
}

/** The entry of a partition without backed-up records. It starts where the tier ends, or at `localStartOffset`. */
export function emptyLog(
  image: MetadataImage,
  { topicId, partition }: { readonly topicId: Uuid; readonly partition: number },
  localStartOffset: number,
  base: Pick<BackedUpLog, 'baseSequence' | 'baseTimeMs'>,
): BackedUpLog {
  const tier = tierOf(image, topicId)?.partitions.get(partition)
  const startOffset = Math.max(localStartOffset, tier?.endOffset ?? 0)
  return {
    topicId,
    partition,
    startOffset,
    endOffset: startOffset,
    lastEpoch: -1,
    cleanedOffset: startOffset,
    sizeBytes: 0,
    manifestVersion: 0,
    manifestAttempt: '',
    ...base,
    tier:
      tier === undefined || tier.manifestVersion === 0
        ? null
        : {
            tierId: tier.tierId,
            startOffset: tier.startOffset,
            sizeBytes: tier.sizeBytes,
            maxTimestampMs: tier.maxTimestampMs,
            manifestVersion: tier.manifestVersion,
            manifestAttempt: tier.manifestAttempt,
          },
  }
}

/** Returns the entries of the partitions that no leader has uploaded. For a partition, its first cause counts. */
export async function carryForward(
  image: MetadataImage,
  unavailable: readonly Unavailable[],
  predecessor: Predecessor,
  { sequence, timeMs }: Pick<BackupPoint, 'sequence' | 'timeMs'>,
): Outcome<{ readonly logs: BackedUpLog[]; readonly stalePartitions: StalePartition[] }> {
  const stale = new Map<string, Unavailable & { readonly topicId: Uuid }>()
  for (const one of unavailable) {
    const topicId = image.topics.byName.get(one.topic)?.id
    if (topicId === undefined) continue
    const key = logKey({ ...one, topicId })
    if (!stale.has(key)) stale.set(key, { ...one, topicId })
  }
  const carried = [...stale.values()].filter((one) => one.cause !== 'markers' && one.topic !== TRANSACTION_STATE_TOPIC)
  const whole = await lastWholeEntries(carried, predecessor)
  if (!whole.ok) return whole
  const previous = logsByKey(predecessor.content?.logs ?? [])
  const times = new Map<string, number>()
  const logs = carried.map((one) => {
    const key = logKey(one)
    const found = whole.value.get(key)
    times.set(key, found?.timeMs ?? -1)
    // An entry without objects of its own has nothing that a later state lacks.
    const log = found !== undefined && found.log.manifestVersion > 0 ? found.log : previous.get(key)
    const base = { baseSequence: sequence, baseTimeMs: timeMs }
    return log === undefined ? emptyLog(image, one, 0, base) : withoutErasedTier(image, log)
  })
  const stalePartitions = Array.from(stale, ([key, { topic, partition, cause }]) => ({
    topic,
    partition,
    cause,
    timeMs: times.get(key) ?? timeMs,
  }))
  return success({ logs, stalePartitions })
}

/**
 * A full upload that began after the newest restore point may not have finished, so it does not count. This finds the
 * last entry that continues the one in that point, and the time up to which the entry has the records.
 */
async function lastWholeEntries(
  partitions: readonly (TopicPartition & { readonly topicId: Uuid })[],
  { content, backup, stored }: Predecessor,
): Outcome<Map<string, WholeEntry>> {
  const found = new Map<string, WholeEntry>()
  const complete = newestRestorePoint(backup)
  if (complete === null) return success(found)
  const last = backup.nextSequence - 1
  for (let sequence = last; sequence >= complete.sequence && found.size < partitions.length; sequence--) {
    const read = sequence === last ? success(content) : await stored.point(backup.points.get(sequence)!)
    if (!read.ok && !isLost(read.error)) return read
    if (!read.ok || read.value === null) continue
    const logs = logsByKey(read.value.logs)
    const carriedBefore = (read.value.stalePartitions ?? []).filter(({ cause }) => cause !== 'markers')
    const times = new Map(carriedBefore.map((one) => [topicPartitionName(one), one.timeMs]))
    for (const one of partitions) {
      const log = logs.get(logKey(one))
      if (log === undefined || log.baseSequence > complete.sequence || found.has(logKey(one))) continue
      found.set(logKey(one), { log, timeMs: times.get(topicPartitionName(one)) ?? complete.timeMs })
    }
  }
  return success(found)
}

export function staleSummary(partitions: readonly StalePartition[]): BackupPoint['stale'] {
  return partitions.length === 0
    ? null
    : { count: partitions.length, partitions: partitions.slice(0, NAMED_PARTITIONS_MAX) }
}

/** A disabled tier is erased when the earlier points have expired. */
function withoutErasedTier(image: MetadataImage, log: BackedUpLog): BackedUpLog {
  return log.tier === null || tierOf(image, log.topicId)?.id === log.tier.tierId ? log : { ...log, tier: null }
}
