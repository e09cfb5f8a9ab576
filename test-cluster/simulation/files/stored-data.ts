/** Uses every feature that stores files, and remembers what the cluster must serve afterwards. */
import {
  alterShareGroupOffsets,
  ClientError,
  commitOffsets,
  createTopics,
  deleteRecords,
  deleteTopics,
  describeShareGroupOffsets,
  fetchCommitted,
  leaderSource,
  Producer,
  readRecords,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { listTrash, restoreTopic } from '@kavka/operations'
import type { SweptCluster } from './swept-cluster.ts'

const [PLAIN, TRANSACTIONAL, COMPACTED, TRASHED] = ['orders', 'payments', 'prices', 'drafts'] as const
const TOPICS = [PLAIN, TRANSACTIONAL, COMPACTED, TRASHED]
const [GROUP, SHARE_GROUP] = ['readers', 'workers']
const VALUE_BYTES = 250
const BATCHES_PER_ROUND = 7
const DELIVERY = { 'delivery.timeout.ms': '5000', 'max.block.ms': '5000', 'linger.ms': '0' }

interface StoredRecord {
  readonly topic: string
  readonly key: string
  readonly value: string
  /** A record is optional if it was not acknowledged, or if compaction may remove it. */
  readonly claim: 'required' | 'optional' | 'forbidden'
}

/** A difference between what a topic serves and what it should serve. */
export interface Shortage {
  readonly topic: string
  /** `wrong`: the topic serves a record that was aborted or deleted, or that belongs elsewhere. */
  readonly kind: 'unavailable' | 'missing' | 'wrong'
  readonly detail: string
}

export class StoredData {
  /** Makes the records of two clusters differ. */
  readonly #tag: string
  #records: readonly StoredRecord[] = []
  #committedOffset = 0
  #isTrashed = false

  constructor(tag: string) {
    this.#tag = tag
  }

  copy(): StoredData {
    const copy = new StoredData(this.#tag)
    copy.#records = this.#records
    copy.#committedOffset = this.#committedOffset
    copy.#isTrashed = this.#isTrashed
    return copy
  }

  /** As they are stored. */
  get requiredValues(): string[] {
    return this.#records.filter(({ claim }) => claim === 'required').map(({ value }) => value.padEnd(VALUE_BYTES))
  }

  async create(client: KafkaClient, brokerIds: readonly number[]): Promise<void> {
    const compaction = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' }
    const topics = TOPICS.map((name) => ({
      name,
      assignment: [brokerIds],
      configs: name === COMPACTED ? compaction : {},
    }))
    await createTopics(client, topics)
  }

  /** Writes to all topics at once, so that the journal is used. Calls `afterStep` between the writes. */
  async write(swept: SweptCluster, client: KafkaClient, afterStep: () => void = () => {}): Promise<void> {
    const properties = { ...swept.clientProperties, ...DELIVERY }
    const plain = new Producer(properties, swept.clientDeps)
    const transactional = new Producer({ ...properties, 'transactional.id': 'cashier' }, swept.clientDeps)
    await transactional.initTransactions()
    const topics = [PLAIN, COMPACTED, ...(this.#isTrashed ? [] : [TRASHED])]
    for (let index = 0; index < BATCHES_PER_ROUND; index++) {
      const isAborted = index % 3 === 1
      transactional.beginTransaction()
      await Promise.all([
        this.#send(transactional, TRANSACTIONAL, isAborted ? 'forbidden' : 'required'),
        ...topics.map((topic) => this.#send(plain, topic, 'required', index % 2 === 0 ? 'updated' : undefined)),
      ])
      await (isAborted ? transactional.abortTransaction() : transactional.commitTransaction())
      await this.#commitOffset(client)
      afterStep()
    }
    await Promise.all([plain.close(), transactional.close()])
  }

  /** Writes a little more. Any write may fail. */
  async tryWrite(swept: SweptCluster, client: KafkaClient): Promise<void> {
    const producer = new Producer({ ...swept.clientProperties, ...DELIVERY }, swept.clientDeps)
    const writes = [PLAIN, TRANSACTIONAL, COMPACTED].map((topic) => this.#send(producer, topic, 'required'))
    await Promise.allSettled([...writes, this.#commitOffset(client)])
    producer.abort()
  }

  /** Moves the log start offset of the plain topic. */
  async trim(client: KafkaClient, beforeOffset: number): Promise<void> {
    const [result] = await deleteRecords(client, [{ topic: PLAIN, partition: 0, beforeOffset }])
    if (result!.error !== null) throw result!.error
    const deleted = this.#records.filter(({ topic }) => topic === PLAIN).slice(0, beforeOffset)
    this.#records = this.#records.map((one) => (deleted.includes(one) ? { ...one, claim: 'forbidden' } : one))
  }

  async useShareGroupAndTrash(client: KafkaClient): Promise<void> {
    await alterShareGroupOffsets(client, SHARE_GROUP, [{ topic: COMPACTED, partition: 0, offset: 1 }])
    await deleteTopics(client, [TRASHED])
    this.#isTrashed = true
  }

  /** Compares everything but the trash with what the cluster serves. */
  async shortages(client: KafkaClient): Promise<Shortage[]> {
    const found = await Promise.all([
      ...[PLAIN, TRANSACTIONAL, COMPACTED].map((topic) => unlessFailed(topic, () => this.#compare(client, topic))),
      unlessFailed('__consumer_offsets', async () => {
        const [committed] = await fetchCommitted(client, GROUP, null)
        return (committed?.offset ?? 0) >= this.#committedOffset
          ? null
          : ['missing', `committed offset ${committed?.offset}`]
      }),
      unlessFailed('__share_group_state', async () => {
        const [start] = await describeShareGroupOffsets(client, SHARE_GROUP, { isComplete: true })
        return start?.startOffset === 1 ? null : ['missing', `start offset ${start?.startOffset}`]
      }),
    ])
    return found.flat()
  }

  /** Restores the deleted topic, and compares it. */
  trashShortages(client: KafkaClient): Promise<Shortage[]> {
    return unlessFailed(TRASHED, async () => {
      const [trashed] = (await listTrash(client)).topics
      if (trashed === undefined) return ['missing', 'the trash is empty']
      const request = { topicId: trashed.topicId, name: TRASHED, allowDataLoss: false, waitMs: 20_000 }
      const outcome = await restoreTopic(client, request)
      return outcome.status === 'restored' ? this.#compare(client, TRASHED) : ['unavailable', JSON.stringify(outcome)]
    })
  }

  async #send(producer: Producer, topic: string, claim: StoredRecord['claim'], sharedKey?: string): Promise<void> {
    const value = `<${this.#tag} ${topic} ${this.#records.length}>`
    const key = sharedKey ?? value
    const sent: StoredRecord = { topic, key, value, claim: 'optional' }
    this.#records = [...this.#records, sent]
    await producer.send({
      topic,
      key: sharedKey === undefined ? Buffer.from(`key ${this.#records.length}`) : Buffer.from(key),
      value: Buffer.from(value.padEnd(VALUE_BYTES)),
    })
    this.#records = this.#records.map((one) => {
      if (one === sent) return { ...one, claim }
      return topic === COMPACTED && one.topic === topic && one.key === key ? { ...one, claim: 'optional' } : one
    })
  }

  async #commitOffset(client: KafkaClient): Promise<void> {
    const offset = this.#committedOffset + 1
    await commitOffsets(client, GROUP, [{ topic: PLAIN, partition: 0, offset }])
    this.#committedOffset = offset
  }

  async #compare(client: KafkaClient, topic: string): Promise<Finding> {
    const served = await valuesIn(client, topic)
    const records = this.#records.filter((one) => one.topic === topic)
    const wrong = served.filter((value) => !records.some((one) => one.value === value && one.claim !== 'forbidden'))
    if (wrong.length > 0 || new Set(served).size < served.length) return ['wrong', wrong.join(' ')]
    const missing = records.filter(({ value, claim }) => claim === 'required' && !served.includes(value))
    return missing.length === 0 ? null : ['missing', missing.map(({ value }) => value).join(' ')]
  }
}

type Finding = readonly [Shortage['kind'], string] | null

async function unlessFailed(topic: string, compare: () => Promise<Finding>): Promise<Shortage[]> {
  try {
    const finding = await compare()
    return finding === null ? [] : [{ topic, kind: finding[0], detail: finding[1] }]
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    return [{ topic, kind: 'unavailable', detail: error.message }]
  }
}

async function valuesIn(client: KafkaClient, topic: string): Promise<string[]> {
  const source = leaderSource(client, { topic, partition: 0 })
  const values: string[] = []
  for (let offset = 0; ;) {
    const { records, nextOffset } = await readRecords(source, offset, {
      isolation: 'read_committed',
      bytesMax: 2 ** 20,
    })
    if (nextOffset === offset) return values
    values.push(...records.map(({ value }) => value!.toString().trimEnd()))
    offset = nextOffset
  }
}
