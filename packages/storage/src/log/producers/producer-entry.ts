/** What a log remembers about one producer. */

const SEQUENCE_MAX = 0x7fff_ffff
export const NO_SEQUENCE = -1
export const NO_EPOCH = -1

/** The parts of a batch header that matter here. */
export interface ProducerBatch {
  readonly producerId: number
  readonly producerEpoch: number
  readonly firstSequence: number
  readonly firstOffset: number
  readonly lastOffset: number
  /** Log-append time or the largest record timestamp. */
  readonly timestampMs: number
  readonly isTransactional: boolean
}

/** The content of a transaction marker batch, which has exactly one record. */
export interface TransactionMarker {
  readonly outcome: 'commit' | 'abort'
  readonly coordinatorEpoch: number
}

export interface RememberedBatch {
  readonly lastSequence: number
  readonly lastOffset: number
  readonly offsetDelta: number
  readonly timestampMs: number
}

export interface ProducerEntry {
  readonly producerId: number
  producerEpoch: number
  /** Oldest first, all of `producerEpoch`. */
  batches: RememberedBatch[]
  /** True if the entry came from a snapshot, so the log can hold earlier batches of this epoch that are not tracked. */
  isIncomplete: boolean
  lastTimestampMs: number
  coordinatorEpoch: number
  /** The offset of the latest marker. Snapshots do not store it. */
  markerOffset?: number
  transactionStartOffset: number | null
}

export function rememberedBatch({
  firstSequence,
  firstOffset,
  lastOffset,
  timestampMs,
}: ProducerBatch): RememberedBatch {
  const offsetDelta = lastOffset - firstOffset
  return { lastSequence: lastSequenceOf(firstSequence, offsetDelta), lastOffset, offsetDelta, timestampMs }
}

/** Sequences wrap from 2^31-1 to 0 (KIP-98); a coordinator's batches have none. */
function lastSequenceOf(firstSequence: number, offsetDelta: number): number {
  return firstSequence < 0 ? NO_SEQUENCE : sequenceAfter(firstSequence, offsetDelta)
}

export function sequenceAfter(sequence: number, increment: number): number {
  const next = sequence + increment
  return next > SEQUENCE_MAX ? next - SEQUENCE_MAX - 1 : next
}

/** The inverse of `sequenceAfter`. Returns the first sequence number of a batch that ends at `lastSequence`. */
function sequenceBefore(lastSequence: number, decrement: number): number {
  const first = lastSequence - decrement
  return first < 0 ? first + SEQUENCE_MAX + 1 : first
}

export function findDuplicate(entry: ProducerEntry, batch: ProducerBatch): RememberedBatch | null {
  if (entry.producerEpoch !== batch.producerEpoch) return null
  const lastSequence = lastSequenceOf(batch.firstSequence, batch.lastOffset - batch.firstOffset)
  for (const kept of entry.batches) {
    if (kept.lastSequence !== lastSequence) continue
    if (sequenceBefore(lastSequence, kept.offsetDelta) === batch.firstSequence) return kept
  }
  return null
}
