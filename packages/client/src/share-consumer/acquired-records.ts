import type { ShareFetchResponse, TopicPartition } from '@kavka/protocol'
import type { ConsumerRecord } from '../consumer/consumer-record.ts'
import { RecordQueue } from '../consumer/record-queue.ts'
import type { DecodeLimit } from '../consumer/record-queue.ts'

export interface ShareRecord extends ConsumerRecord {
  /** The number of deliveries, including this one. */
  readonly deliveryCount: number
}

type PartitionResponse = Pick<
  ShareFetchResponse['responses'][number]['partitions'][number],
  'records' | 'acquiredRecords'
>

/** The records of one partition that this member has acquired. They are decoded as they are taken. */
export class AcquiredRecords {
  readonly #queue: RecordQueue
  /** The acquired offsets that have not been taken. The next one is last. */
  readonly #offsets: { readonly offset: number; readonly deliveryCount: number }[] = []

  constructor(partition: TopicPartition, { records, acquiredRecords }: PartitionResponse) {
    for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords)
      for (let offset = firstOffset; offset <= lastOffset; offset++) this.#offsets.push({ offset, deliveryCount })
    this.#offsets.sort((one, other) => other.offset - one.offset)
    this.#queue = new RecordQueue(partition, { records, abortedTransactions: null }, this.#offsets.at(-1)?.offset ?? 0)
  }

  /** The acquired offsets that are left, including gaps. */
  get count(): number {
    return this.#offsets.length
  }

  get retainedBytes(): number {
    return this.count === 0 ? 0 : this.#queue.retainedBytes
  }

  /** `gaps` are the acquired offsets that have no record because of compaction or control batches. */
  take(limit: DecodeLimit): { readonly records: readonly ShareRecord[]; readonly gaps: readonly number[] } {
    const records: ShareRecord[] = []
    const gaps: number[] = []
    const queue = this.#queue
    while (this.count > 0 && limit.bytesLeft > 0) {
      const decoded: ConsumerRecord[] = []
      queue.position = Math.max(queue.position, this.#offsets.at(-1)!.offset)
      queue.takeInto(decoded, 1, limit)
      const [record] = decoded
      while (this.count > 0 && this.#offsets.at(-1)!.offset <= (record?.offset ?? Infinity)) {
        const { offset, deliveryCount } = this.#offsets.pop()!
        if (offset === record?.offset) records.push(Object.assign(record, { deliveryCount }))
        else gaps.push(offset)
      }
    }
    return { records, gaps }
  }
}
