/**
 * The cleaner's view of a log. It determines the cleanable range, builds the job for a pass, and swaps in the result.
 */
import { expiryTimeMs } from '@kavka/kernel'
import { isInternalTopic } from '@kavka/protocol'
import type { LogCompaction } from '../../partition-log.ts'
import { rollSegment } from '../append/segment-roll.ts'
import { abortedIn } from '../recovery/aborted-rebuild.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { ProducerEntry } from '../producers/producer-entry.ts'
import type { CleanedGroup, CleaningJob, CleaningMemory, CleaningOutcome, JobSegment } from './cleaning-job.ts'
import { cleanableRange, compactionDelayMs, overdueMsOf } from './core/cleanable-range-plan.ts'
import type { CleanableLog, CleanableRange } from './core/cleanable-range-plan.ts'
import type { LiveProducer } from './core/batch-filter.ts'
import type { RecalledProducer } from './core/earlier-batches.ts'
import type { DigestSecret } from './core/key-digest.ts'
import { hasRemovableTombstones } from './core/tombstone-expiry.ts'
import type { TombstoneExpiry } from './core/tombstone-expiry.ts'
import { SegmentSwap } from './segment-swap.ts'

/**
 * A new coordinator reads its whole log. A segment of this size loads in a fraction of a second. A segment with the
 * `segment.bytes` size of internal topics (100 MiB) takes longer.
 */
const COORDINATOR_SEGMENT_BYTES = 4 * 1024 * 1024
/**
 * Only the segments hold the delete horizons, so a loaded log is read once to find them. The delay keeps these reads
 * away from a rolling restart, and a busy log learns its horizons from a regular pass in the meantime.
 */
const TOMBSTONE_SEARCH_DELAY_MS = 600_000

export class CleanedLog implements LogCompaction {
  readonly #log: LogState
  /** The segments of the running pass that have not been replaced yet. */
  #segments: readonly Segment[] = []
  /** The settings with which the running pass has chosen the records to remove. */
  #passConfig = { minCompactionLagMs: 0, deleteRetentionMs: 0 }
  #setAside: { readonly problem: string; readonly untilMs: number } | null = null
  #heldOffset: number | null = null
  #requestedEndOffset = 0
  /** Of the compacted part. Null until a pass has read it. */
  #tombstones: TombstoneExpiry | null = null
  readonly #loadedMs: number
  #cleanedListener: () => void = () => {}

  constructor(log: LogState) {
    this.#log = log
    this.#loadedMs = log.ports.scheduler.wallMs()
  }

  /** The reason why the log is uncleanable, or null if none is known. */
  get problem(): string | null {
    return this.#log.corruption?.message ?? this.#setAside?.problem ?? null
  }

  setAside(problem: string, untilMs: number): void {
    this.#setAside = { problem, untilMs }
  }

  isUncleanable(nowMs: number): boolean {
    return this.#setAside !== null && nowMs < this.#setAside.untilMs
  }

  /** Clears the uncleanable state, because nothing is left to compact. */
  takeBack(): void {
    this.#setAside = null
  }

  get isCompacted(): boolean {
    return this.#log.config.cleanupPolicy.includes('compact')
  }

  /** The offset up to which the log is compacted, or null if unknown. */
  get cleanedEndOffset(): number | null {
    return this.#log.compaction.cleanedEndOffset
  }

  get cleanedByAllOffset(): number {
    return this.#log.compaction.cleanedByAllOffset
  }

  get heldOffset(): number | null {
    return this.#log.compaction.cleanedEndOffset === null ? null : this.#heldOffset
  }

  allowRemovalBelow(offset: number): void {
    this.#log.compaction.allowRemovalBelow(offset)
  }

  onCleaned(listener: () => void): void {
    this.#cleanedListener = listener
  }

  /** See `CompactionProgress`. */
  get replacedEndOffset(): number {
    return this.#log.replacedEndOffset
  }

  get inheritedEndOffset(): number {
    return this.#log.compaction.inheritedEndOffset
  }

  get gapsEndOffset(): number {
    return Math.max(this.replacedEndOffset, this.inheritedEndOffset)
  }

  get awaitedEndOffset(): number {
    return this.#log.compaction.awaitedEndOffset
  }

  noteCommitted(highWatermark: number): void {
    this.#log.compaction.noteCommitted(highWatermark)
  }

  caughtUp(): void {
    this.#log.compaction.caughtUp(this.#log.logEndOffset)
  }

  electedUnclean(): void {
    this.#log.guarded(() => this.#log.compaction.electedUnclean(this.#log.logEndOffset))
  }

  awaitsSuccessorsBefore(leaderEpoch: number): boolean {
    return this.#log.guarded(() => this.#log.compaction.awaitsSuccessorsBefore(leaderEpoch)) === true
  }

  /** True for the internal topics that store coordinator state. */
  get isCoordinatorLog(): boolean {
    return this.isCompacted && isInternalTopic(this.#log.options.topicPartition.topic)
  }

  /**
   * Rolls a large active segment of a coordinator log so that it can be compacted. Returns true if sealed segments are
   * waiting for a recovery point checkpoint.
   */
  sealForCoordinator(): boolean {
    const log = this.#log
    const { active } = log.segments
    if (log.unavailable() !== null) return false
    if (active.sizeBytes >= COORDINATOR_SEGMENT_BYTES && log.writer.write())
      log.guarded(() => rollSegment(log, log.logEndOffset))
    return log.segments.active.baseOffset > log.recovery.recorded
  }

  /** Makes the log due until it is compacted below `endOffset`, whatever its dirty ratio. A restart forgets this. */
  request(endOffset: number): void {
    this.#requestedEndOffset = Math.max(this.#requestedEndOffset, Math.min(endOffset, this.#log.highWatermark))
  }

  /**
   * Rolls an active segment that has requested records or has exceeded `max.compaction.lag.ms`, because no append may
   * come to roll it. Returns true if such records are waiting for a recovery point checkpoint.
   */
  sealOverdue(): boolean {
    const log = this.#log
    const requested = Math.min(this.#requestedEndOffset, log.logEndOffset)
    const isRequested =
      requested > (this.cleanedEndOffset ?? 0) && log.corruption === null && log.unavailable() === null
    if ((!isRequested && this.delayMs() === 0) || !log.ports.logDirectory.space.hasSpareRoom) return false
    log.guarded(() => {
      const { active } = log.segments
      const isDue =
        active.baseOffset < requested || overdueMsOf([active], log.config, expiryTimeMs(log.ports.scheduler)) > 0
      if (isDue && log.writer.write()) rollSegment(log, log.logEndOffset)
    })
    return log.segments.active.baseOffset > log.recovery.recorded
  }

  /** See `compactionDelayMs`. */
  delayMs(): number {
    const log = this.#log
    if (!this.isCompacted || log.corruption !== null || log.unavailable() !== null) return 0
    return log.guarded(() => compactionDelayMs(this.#cleanable(), log.config, expiryTimeMs(log.ports.scheduler))) ?? 0
  }

  /** True if a pass is due, or would reach further, as soon as the recovery point has passed the sealed segments. */
  awaitsCheckpoint(): boolean {
    const { segments, recovery } = this.#log
    if (segments.active.baseOffset <= recovery.recorded) return false
    const range = this.range(Infinity)
    return range?.isDue === true && range.endOffset > recovery.recorded
  }

  /** Returns null if there is nothing to compact. */
  range(recoveryPoint = this.#log.recovery.recorded): CleanableRange | null {
    const log = this.#log
    const { segments, config } = log
    if (!this.isCompacted || segments.count === 1 || log.corruption !== null || log.unavailable() !== null) return null
    if (!log.access.canCompact) return null
    return log.guarded(() => cleanableRange(this.#cleanable(recoveryPoint), config, expiryTimeMs(log.ports.scheduler)))
  }

  #cleanable(recoveryPoint = this.#log.recovery.recorded): CleanableLog {
    const log = this.#log
    const nowMs = expiryTimeMs(log.ports.scheduler)
    return {
      segments: log.segments.all,
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      // Batches above the recovery point are not compacted, because recovery validates them in their original form.
      stableEndOffset: Math.min(log.lastStableOffset, recoveryPoint, log.pins.lowest('stableOffset')),
      cleanedEndOffset: log.compaction.cleanedEndOffset,
      requestedEndOffset: this.#requestedEndOffset,
      hasRemovableTombstones:
        this.#tombstones === null
          ? nowMs >= this.#loadedMs + TOMBSTONE_SEARCH_DELAY_MS
          : hasRemovableTombstones(this.#tombstones, nowMs, this.#removableEndOffset),
    }
  }

  get #removableEndOffset(): number {
    return Math.min(this.#log.compaction.removableEndOffset, this.#log.pins.lowest('cleanedByAllOffset'))
  }

  /**
   * Starts a pass and suspends retention until `end`. `replacedEndOffset` must be durable before any swap. Returns null
   * if files of the log cannot be read.
   */
  begin(
    range: CleanableRange,
    options: { readonly memory: CleaningMemory; readonly secret: DigestSecret },
  ): CleaningJob | null {
    const log = this.#log
    const { config, directory } = log
    const all = log.segments.all
    const segments = all.slice(0, -1).filter(({ baseOffset }) => baseOffset < range.endOffset)
    const aborted = log.guarded(() => all.flatMap((segment) => abortedIn(log, segment)))
    const jobSegments = log.guarded(() => segments.map((segment, index) => jobSegment(segment, all[index + 1]!)))
    if (aborted === null || jobSegments === null) return null
    this.#segments = segments
    this.#passConfig = config
    log.access.beginPass({ endOffset: range.endOffset, segmentsEndOffset: all[segments.length]!.baseOffset })
    log.compaction.passStarted(range.endOffset)
    return {
      directory,
      segments: jobSegments,
      firstDirtyOffset: range.firstDirtyOffset,
      endOffset: range.endOffset,
      aborted,
      producers: new Map(
        Array.from(log.producers.entries, (entry) => [entry.producerId, liveProducer(entry, log.producers)]),
      ),
      nowMs: log.ports.scheduler.wallMs(),
      expiryTimeMs: expiryTimeMs(log.ports.scheduler),
      deleteRetentionMs: config.deleteRetentionMs,
      removableEndOffset: this.#removableEndOffset,
      segmentBytes: config.segmentBytes,
      segmentIndexBytes: config.segmentIndexBytes,
      indexIntervalBytes: config.indexIntervalBytes,
      ...options,
    }
  }

  /**
   * Replaces a group of segments with the cleaned segment. Returns the files to delete later, or null if the log has
   * changed and the pass must stop.
   */
  async swapIn({ baseOffsets, sizeBytes }: CleanedGroup): Promise<readonly string[] | null> {
    const log = this.#log
    const replaced = this.#segments.slice(0, baseOffsets.length)
    this.#segments = this.#segments.slice(baseOffsets.length)
    const { indexIntervalBytes } = log.config
    const cleaned = log.ports.segment({
      directory: log.directory,
      baseOffset: baseOffsets[0]!,
      sizeBytes,
      indexIntervalBytes,
      state: '.cleaned',
    })
    if (
      !this.isValid ||
      !replaced.every((segment, index) => segment.baseOffset === baseOffsets[index] && log.segments.has(segment))
    )
      return null
    // An older snapshot may list an open transaction whose marker has been removed.
    log.guarded(() => log.snapshots.removeReplacedBelow(log.access.validPass!.endOffset))
    const swap = new SegmentSwap(log, replaced, cleaned)
    await swap.run()
    return swap.deletedPaths
  }

  /** True if the data that the pass has read is still current, and the settings still allow its result. */
  get isValid(): boolean {
    const log = this.#log
    const { minCompactionLagMs, deleteRetentionMs } = this.#passConfig
    if (log.config.minCompactionLagMs > minCompactionLagMs || log.config.deleteRetentionMs > deleteRetentionMs)
      return false
    return this.isCompacted && log.access.validPass !== null && log.corruption === null && log.unavailable() === null
  }

  /** Ends the pass. `whole` is its result, or null if it did not complete. */
  end(whole: Extract<CleaningOutcome, { kind: 'cleaned' | 'unchanged' }> | null): void {
    const log = this.#log
    if (whole !== null && this.isValid) this.#tombstones = whole.tombstones
    if (whole?.kind === 'cleaned' && this.isValid) {
      log.compaction.passCompleted(whole.cleanedEndOffset)
      this.#remember(whole.recalled)
      this.#setAside = null
      this.#heldOffset = whole.heldOffset
      this.#cleanedListener()
    }
    log.access.endPass()
    this.#segments = []
  }

  /**
   * Stores the recovered batches so that the next pass does not have to search again. A producer is skipped if it has
   * batches beyond the segments of this pass.
   */
  #remember(recalled: ReadonlyMap<number, RecalledProducer>): void {
    const { producers, access } = this.#log
    for (const [producerId, { producerEpoch, before, earlier }] of recalled) {
      const entry = producers.incomplete(producerId)
      const isSame = entry?.producerEpoch === producerEpoch && entry.batches[0]?.lastOffset === before
      if (isSame && before < access.validPass!.segmentsEndOffset) producers.complete(entry, earlier)
    }
  }

  /** Marks the log as corrupt, which triggers re-replication. */
  markCorrupt(place: {
    readonly baseOffset: number
    readonly position: number
    readonly offset: number
    readonly problem: string
    readonly unreadablePosition: number | null
  }): void {
    const log = this.#log
    const segment = log.segments.all.find(({ baseOffset }) => baseOffset === place.baseOffset)
    if (segment !== undefined)
      log.integrity.markCorrupt(segment, place.position, place.offset, place.problem, place.unreadablePosition)
  }
}

function jobSegment({ baseOffset, sizeBytes, namedEnd }: Segment, { baseOffset: endOffset }: Segment): JobSegment {
  return { baseOffset, sizeBytes, endOffset, expectedEndOffset: Math.min(namedEnd, endOffset) }
}

function liveProducer({ producerId, producerEpoch, batches }: ProducerEntry, producers: ProducerState): LiveProducer {
  return {
    producerEpoch,
    lastOffsets: batches.map(({ lastOffset }) => lastOffset),
    isIncomplete: producers.incomplete(producerId) !== null,
  }
}
