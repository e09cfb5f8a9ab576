/** Loads a share partition's state from the share coordinator and reconciles it with the current log. */
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { PartitionView, ReplicaManager } from '@kavka/replication'
import { lengthOf } from './core/delivery-runs.ts'
import { nextDeliveryCount } from './core/redelivery.ts'
import { SharePartitionCore } from './core/share-partition-core.ts'
import { initialOffset } from './initial-offset.ts'
import type { ShareGroupConfig } from './share-group-config.ts'
import { SharePartition } from './share-partition.ts'
import type { SharePartitionDependencies } from './share-partition.ts'
import { LOG_WAS_CUT, StoredDeliveryState } from '../state/share-state-store.ts'
import type {
  SharePartitionKey,
  ShareStateBatch,
  ShareStateStore,
  StoredShareState,
} from '../state/share-state-store.ts'
import { memberErrorOf } from './store-errors.ts'

export interface LoadDependencies extends Omit<SharePartitionDependencies, 'store' | 'config'> {
  readonly store: ShareStateStore
  readonly scheduler: Scheduler
  readonly replicas: Pick<ReplicaManager, 'listOffset'>
  readonly config: () => ShareGroupConfig
}

export type LoadOutcome = SharePartition | { readonly errorCode: number }

export async function loadSharePartition(
  key: SharePartitionKey,
  view: PartitionView,
  dependencies: LoadDependencies,
): Promise<LoadOutcome> {
  const { leaderEpoch, topicPartition } = view
  const stored = await dependencies.store.read(key, leaderEpoch)
  if ('errorCode' in stored) return { errorCode: memberErrorOf(stored.errorCode) }
  const { replicas, scheduler, calendar = scheduler, config } = dependencies
  const isKnown = stored.startOffset >= 0
  const start = isKnown
    ? { offset: stored.startOffset }
    : await initialOffset(topicPartition, config(), { replicas, wallMs: calendar.wallMs() })
  if ('errorCode' in start) return start
  // Leadership has moved and the local log may have been truncated, so it cannot be compared with the state.
  if (view.role !== 'leader' || view.leaderEpoch !== leaderEpoch) return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }
  const { logEndOffset } = view.log
  const logStartOffset = view.records.startOffset
  const startOffset = Math.max(logStartOffset, Math.min(start.offset, logEndOffset))
  const undone = await forgetBeyond(logEndOffset, key, leaderEpoch, stored, dependencies)
  if (undone !== ErrorCode.NONE) return { errorCode: memberErrorOf(undone) }
  // The start offset of an empty partition is stored without a count. It then survives a failover but is not reported.
  const isUntouched = !isKnown && logEndOffset === 0
  if (isUntouched) {
    const update = { stateEpoch: stored.stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount: -1, batches: [] }
    const refusal = await dependencies.store.write(key, update)
    if (refusal !== ErrorCode.NONE) return { errorCode: memberErrorOf(refusal) }
  }
  if (isKnown) dependencies.losses.deleted(key, unsettledBefore(logStartOffset, stored), logStartOffset)
  const storedStart = isUntouched ? startOffset : Math.min(stored.startOffset, logEndOffset)
  const core = new SharePartitionCore({ storedStart, startOffset, batches: cutAt(stored.batches, logEndOffset) })
  const partition = new SharePartition({ key, leaderEpoch, stateEpoch: stored.stateEpoch }, core, dependencies)
  partition.archiveOverdue()
  // Persist the initial offset first. Otherwise a new leader would resolve `latest` again and skip records.
  const errorCode = isKnown ? ErrorCode.NONE : await partition.whenStored()
  if (errorCode === ErrorCode.NONE) return partition
  // Stop the partition's retries, which would race with the next load.
  partition.end(errorCode)
  return { errorCode }
}

function unsettledBefore(offset: number, { startOffset, batches }: StoredShareState): number {
  const settled = cutAt(batches, offset).filter(({ deliveryState }) => deliveryState !== StoredDeliveryState.available)
  return settled.reduce((count, batch) => count - lengthOf(batch), Math.max(0, offset - startOffset))
}

function cutAt(batches: readonly ShareStateBatch[], endOffset: number): readonly ShareStateBatch[] {
  return batches
    .filter(({ firstOffset }) => firstOffset < endOffset)
    .map((batch) => (batch.lastOffset < endOffset ? batch : { ...batch, lastOffset: endOffset - 1 }))
}

/**
 * After an unclean election, the log may end before offsets that were already delivered. New records reuse those
 * offsets, and these records must not count as acknowledged or delivered. Older share coordinators treat the higher
 * delivery count as the newer state.
 */
async function forgetBeyond(
  endOffset: number,
  key: SharePartitionKey,
  leaderEpoch: number,
  { batches, stateEpoch, startOffset }: StoredShareState,
  { store }: LoadDependencies,
): Promise<number> {
  const beyond = batches.filter(({ lastOffset }) => lastOffset >= endOffset)
  if (beyond.length === 0 && startOffset <= endOffset) return ErrorCode.NONE
  const available = beyond.map(({ firstOffset, lastOffset, deliveryCount }) => ({
    firstOffset: Math.max(firstOffset, endOffset),
    lastOffset,
    deliveryState: StoredDeliveryState.available,
    deliveryCount: nextDeliveryCount(deliveryCount),
  }))
  const start = startOffset > endOffset ? endOffset : -1
  return store.write(key, {
    stateEpoch,
    leaderEpoch,
    startOffset: start,
    deliveryCompleteCount: LOG_WAS_CUT,
    batches: available,
  })
}
