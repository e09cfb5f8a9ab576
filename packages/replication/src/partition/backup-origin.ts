/** What a replica must know if a restore from a bucket has created its topic. */
import { isLoadingFromBackup, topicFromBackup } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { Offset, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'

/**
 * A leader appends the restored batches in its own epoch. Clients still know the epochs of the source cluster, which
 * are below `firstEpoch` and all end at `nextOffset`.
 */
export interface BackupOrigin {
  readonly isLoading: boolean
  readonly startOffset: number
  readonly endOffset: number
  readonly firstEpoch: number
  readonly nextOffset: number
}

export function backupOriginOf(image: MetadataImage, topicId: Uuid, partition: number): BackupOrigin | null {
  const topic = topicFromBackup(image, topicId)
  if (topic === null) return null
  const source = topic.partitions[partition]
  return {
    isLoading: isLoadingFromBackup(image, topicId),
    startOffset: source?.startOffset ?? 0,
    endOffset: source?.endOffset ?? 0,
    // A partition that was added later starts with epoch 0.
    firstEpoch: source === undefined ? 0 : topic.firstEpoch,
    nextOffset: topic.progress.get(partition)?.nextOffset ?? 0,
  }
}

/** Call it when the log is opened, and when its topic has finished loading. */
export function applyBackupOrigin(log: PartitionLog, { isLoading, startOffset, nextOffset }: BackupOrigin): void {
  // A start offset inside a batch is lost in a crash before its checkpoint.
  if (startOffset <= log.logEndOffset && log.advanceLogStartOffset(startOffset as Offset)) void log.syncLogStartOffset()
  if (isLoading) {
    if (log.logEndOffset < startOffset) log.truncateFullyAndStartAt(startOffset as Offset, 'out-of-range')
    return
  }
  // The source's producers have later sequence numbers, and this cluster's producers may have the same IDs.
  const hadProducers = log.producerCount > 0
  log.forgetProducersBelow(nextOffset as Offset)
  // A roll takes a producer snapshot, so that recovery does not find the producers in the batches again.
  if (hadProducers && log.logEndOffset === nextOffset) log.tiering?.roll()
}

/** Returns the end offset of an epoch of the source cluster, or null for any other epoch. */
export function sourceEpochEnd(origin: BackupOrigin | null, epoch: number): number | null {
  return origin !== null && epoch >= 0 && epoch < origin.firstEpoch ? origin.nextOffset : null
}
