import type { TopicPartition } from '../types/consumer.ts'

/** The processing state of a partition, from its assignment until it is revoked or lost. */
export class OwnedPartition {
  readonly partition: TopicPartition
  ownership: 'owned' | 'revoking' | 'lost' = 'owned'
  /** The current batch, including its commit. */
  running: Promise<void> | null = null
  isPaused = false
  isBackingOff = false
  /** The last batch ended without a handled record. */
  isStuck = false
  /** Failures of the handler since it last made progress. */
  failures = 0
  /** The maximum number of records in the next batch. */
  countMax = Infinity
  /** Counts the application's seeks, which make the running batch stale. */
  seeks = 0
  /** The target of the application's last seek, until a record has been handled. */
  soughtOffset: number | null = null
  /** The offset after the handled records. It is null before the first batch. */
  next: number | null = null
  /** The value of `next` that needs no commit. */
  committed: number | null = null
  /** After a seek or an offset reset, `next` is taken from the position as soon as no batch is running. */
  hasMoved = false

  constructor(partition: TopicPartition) {
    this.partition = partition
  }
}
