/**
 * Completes the restore of a log when it is opened. The metadata determines every byte that is appended, so the
 * replicas that start in the ISR stay identical, and a replica that crashes continues where it stopped. The other
 * replicas fetch the batches from the leader.
 */
import type { MetadataImage, RestoredPartition } from '@kavka/controller'
import { buildEndTransactionMarker } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { emptyBatches } from '../partition/filler-batches.ts'

export function completeRestore(log: PartitionLog, image: MetadataImage): void {
  const topic = image.restoredTopics.byId.get(log.topicId)
  const restored = topic?.partitions[log.topicPartition.partition]
  if (topic === undefined || restored === undefined) return
  const { nextOffset, restoreEpoch, logStartOffset } = restored
  log.forgetProducersBelow(nextOffset as Offset)
  const isSource = continuesSource(log, restored)
  if (isSource && log.logEndOffset < nextOffset) {
    // The empty batches also cover records that are missing at the end of this log.
    if (!restored.isComplete) log.repair?.forgetMissingTail()
    log.appendAsFollower(Buffer.concat(restoreBatches(restored, topic.restoredAtMs)), restoreEpoch as LeaderEpoch)
  }
  const hasSameHistory = isSource || (log.latestEpoch ?? -1) >= restoreEpoch
  if (!hasSameHistory || logStartOffset > log.logEndOffset) return
  // A follower reports only a durable log start offset to its leader.
  if (log.advanceLogStartOffset(logStartOffset as Offset)) void log.syncLogStartOffset()
}

/** Whether the log equals the source replica's, possibly with some of the restore's batches. */
function continuesSource(log: PartitionLog, { endOffset, lastEpoch, restoreEpoch }: RestoredPartition): boolean {
  if (log.latestEpoch === restoreEpoch) return true
  return log.logEndOffset === endOffset && (log.logStartOffset === endOffset || log.latestEpoch === lastEpoch)
}

/** The missing transaction markers, and empty batches for the offsets of lost records, which must not be reused. */
function restoreBatches(
  { endOffset, nextOffset, restoreEpoch, markers }: RestoredPartition,
  timestamp: number,
): Buffer[] {
  const partitionLeaderEpoch = restoreEpoch
  const batches = markers.map((marker, index) =>
    buildEndTransactionMarker({
      ...marker,
      outcome: marker.isCommitted ? 'commit' : 'abort',
      timestamp,
      baseOffset: endOffset + index,
      partitionLeaderEpoch,
    }),
  )
  return [...batches, ...emptyBatches(endOffset + markers.length, nextOffset, { partitionLeaderEpoch, timestamp })]
}
