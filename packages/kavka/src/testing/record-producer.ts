/** Implements `cluster.produce`: appends each record to its leader's log exactly once, even during a failover. */
import { partitionOfKey } from '@kavka/client'
import { buildBatch, ErrorCode, errorName } from '@kavka/protocol'
import type { RecordToWrite } from '@kavka/protocol'
import type { ClusterClock, RecordToProduce, StoredRecord } from '../testing.ts'
import type { ClusterView } from './cluster-view.ts'
import type { ClusterWaits } from './cluster-waits.ts'
import { BatchIdentities } from './batch-identities.ts'
import { checkNames } from '../library/known-names.ts'
import type { KnownNames } from '../library/known-names.ts'
import { splitIntoBatches } from './split-into-batches.ts'
import type { TopicCreator } from './topic-creator.ts'
import { TIMEOUT_MS } from './until.ts'

const recordNames: KnownNames<RecordToProduce> = {
  key: true,
  value: true,
  headers: true,
  partition: true,
  timestamp: true,
}
/**
 * Extra fields of a record returned by `cluster.records` or a client. They are accepted so that such a record can be
 * produced again unchanged.
 */
const readNames = {
  offset: true,
  json: true,
  topic: true,
  leaderEpoch: true,
  attributes: true,
  size: true,
  timestampType: true,
  magicByte: true,
  isControlRecord: true,
  batchContext: true,
  keyBytes: true,
  valueBytes: true,
} as const

export class RecordProducer {
  readonly #view: ClusterView
  readonly #waits: ClusterWaits
  readonly #topics: TopicCreator
  readonly #clock: ClusterClock
  readonly #batchIdentities = new BatchIdentities()

  constructor(view: ClusterView, waits: ClusterWaits, topics: TopicCreator, clock: ClusterClock) {
    this.#view = view
    this.#waits = waits
    this.#topics = topics
    this.#clock = clock
  }

  async produce(topic: string, records: readonly (RecordToProduce | string)[]): Promise<void> {
    if (this.#view.partitionCount(topic) === 0) await this.#topics.createIfMissing(topic)
    const count = this.#view.partitionCount(topic)
    const byPartition = new Map<number, RecordToWrite[]>()
    for (const one of records) {
      const record: RecordToProduce = typeof one === 'string' ? { value: one } : one
      checkNames(
        'cluster.produce',
        record,
        Object.hasOwn(record, 'value') ? { ...recordNames, ...readNames } : recordNames,
      )
      const { partition = partitionFor(record.key, count) } = record
      const written = byPartition.get(partition)
      if (written === undefined) byPartition.set(partition, [this.#toWrite(record)])
      else written.push(this.#toWrite(record))
    }
    await this.#waits.skippingToFailover(
      Promise.all(
        Array.from(byPartition, async ([partition, written]) => {
          for (const batch of splitIntoBatches(written)) await this.#append(topic, partition, batch)
        }),
      ),
    )
  }

  /** The producer ID and epoch let a new leader deduplicate a retried batch. */
  async #append(topic: string, partition: number, records: readonly RecordToWrite[]): Promise<void> {
    let lastErrorCode: number = ErrorCode.NONE
    const name = this.#batchIdentities.take()
    const attempt = async (): Promise<true | null> => {
      const leading = this.#view.leading(topic, partition)
      // Skip a paused leader: it would append the batch when it resumes, unless a failover came first.
      if (leading === null || this.#view.members.get(leading.id)!.isPaused) return null
      // Rebuild the batch for each attempt, because the log keeps and modifies the buffer.
      const entries = [
        {
          topicPartition: { topic, partition },
          topicId: null,
          records: buildBatch(records, { ...name, baseSequence: 0 }),
        },
      ]
      const appended = leading.broker.replicas.append({ acks: -1, timeoutMs: TIMEOUT_MS, origin: 'client', entries })
      return this.#waits.unlessReplaced(
        leading.id,
        { topic, partition },
        appended.then(([result]) => {
          lastErrorCode = result!.errorCode
          return lastErrorCode === ErrorCode.NONE ? true : null
        }),
      )
    }
    try {
      await this.#waits.until(`an acknowledgment of ${topic}-${partition}`, attempt, {
        instead: () =>
          lastErrorCode === ErrorCode.NONE
            ? 'the partition has no leader, or its leader is unresponsive'
            : `the last attempt failed with ${errorName(lastErrorCode)}`,
      })
    } finally {
      this.#batchIdentities.giveBack(name)
    }
  }

  #toWrite(record: RecordToProduce & Partial<Pick<StoredRecord, 'keyBytes' | 'valueBytes'>>): RecordToWrite {
    const { key = null, value, headers = {}, timestamp = this.#clock.now() } = record
    const entries = Object.entries(headers).map(([name, text]) => ({ key: name, value: Buffer.from(text) }))
    return {
      timestamp,
      key: bytesOf(key, record.keyBytes?.()),
      value: bytesOf(value, record.valueBytes?.()),
      headers: entries,
    }
  }
}

function partitionFor(key: RecordToProduce['key'], count: number): number {
  return key === undefined || key === null ? 0 : partitionOfKey(Buffer.from(key), count)
}

/** `stored` holds the original bytes of a record from `cluster.records`, whose text form is lossy for binary data. */
function bytesOf(value: unknown, stored: Uint8Array | null = null): Buffer | null {
  if (value === null || value === undefined) return null
  if (stored !== null && Buffer.from(stored).toString() === value) return Buffer.from(stored)
  if (typeof value === 'string') return Buffer.from(value)
  return value instanceof Uint8Array ? Buffer.from(value) : Buffer.from(JSON.stringify(value))
}
