/** An unavailable partition keeps its last backed-up state, so that the other partitions still get restore points. */
import { minInsyncReplicas, tierOf } from '@kavka/controller'
import type { BackupPoint, MetadataImage } from '@kavka/controller'
import { topicPartitionName, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { BackupContext } from '../backup-context.ts'
import { logKey, logsByKey } from '../stored/point-content.ts'
import type { BackedUpLog, PointContent, StalePartition } from '../stored/point-content.ts'

/** The metadata has a summary of each point. */
const NAMED_PARTITIONS_MAX = 5

export type Unavailable = Omit<StalePartition, 'timeMs'>

export interface Predecessor {
  /** The point before this one, which can be incomplete. Null if there is none, or if it is lost. */
  readonly content: PointContent | null
  readonly newestComplete: BackupPoint | null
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
export function carryForward(
  image: MetadataImage,
  unavailable: readonly Unavailable[],
  { content, newestComplete }: Predecessor,
  { sequence, timeMs }: Pick<BackupPoint, 'sequence' | 'timeMs'>,
): { readonly logs: BackedUpLog[]; readonly stalePartitions: StalePartition[] } {
  const previous = logsByKey(content?.logs ?? [])
  const carriedBefore = (content?.stalePartitions ?? []).filter(({ cause }) => cause !== 'markers')
  const times = new Map(carriedBefore.map((one) => [topicPartitionName(one), one.timeMs]))
  const logs: BackedUpLog[] = []
  const stale = new Map<string, StalePartition>()
  for (const one of unavailable) {
    const name = topicPartitionName(one)
    const topicId = image.topics.byName.get(one.topic)?.id
    if (topicId === undefined || stale.has(name)) continue
    if (one.cause === 'markers' || one.topic === TRANSACTION_STATE_TOPIC) {
      stale.set(name, { ...one, timeMs })
      continue
    }
    const log = previous.get(logKey({ ...one, topicId }))
    const base = { baseSequence: sequence, baseTimeMs: timeMs }
    logs.push(log === undefined ? emptyLog(image, { ...one, topicId }, 0, base) : withoutErasedTier(image, log))
    // A full upload that began after the newest restore point may not have finished.
    const isWhole = log !== undefined && newestComplete !== null && log.baseSequence <= newestComplete.sequence
    stale.set(name, { ...one, timeMs: isWhole ? (times.get(name) ?? newestComplete.timeMs) : -1 })
  }
  return { logs, stalePartitions: [...stale.values()] }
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
