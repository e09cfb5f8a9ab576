/**
 * Asks the controller to change a partition's tier. Only the metadata shows whether a change counts, because a response
 * can be lost and a request can arrive late. Every request is safe to repeat.
 */
import type { Scheduler, Signal } from '@kavka/kernel'
import { nodeRequest } from '@kavka/controller'
import type { ControllerChannel, TierPartition } from '@kavka/controller'
import { ApiKey } from '@kavka/protocol'
import type { CommitTierRequest, NodeId, Uuid } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'

const REQUEST_TIMEOUT_MS = 10_000
const RESEND_MS = 1_000

export type TierChange = Partial<Omit<TierPartition, 'tierId' | 'partition'>>

/** A request to the controller of the same process is not encoded, so it gets no default values. */
const NO_CHANGE = {
  startOffset: 0,
  endOffset: 0,
  lastEpoch: -1,
  manifestVersion: -1,
  manifestAttempt: '',
  sizeBytes: 0,
  maxTimestampMs: -1,
  spanningTransactions: [],
}

interface CommitPorts {
  readonly nodeId: NodeId
  readonly controller: Pick<ControllerChannel, 'request'>
  readonly scheduler: Scheduler
  readonly changes: Signal
}

/** Returns false if the change is not visible when the leadership ends or the deadline passes. It may still happen. */
export async function commitChange(
  { nodeId, controller, scheduler, changes }: CommitPorts,
  tier: { readonly tierId: Uuid; readonly view: PartitionView; readonly state: TierPartition | null },
  change: TierChange,
  { isLeading, deadlineMs }: { readonly isLeading: () => boolean; readonly deadlineMs: number },
): Promise<boolean> {
  const { topicPartition, leaderEpoch } = tier.view
  const body: CommitTierRequest = {
    brokerId: nodeId,
    tierId: tier.tierId,
    partition: topicPartition.partition,
    leaderEpoch,
    ...NO_CHANGE,
    ...change,
  }
  const isOver = (): boolean => !isLeading() || isDecided(tier.state, change)
  let isInFlight = false
  while (!isOver() && scheduler.monotonicMs() < deadlineMs) {
    if (!isInFlight) {
      isInFlight = true
      const request = nodeRequest(nodeId, { apiKey: ApiKey.CommitTier, apiVersion: 0, body })
      void controller.request(request, REQUEST_TIMEOUT_MS).finally(() => (isInFlight = false))
    }
    await changes.until(isOver, scheduler, Math.min(RESEND_MS, deadlineMs - scheduler.monotonicMs()))
  }
  const { state } = tier
  const isOwn = change.manifestAttempt === undefined || change.manifestAttempt === state?.manifestAttempt
  return isOwn && isDecided(state, change)
}

function isDecided(state: TierPartition | null, change: TierChange): boolean {
  if (state === null) return false
  if (change.manifestVersion !== undefined) return state.manifestVersion >= change.manifestVersion
  return state.startOffset >= (change.startOffset ?? 0) && state.endOffset >= (change.endOffset ?? 0)
}
