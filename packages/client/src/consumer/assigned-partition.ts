/** The consumer's state for one assigned partition. */
import { batchBaseOffset } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { ConsumerRecord } from './consumer-record.ts'
import { DECODED_BYTES_MAX } from './record-queue.ts'
import type { DecodeLimit, RecordQueue } from './record-queue.ts'

/** The start position: the committed offset, the `auto.offset.reset` policy, or a timestamp. */
export type Start = 'committed' | 'policy' | number

/** The offsets of an assigned partition. A value is null until it is known. */
export interface PartitionProgress {
  /** The offset of the next record to return. */
  readonly position: number | null
  /** The next offset to fetch. It passes markers, aborted records and the gaps that compaction leaves. */
  readonly fetchPosition: number | null
  /** This field and the next one are those of the last fetch response. */
  readonly highWatermark: number | null
  readonly lastStableOffset: number | null
  /** The distance from `position` to the high watermark, or to the last stable offset with `read_committed`. */
  readonly lag: number | null
}

/** The records between two positions of one partition. There are none if the range has only markers. */
export interface TakenRecords {
  readonly records: readonly ConsumerRecord[]
  readonly startOffset: number
  readonly nextOffset: number
  readonly highWatermark: number
  /**
   * Moves the position back to `records[index]`, without fetching the records again. With `wantsMore`, they do not
   * delay the next fetch.
   */
  readonly giveBack: (index: number, options?: { readonly wantsMore?: boolean }) => void
}

export class AssignedPartition {
  readonly partition: TopicPartition
  /** The offset of the next record to return, or null until the start position is resolved. */
  position: number | null = null
  /** The next offset to fetch. The difference between this offset and `position` is the buffered records. */
  fetchOffset = 0
  /** The leader epochs of the records before `position` and before `fetchOffset`, or -1 if unknown. */
  positionEpoch = -1
  fetchEpoch = -1
  /** The epoch of the last leader that confirmed `fetchOffset`. */
  validatedEpoch = -1
  /** The topic that the position refers to. It is null from a seek until the next request. */
  topicId: Uuid | null = null
  /** Applies while `position` is null. */
  start: Start = 'committed'
  /** The position that was not in the log, until the log start offset has replaced it. */
  restart: { readonly offset: number | null } | null = null
  /**
   * The preferred read replica, or null to fetch from the leader. The preference expires, because an isolated follower
   * would return no new records and no error.
   */
  replica: { readonly nodeId: number; readonly untilMs: number } | null = null
  /** Orders the partitions of a fetch. Those that last returned records come last, so that none starves. */
  servedRank = 0
  highWatermark: number | null = null
  lastStableOffset: number | null = null
  /** The end of the last fetch, on the monotonic clock. */
  fetchedMs = -Infinity
  /** The retriable error of the last fetch or offset lookup, or null after a successful fetch. */
  lastError: Error | null = null
  isFetching = false
  isPaused = false
  /** The topic is no longer subscribed, and the group has not revoked the partition yet. */
  isUnsubscribed = false
  /** The records that were given back. They precede those of the queues, and the next one is last. */
  #givenBack: ConsumerRecord[] = []
  /** The fetched responses in offset order. None is empty. */
  #queues: RecordQueue[] = []
  /** Counts seeks, so that responses to requests from before a seek are discarded. */
  seeks = 0
  /** The value of `seeks` at the last request. */
  askedSeeks = 0
  /** The position after the last `takeRange` or seek. */
  #takenOffset = 0
  /** The buffered records that were given back with `wantsMore`. */
  #uncountedCount = 0
  /** For each leader epoch since the last seek, the offset after its first fetched record. Ascending. */
  #epochs: { readonly epoch: number; readonly offset: number }[] = []

  constructor(partition: TopicPartition) {
    this.partition = partition
  }

  get bufferedCount(): number {
    return this.#queues.reduce((sum, { count }) => sum + count, this.#givenBack.length)
  }

  /** The memory of the batches whose records have not all been taken. */
  get bufferedBytes(): number {
    return this.#queues.reduce((sum, { retainedBytes }) => sum + retainedBytes, 0)
  }

  get openBytes(): number {
    return this.#queues[0]?.openBytes ?? 0
  }

  wantsRecords(bufferedMax: number): boolean {
    return this.position !== null && !this.isPaused && this.bufferedCount - this.#uncountedCount < bufferedMax
  }

  /** A newer leader may have truncated the records before `fetchOffset`. */
  needsValidation(leaderEpoch: number): boolean {
    return this.fetchEpoch >= 0 && leaderEpoch > Math.max(this.fetchEpoch, this.validatedEpoch)
  }

  seek(offset: number, leaderEpoch = -1): void {
    this.positionEpoch = leaderEpoch
    this.fetchEpoch = leaderEpoch
    this.#epochs = [{ epoch: leaderEpoch, offset }]
    this.restart = null
    this.validatedEpoch = -1
    this.topicId = null
    this.position = offset
    this.#takenOffset = offset
    this.#uncountedCount = 0
    this.fetchOffset = offset
    this.#givenBack = []
    this.#queues = []
    this.seeks++
  }

  /** Frees the buffered records, which are then fetched again. */
  dropBuffered(): void {
    if (this.bufferedCount === 0) return
    const { topicId, position } = this
    const epochs = this.#epochs.filter(({ offset }) => offset <= position!)
    this.seek(position!, this.positionEpoch)
    this.topicId = topicId
    this.#epochs = epochs
  }

  /** Clears the position so that it is resolved again from `start`. */
  reset(start: Start): void {
    this.seek(0)
    this.position = null
    this.start = start
  }

  add(queue: RecordQueue): void {
    if (queue.count > 0) this.#queues.push(queue)
    for (const { bytes, leaderEpoch, lastOffset } of queue.batches) {
      if (lastOffset < this.fetchOffset || leaderEpoch === this.fetchEpoch) continue
      this.#noteEpoch(leaderEpoch, Math.max(this.fetchOffset, batchBaseOffset(bytes, 0)) + 1)
      this.fetchEpoch = leaderEpoch
    }
    this.fetchOffset = queue.nextOffset
    this.#moveAfter(undefined)
  }

  #noteEpoch(epoch: number, offset: number): void {
    if (this.#epochs.at(-1)?.epoch !== epoch) this.#epochs.push({ epoch, offset })
  }

  /** The leader epoch of the fetched record that precedes `offset`, or -1 if it is unknown. */
  epochBefore(offset: number): number {
    return offset > this.fetchOffset ? -1 : (this.#epochs.findLast((one) => one.offset <= offset)?.epoch ?? -1)
  }

  /**
   * Appends records until `records` has `lengthMax` of them or the limit is used up. The position moves past exactly
   * these records. Returns the error of an invalid record if that record is the next one.
   */
  takeInto(records: ConsumerRecord[], lengthMax: number, limit: DecodeLimit): Error | null {
    const lengthBefore = records.length
    while (records.length < lengthMax && this.#givenBack.length > 0) records.push(this.#givenBack.pop()!)
    let failure: Error | null = null
    try {
      while (this.#queues.length > 0) {
        this.#queues[0]!.takeInto(records, lengthMax, limit)
        if (this.#queues[0]!.count > 0) break
        this.#queues.shift()
      }
    } catch (error) {
      failure = error as Error
    }
    const last = records.length > lengthBefore ? records.at(-1) : undefined
    if (this.position !== null) this.#moveAfter(last)
    if (failure !== null) this.dropBuffered()
    return last === undefined ? failure : null
  }

  /** Returns null if the position has not moved and no record is buffered. Throws at an invalid record. */
  takeRange(countMax: number): TakenRecords | null {
    if (this.position === null || this.#takenOffset === this.fetchOffset) return null
    const { seeks } = this
    const startOffset = this.#takenOffset
    const records: ConsumerRecord[] = []
    const failure = this.takeInto(records, countMax, { bytesLeft: DECODED_BYTES_MAX })
    if (failure !== null) throw failure
    this.#takenOffset = this.position
    this.#uncountedCount = 0
    const giveBack = (index: number, { wantsMore = false } = {}): void => {
      const { offset, leaderEpoch } = records[index]!
      // After a reset or a truncation, the buffered records no longer follow these.
      if (this.seeks !== seeks) return this.seek(offset, leaderEpoch)
      this.#givenBack = this.#givenBack.concat(records.slice(index).toReversed())
      this.position = offset
      this.positionEpoch = leaderEpoch
      this.#takenOffset = offset
      this.#uncountedCount = wantsMore ? records.length - index : 0
    }
    return { records, startOffset, nextOffset: this.position, highWatermark: this.highWatermark ?? -1, giveBack }
  }

  progress(isReadCommitted: boolean): PartitionProgress {
    const { position, highWatermark, lastStableOffset } = this
    const end = isReadCommitted ? lastStableOffset : highWatermark
    const lag = position === null || end === null ? null : Math.max(0, end - position)
    return {
      position,
      fetchPosition: position === null ? null : this.fetchOffset,
      highWatermark,
      lastStableOffset,
      lag,
    }
  }

  /** With an empty buffer, the position also passes markers and aborted records. */
  #moveAfter(last: ConsumerRecord | undefined): void {
    if (this.bufferedCount === 0) {
      this.position = this.fetchOffset
      this.positionEpoch = this.fetchEpoch
    } else if (last !== undefined) {
      this.position = last.offset + 1
      this.positionEpoch = last.leaderEpoch
    }
  }
}
