/**
 * BrokerHeartbeat (63): session renewal, unfencing and controlled shutdown. A broker is unfenced once it has replayed
 * both its registration and its fencing. Kafka requires only the registration, so it can unfence a broker that still
 * acts as the leader of partitions that have moved.
 *
 *   fenced ──caught up──▶ active ──wants to shut down──▶ controlled-shutdown ──leads nothing,──▶ may-stop
 *     ▲                     │                                      all active brokers know it     (fenced)
 *     └────wants fencing────┘
 */
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse, Encodable, NodeId } from '@kavka/protocol'
import { ErrorCode } from '@kavka/protocol'
import type { Decision, DecisionContext } from '../decision.ts'
import { decided, decidedInParts } from '../decision.ts'
import { replayBatch } from '../delta.ts'
import type { BrokerRegistration } from '../image.ts'
import type { MetadataRecord } from '../records.ts'
import { brokerChange } from '../records.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import {
  CHANGES_PER_SHUTDOWN_STEP_MAX,
  continueControlledShutdown,
  fenceBroker,
  loseDirectory,
  unfenceBroker,
} from './broker-transitions.ts'

type Response = Encodable<BrokerHeartbeatResponse>
export type BrokerState = 'fenced' | 'active' | 'controlled-shutdown' | 'may-stop'

/** `sessions` must already include this heartbeat. */
export function decideHeartbeat(
  context: DecisionContext,
  request: BrokerHeartbeatRequest,
  sessions: BrokerSessions,
): Decision<Response> & { readonly next: BrokerState | null } {
  const broker = context.image.brokers.get(request.brokerId as NodeId)
  if (broker === undefined) return { ...decided([], { errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED }), next: null }
  if (broker.epoch !== request.brokerEpoch)
    return { ...decided([], { errorCode: ErrorCode.STALE_BROKER_EPOCH }), next: null }
  const next = nextState(context, broker, request, sessions)
  const response: Response = {
    errorCode: ErrorCode.NONE,
    isCaughtUp: isCaughtUp(broker, request, sessions),
    isFenced: next === 'fenced' || next === 'may-stop',
    shouldShutDown: next === 'may-stop',
  }
  const ofBroker = recordsFor(context, broker, next)
  const records = [...cordonChange(broker, request), ...ofBroker, ...offlineDirectories(context, ofBroker, request)]
  return { ...decidedInParts(records, response), next }
}

/** A broker knows its dynamic settings only after it has replayed its own registration. */
function cordonChange(broker: BrokerRegistration, request: BrokerHeartbeatRequest): readonly MetadataRecord[] {
  const { cordonedLogDirs: reported, currentMetadataOffset } = request
  if (reported === null || currentMetadataOffset < broker.epoch) return []
  const cordonedLogDirs = broker.logDirs.filter((id) => reported.includes(id))
  const isSame = cordonedLogDirs.join(',') === broker.cordonedLogDirs.join(',')
  return isSame ? [] : [brokerChange(broker, { cordonedLogDirs })]
}

/**
 * Handles log directories that have failed since the registration (KIP-858). It uses the image in which the broker's
 * own state change is already applied.
 */
function offlineDirectories(
  context: DecisionContext,
  ofBroker: readonly MetadataRecord[],
  { brokerId, offlineLogDirs }: BrokerHeartbeatRequest,
): readonly MetadataRecord[] {
  const { logDirs } = context.image.brokers.get(brokerId as NodeId)!
  const failed = logDirs.filter((id) => offlineLogDirs.includes(id))
  if (failed.length === 0 || failed.length === logDirs.length) return []
  const { offset, epoch } = context.image
  const image = replayBatch(context.image, ofBroker, offset, epoch)
  const broker = image.brokers.get(brokerId as NodeId)!
  const online = logDirs.filter((id) => !failed.includes(id))
  return [
    ...failed.flatMap((directory) => loseDirectory({ ...context, image }, broker, directory)),
    brokerChange(broker, { logDirs: online }),
  ]
}

/** A broker with no online log directory is about to stop. */
function hasNoDirectory({ logDirs }: BrokerRegistration, { offlineLogDirs }: BrokerHeartbeatRequest): boolean {
  return logDirs.length > 0 && logDirs.every((id) => offlineLogDirs.includes(id))
}

function isCaughtUp(
  { id, epoch, fenced }: BrokerRegistration,
  { currentMetadataOffset }: BrokerHeartbeatRequest,
  sessions: BrokerSessions,
): boolean {
  return currentMetadataOffset >= epoch && (!fenced || currentMetadataOffset >= sessions.fencedAt(id))
}

function nextState(
  context: DecisionContext,
  broker: BrokerRegistration,
  request: BrokerHeartbeatRequest,
  sessions: BrokerSessions,
): BrokerState {
  const { wantShutDown } = request
  const wantFence = request.wantFence || hasNoDirectory(broker, request)
  if (broker.fenced) {
    if (wantShutDown) return 'may-stop'
    return !wantFence && isCaughtUp(broker, request, sessions) ? 'active' : 'fenced'
  }
  if (broker.inControlledShutdown) return mayStop(context, broker, sessions) ? 'may-stop' : 'controlled-shutdown'
  if (wantFence) return wantShutDown ? 'may-stop' : 'fenced'
  if (!wantShutDown) return 'active'
  return hasHandedOver(context, broker) ? 'may-stop' : 'controlled-shutdown'
}

/** Active brokers must know the new leaders before this broker stops, so that they can redirect clients. */
function mayStop(context: DecisionContext, broker: BrokerRegistration, sessions: BrokerSessions): boolean {
  const movedAt = sessions.controlledShutdownOffset(broker.id, broker.epoch)
  if (!hasHandedOver(context, broker) || movedAt === null) return false
  return sessions.lowestActiveOffset(context.image) >= movedAt
}

/** Whether the broker leads nothing, and its fencing can remove it from the remaining ISRs in one step. */
function hasHandedOver(context: DecisionContext, broker: BrokerRegistration): boolean {
  if (context.image.index.leaderCounts.has(broker.id)) return false
  return continueControlledShutdown(context, broker).length < CHANGES_PER_SHUTDOWN_STEP_MAX
}

function recordsFor(
  context: DecisionContext,
  broker: BrokerRegistration,
  next: BrokerState,
): readonly MetadataRecord[] {
  switch (next) {
    case 'active':
      return broker.fenced ? unfenceBroker(context, broker) : []
    case 'controlled-shutdown':
      return continueControlledShutdown(context, broker)
    case 'fenced':
    case 'may-stop':
      return broker.fenced ? [] : fenceBroker(context, broker)
  }
}
