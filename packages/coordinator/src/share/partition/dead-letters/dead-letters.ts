/** The dead-letter queue (DLQ) as a share partition sees it. */
import type { UndeliverableRange } from '../core/share-partition-core.ts'
import type { SharePartitionKey } from '../../state/share-state-store.ts'

export interface DeadLetters {
  /** Whether the group has a DLQ topic. */
  areWanted(groupId: string): boolean
  /** The DLQ topic and the error, while the writes for the share partition fail. */
  blockageOf(key: SharePartitionKey): string | undefined
  /**
   * Retries until the records may be archived, then resolves with true. The records may be archived when each of them
   * has a dead-letter record on all in-sync replicas, or when the group no longer has a DLQ topic. Resolves with false
   * if the broker is stopping, the source topic was deleted, or `isWanted` returned false. At most one call per share
   * partition is in flight. Never throws.
   */
  copy(key: SharePartitionKey, ranges: readonly UndeliverableRange[], isWanted: () => boolean): Promise<boolean>
}
