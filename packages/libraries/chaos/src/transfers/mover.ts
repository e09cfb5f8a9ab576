/**
 * An exactly-once processor. It consumes transfer orders as a group member, and commits postings and offsets in one
 * transaction. It sometimes aborts, or crashes mid-transaction and restarts with the same transactional ID.
 */
import { Consumer, Producer } from '@kavka/client'
import type { ClientDeps, ClientProperties, ConsumerRecord } from '@kavka/client'
import { pauseMs } from '../waiting.ts'
import { decodeOrder, encode } from './transfer.ts'
import type { AttemptOutcome, Posting } from './transfer.ts'

const ABORT_PROBABILITY = 0.1
const DEATH_PROBABILITY = 0.01
const POLL_MS = 500
const RETRY_MS = 200
/** Short timeouts, so that a crashed mover's partitions and open transaction are released quickly. */
const TIMES = { 'request.timeout.ms': 5_000, 'default.api.timeout.ms': 20_000 }
const PRODUCER_TIMES = { 'transaction.timeout.ms': 10_000, 'delivery.timeout.ms': 20_000 }

export interface MoverOptions {
  readonly name: string
  readonly clientProperties: ClientProperties
  readonly clientDeps?: ClientDeps | undefined
  readonly group: string
  readonly sessionMs: number
  readonly input: string
  readonly output: string
  readonly outputPartitions: number
  /** Each transaction also writes its offsets to this topic, keyed by the input partition. */
  readonly progressTopic?: string | undefined
}

export interface MoverDependencies {
  readonly random: () => number
  readonly attempts: Map<string, AttemptOutcome>
  readonly failed: (error: unknown) => void
}

interface Life {
  readonly consumer: Consumer
  readonly producer: Producer
}

export class Mover {
  readonly #options: MoverOptions
  readonly #deps: MoverDependencies
  #life: Life | null = null
  #stopped = false

  constructor(options: MoverOptions, deps: MoverDependencies) {
    this.#options = options
    this.#deps = deps
  }

  stop(): void {
    this.#stopped = true
  }

  /** Stops without waiting for a cluster that no longer exists. */
  abort(): void {
    this.stop()
    this.#die()
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      try {
        await this.#round(this.#life ?? (await this.#begin()))
      } catch (error) {
        // After any error, restart. The brokers resolve the open transaction for the next incarnation.
        this.#deps.failed(error)
        this.#die()
        await pauseMs(RETRY_MS)
      }
    }
    this.#die()
  }

  async #begin(): Promise<Life> {
    const { name, clientProperties, clientDeps, group, sessionMs, input } = this.#options
    const common = { ...clientProperties, ...TIMES, 'client.id': name }
    const producer = new Producer(
      { ...common, 'transactional.id': name, 'linger.ms': 0, ...PRODUCER_TIMES },
      clientDeps,
    )
    const consumer = new Consumer(
      {
        ...common,
        'group.id': group,
        'session.timeout.ms': sessionMs,
        'enable.auto.commit': false,
        'auto.offset.reset': 'earliest',
        'isolation.level': 'read_committed',
        'max.poll.records': 20,
      },
      clientDeps,
    )
    // `abort` must reach the producer while it waits for its coordinator.
    const life = (this.#life = { consumer, producer })
    await producer.initTransactions()
    consumer.subscribe([input])
    return life
  }

  async #round({ consumer, producer }: Life): Promise<void> {
    const orders = await consumer.poll(POLL_MS)
    if (orders.length === 0) return
    const group = consumer.groupMetadata
    const { attempts, random } = this.#deps
    const { input: topic } = this.#options
    const byPartition = Map.groupBy(orders, ({ partition }) => partition)
    const attempt = `${this.#options.name}/${attempts.size}`
    attempts.set(attempt, 'unknown')
    producer.beginTransaction()
    await this.#write(producer, orders, attempt)
    if (random() < DEATH_PROBABILITY) throw new Error('the mover dies')
    if (random() < ABORT_PROBABILITY) {
      await producer.abortTransaction()
      attempts.set(attempt, 'aborted')
      for (const [partition, records] of byPartition) consumer.seek({ topic, partition }, records[0]!.offset)
      return
    }
    const offsets = Array.from(byPartition, ([partition, records]) => ({
      topic,
      partition,
      offset: records.at(-1)!.offset + 1,
    }))
    await producer.sendOffsetsToTransaction(offsets, group)
    await producer.commitTransaction()
    attempts.set(attempt, 'committed')
  }

  async #write(producer: Producer, orders: readonly ConsumerRecord[], attempt: string): Promise<void> {
    const { output, outputPartitions, progressTopic } = this.#options
    const write = (posting: Posting): Promise<unknown> => {
      return producer.send({ topic: output, partition: posting.account % outputPartitions, value: encode(posting) })
    }
    const written = await Promise.allSettled(
      orders.flatMap(({ partition, offset, value }) => {
        const { from, to, amount } = decodeOrder(value)
        const order = `${partition}:${offset}`
        return [
          write({ order, account: from, amount: -amount, attempt }),
          write({ order, account: to, amount, attempt }),
          ...(progressTopic === undefined
            ? []
            : [
                producer.send({
                  topic: progressTopic,
                  key: Buffer.from(String(partition)),
                  value: Buffer.from(String(offset + 1)),
                }),
              ]),
        ]
      }),
    )
    const lost = written.find(({ status }) => status === 'rejected')
    if (lost?.status === 'rejected') throw lost.reason
  }

  /** Simulates a crash: no LeaveGroup and no EndTxn is sent. */
  #die(): void {
    this.#life?.consumer.abort()
    this.#life?.producer.abort()
    this.#life = null
  }
}
