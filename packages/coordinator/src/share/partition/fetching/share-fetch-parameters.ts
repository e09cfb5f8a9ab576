import type { ReplyMemory } from '@kavka/kernel'
import type { LentMemory } from '@kavka/storage'
import type { AcquiredRange } from '../core/acquisition.ts'
import type { SharePartitionKey } from '../../state/share-state-store.ts'

export interface ShareFetchParameters {
  readonly groupId: string
  readonly memberId: string
  /**
   * The partitions in the order in which they are served. Later partitions can use only the remainder of the fetch
   * limits.
   */
  readonly partitions: readonly SharePartitionKey[]
  readonly bytesMin: number
  readonly bytesMax: number
  /** Each attempt waits for this memory, and may get less than `bytesMax`. */
  readonly memory?: ReplyMemory | undefined
  readonly waitMsMax: number
  readonly recordsMax: number
  readonly rangeRecords: number
  readonly unit: 'batches' | 'records'
}

/** The result for a partition with records or an error. */
export interface ShareFetchResult {
  readonly key: SharePartitionKey
  readonly errorCode: number
  readonly records: readonly Buffer[]
  readonly acquired: readonly AcquiredRange[]
  /** The pooled memory behind `records`. Return it after the response is sent. */
  readonly memory: LentMemory | null
}
