/** The second step of loading a log: decides where it starts and ends, and what happens to the rest. Pure. */

/** The bytes of a segment file after its last usable batch. */
export interface SegmentTail {
  readonly start: number
  readonly end: number
  readonly problem: string
  readonly hasIntactBatches: boolean
  /** The disk did not return all of these bytes, so nothing is known about them. */
  readonly isUnreadable: boolean
}

export interface LogEnd {
  /** The last segment that continues the log. */
  readonly index: number
  /** The offset after its last complete batch. */
  readonly nextOffset: number
  readonly tail: SegmentTail | null
  /** True if a later segment is not empty. */
  readonly hasLaterBytes: boolean
}

export interface LogFacts {
  /** The base offset of the first segment. */
  readonly firstOffset: number
  /** The log start offset that the leader epochs prove if its checkpoint is lost, or else 0. */
  readonly storedStart: number
  /** Where the next startup would expect the first record, going by `leader-epoch-checkpoint`. */
  readonly epochStartOffset: number
  readonly end: LogEnd
}

interface Checkpoints {
  readonly shutdown: 'clean' | 'killed' | 'unclean'
  readonly logStartOffset: number
  readonly recoveryPoint: number
  readonly highWatermark: number
  readonly incompleteEndOffset: number | null
}

export interface RecoveryPlan {
  readonly logStartOffset: number
  /** Only a lower bound if the tail is kept. */
  readonly logEndOffset: number
  /** What happens to the bytes after `LogEnd`, if there are any. Only a clearly torn write is erased. */
  readonly tail: 'keep' | 'set-aside' | 'erase'
  /** The log start offset is beyond all records, so they are deleted. */
  readonly isWiped: boolean
  readonly isEpochStartStale: boolean
  /** See `FoundCorruption`. */
  readonly missingEndOffset: number | null
}

export function planRecovery(facts: LogFacts, checkpoints: Checkpoints): RecoveryPlan {
  const { nextOffset, tail, hasLaterBytes } = facts.end
  const durableEnd = durableEndOf(checkpoints)
  const logStartOffset = Math.max(checkpoints.logStartOffset, facts.storedStart, facts.firstOffset)
  const isUnreadable = tail?.isUnreadable === true
  // Unreadable bytes count as records, at least up to the checkpoints, so that no checkpoint is lowered.
  const endOffset = isUnreadable ? Math.max(nextOffset + 1, durableEnd, logStartOffset) : nextOffset
  const isWiped = endOffset < logStartOffset
  const logEndOffset = Math.max(endOffset, logStartOffset)
  const isTorn = !hasLaterBytes && (tail === null || (!tail.hasIntactBatches && nextOffset >= durableEnd))
  const isEndUnknown = isUnreadable && (checkpoints.shutdown !== 'clean' || checkpoints.recoveryPoint < endOffset)
  const mayLackRecords = durableEnd > logEndOffset || isEndUnknown || checkpoints.incompleteEndOffset !== null
  return {
    logStartOffset,
    logEndOffset,
    tail: isUnreadable ? 'keep' : isTorn ? 'erase' : 'set-aside',
    isWiped,
    isEpochStartStale: facts.epochStartOffset < (isWiped ? logStartOffset : facts.firstOffset),
    missingEndOffset: mayLackRecords ? Math.max(durableEnd, logEndOffset) : null,
  }
}

/** The checkpoints show that the log once reached this offset. */
export function durableEndOf({ recoveryPoint, highWatermark, incompleteEndOffset }: Checkpoints): number {
  return Math.max(recoveryPoint, highWatermark, incompleteEndOffset ?? 0)
}

/** Returns the index of the first segment to verify after an unclean shutdown. */
export function firstToScan(segments: readonly { readonly baseOffset: number }[], recoveryPoint: number): number {
  let fromIndex = 0
  // If a segment starts exactly at the recovery point, its predecessor's indexes may not have been synced.
  while (fromIndex + 1 < segments.length && segments[fromIndex + 1]!.baseOffset < recoveryPoint) fromIndex++
  return fromIndex
}

/**
 * `intact`: the next segment continues this one. `torn`: the rest was never durable, so the log ends here. `corrupt`:
 * durable records are missing before the next segment, which is kept.
 */
export type EndVerdict = 'intact' | 'torn' | 'corrupt'

export interface SegmentEnd {
  /** The offset after the last complete batch. */
  readonly nextOffset: number
  readonly tail: SegmentTail | null
  readonly nextBaseOffset: number
  readonly recoveryPoint: number
  /** The higher of the checkpointed recovery point and high watermark. */
  readonly durableEnd: number
  /** The end of the offsets that the indexes reference, at most the recovery point. */
  readonly indexedEnd: number
}

/**
 * Classifies the end of a segment that has a successor. A crash can lose the update of a file's size. The file then
 * ends cleanly, but too early.
 */
export function judgeSegmentEnd(end: SegmentEnd): EndVerdict {
  const { nextOffset, tail, nextBaseOffset, recoveryPoint, durableEnd, indexedEnd } = end
  if (tail?.isUnreadable === true) return 'corrupt'
  // A power failure undid a truncation, so this segment overlaps the next one, which was not durable.
  if (nextOffset > nextBaseOffset) return 'torn'
  // Compaction leaves gaps only below the recovery point, and no index entries that refer to them.
  const isCompacted = nextBaseOffset <= recoveryPoint && nextOffset >= indexedEnd
  if (tail === null && (nextOffset === nextBaseOffset || isCompacted)) return 'intact'
  return nextOffset < durableEnd ? 'corrupt' : 'torn'
}
