/**
 * Asks the controller to change a partition's tier. Only the metadata shows whether a change counts, because a response
 * can be lost and a request can arrive late. Every request is safe to repeat.
 */
import type { Scheduler, Signal } from '@kavka/kernel'
import { nodeRequest } from '@kavka/controller'
import type { ControllerChannel, ControllerReply, TierPartition } from '@kavka/controller'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { CommitTierRequest, CommitTierResponse, NodeId, Uuid } from '@kavka/protocol'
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

interface LedTier {
  readonly tierId: Uuid
  readonly view: PartitionView
  readonly state: TierPartition | null
}

/** Returns true if the controller knows this broker as the leader, whose metadata then has the latest manifest. */
export async function confirmLeadership(ports: CommitPorts, tier: LedTier): Promise<boolean> {
  const reply = await send(ports, requestFor(ports, tier, {}))
  return reply.kind === 'answered' && (reply.body as CommitTierResponse).errorCode === ErrorCode.NONE
}

/** Returns false if the change is not visible when the leadership ends or the deadline passes. It may still happen. */
export async function commitChange(
  ports: CommitPorts,
  tier: LedTier,
  change: TierChange,
  { isLeading, deadlineMs }: { readonly isLeading: () => boolean; readonly deadlineMs: number },
): Promise<boolean> {
  const { scheduler, changes } = ports
  const body = requestFor(ports, tier, change)
  const isOver = (): boolean => !isLeading() || isDecided(tier.state, change)
  let isInFlight = false
  while (!isOver() && scheduler.monotonicMs() < deadlineMs) {
    if (!isInFlight) {
      isInFlight = true
      void send(ports, body).finally(() => (isInFlight = false))
    }
    await changes.until(isOver, scheduler, Math.min(RESEND_MS, deadlineMs - scheduler.monotonicMs()))
  }
  const { state } = tier
  const isOwn = change.manifestAttempt === undefined || change.manifestAttempt === state?.manifestAttempt
  return isOwn && isDecided(state, change)
}

function requestFor({ nodeId }: CommitPorts, { tierId, view }: LedTier, change: TierChange): CommitTierRequest {
  const { topicPartition, leaderEpoch } = view
  return { brokerId: nodeId, tierId, partition: topicPartition.partition, leaderEpoch, ...NO_CHANGE, ...change }
}

function send({ nodeId, controller }: CommitPorts, body: CommitTierRequest): Promise<ControllerReply> {
  return controller.request(nodeRequest(nodeId, { apiKey: ApiKey.CommitTier, apiVersion: 0, body }), REQUEST_TIMEOUT_MS)
}

function isDecided(state: TierPartition | null, change: TierChange): boolean {
  if (state === null) return false
  if (change.manifestVersion !== undefined) return state.manifestVersion >= change.manifestVersion
  return state.startOffset >= (change.startOffset ?? 0) && state.endOffset >= (change.endOffset ?? 0)
}
