/**
 * BrokerRegistration (62). The broker starts fenced, and its epoch is the offset of its registration record.
 *
 * - A wrong cluster ID returns INCONSISTENT_CLUSTER_ID.
 * - If a live incarnation has the same ID, the request returns DUPLICATE_BROKER_REGISTRATION. An incarnation in
 *   controlled shutdown does not count as live. An incarnation without a liveness stream does not count as live either
 *   if the new process has bound the same addresses.
 * - The same error protects the ID of a stopped broker from a process of another host that derives the same ID.
 * - A retry by the same incarnation keeps its epoch and fencing state.
 * - v3+ carries the epoch of the last clean shutdown. Any other epoch means an unclean shutdown (KIP-966). The shutdown
 *   also counts as unclean if the previous registration was removed.
 */
import type {
  BrokerEpoch,
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
  Encodable,
  NodeId,
} from '@kavka/protocol'
import { ErrorCode, splitLegacyHost } from '@kavka/protocol'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import { apiError, decided } from '../decision.ts'
import type { BrokerRegistration, Endpoint } from '../image.ts'
import { checkNotOutdated } from '../features/outdated-nodes.ts'
import { checkReadableParts } from '../features/readable-parts.ts'
import { modeRecord } from '../placement-part.ts'
import type { MetadataRecord, RegisterBrokerRecord } from '../records.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import { excludeAfterUncleanStop, fenceBroker } from './broker-transitions.ts'
import { checkFeatures, checkLogDirs, endpointsOf, featuresOf } from './registration-checks.ts'

type Response = Encodable<BrokerRegistrationResponse>

export function decideRegisterBroker(
  context: DecisionContext,
  request: BrokerRegistrationRequest,
  sessions: BrokerSessions,
  nowMs: number,
): Decision<Response> {
  const brokerId = request.brokerId as NodeId
  const endpoints = endpointsOf(request.listeners)
  if (endpoints === null || brokerId < 0) return refused(apiError(ErrorCode.INVALID_REQUEST))
  const error = checkRegistration(context, request)
  if (error !== null) return refused(error)
  // A decommissioned broker's ID may be used again, but only with new disks.
  const former = context.image.placement.modes.get(brokerId)
  if (former?.logDirs.some((id) => request.logDirs.includes(id)) === true)
    return refused(apiError(ErrorCode.POLICY_VIOLATION))
  const reuse = former?.mode === 'decommissioned' ? [modeRecord(brokerId, null)] : []
  const existing = context.image.brokers.get(brokerId)
  const again = existing?.incarnationId === request.incarnationId ? existing : undefined
  if (existing !== undefined && again === undefined && isOccupied(existing, endpoints, sessions, nowMs)) {
    sessions.duplicates.rejected(brokerId, nowMs)
    return refused(apiError(ErrorCode.DUPLICATE_BROKER_REGISTRATION))
  }
  if (existing !== undefined && isOfAnotherHost(existing, request))
    return refused(apiError(ErrorCode.DUPLICATE_BROKER_REGISTRATION))
  // The cordons last until the new incarnation has loaded its dynamic settings and reports them.
  const cordonedLogDirs = existing?.cordonedLogDirs.filter((id) => request.logDirs.includes(id)) ?? []
  const cleanUp = again === undefined ? endPreviousIncarnation(context, existing, request) : []
  return {
    records: [...reuse, ...cleanUp, { ...registrationOf(request, endpoints, again), cordonedLogDirs }],
    atomicity: 'any-prefix',
    respond: (offset) => ({ errorCode: ErrorCode.NONE, brokerEpoch: again?.epoch ?? (offset as BrokerEpoch) }),
  }
}

function checkRegistration({ image, settings }: DecisionContext, request: BrokerRegistrationRequest): ApiError | null {
  const { clusterId, features, logDirs } = request
  if (clusterId !== settings.clusterId) {
    return apiError(
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `Expected cluster id ${settings.clusterId}, but got ${clusterId}`,
    )
  }
  return (
    checkFeatures(image.features, featuresOf(features)) ??
    checkNotOutdated(image, request.brokerId as NodeId, featuresOf(features)) ??
    checkReadableParts(image, featuresOf(features)) ??
    checkLogDirs(request.brokerId as NodeId, logDirs, image.brokers.values())
  )
}

/** `again` is the existing registration if the same incarnation is retrying. */
function registrationOf(
  request: BrokerRegistrationRequest,
  endpoints: readonly Endpoint[],
  again: BrokerRegistration | undefined,
): Omit<RegisterBrokerRecord, 'cordonedLogDirs'> {
  return {
    kind: 'register-broker',
    brokerId: request.brokerId as NodeId,
    brokerEpoch: again?.epoch ?? 'offset-of-batch',
    incarnationId: request.incarnationId,
    endpoints,
    rack: request.rack,
    ...hostAndFeaturesOf(request),
    logDirs: request.logDirs,
    fenced: again?.fenced ?? true,
    inControlledShutdown: again?.inControlledShutdown ?? false,
  }
}

function hostAndFeaturesOf({
  hostId,
  features,
}: BrokerRegistrationRequest): Pick<RegisterBrokerRecord, 'hostId' | 'features'> {
  return { ...splitLegacyHost(featuresOf(features)), ...(hostId >= 0 ? { hostId } : {}) }
}

function refused({ errorCode }: ApiError): Decision<Response> {
  return decided([], { errorCode, brokerEpoch: -1 })
}

function isOccupied(
  existing: BrokerRegistration,
  endpoints: readonly Endpoint[],
  sessions: BrokerSessions,
  nowMs: number,
): boolean {
  if (existing.inControlledShutdown || !sessions.isLive(existing.id, existing.epoch, nowMs)) return false
  const tookOver = !sessions.hasStream(existing.id, existing.epoch) && sameAddresses(existing.endpoints, endpoints)
  return !tookOver
}

/** A broker that keeps one of its directories may change its host. */
function isOfAnotherHost(
  { id, hostId = id, logDirs }: BrokerRegistration,
  request: BrokerRegistrationRequest,
): boolean {
  const isSameHost = hostId === (hostAndFeaturesOf(request).hostId ?? id)
  return !isSameHost && !logDirs.some((directory) => request.logDirs.includes(directory))
}

function sameAddresses(one: readonly Endpoint[], other: readonly Endpoint[]): boolean {
  const keysOf = (endpoints: readonly Endpoint[]) =>
    new Set(endpoints.map(({ listener, host, port }) => `${listener} ${host} ${port}`))
  return keysOf(one).symmetricDifference(keysOf(other)).size === 0
}

function endPreviousIncarnation(
  context: DecisionContext,
  existing: BrokerRegistration | undefined,
  request: BrokerRegistrationRequest,
): MetadataRecord[] {
  const unclean = request.previousBrokerEpoch !== existing?.epoch
  // The registration record that follows fences the broker, so only the partitions need changes.
  if (unclean) return excludeAfterUncleanStop(context, request.brokerId as NodeId)
  return existing === undefined ? [] : fenceBroker(context, existing)
}
