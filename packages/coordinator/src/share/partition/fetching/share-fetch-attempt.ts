/**
 * One pass over the partitions of a share fetch. It reads the next deliverable records and acquires them for the
 * member.
 */
import type { TimeSlicer } from '@kavka/kernel'
import { unlimitedReplyMemory } from '@kavka/kernel'
import { ErrorCode, offset } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { LogReadOutcome } from '@kavka/storage'
import type { AcquiredRange } from '../core/acquisition.ts'
import { lengthOf } from '../core/delivery-runs.ts'
import type { SharePartition } from '../share-partition.ts'
import type { SharePartitions } from '../share-partitions.ts'
import type { SharePartitionKey } from '../../state/share-state-store.ts'
import { batchesOf, bytesOf } from './fetched-batches.ts'
import type { ShareFetchParameters, ShareFetchResult } from './share-fetch-parameters.ts'

type ReadRecords = LogReadOutcome & { readonly kind: 'read' }

/** Reads are slightly larger than the expected size of the records, and have a minimum size. */
const READ_BYTES_MIN = 16 * 1024
const READ_SURPLUS = 1.25

/** The fetch starts to watch each partition as soon as it examines that partition, so that no change is missed. */
export interface ShareFetchEvents {
  looksAt(partition: SharePartition): void
  isLoading(loaded: Promise<unknown>): void
  isCanceled(): boolean
}

export class ShareFetchAttempt {
  readonly results: ShareFetchResult[] = []
  readonly #taken: { readonly partition: SharePartition; readonly ranges: readonly AcquiredRange[] }[] = []
  readonly #parameters: ShareFetchParameters
  readonly #partitions: SharePartitions
  readonly #events: ShareFetchEvents
  #bytesLeft = 0
  #recordsLeft: number

  constructor(parameters: ShareFetchParameters, partitions: SharePartitions, events: ShareFetchEvents) {
    this.#parameters = parameters
    this.#partitions = partitions
    this.#events = events
    this.#recordsLeft = parameters.recordsMax
  }

  /** Acquires nothing if fewer than `bytesMin` bytes are available. */
  async run(bytesMin: number, slicer: TimeSlicer): Promise<void> {
    const { memory = unlimitedReplyMemory, bytesMax } = this.#parameters
    const granted = memory.reserve(Math.max(0, bytesMax))
    const grantedBytes = typeof granted === 'number' ? granted : await granted
    this.#bytesLeft = grantedBytes
    await this.#takeAll(grantedBytes < bytesMax ? Math.min(bytesMin, grantedBytes) : bytesMin, slicer)
    memory.adjust(-this.#bytesLeft)
  }

  async #takeAll(bytesMin: number, slicer: TimeSlicer): Promise<void> {
    if (bytesMin > 1 && !(await this.#hasBytes(bytesMin))) return
    for (const key of this.#parameters.partitions) {
      if (slicer.isOver) await slicer.next()
      if (this.#events.isCanceled() || this.#recordsLeft <= 0 || this.#bytesLeft <= 0) return
      const found = this.#ready(key)
      if (found !== null) await this.#take(found.partition, found.view)
    }
  }

  /** Releases the acquired records immediately, when the response will not be sent. */
  giveBack(): void {
    for (const { memory } of this.results) memory?.giveBack()
    for (const { partition, ranges } of this.#taken) partition.rollback(this.#parameters.memberId, ranges)
  }

  #ready(key: SharePartitionKey): { readonly partition: SharePartition; readonly view: PartitionView } | null {
    const found = this.#partitions.find(key)
    if (found.kind === 'error') this.#refuse(key, found.errorCode)
    if (found.kind === 'loading') this.#events.isLoading(found.loaded)
    if (found.kind !== 'ready') return null
    this.#events.looksAt(found.partition)
    return found.partition.fetchLock.isHeld ? null : found
  }

  /**
   * Keeps reading as long as the reads return only undeliverable offsets: markers, aborted records and compaction gaps.
   */
  async #take(partition: SharePartition, view: PartitionView): Promise<void> {
    let fromOffset = this.#nextOffset(partition, view)
    while (fromOffset !== null) {
      const outcome = await this.#read(partition, view, fromOffset)
      const isWanted = !this.#events.isCanceled() && this.#isCurrent(partition)
      if (outcome.kind === 'read' && isWanted && this.#acquire(partition, view, fromOffset, outcome)) return
      if (outcome.kind === 'read') outcome.memory?.giveBack()
      if (!isWanted) return this.#refuse(partition.key, ErrorCode.NOT_LEADER_OR_FOLLOWER)
      if (outcome.kind === 'failed') return this.#refuse(partition.key, outcome.errorCode)
      if (outcome.kind !== 'read') return
      const next = this.#nextOffset(partition, view)
      if (next === fromOffset) return
      fromOffset = next
    }
  }

  /** If another broker led the partition during the read, the records may already be acknowledged. */
  #isCurrent(partition: SharePartition): boolean {
    const found = this.#partitions.find(partition.key)
    return found.kind === 'ready' && found.partition === partition
  }

  #acquire(
    partition: SharePartition,
    view: PartitionView,
    fromOffset: number,
    { records, memory, aborted }: ReadRecords,
  ): boolean {
    const { memberId, rangeRecords, unit } = this.#parameters
    const batches = batchesOf(records, aborted ?? null)
    const delayMs = this.#partitions.delayOf(view.topicPartition.topic)
    partition.followDelay(delayMs)
    const read = this.#partitions.rangesOf(batches, delayMs)
    const acquired = partition.acquire({
      memberId,
      fromOffset,
      read,
      recordsMax: this.#recordsLeft,
      rangeRecords,
      unit,
    })
    if (acquired.length === 0) return false
    this.#taken.push({ partition, ranges: acquired })
    this.#partitions.given.note(memberId, partition)
    const bytes = bytesOf(batches, acquired)
    const sizeBytes = bytes.reduce((sum, { length }) => sum + length, 0)
    const recordCount = acquired.reduce((sum, range) => sum + lengthOf(range), 0)
    partition.noteRecordBytes(sizeBytes / recordCount)
    for (const range of acquired)
      if (range.deliveryCount === 1) this.#partitions.observer.acquired(partition.key, lengthOf(range))
    this.#bytesLeft -= sizeBytes
    this.#recordsLeft -= recordCount
    this.results.push({
      key: partition.key,
      errorCode: ErrorCode.NONE,
      records: bytes,
      acquired,
      memory: memory ?? null,
    })
    return true
  }

  /** Holds the fetch lock during the read, so that other fetches do not read the same records. */
  async #read(partition: SharePartition, view: PartitionView, fromOffset: number): Promise<LogReadOutcome> {
    const expected = Math.max(READ_BYTES_MIN, Math.ceil(this.#recordsLeft * partition.recordBytes * READ_SURPLUS))
    partition.fetchLock.take()
    const reading = view.records.read({
      startOffset: offset(fromOffset),
      endOffsetMax: offset(this.#visibleEnd(view)),
      bytesMax: Math.min(this.#bytesLeft, expected),
      minimum: this.#taken.length === 0 ? 'at-least-one-batch' : 'none',
      isolation: this.#partitions.configOf(this.#parameters.groupId).isolation,
    })
    if (!(reading instanceof Promise)) {
      this.#release(partition)
      return reading
    }
    try {
      return await reading
    } finally {
      this.#release(partition)
      partition.tell()
    }
  }

  #release(partition: SharePartition): void {
    const { heldMs, heldPercent } = partition.fetchLock.release()
    if (!partition.isOver) this.#partitions.observer.lockReleased(partition.key, heldMs, heldPercent)
  }

  #nextOffset(partition: SharePartition, view: PartitionView): number | null {
    if (view.role !== 'leader') return null
    if (partition.core.delayed > 0) partition.followDelay(this.#partitions.delayOf(view.topicPartition.topic))
    const visibleEnd = this.#visibleEnd(view)
    const next = partition.nextOffset(view.records.startOffset, visibleEnd)
    return next !== null && next < visibleEnd ? next : null
  }

  #visibleEnd({ highWatermark, log }: PartitionView): number {
    const isCommitted = this.#partitions.configOf(this.#parameters.groupId).isolation === 'read_committed'
    return isCommitted ? Math.min(highWatermark, log.lastStableOffset) : highWatermark
  }

  /** Checks for available bytes without acquiring records. */
  async #hasBytes(bytesMin: number): Promise<boolean> {
    let bytes = 0
    for (const key of this.#parameters.partitions) {
      if (this.#events.isCanceled()) return false
      const found = this.#ready(key)
      if (this.results.length > 0) return true
      const fromOffset = found === null ? null : this.#nextOffset(found.partition, found.view)
      if (fromOffset === null) continue
      const { view } = found!
      const range = {
        startOffset: offset(fromOffset),
        endOffsetMax: offset(this.#visibleEnd(view)),
        bytesMax: this.#bytesLeft,
      }
      const outcome = await view.records.read({ ...range, minimum: 'at-least-one-batch' })
      if (outcome.kind !== 'read') return true
      outcome.memory?.giveBack()
      bytes += outcome.sizeBytes
      if (bytes >= bytesMin || bytes >= this.#bytesLeft) return true
    }
    return false
  }

  #refuse(key: SharePartitionKey, errorCode: number): void {
    if (this.results.some((result) => result.key === key)) return
    this.results.push({ key, errorCode, records: [], acquired: [], memory: null })
  }
}
