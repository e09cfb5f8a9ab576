/** Reports the outcome of a record that was sent on its own. */
import type { TopicPartition } from '@kavka/protocol'
import type { BatchResult } from './batch-result.ts'
import type { Receiver, Span } from './record-batch.ts'

/** The position and timestamp of a produced record. */
export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  /** -1 if unknown, as with acks=0. */
  readonly offset: number
  readonly timestamp: number
}

export type Delivered = (error: Error | null, metadata: RecordMetadata | null) => void

export class SingleRecord implements Receiver {
  readonly #partition: TopicPartition
  readonly #timestamp: number
  readonly #delivered: Delivered

  constructor(partition: TopicPartition, timestamp: number, delivered: Delivered) {
    this.#partition = partition
    this.#timestamp = timestamp
    this.#delivered = delivered
  }

  written(_span: Span, offset: number, { logAppendTimeMs }: BatchResult): void {
    const { topic, partition } = this.#partition
    const timestamp = logAppendTimeMs >= 0 ? logAppendTimeMs : this.#timestamp
    this.#delivered(null, { topic, partition, offset, timestamp })
  }

  failed(_span: Span, error: Error): void {
    this.#delivered(error, null)
  }
}
