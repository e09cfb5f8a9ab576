/** One delivery of a record to the application. */
import { AcknowledgeType } from '@kavka/client'
import type { ShareRecord } from '@kavka/client'
import { invalid } from '../base/arguments.ts'
import { kafkaMessageOf } from '../consumer/kafka-message.ts'
import type { ShareMessagePayload } from '../types/share-consumer.ts'

export class Delivery {
  readonly payload: ShareMessagePayload
  #chosen: AcknowledgeType | null = null
  #isFinished = false

  constructor(record: ShareRecord, heartbeat: () => Promise<void>) {
    const { topic, partition, offset, deliveryCount } = record
    const choose = (name: string, type: AcknowledgeType) => (): void => {
      if (this.#isFinished)
        throw invalid(`Failed to ${name} offset ${offset} of ${topic}-${partition}: it is already acknowledged`)
      this.#chosen = type
    }
    this.payload = {
      topic,
      partition,
      message: kafkaMessageOf(record),
      deliveryCount,
      heartbeat,
      release: choose('release', AcknowledgeType.RELEASE),
      reject: choose('reject', AcknowledgeType.REJECT),
    }
  }

  get isFinished(): boolean {
    return this.#isFinished
  }

  /** Returns the application's choice, or `fallback` if it made none. */
  finish(fallback: AcknowledgeType): AcknowledgeType {
    this.#isFinished = true
    return this.#chosen ?? fallback
  }
}
