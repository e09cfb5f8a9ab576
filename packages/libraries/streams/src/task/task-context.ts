import { AssertionError, assertPresent } from '@kavka/kernel'
import type { JoinCounts, WatermarkFollower, Watermarks, WindowResult } from '../operators/operator.ts'
import type { AsyncStage, Origin, TaskServices } from '../operators/task-services.ts'
import type { KeyValueView } from '../state/key-value-store.ts'
import { storeTagOf } from '../state/store-tag.ts'
import type { TaskState } from '../state/task-state.ts'
import { RevertibleMap } from '../state/undo-log.ts'
import { withDisorder } from '../time/disorder-header.ts'
import { CLOCK_TOLERANCE_MS, isImplausible, plausibleTime } from '../time/partition-time.ts'
import type { TimePlan } from '../time/time-plan.ts'
import type { Subtopology } from '../topology/topology.ts'
import type { Timer, TimerClock } from '../types/processor.ts'
import type { DropReason, Header } from '../types/record.ts'
import { deadLetterRecord, divertedRecord } from './dead-letter.ts'
import { errorOf, type Failure, isFatal, withRejectedDeadLetter } from './failure.ts'
import { PendingWork } from './pending-work.ts'
import type { PageSource } from './sorted-queue.ts'
import type { InputRecord, TaskPorts } from './task-ports.ts'
import { TentativeEffects } from './tentative-effects.ts'
import { Timers } from './timers.ts'

export interface TimeOptions {
  readonly plan: TimePlan
  /** The inputs that have the task's partition. */
  readonly topics: readonly string[]
  readonly closedRetentionMs: number
  pagesOf(topic: string): PageSource
  reportFutureTime(record: InputRecord, aheadMs: number): void
}

export interface TaskOptions {
  readonly subtopology: Subtopology
  readonly partition: number
  readonly state: TaskState
  readonly ports: TaskPorts
  readonly deadLetterTopic?: string | undefined
  readonly lateRecordTopic?: string | undefined
  /** Without it, the task keeps time as Java's test driver does. */
  readonly time?: TimeOptions
  /** How far an extracted event time may be in the future. Default: no limit. */
  readonly timestampAheadMsMax?: number
  /** The metadata of the committed offset of each input topic that has one. */
  readonly committed: ReadonlyMap<string, string>
}

const NO_HEADERS: readonly Header[] = Object.freeze([])

/** The state that a task shares with its operators, and its error handling. */
export class TaskContext implements TaskServices, Watermarks {
  readonly applicationId: string
  readonly partition: number
  readonly state: TaskState
  readonly metadata: Map<string, number>
  readonly work = new PendingWork()
  readonly closing = new AbortController()
  readonly streamTimers: Timers
  readonly wallTimers: Timers
  readonly watermarks: Watermarks | undefined
  readonly time: TimeOptions | undefined
  /** Parents come first. */
  readonly operatorTimes: WatermarkFollower[] = []
  readonly effects: TentativeEffects
  /** The buffered records that have failed. Each is rejected when the records before it are complete. */
  readonly failedRecords = new Map<InputRecord, Failure>()
  readonly #options: TaskOptions
  readonly #ports: TaskPorts
  /** By topic whose order a sort must keep: the metadata entry with the highest source time that was sent. */
  readonly #orderEntries = new Map<string, string>()
  record: InputRecord | null = null
  result: WindowResult | null = null
  timestamp = -1
  headers = NO_HEADERS
  streamTime = -1
  sourceTime = -1
  /** Infinity without `time`, so that no timestamp is in the future. */
  presentMs = Infinity
  /** False beside a Java member, which would pass the header on. */
  sendsDisorder = true
  isStepping = false
  isClosed = false
  /** The error with which the task has stopped. */
  failure: Error | null = null
  /** True if the task has stopped between two records, so that its work can be committed. */
  hasStoppedCleanly = false
  /** The first exception of the current attempt. It stays set, so a processor that catches it cannot hide it. */
  #thrown: Failure | null = null
  #openAttempts = 0

  constructor(options: TaskOptions) {
    this.applicationId = options.subtopology.applicationId
    this.partition = options.partition
    this.state = options.state
    this.#options = options
    this.#ports = options.ports
    const { undo } = options.state
    this.metadata = new RevertibleMap(undo)
    this.streamTimers = new Timers(undo)
    this.wallTimers = new Timers(undo)
    this.effects = new TentativeEffects(undo, this.work, options.ports)
    this.time = options.time
    this.watermarks = options.time && this
    this.readClock()
  }

  get closedRetentionMs(): number {
    return this.time!.closedRetentionMs
  }

  get isProcessing(): boolean {
    return !this.isClosed && (this.isStepping || this.work.isBlocked)
  }

  now(): number {
    return this.#ports.now()
  }

  readClock(): void {
    if (this.time !== undefined) this.presentMs = Math.floor(this.now())
  }

  isFuture(time: number): boolean {
    if (time <= this.presentMs) return false
    this.readClock()
    return time > this.presentMs + CLOCK_TOLERANCE_MS
  }

  isImplausible(time: number): boolean {
    return isImplausible(time, this.presentMs)
  }

  register(store: string, follower: WatermarkFollower): { readonly isLimitedToNewest: boolean } {
    this.operatorTimes.unshift(follower)
    return assertPresent(this.time?.plan.operators.get(store), 'the plan has every windowed operator')
  }

  /** An output that is older than its input record, such as a final result, has the disorder of that record. */
  sourceTimeOf(timestamp: number): number {
    const { sourceTime } = this
    // A timestamp that was in the future at its source keeps its place, even after its time has come.
    if (timestamp > sourceTime && (timestamp <= this.timestamp || this.isFuture(timestamp))) return sourceTime
    return Math.max(timestamp, sourceTime - Math.max(0, this.timestamp - timestamp))
  }

  joinCounts(join: string): JoinCounts {
    return this.#ports.joinCounts(join)
  }

  globalStore(name: string): KeyValueView {
    return this.#ports.globalStore(name)
  }

  checkOutputTopic(topic: string): void {
    this.#ports.checkOutputTopic(topic)
  }

  /** Such a time would close all windows, and the broker would reject the whole commit after every restart. */
  rejectFutureTime(time: number): void {
    const { timestampAheadMsMax = Infinity } = this.#options
    if (time - this.now() <= timestampAheadMsMax) return
    throw new RangeError(
      `Timestamp ${time} is more than ${timestampAheadMsMax} ms in the future. To accept it, raise ` +
        'maxTimestampAhead and the topic setting message.timestamp.after.max.ms',
    )
  }

  dropped(reason: DropReason): void {
    this.#ports.dropped(reason)
    const { lateRecordTopic } = this.#options
    const late = this.result ?? (this.record as InputRecord | null)
    if (reason !== 'late' || lateRecordTopic === undefined || late === null) return
    // A record can be late for several windows and operators.
    if (this.effects.hasSent(lateRecordTopic, this)) return
    this.effects.send(divertedRecord(lateRecordTopic, late, this.now()), this)
  }

  keepOrder(topic: string): void {
    this.#orderEntries.set(topic, `${storeTagOf(topic)}:sent`)
  }

  send(topic: string, key: string | null, value: string | null, timestamp: number, partitionKey?: string): void {
    let { headers } = this
    const limits = this.time?.plan.disorderLimits.get(topic)
    if (limits !== undefined && this.sendsDisorder) {
      const entry = limits.min === 0 ? this.#orderEntries.get(topic) : undefined
      const sourceTime = this.sourceTimeOf(timestamp)
      const disorderMs = (entry === undefined ? sourceTime : this.#raise(entry, sourceTime)) - timestamp
      if (disorderMs < limits.min || disorderMs > limits.max) headers = withDisorder(headers, disorderMs)
    }
    this.effects.send({ topic, key, value, timestamp, headers, partitionKey }, this)
  }

  resume({ record, result, timestamp, headers, streamTime, sourceTime }: Origin): void {
    this.sourceTime = sourceTime
    this.record = record as InputRecord | null
    this.result = result
    this.timestamp = timestamp
    this.headers = headers
    this.streamTime = streamTime
  }

  /** Prepares for a timer or for closing windows. */
  resumeWithoutRecord(timestamp: number, streamTime: number): void {
    this.resume({ record: null, result: null, timestamp, headers: NO_HEADERS, streamTime, sourceTime: timestamp })
  }

  schedule(interval: number, clock: TimerClock, callback: (time: number) => unknown): Timer {
    if (clock === 'stream-time') return this.streamTimers.add(0, interval, callback)
    return this.wallTimers.add(this.now() + interval, interval, callback)
  }

  addStage(stage: AsyncStage): () => void {
    this.work.addStage(stage)
    return this.work.wake
  }

  fail(cause: unknown, operator: string): unknown {
    if (this.#openAttempts === 0) return this.stop(cause, operator)
    this.#thrown ??= { cause, operator, record: this.record, result: this.result }
    return cause
  }

  /** Runs operators for the current record or result. If one throws, undoes their effects and returns the failure. */
  attempt(work: () => void): Failure | null {
    const savepoint = this.effects.begin()
    this.#openAttempts++
    try {
      work()
    } catch (error) {
      this.fail(error, 'a serde')
    }
    this.#openAttempts--
    const failure = this.#thrown
    this.#thrown = null
    if (failure === null) this.effects.keep(savepoint, this)
    else this.effects.rollBack(savepoint, this)
    return failure
  }

  emitResult(result: WindowResult, forward: () => void): void {
    if (this.#thrown !== null) throw this.#thrown.cause
    const { result: outer, headers } = this
    this.result = result
    const failure = this.attempt(forward)
    this.result = outer
    this.headers = headers
    const fatal = failure && this.#deadLetter(failure)
    if (this.#openAttempts > 0) {
      this.#thrown = fatal
      if (fatal !== null) throw fatal.cause
    } else if (fatal === null) this.effects.settle()
    else throw this.#stopWith(fatal)
  }

  continueWith(origin: Origin, work: () => void): void {
    this.resume(origin)
    const { record, result } = this
    const failure = this.attempt(work)
    const isUndone = result !== null || !this.effects.hasEarlierWrites(record)
    const unhandled = failure !== null && isUndone ? this.#deadLetter(failure) : failure
    if (unhandled !== null) {
      if (record === null) throw this.#stopWith(unhandled)
      // The record's effects are interleaved with those of its neighbors, so the task processes them again.
      this.failedRecords.set(record, unhandled)
      this.effects.rollBackAll()
    }
    this.result = null
    this.effects.settle()
  }

  /** Sends a record that has no effects to the dead-letter topic, or stops the task. No work may be pending. */
  reject(failure: Failure): void {
    const fatal = this.#deadLetter(failure)
    if (fatal === null) return
    this.hasStoppedCleanly = !(fatal.cause instanceof AssertionError)
    throw this.#stopWith(fatal)
  }

  /** Returns the error with which the task stops. */
  stop(cause: unknown, operator: string): Error {
    return this.#stopWith({ cause, operator, record: this.record, result: this.result })
  }

  #raise(entry: string, time: number): number {
    const highest = Math.max(time, plausibleTime(this.metadata.get(entry) ?? -1, this.presentMs))
    this.metadata.set(entry, highest)
    return highest
  }

  #stopWith(failure: Failure): Error {
    this.failure ??= this.#describe(failure)
    return this.failure
  }

  /** Returns null if the dead-letter topic takes the record, or else the failure that must stop the task. */
  #deadLetter(failure: Failure): Failure | null {
    const { deadLetterTopic } = this.#options
    const failed = failure.result ?? (failure.record as InputRecord | null)
    // A timer's output has no input record that could be replayed from the dead-letter topic.
    if (isFatal(failure) || deadLetterTopic === undefined || failed === null) return failure
    try {
      const record = deadLetterRecord(deadLetterTopic, failed, failure.cause, this.now())
      this.effects.send(record, failure, this.#describe(failure))
      return null
    } catch (rejection) {
      return withRejectedDeadLetter(failure, rejection)
    }
  }

  #describe(failure: Failure): Error {
    const { subtopology, deadLetterTopic } = this.#options
    return errorOf(failure, `${subtopology.id}_${this.partition}`, deadLetterTopic !== undefined)
  }
}
