/** An exactly-once bank transfer workload: an order producer, transactional movers, readers, and a final audit. */
import { Consumer, fetchCommitted, KafkaClient, offsetsAt, OffsetTime, Producer } from '@kavka/client'
import type { ClientDeps, ClientProperties, ConsumerRecord } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { resultOf } from '../checkers/checker.ts'
import type { CheckResult } from '../checkers/checker.ts'
import { SHORT_SESSION_MS } from '../cluster/cluster-profile.ts'
import { pauseMs } from '../waiting.ts'
import { createTestTopic } from '../workload/test-topic.ts'
import { Mover } from './mover.ts'
import { checkTransfers } from './transfer-checks.ts'
import { decodeOrder, decodePosting, encode } from './transfer.ts'
import type { AttemptOutcome, Posting } from './transfer.ts'

const MOVERS = 2
const INPUT_PARTITIONS = 2
const OUTPUT_PARTITIONS = 3
const ACCOUNTS = 20
const AMOUNT_MAX = 100
const POLL_MS = 500
const FINAL_MS_MAX = 90_000

export interface TransferOptions {
  readonly clientProperties: ClientProperties
  readonly clientDeps?: ClientDeps
  readonly sessionMs?: number
  /** The prefix of the topics, the group and the transactional IDs. */
  readonly prefix: string
  readonly replicationFactor: number
  /** Average pause between two orders. */
  readonly everyMs: number
  readonly outputConfigs?: Readonly<Record<string, string>>
  /** An existing topic. See `MoverOptions`. */
  readonly progressTopic?: string
}

export class Transfers {
  readonly #options: TransferOptions
  readonly #random: () => number
  readonly #errors: Map<string, number>
  readonly #attempts = new Map<string, AttemptOutcome>()
  readonly #seen: Posting[] = []
  readonly #movers: readonly Mover[]
  #stopped = false
  #running: Promise<unknown> = Promise.resolve()

  private constructor(
    options: TransferOptions,
    deps: { readonly random: () => number; readonly errors: Map<string, number> },
  ) {
    this.#options = options
    this.#random = deps.random
    this.#errors = deps.errors
    this.#movers = Array.from(
      { length: MOVERS },
      (_, index) =>
        new Mover(
          {
            name: `${options.prefix}-mover-${index}`,
            clientProperties: options.clientProperties,
            clientDeps: options.clientDeps,
            group: this.#group,
            sessionMs: options.sessionMs ?? SHORT_SESSION_MS,
            input: this.#input,
            output: this.#output,
            outputPartitions: OUTPUT_PARTITIONS,
            progressTopic: options.progressTopic,
          },
          { random: deps.random, attempts: this.#attempts, failed: (error) => this.#count(error) },
        ),
    )
  }

  static async start(
    options: TransferOptions,
    deps: { readonly random: () => number; readonly errors: Map<string, number> },
  ): Promise<Transfers> {
    const transfers = new Transfers(options, deps)
    const { clientProperties, replicationFactor } = options
    const client = new KafkaClient({ ...clientProperties, 'request.timeout.ms': 30_000 }, options.clientDeps)
    try {
      for (const [name, partitions, configs] of [
        [transfers.#input, INPUT_PARTITIONS, {}],
        [transfers.#output, OUTPUT_PARTITIONS, options.outputConfigs],
      ] as const) {
        await createTestTopic(client, {
          name,
          partitions,
          replicationFactor,
          configs: { 'min.insync.replicas': String(Math.min(2, replicationFactor)), ...configs },
        })
      }
    } finally {
      client.close()
    }
    transfers.run()
    return transfers
  }

  /** Returns the workload for a restored cluster, not yet running. The postings that readers have seen may be lost. */
  restoredAt(bootstrap: string): Transfers {
    const restored = new Transfers(
      { ...this.#options, clientProperties: { 'bootstrap.servers': bootstrap } },
      { random: this.#random, errors: this.#errors },
    )
    for (const [attempt, outcome] of this.#attempts) restored.#attempts.set(attempt, outcome)
    return restored
  }

  run(): void {
    this.#running = Promise.all([this.#order(), this.#audit(), ...this.#movers.map((mover) => mover.run())])
  }

  abort(): void {
    this.#stopped = true
    for (const mover of this.#movers) mover.abort()
  }

  get hasCommitted(): boolean {
    return [...this.#attempts.values()].includes('committed')
  }

  /** Returns a one-line summary of the workload. */
  describe(): string {
    const count = (wanted: AttemptOutcome): number =>
      [...this.#attempts.values()].filter((outcome) => outcome === wanted).length
    return `Transactions: ${count('committed')} committed, ${count('aborted')} aborted on purpose, ${count('unknown')} interrupted`
  }

  async stop(): Promise<void> {
    this.#stopped = true
    for (const mover of this.#movers) mover.stop()
    await this.#running
  }

  /** Waits until no transaction is open, then audits the postings. */
  async judge(): Promise<CheckResult[]> {
    const client = new KafkaClient(this.#options.clientProperties, this.#options.clientDeps)
    const output = partitionsOf(this.#output, OUTPUT_PARTITIONS)
    try {
      const untilMs = performance.now() + FINAL_MS_MAX
      const ends = await this.#endsOnceStable(client, output, untilMs)
      if (typeof ends === 'string') return [resultOf('K-TXN-READ-BLOCK', [ends])]
      const committed = await fetchCommitted(client, this.#group, partitionsOf(this.#input, INPUT_PARTITIONS))
      const inputs = partitionsOf(this.#input, INPUT_PARTITIONS)
      const orders = await this.#readAll(inputs, await offsetsAt(client, inputs, OffsetTime.LATEST), untilMs)
      const postings = await this.#readAll(output, ends, untilMs)
      if (orders === null || postings === null)
        return [resultOf('K-TXN-READ-BLOCK', ['the postings could not be read in time'])]
      return [
        resultOf('K-TXN-READ-BLOCK', []),
        ...checkTransfers({
          orders: new Map(orders.map(({ partition, offset, value }) => [`${partition}:${offset}`, decodeOrder(value)])),
          committedOffsets: new Map(committed.map(({ partition, offset }) => [partition, offset])),
          postings: postings.map(({ value }) => decodePosting(value)),
          seen: this.#seen,
          attempts: this.#attempts,
        }),
      ]
    } finally {
      client.close()
    }
  }

  get #group(): string {
    return `${this.#options.prefix}-movers`
  }

  get #input(): string {
    return `${this.#options.prefix}-orders`
  }

  get #output(): string {
    return `${this.#options.prefix}-postings`
  }

  /** Returns the end offsets once the last stable offsets have reached them, or an error message on timeout. */
  async #endsOnceStable(
    client: KafkaClient,
    partitions: readonly TopicPartition[],
    untilMs: number,
  ): Promise<readonly number[] | string> {
    for (;;) {
      const ends = await offsetsAt(client, partitions, OffsetTime.LATEST)
      const stable = await offsetsAt(client, partitions, OffsetTime.LATEST, { isolationLevel: 'read_committed' })
      if (ends.every((end, index) => end === stable[index])) return ends
      if (performance.now() > untilMs) return `read_committed consumers reach only ${stable.join()} of ${ends.join()}`
      await pauseMs(POLL_MS)
    }
  }

  async #readAll(
    partitions: readonly TopicPartition[],
    ends: readonly number[],
    untilMs: number,
  ): Promise<readonly ConsumerRecord[] | null> {
    const consumer = this.#reader()
    const records: ConsumerRecord[] = []
    try {
      consumer.assign(partitions)
      while (partitions.some((partition, index) => (consumer.position(partition) ?? 0) < ends[index]!)) {
        if (performance.now() > untilMs) return null
        records.push(...(await consumer.poll(POLL_MS)))
      }
      return records
    } finally {
      consumer.abort()
    }
  }

  async #order(): Promise<void> {
    const producer = new Producer(
      { ...this.#options.clientProperties, 'client.id': 'orders', 'linger.ms': 0 },
      this.#options.clientDeps,
    )
    while (!this.#stopped) {
      const [from, to] = [this.#account(), this.#account()]
      const order = {
        from,
        to: to === from ? (to + 1) % ACCOUNTS : to,
        amount: 1 + Math.floor(this.#random() * AMOUNT_MAX),
      }
      const partition = Math.floor(this.#random() * INPUT_PARTITIONS)
      producer
        .send({ topic: this.#input, partition, value: encode(order) })
        .catch((error: unknown) => this.#count(error))
      await pauseMs(this.#options.everyMs * (0.5 + this.#random()))
    }
    producer.abort()
  }

  async #audit(): Promise<void> {
    const consumer = this.#reader()
    consumer.assign(partitionsOf(this.#output, OUTPUT_PARTITIONS))
    while (!this.#stopped) {
      try {
        for (const { value } of await consumer.poll(POLL_MS)) this.#seen.push(decodePosting(value))
      } catch (error) {
        this.#count(error)
        await pauseMs(POLL_MS)
      }
    }
    consumer.abort()
  }

  #reader(): Consumer {
    return new Consumer(
      {
        ...this.#options.clientProperties,
        'client.id': 'auditor',
        'auto.offset.reset': 'earliest',
        'isolation.level': 'read_committed',
      },
      this.#options.clientDeps,
    )
  }

  #account(): number {
    return Math.floor(this.#random() * ACCOUNTS)
  }

  #count(error: unknown): void {
    const name = `transfers: ${(error as { errorName?: string }).errorName ?? (error instanceof Error ? error.constructor.name : String(error))}`
    this.#errors.set(name, (this.#errors.get(name) ?? 0) + 1)
  }
}

function partitionsOf(topic: string, count: number): TopicPartition[] {
  return Array.from({ length: count }, (_, partition) => ({ topic, partition }))
}
