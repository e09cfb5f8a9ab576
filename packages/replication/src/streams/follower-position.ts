/** The leader's state for one partition on a follower's stream. */
import type { TimerHandle } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { LogReadOutcome, PartitionLog } from '@kavka/storage'
import { divergenceBelowStart, isUnverifiable, mayLackFirstRecords, validatePosition } from '../core/divergence.ts'
import type { BacklogPosition } from './backlog-reads.ts'
import type { FollowerPosition, LeaderPartitionFrame, PartitionKey } from '../ports.ts'
import type { FollowerPositionListener } from '../partition/partition-waiters.ts'
import type { Partition } from '../partition/partition.ts'

/**
 * refused ──local metadata, or `restart`──▶ serving ──leadership change, out of range──▶ refused
 *
 * An error is sent once. The position is revalidated whenever the partition's metadata changes on this broker, so a
 * follower that learned of an election first does not need to poll.
 */
export type PositionStatus =
  | { readonly kind: 'serving' }
  | {
      readonly kind: 'refused'
      readonly errorCode: number
      readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | null
    }

const SERVING: PositionStatus = { kind: 'serving' }
/**
 * The follower must restart at the leader's log start offset. The response names an offset range that ends there, which
 * makes followers of every version start over.
 */
const START_OVER = refused(ErrorCode.OFFSET_OUT_OF_RANGE)

/** The stream interface that a position needs. */
export interface PositionOwner {
  readonly followerId: NodeId
  readonly followerBrokerEpoch: number
  dataArrived(position: ServedPosition): void
  /** `answer`: the follower is waiting for this update. `progress`: it can be sent with the next records. */
  updateArrived(position: ServedPosition, kind: 'answer' | 'progress'): void
}

export class ServedPosition implements FollowerPositionListener, PartitionKey, BacklogPosition {
  readonly topicId: Uuid
  readonly partition: number
  readonly hosted: Partition | null
  readonly #owner: PositionOwner
  /**
   * The position from the last `restart`, updated with any acknowledgments that arrived while the position was
   * rejected.
   */
  announced: FollowerPosition
  standing: PositionStatus = SERVING
  /** The offset of the next read. All earlier records have been sent. */
  nextOffset: number
  /** The last value sent. -1 forces an update in the next frame. */
  #sentHighWatermark = -1
  #sentLogStart = -1
  #sentCleanedByAll: number | undefined
  #isErrorSent = false
  inDataQueue = false
  inUpdateQueue = false
  isReading = false
  backlogBytes = 0
  /** Set while the position is throttled. */
  heldBack: TimerHandle | null = null
  /** The result of a file read that completed in the background. */
  readAhead: LogReadOutcome | null = null
  #closed = false

  constructor(announced: FollowerPosition, hosted: Partition | null, owner: PositionOwner) {
    this.topicId = announced.topicId
    this.partition = announced.partition
    this.hosted = hosted
    this.nextOffset = announced.fetchOffset
    this.announced = announced
    this.#owner = owner
  }

  get isClosed(): boolean {
    return this.#closed
  }

  get hasPendingRead(): boolean {
    return this.isReading || (this.readAhead !== null && this.inDataQueue)
  }

  /** The leader epoch that the follower announced. */
  get leaderEpoch(): number {
    return this.announced.currentLeaderEpoch
  }

  dataArrived(): void {
    if (this.isServing) this.#owner.dataArrived(this)
  }

  /** True if the next read has something for the follower: records, or the news that it is out of range. */
  get hasMore(): boolean {
    const { hosted, nextOffset } = this
    if (hosted === null || !hosted.hasLog) return false
    const isWithheld = hosted.leaderState?.sendsRecordsTo(this.#owner.followerId) === false
    return nextOffset < (isWithheld ? hosted.log.logStartOffset : hosted.log.logEndOffset)
  }

  /** Ends the follower's backlog if it has been sent every record. */
  noteLogEnd(): void {
    const state = this.hosted?.leaderState ?? null
    if (state === null || this.nextOffset < state.logEnd) return
    const follower = state.follower(this.#owner.followerId)
    if (follower !== null) follower.backlog = 'copied'
  }

  updateArrived(): void {
    // Retention may have passed a follower whose records are withheld.
    if (this.announced.space !== undefined) this.dataArrived()
    this.#owner.updateArrived(this, 'progress')
  }

  /**
   * Validates the announced position when it arrives. A rejected position is validated again on each local metadata
   * change.
   */
  judge(): void {
    this.#stand(this.#verdict())
    const hosted = this.hosted
    if (this.standing.kind === 'serving' && hosted !== null) {
      hosted.waiters.positions.add(this)
      hosted.followerConnected(this.#owner.followerId)
      this.#sentHighWatermark = -1
      this.acknowledge(this.announced)
      this.noteLogEnd()
      this.dataArrived()
    }
    // An earlier acknowledgment in this epoch must not add the emptied replica to the ISR.
    if (this.standing === START_OVER) hosted?.followerDisconnected(this.#owner.followerId)
    this.#owner.updateArrived(this, 'answer')
  }

  /** True if the position is valid and this broker still leads in its epoch. */
  get isServing(): boolean {
    return this.standing.kind === 'serving' && this.#isOfThisLeadership
  }

  /** Called after the partition's local role or epoch changes. */
  reconsider(): void {
    if (this.isServing) return
    // Within one leader epoch, a diverged or out-of-range position stays rejected until the follower sends a new
    // position. In a later epoch, the position must be validated again, because a stale result could make the follower
    // truncate committed records.
    if (this.#isOfThisLeadership && this.standing.kind === 'refused' && needsNewPosition(this.standing)) return
    this.hosted?.waiters.positions.delete(this)
    this.readAhead = null
    this.judge()
  }

  acknowledge(position: FollowerPosition, nowMs?: number): void {
    if (position.currentLeaderEpoch !== this.leaderEpoch) return
    const { durableEndOffset, logStartOffset, space } = position
    if (!this.isServing) {
      // The follower learned of this epoch first and synced its log before this broker became leader. The follower will
      // not repeat this acknowledgment.
      this.announced = { ...this.announced, durableEndOffset, logStartOffset, space }
      return
    }
    const { followerId, followerBrokerEpoch: brokerEpoch } = this.#owner
    this.hosted?.acknowledged(followerId, { durableEndOffset, logStartOffset, brokerEpoch, space }, nowMs)
    if (position.cleanedEndOffset !== undefined) this.hosted?.followerCleaned(followerId, position.cleanedEndOffset)
  }

  refuse(errorCode: number): void {
    this.#stand(refused(errorCode))
    this.hosted?.waiters.positions.delete(this)
    this.#owner.updateArrived(this, 'answer')
  }

  close(): void {
    this.#closed = true
    this.hosted?.waiters.positions.delete(this)
  }

  get hasUpdate(): boolean {
    if (this.standing.kind === 'refused') return !this.#isErrorSent
    if (!this.isServing) return false
    const state = this.hosted?.leaderState
    if (state === undefined || state === null) return false
    const { log } = this.hosted!
    if (cleanedByAllOf(log, state.highWatermark) !== this.#sentCleanedByAll) return true
    return state.highWatermark !== this.#sentHighWatermark || log.logStartOffset !== this.#sentLogStart
  }

  /** Builds the frame entry for the current state and records the values sent. */
  entry(baseOffset: number, records: readonly Buffer[]): LeaderPartitionFrame {
    const { hosted, standing } = this
    const log = hosted?.hasLog === true ? hosted.log : null
    const highWatermark = hosted?.leaderState?.highWatermark ?? 0
    this.#sentHighWatermark = highWatermark
    this.#sentLogStart = log?.logStartOffset ?? 0
    this.#isErrorSent = standing.kind === 'refused'
    const cleanedByAllOffset = log === null ? undefined : cleanedByAllOf(log, highWatermark)
    this.#sentCleanedByAll = cleanedByAllOffset
    const entry: LeaderPartitionFrame = {
      topicId: this.topicId,
      partition: this.partition,
      leaderEpoch: hosted?.leaderEpoch ?? this.announced.currentLeaderEpoch,
      errorCode: standing.kind === 'refused' ? standing.errorCode : ErrorCode.NONE,
      baseOffset,
      highWatermark,
      logStartOffset: this.#sentLogStart,
      logEndOffset: standing === START_OVER ? this.#sentLogStart : (log?.logEndOffset ?? 0),
      divergingEpoch: standing.kind === 'refused' ? standing.divergingEpoch : null,
      records,
    }
    return cleanedByAllOffset === undefined ? entry : { ...entry, cleanedByAllOffset }
  }

  get #isOfThisLeadership(): boolean {
    return this.hosted?.leaderState?.leaderEpoch === this.leaderEpoch
  }

  /** A new error is sent to the follower, but the same error is not repeated. */
  #stand(standing: PositionStatus): void {
    const before = this.standing
    const isSame = before.kind === 'refused' && standing.kind === 'refused' && before.errorCode === standing.errorCode
    if (!isSame) this.#isErrorSent = false
    this.standing = standing
  }

  #verdict(): PositionStatus {
    const { hosted } = this
    if (hosted === null) return refused(ErrorCode.UNKNOWN_TOPIC_ID)
    const { current } = hosted
    if (current.kind === 'offline') return refused(ErrorCode.KAFKA_STORAGE_ERROR)
    if (current.kind === 'follower') return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (this.leaderEpoch < current.state.leaderEpoch) return refused(ErrorCode.FENCED_LEADER_EPOCH)
    if (this.leaderEpoch > current.state.leaderEpoch) return refused(ErrorCode.UNKNOWN_LEADER_EPOCH)
    // This broker has not yet received the reassignment that added the follower.
    if (current.state.follower(this.#owner.followerId) === null) return refused(ErrorCode.UNKNOWN_LEADER_EPOCH)
    const verification = hosted.integrity.verificationFor(this.#owner.followerId)
    if (verification === 'running') return refused(ErrorCode.REPLICA_NOT_AVAILABLE)
    if (verification === 'corrupt') return refused(ErrorCode.CORRUPT_MESSAGE)
    return this.#compare(hosted)
  }

  #compare(hosted: Partition): PositionStatus {
    const { fetchOffset, lastFetchedEpoch } = this.announced
    // An electable replica has all committed records that were not deleted, and must keep its log end offset.
    const isElectable = hosted.isElectable(this.#owner.followerId)
    // If the bucket still has the follower's last offset, the follower compares its log with the bucket.
    const lossyEpoch = fetchOffset > hosted.store.startOffset ? 0 : (hosted.registration.lossyEpoch ?? 0)
    const verdict =
      (isElectable ? null : divergenceBelowStart(hosted.log, this.announced, lossyEpoch)) ??
      validatePosition(hosted.log, fetchOffset, lastFetchedEpoch)
    switch (verdict.kind) {
      case 'consistent':
        if (mayLackFirstRecords(hosted.log, this.announced) && !isElectable) return START_OVER
        return isUnverifiable(hosted.log, this.announced) ? refused(ErrorCode.OFFSET_OUT_OF_RANGE) : SERVING
      case 'out-of-range':
        return refused(ErrorCode.OFFSET_OUT_OF_RANGE)
      case 'diverging': {
        const { epoch, endOffset } = verdict
        return { kind: 'refused', errorCode: ErrorCode.NONE, divergingEpoch: { epoch, endOffset } }
      }
    }
  }
}

/** Removed tombstones stay removed after compaction is turned off. */
function cleanedByAllOf({ cleaner, logStartOffset }: PartitionLog, highWatermark: number): number | undefined {
  const mayLackTombstones = cleaner.isCompacted || cleaner.cleanedByAllOffset > logStartOffset
  return mayLackTombstones ? Math.min(cleaner.cleanedByAllOffset, highWatermark) : undefined
}

function refused(errorCode: number): PositionStatus {
  return { kind: 'refused', errorCode, divergingEpoch: null }
}

function needsNewPosition(standing: { readonly errorCode: number; readonly divergingEpoch: object | null }): boolean {
  return standing.divergingEpoch !== null || standing.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE
}
