/** What a log remembers about one producer. */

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
