import type { KeyValueView } from '../state/key-value-store.ts'
import type { Timer, TimerClock } from '../types/processor.ts'
import type { Header, RecordMetadata } from '../types/record.ts'
import type { Forward, OperatorContext, WindowResult } from './operator.ts'

/** The record or timer that the task is processing. */
export interface Origin {
  readonly record: RecordMetadata | null
  readonly result: WindowResult | null
  readonly timestamp: number
  readonly headers: readonly Header[]
  readonly streamTime: number
  /** The time that the record's source partition had with this record. For a timer, it is `timestamp`. */
  readonly sourceTime: number
}

/** An operator that holds records back until their asynchronous calls complete. */
export interface AsyncStage {
  /** The origin of the oldest call, if that is still running. */
  readonly awaited: Origin | null
  readonly isEmpty: boolean
  readonly isFull: boolean
  /** Whether the oldest call has completed. */
  readonly isReady: boolean
  forwardReady(): void
  cancel(isCanceled: (origin: Origin) => boolean): void
}

/** The parts of a task that only sinks, global tables, the asynchronous map and `process` need. */
export interface TaskServices extends OperatorContext, Origin {
  readonly partition: number
  /** False between the task's steps, when a commit can be in progress. */
  readonly isProcessing: boolean
  headers: readonly Header[]
  now(): number
  globalStore(name: string): KeyValueView
  checkOutputTopic(topic: string): void
  /** A table join that sorts this topic by time still takes the task's records in the order in which it sent them. */
  keepOrder(topic: string): void
  /** The keys and the value are binary strings. */
  send(topic: string, key: string | null, value: string | null, timestamp: number, partitionKey?: string): void
  /** Continues with a record that an operator held back, and handles an exception of `work`. */
  continueWith(origin: Origin, work: () => void): void
  /** Fails the current record. Returns the exception to throw. */
  fail(cause: unknown, operator: string): unknown
  schedule(interval: number, clock: TimerClock, callback: (time: number) => unknown): Timer
  /** Returns the function that the stage calls when a call completes. */
  addStage(stage: AsyncStage): () => void
}

export type TaskOperator = (context: TaskServices, forward: Forward) => Forward
