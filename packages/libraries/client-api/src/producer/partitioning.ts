/** Presents messages and the core client's metadata to the producer's partitioner. */
import type { PartitionView, TopicRecords } from '@kavka/client'
import { invalid } from '../base/arguments.ts'
import type { ICustomPartitioner, Message, PartitionMetadata } from '../types/producer.ts'
import { copyBuffers, describeValue, integerOf } from './messages.ts'
import type { MessageRecord } from './messages.ts'
import { Partitioners } from './partitioners.ts'

export class Partitioning {
  readonly #partitioner: ReturnType<ICustomPartitioner>
  readonly #isBuiltIn: boolean
  /** Each metadata refresh replaces a topic's array of partitions. */
  readonly #metadata = new WeakMap<readonly PartitionView[], PartitionMetadata[]>()

  constructor(createPartitioner: ICustomPartitioner) {
    this.#partitioner = typeof createPartitioner === 'function' ? createPartitioner() : createPartitioner
    if (typeof createPartitioner !== 'function' || typeof this.#partitioner !== 'function')
      throw invalid('Invalid createPartitioner: expected a function that returns a function')
    this.#isBuiltIn = Object.values(Partitioners).includes(createPartitioner)
  }

  /** The partitioner may run after the call has returned, so it gets snapshots of the messages. */
  topicRecords(
    topic: string,
    messages: readonly Message[],
    records: readonly MessageRecord[],
    signal: AbortSignal | undefined,
  ): TopicRecords {
    const partitioner = this.#partitioner
    let isKept = false
    const keep = (): void => {
      if (!isKept) for (const record of records) copyBuffers(record)
      isKept = true
    }
    if (!this.#isBuiltIn) keep()
    // A built-in partitioner reads only the key and the partition, which a record also has.
    const snapshots = this.#isBuiltIn
      ? (records as readonly object[] as readonly Message[])
      : messages.map((message, index) => snapshotOf(message, records[index]!))
    let partitionMetadata: PartitionMetadata[]
    return {
      topic,
      records,
      keep,
      partitionOf: (index, partitions) => {
        if (index === 0) {
          signal?.throwIfAborted()
          partitionMetadata = this.#metadataOf(partitions)
        }
        const chosen = partitioner({ topic, partitionMetadata, message: snapshots[index]! })
        const partition = integerOf(chosen)
        if (partition >= 0) return partition
        throw invalid(`The partitioner returned ${describeValue(chosen)} for topic "${topic}" instead of a partition`)
      },
    }
  }

  #metadataOf(partitions: readonly PartitionView[]): PartitionMetadata[] {
    const known = this.#metadata.get(partitions)
    if (known !== undefined) return known
    const metadata = partitions.map(({ errorCode, partition, leaderId, replicas, isr, offlineReplicas }) => ({
      partitionErrorCode: errorCode,
      partitionId: partition,
      leader: leaderId,
      replicas: [...replicas],
      isr: [...isr],
      offlineReplicas: [...offlineReplicas],
    }))
    this.#metadata.set(partitions, metadata)
    return metadata
  }
}

function snapshotOf(message: Message, { key, value }: MessageRecord): Message {
  const snapshot = { ...message }
  if (typeof message.key === 'object') snapshot.key = key
  if (typeof message.value === 'object') snapshot.value = value
  return snapshot
}
