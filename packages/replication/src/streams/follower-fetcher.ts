/** The follower side of one replication stream. It covers all partitions replicated from one leader broker. */
import { assert } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { FifoQueue } from '../core/fifo-queue.ts'
import { LeaderSilence } from '../core/leader-silence.ts'
import { PartitionTable } from '../core/partition-table.ts'
import { RetryBackoff } from '../core/retry-backoff.ts'
import { OncePerTick } from '../once-per-tick.ts'
import type { Partition } from '../partition/partition.ts'
import type { FollowerPosition, LeaderPartitionFrame, PartitionKey } from '../ports.ts'
import { SlicedQueue } from '../sliced-queue.ts'
import { mayTruncate, positionOf } from './followed-partition.ts'
import type { Followed } from './followed-partition.ts'
import { FrameQueue } from './frame-queue.ts'
import { LeaderConnection } from './leader-connection.ts'
import type { LeaderConnectionDependencies, LeaderConnectionOptions } from './leader-connection.ts'
import type { ReplicationThrottles } from './replication-throttle.ts'

export interface FollowerFetcherOptions extends LeaderConnectionOptions {
  /** The credits that a new stream starts with. */
  readonly framesInFlightMax: number
}

export interface FollowerFetcherDependencies extends LeaderConnectionDependencies {
  readonly throttle: ReplicationThrottles['follower']
}

const POSITIONS_PER_FRAME_MAX = 4096
/** An announcement costs both brokers much more than an acknowledgment, and a new stream has one per partition. */
const ANNOUNCEMENTS_PER_TICK_MAX = 256
/** A leader that sends frames of this size may have a backlog, for which it needs all its credits. */
const BULK_FRAME_BYTES = 64 * 1024

export class FollowerFetcher {
  readonly #options: FollowerFetcherOptions
  readonly #dependencies: FollowerFetcherDependencies
  readonly #partitions = new PartitionTable<Followed>()
  /** Partitions with a pending announcement or acknowledgment. */
  readonly #toSend = new FifoQueue<Followed>()
  #removed: PartitionKey[] = []
  readonly #connection: LeaderConnection
  #credits = 0
  #announceTimer: TimerHandle | null = null
  #announcedAgainMs = -Infinity
  readonly #frames: FrameQueue
  /**
   * The responses that may truncate or restart a log, which takes several blocking syncs. A restarted node can receive
   * thousands at once. If the stream closes, the leader repeats them on the next one.
   */
  readonly #truncations: SlicedQueue<Followed, LeaderPartitionFrame>
  #truncatedCount = 0
  readonly #silence = new LeaderSilence()
  readonly #flush: OncePerTick
  readonly #announceBackoff: RetryBackoff

  constructor(options: FollowerFetcherOptions, dependencies: FollowerFetcherDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#frames = new FrameQueue({
      scheduler: dependencies.scheduler,
      apply: (entry) => this.#receive(entry),
      returnCredit: (entries) => this.#returnCredit(entries),
    })
    this.#truncations = new SlicedQueue(
      ANNOUNCEMENTS_PER_TICK_MAX,
      (entry, followed) => {
        // The partition may have been removed or re-added since the entry arrived.
        if (this.#partitions.get(entry) === followed) this.#apply(entry, followed)
      },
      dependencies,
    )
    this.#flush = new OncePerTick(() => this.#send(), dependencies)
    this.#connection = new LeaderConnection(options, dependencies, {
      opened: () => (this.#credits = options.framesInFlightMax),
      frame: (frame) => this.#frames.add(frame),
      disconnected: () => this.#disconnected(),
      retry: () => this.retryNow(),
    })
    this.#announceBackoff = new RetryBackoff(options.backoff, dependencies)
  }

  get size(): number {
    return this.#partitions.size
  }

  /** The number of partitions in backoff after a leader error or a failed append. Other partitions are not affected. */
  get troubledPartitions(): number {
    let count = 0
    for (const followed of this.#partitions.values()) if (followed.announce === 'after-back-off') count++
    return count
  }

  /** See `LeaderSilence`. Null without partitions, or if the stall affects no replica that could replace the leader. */
  sampleStallMs(stepMs: number): number | null {
    if (this.#partitions.size === 0) return null
    const stallMs = this.#silence.sample(this.#connection.stream, stepMs)
    if (stallMs === 0) return 0
    for (const { hosted } of this.#partitions.values()) if (hosted.isr.includes(this.#options.localId)) return stallMs
    return null
  }

  /** Starts replicating a partition, or restarts after a leader epoch change. */
  follow(partition: Partition): void {
    const known = this.#partitions.get(partition)
    const followed = known ?? {
      topicId: partition.topicId,
      partition: partition.partition,
      hosted: partition,
      announce: 'now',
      hasAcknowledgment: false,
      isQueued: false,
      reportsCleaned: false,
    }
    assert(followed.hosted === partition, 'one replica of a partition', { partition: partition.name })
    this.#partitions.set(followed, followed)
    this.#announce(followed)
    this.retryNow()
  }

  unfollow(partition: Partition): void {
    const followed = this.#partitions.get(partition)
    if (followed === undefined) return
    this.#partitions.delete(followed)
    followed.isQueued = false
    if (this.#partitions.size === 0) {
      this.#close()
    } else if (this.#connection.stream !== null) {
      this.#removed.push({ topicId: followed.topicId, partition: followed.partition })
      this.#flush.request()
    }
  }

  /** Called when the partition's durable end offset or log start offset has changed. */
  acknowledge(partition: Partition): void {
    const followed = this.#partitions.get(partition)
    if (followed === undefined || followed.announce !== 'done') return
    followed.hasAcknowledgment = true
    this.#queue(followed)
    this.#flush.request()
  }

  /** Resumes a paused partition at once if its throttle has ended, because the leader may be waiting for it. */
  reviewThrottle(partition: Partition): void {
    const followed = this.#partitions.get(partition)
    if (followed?.announce !== 'when-allowed') return
    if (this.#dependencies.throttle.waitMs(partition, this.#options.localId) === 0) this.#announce(followed)
  }

  /** Skips the backoff, because new metadata indicates that the leader may be reachable. */
  retryNow(): void {
    this.#connection.skipBackoff()
    this.#flush.request()
  }

  /** Reopens the stream after the leader has re-registered, possibly at a new address. */
  reconnect(): void {
    if (this.#connection.stream !== null) this.#connection.close()
    this.#silence.reset()
    this.#connection.resetBackoff()
    this.retryNow()
  }

  stop(): void {
    this.#truncations.stop()
    this.#flush.stop()
    this.#close()
    this.#partitions.clear()
  }

  #announce(followed: Followed): void {
    followed.announce = 'now'
    this.#queue(followed)
    this.#flush.request()
  }

  #queue(followed: Followed): void {
    if (!followed.isQueued) this.#toSend.push(followed)
    followed.isQueued = true
  }

  #close(): void {
    this.#silence.reset()
    this.#announceTimer?.cancel()
    this.#announceTimer = null
    this.#connection.close()
  }

  #disconnected(): void {
    this.#frames.clear()
    this.#truncations.clear()
    this.#credits = 0
    this.#removed = []
    this.#toSend.clear()
    for (const followed of this.#partitions.values()) {
      followed.announce = 'now'
      followed.isQueued = false
      this.#queue(followed)
    }
  }

  /** Returns true if it truncated a log. */
  #receive(entry: LeaderPartitionFrame): boolean {
    const truncatedBefore = this.#truncatedCount
    let followed = this.#partitions.get(entry)
    // A failed truncation removes the partition.
    if (followed !== undefined && this.#truncations.settle(followed)) followed = this.#partitions.get(entry)
    if (followed !== undefined) {
      if (mayTruncate(entry, followed.hosted)) this.#truncations.add(followed, entry)
      else this.#apply(entry, followed)
    }
    return this.#truncatedCount > truncatedBefore
  }

  #returnCredit(entries: readonly LeaderPartitionFrame[]): void {
    this.#connection.resetBackoff()
    let recordBytes = 0
    for (const entry of entries) for (const { length } of entry.records) recordBytes += length
    // The last partition may have been removed from this fetcher while its frame was being applied.
    if (recordBytes === 0 || this.#connection.stream === null) return
    this.#credits++
    // Otherwise the credit waits for the acknowledgment of the records, which saves a message.
    const isNeeded = recordBytes >= BULK_FRAME_BYTES || 2 * this.#credits > this.#options.framesInFlightMax
    if (isNeeded) this.#flush.request()
  }

  /**
   * DeleteRecords waits for this report. The report is therefore sent only when a crash can no longer restore the
   * deleted records.
   */
  #reportLogStart(partition: Partition, logStartBefore: number): void {
    const { log } = partition
    if (log.durableLogStartOffset < log.logStartOffset)
      void log.syncLogStartOffset().then(() => this.acknowledge(partition))
    else if (log.logStartOffset !== logStartBefore) this.acknowledge(partition)
  }

  #apply(entry: LeaderPartitionFrame, followed: Followed): void {
    const logStartBefore = followed.hosted.hasLog ? followed.hosted.log.logStartOffset : 0
    let sizeBytes = 0
    for (const piece of entry.records) sizeBytes += piece.length
    this.#dependencies.counters.bytesIn += sizeBytes
    switch (followed.hosted.applyLeaderFrame(entry)) {
      case 'advanced':
        // An empty log restarts at its first batch, which can begin below the log start offset.
        if (followed.hosted.log.logStartOffset < logStartBefore) this.#truncatedCount++
        if (followed.announce === 'after-back-off') {
          // The leader rejected this position earlier and now serves it again. Acknowledge the records that became
          // durable in the meantime.
          followed.announce = 'done'
          this.acknowledge(followed.hosted)
        }
        this.#reportLogStart(followed.hosted, logStartBefore)
        if (entry.cleanedByAllOffset !== undefined && !followed.reportsCleaned) {
          followed.reportsCleaned = true
          this.acknowledge(followed.hosted)
        }
        this.#throttle(followed, entry, sizeBytes)
        return
      case 'truncated':
        this.#truncatedCount++
        this.#announce(followed)
        return
      case 'restarted':
        this.#announce(followed)
        return
      case 'back-off':
        this.#announceLater(followed)
        return
      case 'ignored':
        return
    }
  }

  /** Removes a replica from the stream while it exceeds the throttle. In-flight data is still applied. */
  #throttle(followed: Followed, { logEndOffset }: LeaderPartitionFrame, sizeBytes: number): void {
    const { throttle } = this.#dependencies
    const { localId } = this.#options
    const { hosted } = followed
    if (sizeBytes > 0) throttle.take(hosted, localId, sizeBytes)
    hosted.hasReachedLeaderEnd ||= hosted.hasLog && hosted.log.logEndOffset >= logEndOffset
    if (followed.announce !== 'done') return this.reviewThrottle(hosted)
    if (sizeBytes === 0 || throttle.waitMs(hosted, localId) === 0) return
    followed.announce = 'when-allowed'
    followed.hasAcknowledgment = false
    followed.isQueued = false
    this.#removed.push({ topicId: followed.topicId, partition: followed.partition })
    this.#flush.request()
    this.#announceWhenAllowed(followed)
  }

  #announceWhenAllowed(followed: Followed): void {
    if (followed.announce !== 'when-allowed' || this.#partitions.get(followed) !== followed) return
    const { throttle, scheduler } = this.#dependencies
    const waitMs = throttle.waitMs(followed.hosted, this.#options.localId)
    if (waitMs === 0) this.#announce(followed)
    else scheduler.after(waitMs, () => this.#announceWhenAllowed(followed))
  }

  /** One timer serves all partitions in backoff. */
  #announceLater(followed: Followed): void {
    followed.announce = 'after-back-off'
    followed.hasAcknowledgment = false
    followed.isQueued = false
    if (this.#announceTimer !== null) return
    const { scheduler } = this.#dependencies
    // A persistent error recurs immediately. A much later error is a new problem, so the backoff is reset.
    if (scheduler.monotonicMs() - this.#announcedAgainMs > this.#options.backoff.delayMsMax)
      this.#announceBackoff.reset()
    this.#announceTimer = scheduler.after(this.#announceBackoff.nextDelayMs(), () => {
      this.#announceTimer = null
      this.#retryAnnouncements()
    })
  }

  #retryAnnouncements(): void {
    this.#announcedAgainMs = this.#dependencies.scheduler.monotonicMs()
    for (const followed of this.#partitions.values())
      if (followed.announce === 'after-back-off') this.#announce(followed)
  }

  #send(): void {
    if (this.#partitions.size === 0) return
    const stream = this.#connection.connect()
    if (stream === null) return
    const positions = this.#takePositions()
    const removed = this.#removed
    const creditFrames = this.#credits
    this.#removed = []
    this.#credits = 0
    if (positions.length > 0 || removed.length > 0 || creditFrames > 0)
      stream.send({ creditFrames, positions, removed })
    if (this.#toSend.length > 0) this.#flush.request()
  }

  #takePositions(): FollowerPosition[] {
    const positions: FollowerPosition[] = []
    let announcements = 0
    while (this.#toSend.length > 0 && positions.length < POSITIONS_PER_FRAME_MAX) {
      const followed = this.#toSend.shift()!
      if (!followed.isQueued) continue
      followed.isQueued = false
      if (followed.announce === 'now' && followed.hosted.hasLog && followed.hosted.store.awaitsProducers()) {
        this.#announceLater(followed)
        continue
      }
      const position = positionOf(followed)
      if (position !== null) positions.push(position)
      if (position?.intent === 'restart' && ++announcements === ANNOUNCEMENTS_PER_TICK_MAX) break
    }
    return positions
  }
}
