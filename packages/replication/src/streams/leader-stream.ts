/**
 * The leader side of one follower's stream. It tracks the follower's positions and pushes new data as soon as it is
 * available.
 */
import { assert } from '@kavka/kernel'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { ErrorCode, offset } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { LogReadOutcome } from '@kavka/storage'
import { FifoQueue } from '../core/fifo-queue.ts'
import { PartitionTable } from '../core/partition-table.ts'
import { SendWindow } from '../core/send-window.ts'
import { BacklogReads } from './backlog-reads.ts'
import type { BacklogOptions } from './backlog-reads.ts'
import { ServedPosition } from './follower-position.ts'
import type { PositionOwner } from './follower-position.ts'
import { OncePerTick } from '../once-per-tick.ts'
import type { Partition } from '../partition/partition.ts'
import type {
  FollowerFrame,
  FollowerPosition,
  LeaderPartitionFrame,
  LeaderStream,
  LeaderStreamEvents,
  PartitionKey,
} from '../ports.ts'
import type { ReplicationThrottles } from './replication-throttle.ts'
import type { ReplicationCounters } from '../replication-counters.ts'
import { UnsentMemory } from './unsent-memory.ts'

export interface LeaderStreamServerOptions extends BacklogOptions {
  readonly followerId: NodeId
  readonly followerBrokerEpoch: number
}

export interface LeaderStreamServerDependencies {
  readonly stream: LeaderStream
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly counters: ReplicationCounters
  readonly find: (key: PartitionKey) => Partition | null
  readonly throttle: ReplicationThrottles['leader']
  readonly onClosed: () => void
}

/** No correct follower grants this many credits. */
const CREDIT_FRAMES_MAX = 64
const ENTRIES_PER_FRAME_MAX = 4096
/**
 * High watermark updates are sent together with the next records. Under load, those records arrive within a
 * millisecond. Separate frames for the updates would make up a quarter of all messages. After this delay, an update is
 * sent without records. (Kafka's followers wait up to 500 ms.)
 */
const PROGRESS_DELAY_MS = 5
/** The minimum share of a frame per partition, which keeps reads large when many partitions are busy. */
const SHARE_BYTES_MIN = 64 * 1024

export class LeaderStreamServer implements LeaderStreamEvents, PositionOwner {
  readonly followerId: NodeId
  readonly followerBrokerEpoch: number
  readonly #options: LeaderStreamServerOptions
  readonly #dependencies: LeaderStreamServerDependencies
  readonly #positions = new PartitionTable<ServedPosition>()
  /** Positions with records to send, and positions with state updates to send. Each appears at most once per queue. */
  readonly #withData = new FifoQueue<ServedPosition>()
  readonly #withUpdates = new FifoQueue<ServedPosition>()
  readonly #flush: OncePerTick
  readonly #window: SendWindow
  /** A position with records to send waits either here, for its read, or in `#withData`. */
  readonly #backlog: BacklogReads<ServedPosition>
  /** A closed stream releases nothing, because its socket may still be flushing. */
  readonly #unsent = new UnsentMemory()
  /** True if an update is urgent or has waited for `PROGRESS_DELAY_MS`. */
  #updatesAreDue = false
  #progressTimer: TimerHandle | null = null
  #state: 'open' | 'full' | 'closed' = 'open'

  constructor(options: LeaderStreamServerOptions, dependencies: LeaderStreamServerDependencies) {
    this.#options = options
    this.followerId = options.followerId
    this.followerBrokerEpoch = options.followerBrokerEpoch
    this.#dependencies = dependencies
    this.#window = new SendWindow(options.frameBytesMax)
    this.#backlog = new BacklogReads(options, this.#window)
    this.#flush = new OncePerTick(() => this.#send(), dependencies)
  }

  /** See `SendWindow`. */
  get onTimeMs(): number {
    return this.#window.onTimeMs
  }

  frame(frame: FollowerFrame): void {
    if (this.#state === 'closed') return
    if (frame.creditFrames < 0 || this.#window.credits + frame.creditFrames > CREDIT_FRAMES_MAX)
      return this.close('invalid flow control credit')
    this.#unsent.release(this.#dependencies.stream.unsentBytes)
    const nowMs = this.#dependencies.scheduler.monotonicMs()
    if (frame.creditFrames > 0) this.#window.credited(frame.creditFrames, nowMs)
    for (const key of frame.removed) this.#remove(key)
    for (const position of frame.positions) {
      const served = this.#positions.get(position)
      if (!isPlausible(position, served)) return this.close('position out of bounds')
      if (position.intent === 'restart') this.#restart(position)
      else served?.acknowledge(position, nowMs)
      // The acknowledgment may have made the follower a candidate for the ISR.
      if (served !== undefined) this.#reviewThrottle(served)
    }
    if (this.#withData.length > 0 || this.#backlog.hasWaiting) this.#flush.request()
  }

  drained(): void {
    if (this.#state !== 'full') return
    this.#state = 'open'
    this.#flush.request()
  }

  closed(): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#flush.stop()
    this.#progressTimer?.cancel()
    for (const position of this.#positions.values()) this.#detach(position)
    this.#positions.clear()
    this.#dependencies.onClosed()
  }

  /** Ends the stream from this side. */
  close(reason: string): void {
    if (this.#state === 'closed') return
    this.#dependencies.logger.info(
      { event: 'replication-stream-closed', follower: this.followerId, reason },
      `Closing the replication stream to follower ${this.followerId}: ${reason}`,
    )
    this.#dependencies.stream.close(reason)
    this.closed()
  }

  /** Called when a local partition is created or its role or epoch changes. */
  partitionChanged(partition: Partition): void {
    const position = this.#positions.get(partition)
    if (position === undefined) return
    if (position.hosted !== partition) return this.#restart(position.announced)
    position.reconsider()
    this.#reviewThrottle(position)
  }

  dataArrived(position: ServedPosition): void {
    if (position.inDataQueue || position.isReading || position.heldBack !== null || position.isClosed) return
    position.inDataQueue = true
    if (position.backlogBytes > 0 && position.readAhead === null) this.#backlog.add(position)
    else this.#withData.push(position)
    this.#flush.request()
  }

  updateArrived(position: ServedPosition, kind: 'answer' | 'progress'): void {
    if (position.isClosed) return
    if (!position.inUpdateQueue) {
      position.inUpdateQueue = true
      this.#withUpdates.push(position)
    }
    if (kind === 'answer') this.#updatesDue()
    else if (!this.#updatesAreDue)
      this.#progressTimer ??= this.#dependencies.scheduler.after(PROGRESS_DELAY_MS, () => this.#updatesDue())
  }

  #updatesDue(): void {
    this.#updatesAreDue = true
    this.#flush.request()
  }

  #restart(announced: FollowerPosition): void {
    const previous = this.#positions.get(announced)
    if (previous !== undefined) previous.close()
    const position = new ServedPosition(announced, this.#dependencies.find(announced), this)
    this.#positions.set(announced, position)
    position.judge()
  }

  #remove(key: PartitionKey): void {
    const position = this.#positions.get(key)
    if (position === undefined) return
    this.#detach(position)
    this.#positions.delete(key)
    // A follower applies its own throttle by taking the partition off the stream.
    position.hosted?.followerPaused(this.followerId)
  }

  #detach(position: ServedPosition): void {
    position.close()
    position.hosted?.followerDisconnected(this.followerId)
  }

  #send(): void {
    const { scheduler } = this.#dependencies
    while (this.#state === 'open' && this.#withData.length > 0) {
      const nowMs = scheduler.monotonicMs()
      if (!this.#window.isOpen(nowMs)) break
      const { entries, sizeBytes } = this.#readFrame(nowMs)
      if (entries.length === 0) break
      this.#window.sent(sizeBytes, scheduler.monotonicMs())
      this.#addUpdates(entries)
      this.#put(entries)
    }
    while (this.#state === 'open' && this.#updatesAreDue) {
      const entries: LeaderPartitionFrame[] = []
      this.#addUpdates(entries)
      if (entries.length > 0) this.#put(entries)
    }
    this.#readBacklog()
  }

  #readBacklog(): void {
    for (let position = this.#backlog.next(); position !== null; position = this.#backlog.next()) {
      position.inDataQueue = false
      const bytesMax = this.#backlog.bytesMax(position, this.#dependencies.scheduler.monotonicMs())
      const outcome = this.#read(position, bytesMax, true)
      if (outcome !== null) this.#arrived(position, outcome)
    }
  }

  #put(entries: readonly LeaderPartitionFrame[]): void {
    if (!this.#dependencies.stream.send({ partitions: entries }) && this.#state === 'open') this.#state = 'full'
  }

  /** Fills one frame from the positions with data, least recently served first. */
  #readFrame(nowMs: number): { readonly entries: LeaderPartitionFrame[]; readonly sizeBytes: number } {
    const entries: LeaderPartitionFrame[] = []
    const share = Math.max(SHARE_BYTES_MIN, Math.floor(this.#options.frameBytesMax / this.#withData.length))
    let bytesLeft = this.#options.frameBytesMax
    for (let left = this.#withData.length; left > 0 && bytesLeft > 0; left--) {
      const position = this.#withData.shift()!
      position.inDataQueue = false
      if (this.#isHeldBack(position)) continue
      const outcome = this.#read(position, Math.min(share, bytesLeft), entries.length === 0)
      if (outcome === null) continue
      if (outcome.kind !== 'read') {
        position.refuse(outcome.kind === 'failed' ? outcome.errorCode : ErrorCode.OFFSET_OUT_OF_RANGE)
        continue
      }
      if (outcome.sizeBytes === 0 && entries.length > 0) {
        this.#putFirst(position)
        break
      }
      bytesLeft -= outcome.sizeBytes
      if (outcome.sizeBytes > 0) entries.push(this.#take(position, outcome, nowMs))
      if (position.hasMore) this.dataArrived(position)
    }
    return { entries, sizeBytes: this.#options.frameBytesMax - bytesLeft }
  }

  #take(
    position: ServedPosition,
    outcome: LogReadOutcome & { readonly kind: 'read' },
    nowMs: number,
  ): LeaderPartitionFrame {
    const entry = position.entry(position.nextOffset, outcome.records)
    position.nextOffset = outcome.nextOffset
    this.#unsent.add(outcome.sizeBytes, outcome.memory)
    this.#dependencies.counters.bytesOut += outcome.sizeBytes
    const isThrottled = this.#dependencies.throttle.take(position.hosted!, this.followerId, outcome.sizeBytes)
    this.#backlog.sent(position, entry, outcome, nowMs)
    // A throttled position must not read ahead, because it would hold that memory while it waits.
    if (isThrottled) position.backlogBytes = 0
    position.noteLogEnd()
    return entry
  }

  /** A throttled position is requeued when the throttle allows it. */
  #isHeldBack(position: ServedPosition): boolean {
    const waitMs = this.#throttleMs(position)
    if (waitMs === 0) return false
    position.heldBack = this.#dependencies.scheduler.after(waitMs, () => this.#release(position))
    position.hosted!.followerPaused(this.followerId)
    return true
  }

  #throttleMs({ hosted, isClosed }: ServedPosition): number {
    return hosted === null || isClosed ? 0 : this.#dependencies.throttle.waitMs(hosted, this.followerId)
  }

  #reviewThrottle(position: ServedPosition): void {
    if (position.heldBack !== null && this.#throttleMs(position) === 0) this.#release(position)
  }

  #release(position: ServedPosition): void {
    position.heldBack?.cancel()
    position.heldBack = null
    this.dataArrived(position)
  }

  /** Returns null if there is nothing to read or a file read has been started. */
  #read(position: ServedPosition, bytesMax: number, isFirst: boolean): LogReadOutcome | null {
    if (position.isClosed || !position.isServing || !position.hasMore) return null
    const ready = position.readAhead
    if (ready !== null) {
      position.readAhead = null
      return ready
    }
    const log = position.hosted!.log
    const outcome = log.read({
      startOffset: offset(position.nextOffset),
      endOffsetMax: log.logEndOffset,
      bytesMax,
      minimum: isFirst ? 'at-least-one-batch' : 'none',
    })
    if (!(outcome instanceof Promise)) return outcome
    this.#await(position, outcome)
    return null
  }

  #await(position: ServedPosition, reading: Promise<LogReadOutcome>): void {
    position.isReading = true
    void reading.then(
      (outcome) => this.#arrived(position, outcome),
      (cause: unknown) => {
        this.#dependencies.logger.error(
          { cause, partition: position.hosted?.name },
          'Failed to read records for a follower',
        )
        this.#arrived(position, { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: String(cause) })
      },
    )
  }

  #arrived(position: ServedPosition, outcome: LogReadOutcome): void {
    position.isReading = false
    // Another position may be waiting for the turn of this one.
    if (position.isClosed || !position.isServing) return this.#flush.request()
    if (outcome.kind === 'read' && outcome.sizeBytes === 0) {
      this.#putFirst(position)
      return this.#flush.request()
    }
    position.readAhead = outcome
    this.dataArrived(position)
  }

  /**
   * Called when the position's first batch did not fit in a frame after the data of other partitions. The position goes
   * first in the next frame, so that small batches cannot starve it.
   */
  #putFirst(position: ServedPosition): void {
    assert(!position.inDataQueue, 'a position must not be queued twice')
    position.inDataQueue = true
    this.#withData.unshift(position)
  }

  /** Adds as many pending updates as fit, including those that are not urgent. */
  #addUpdates(entries: LeaderPartitionFrame[]): void {
    while (this.#withUpdates.length > 0) {
      if (entries.length >= ENTRIES_PER_FRAME_MAX) return this.#updatesDue()
      const position = this.#withUpdates.shift()!
      position.inUpdateQueue = false
      if (!position.isClosed && position.hasUpdate) entries.push(position.entry(position.nextOffset, []))
    }
    this.#updatesAreDue = false
    this.#progressTimer?.cancel()
    this.#progressTimer = null
  }
}

/** Validates network input, so that an invalid position cannot trigger an assertion in the core state machines. */
function isPlausible(position: FollowerPosition, served: ServedPosition | undefined): boolean {
  const { fetchOffset, durableEndOffset } = position
  if (!Number.isSafeInteger(fetchOffset) || fetchOffset < 0 || durableEndOffset < 0) return false
  if (position.intent === 'restart') return durableEndOffset <= fetchOffset
  return served?.leaderEpoch !== position.currentLeaderEpoch || durableEndOffset <= served.nextOffset
}
