/** Decides when to roll the active segment, like Kafka's LogSegment.shouldRoll. Pure. */
import type { Scheduler } from '@kavka/kernel'

export interface RollInput {
  readonly segmentBytes: number
  readonly segmentBaseOffset: number
  /** The timestamp of the segment's first batch, or null if there is none. */
  readonly firstTimestampMs: number | null
  readonly createdMs: number
  readonly indexEntriesFull: boolean
  readonly incomingBytes: number
  readonly incomingLastOffset: number
  readonly incomingMaxTimestampMs: number
  /** Rarely needed, because most segments age by the timestamps of their records. */
  readonly clock: Pick<Scheduler, 'wallMs'>
}

export interface RollLimits {
  readonly segmentBytes: number
  /** `segment.ms` minus this segment's jitter. */
  readonly segmentMs: number
  /** Each segment becomes at least one object in a bucket. */
  readonly isTiered?: boolean
}

const RELATIVE_OFFSET_MAX = 0x7fff_ffff
const TIERED_AGE_MS_MIN = 3_600_000

export type RollReason = 'size' | 'time' | 'index' | 'offset'

/** Returns why the incoming batch needs a new segment, or null if it fits. An empty segment is never rolled by age. */
export function rollReason(question: RollInput, limits: RollLimits): RollReason | null {
  if (question.segmentBytes + question.incomingBytes > limits.segmentBytes) return 'size'
  if (question.segmentBytes > 0 && isOld(question, limits)) return 'time'
  if (question.indexEntriesFull) return 'index'
  if (question.incomingLastOffset - question.segmentBaseOffset > RELATIVE_OFFSET_MAX) return 'offset'
  return null
}

/**
 * The timestamps of a tiered log must neither close a segment for every batch nor keep one open. They still count,
 * because a restart resets the creation time.
 */
function isOld(question: RollInput, { segmentMs, isTiered = false }: RollLimits): boolean {
  const isOldByRecords = ageMs(question) > segmentMs
  if (!isTiered) return isOldByRecords
  return (
    question.clock.wallMs() - question.createdMs > (isOldByRecords ? Math.min(segmentMs, TIERED_AGE_MS_MIN) : segmentMs)
  )
}

/**
 * Uses record timestamps if available, so that a catching-up replica rolls at the same offsets as its leader. Otherwise
 * uses the clock.
 */
function ageMs(question: RollInput): number {
  if (question.firstTimestampMs !== null && question.firstTimestampMs >= 0) {
    return question.incomingMaxTimestampMs - question.firstTimestampMs
  }
  return question.clock.wallMs() - question.createdMs
}
