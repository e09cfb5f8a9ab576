/** Passes one batch to the application's handler, and tracks which of its records are handled. */
import type { Consumer, OffsetToCommit, TakenRecords } from '@kavka/client'
import type { TimeSlicer } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { offsetOf } from '../base/arguments.ts'
import type { Emitter } from '../base/emitter.ts'
import { protocolError } from '../errors/translate-error.ts'
import type { EachBatchHandler, EachBatchPayload, EachMessageHandler } from '../types/consumer.ts'
import { topicOffsetsOf } from './commits.ts'
import type { Commits } from './commits.ts'
import { EVENTS } from './events.ts'
import { batchOf, kafkaMessageOf, summaryOf } from './kafka-message.ts'
import type { OwnedPartition } from './owned-partition.ts'
import { offsetsToCommitOf } from './partition-arguments.ts'
import type { Selection } from './partition-arguments.ts'
import type { RunSettings } from './settings.ts'

export interface BatchDeps {
  readonly core: Consumer
  readonly commits: Commits
  readonly emitter: Emitter
  readonly settings: RunSettings
  /** Handlers that never wait for I/O would otherwise block the event loop, and with it the heartbeats. */
  readonly slice: TimeSlicer
  readonly isRunning: () => boolean
  readonly setPaused: (selections: readonly Selection[], isPaused: boolean) => void
  readonly commitOffsets: (offsets: readonly OffsetToCommit[]) => Promise<void>
  readonly flush: () => Promise<void>
}

/** An estimate of the size of a record without its key and value. */
const RECORD_OVERHEAD_BYTES = 8

export class BatchRun {
  /** The offset after the handled records. */
  resolved: number
  /** The member has left its group because of a late handler, so this batch resolves no further offset. */
  isExpired = false
  readonly #one: OwnedPartition
  readonly #taken: TakenRecords
  readonly #deps: BatchDeps
  readonly #seeks: number
  #isFinished = false
  /** The highest offset of this partition that the handler has committed in a transaction. */
  #transacted = -1
  /** The first `stalledMs` call since the last progress. This avoids reading the clock for each record. */
  #stalledSinceMs: number | null = null
  #isCommitting = false
  /** The handler has learned that it should end early, so its return does not mean that it handled every record. */
  #wasInterrupted = false

  constructor(one: OwnedPartition, taken: TakenRecords, deps: BatchDeps) {
    this.#one = one
    this.#taken = taken
    this.#deps = deps
    this.#seeks = one.seeks
    this.resolved = taken.startOffset
    if (one.next === null && !one.hasMoved) one.committed ??= taken.startOffset
    one.next = taken.startOffset
    one.hasMoved = false
  }

  /** Whether the application has neither handled a record nor changed the position. */
  get isStuck(): boolean {
    return this.resolved === this.#taken.startOffset && !this.#hasSought
  }

  /** The first record that is not handled. */
  get current(): OffsetToCommit {
    const offset = this.#taken.records.find((record) => record.offset >= this.resolved)?.offset ?? this.resolved
    return { ...this.#one.partition, offset }
  }

  /** The time for which the handler has reported no progress. Call this regularly. */
  stalledMs(nowMs: number): number {
    return this.#isCommitting ? 0 : nowMs - (this.#stalledSinceMs ??= nowMs)
  }

  /** The handler has committed these offsets of a group in a transaction. */
  noteTransaction(groupId: string, offsets: readonly OffsetToCommit[]): void {
    if (groupId !== this.#deps.core.config.groupId) return
    const { topic, partition } = this.#one.partition
    for (const one of offsets)
      if (one.topic === topic && one.partition === partition) this.#transacted = Math.max(this.#transacted, one.offset)
  }

  #noteProgress(): void {
    if (!this.isExpired) this.#stalledSinceMs = null
  }

  /** A slow coordinator does not count against the handler's deadline. */
  async #flush(): Promise<void> {
    this.#isCommitting = true
    await this.#deps.flush()
    this.#isCommitting = false
    this.#noteProgress()
  }

  get #hasSought(): boolean {
    return this.#one.seeks !== this.#seeks
  }

  get #isStale(): boolean {
    return this.#hasSought || this.#one.ownership !== 'owned'
  }

  /** Rejects with the handler's error. */
  async execute(): Promise<void> {
    const { emitter, settings, core } = this.#deps
    const startedMs = core.client.scheduler.monotonicMs()
    const summary = summaryOf(this.#one.partition, this.#taken)
    emitter.emit(EVENTS.START_BATCH_PROCESS, summary)
    try {
      if (this.#taken.records.length === 0) this.#resolve(this.#taken.nextOffset)
      else if (settings.eachMessage !== null) await this.#eachMessage(settings.eachMessage)
      else await this.#eachBatch(settings.eachBatch!)
    } catch (error) {
      // A retry of records whose transaction has committed would repeat their output.
      if (this.#transacted > this.resolved) this.#resolve(this.#transacted)
      throw error
    } finally {
      this.#isFinished = true
      this.#returnUnhandled()
    }
    const duration = Math.round(core.client.scheduler.monotonicMs() - startedMs)
    emitter.emit(EVENTS.END_BATCH_PROCESS, { ...summary, duration })
  }

  async #eachMessage(handler: EachMessageHandler): Promise<void> {
    const { commits, settings, slice, isRunning } = this.#deps
    const { records, nextOffset } = this.#taken
    const { topic, partition } = this.#one.partition
    const pause = this.#pause
    const heartbeat = this.#heartbeat
    for (let index = 0; index < records.length; index++) {
      if (this.#isStale || this.#one.isPaused || !isRunning()) return
      const record = records[index]!
      await handler({ topic, partition, message: kafkaMessageOf(record), heartbeat, pause })
      this.#resolve(index === records.length - 1 ? nextOffset : record.offset + 1)
      if (settings.autoCommit && commits.isDue) await this.#flush()
      else if (slice.isOver) await slice.next()
    }
  }

  async #eachBatch(handler: EachBatchHandler): Promise<void> {
    const { settings, slice } = this.#deps
    await handler(this.#batchPayload())
    if (settings.autoResolve && !this.#wasInterrupted) this.#resolve(this.#taken.nextOffset)
    if (slice.isOver) await slice.next()
  }

  #batchPayload(): EachBatchPayload {
    const { commits, isRunning, commitOffsets } = this.#deps
    const { records, nextOffset } = this.#taken
    const interrupts = (shouldEnd: boolean): boolean => {
      this.#wasInterrupted ||= shouldEnd
      return shouldEnd
    }
    return {
      batch: batchOf(this.#one.partition, this.#taken),
      resolveOffset: (text) => {
        const offset = offsetOf('offset', text)
        // The last record also resolves the markers that follow it.
        this.#resolve(offset >= records.at(-1)!.offset ? Math.max(offset + 1, nextOffset) : Math.max(0, offset + 1))
      },
      heartbeat: this.#heartbeat,
      pause: this.#pause,
      commitOffsetsIfNecessary: async (offsets) => {
        const listed = offsets?.topics.flatMap(({ topic, partitions }) => partitions.map((one) => ({ ...one, topic })))
        if (listed !== undefined) await commitOffsets(offsetsToCommitOf(listed))
        else if (commits.isDue) await this.#flush()
      },
      uncommittedOffsets: () => ({ topics: topicOffsetsOf(commits.uncommitted) }),
      isRunning: () => !interrupts(!isRunning()),
      isStale: () => interrupts(this.#isStale),
    }
  }

  /** Rejects during a rebalance, as in kafkajs. Otherwise, the whole group would wait for a slow handler. */
  readonly #heartbeat = async (): Promise<void> => {
    this.#noteProgress()
    const { ownership } = this.#one
    if (this.#isFinished || ownership === 'owned') return
    this.#wasInterrupted = true
    throw protocolError(ownership === 'lost' ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.REBALANCE_IN_PROGRESS)
  }

  readonly #pause = (): (() => void) => pausePartition(this.#deps, this.#one)

  #resolve(next: number): void {
    this.#noteProgress()
    if (this.#isFinished || this.isExpired || this.#hasSought) return
    this.resolved = next
    this.#deps.commits.resolve(this.#one, next)
  }

  /** The next batch starts after the resolved offset. */
  #returnUnhandled(): void {
    const { core } = this.#deps
    const { records, startOffset, nextOffset, giveBack } = this.#taken
    this.#one.countMax = Infinity
    if (this.#hasSought || this.#one.ownership === 'lost' || this.resolved === nextOffset) return
    if (this.resolved < startOffset || this.resolved > nextOffset) return core.seek(this.#one.partition, this.resolved)
    const index = records.findIndex(({ offset }) => offset >= this.resolved)
    // A handler may wait for a larger batch by resolving nothing, but its batches must not grow without limit.
    const bytes = records
      .slice(index)
      .reduce((sum, { key, value }) => sum + RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0), 0)
    const wantsMore = bytes < core.config.maxPartitionFetchBytes
    giveBack(index, { wantsMore })
    if (!wantsMore) this.#one.countMax = records.length - index
  }
}

/** The application may keep the result for long, so it must not refer to the batch's records. */
function pausePartition({ setPaused }: BatchDeps, { partition: { topic, partition } }: OwnedPartition): () => void {
  const selections = [{ topic, partitions: [partition] }]
  setPaused(selections, true)
  return () => setPaused(selections, false)
}
