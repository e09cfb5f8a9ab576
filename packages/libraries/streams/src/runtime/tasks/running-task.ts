/** An active task whose state is restored: it feeds the pure `Task`, and collects what a commit needs. */
import type { CommittedOffset, Obstacle, OffsetToCommit } from '@kavka/client'
import { assertPresent } from '@kavka/kernel'
import { changelogTopicOf } from '../../operators/store-serdes.ts'
import type { Checkpoint } from '../../state/checkpoints.ts'
import { KeyValueView } from '../../state/key-value-store.ts'
import type { PageSource } from '../../task/sorted-queue.ts'
import type { InputRecord, TaskPorts } from '../../task/task-ports.ts'
import type { TaskTime } from '../../task/task-time.ts'
import { Task } from '../../task/task.ts'
import type { Watermark } from '../../time/input-watermark.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import type { PartitionLag } from '../base/metrics.ts'
import type { ChangelogGuard } from './changelog-guard.ts'
import type { HeldTask } from './held-task.ts'
import { outOfRangeError } from './out-of-range.ts'
import type { Cursor, PartitionReader } from './partition-reader.ts'
import { TableFill } from './table-fill.ts'
import type { MissingRows } from './table-fill.ts'
import { UncommittedCounts } from './uncommitted-counts.ts'
import type { ChangelogWrite, Writer } from './writer.ts'

/** The task receives this many records of an input when it has fewer. */
const FEED_RECORDS = 500
/** The time for which one task may block the event loop, unless a single record takes longer. */
const SLICE_MS = 5
const STEP_RECORDS_MAX = 64
const WARNING_INTERVAL_MS = 60_000

export interface StartingPoint {
  /** The inputs that have the task's partition. */
  readonly cursors: readonly Cursor[]
  readonly committed: readonly CommittedOffset[]
  readonly guard: ChangelogGuard
  readonly missingRows: readonly MissingRows[]
}

export interface TaskCommit {
  readonly changelogs: readonly ChangelogWrite[]
  readonly offsets: readonly OffsetToCommit[]
  /** Commits the local state. Call it after the transaction has committed. */
  complete(): Promise<void>
}

export class RunningTask {
  readonly held: HeldTask
  readonly guard: ChangelogGuard
  readonly time: TaskTime
  /** The committed offset of every input, or else the offset at which it started. */
  offsets: readonly OffsetToCommit[]
  readonly #environment: Environment
  readonly #reader: PartitionReader
  readonly #cursors: readonly Cursor[]
  readonly #task: Task
  readonly #counts: UncommittedCounts
  /** The task takes no input until these are done. */
  readonly #fills: TableFill[]
  #isDirty: boolean
  #stepRecords = 1
  readonly #warnedMs = { late: -Infinity, future: -Infinity }
  readonly #closing = new AbortController()
  /** Set if records that the task has evicted from memory are no longer in their topic. */
  #lostCursor: Cursor | null = null
  #awaited: Promise<void> | null = null

  constructor(environment: Environment, held: HeldTask, start: StartingPoint, reader: PartitionReader, writer: Writer) {
    const { autoOffsetReset, deadLetterTopic, lateRecordTopic, timestampAheadMsMax } = environment.settings
    this.held = held
    this.guard = start.guard
    this.#environment = environment
    this.#counts = new UncommittedCounts(environment)
    this.#reader = reader
    this.#cursors = start.cursors
    this.offsets = start.cursors.map(
      ({ topic, partition, offset }) =>
        start.committed.find((one) => one.topic === topic) ?? { topic, partition, offset },
    )
    // The end of a partition moves, so a restart must not look it up again.
    this.#isDirty = autoOffsetReset === 'latest' && start.committed.length < start.cursors.length
    this.#task = new Task({
      subtopology: held.subtopology,
      partition: held.partition,
      state: held.state,
      ports: this.#portsOf(writer),
      committed: new Map(start.committed.map(({ topic, metadata }) => [topic, metadata])),
      timestampAheadMsMax,
      lateRecordTopic,
      time: {
        plan: environment.timePlan,
        topics: start.cursors.map(({ topic }) => topic),
        closedRetentionMs: environment.settings.closedRetentionMs,
        pagesOf: (topic) => this.#pagesOf(topic),
        reportFutureTime: (record, aheadMs) => this.#reportFutureTime(record, aheadMs),
      },
      ...(deadLetterTopic !== undefined && { deadLetterTopic }),
    })
    this.time = assertPresent(this.#task.time, 'a task with a time plan keeps time')
    this.#fills = start.missingRows.map((rows) => new TableFill(environment, held, rows, this.#closing.signal))
    for (const cursor of start.cursors) reader.add(cursor)
  }

  get isFilling(): boolean {
    return this.#fills.length > 0
  }

  get needsCommit(): boolean {
    return this.#isDirty || this.#task.needsCommit || this.held.state.uncommittedBytes > 0
  }

  get hasStoppedCleanly(): boolean {
    return this.#task.hasStoppedCleanly
  }

  get obstacles(): Obstacle[] {
    const { awaited } = this.#task
    return awaited === null
      ? []
      : [{ subject: `task ${this.held.id} (${awaited})`, reason: 'the call has not returned' }]
  }

  /** On the wall clock. */
  get nextTimerMs(): number {
    return this.isFilling ? Infinity : this.#task.nextTimerMs
  }

  get lags(): PartitionLag[] {
    return this.#cursors.map((cursor) => {
      const { topic, partition } = cursor
      return { topic, partition, lag: this.#reader.lagOf(cursor) + this.#task.buffered(topic) }
    })
  }

  /** Works for one time slice. Returns whether the task can continue at once. */
  process(): boolean {
    if (this.isFilling) return this.#fill()
    const { scheduler, counters, wake } = this.#environment
    const startedMs = scheduler.monotonicMs()
    let hasProgressed = this.#feed()
    for (let beforeMs = startedMs; beforeMs - startedMs < SLICE_MS;) {
      const count = this.#task.process(this.#stepRecords)
      const isClosingWindows = this.time.isBehind && this.#task.pending === null
      if (count === 0 && !isClosingWindows) break
      counters.processed += count
      hasProgressed = true
      // Reading the clock for every record would be too slow, so the steps grow while the operators are fast.
      const afterMs = scheduler.monotonicMs()
      this.#stepRecords = afterMs - beforeMs > SLICE_MS ? 1 : Math.min(2 * count || 1, STEP_RECORDS_MAX)
      beforeMs = afterMs
    }
    const { pending } = this.#task
    if (pending !== this.#awaited) void pending?.then(wake)
    this.#awaited = pending
    return hasProgressed
  }

  hasProcessed(topic: string, endOffset: number): boolean {
    const isRead = this.#cursors.some((cursor) => cursor.topic === topic && cursor.offset >= endOffset)
    return isRead && this.#task.buffered(topic) === 0
  }

  addWatermark(topic: string, kind: 'watermark' | 'arrival', watermark: Watermark): void {
    this.#task.addWatermark(topic, kind, watermark)
    // An input that has received nothing since the start does not know its offset yet, and would commit none.
    for (const cursor of this.#cursors) if (cursor.topic === topic) this.#task.advance(topic, cursor.offset)
  }

  async drain(): Promise<void> {
    if (this.#task.pending === null) return
    await this.#task.drain()
    // The task may have buffered records that waited for the pending work.
    this.#environment.wake()
  }

  /** Has the offsets even if no record was read, because the coordinator fences a former owner only by them. */
  takeCommit(): TaskCommit {
    const { partition, state } = this.held
    const taken = this.#task.takeOffsets()
    const reached = this.offsets.map((last) => ({ ...last, ...taken.find(({ topic }) => topic === last.topic) }))
    const checkpoints = new Map<string, Checkpoint>()
    const reachedMs = this.#environment.scheduler.wallMs()
    const changelogs = Array.from(state.takeChangelog(), ([store, records]): ChangelogWrite => {
      const topic = changelogTopicOf(this.#environment.settings.applicationId, store)
      const last = assertPresent(state.checkpoint(store), 'a restored store has a checkpoint')
      const written = (offset: number): void => {
        this.guard.checkWritten(store, offset - records.length)
        checkpoints.set(store, { ...last, offset: Math.max(offset, last.offset), reachedMs })
      }
      return { topic, partition, records: this.guard.prepareWrite(store, records), written }
    })
    const offsets = this.guard.annotate(
      reached,
      this.#fills.map(({ storeName }) => storeName),
    )
    this.#isDirty = false
    const complete = (): Promise<void> => {
      this.offsets = offsets
      this.#counts.report()
      return state.commitLazily(checkpoints)
    }
    return { changelogs, offsets, complete }
  }

  close(): void {
    for (const cursor of this.#cursors) this.#reader.remove(cursor)
    this.#task.close()
    this.#closing.abort()
  }

  #pagesOf(topic: string): PageSource {
    const { settings, wake, fail } = this.#environment
    const { partition } = this.held
    const { signal } = this.#closing
    const load: PageSource['load'] = (from, to, loaded) =>
      void new Lookups(this.#environment, signal)
        .records({ topic, partition }, from, to)
        .then((records) => {
          if (records === null) this.#lostCursor = { topic, partition, offset: from, endOffset: to }
          else loaded(records)
          wake()
        })
        .catch((error: unknown) => signal.aborted || fail(error))
    return { bytesMax: settings.cacheBytesMax / 2, load }
  }

  #fill(): boolean {
    const progress = this.#fills[0]!.step()
    if (progress === 'done') {
      this.#fills.shift()
      this.#isDirty = true
    }
    return progress !== 'waiting'
  }

  #feed(): boolean {
    if (this.#lostCursor !== null) throw outOfRangeError(this.#environment, this.held, this.#lostCursor)
    let hasFed = false
    for (const cursor of this.#cursors) {
      if (!this.#task.wantsRecords(cursor.topic, FEED_RECORDS)) continue
      if (this.#reader.isOutOfRange(cursor)) throw outOfRangeError(this.#environment, this.held, cursor)
      const records = this.#reader.take(cursor, FEED_RECORDS)
      if (records === null) continue
      this.#environment.partitioners.sample(cursor, records)
      if (records.length > 0) this.#task.add(cursor.topic, records)
      this.#task.advance(cursor.topic, cursor.offset)
      hasFed = true
    }
    return hasFed
  }

  #mayWarn(subject: 'late' | 'future'): boolean {
    const nowMs = this.#environment.scheduler.monotonicMs()
    if (nowMs - this.#warnedMs[subject] < WARNING_INTERVAL_MS) return false
    this.#warnedMs[subject] = nowMs
    return true
  }

  #reportFutureTime({ topic, partition, offset }: InputRecord, aheadMs: number): void {
    if (!this.#mayWarn('future')) return
    this.#environment.logger.warn(
      `The record at offset ${offset} of ${topic}-${partition} is ${Math.round(aheadMs / 1_000)} s in the future, so ` +
        'it does not advance stream time. Check the clocks of its producer and of this host',
    )
  }

  #reportLateRecord(): void {
    if (!this.#mayWarn('late')) return
    const { counters, logger, settings } = this.#environment
    const { lateRecordTopic } = settings
    const advice = lateRecordTopic
      ? `Late records go to topic ${lateRecordTopic}`
      : 'Raise the grace period, partitionIdleTimeout or closedWindowRetention, or set lateRecordTopic to keep such records'
    logger.warn(
      `Task ${this.held.id} dropped a late record for an expired window (${counters.dropped.late} so far on this ` +
        `instance). ${advice}`,
    )
  }

  #portsOf(writer: Writer): TaskPorts {
    const { counters, scheduler } = this.#environment
    return {
      prepare: (record) => writer.prepare(record),
      send: (record) => {
        writer.send(record)
        this.#isDirty = true
      },
      hasLag: (topic) => this.#cursors.some((cursor) => cursor.topic === topic && this.#reader.lagOf(cursor) > 0),
      dropped: (reason) => {
        counters.dropped[reason]++
        if (reason === 'late') this.#reportLateRecord()
      },
      deadLettered: (error) => this.#counts.addDeadLetter(error),
      joinCounts: (join) => this.#counts.ofJoin(join),
      globalStore: (name) => this.#environment.globalState.store(name, KeyValueView),
      checkOutputTopic: (topic) => this.#environment.routedTopics.check(topic),
      now: () => scheduler.wallMs(),
    }
  }
}
