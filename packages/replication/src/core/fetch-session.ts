import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'

/** Special session epochs (KIP-227). */
export const FULL_FETCH_EPOCH = 0
export const FINAL_FETCH_EPOCH = -1
export const NO_SESSION_ID = 0
const EPOCH_MAX = 2 ** 31 - 1

/** The session epoch counts the requests of a session. After the largest int32 value, it wraps around to 1. */
export function nextSessionEpoch(epoch: number): number {
  if (epoch < 0) return FINAL_FETCH_EPOCH
  return epoch === EPOCH_MAX ? 1 : epoch + 1
}

/** Fetch v13 and later identify topics by ID. A session cannot switch between names and IDs (KIP-516). */
export type SessionNaming = 'topic-id' | 'topic-name'

/** A partition in a Fetch request. With topic IDs, `topic` is empty. With topic names, `topicId` is the zero ID. */
export interface SessionFetchPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly fetchOffset: number
  readonly bytesMax: number
  readonly currentLeaderEpoch: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
}

export type SessionPartitionName = Pick<SessionFetchPartition, 'topic' | 'topicId' | 'partition'>

/** The fields that decide whether an incremental response includes a partition. `FetchPartitionResult` satisfies it. */
export interface SessionPartitionResult {
  readonly errorCode: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly recordsSizeBytes: number
  readonly preferredReadReplica: number | null
  readonly divergingEpoch: object | null
}

interface CachedPartition {
  readonly key: string
  request: SessionFetchPartition
  /** The value in the last response that included the partition. -1 forces it into the next response. */
  highWatermark: number
  logStartOffset: number
}

/** Caches the partitions of one client connection, so that requests and responses carry only changes. */
export class FetchSession {
  readonly id: number
  readonly naming: SessionNaming
  /** True for follower sessions, which consumers cannot evict. */
  readonly isPrivileged: boolean
  readonly createdMs: number
  lastUsedMs: number
  /** The epoch that the next request must carry. */
  epoch: number
  /** In read order. Partitions that returned data move to the end. */
  readonly #partitions = new Map<string, CachedPartition>()
  /** Every response looks up every partition, and building its key would cost more than the rest of `tell`. */
  readonly #byRequest = new Map<SessionFetchPartition, CachedPartition>()

  constructor(options: { id: number; naming: SessionNaming; isPrivileged: boolean; nowMs: number }) {
    this.id = options.id
    this.naming = options.naming
    this.isPrivileged = options.isPrivileged
    this.createdMs = options.nowMs
    this.lastUsedMs = options.nowMs
    this.epoch = nextSessionEpoch(FULL_FETCH_EPOCH)
  }

  get size(): number {
    return this.#partitions.size
  }

  /** Applies additions and changes before removals, as Kafka does. A partition in both lists is removed. */
  update(changed: readonly SessionFetchPartition[], forgotten: readonly SessionPartitionName[]): void {
    for (const partition of changed) {
      const key = this.#key(partition)
      const cached = this.#partitions.get(key) ?? { key, request: partition, highWatermark: -1, logStartOffset: -1 }
      this.#byRequest.delete(cached.request)
      cached.request = partition
      this.#byRequest.set(partition, cached)
      this.#partitions.set(key, cached)
    }
    for (const partition of forgotten) {
      const cached = this.#partitions.get(this.#key(partition))
      if (cached === undefined) continue
      this.#byRequest.delete(cached.request)
      this.#partitions.delete(cached.key)
    }
  }

  partitions(): SessionFetchPartition[] {
    return [...this.#partitions.values()].map((cached) => cached.request)
  }

  /** Records the result and returns true if it contains changes that the client has not seen. */
  tell(partition: SessionFetchPartition, result: SessionPartitionResult): boolean {
    const cached = this.#byRequest.get(partition) ?? this.#partitions.get(this.#key(partition))
    if (cached === undefined) return true
    const hasChanged = hasUpdate(cached, result)
    cached.highWatermark = result.errorCode === ErrorCode.NONE ? result.highWatermark : -1
    cached.logStartOffset = result.logStartOffset
    if (result.recordsSizeBytes > 0) {
      this.#partitions.delete(cached.key)
      this.#partitions.set(cached.key, cached)
    }
    return hasChanged
  }

  #key(partition: SessionPartitionName): string {
    return `${this.naming === 'topic-id' ? partition.topicId : partition.topic}/${partition.partition}`
  }
}

function hasUpdate(cached: CachedPartition, result: SessionPartitionResult): boolean {
  return (
    result.recordsSizeBytes > 0 ||
    result.errorCode !== ErrorCode.NONE ||
    result.highWatermark !== cached.highWatermark ||
    result.logStartOffset !== cached.logStartOffset ||
    result.preferredReadReplica !== null ||
    result.divergingEpoch !== null
  )
}
