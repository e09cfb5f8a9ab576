/** The base Kafka client: caches metadata and routes requests to brokers, leaders, coordinators or the controller. */
import { every, systemRandom, systemScheduler } from '@kavka/kernel'
import type { Random, Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { ApiName, MetadataResponse, TopicPartition } from '@kavka/protocol'
import type { ClientConfig } from '../config/client-keys.ts'
import { loadClientConfig } from '../config/load-config.ts'
import type { ClientProperties } from '../config/load-config.ts'
import type { RequestBody, ResponseOf } from '../connection/api.ts'
import type { BrokerAddress } from '../connection/broker-address.ts'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { BrokerError, NotConnectedError, UnsupportedVersionError } from '../errors.ts'
import { connectToActiveController } from './active-controller.ts'
import { connectToAny, connectToFastest, connectToFirst } from './any-broker.ts'
import { bootstrapAddresses } from './bootstrap.ts'
import { ClusterView } from './cluster-view.ts'
import type { BrokerView } from './cluster-view.ts'
import { ConnectionPool } from './connection-pool.ts'
import type { Connect, Lane } from './connection-pool.ts'
import { FENCING_CHECK_MS, FencingWatch } from './fencing-watch.ts'
import { findCoordinator } from './find-coordinator.ts'
import type { Coordinated } from './find-coordinator.ts'
import { noteRetry, requestWithRetries } from './request-with-retries.ts'
import type { CallDeps, CallOptions, FailedAttempt, RetryPolicy, Target } from './request-with-retries.ts'
import { isRetriable } from './retriable.ts'
import { Pauses } from './pauses.ts'

export interface ClientDeps {
  readonly scheduler?: Scheduler
  readonly random?: Random
  /** Used by a client that runs inside a node. Such a client does not connect to the advertised addresses. */
  readonly connect?: Connect
  /** If true, requests that any broker can serve or forward are sent to the first bootstrap server. */
  readonly prefersBootstrap?: boolean
  /** Called once for each distinct error that is being retried, so that a waiting user can be informed. */
  readonly warn?: (message: string) => void
  /** `warn` is called only for a request that has been failing for this long. Default: 0. */
  readonly warnAfterMs?: number
  /** Default: a call is retried until its deadline. */
  readonly retryPolicy?: RetryPolicy
  /** If true, requests to an unresponsive broker fail with a retriable error as soon as the cluster has fenced it. */
  readonly watchesFencing?: boolean
  /** Returns the current bootstrap servers. It is called again after no broker was reachable. */
  readonly resolveBootstrap?: () => Promise<readonly BrokerAddress[]>
}

/** The topics of a Metadata request: a list of names, or `'all'`. */
export type MetadataTopics = readonly string[] | 'all'

/**
 * These requests complete only when all members have joined, which can take minutes. They use their own connection so
 * that offset commits and LeaveGroup are not blocked.
 */
const REBALANCING: ReadonlySet<ApiName> = new Set(['JoinGroup', 'SyncGroup'])

const fencedText = (nodeId: number): string => `broker ${nodeId} does not respond and has left the cluster metadata`

type Options<Name extends ApiName> = CallOptions<ResponseOf<Name>>

export class KafkaClient {
  readonly config: ClientConfig
  readonly cluster = new ClusterView()
  readonly scheduler: Scheduler
  readonly retryPolicy: RetryPolicy | null
  readonly random: Random
  readonly #resolveBootstrap: ClientDeps['resolveBootstrap']
  readonly #prefersBootstrap: boolean
  readonly #pool: ConnectionPool
  readonly #watch: FencingWatch | null
  readonly #pauses: Pauses
  readonly #coordinators = new Map<string, number>()
  readonly #calls: CallDeps
  #bootstrap: readonly BrokerAddress[]
  #isStale = true
  #suspectId = -1
  #fencingCheck: Promise<MetadataResponse> | null = null
  #allowed: readonly BrokerAddress[] = []
  /** The time of the last Metadata response, on the monotonic clock. */
  #learnedMs: number

  /** Does not connect until the first request. Throws ClientConfigError for invalid properties. */
  constructor(properties: ClientProperties, deps: ClientDeps = {}) {
    const { scheduler = systemScheduler, random = systemRandom, warn = () => {}, warnAfterMs = 0 } = deps
    this.config = loadClientConfig(properties)
    this.scheduler = scheduler
    this.retryPolicy = deps.retryPolicy ?? null
    this.random = random
    this.#resolveBootstrap = deps.resolveBootstrap
    this.#bootstrap = bootstrapAddresses(this.config)
    this.#prefersBootstrap = deps.prefersBootstrap ?? false
    this.#pool = new ConnectionPool(this.config, {
      scheduler,
      random,
      connect: deps.connect,
      onTimeout: (address) => this.#suspectBrokerAt(address),
    })
    const onFenced = (nodeId: number, address: BrokerAddress): void => {
      this.#suspectId = nodeId
      this.invalidateMetadata()
      this.#pool.disconnectFrom(address, fencedText(nodeId))
    }
    const watchDeps = { scheduler, pool: this.#pool, cluster: this.cluster, onFenced }
    this.#watch = deps.watchesFencing === true ? new FencingWatch(watchDeps) : null
    this.#pauses = new Pauses(scheduler)
    this.#learnedMs = scheduler.monotonicMs()
    const reported = new Set<string>()
    this.#calls = {
      scheduler,
      random,
      pauses: this.#pauses,
      config: this.config,
      retryPolicy: this.retryPolicy,
      warn: (message, elapsedMs) => {
        if (elapsedMs < warnAfterMs || reported.has(message)) return
        warn(message)
        reported.add(message)
      },
    }
  }

  /** Sends a request to any reachable broker. */
  toAnyBroker<Name extends ApiName>(
    name: Name,
    body: RequestBody<Name>,
    options: Options<Name> = {},
  ): Promise<ResponseOf<Name>> {
    return requestWithRetries(name, body, this.#anyBroker(), options, this.#calls)
  }

  toBroker<Name extends ApiName>(
    nodeId: number,
    name: Name,
    body: RequestBody<Name>,
    options: Options<Name> = {},
  ): Promise<ResponseOf<Name>> {
    return requestWithRetries(
      name,
      body,
      this.#target('any', (timeoutMs) => this.connectTo(nodeId, { timeoutMs })),
      options,
      this.#calls,
    )
  }

  /** Sends a request to the broker that forwards to the controller, or to the active controller's own listener. */
  toController<Name extends ApiName>(
    name: Name,
    body: RequestBody<Name>,
    options: Options<Name> = {},
  ): Promise<ResponseOf<Name>> {
    const target = this.#target('controller', async (timeoutMs) => {
      if (this.#prefersBootstrap) return this.#connectToAny()
      try {
        if (this.#isStale) await this.refresh([], { timeoutMs })
      } catch (error) {
        if (!(error instanceof UnsupportedVersionError)) throw error
        return connectToActiveController(this.#pool, await this.#connectToAny())
      }
      const { controllerId, brokers } = this.cluster
      if (controllerId < 0) return this.#connectToAny()
      const named = this.cluster.broker(controllerId)
      if (named === null || this.#pool.isOpen(named)) return this.connectTo(controllerId, { timeoutMs })
      // Any other broker forwards the request too, or returns NOT_CONTROLLER.
      const others = brokers.filter(({ nodeId }) => nodeId !== controllerId)
      return connectToFastest(this.#pool, this.scheduler, [named, ...others])
    })
    return requestWithRetries(name, body, target, options, this.#calls)
  }

  toLeader<Name extends ApiName>(
    partition: TopicPartition,
    name: Name,
    body: RequestBody<Name>,
    options: Options<Name> = {},
  ): Promise<ResponseOf<Name>> {
    const target = this.#target('leader', async (timeoutMs) =>
      this.connectTo(await this.leaderOf(partition, { timeoutMs }), { timeoutMs }),
    )
    return requestWithRetries(name, body, target, options, this.#calls)
  }

  /** Sends a request to the coordinator of a group or transactional ID. */
  toCoordinator<Name extends ApiName>(
    what: Coordinated,
    name: Name,
    body: RequestBody<Name>,
    options: Options<Name> = {},
  ): Promise<ResponseOf<Name>> {
    const key = `${what.type} ${what.key}`
    const lane = REBALANCING.has(name) ? 'rebalance' : 'coordinator'
    const target: Target = {
      placement: 'coordinator',
      connect: async (timeoutMs) => this.connectTo(await this.coordinatorOf(what, { timeoutMs }), { lane, timeoutMs }),
      forget: (reason) => {
        if (reason instanceof BrokerError) this.#suspectId = this.#coordinators.get(key) ?? this.#suspectId
        this.#coordinators.delete(key)
        this.#isStale = true
      },
    }
    return requestWithRetries(name, body, target, options, this.#calls)
  }

  /** Fetches metadata and updates `cluster`. */
  async refresh(
    topics: MetadataTopics = [],
    options: Options<'Metadata'> & { readonly mayCreate?: boolean } = {},
  ): Promise<MetadataResponse> {
    const { mayCreate = false, ...rest } = options
    const names = topics === 'all' ? null : topics.map((name) => ({ name }))
    const response = await requestWithRetries(
      'Metadata',
      (version) => ({
        // In version 0, an empty list means all topics, and there is no way to request none.
        topics: version === 0 ? (names ?? []) : names,
        ...(version >= 4 ? { allowAutoTopicCreation: mayCreate } : {}),
      }),
      this.#anyBroker(),
      rest,
      this.#calls,
    )
    this.cluster.learn(response)
    this.#watch?.learn(response.brokers)
    this.#learnedMs = this.scheduler.monotonicMs()
    this.#isStale = false
    return response
  }

  /**
   * Returns the leader's node ID, refreshing metadata if needed. Rejects with a retriable BrokerError if there is no
   * leader.
   */
  async leaderOf(partition: TopicPartition, options: { readonly timeoutMs?: number } = {}): Promise<number> {
    if (this.cluster.trustedLeader(partition) === null) await this.refresh([partition.topic], options)
    const known = this.cluster.partition(partition)
    if (known === null) throw new BrokerError(this.cluster.errorOf(partition.topic))
    if (known.leaderId < 0) throw new BrokerError(ErrorCode.LEADER_NOT_AVAILABLE)
    return known.leaderId
  }

  /** Returns the coordinator's node ID. The ID is cached until a request to the coordinator fails. */
  async coordinatorOf(
    what: Coordinated,
    { timeoutMs = Infinity }: { readonly timeoutMs?: number } = {},
  ): Promise<number> {
    const key = `${what.type} ${what.key}`
    const known = this.#coordinators.get(key)
    if (known !== undefined) return known
    const { nodeId } = await findCoordinator(
      await this.#connectToAny(),
      what,
      Math.min(timeoutMs, this.config.requestTimeoutMs),
    )
    this.#coordinators.set(key, nodeId)
    return nodeId
  }

  /** Returns a connection for callers that do their own retries. Rejects if the broker is unknown or unreachable. */
  async connectTo(
    nodeId: number,
    { lane, ...options }: { readonly lane?: Lane; readonly timeoutMs?: number } = {},
  ): Promise<BrokerConnection> {
    if (this.#isStale || this.cluster.broker(nodeId) === null) await this.refresh([], options)
    const broker = this.cluster.broker(nodeId)
    if (broker === null)
      throw new BrokerError(ErrorCode.LEADER_NOT_AVAILABLE, `Broker ${nodeId} is not in the cluster metadata`)
    if (this.#ageMs > this.config.metadataMaxAgeMs) this.#refreshInBackground()
    this.#watch?.start()
    if (this.#pool.isOpen(broker, lane) || this.cluster.brokers.length === 1) return this.#pool.get(broker, lane)
    return this.#connectUnlessFenced(broker, lane)
  }

  isConnectedTo(nodeId: number): boolean {
    const broker = this.cluster.broker(nodeId)
    return broker !== null && this.#pool.isOpen(broker)
  }

  /** The cluster replaces an unresponsive leader or coordinator long before the connection setup times out. */
  #connectUnlessFenced(broker: BrokerView, lane: Lane | undefined): Promise<BrokerConnection> {
    return new Promise((resolve, reject) => {
      const check = async (): Promise<void> => {
        this.#fencingCheck ??= this.refresh([], { retriesMax: 0 }).finally(() => (this.#fencingCheck = null))
        const { brokers } = await this.#fencingCheck
        if (brokers.some(({ nodeId }) => nodeId === broker.nodeId)) return
        timer.cancel()
        reject(new NotConnectedError(broker, fencedText(broker.nodeId)))
      }
      const timer = every(this.scheduler, FENCING_CHECK_MS, () => void check().catch(() => {}))
      void this.#pool
        .get(broker, lane)
        .then(resolve, reject)
        .finally(() => timer.cancel())
    })
  }

  /** Requests for any broker then go to the first of `addresses` that is reachable. An empty list ends this. */
  restrictTo(addresses: readonly BrokerAddress[]): void {
    this.#allowed = addresses
  }

  /** Makes the next request that needs metadata refresh it first, preferably not at the leader of `rejected`. */
  invalidateMetadata(rejected?: TopicPartition): void {
    if (rejected !== undefined) this.#suspectId = this.cluster.partition(rejected)?.leaderId ?? this.#suspectId
    this.#isStale = true
    this.cluster.invalidateLeaders()
  }

  /** For callers that do their own retries: reports a failed attempt that will be repeated. */
  noteRetry(failure: FailedAttempt): void {
    noteRetry(failure, this.#calls)
  }

  /** Resolves after the delay. Rejects if the client is closed. */
  pause(delayMs: number): Promise<void> {
    return this.#pauses.pause(delayMs)
  }

  /** Closes all connections and cancels all timers. Pending calls reject with ClientClosedError. */
  close(): void {
    this.#watch?.close()
    this.#pauses.close()
    this.#pool.close()
  }

  #connectToAny(): Promise<BrokerConnection> {
    this.#watch?.start()
    if (this.#prefersBootstrap) return this.#pool.get(this.#bootstrap[0]!)
    if (this.#allowed.length > 0) return connectToFirst(this.#pool, this.#allowed)
    const connecting = connectToAny({
      config: this.config,
      bootstrap: this.#bootstrap,
      cluster: this.cluster,
      pool: this.#pool,
      scheduler: this.scheduler,
      random: this.random,
      suspectId: this.#suspectId,
    })
    const resolveBootstrap = this.#resolveBootstrap
    if (resolveBootstrap === undefined) return connecting
    return connecting.catch(async (error: unknown) => {
      // If the lookup fails too, the next attempt uses the previous servers.
      if (isRetriable(error)) this.#bootstrap = await resolveBootstrap().catch(() => this.#bootstrap)
      throw error
    })
  }

  /** The other connections to a frozen broker stay open, and a request on one of them would time out too. */
  #suspectBrokerAt({ host, port }: BrokerAddress): void {
    const broker = this.cluster.brokers.find((one) => one.host === host && one.port === port)
    this.#suspectId = broker?.nodeId ?? this.#suspectId
  }

  get #ageMs(): number {
    return this.scheduler.monotonicMs() - this.#learnedMs
  }

  /** Requests keep using the cached metadata during the refresh. */
  #refreshInBackground(): void {
    this.#learnedMs = this.scheduler.monotonicMs()
    this.refresh(this.cluster.topicNames).catch(() => {})
  }

  #anyBroker(): Target {
    return {
      placement: 'any',
      connect: () => this.#connectToAny(),
      forget: (reason) => this.#rebootstrapIfNeeded(reason),
    }
  }

  /**
   * Rebootstraps from `bootstrap.servers` on REBOOTSTRAP_REQUIRED, or after too long without metadata (KIP-899,
   * KIP-1102).
   */
  #rebootstrapIfNeeded(reason: unknown): void {
    if (this.config.metadataRecoveryStrategy !== 'rebootstrap') return
    const isRequested = reason instanceof BrokerError && reason.code === ErrorCode.REBOOTSTRAP_REQUIRED
    if (!isRequested && this.#ageMs <= this.config.metadataRecoveryRebootstrapTriggerMs) return
    this.cluster.forgetBrokers()
    this.#pool.disconnect()
    // Restart the trigger timeout for the bootstrap servers.
    this.#learnedMs = this.scheduler.monotonicMs()
  }

  #target(placement: Target['placement'], connect: Target['connect']): Target {
    return { placement, connect, forget: () => this.invalidateMetadata() }
  }
}
