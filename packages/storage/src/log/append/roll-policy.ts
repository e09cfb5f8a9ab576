/** Decides when to roll the active segment, like Kafka's LogSegment.shouldRoll. Pure. */
import type { Scheduler } from '@kavka/kernel'
import type { LogConfig } from '../../log-config.ts'
import type { BatchView } from '../batches/batch-view.ts'
import { RELATIVE_OFFSET_MAX } from '../index/offset-index.ts'
import type { Segment } from '../segment/segment.ts'

const TIERED_AGE_MS_MIN = 3_600_000

export type RollReason = 'size' | 'time' | 'index' | 'offset'

/** The limits of one log, which are derived once for each configuration. */
export class RollPolicy {
  readonly #segmentBytes: number
  readonly #indexBytes: number
  /** `segment.ms` minus this log's jitter. */
  readonly #segmentMs: number
  /** Each segment becomes at least one object in a bucket. */
  readonly #isTiered: boolean
  /** Rarely needed, because most segments age by the timestamps of their records. */
  readonly #clock: Pick<Scheduler, 'wallMs'>

  /** `jitter` is the log's fraction of `segment.jitter.ms`. */
  constructor(config: LogConfig, jitter: number, clock: Pick<Scheduler, 'wallMs'>) {
    const { cleanupPolicy, segmentMs, maxCompactionLagMs } = config
    // The active segment is never compacted, so it must be rolled within `max.compaction.lag.ms`.
    const ageMsMax = cleanupPolicy.includes('compact') ? Math.min(segmentMs, maxCompactionLagMs) : segmentMs
    this.#segmentBytes = config.segmentBytes
    this.#indexBytes = config.segmentIndexBytes
    this.#segmentMs = ageMsMax - Math.floor(jitter * Math.min(config.segmentJitterMs, ageMsMax))
    this.#isTiered = config.remoteStorageEnable === true
    this.#clock = clock
  }

  /**
   * Returns why the batch needs a new segment, or null if it fits. An empty segment is never rolled by age. The segment
   * may read its files, and throws their errors.
   */
  reason(segment: Segment, batch: BatchView): RollReason | null {
    const { sizeBytes } = segment
    if (sizeBytes + batch.sizeBytes > this.#segmentBytes) return 'size'
    if (sizeBytes > 0 && this.#isOld(segment, batch)) return 'time'
    if (segment.isIndexFull(this.#indexBytes)) return 'index'
    return batch.lastOffset - segment.baseOffset > RELATIVE_OFFSET_MAX ? 'offset' : null
  }

  /**
   * The timestamps of a tiered log must neither close a segment for every batch nor keep one open. They still count,
   * because a restart resets the creation time.
   */
  #isOld(segment: Segment, batch: BatchView): boolean {
    const segmentMs = this.#segmentMs
    const isOldByRecords = this.#ageMs(segment, batch) > segmentMs
    if (!this.#isTiered) return isOldByRecords
    const ageMsMax = isOldByRecords ? Math.min(segmentMs, TIERED_AGE_MS_MIN) : segmentMs
    return this.#clock.wallMs() - segment.createdMs > ageMsMax
  }

  /**
   * Uses record timestamps if available, so that a catching-up replica rolls at the same offsets as its leader.
   * Otherwise uses the clock.
   */
  #ageMs(segment: Segment, batch: BatchView): number {
    const firstMs = segment.firstTimestampMs ?? -1
    return firstMs >= 0 ? batch.maxTimestampMs - firstMs : this.#clock.wallMs() - segment.createdMs
  }
}
