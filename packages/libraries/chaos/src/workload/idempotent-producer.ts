import type { Invocation } from '../history/recorder.ts'
import { pauseMs } from '../waiting.ts'
import { BrokerClient } from './broker-client.ts'
import { ClientProcess, countError } from './client-process.ts'
import type { ProducerOptions } from './plain-producer.ts'
import { produceOnce } from './produce-once.ts'
import { batchOf, valueOf } from './values.ts'
import type { SequencedProducer } from './values.ts'

interface Batch {
  readonly operation: Invocation
  readonly records: Buffer
  attempts: number
}

/** The number of batches per producer that Kafka retains for deduplication. */
const IN_FLIGHT_MAX = 5
/** A broker that has lost records rejects the next sequence number forever. */
const GIVE_UP_MS = 5000
const RETRY_MS = 10

/**
 * Keeps up to five batches in flight. After a failure, it resends all unacknowledged batches in order until they
 * succeed. Each batch must be stored exactly once and in order.
 */
export class IdempotentProducer extends ClientProcess<ProducerOptions & Omit<SequencedProducer, 'baseSequence'>> {
  readonly #client = new BrokerClient(this.context.view)
  #window: Batch[] = []
  #stoppedMs = Infinity
  #nextIndex = 0

  override stop(): void {
    this.#stoppedMs = Math.min(this.#stoppedMs, this.context.nowMs())
  }

  async run(): Promise<void> {
    const { nowMs, random } = this.context
    while (this.#window.length > 0 || this.#stoppedMs === Infinity) {
      if (nowMs() > this.#stoppedMs + GIVE_UP_MS) break
      if (this.#stoppedMs === Infinity) this.#fill(1 + Math.floor(random() * IN_FLIGHT_MAX))
      const allAcknowledged = await this.#round()
      await pauseMs(allAcknowledged ? this.options.everyMs * (0.5 + random()) : RETRY_MS)
    }
    for (const { operation } of this.#window) operation.info('given up')
    this.#client.close()
  }

  #fill(length: number): void {
    const { history, random, view } = this.context
    const { writer, partition, producerId, producerEpoch } = this.options
    while (this.#window.length < length) {
      const baseSequence = this.#nextIndex
      const values = Array.from({ length: 1 + Math.floor(random() * 4) }, () => valueOf(writer, this.#nextIndex++))
      const operation = history.invoke({
        f: 'send',
        process: `idempotent ${writer}`,
        key: `${view.topic}-${partition}`,
        values,
        baseOffset: null,
        idempotent: true,
        attempts: 0,
      })
      const records = batchOf(values, { producerId, producerEpoch, baseSequence })
      this.#window.push({ operation, records, attempts: 0 })
    }
  }

  async #round(): Promise<boolean> {
    if (!(await this.attempt(this.#client.toLeader(this.options.partition)))) return false
    const kept = await Promise.all(this.#window.map((batch) => this.#send(batch)))
    this.#window = kept.filter((batch) => batch !== null)
    return this.#window.length === 0
  }

  /** Returns null if the batch is complete, or the batch if it must be retried. */
  async #send(batch: Batch): Promise<Batch | null> {
    batch.attempts += 1
    const answer = await produceOnce(this.#client, this.context.view.topic, this.options.partition, batch.records)
    if ('baseOffset' in answer) {
      batch.operation.ok({ baseOffset: answer.baseOffset < 0 ? null : answer.baseOffset, attempts: batch.attempts })
      return null
    }
    countError(this.context, answer.error)
    if (answer.error !== 'DUPLICATE_SEQUENCE_NUMBER') return batch
    // The batch is stored, but the broker does not remember its offset.
    batch.operation.ok({ attempts: batch.attempts })
    return null
  }
}
