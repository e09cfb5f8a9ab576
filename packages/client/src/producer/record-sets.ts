/**
 * Partitions the records of one `sendAll` call and collects their results. A call that waits for metadata delays only
 * later calls that have one of its topics, so each topic keeps the order of the calls.
 */
import type { RecordToWrite, TopicPartition } from '@kavka/protocol'
import type { ClusterView, PartitionView } from '../cluster/cluster-view.ts'
import { BrokerError, ClientError } from '../errors.ts'
import type { BatchResult } from './batch-result.ts'
import type { LeaderGate } from './leader-gate.ts'
import type { SendOptions } from './producer-options.ts'
import type { Delivered } from './record-batch.ts'
import type { Sender } from './sender.ts'
import type { TopicFinder } from './topic-finder.ts'

/** The records of one topic. A call has each topic once, and at least one record for it. */
export interface TopicRecords {
  readonly topic: string
  readonly records: readonly RecordToWrite[]
  /** Returns the partition of `records[index]`. If it throws, the call fails and sends nothing. */
  partitionOf(index: number, partitions: readonly PartitionView[]): number
}

/** `baseOffset` is the offset of the call's first record in the partition. */
export interface PartitionResult extends BatchResult {
  readonly topic: string
  readonly partition: number
}

interface RecordSet {
  readonly topics: readonly TopicRecords[]
  readonly options: SendOptions
  /** Called once, when no record is pending any more, with the results or the first error. */
  readonly done: (outcome: Error | PartitionResult[]) => void
}

interface PartitionRecords {
  readonly topic: string
  readonly partition: number
  readonly records: readonly RecordToWrite[]
}

export class UnknownPartitionError extends ClientError {
  constructor(topic: string, partition: number, count: number) {
    super(`Topic ${topic} has no partition ${partition}; valid partitions are 0 to ${count - 1}`)
  }
}

export class RecordSets {
  readonly #cluster: ClusterView
  readonly #finder: TopicFinder
  readonly #sender: Sender
  /** Null unless the producer keeps its calls whole. */
  readonly #gate: LeaderGate | null
  /** For each topic, the last call that is waiting. */
  readonly #lastWaiting = new Map<string, Promise<void>>()

  constructor(cluster: ClusterView, finder: TopicFinder, sender: Sender, gate: LeaderGate | null) {
    this.#gate = gate
    this.#cluster = cluster
    this.#finder = finder
    this.#sender = sender
  }

  send(set: RecordSet): void {
    if (set.topics.every(({ topic }) => !this.#lastWaiting.has(topic) && this.#finder.isKnown(topic))) {
      try {
        return this.#enqueue(set)
      } catch (error) {
        if (!(error instanceof UnknownPartitionError)) return set.done(error as Error)
      }
    }
    const topics = set.topics.map(({ topic }) => topic)
    const waiting: Promise<void> = this.#enqueueLater(set, topics)
      .catch(set.done)
      .then(() => {
        for (const topic of topics) if (this.#lastWaiting.get(topic) === waiting) this.#lastWaiting.delete(topic)
      })
    for (const topic of topics) this.#lastWaiting.set(topic, waiting)
  }

  async #enqueueLater(set: RecordSet, topics: readonly string[]): Promise<void> {
    const find = (names: readonly string[]): Promise<unknown> => Promise.all(names.map((one) => this.#finder.find(one)))
    const found = find(topics.filter((topic) => !this.#finder.isKnown(topic)))
    await Promise.allSettled([found, ...topics.flatMap((topic) => this.#lastWaiting.get(topic) ?? [])])
    await found
    try {
      this.#enqueue(set)
    } catch (error) {
      if (!(error instanceof UnknownPartitionError)) throw error
      // The partition may be newer than the cached metadata.
      await find(topics)
      this.#enqueue(set)
    }
  }

  #enqueue(set: RecordSet): void {
    const parts: PartitionRecords[] = []
    for (const one of set.topics) this.#partition(one, parts)
    if (this.#gate === null || this.#gate.admits(parts)) this.#add(parts, set)
    else this.#gate.hold(parts, (error) => (error === null ? this.#add(parts, set) : set.done(error)))
  }

  #add(parts: readonly PartitionRecords[], { options, done }: RecordSet): void {
    let pending = parts.reduce((sum, { records }) => sum + records.length, 0)
    const results: PartitionResult[] = []
    let failure: Error | null = null
    for (let index = 0; index < parts.length; index++) {
      const { topic, partition, records } = parts[index]!
      let settled = 0
      let written = 0
      const delivered: Delivered = (error, metadata, batch) => {
        if (error !== null) failure ??= error
        else if (results[index] === undefined || metadata!.offset < results[index]!.baseOffset) {
          const { logAppendTimeMs, logStartOffset } = batch!
          results[index] = { topic, partition, baseOffset: metadata!.offset, logAppendTimeMs, logStartOffset }
        }
        if (error === null) written++
        if (++settled === records.length && written > 0 && written < settled && this.#gate !== null)
          failure = partlyWrittenError(parts[index]!, written, failure!)
        if (--pending === 0) done(failure ?? results)
      }
      this.#sender.addAll({ topic, partition }, records, options, delivered)
    }
    if (parts.length === 0) done(results)
  }

  /** Appends to `parts` in the order of the partitions. */
  #partition(ofTopic: TopicRecords, parts: PartitionRecords[]): void {
    const { topic, records } = ofTopic
    const partitions = this.#cluster.topic(topic)?.partitions
    if (partitions === undefined) throw new BrokerError(this.#cluster.errorOf(topic))
    if (records.length === 1) return void parts.push({ topic, partition: partitionOf(ofTopic, 0, partitions), records })
    const byPartition = new Map<number, TopicPartition & { readonly records: RecordToWrite[] }>()
    for (let index = 0; index < records.length; index++) {
      const partition = partitionOf(ofTopic, index, partitions)
      const part = byPartition.get(partition)
      if (part === undefined) byPartition.set(partition, { topic, partition, records: [records[index]!] })
      else part.records.push(records[index]!)
    }
    for (const part of [...byPartition.values()].sort((a, b) => a.partition - b.partition)) parts.push(part)
  }
}

function partitionOf(ofTopic: TopicRecords, index: number, partitions: readonly PartitionView[]): number {
  const partition = ofTopic.partitionOf(index, partitions)
  if (partitions[partition] === undefined) throw new UnknownPartitionError(ofTopic.topic, partition, partitions.length)
  return partition
}

/** Not retriable, because another attempt would duplicate the written records. */
function partlyWrittenError(
  { topic, partition, records }: PartitionRecords,
  written: number,
  cause: Error,
): ClientError {
  return new ClientError(
    `The ${records.length} records for ${topic}-${partition} needed several batches, and only the first ${written} were acknowledged: ${cause.message}`,
    { cause },
  )
}
