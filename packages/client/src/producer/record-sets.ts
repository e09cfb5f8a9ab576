/**
 * Partitions the records of one `sendAll` call and collects their results. A call that waits for metadata delays only
 * later calls that have one of its topics, so each topic keeps the order of the calls.
 */
import type { RecordToWrite } from '@kavka/protocol'
import type { ClusterView, PartitionView } from '../cluster/cluster-view.ts'
import { BrokerError, ClientError } from '../errors.ts'
import type { BatchResult } from './batch-result.ts'
import type { LeaderGate } from './leader-gate.ts'
import type { SendOptions } from './producer-options.ts'
import { totalBytes } from './record-batch.ts'
import type { Span } from './record-batch.ts'
import type { PartitionCall, Sender } from './sender.ts'
import type { TopicFinder } from './topic-finder.ts'

/** The records of one topic. A call has each topic once, and at least one record for it. */
export interface TopicRecords {
  readonly topic: string
  readonly records: readonly RecordToWrite[]
  /** Returns the partition of `records[index]`. If it throws, the call fails and sends nothing. */
  partitionOf(index: number, partitions: readonly PartitionView[]): number
  /**
   * Called before `sendAll` returns, unless the records have been encoded by then. A caller that reuses its buffers
   * must now put copies into the records. It can be called more than once.
   */
  readonly keep?: () => void
}

/** `baseOffset` is the offset of the call's first record in the partition. */
export interface PartitionResult extends BatchResult {
  readonly topic: string
  readonly partition: number
}

/** Called once, when no record is pending any more, with the results or the first error. */
export type CallDone = (outcome: Error | PartitionResult[]) => void

interface RecordSet {
  readonly topics: readonly TopicRecords[]
  readonly options: SendOptions
  readonly done: CallDone
}

/** The state that the partitions of a call share. */
interface Progress {
  readonly done: CallDone
  readonly reportsPartialWrites: boolean
  readonly results: PartitionResult[]
  pendingPartitions: number
  failure: Error | null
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
    if (this.#isReady(set.topics)) {
      try {
        return this.#enqueue(set)
      } catch (error) {
        if (!(error instanceof UnknownPartitionError)) return set.done(error as Error)
      }
    }
    this.#sendLater(set)
  }

  #isReady(topics: readonly TopicRecords[]): boolean {
    for (let index = 0; index < topics.length; index++) {
      const { topic } = topics[index]!
      if (this.#lastWaiting.has(topic) || !this.#finder.isKnown(topic)) return false
    }
    return true
  }

  #sendLater(set: RecordSet): void {
    keepRecords(set.topics)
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

  #enqueue({ topics, options, done }: RecordSet): void {
    const gate = this.#gate
    const progress = { done, reportsPartialWrites: gate !== null, results: [], pendingPartitions: 0, failure: null }
    const parts: PartitionRecords[] = []
    for (let index = 0; index < topics.length; index++) this.#partition(topics[index]!, progress, parts)
    if (parts.length === 0) return done([])
    if (gate === null || gate.admits(parts)) return this.#add(parts, options)
    keepRecords(topics)
    gate.hold(parts, (error) => (error === null ? this.#add(parts, options) : done(error)))
  }

  #add(parts: readonly PartitionRecords[], options: SendOptions): void {
    for (let index = 0; index < parts.length; index++) this.#sender.addAll(parts[index]!, options)
  }

  /** Appends to `parts` in the order of the partitions. */
  #partition(ofTopic: TopicRecords, progress: Progress, parts: PartitionRecords[]): void {
    const { topic, records } = ofTopic
    const partitions = this.#cluster.topic(topic)?.partitions
    if (partitions === undefined) throw new BrokerError(this.#cluster.errorOf(topic))
    if (records.length === 1)
      return void parts.push(new PartitionRecords(topic, partitionOf(ofTopic, 0, partitions), records, progress))
    for (const [partition, own] of byPartition(ofTopic, partitions))
      parts.push(new PartitionRecords(topic, partition, own, progress))
  }
}

export function keepRecords(topics: readonly TopicRecords[]): void {
  for (const one of topics) one.keep?.()
}

function byPartition(ofTopic: TopicRecords, partitions: readonly PartitionView[]): [number, RecordToWrite[]][] {
  const { records } = ofTopic
  const groups = new Map<number, RecordToWrite[]>()
  for (let index = 0; index < records.length; index++) {
    const partition = partitionOf(ofTopic, index, partitions)
    const group = groups.get(partition)
    if (group === undefined) groups.set(partition, [records[index]!])
    else group.push(records[index]!)
  }
  return [...groups].sort((a, b) => a[0] - b[0])
}

/** Collects the outcomes of a call's records in one partition. */
class PartitionRecords implements PartitionCall {
  readonly topic: string
  readonly partition: number
  readonly records: readonly RecordToWrite[]
  readonly bytes: number
  readonly #progress: Progress
  /** The position in the call's results. */
  readonly #index: number
  #writtenCount = 0
  #failedCount = 0

  constructor(topic: string, partition: number, records: readonly RecordToWrite[], progress: Progress) {
    this.topic = topic
    this.partition = partition
    this.records = records
    this.bytes = totalBytes(records)
    this.#progress = progress
    this.#index = progress.pendingPartitions++
  }

  written({ count }: Span, baseOffset: number, { logAppendTimeMs, logStartOffset }: BatchResult): void {
    const { topic, partition } = this
    const { results } = this.#progress
    if (this.#writtenCount === 0 || baseOffset < results[this.#index]!.baseOffset)
      results[this.#index] = { topic, partition, baseOffset, logAppendTimeMs, logStartOffset }
    this.#writtenCount += count
    this.#finishIfSettled()
  }

  failed({ count }: Span, error: Error): void {
    this.#progress.failure ??= error
    this.#failedCount += count
    this.#finishIfSettled()
  }

  #finishIfSettled(): void {
    if (this.#writtenCount + this.#failedCount < this.records.length) return
    const progress = this.#progress
    if (this.#failedCount > 0 && this.#writtenCount > 0 && progress.reportsPartialWrites)
      progress.failure = partlyWrittenError(this, this.#writtenCount, progress.failure!)
    if (--progress.pendingPartitions === 0) progress.done(progress.failure ?? progress.results)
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
