/** What a replica must know if a cluster link copies its topic, or has done so. */
import { copyEpochOf, formerTopicIds, readOnlyReason } from '@kavka/controller'
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { LeaderEpoch, LinkedPartitionRecord, Offset, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'

export interface LinkOrigin extends LinkedPartitionRecord {
  /** The error message for writers, or null once the partition is writable. */
  readonly readOnlyReason: string | null
}

export function linkOriginOf(image: MetadataImage, topicId: Uuid, partition: number): LinkOrigin | null {
  const { links } = image
  if (links.topics.size === 0) return null
  const recordOf = (id: Uuid): LinkedPartitionRecord | undefined => links.topics.get(id)?.partitions.get(partition)
  const own = recordOf(topicId)
  if (own !== undefined) return { ...own, readOnlyReason: own.nextOffset < 0 ? readOnlyReason(links, topicId) : null }
  const former = formerTopicIds(image, topicId).map(recordOf).findLast(Boolean)
  if (former === undefined) return null
  // A topic from the trash is an ordinary one, but its committed offsets can still have the source's epochs.
  const restoredEnd = image.restoredTopics.byId.get(topicId)?.partitions[partition]?.nextOffset ?? 0
  const cutOffset = former.cutOffset < 0 ? restoredEnd : former.cutOffset
  return {
    ...former,
    startOffset: 0,
    rewindEpoch: -1,
    replacedEpoch: -1,
    cutOffset,
    nextOffset: -1,
    readOnlyReason: null,
  }
}

/** Call it before the replica takes its role in a leader epoch. An idle replica repeats its rewind in each one. */
export function applyLinkBounds(log: PartitionLog, origin: LinkOrigin, { replicas }: PartitionRegistration): void {
  const { startOffset, replacedEpoch } = origin
  // The rewind may have removed the records that replace those in this log's gaps, also above the log's end.
  if (replacedEpoch >= 0 && log.cleaner.awaitsSuccessorsBefore(replacedEpoch))
    log.truncateFullyAndStartAt(Math.min(log.logStartOffset, origin.rewindOffset) as Offset, 'link-rewind')
  // The only replica has made the cut, or has copied it. A corrupt epoch must not cost it the later records.
  const hasCut = replicas.length === 1 && origin.nextOffset >= 0 && (log.latestEpoch ?? -1) >= origin.replacedEpoch
  if (!hasCut && isRewindDue(log.latestEpoch, origin)) rewind(log, origin)
  if (log.logEndOffset < startOffset) log.truncateFullyAndStartAt(startOffset as Offset, 'out-of-range')
}

function isRewindDue(latestEpoch: number | null, origin: LinkOrigin): boolean {
  // An empty log has no epoch, and one that the link has skipped is corrupt.
  const isUnknown = latestEpoch === null || (latestEpoch > origin.formerEpoch && latestEpoch <= copyEpochOf(origin))
  // After the rewind, only a follower can have missed it, and its leader resets it.
  return isUnknown ? origin.isRewinding && origin.cutOffset < 0 : latestEpoch < origin.rewindEpoch
}

function rewind(log: PartitionLog, origin: LinkOrigin): void {
  const { isRewinding, cutOffset } = origin
  // A replica that was down can have missed earlier rewinds and reversals.
  const epoch = log.latestEpoch ?? Infinity
  const rewoundEnd = origin.rewoundEnds.find((end) => epoch <= end.epoch)?.endOffset ?? Infinity
  const rewindOffset = Math.min(origin.rewindOffset, reversedEnd(origin, epoch), rewoundEnd)
  // A cutover drops only uncommitted copies.
  const reason = cutOffset < 0 || rewindOffset < origin.rewindOffset ? 'link-rewind' : 'divergence'
  if (rewindOffset < log.logStartOffset) log.truncateFullyAndStartAt(rewindOffset as Offset, reason)
  else if (rewindOffset <= log.logEndOffset || reason === 'link-rewind') log.truncateTo(rewindOffset as Offset, reason)
  // After a crash during the truncation, the checkpoints still show the removed records.
  if (isRewinding && cutOffset < 0 && log.logEndOffset === rewindOffset) log.repair?.forgetMissingTail()
  // A replica that has compacted further may have emptied its log, so the ISR must confirm all records again.
  const mayHaveGaps = log.cleaner.isCompacted || log.cleaner.gapsEndOffset > log.logStartOffset
  if (isRewinding && cutOffset < 0 && mayHaveGaps) log.updateHighWatermark(log.logStartOffset)
}

/** Reversals have replaced the records of this local leader epoch from the returned offset on. */
function reversedEnd({ formerEpoch, formerEndOffset, earlierEnds }: LinkOrigin, epoch: number): number {
  if (epoch > formerEpoch) return Infinity
  return Math.min(formerEndOffset, earlierEnds.find((end) => epoch <= end.epoch)?.endOffset ?? Infinity)
}

/** Returns the end offset of an epoch from before the link or from its source, or null for any other epoch. */
export function linkEpochEnd(origin: LinkOrigin | null, epoch: number, log: PartitionLog): number | null {
  if (origin === null || epoch < 0 || epoch >= origin.firstEpoch) return null
  const { formerEpoch, cutOffset } = origin
  if (epoch > formerEpoch) return cutOffset < 0 ? Number.MAX_SAFE_INTEGER : copiedEnd(origin, log)
  // Another standby must learn that a gap, a reversal or an election has replaced records that it has copied from here.
  const own = epoch < formerEpoch ? log.endOffsetForEpoch(epoch as LeaderEpoch) : null
  const isKnown = own?.epoch === epoch && own.endOffset > log.logStartOffset
  return Math.min(reversedEnd(origin, epoch), cutOffset < 0 ? Infinity : cutOffset, isKnown ? own.endOffset : Infinity)
}

/**
 * Like `linkEpochEnd`, for the link of another cluster. It has only epochs of this log, or the one that a reversal
 * gives the shared records. It must also learn that a rewind has emptied the log, which can then lack tombstones.
 */
export function epochEndForLink(origin: LinkOrigin | null, epoch: number, log: PartitionLog): number | null {
  if (origin === null || epoch < 0) return null
  if (epoch > origin.formerEpoch) return epoch === origin.firstEpoch - 1 ? linkEpochEnd(origin, epoch, log) : null
  const keptEnd = log.endOffsetForEpoch(origin.formerEpoch as LeaderEpoch)?.endOffset ?? Infinity
  return Math.min(linkEpochEnd(origin, epoch, log)!, keptEnd)
}

/** `rewindEpoch` has completed the cutover. A later epoch starts below the cut only if its leader lacked records. */
function copiedEnd({ cutOffset, gapEndOffset, nextOffset, rewindEpoch }: LinkOrigin, log: PartitionLog): number {
  const kept = nextOffset < 0 ? null : log.endOffsetForEpoch(rewindEpoch as LeaderEpoch)
  return Math.min(Math.max(cutOffset, gapEndOffset), kept?.endOffset ?? Infinity)
}
