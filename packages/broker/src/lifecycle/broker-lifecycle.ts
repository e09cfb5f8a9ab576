/**
 * Manages a broker's lifecycle: registration, heartbeats, the session with the active controller, unfencing after
 * catch-up, and controlled shutdown. Every step is retried, because the controller can fail over at any time.
 */
import { assert, failure, sleep, success } from '@kavka/kernel'
import type { Logger, Result, TimerHandle } from '@kavka/kernel'
import { nodeRequest } from '@kavka/controller'
import type { ControllerChannel, ControllerReply, PeerReport, Vitals } from '@kavka/controller'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  BrokerEpoch,
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
  BrokerRegistrationRequest,
  Encodable,
  NodeId,
  Uuid,
} from '@kavka/protocol'
import { BrokerLease } from './broker-lease.ts'
import type { BrokerLeaseDeps, BrokerLeaseOptions } from './broker-lease.ts'
import { BrokerRegistrar, REFUSED_PAUSE_MS, RETRY_PAUSE_MS } from './broker-registrar.ts'
import type { BrokerState } from './broker-state.ts'

const REGISTRATION_VERSION = 4
const HEARTBEAT_VERSION = 2
/** Heartbeat interval while waiting to be unfenced or for permission to shut down. */
const EAGER_HEARTBEAT_MS = 25
/**
 * If the controller has been unresponsive for this long, a controlled shutdown proceeds without the controller's
 * permission.
 */
const CONTROLLER_SILENCE_MS_MAX = 2_000

/** A hold delays readiness for at most this long, because the fault may be that of the broker that cannot connect. */
const HOLD_MS_MAX = 120_000

export interface BrokerLifecycleOptions extends BrokerLeaseOptions {
  readonly nodeId: NodeId
  readonly heartbeatIntervalMs: number
  readonly requestTimeoutMs: number
  /** `initial.broker.registration.timeout.ms` */
  readonly registrationTimeoutMs: number
  readonly controlledShutdownMsMax: number
  /** `kavka.address.change.delay.ms` */
  readonly addressChangeDelayMs: number
  /** Called for each attempt, because ports are known only after they are bound. */
  registration(): Encodable<BrokerRegistrationRequest>
}

export interface BrokerLifecycleDeps extends BrokerLeaseDeps {
  readonly channel: ControllerChannel
  readonly logger: Logger
  offlineLogDirs(): readonly Uuid[]
  cordonedLogDirs(): readonly Uuid[]
  /** Whether this broker can connect to each other broker. Null if it does not probe. */
  peers(): readonly PeerReport[] | null
  isNearlyFull(): boolean
  fullLogDirs(): readonly Uuid[]
  readyHandovers(): BrokerHeartbeatRequest['readyHandovers']
  handoverBacklog(): number
  /** Called before the first heartbeat with this epoch. */
  registered(brokerEpoch: BrokerEpoch): void
}

export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions
  readonly #deps: BrokerLifecycleDeps
  readonly #lease: BrokerLease
  readonly #registrar: BrokerRegistrar
  #state: BrokerState = 'starting'
  #brokerEpoch = -1
  #isFenced = true
  #wantsShutDown = false
  #stopped = false
  #isHeartbeatInFlight = false
  #mustReportAgain = false
  #isRegisteringAgain = false
  #heartbeatTimer: TimerHandle | null = null
  #session: { close(): void } | null = null
  #lastHeardMs = 0
  #servingSinceMs = 0
  #leadershipHold: string | null = null
  #duplicateIds: readonly number[] = []
  #vitals: Vitals | null = null
  #isDemoted = false
  #handoverBacklog = -1
  #shutdownTimer: TimerHandle | null = null
  #onUnfenced: ((result: Result<void, string>) => void) | null = null
  #onMayShutDown: (() => void) | null = null

  constructor(options: BrokerLifecycleOptions, deps: BrokerLifecycleDeps) {
    this.#options = options
    this.#deps = deps
    this.#lease = new BrokerLease(options, deps)
    this.#registrar = new BrokerRegistrar(options.nodeId, {
      scheduler: deps.scheduler,
      logger: deps.logger,
      send: () => this.#send(ApiKey.BrokerRegistration, REGISTRATION_VERSION, options.registration()),
      isStopped: () => this.#stopped,
      registered: (brokerEpoch) => this.#registered(brokerEpoch),
      failed: (reason) => this.#settleStart(failure(reason)),
    })
  }

  get state(): BrokerState {
    return this.#state
  }

  /** -1 before the first registration. */
  get brokerEpoch(): BrokerEpoch {
    return this.#brokerEpoch as BrokerEpoch
  }

  get isFenced(): boolean {
    return this.#isFenced
  }

  get isDemoted(): boolean {
    return this.#isDemoted
  }

  /** A demoted broker reports often, because the controller waits for its `leaseOffset` after each handover. */
  measured(vitals: Vitals, isUrgent: boolean): void {
    this.#vitals = vitals
    if (isUrgent || this.#isDemoted) this.heartbeatNow()
  }

  /** The node IDs that two running processes use, as of the last heartbeat. */
  get duplicateIds(): readonly number[] {
    return this.#duplicateIds
  }

  /** The reason why the controller moves no leadership to this broker, in the first minutes after its start. */
  get leadershipHold(): string | null {
    return this.#servingMs < this.#options.addressChangeDelayMs + HOLD_MS_MAX ? this.#leadershipHold : null
  }

  get #servingMs(): number {
    return this.#deps.scheduler.monotonicMs() - this.#servingSinceMs
  }

  /** Whether this broker serves clients and holds its `BrokerLease`. */
  get isCurrentBroker(): boolean {
    return !this.#isFenced && !this.#wantsShutDown && this.#lease.holds
  }

  /** Whether this broker serves, but has had no response to a heartbeat for so long that it may be replaced. */
  get hasLostController(): boolean {
    const silentMs = this.#deps.scheduler.monotonicMs() - this.#lastHeardMs
    const { heartbeatIntervalMs, sessionTimeoutMs } = this.#options
    const limitMs = this.#deps.voterLease.allowsEarlyFencing ? 1.5 * heartbeatIntervalMs : sessionTimeoutMs
    return this.#state === 'running' && silentMs > limitMs
  }

  get mayBeFencedEarly(): boolean {
    return this.#lease.mayBeFencedEarly(this.#isFenced)
  }

  /** Registers the broker. Resolves when it is unfenced, or with the reason for a permanent failure. */
  start(): Promise<Result<void, string>> {
    assert(this.#brokerEpoch === -1, 'a broker starts once')
    return new Promise((resolve) => {
      this.#onUnfenced = resolve
      void this.#registrar.register(this.#deps.scheduler.monotonicMs() + this.#options.registrationTimeoutMs)
    })
  }

  /**
   * Call this after applying new metadata, because the controller may be waiting for the new offset. With
   * `broker-leaving`, the controlled shutdown of another broker waits until every broker reports this offset, so a
   * heartbeat is sent immediately.
   */
  metadataAdvanced(step: 'routine' | 'broker-leaving'): void {
    const waits = this.#brokerEpoch >= 0 && (this.#isFenced || this.#wantsShutDown || step === 'broker-leaving')
    if (!waits || this.#deps.metadataOffset() < this.#brokerEpoch) return
    // A heartbeat in flight carries the old offset, and the next regular heartbeat is only sent after a full interval.
    if (step === 'broker-leaving') this.#mustReportAgain = this.#isHeartbeatInFlight
    this.#scheduleHeartbeat(0)
  }

  /**
   * For changes that must not wait for the next interval: a failed or cordoned log directory, a probe result, a
   * handover, or a voter lease that needs a heartbeat to hold again.
   */
  heartbeatNow(): void {
    // A heartbeat in flight does not include this change.
    this.#mustReportAgain = this.#isHeartbeatInFlight
    if (this.#brokerEpoch >= 0) this.#scheduleHeartbeat(0)
  }

  /** Asks the controller to move leadership away. Resolves when it allows the shutdown, or on timeout. */
  controlledShutdown(): Promise<void> {
    if (this.#brokerEpoch < 0) return Promise.resolve()
    this.#state = 'pending-controlled-shutdown'
    this.#wantsShutDown = true
    this.#lastHeardMs = this.#deps.scheduler.monotonicMs()
    this.#scheduleHeartbeat(0)
    return new Promise((resolve) => {
      this.#restartShutdownTimer()
      this.#onMayShutDown = () => {
        this.#shutdownTimer?.cancel()
        this.#onMayShutDown = null
        resolve()
      }
    })
  }

  #restartShutdownTimer(): void {
    const { controlledShutdownMsMax } = this.#options
    this.#shutdownTimer?.cancel()
    this.#shutdownTimer = this.#deps.scheduler.after(controlledShutdownMsMax, () => this.#onMayShutDown?.())
  }

  /** A controlled shutdown does not time out while followers are catching up for its handovers. */
  #measureHandovers(): void {
    const backlog = this.#deps.handoverBacklog()
    if (this.#onMayShutDown !== null && backlog < this.#handoverBacklog) this.#restartShutdownTimer()
    this.#handoverBacklog = backlog
  }

  /** Stops heartbeats and closes the session. */
  stop(): void {
    this.#stopped = true
    this.#state = 'shutting-down'
    this.#heartbeatTimer?.cancel()
    this.#session?.close()
    this.#session = null
    this.#onMayShutDown?.()
    this.#settleStart(failure('the broker was stopped'))
  }

  #registered(brokerEpoch: number): void {
    this.#brokerEpoch = brokerEpoch
    this.#deps.registered(this.brokerEpoch)
    this.#isFenced = true
    this.#isRegisteringAgain = false
    this.#deps.logger.info(
      { brokerEpoch },
      `Successfully registered broker ${this.#options.nodeId} with broker epoch ${brokerEpoch}`,
    )
    this.#openSession()
    this.#scheduleHeartbeat(0)
  }

  /**
   * The open session tells the controller that this broker is alive. A closed session is reopened, possibly to a new
   * controller.
   */
  #openSession(): void {
    if (this.#stopped) return
    this.#session?.close()
    const session = { brokerId: this.#options.nodeId, brokerEpoch: this.#brokerEpoch }
    this.#session = this.#deps.channel.openSession(session, () => {
      this.#session = null
      void sleep(this.#deps.scheduler, RETRY_PAUSE_MS).then(() => this.#reopenSession(session.brokerEpoch))
    })
  }

  #reopenSession(brokerEpoch: number): void {
    if (this.#stopped || this.#session !== null || brokerEpoch !== this.#brokerEpoch) return
    this.#openSession()
    this.#scheduleHeartbeat(0)
  }

  #scheduleHeartbeat(delayMs: number): void {
    if (this.#stopped || this.#isHeartbeatInFlight) return
    this.#heartbeatTimer?.cancel()
    this.#heartbeatTimer = null
    if (delayMs > 0) this.#heartbeatTimer = this.#deps.scheduler.after(delayMs, () => void this.#heartbeat())
    else void this.#heartbeat()
  }

  async #heartbeat(): Promise<void> {
    if (this.#isHeartbeatInFlight || this.#stopped) return
    this.#isHeartbeatInFlight = true
    this.#deps.currency.note()
    this.#measureHandovers()
    const epoch = this.#brokerEpoch
    const reportedOffset = this.#deps.metadataOffset()
    const sentMs = this.#deps.scheduler.monotonicMs()
    const sentWallMs = this.#deps.scheduler.wallMs()
    const reply = await this.#send(ApiKey.BrokerHeartbeat, HEARTBEAT_VERSION, this.#report(reportedOffset))
    this.#isHeartbeatInFlight = false
    if (this.#stopped) return
    if (epoch !== this.#brokerEpoch) return this.#scheduleHeartbeat(0)
    this.#handle(reply, reportedOffset, { sentMs, sentWallMs })
    if (!this.#mustReportAgain) return
    this.#mustReportAgain = false
    this.#scheduleHeartbeat(0)
  }

  #report(currentMetadataOffset: number): Encodable<BrokerHeartbeatRequest> {
    return {
      brokerId: this.#options.nodeId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset,
      wantFence: false,
      wantShutDown: this.#wantsShutDown,
      offlineLogDirs: this.#deps.offlineLogDirs(),
      cordonedLogDirs: this.#deps.cordonedLogDirs(),
      peers: this.#deps.peers(),
      isNearlyFull: this.#deps.isNearlyFull(),
      fullLogDirs: this.#deps.fullLogDirs(),
      readyHandovers: this.#deps.readyHandovers(),
      handoverBacklog: this.#handoverBacklog,
      vitals: this.#vitals,
      leaseOffset: this.#lease.offset,
    }
  }

  #handle(
    reply: ControllerReply,
    reportedOffset: number,
    { sentMs, sentWallMs }: { readonly sentMs: number; readonly sentWallMs: number },
  ): void {
    if (reply.kind !== 'answered')
      return this.#heartbeatFailed(reply.kind === 'not-controller' ? RETRY_PAUSE_MS : REFUSED_PAUSE_MS)
    const body = reply.body as Partial<BrokerHeartbeatResponse>
    const errorCode = body.errorCode ?? ErrorCode.NONE
    if (errorCode === ErrorCode.STALE_BROKER_EPOCH || errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED)
      return this.#registerAgain()
    if (errorCode !== ErrorCode.NONE) return this.#heartbeatFailed(REFUSED_PAUSE_MS)
    this.#lastHeardMs = this.#deps.scheduler.monotonicMs()
    this.#leadershipHold = body.leadershipHold ?? null
    this.#duplicateIds = body.duplicateIds ?? []
    const { demotedOffset = -1 } = body
    this.#isDemoted = demotedOffset >= 0
    this.#lease.renew(sentMs, sentWallMs, demotedOffset)
    this.#learn(body, reportedOffset)
  }

  #learn({ isFenced = true, shouldShutDown = false }: Partial<BrokerHeartbeatResponse>, reportedOffset: number): void {
    this.#isFenced = isFenced
    if (this.#wantsShutDown && shouldShutDown) return this.#onMayShutDown?.()
    if (!isFenced && this.#state === 'starting') this.#serve()
    const hasNews = (isFenced || this.#wantsShutDown) && this.#deps.metadataOffset() > reportedOffset
    this.#scheduleHeartbeat(hasNews ? 0 : this.#heartbeatDelayMs())
  }

  #heartbeatDelayMs(): number {
    if (this.#isFenced || this.#wantsShutDown) return EAGER_HEARTBEAT_MS
    const { heartbeatIntervalMs } = this.#options
    // Most holds end within milliseconds, and readiness waits for the response that says so.
    if (this.leadershipHold === null) return heartbeatIntervalMs
    return Math.min(heartbeatIntervalMs, EAGER_HEARTBEAT_MS + this.#servingMs / 4)
  }

  #serve(): void {
    this.#state = 'running'
    this.#servingSinceMs = this.#deps.scheduler.monotonicMs()
    this.#settleStart(success(undefined))
  }

  #heartbeatFailed(pauseMs: number): void {
    const silenceMs = this.#deps.scheduler.monotonicMs() - this.#lastHeardMs
    if (this.#wantsShutDown && silenceMs > CONTROLLER_SILENCE_MS_MAX) return this.#onMayShutDown?.()
    this.#scheduleHeartbeat(pauseMs)
  }

  /** Registers again, because the controller has a different epoch for this broker or no registration. */
  #registerAgain(): void {
    if (this.#wantsShutDown) return this.#onMayShutDown?.()
    // A fenced broker sends a heartbeat on every metadata update. Each heartbeat is rejected while another process
    // holds this broker ID.
    if (this.#isRegisteringAgain) return
    this.#isRegisteringAgain = true
    this.#deps.logger.warn({ brokerEpoch: this.#brokerEpoch }, 'The broker epoch is stale; registering again')
    this.#session?.close()
    this.#session = null
    this.#isFenced = true
    void sleep(this.#deps.scheduler, RETRY_PAUSE_MS).then(() => this.#registrar.register(Infinity))
  }

  #send(apiKey: number, apiVersion: number, body: unknown): Promise<ControllerReply> {
    const { nodeId, requestTimeoutMs } = this.#options
    return this.#deps.channel.request(nodeRequest(nodeId, { apiKey, apiVersion, body }), requestTimeoutMs)
  }

  #settleStart(result: Result<void, string>): void {
    this.#onUnfenced?.(result)
    this.#onUnfenced = null
  }
}
