/** Turns requests into operations of the active controller, and responds once their records are committed. */
import type { Signal } from '@kavka/kernel'
import { ApiKey, errorCodesIn, fromLegacyForm } from '@kavka/protocol'
import type { BrokerHeartbeatRequest, ElectLeadersRequest, NodeId } from '@kavka/protocol'
import { changedThings } from '../audit/changed-things.ts'
import { isOfNode, servesClients } from '../metadata/access/permissions.ts'
import { partitionsIn } from '../metadata/partition-index.ts'
import { afterHandovers, UNCLEAN } from '../metadata/partitions/elect-leaders.ts'
import { HANDOVER_MS_MAX } from '../metadata/partitions/handover.ts'
import { GRACE_MS } from '../metadata/unclean-recovery/choose-leader.ts'
import type { ControllerReply, ControllerRequest } from '../ports.ts'
import type { VoterChanges } from '../voters/voter-changes.ts'
import { runVoterStep } from '../voters/voter-requests.ts'
import type { LeaderElections } from './leader-elections.ts'
import { MetadataLimit } from './metadata-limit.ts'
import type { Operation } from './operation.ts'
import type { OperationQueue } from './operation-queue.ts'
import type { RequestServices } from './request-operations.ts'
import type { MutationQuotas } from './mutation-quotas.ts'
import { assuranceOf, decideRequest } from './request-operations.ts'
import { causeOfRequest } from './metadata-events.ts'
import { UpgradeGuard } from './upgrade-guard.ts'
import type { QuorumControllerDependencies } from './controller-dependencies.ts'

/** A commit takes milliseconds. If it takes longer than this, the other voters are probably down. */
const HAND_OVER_MS_MAX = 500
/** Propagating a commit takes one round trip. This limit keeps a stalled node from delaying all responses. */
const KNOWN_EVERYWHERE_MS_MAX = 250

/** The responses to these requests tell the caller that leaderships have moved. */
const MOVES_LEADERS: ReadonlySet<number> = new Set([
  ApiKey.ElectLeaders,
  ApiKey.AlterPlacement,
  ApiKey.AlterPartitionReassignments,
])

export interface RequestHandlerDependencies extends QuorumControllerDependencies {
  readonly services: RequestServices
  readonly mutations: MutationQuotas
  readonly elections: LeaderElections
  /** Notified when an operation ends. */
  readonly operationEnds: Signal
  /** Null unless this controller is active. */
  active(): { readonly queue: OperationQueue; readonly voters: VoterChanges } | null
  isUnconfirmed(brokerId: NodeId): boolean
  run(operation: Operation): void
}

export class RequestHandler {
  /** While this is true, new requests receive `not-controller`. */
  isHandingOver = false
  readonly #nodeId: NodeId
  readonly #deps: RequestHandlerDependencies
  readonly #limit: MetadataLimit
  readonly #upgradeGuard: UpgradeGuard
  /** Committed requests whose responses wait for the commit to reach all nodes. */
  #spreadingCount = 0

  constructor(nodeId: NodeId, dependencies: RequestHandlerDependencies) {
    this.#nodeId = nodeId
    this.#deps = dependencies
    this.#limit = new MetadataLimit(dependencies.scheduler)
    this.#upgradeGuard = new UpgradeGuard(nodeId, dependencies)
  }

  /**
   * Prepares for shutdown. New requests receive `not-controller`, so that they are retried on the next controller.
   * Pending requests are allowed to finish, because aborting them would leave their outcome unknown. Resolves when they
   * have completed, or after 500 ms. The handover state ends when the leadership ends.
   */
  async handOver(): Promise<void> {
    const { scheduler } = this.#deps
    this.isHandingOver = true
    const isIdle = (): boolean => (this.#deps.active()?.queue.unansweredCount ?? 0) + this.#spreadingCount === 0
    await this.#deps.operationEnds.until(isIdle, scheduler, HAND_OVER_MS_MAX)
  }

  handle(request: ControllerRequest): Promise<ControllerReply> {
    const extension = fromLegacyForm(request.apiKey, request.body as object, isOfNode(request))
    if (extension !== null)
      return this.handle({ ...request, apiKey: extension.apiKey, apiVersion: 0, body: extension.body }).then((reply) =>
        reply.kind === 'answered' ? { ...reply, body: extension.convertResponse(reply.body as object) } : reply,
      )
    const isUnclean =
      request.apiKey === ApiKey.ElectLeaders && (request.body as ElectLeadersRequest).electionType === UNCLEAN
    if (isUnclean && this.#deps.elections.awaitsReports()) return this.#handleAfterReports(request)
    const reply = this.#handleNow(request)
    // These elections are queued behind the request, so that they are committed together with it.
    if (request.apiKey === ApiKey.AssignReplicasToDirs || request.apiKey === ApiKey.ReportReplicaLogs)
      this.#deps.elections.recover()
    if (request.apiKey === ApiKey.BrokerHeartbeat) {
      const brokerId = (request.body as BrokerHeartbeatRequest).brokerId as NodeId
      if (this.#deps.isUnconfirmed(brokerId)) this.#deps.elections.electOverdue()
      if (this.#deps.active()?.queue.speculativeImage.brokers.get(brokerId)?.fenced === true)
        this.#deps.elections.recover()
    }
    return reply
  }

  /** The reports of a partition that has just lost its leader are still in flight. */
  async #handleAfterReports(request: ControllerRequest): Promise<ControllerReply> {
    await this.#deps.operationEnds.until(() => !this.#deps.elections.awaitsReports(), this.#deps.scheduler, GRACE_MS)
    return this.#handleNow(request)
  }

  #handleNow(request: ControllerRequest): Promise<ControllerReply> {
    const active = this.#deps.active()
    if (
      active === null ||
      this.isHandingOver ||
      this.#isOfFormerLeadership(request) ||
      !this.#upgradeGuard.admits(request)
    )
      return Promise.resolve(this.#notController())
    let changed: readonly string[] = []
    let awaitsHandovers = false
    const isForClients = servesClients(request)
    return new Promise((resolve) => {
      this.#deps.run({
        cause: causeOfRequest(request.apiKey),
        assurance: assuranceOf(request.apiKey),
        isFor: isForClients ? 'clients' : 'cluster',
        decide: (context) => {
          const decision = this.#deps.mutations.govern(context, request, () =>
            this.#limit.admit(context, request, decideRequest(context, request, this.#deps.services)),
          )
          changed = isOfNode(request) ? [] : changedThings(decision.records, context.image)
          // A repeated election finds its handovers pending, and has no records.
          awaitsHandovers =
            isPreferredElection(request) ||
            (MOVES_LEADERS.has(request.apiKey) && decision.records.some((record) => 'handover' in record))
          return decision
        },
        completed: (body) => {
          this.#deps.audit.changed(request, changed)
          this.#deps.audit.answered(request, () => request, errorCodesIn(body as object))
          const answer = (reply: ControllerReply): void => {
            if (isForClients) void this.#knownEverywhere().then(() => resolve(reply))
            else resolve(reply)
          }
          const step = runVoterStep(request, body, active.voters, this.#deps)
          if (step !== null) void step.then(answer)
          else if (awaitsHandovers) void this.#afterHandovers(request, body).then(answer)
          else answer({ kind: 'answered', body })
        },
        dropped: (fate) => {
          if (fate === 'unknown') this.#deps.audit.perhapsChanged(request, changed)
          resolve(fate === 'unknown' ? { kind: 'unreachable' } : this.#notController())
        },
      })
    })
  }

  /** Waits for the handovers that are pending now. After a failover, the next controller completes them. */
  async #afterHandovers(request: ControllerRequest, body: unknown): Promise<ControllerReply> {
    const { loader, operationEnds, scheduler } = this.#deps
    const pending = [...partitionsIn(loader.image, loader.image.index.handingOver)]
    const haveEnded = (): boolean =>
      this.#deps.active() === null ||
      pending.every(
        ({ topic, registration }) =>
          loader.image.topics.byId.get(topic.id)?.partitions[registration.partition]?.handover === undefined,
      )
    await operationEnds.until(haveEnded, scheduler, 2 * HANDOVER_MS_MAX)
    return { kind: 'answered', body: isPreferredElection(request) ? afterHandovers(loader.image, body as never) : body }
  }

  /** Whether the request was sent in an earlier epoch. In that case, the sender has already retried or given up. */
  #isOfFormerLeadership({ leaderEpoch }: ControllerRequest): boolean {
    return leaderEpoch !== undefined && leaderEpoch < this.#deps.quorum.role.epoch
  }

  /** Delays a response until the committed state has reached every node that the client may contact next. */
  async #knownEverywhere(): Promise<void> {
    this.#spreadingCount++
    await this.#deps.quorum.knownEverywhere(KNOWN_EVERYWHERE_MS_MAX)
    this.#spreadingCount--
    this.#deps.operationEnds.notify()
  }

  /** If this node leads the quorum but is not active yet, the response names no leader, and the caller waits. */
  #notController(): ControllerReply {
    const { leaderId } = this.#deps.quorum.role
    return { kind: 'not-controller', leaderId: leaderId === this.#nodeId ? null : leaderId }
  }
}

function isPreferredElection({ apiKey, body }: ControllerRequest): boolean {
  return apiKey === ApiKey.ElectLeaders && (body as ElectLeadersRequest).electionType !== UNCLEAN
}
