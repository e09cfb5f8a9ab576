/** Maps each API key that the active controller handles to its decision function. */
import { expiryTimeMs } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  AlterPlacementRequest,
  AlterUserScramCredentialsRequest,
  BrokerEpoch,
  BrokerHeartbeatRequest,
  BrokerRegistrationRequest,
  DeleteTopicsRequest,
  DescribeQuorumRequest,
  ElectLeadersRequest,
  ListPartitionReassignmentsRequest,
  NodeId,
  ReportReplicaLogsRequest,
  UnregisterControllerRequest,
  UpdateFeaturesRequest,
} from '@kavka/protocol'
import type { AuditTrail } from '../audit/audit-trail.ts'
import { onCluster } from '../metadata/access/api-access.ts'
import type { ApiAccess } from '../metadata/access/api-access.ts'
import { isOfNode, nodeIdOf, permissionsOf } from '../metadata/access/permissions.ts'
import type { Permissions } from '../metadata/access/permissions.ts'
import { decideCreateAcls } from '../metadata/acls/create-acls.ts'
import { decideDeleteAcls } from '../metadata/acls/delete-acls.ts'
import type { StandardAuthorizer } from '../metadata/acls/standard-authorizer.ts'
import type { BrokerSessions } from '../metadata/brokers/broker-sessions.ts'
import { problemOfReaders } from '../metadata/features/readable-parts.ts'
import { describeHold } from '../metadata/reachability.ts'
import type { Reachability } from '../metadata/reachability.ts'
import { decideHeartbeat } from '../metadata/brokers/heartbeat.ts'
import { decideRegisterBroker } from '../metadata/brokers/register-broker.ts'
import { decideRegisterController } from '../metadata/brokers/register-controller.ts'
import { decideUnregisterBroker } from '../metadata/brokers/unregister-broker.ts'
import { decideUnregisterController } from '../metadata/brokers/unregister-controller.ts'
import { decideAlterConfigs, decideIncrementalAlterConfigs } from '../metadata/configs/alter-configs.ts'
import { alterConfigsAccess } from '../metadata/configs/configs-access.ts'
import type { ControllerFeature } from '../metadata/controller-feature.ts'
import type { Decision, DecisionContext } from '../metadata/decision.ts'
import { decided } from '../metadata/decision.ts'
import {
  decideCreateDelegationToken,
  decideExpireDelegationToken,
  decideRenewDelegationToken,
} from '../metadata/delegation-tokens/token-decisions.ts'
import type { TokenContext, TokenKeys } from '../metadata/delegation-tokens/token-decisions.ts'
import { checkVotersRegistered, FORMAT_FEATURE } from '../metadata/features/format-level.ts'
import { decideUpdateFeatures } from '../metadata/features/update-features.ts'
import { decideAlterPartition } from '../metadata/partitions/alter-partition.ts'
import { decideAlterReassignments } from '../metadata/partitions/alter-reassignments.ts'
import { decideAssignReplicasToDirs } from '../metadata/partitions/assign-replicas-to-dirs.ts'
import { decideElectLeaders } from '../metadata/partitions/elect-leaders.ts'
import { listReassignments } from '../metadata/partitions/list-reassignments.ts'
import { decideAlterPlacement, placementAccess } from '../metadata/placement-operations/placement-command.ts'
import { decideAllocateProducerIds } from '../metadata/producer-ids/allocate-producer-ids.ts'
import { decideAlterClientQuotas } from '../metadata/quotas/alter-client-quotas.ts'
import { refusalOfAll } from '../metadata/rejection.ts'
import { decideAlterScramCredentials } from '../metadata/scram/alter-scram-credentials.ts'
import { decideCreatePartitions } from '../metadata/topics/create-partitions.ts'
import { clientCreationRecords } from '../metadata/replication-defaults/wanted-replicas.ts'
import { decideCreateTopics } from '../metadata/topics/create-topics.ts'
import { decideDeleteTopics } from '../metadata/topics/delete-topics.ts'
import { createPartitionsAccess, createTopicsAccess, deleteTopicsAccess } from '../metadata/topics/topics-access.ts'
import type { UncleanRecovery } from '../metadata/unclean-recovery/unclean-recovery.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import type { ControllerRequest } from '../ports.ts'
import type { QuorumState } from '../quorum/driver-contract.ts'
import { decideRemoveVoter, decideVoter } from '../voters/voter-requests.ts'
import { describeQuorum } from './describe-quorum.ts'
import type { Assurance } from './operation.ts'
import { scramKeys } from './scram-keys.ts'
import { decideReserveSchemaIds } from '../metadata/schema-ids/reservation.ts'
import { isDemoted } from '../metadata/degradation-part.ts'

/** What requests need besides the image. */
export interface RequestServices {
  readonly sessions: BrokerSessions
  readonly reachability: Reachability
  /** Called with the brokers that a heartbeat newly reports as reachable. */
  readonly onReachable: (brokers: readonly NodeId[]) => void
  /** The broker has full log directories, or had some at its previous heartbeat. */
  readonly onFullLogDirs?: (brokerId: NodeId) => void
  readonly onHeartbeat?: (heartbeat: BrokerHeartbeatRequest) => void
  readonly recovery: UncleanRecovery
  readonly scheduler: Scheduler
  readonly quorum: { readonly state: QuorumState }
  /** Null if authorization is disabled. */
  readonly authorizer: StandardAuthorizer | null
  readonly audit: Pick<AuditTrail, 'denied'>
  readonly tokenKeys: TokenKeys | null
}

type IncomingRequest = Omit<ControllerRequest, 'clientId' | 'listener'>

/** Removes unauthorized resources from the request and decides the rest. */
type ControllerApi = (
  context: DecisionContext,
  request: IncomingRequest,
  services: RequestServices,
) => Decision<unknown>

type Decide<Request, Response> = (
  context: DecisionContext,
  body: Request,
  version: number,
  services: RequestServices,
) => Decision<Response>

const table: ReadonlyMap<number, ControllerApi> = new Map<number, ControllerApi>([
  [ApiKey.BrokerRegistration, ofNodes(decideRegistrationAndOpenSession)],
  [ApiKey.BrokerHeartbeat, ofNodes(decideHeartbeatOfSession)],
  [ApiKey.ControllerRegistration, ofNodes(decideRegisterController)],
  [ApiKey.AllocateProducerIds, ofNodes(decideAllocateProducerIds)],
  [ApiKey.AlterPartition, ofNodes(decideAlterPartition)],
  [ApiKey.AssignReplicasToDirs, ofNodes(decideAssignReplicasToDirs)],
  [ApiKey.ReportReplicaLogs, ofNodes(decideLogReports)],
  [ApiKey.ReserveSchemaIds, ofNodes(decideReserveSchemaIds)],
  [ApiKey.UnregisterBroker, api(onCluster('Alter'), decideUnregisterBroker)],
  [ApiKey.AlterPartitionReassignments, api(onCluster('Alter'), decideAlterReassignments)],
  [ApiKey.ListPartitionReassignments, api(onCluster('Describe'), decideListReassignments)],
  [ApiKey.ElectLeaders, api(onCluster('Alter'), decideElections)],
  [ApiKey.CreateTopics, withAutoCreation(api(createTopicsAccess, decideCreateTopics))],
  [ApiKey.DeleteTopics, withPinnedTopicIds(api(deleteTopicsAccess, decideDeleteTopicsNow))],
  [ApiKey.CreatePartitions, api(createPartitionsAccess, decideCreatePartitions)],
  [ApiKey.AlterConfigs, api(alterConfigsAccess, decideAlterConfigs)],
  [ApiKey.IncrementalAlterConfigs, api(alterConfigsAccess, decideIncrementalAlterConfigs)],
  [ApiKey.UpdateFeatures, api(onCluster('Alter'), decideFeaturesOfQuorum)],
  [ApiKey.AlterClientQuotas, api(onCluster('AlterConfigs'), decideAlterClientQuotas)],
  [ApiKey.AlterUserScramCredentials, api(onCluster('Alter'), decideAlterScramWithKeys)],
  [ApiKey.CreateDelegationToken, ofTokens(decideCreateDelegationToken)],
  [ApiKey.RenewDelegationToken, ofTokens(decideRenewDelegationToken)],
  [ApiKey.ExpireDelegationToken, ofTokens(decideExpireDelegationToken)],
  [ApiKey.CreateAcls, api(onCluster('Alter'), decideCreateAcls)],
  [ApiKey.DeleteAcls, api(onCluster('Alter'), decideDeleteAcls)],
  [ApiKey.DescribeQuorum, api(onCluster('Describe'), decideDescribeQuorum)],
  [ApiKey.AddRaftVoter, api(onCluster('Alter'), decideVoter)],
  [ApiKey.RemoveRaftVoter, api(onCluster('Alter'), decideRemoveVoter)],
  [ApiKey.UpdateRaftVoter, ofNodes(decideVoter)],
  [ApiKey.UnregisterController, api(onCluster('Alter'), decideUnregisterNonVoter)],
  [ApiKey.AlterPlacement, decidePlacementNow],
  ...optionalFeatures.flatMap((feature) => [...apisOf(feature)]),
])

/** The supported APIs. `QuorumController.handle` returns UNSUPPORTED_VERSION for all others. */
export const controllerApiKeys: readonly number[] = [...table.keys()]

/**
 * Heartbeats are frequent, so they rely on the leader lease. The broker lease is based on heartbeats, and its safety
 * margin is larger than the error of the leader lease. DescribeQuorum only reports this leader's own view.
 */
export function assuranceOf(apiKey: number): Assurance {
  return apiKey === ApiKey.BrokerHeartbeat || apiKey === ApiKey.DescribeQuorum ? 'lease' : 'commit'
}

export function decideRequest(
  context: DecisionContext,
  request: IncomingRequest,
  services: RequestServices,
): Decision<unknown> {
  const decide = table.get(request.apiKey)
  if (decide === undefined) return decided([], { errorCode: ErrorCode.UNSUPPORTED_VERSION })
  const decision = decide(context, request, services)
  const unreadable = problemOfReaders(context.image, decision.records)
  if (unreadable !== null) return decided([], refusalOfAll(request, ErrorCode.UNSUPPORTED_VERSION, unreadable))
  return { tooLarge: () => refusalOfAll(request, ErrorCode.POLICY_VIOLATION), ...decision }
}

/** For requests that only nodes send. No listener accepts them from clients. */
function ofNodes<Request>(decide: Decide<Request, unknown>): ControllerApi {
  return (context, { body, apiVersion }, services) => decide(context, body as Request, apiVersion, services)
}

function decideLogReports(
  context: DecisionContext,
  body: ReportReplicaLogsRequest,
  _version: number,
  { recovery }: RequestServices,
): Decision<unknown> {
  return decided([], { errorCode: recovery.receive(context.image, body) })
}

function decideElections(
  context: DecisionContext,
  body: ElectLeadersRequest,
  _version: number,
  { recovery }: RequestServices,
): Decision<unknown> {
  return decideElectLeaders(context, body, recovery)
}

/** A node sends CreateTopics on its own behalf when it creates a topic automatically. */
function withAutoCreation(decide: ControllerApi): ControllerApi {
  return (context, request, services) => {
    const decision = decide(context, request, services)
    if (!isOfNode(request))
      return { ...decision, records: [...decision.records, ...clientCreationRecords(decision.records)] }
    const added = decision.records
      .filter((record) => record.kind === 'topic')
      .flatMap((topic) => context.rules.flatMap((rule) => rule.recordsAfterAutoCreation?.(context, topic) ?? []))
    return { ...decision, records: [...decision.records, ...added] }
  }
}

/** If the request carries topic IDs, its topic names resolve only to those topics. */
function withPinnedTopicIds(decide: ControllerApi): ControllerApi {
  return (context, request, services) => {
    const { image } = context
    if (request.topicIds === undefined) return decide(context, request, services)
    const targetTopics = request.topicIds.flatMap((id) => image.topics.byId.get(id) ?? [])
    const byName = new Map(targetTopics.map((topic) => [topic.name, topic]))
    return decide({ ...context, image: { ...image, topics: { ...image.topics, byName } } }, request, services)
  }
}

function* apisOf({ nodeApis = {}, clientApis = {} }: ControllerFeature): Iterable<[number, ControllerApi]> {
  for (const [apiKey, decide] of Object.entries(nodeApis)) {
    const ofNode: ControllerApi = (context, request) =>
      decide(context, request.body as never, isOfNode(request) ? nodeIdOf(request) : null)
    yield [Number(apiKey), ofNode]
  }
  for (const [apiKey, decide] of Object.entries(clientApis)) {
    const ofClient: ControllerApi = (context, request, services) => {
      const permissions = services.authorizer && auditedPermissions(services.authorizer, context, request, services)
      return decide(context, request.body as never, permissions)
    }
    yield [Number(apiKey), ofClient]
  }
}

function decideDeleteTopicsNow(
  context: DecisionContext,
  body: DeleteTopicsRequest,
  version: number,
  { scheduler }: RequestServices,
): ReturnType<typeof decideDeleteTopics> {
  return decideDeleteTopics(context, body, version, scheduler.wallMs())
}

/** For delegation token requests. Every user may create its own tokens. */
function ofTokens(decide: (context: TokenContext, body: never) => Decision<unknown>): ControllerApi {
  return (context, request, services) => {
    const { body, apiVersion, principal } = request
    const { authorizer, scheduler, tokenKeys: keys } = services
    const mayCreateFor = (owner: string): boolean => {
      // Without an authorizer, creating tokens for other users is denied, because it would allow impersonation.
      return (
        authorizer !== null &&
        auditedPermissions(authorizer, context, request, services).may('CreateTokens', { type: 'User', name: owner })
      )
    }
    return decide(
      {
        ...context,
        principal,
        apiVersion,
        nowMs: scheduler.wallMs(),
        expiryTimeMs: expiryTimeMs(scheduler),
        keys,
        mayCreateFor,
      },
      body as never,
    )
  }
}

function api<Request, Response>(
  access: ApiAccess<Request, Response>,
  decide: Decide<Request, Response>,
): ControllerApi {
  return (context, request, services) => {
    const { body, apiVersion } = request
    const { authorizer } = services
    if (authorizer === null || isOfNode(request)) return decide(context, body as Request, apiVersion, services)
    const permissions = auditedPermissions(authorizer, context, request, services)
    const admission = access(body as Request, permissions, context.image)
    if (admission.kind === 'refused') return decided([], refusalOfAll(request, admission.errorCode))
    const decision = decide({ ...context, requester: permissions.requester }, admission.request, apiVersion, services)
    return completed(decision, (response) => admission.complete(response))
  }
}

function auditedPermissions(
  authorizer: StandardAuthorizer,
  { image }: DecisionContext,
  request: IncomingRequest,
  { audit }: RequestServices,
): Permissions {
  const { principal, clientHost: host } = request
  return permissionsOf(authorizer, image.acls, { principal, host }, (operation, resource) =>
    audit.denied(request, operation, resource),
  )
}

function completed<Response>(
  decision: Decision<Response>,
  complete: (response: Response) => Response,
): Decision<Response> {
  const { tooLarge } = decision
  return {
    ...decision,
    respond: (offset) => complete(decision.respond(offset)),
    ...(tooLarge === undefined ? {} : { tooLarge: () => complete(tooLarge()) }),
  }
}

function decidePlacementNow(
  context: DecisionContext,
  request: IncomingRequest,
  services: RequestServices,
): Decision<unknown> {
  const node = isOfNode(request) ? nodeIdOf(request) : null
  const decide = api<AlterPlacementRequest, unknown>(placementAccess, (_, body) =>
    decideAlterPlacement({ ...context, nowMs: services.scheduler.wallMs() }, body, node),
  )
  return decide(context, request, services)
}

function decideListReassignments(
  { image }: DecisionContext,
  body: ListPartitionReassignmentsRequest,
): Decision<unknown> {
  return decided([], listReassignments(image, body))
}

function decideDescribeQuorum(
  { image }: DecisionContext,
  body: DescribeQuorumRequest,
  version: number,
  { quorum }: RequestServices,
): Decision<unknown> {
  return decided([], describeQuorum(body, version, quorum.state, image))
}

function decideUnregisterNonVoter(
  context: DecisionContext,
  body: UnregisterControllerRequest,
  _version: number,
  { quorum }: RequestServices,
): Decision<unknown> {
  return decideUnregisterController(context, body, quorum.state.voterIds)
}

function decideFeaturesOfQuorum(
  context: DecisionContext,
  body: UpdateFeaturesRequest,
  version: number,
  services: RequestServices,
): Decision<unknown> {
  const decision = decideUpdateFeatures(context, body, version)
  const finalizes = decision.records.some((one) => one.kind === 'feature-level' && one.name === FORMAT_FEATURE.name)
  const error = finalizes ? checkVotersRegistered(context.image, services.quorum.state.voterIds) : null
  return error === null ? decision : decided([], { ...error, results: [] })
}

function decideAlterScramWithKeys(context: DecisionContext, body: AlterUserScramCredentialsRequest): Decision<unknown> {
  return decideAlterScramCredentials(context, body, scramKeys)
}

function decideRegistrationAndOpenSession(
  context: DecisionContext,
  body: BrokerRegistrationRequest,
  _version: number,
  { sessions, scheduler }: RequestServices,
): Decision<unknown> {
  const decision = decideRegisterBroker(context, body, sessions, scheduler.monotonicMs())
  if (decision.records.length === 0) return decision
  return {
    ...decision,
    respond: (offset) => {
      const response = decision.respond(offset)
      sessions.registered(body.brokerId as NodeId, response.brokerEpoch as BrokerEpoch, scheduler.monotonicMs())
      return response
    },
  }
}

function decideHeartbeatOfSession(
  context: DecisionContext,
  body: BrokerHeartbeatRequest,
  _version: number,
  { sessions, reachability, onReachable, onFullLogDirs, onHeartbeat, scheduler }: RequestServices,
): Decision<unknown> {
  const { brokerEpoch } = body
  const brokerId = body.brokerId as NodeId
  const broker = context.image.brokers.get(brokerId)
  const isCurrent = broker !== undefined && broker.epoch === brokerEpoch
  if (isCurrent) sessions.heartbeat(brokerId, broker.epoch, body.currentMetadataOffset, scheduler.monotonicMs())
  const isOrWasFull = isCurrent && body.fullLogDirs.length + sessions.fullLogDirs(brokerId).length > 0
  if (isCurrent) sessions.reportedDisks(brokerId, body)
  onHeartbeat?.(body)
  const reached = isCurrent ? reachability.report(brokerId, body.peers ?? null) : []
  // A broker that sends no report does not read the hold either.
  const hold = isCurrent && body.peers ? reachability.holdOnAnyPartition(context.image, brokerId) : null
  const duplicateIds = sessions.duplicates.ids(scheduler.monotonicMs())
  const { next, ...decision } = decideHeartbeat(context, body, sessions)
  if (broker?.fenced === false && (next === 'fenced' || next === 'may-stop')) sessions.fencing(brokerId)
  return {
    ...decision,
    respond: (offset) => {
      const moved = decision.records.length > 0 || sessions.controlledShutdownOffset(brokerId, brokerEpoch) === null
      if (next === 'controlled-shutdown' && moved) sessions.shutdownRecordsAt(brokerId, brokerEpoch, offset)
      // The next incarnation may register immediately.
      if (next === 'may-stop') sessions.ended(brokerId, brokerEpoch)
      if (reached.length > 0) onReachable(reached)
      if (isOrWasFull) onFullLogDirs?.(brokerId)
      return {
        ...decision.respond(offset),
        ...(hold !== null && { leadershipHold: describeHold(hold, brokerId) }),
        ...(isDemoted(context.image, brokerId) && { demotedOffset: offset }),
        ...(duplicateIds.length > 0 && { duplicateIds }),
      }
    },
  }
}
