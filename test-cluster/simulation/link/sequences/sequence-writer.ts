/** The producers of one cluster. Each value is unique. A key repeats rarely, because that can hide its loss. */
import { seededRandom } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { BatchOptions } from '@kavka/protocol'
import type { LinkedCluster } from '../linked-cluster.ts'
import { PARTITION, TOPIC } from './replica-pair.ts'

const VALUE_BYTES = 600
const TRANSACTIONAL_ID = 'writer'
const COORDINATOR = { type: 'transaction', key: TRANSACTIONAL_ID } as const

export class SequenceWriter {
  readonly #cluster: LinkedCluster
  readonly #name: string
  #count = 0
  #open: { readonly producerId: number; readonly producerEpoch: number } | null = null

  constructor(cluster: LinkedCluster, name: string) {
    this.#cluster = cluster
    this.#name = name
  }

  async write(choice: number): Promise<void> {
    for (let batch = 0; batch <= choice % 5; batch++) await this.#send(10 * choice + batch, {})
  }

  /** Begins a transaction, or ends the open one. */
  async transact(choice: number): Promise<void> {
    if (this.#open !== null) return this.endTransaction(choice % 3 > 0)
    const { producerId, producerEpoch } = await this.#cluster.kafka.toCoordinator(COORDINATOR, 'InitProducerId', {
      transactionalId: TRANSACTIONAL_ID,
      transactionTimeoutMs: 900_000,
    })
    this.#open = { producerId, producerEpoch }
    await this.#send(choice, { ...this.#open, baseSequence: 0, transactional: true })
  }

  async endTransaction(committed: boolean): Promise<void> {
    if (this.#open === null) return
    const body = { transactionalId: TRANSACTIONAL_ID, ...this.#open, committed }
    this.#open = null
    await this.#cluster.kafka.toCoordinator(COORDINATOR, 'EndTxn', body)
    await this.#cluster.sleep(200)
  }

  /** A reversal aborts the open transaction, and fences its producer. */
  restart(): void {
    this.#open = null
  }

  async #send(choice: number, options: BatchOptions): Promise<void> {
    const random = seededRandom(choice)
    const timestamp = Math.floor(this.#cluster.client.process.wallMs())
    const records = Array.from({ length: 1 + random.below(3) }, () => {
      const name = `${this.#name}${this.#count++}`
      const key = `k${random.below(2) === 0 ? this.#count : random.below(this.#count)}`
      const value = random.below(5) === 0 ? null : Buffer.from(name.padEnd(VALUE_BYTES))
      return { timestamp, key: Buffer.from(key), value }
    })
    await this.#cluster.kafka.toLeader(PARTITION, 'Produce', (version) => ({
      transactionalId: options.transactional === true ? TRANSACTIONAL_ID : null,
      acks: -1,
      timeoutMs: 30_000,
      topicData: [
        {
          ...(version < 13 ? { name: TOPIC } : { topicId: this.#cluster.hosts.image.topics.byName.get(TOPIC)!.id }),
          partitionData: [{ index: 0, records: buildBatch(records, options) }],
        },
      ],
    }))
  }
}
