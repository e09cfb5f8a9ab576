import type { JoinCounts } from '../operators/operator.ts'
import type { KeyValueView } from '../state/key-value-store.ts'
import type { DropReason, Header } from '../types/record.ts'

/** The client's `ConsumerRecord` fits this interface. */
export interface InputRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly leaderEpoch: number
  readonly timestamp: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly Header[]
}

/** The keys and the value are binary strings. Java's default partitioner chooses the partition. */
export interface OutputRecord {
  readonly topic: string
  readonly key: string | null
  readonly value: string | null
  readonly timestamp: number
  readonly headers: readonly Header[]
  /** If set, these bytes replace the key in the partitioner: Java partitions a windowed key by its inner key. */
  readonly partitionKey?: string | undefined
}

export interface TaskPorts {
  /** Copies the headers of an output, repartition or dead-letter record. Throws if the producer would reject it. */
  prepare(record: OutputRecord): OutputRecord
  /** Takes a prepared record that can no longer be undone. A timer also calls it while `Task.pending` is set. */
  send(record: OutputRecord): void
  /** Whether the broker has, or may have, records that the task has not received. True while the lag is unknown. */
  hasLag(topic: string): boolean
  dropped(reason: DropReason): void
  /** Reports a record that was sent to the dead-letter topic. */
  deadLettered(error: Error): void
  /** All tasks of an instance share the counts of a join. */
  joinCounts(join: string): JoinCounts
  globalStore(name: string): KeyValueView
  /** Throws if a topic that a callback has chosen is known not to exist. */
  checkOutputTopic(topic: string): void
  /** The wall clock. */
  now(): number
}

export interface TaskOffset {
  readonly topic: string
  /** The offset of the next record to process. */
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
}
