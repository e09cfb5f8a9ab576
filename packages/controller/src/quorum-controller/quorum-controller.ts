/**
 * The metadata controller of one node. It is a standby while another node leads the quorum. It becomes the active
 * controller once this node leads and has replayed all earlier entries. Only the active controller changes metadata.
 */
import { logEvent, Signal } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { SilenceEvidence } from '../liveness/evidence.ts'
import type { ReplayObserver } from '../loader/metadata-loader.ts'
import { authorizerOf } from '../metadata/access/permissions.ts'
import { BrokerSessions } from '../metadata/brokers/broker-sessions.ts'
import { Reachability } from '../metadata/reachability.ts'
import type { ControllerSettings } from '../metadata/decision.ts'
import { awaitsMigration } from '../metadata/features/format-migration.ts'
import { KRAFT_VERSION } from '../metadata/features/supported-features.ts'
import type { BrokerRegistration } from '../metadata/image.ts'
import { logIdOf } from '../metadata/log-id.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import type { BrokerChangeRecord, MetadataRecord } from '../metadata/records.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import type { ControllerReply, ControllerRequest, ControllerService } from '../ports.ts'
import type { RoleState } from '../raft/ready.ts'
import { ReplicationUpkeepCheck } from '../metadata/replication-defaults/upkeep.ts'
import { VoterChanges } from '../voters/voter-changes.ts'
import { BrokerWatch } from './broker-watch.ts'
import {
  bootstrapDuty,
  dynamicQuorumDuty,
  fenceDuty,
  formatMigrationDuty,
  replicationDefaultsDuty,
  silenceDuty,
  topicDuties,
} from './duties.ts'
import { LeaderElections } from './leader-elections.ts'
import type { ControllerMetricsView } from './metrics-view.ts'
import { metricsView, newCounters } from './metrics-view.ts'
import type { Operation } from './operation.ts'
import { OperationQueue } from './operation-queue.ts'
import { startPeriodicDuties } from './periodic-duties.ts'
import { RequestHandler } from './request-handler.ts'
import type { RequestServices } from './request-operations.ts'
import { MutationQuotas } from './mutation-quotas.ts'
import { tokenKeysOf } from './token-keys.ts'
import { causeOfPartitionChanges, metadataEvents } from './metadata-events.ts'
import { DegradationWatch } from './degradation-watch.ts'
import { HandoverWatch } from './handover-watch.ts'
import type { QuorumControllerDependencies } from './controller-dependencies.ts'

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
      readonly handovers: HandoverWatch
      readonly timers: readonly TimerHandle[]
    }

export class QuorumController implements ControllerService, ReplayObserver {
  readonly mutations: MutationQuotas
  readonly #replicationUpkeep = new ReplicationUpkeepCheck()
  readonly #settings: ControllerSettings
  readonly #deps: QuorumControllerDependencies
  readonly #sessions: BrokerSessions
  readonly #reachability = new Reachability()
  readonly #elections: LeaderElections
  readonly #watch: BrokerWatch
  readonly #requests: RequestHandler
  readonly #services: RequestServices
  readonly #counters = newCounters()
  #activity: Activity = { kind: 'standby' }
  /** Notified when an operation ends. */
  readonly #operationEnds = new Signal()

  constructor(settings: ControllerSettings, dependencies: QuorumControllerDependencies) {
    const { config } = settings
    const { loader, scheduler, quorum, probe, log, audit } = dependencies
    this.#settings = settings
    this.#deps = dependencies
    this.#sessions = new BrokerSessions({ sessionTimeoutMs: config.brokerSessionTimeoutMs })
    this.#elections = new LeaderElections(settings, {
      ...dependencies,
      counters: this.#counters,
      image: () => this.#queue()?.speculativeImage,
      run: (operation) => this.#run(operation),
    })
    this.#services = {
      sessions: this.#sessions,
      reachability: this.#reachability,
      onReachable: (brokers) => this.#elections.onReachable(brokers),
      onFullLogDirs: (brokerId) => this.#elections.onFullLogDirs(brokerId),
      onHeartbeat: (heartbeat) => {
        if (this.#activity.kind !== 'active') return
        this.#activity.degradation.heartbeat(heartbeat)
        this.#activity.handovers.heartbeat(heartbeat)
      },
      recovery: this.#elections.recovery,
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
    this.#requests = new RequestHandler(settings.nodeId, {
      ...dependencies,
      services: this.#services,
      mutations: this.mutations,
      elections: this.#elections,
      operationEnds: this.#operationEnds,
      active: () => (this.#activity.kind === 'active' ? this.#activity : null),
      isUnconfirmed: (brokerId) => this.#isUnconfirmed(brokerId),
      run: (operation) => this.#run(operation),
    })
    this.#watch = new BrokerWatch(config, {
      sessions: this.#sessions,
      probe,
      scheduler,
      log,
      image: () => this.#queue()?.speculativeImage ?? null,
      onDead: (brokerId, brokerEpoch) => this.#run(fenceDuty(brokerId, brokerEpoch, this.#sessions, PROCESS_GONE)),
    })
    loader.observe(this)
  }

  get metrics(): ControllerMetricsView {
    return metricsView(this.#deps.loader, this.#counters, this.isActive)
  }

  get isActive(): boolean {
    return this.#activity.kind === 'active'
  }

  /** See `RequestHandler.handOver`. */
  handOver(): Promise<void> {
    return this.#requests.handOver()
  }

  handle(request: ControllerRequest): Promise<ControllerReply> {
    return this.#requests.handle(request)
  }

  #isUnconfirmed(brokerId: NodeId): boolean {
    const broker = this.#queue()?.speculativeImage.brokers.get(brokerId)
    return broker !== undefined && this.#sessions.lastHeartbeatMs(brokerId, broker.epoch) === -Infinity
  }

  sessionOpened(brokerId: NodeId, brokerEpoch: number): void {
    this.#sessions.streamOpened(brokerId, brokerEpoch, this.#deps.scheduler.monotonicMs())
  }

  sessionLost(brokerId: NodeId, brokerEpoch: number): void {
    this.#sessions.streamLost(brokerId, brokerEpoch)
    if (this.isActive && !this.#sessions.hasStream(brokerId, brokerEpoch)) this.#watch.suspect(brokerId, brokerEpoch)
  }

  fenceSilent(evidence: SilenceEvidence): void {
    const onFencing = (): void => {
      this.#counters.silentBrokersFencedTotal++
      if (this.#activity.kind === 'active') this.#activity.degradation.fencedAsSilent(evidence)
    }
    this.#run(silenceDuty(evidence, this.#sessions, onFencing))
  }

  /** Ends the background work. A driver that has failed reports no last role change, which would do that. */
  stop(): void {
    this.#resign()
  }

  /** Called by the loader. */
  onRoleChange(role: RoleState): void {
    this.#resign()
    // If a stopping node is re-elected, no other controller could take over, so it must accept requests.
    this.#requests.isHandingOver = false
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
    const handovers = new HandoverWatch({
      ...this.#deps,
      committedImage: () => this.#deps.loader.image,
      run: (operation) => this.#run(operation),
    })
    const queue: OperationQueue = new OperationQueue(image, role.epoch, {
      settings: this.#settings,
      quorum,
      codec,
      scheduler,
      random,
      evidence: {
        isUnconfirmed: (brokerId) => this.#isUnconfirmed(brokerId),
        yieldsTo: (brokerId, lastLeader) =>
          this.#sessions.yieldsTo(queue.speculativeImage.brokers.get(brokerId), lastLeader, scheduler.monotonicMs()),
        reachability: this.#reachability,
        isNearlyFull: (brokerId) => this.#sessions.isNearlyFull(brokerId),
        fullLogDirs: (brokerId) => this.#sessions.fullLogDirs(brokerId),
      },
      onProposed: (records, { before, after }) => this.#onProposed(records, before, after),
      onCommitted: ({ cause }, records, before) => {
        const events = metadataEvents(records, before, cause, (election) =>
          this.#elections.recovery.verdictOf(election),
        )
        for (const event of events) logEvent(log, event)
        handovers.onCommitted(records, before, causeOfPartitionChanges(records, before, cause))
      },
    })
    this.#sessions.reset(image, scheduler.monotonicMs())
    const voters = new VoterChanges(role.epoch, {
      ...this.#deps,
      onAppended: (offset, record) => {
        queue.skip(offset)
        // This node resigns after the commit, which would leave the outcome of later requests unknown.
        if (!record.voters.some(({ id }) => id === this.#settings.nodeId)) this.#requests.isHandingOver = true
      },
    })
    const degradation = this.#watchDegradation()
    const timers = [...this.#startTimers(), degradation, handovers]
    this.#activity = { kind: 'active', queue, voters, degradation, handovers, timers }
    this.#counters.newActiveControllersTotal++
    log.info(
      { event: 'controller-active', epoch: role.epoch, offset: image.offset },
      `Becoming the active controller at epoch ${role.epoch}`,
    )
    if (logIdOf(image) === null && !awaitsMigration(image)) this.#run(bootstrapDuty(scheduler.wallMs()))
    // The feature level and the first voters entry are two commits, and a failover may have come between them.
    if (quorum.state.votersRecord !== null) this.#run(dynamicQuorumDuty())
    else if (image.features.has(KRAFT_VERSION)) void voters.convert()
    this.#watch.suspectAllWithoutStream(image)
    this.#elections.start(image)
  }

  #resign(): void {
    const activity = this.#activity
    this.#activity = { kind: 'standby' }
    if (activity.kind !== 'active') return
    for (const timer of activity.timers) timer.cancel()
    this.#elections.stop()
    this.#reachability.reset()
    activity.queue.close()
    this.#operationEnds.notify()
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
        this.#counters.timedOutBrokerHeartbeatTotal++
        const description = `it sent no heartbeat for broker.session.timeout.ms=${config.brokerSessionTimeoutMs}`
        this.#run(fenceDuty(brokerId, brokerEpoch, this.#sessions, { reason: 'session-timeout', description }))
      },
      recover: () => {
        this.#elections.recovery.prune(this.#deps.loader.image)
        this.#elections.electOverdue()
        this.#elections.recover()
      },
      tendTopics: () => this.#tendTopics(),
      electPreferred: () => this.#elections.electPreferred(() => true),
    })
  }

  #watchDegradation(): DegradationWatch {
    return new DegradationWatch(this.#settings, {
      ...this.#deps,
      reachability: this.#reachability,
      committedImage: () => this.#deps.loader.image,
      run: (operation) => this.#run(operation),
      returned: (brokers) => this.#elections.onReachable(brokers),
      resign: () => void this.handOver().then(() => this.#deps.quorum.resign()),
    })
  }

  #expiredBrokers(): readonly BrokerRegistration[] {
    const image = this.#queue()?.speculativeImage
    return image === undefined ? [] : this.#sessions.expired(image, this.#deps.scheduler.monotonicMs())
  }

  #tendTopics(): void {
    const image = this.#queue()?.speculativeImage
    if (image === undefined) return
    if (awaitsMigration(image)) return this.#run(formatMigrationDuty(this.#deps.quorum.state.voterIds))
    for (const due of topicDuties(image, this.#services.scheduler)) this.#run(due)
    if (this.#replicationUpkeep.isDue({ image, settings: this.#settings })) this.#run(replicationDefaultsDuty())
  }

  #onProposed(records: readonly MetadataRecord[], before: IndexedImage, image: IndexedImage): void {
    this.#sessions.leadersChanged(before, image)
    for (const record of records) {
      if (record.kind === 'broker-change' && record.fenced === true)
        this.#sessions.fenced(record.brokerId, image.offset)
      if (record.kind !== 'broker-change' || record.fenced !== false) continue
      this.#sessions.unfenced(record.brokerId, this.#deps.scheduler.monotonicMs())
      this.#suspectIfDead(record)
    }
    this.#elections.onProposed(records, image)
    if (records.some(({ kind }) => optionalFeatures.some(({ upkeep }) => upkeep?.wakesOn === kind))) this.#tendTopics()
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
}
