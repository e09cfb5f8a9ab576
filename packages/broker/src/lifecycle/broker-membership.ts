/** Connects a broker to its cluster: registration, applying metadata, the lease and shutdown. */
import type { BrokerConfig, ListenerLayout, Logger, Result, Scheduler } from '@kavka/kernel'
import type {
  ControllerChannel,
  MetadataImage,
  MetadataLoader,
  MetadataPublisher,
  PeerReport,
  Vitals,
  VoterLease,
} from '@kavka/controller'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { BrokerEpoch, BrokerHeartbeatRequest, NodeId, Uuid } from '@kavka/protocol'
import { BrokerLifecycle } from './broker-lifecycle.ts'
import type { BrokerState } from './broker-state.ts'
import type { ClientGate } from './client-gate.ts'
import type { Incarnation } from './incarnation.ts'
import { MetadataFreshness } from './metadata-currency.ts'
import type { MetadataFreshnessDeps } from './metadata-currency.ts'
import type { Membership } from './membership.ts'
import { RegistrationGate } from './registration-gate.ts'
import { brokerRegistration } from './registrations.ts'

const CONTROLLED_SHUTDOWN_MS_MAX = 30_000

export interface BrokerMembershipOptions {
  readonly config: BrokerConfig
  readonly clusterId: string
}

export interface BrokerMembershipDeps {
  readonly channel: ControllerChannel
  readonly scheduler: Scheduler
  readonly loader: MetadataLoader
  readonly incarnation: Incarnation
  /** See MetadataFreshness. */
  readonly known: MetadataFreshnessDeps['known']
  readonly voterLease: VoterLease
  voterIds(): readonly NodeId[]
  readonly logger: Logger
  readonly logs: LogDirectoryStates
  /** Whether this broker can connect to each other broker. Null if it does not probe. */
  peers(): readonly PeerReport[] | null
  readyHandovers(): BrokerHeartbeatRequest['readyHandovers']
  handoverBacklog(): number
  /** Called when the broker is unfenced for the first time. */
  joined(): void
  /** Opened after `joined`, once the local metadata also shows the broker as unfenced. */
  readonly clients: ClientGate
}

/** The log directory state that is reported to the controller. */
export interface LogDirectoryStates {
  readonly directories: readonly {
    readonly directoryId: Uuid
    readonly state: 'online' | 'offline'
    readonly path: string
    readonly isFull?: boolean
  }[]
  isCordoned(path: string): boolean
  readonly isNearlyFull: boolean
  /** -1 after an unclean shutdown. */
  readonly previousBrokerEpoch: number
}

export class BrokerMembership implements Membership {
  readonly #deps: BrokerMembershipDeps
  readonly #nodeId: number
  readonly #currency: MetadataFreshness
  readonly #lifecycle: BrokerLifecycle
  #reportedCordons: string
  #gate: RegistrationGate | null = null
  /** The listeners with their bound ports. */
  #listeners: readonly ListenerLayout[] = []

  constructor({ config, clusterId }: BrokerMembershipOptions, deps: BrokerMembershipDeps) {
    const { channel, scheduler, logger, logs, incarnation } = deps
    this.#deps = deps
    this.#nodeId = config.nodeId
    this.#reportedCordons = this.#cordonedLogDirs().join(',')
    const metadataOffset = (): number => this.#gate?.appliedOffset ?? -1
    this.#currency = new MetadataFreshness({ known: deps.known, metadataOffset })
    const directoriesThatAre = (wanted: 'online' | 'offline'): Uuid[] =>
      logs.directories.filter(({ state }) => state === wanted).map(({ directoryId }) => directoryId)
    this.#lifecycle = new BrokerLifecycle(
      {
        nodeId: brandedNodeId(config.nodeId),
        heartbeatIntervalMs: config.brokerHeartbeatIntervalMs,
        sessionTimeoutMs: config.brokerSessionTimeoutMs,
        replicaLagMsMax: config.replicaLagTimeMaxMs,
        requestTimeoutMs: config.brokerSessionTimeoutMs / 2,
        registrationTimeoutMs: config.initialBrokerRegistrationTimeoutMs,
        controlledShutdownMsMax: CONTROLLED_SHUTDOWN_MS_MAX,
        addressChangeDelayMs: config.kavkaAddressChangeDelayMs,
        registration: () =>
          brokerRegistration({
            config,
            clusterId,
            incarnationId: incarnation.id,
            listeners: this.#listeners,
            logDirs: directoriesThatAre('online'),
            previousBrokerEpoch: logs.previousBrokerEpoch,
          }),
      },
      {
        channel,
        scheduler,
        logger,
        metadataOffset,
        currency: this.#currency,
        voterLease: deps.voterLease,
        offlineLogDirs: () => directoriesThatAre('offline'),
        cordonedLogDirs: () => this.#cordonedLogDirs(),
        peers: () => deps.peers(),
        readyHandovers: () => deps.readyHandovers(),
        handoverBacklog: () => deps.handoverBacklog(),
        isNearlyFull: () => logs.isNearlyFull,
        fullLogDirs: () => logs.directories.flatMap(({ isFull, directoryId }) => (isFull === true ? directoryId : [])),
        registered: (brokerEpoch) => {
          incarnation.brokerEpoch = brokerEpoch
          this.#gate?.openWhenRegistered()
        },
      },
    )
    deps.voterLease.regained.subscribe(() => this.#lifecycle.heartbeatNow())
  }

  get state(): BrokerState {
    return this.#lifecycle.state
  }

  /** -1 before the first registration. */
  get brokerEpoch(): BrokerEpoch {
    return this.#lifecycle.brokerEpoch
  }

  get isFenced(): boolean {
    return this.#lifecycle.isFenced
  }

  /** See BrokerLifecycle. */
  get isCurrentBroker(): boolean {
    return this.#lifecycle.isCurrentBroker
  }

  /** See BrokerLifecycle. */
  get mayBeFencedEarly(): boolean {
    return this.#lifecycle.mayBeFencedEarly
  }

  /** See BrokerLifecycle. */
  get leadershipHold(): string | null {
    return this.#lifecycle.leadershipHold
  }

  get duplicateIds(): readonly number[] {
    return this.#lifecycle.duplicateIds
  }

  /** See BrokerLifecycle. */
  get hasLostController(): boolean {
    return this.#lifecycle.hasLostController
  }

  get isDemoted(): boolean {
    return this.#lifecycle.isDemoted
  }

  /** The next heartbeat carries these measurements. */
  measured(vitals: Vitals, isUrgent: boolean): void {
    const isMarked = this.#deps.loader.image.degraded.has(brandedNodeId(this.#nodeId))
    this.#lifecycle.measured(vitals, isUrgent || isMarked)
  }

  /** Sends metadata updates to `publisher`, starting with this broker's registration. */
  follow(publisher: MetadataPublisher): void {
    const { loader, incarnation, logger } = this.#deps
    const followed: MetadataPublisher = {
      publish: (image, changes, previous) => {
        publisher.publish(image, changes, previous)
        const isLeaving = [...image.brokers.values()].some(
          ({ id, inControlledShutdown, fenced }) => inControlledShutdown && (!fenced || changes.brokersChanged.has(id)),
        )
        this.#applied(image, isLeaving ? 'broker-leaving' : 'routine')
      },
    }
    this.#gate = new RegistrationGate({
      loader,
      logger,
      publisher: followed,
      brokerEpoch: () => incarnation.brokerEpoch,
      voterIds: () => this.#deps.voterIds(),
    })
    loader.addPublisher(this.#gate)
  }

  /** Resolves when the controller has unfenced this broker. */
  async join(listeners: readonly ListenerLayout[]): Promise<Result<void, string>> {
    this.#listeners = listeners
    const unfenced = await this.#lifecycle.start()
    if (!unfenced.ok) return unfenced
    this.#deps.joined()
    this.#admitClients(this.#deps.loader.publishedImage)
    return unfenced
  }

  /** A log directory went offline, became full, or has space again. */
  directoryChanged(): void {
    this.#lifecycle.heartbeatNow()
  }

  /** A probe of another broker has a new result. */
  peersChanged(): void {
    this.#lifecycle.heartbeatNow()
  }

  /** The successor of a partition that this broker leads has caught up. */
  handoverReady(): void {
    this.#lifecycle.heartbeatNow()
  }

  /** The dynamic broker settings changed. */
  settingsChanged(): void {
    const cordoned = this.#cordonedLogDirs().join(',')
    if (cordoned === this.#reportedCordons) return
    this.#reportedCordons = cordoned
    this.#lifecycle.heartbeatNow()
  }

  #cordonedLogDirs(): Uuid[] {
    const { logs } = this.#deps
    return logs.directories.filter(({ path }) => logs.isCordoned(path)).map(({ directoryId }) => directoryId)
  }

  async leave(how: 'controlled' | 'at-once'): Promise<void> {
    if (how === 'controlled') await this.#lifecycle.controlledShutdown()
    this.#lifecycle.stop()
  }

  /** Runs in the next tick, so that the reported offset belongs to the image that was just applied. */
  #applied(image: MetadataImage, step: 'routine' | 'broker-leaving'): void {
    this.#deps.scheduler.soon(() => {
      this.#currency.note()
      this.#lifecycle.metadataAdvanced(step)
      this.#admitClients(image)
    })
  }

  /** Admits clients once the broker is unfenced, both according to the controller and in its own metadata. */
  #admitClients(image: MetadataImage): void {
    if (this.state === 'running' && image.brokers.get(brandedNodeId(this.#nodeId))?.fenced === false)
      this.#deps.clients.open()
  }
}
