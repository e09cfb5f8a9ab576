/**
 * A committed offset of the source is copied only after a later fetch, which shows that it refers to the copied records
 * and not to a truncated or recreated log. A throttled link can fetch less often than it reads the offsets, so an
 * offset waits for that fetch across rounds. Pure.
 */
import type { CommittedOffset } from '@kavka/client'
import type { LinkedPartition } from '@kavka/controller'
import type { ClusterProgress } from '../status/cluster-progress.ts'

export interface ReadOffset {
  readonly source: CommittedOffset
  /** On the monotonic clock: the offset was read before this time. */
  readonly readMs: number
}

export class ConfirmedOffsets {
  #waiting = new Map<string, ReadOffset>()
  #waited = new Map<string, ReadOffset>()

  /** Forgets the offsets that the previous round did not ask for. */
  beginRound(): void {
    this.#waited = this.#waiting
    this.#waiting = new Map()
  }

  /** Returns the latest confirmed offset, which is `read` or the one of an earlier round, or null. */
  latest(
    groupId: string,
    { topicId, partition, history }: LinkedPartition,
    read: ReadOffset,
    progress: Pick<ClusterProgress, 'isConfirmedSince'>,
  ): CommittedOffset | null {
    if (progress.isConfirmedSince(read.source, read.readMs)) return read.source
    // A rewind gives other records to the offsets.
    const key = `${topicId} ${partition} ${history.replacedEpoch} ${groupId}`
    const earlier = this.#waited.get(key) ?? read
    const isConfirmed = progress.isConfirmedSince(earlier.source, earlier.readMs)
    this.#waiting.set(key, isConfirmed ? read : earlier)
    return isConfirmed ? earlier.source : null
  }
}
