/** Computes the cleanable range and dirty ratio of a log, like Kafka's LogCleanerManager.cleanableOffsets. Pure. */

export interface CleanableSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  /**
   * The timestamp of the newest record. Read only if `min.compaction.lag.ms` is set, because it may need disk access.
   */
  readonly lastActivityMs: number
  /** The time of the first batch. Read only if `max.compaction.lag.ms` is set. */
  readonly firstActivityMs: number
}

export interface CleaningLimits {
  readonly minCompactionLagMs: number
  readonly maxCompactionLagMs: number
  readonly minCleanableDirtyRatio: number
}

export interface CleanableLog {
  /** The last one is the active segment. */
  readonly segments: readonly CleanableSegment[]
  readonly logStartOffset: number
  readonly logEndOffset: number
  /** The upper bound for compaction: the minimum of the last stable offset and the recovery point. */
  readonly stableEndOffset: number
  /** The offset up to which the log is compacted, or null if unknown. */
  readonly cleanedEndOffset: number | null
  /** An operator waits for the compaction of the records below this offset. */
  readonly requestedEndOffset?: number
  /** True if the compacted part may have tombstones that can be removed now. */
  readonly hasRemovableTombstones: boolean
}

export interface CleanableRange {
  readonly firstDirtyOffset: number
  /** Exclusive. Equals `firstDirtyOffset` if only tombstones are due. */
  readonly endOffset: number
  /** The fraction of the bytes below `endOffset` that has never been compacted. */
  readonly dirtyRatio: number
  /** How far the oldest dirty record exceeds `max.compaction.lag.ms`, or 0. */
  readonly overdueMs: number
  readonly isDue: boolean
}

/** Returns null if there is nothing to compact. */
export function cleanableRange(log: CleanableLog, limits: CleaningLimits, nowMs: number): CleanableRange | null {
  const dirty = dirtyRange(log, limits, nowMs)
  if (dirty?.isDue === true || !log.hasRemovableTombstones) return dirty
  // Including the dirty part would set new delete horizons, so each pass would cause another one.
  const endOffset = firstDirtyOffsetOf(log)
  if (endOffset <= log.logStartOffset || endOffset > Math.min(log.stableEndOffset, log.segments.at(-1)!.baseOffset))
    return dirty
  return { firstDirtyOffset: endOffset, endOffset, dirtyRatio: dirty?.dirtyRatio ?? 0, overdueMs: 0, isDue: true }
}

/** How far the oldest uncompacted record exceeds `max.compaction.lag.ms`, or 0. It need not be cleanable yet. */
export function compactionDelayMs(log: CleanableLog, limits: CleaningLimits, nowMs: number): number {
  const firstDirtyOffset = firstDirtyOffsetOf(log)
  const isDirty = (index: number): boolean =>
    (log.segments[index + 1]?.baseOffset ?? log.logEndOffset) > firstDirtyOffset
  return overdueMsOf(
    log.segments.values().filter((_, index) => isDirty(index)),
    limits,
    nowMs,
  )
}

function firstDirtyOffsetOf({ logStartOffset, logEndOffset, cleanedEndOffset }: CleanableLog): number {
  const isKnown = cleanedEndOffset !== null && cleanedEndOffset >= logStartOffset && cleanedEndOffset <= logEndOffset
  return isKnown ? cleanedEndOffset : logStartOffset
}

function dirtyRange(log: CleanableLog, limits: CleaningLimits, nowMs: number): CleanableRange | null {
  const { segments } = log
  const firstDirtyOffset = firstDirtyOffsetOf(log)
  const sealed = segments.slice(0, -1)
  const dirty = sealed.filter((_, index) => segments[index + 1]!.baseOffset > firstDirtyOffset)
  if (dirty.length === 0) return null
  const tooYoung =
    limits.minCompactionLagMs > 0
      ? dirty.find((segment) => segment.lastActivityMs > nowMs - limits.minCompactionLagMs)
      : undefined
  const endOffset = Math.min(log.stableEndOffset, (tooYoung ?? segments.at(-1)!).baseOffset)
  if (endOffset <= firstDirtyOffset) return null
  let cleanBytes = 0
  let dirtyBytes = 0
  for (const [index, segment] of sealed.entries()) {
    if (segment.baseOffset >= endOffset) break
    // A segment that was only partly compacted, because the offset map was full, counts as dirty.
    if (segments[index + 1]!.baseOffset <= firstDirtyOffset) cleanBytes += segment.sizeBytes
    else dirtyBytes += segment.sizeBytes
  }
  if (dirtyBytes === 0) return null
  const dirtyRatio = dirtyBytes / (cleanBytes + dirtyBytes)
  const overdueMs = overdueMsOf(dirty, limits, nowMs)
  return {
    firstDirtyOffset,
    endOffset,
    dirtyRatio,
    overdueMs,
    isDue:
      overdueMs > 0 || dirtyRatio > limits.minCleanableDirtyRatio || firstDirtyOffset < (log.requestedEndOffset ?? 0),
  }
}

/** How far the oldest record of the segments exceeds `max.compaction.lag.ms`, or 0. */
export function overdueMsOf(
  segments: Iterable<CleanableSegment>,
  { maxCompactionLagMs }: CleaningLimits,
  nowMs: number,
): number {
  // No record can be that old, so skip reading the timestamps.
  if (maxCompactionLagMs >= nowMs) return 0
  let oldestMs = Infinity
  for (const segment of segments) if (segment.sizeBytes > 0) oldestMs = Math.min(oldestMs, segment.firstActivityMs)
  return Math.max(0, nowMs - maxCompactionLagMs - oldestMs)
}
