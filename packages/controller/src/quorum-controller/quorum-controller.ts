/**
 * The metadata controller of one node. It is a standby while another node leads the quorum. It becomes the active
 * controller once this node leads and has replayed all earlier entries. Only the active controller changes metadata.
 */
import { logEvent, Signal } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { ApiKey, errorCodesIn, fromLegacyForm } from '@kavka/protocol'
import type { BrokerHeartbeatRequest, ElectLeadersRequest, NodeId } from '@kavka/protocol'
import type { SilenceEvidence } from '../liveness/evidence.ts'
import type { ReplayObserver } from '../loader/metadata-loader.ts'
import { changedThings } from '../audit/changed-things.ts'
import { authorizerOf, isOfNode, servesClients } from '../metadata/access/permissions.ts'
import { BrokerSessions } from '../metadata/brokers/broker-sessions.ts'
import { Reachability } from '../metadata/reachability.ts'
import { UNCLEAN_LEADER_ELECTION } from '../metadata/effective-configs.ts'
import type { ControllerSettings } from '../metadata/decision.ts'
import { KRAFT_VERSION } from '../metadata/features/supported-features.ts'
import type { BrokerRegistration } from '../metadata/image.ts'
import { logIdOf } from '../metadata/log-id.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import { UNCLEAN } from '../metadata/partitions/elect-leaders.ts'
import { avoidedLeaders } from '../metadata/partitions/maintenance.ts'
import type { BrokerChangeRecord, MetadataRecord } from '../metadata/records.ts'
import { GRACE_MS } from '../metadata/unclean-recovery/choose-leader.ts'
import { UncleanRecovery } from '../metadata/unclean-recovery/unclean-recovery.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import { sendConverted } from '../extension-requests.ts'
import type { ControllerReply, ControllerRequest, ControllerService } from '../ports.ts'
import type { RoleState } from '../raft/ready.ts'
import { VoterChanges } from '../voters/voter-changes.ts'
import { runVoterStep } from '../voters/voter-requests.ts'
import { BrokerWatch } from './broker-watch.ts'
import {
  bootstrapDuty,
  dynamicQuorumDuty,
  fenceDuty,
  maintenanceElectionDuty,
  overdueElectionDuty,
  preferredElectionDuty,
  silenceDuty,
  topicDuties,
  uncleanRecoveryDuty,
} from './duties.ts'
import { LeadershipHandback } from './leadership-handback.ts'
import type { ControllerMetricsView } from './metrics-view.ts'
import { metricsView, newCounters } from './metrics-view.ts'
import type { Operation } from './operation.ts'
import { OperationQueue } from './operation-queue.ts'
import { startPeriodicDuties } from './periodic-duties.ts'
import type { RequestServices } from './request-operations.ts'
import { MutationQuotas } from './mutation-quotas.ts'
import { tokenKeysOf } from './token-keys.ts'
import { assuranceOf, decideRequest } from './request-operations.ts'
import { causeOfRequest, metadataEvents } from './metadata-events.ts'
import { DegradationWatch } from './degradation-watch.ts'
import type { QuorumControllerDependencies } from './controller-dependencies.ts'

/** A commit takes milliseconds. If it takes longer than this, the other voters are probably down. */
const HAND_OVER_MS_MAX = 500
/** Propagating a commit takes one round trip. This limit keeps a stalled node from delaying all responses. */
const KNOWN_EVERYWHERE_MS_MAX = 250

const PROCESS_GONE = {
  reason: 'connection-refused',
  description: 'its connection closed and its port refuses connections',
}

type Activity =
  | { readonly kind: 'standby' }
  /** Leads the quorum but has not yet replayed all earlier entries. */
  | { readonly kind: 'catching-up'; readonly role: RoleState }
  | {
      readonly kind: 'active'
      readonly queue: OperationQueue
      readonly voters: VoterChanges
      readonly degradation: DegradationWatch
      readonly timers: readonly TimerHandle[]
    }

export class QuorumController implements ControllerService, ReplayObserver {
  readonly metrics: ControllerMetricsView
  readonly mutations: MutationQuotas
  readonly #settings: ControllerSettings
  readonly #deps: QuorumControllerDependencies
  readonly #sessions: BrokerSessions
  readonly #reachability = new Reachability()
  readonly #recovery: UncleanRecovery
  readonly #watch: BrokerWatch
  readonly #handback: LeadershipHandback
  readonly #services: RequestServices
  readonly #counters = newCounters()
  #activity: Activity = { kind: 'standby' }
  #isHandingOver = false
  /** Committed requests whose responses wait for the commit to reach all nodes. */
  #spreadingCount = 0
  /** Notified when an operation ends. */
  readonly #operationEnds = new Signal()

  constructor(settings: ControllerSettings, dependencies: QuorumControllerDependencies) {
    const { config } = settings
    const { loader, scheduler, quorum, probe, log, audit } = dependencies
    this.#settings = settings
    this.#deps = dependencies
    this.#sessions = new BrokerSessions({ sessionTimeoutMs: config.brokerSessionTimeoutMs })
    this.#recovery = new UncleanRecovery({ nowMs: () => scheduler.monotonicMs(), log: (event) => logEvent(log, event) })
    this.#services = {
      sessions: this.#sessions,
      reachability: this.#reachability,
      onReachable: (brokers) => this.#onReachable(brokers),
      onHeartbeat: (heartbeat) => {
        if (this.#activity.kind === 'active') this.#activity.degradation.heartbeat(heartbeat)
      },
      recovery: this.#recovery,
      scheduler: dependencies.calendar ?? scheduler,
      quorum,
      authorizer: authorizerOf(config),
      audit,
      tokenKeys: tokenKeysOf(config),
    }
    const windows = {
      windowsMax: config.controllerQuotaWindowNum,
      windowMs: config.controllerQuotaWindowSizeSeconds * 1_000,
    }
    this.mutations = new MutationQuotas(windows, { clock: scheduler })
    this.#handback = new LeadershipHandback(settings, {
      scheduler,
      elect: (brokers) => this.#electPreferred((brokerId) => brokers.has(brokerId)),
    })
    this.#watch = new BrokerWatch(config, {
      sessions: this.#sessions,
      probe,
      scheduler,
      log,
      image: () => this.#queue()?.speculativeImage ?? null,
      onDead: (brokerId, brokerEpoch) => this.#run(fenceDuty(brokerId, brokerEpoch, this.#sessions, PROCESS_GONE)),
    })
    this.metrics = metricsView({
      image: () => loader.image,
      counters: this.#counters,
      isActive: () => this.isActive,
      pending: () => this.#queue()?.pendingCount ?? 0,
      publisherErrors: () => loader.publisherErrors,
    })
    loader.observe(this)
  }

  get isActive(): boolean {
    return this.#activity.kind === 'active'
  }

  /**
   * Prepares for shutdown. New requests receive `not-controller`, so that they are retried on the next controller.
   * Pending requests are allowed to finish, because aborting them would leave their outcome unknown. Resolves when they
   * have completed, or after 500 ms. The handover state ends when the leadership ends.
   */
  async handOver(): Promise<void> {
    const { scheduler } = this.#deps
    this.#isHandingOver = true
    const isIdle = (): boolean => (this.#queue()?.unansweredCount ?? 0) + this.#spreadingCount === 0
    await this.#operationEnds.until(isIdle, scheduler, HAND_OVER_MS_MAX)
  }

  handle(request: ControllerRequest): Promise<ControllerReply> {
    const extension = fromLegacyForm(request.apiKey, request.body as object, isOfNode(request))
    if (extension !== null) return sendConverted(request, extension, (converted) => this.handle(converted))
    const isUnclean =
      request.apiKey === ApiKey.ElectLeaders && (request.body as ElectLeadersRequest).electionType === UNCLEAN
    if (isUnclean && this.#awaitsReports()) return this.#handleAfterReports(request)
    const reply = this.#handleNow(request)
    // These elections are queued behind the request, so that they are committed together with it.
    if (request.apiKey === ApiKey.AssignReplicasToDirs || request.apiKey === ApiKey.ReportReplicaLogs) this.#recover()
    if (request.apiKey === ApiKey.BrokerHeartbeat) {
      const brokerId = (request.body as BrokerHeartbeatRequest).brokerId as NodeId
      if (this.#isUnconfirmed(brokerId)) this.#electOverdue()
      if (this.#queue()?.speculativeImage.brokers.get(brokerId)?.fenced === true) this.#recover()
    }
    return reply
  }

  /** The reports of a partition that has just lost its leader are still in flight. */
  async #handleAfterReports(request: ControllerRequest): Promise<ControllerReply> {
    await this.#operationEnds.until(() => !this.#awaitsReports(), this.#deps.scheduler, GRACE_MS)
    return this.#handleNow(request)
  }

  #awaitsReports(): boolean {
    const image = this.#queue()?.speculativeImage
    const context = { settings: this.#settings, random: this.#deps.random, rules: optionalFeatures }
    return image !== undefined && this.#recovery.awaitsReports({ ...context, image })
  }

  #isUnconfirmed(brokerId: NodeId): boolean {
    const broker = this.#queue()?.speculativeImage.brokers.get(brokerId)
    return broker !== undefined && this.#sessions.lastHeartbeatMs(brokerId, broker.epoch) === -Infinity
  }

  #handleNow(request: ControllerRequest): Promise<ControllerReply> {
    const activity = this.#activity
    if (activity.kind !== 'active' || this.#isHandingOver || this.#isOfFormerLeadership(request))
      return Promise.resolve(this.#notController())
    let changed: readonly string[] = []
    const isForClients = servesClients(request)
    return new Promise((resolve) => {
      this.#run({
        cause: causeOfRequest(request.apiKey),
        assurance: assuranceOf(request.apiKey),
        isFor: isForClients ? 'clients' : 'cluster',
        decide: (context) => {
          const decision = this.mutations.govern(context, request, () =>
            decideRequest(context, request, this.#services),
          )
          changed = isOfNode(request) ? [] : changedThings(decision.records, context.image)
          return decision
        },
        completed: (body) => {
          this.#deps.audit.changed(request, changed)
          this.#deps.audit.answered(request, () => request, errorCodesIn(body as object))
          const answer = (reply: ControllerReply): void => {
            if (isForClients) void this.#knownEverywhere().then(() => resolve(reply))
            else resolve(reply)
          }
          const step = runVoterStep(request, body, activity.voters, this.#deps)
          if (step === null) answer({ kind: 'answered', body })
          else void step.then(answer)
        },
        dropped: (fate) => {
          if (fate === 'unknown') this.#deps.audit.perhapsChanged(request, changed)
          resolve(fate === 'unknown' ? { kind: 'unreachable' } : this.#notController())
        },
      })
    })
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
    this.#operationEnds.notify()
  }

  sessionOpened(brokerId: NodeId, brokerEpoch: number): void {
    this.#sessions.streamOpened(brokerId, brokerEpoch, this.#deps.scheduler.monotonicMs())
  }

  sessionLost(brokerId: NodeId, brokerEpoch: number): void {
    this.#sessions.streamLost(brokerId, brokerEpoch)
    if (this.isActive && !this.#sessions.hasStream(brokerId, brokerEpoch)) this.#watch.suspect(brokerId, brokerEpoch)
  }

  fenceSilent(evidence: SilenceEvidence): void {
    this.#run(silenceDuty(evidence, this.#sessions, () => this.#counters.silentBrokersFenced++))
  }

  /** Ends the background work. A driver that has failed reports no last role change, which would do that. */
  stop(): void {
    this.#resign()
  }

  /** Called by the loader. */
  onRoleChange(role: RoleState): void {
    this.#resign()
    // If a stopping node is re-elected, no other controller could take over, so it must accept requests.
    this.#isHandingOver = false
    if (role.kind === 'leader') this.#activity = { kind: 'catching-up', role }
  }

  /** Called by the loader after each replay. */
  onReplayed(image: IndexedImage): void {
    this.#queue()?.committed(image)
    const activity = this.#activity
    // The first entry of this leader's epoch is committed, so all earlier entries are committed too (Raft 5.4.2, 8).
    if (activity.kind === 'catching-up' && image.epoch === activity.role.epoch) this.#activate(image, activity.role)
  }

  #activate(image: IndexedImage, role: RoleState): void {
    const { quorum, codec, scheduler, random, log } = this.#deps
    const queue = new OperationQueue(image, role.epoch, {
      settings: this.#settings,
      quorum,
      codec,
      scheduler,
      random,
      isUnconfirmed: (brokerId) => this.#isUnconfirmed(brokerId),
      reachability: this.#reachability,
      isNearlyFull: (brokerId) => this.#sessions.isNearlyFull(brokerId),
      onProposed: (records, { after }) => {
        this.#countElections(records)
        this.#onProposed(records, after)
      },
      onCommitted: ({ cause }, records, before) => {
        const events = metadataEvents(records, before, cause, (election) => this.#recovery.verdictOf(election))
        for (const event of events) logEvent(log, event)
      },
    })
    this.#sessions.reset(image, scheduler.monotonicMs())
    const voters = new VoterChanges(role.epoch, {
      ...this.#deps,
      onAppended: (offset, record) => {
        queue.skip(offset)
        // This node resigns after the commit, which would leave the outcome of later requests unknown.
        if (!record.voters.some(({ id }) => id === this.#settings.nodeId)) this.#isHandingOver = true
      },
    })
    const degradation = this.#watchDegradation()
    this.#activity = { kind: 'active', queue, voters, degradation, timers: [...this.#startTimers(), degradation] }
    this.#counters.newActiveControllers++
    log.info(
      { event: 'controller-active', epoch: role.epoch, offset: image.offset },
      `Becoming the active controller at epoch ${role.epoch}`,
    )
    if (logIdOf(image) === null) this.#run(bootstrapDuty(scheduler.wallMs()))
    // The feature level and the first voters entry are two commits, and a failover may have come between them.
    if (quorum.state.votersRecord !== null) this.#run(dynamicQuorumDuty())
    else if (image.features.has(KRAFT_VERSION)) void voters.convert()
    this.#watch.suspectAllWithoutStream(image)
    this.#handback.start(image)
    this.#electOverdue()
  }

  #resign(): void {
    const activity = this.#activity
    this.#activity = { kind: 'standby' }
    if (activity.kind !== 'active') return
    for (const timer of activity.timers) timer.cancel()
    this.#handback.stop()
    this.#reachability.reset()
    this.#recovery.reset()
    activity.queue.close()
    this.#deps.log.info(
      { event: 'controller-resigned' },
      'Renouncing the active controller role: this node lost the leadership of the metadata quorum',
    )
  }

  #startTimers(): TimerHandle[] {
    const { config } = this.#settings
    return startPeriodicDuties(config, this.#deps.scheduler, {
      expiredBrokers: () => this.#expiredBrokers(),
      fence: ({ id: brokerId, epoch: brokerEpoch }) => {
        this.#counters.timedOutBrokerHeartbeats++
        const description = `it sent no heartbeat for broker.session.timeout.ms=${config.brokerSessionTimeoutMs}`
        this.#run(fenceDuty(brokerId, brokerEpoch, this.#sessions, { reason: 'session-timeout', description }))
      },
      recover: () => {
        this.#recovery.prune(this.#deps.loader.image)
        this.#recover()
      },
      tendTopics: () => this.#tendTopics(),
      electPreferred: () => this.#electPreferred(() => true),
    })
  }

  #watchDegradation(): DegradationWatch {
    return new DegradationWatch(this.#settings, {
      ...this.#deps,
      reachability: this.#reachability,
      committedImage: () => this.#deps.loader.image,
      run: (operation) => this.#run(operation),
      returned: (brokers) => this.#onReachable(brokers),
      resign: () => void this.handOver().then(() => this.#deps.quorum.resign()),
    })
  }

  #expiredBrokers(): readonly BrokerRegistration[] {
    const image = this.#queue()?.speculativeImage
    return image === undefined ? [] : this.#sessions.expired(image, this.#deps.scheduler.monotonicMs())
  }

  #electPreferred(mayHave: (brokerId: NodeId) => boolean): void {
    this.#run(preferredElectionDuty(mayHave, () => this.#electPreferred(mayHave)))
  }

  #onReachable(brokers: readonly NodeId[]): void {
    const image = this.#queue()?.speculativeImage
    if (image === undefined) return
    this.#handback.becameReachable(brokers, image)
    if (avoidedLeaders(image).length > 0) this.#run(maintenanceElectionDuty(() => this.#onReachable([])))
  }

  #electOverdue(): void {
    this.#run(overdueElectionDuty(() => this.#electOverdue()))
  }

  #recover(): void {
    if (this.#hasLeaderless()) this.#run(uncleanRecoveryDuty(this.#recovery, () => this.#recover()))
  }

  #hasLeaderless(): boolean {
    return (this.#queue()?.speculativeImage.index.leaderless.size ?? 0) > 0
  }

  #tendTopics(): void {
    const image = this.#queue()?.speculativeImage
    if (image !== undefined) for (const due of topicDuties(image, this.#services.scheduler)) this.#run(due)
  }

  /** As in Kafka, every election outside the ISR and ELR counts as unclean. */
  #countElections(records: readonly MetadataRecord[]): void {
    const verdicts = records.flatMap((record) => this.#recovery.verdictOf(record) ?? [])
    this.#counters.uncleanLeaderElections += verdicts.length
    this.#counters.riskyLeaderElections += verdicts.filter(({ isComplete }) => !isComplete).length
  }

  #onProposed(records: readonly MetadataRecord[], image: IndexedImage): void {
    for (const record of records) {
      if (record.kind === 'broker-change' && record.fenced === true) {
        this.#handback.fenced(record.brokerId)
        this.#sessions.fenced(record.brokerId, image.offset)
      }
      if (record.kind === 'broker-change' && record.fenced === false) this.#suspectIfDead(record)
      if (record.kind === 'partition-change' && record.isr !== null) this.#handback.isrChanged(record, image)
    }
    // Enabling unclean election takes effect immediately instead of at the next periodic pass.
    if (records.some(allowsUncleanElection)) this.#recover()
    if (records.some(({ kind }) => optionalFeatures.some(({ upkeep }) => upkeep?.wakesOn === kind))) this.#tendTopics()
    this.#handback.arm()
  }

  /**
   * Probes a newly unfenced broker if its stream is already broken. Fenced brokers are not probed when their stream
   * breaks, and a heartbeat that was still in flight can unfence the broker afterwards.
   */
  #suspectIfDead({ brokerId, brokerEpoch }: BrokerChangeRecord): void {
    if (this.#sessions.hasLostStream(brokerId, brokerEpoch)) this.#watch.suspect(brokerId, brokerEpoch)
  }

  #run(operation: Operation): void {
    const queue = this.#queue()
    if (queue === null) return operation.dropped('not-done')
    this.#counters.operationsStarted++
    queue.add({
      ...operation,
      completed: (body) => {
        operation.completed(body)
        this.#operationEnds.notify()
      },
      dropped: (fate) => {
        operation.dropped(fate)
        this.#operationEnds.notify()
      },
    })
  }

  #queue(): OperationQueue | null {
    return this.#activity.kind === 'active' ? this.#activity.queue : null
  }

  /** If this node leads the quorum but is not active yet, the response names no leader, and the caller waits. */
  #notController(): ControllerReply {
    const { leaderId } = this.#deps.quorum.role
    return { kind: 'not-controller', leaderId: leaderId === this.#settings.nodeId ? null : leaderId }
  }
}

function allowsUncleanElection(record: MetadataRecord): boolean {
  return record.kind === 'config' && record.name === UNCLEAN_LEADER_ELECTION && record.value === 'true'
}
