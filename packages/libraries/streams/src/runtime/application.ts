/** The life of one instance, from its start to its close or failure. */
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { KafkaClient } from '@kavka/client'
import type { ClientDeps, Connect } from '@kavka/client'
import type { Logger } from '@kavka/client-api'
import { abortable, CONNECTION_OPTIONS, createContext, Emitter } from '@kavka/client-api/connection'
import type { ClientContext } from '@kavka/client-api/connection'
import { restrictDirectory, Signal, systemRandom, systemScheduler } from '@kavka/kernel'
import type { Random, Scheduler } from '@kavka/kernel'
import type { Disk } from '../state/disk.ts'
import { openLevelDisk } from '../state/level-disk.ts'
import { StateDirectory } from '../state/state-directory.ts'
import { timePlanOf } from '../time/time-plan.ts'
import { compile } from '../topology/compile.ts'
import type { CompiledTopology } from '../topology/topology.ts'
import type { CloseOptions, StreamsConfig, StreamsState, TaskMetadata } from '../types/application.ts'
import { ProcessingError, StreamsError, TopologyError } from '../types/errors.ts'
import type { Topology } from '../types/topology.ts'
import type { Environment } from './base/environment.ts'
import { Events } from './base/events.ts'
import { Lookups } from './base/lookups.ts'
import { Counters, registerMetrics } from './base/metrics.ts'
import type { MetricsSource, PartitionLag } from './base/metrics.ts'
import { PartitionerCheck } from './base/partitioner-check.ts'
import { asError } from './base/recoverable.ts'
import { RoutedTopics } from './base/routed-topics.ts'
import { integerOf, settingsOf } from './base/settings.ts'
import type { Settings } from './base/settings.ts'
import { GLOBAL_TASK } from './base/task-id.ts'
import { withTimeLimit } from './base/time-limit.ts'
import { GlobalTables } from './global/global-tables.ts'
import { ProcessingLoop } from './processing-loop.ts'
import type { Current } from './queried-store.ts'
import { Queries } from './queries.ts'

const CLOSE_TIMEOUT_MS = 30_000
const LEAVE_TIMEOUT_MS = 5_000
/** Shorter failures, such as those of a leader change, are routine. */
const WARN_AFTER_MS = 1_000

/** All I/O of an application. A simulation replaces it. */
export interface ApplicationDeps {
  readonly scheduler: Scheduler
  readonly random: Random
  /** Default: the sockets that the connection options describe. */
  readonly connect?: Connect
  readonly openDisk: (directory: string, onRebuild: (reason: string) => void) => Promise<Disk>
}

const SYSTEM: ApplicationDeps = {
  scheduler: systemScheduler,
  random: systemRandom,
  openDisk: async (directory, onRebuild) => {
    // Other users can share the parent, but must not read the state.
    await mkdir(dirname(directory), { recursive: true })
    await mkdir(directory, { recursive: true, mode: 0o700 })
    await restrictDirectory(directory)
    return openLevelDisk(directory, onRebuild)
  },
}

export class Application implements MetricsSource {
  state: StreamsState = 'CREATED'
  readonly applicationId: string
  readonly logger: Logger
  readonly events: Events
  readonly queries: Queries
  readonly counters = new Counters()
  /** Only `start` and `close` mark a rejection as handled, when they pass it on. Otherwise it ends the process. */
  readonly stopped: Promise<void>
  readonly #config: StreamsConfig
  readonly #settings: Settings
  readonly #topology: CompiledTopology
  readonly #context: ClientContext
  readonly #deps: ApplicationDeps
  readonly #woken = new Signal()
  /** A close aborts the first, a failure the first two, and the timeout of a close all three. */
  readonly #ending = new AbortController()
  readonly #halted = new AbortController()
  readonly #expired = new AbortController()
  readonly #outcome = Promise.withResolvers<Error | null>()
  readonly #running = Promise.withResolvers<void>()
  #current: ReturnType<Current> = null
  #globalTables: GlobalTables | null = null

  constructor(topology: Topology, config: StreamsConfig, deps = SYSTEM) {
    this.#settings = settingsOf(config)
    this.#config = config
    this.#deps = deps
    this.applicationId = this.#settings.applicationId
    this.#topology = compile(topology, this.applicationId)
    const connection = Object.fromEntries(CONNECTION_OPTIONS.map((name) => [name, config[name]]))
    const clientId = config.clientId ?? this.applicationId
    this.#context = createContext({ ...connection, brokers: config.brokers, clientId }, 'kavka/streams')
    this.logger = this.#context.logger.namespace('KafkaStreams')
    this.events = new Events(this.logger)
    this.queries = new Queries(this.#topology, () => this.#current)
    this.stopped = this.#outcome.promise.then((failure) => (failure === null ? undefined : Promise.reject(failure)))
  }

  async start(): Promise<void> {
    if (this.state !== 'CREATED')
      throw new StreamsError(`Cannot start an instance in state ${this.state}. Create a new KafkaStreams`)
    this.#setState('REBALANCING')
    void this.#live()
    const failure = await Promise.race([this.#running.promise, this.#outcome.promise])
    if (failure instanceof Error) this.#passOn(failure)
  }

  async close(options: CloseOptions = {}): Promise<void> {
    const timeoutMs = integerOf('timeout', options.timeout, CLOSE_TIMEOUT_MS)
    const hasFailed = this.#halted.signal.aborted
    const failure = await this.#close(timeoutMs)
    if (failure !== null && !hasFailed) this.#passOn(failure)
  }

  tasks(): TaskMetadata[] {
    return this.#current?.loop.tasks.metadata ?? []
  }

  inputLags(): PartitionLag[] {
    return this.#current?.loop.tasks.running.flatMap((task) => task.lags) ?? []
  }

  changelogLags(): PartitionLag[] {
    return [...(this.#current?.loop.tasks.changelogLags ?? []), ...(this.#globalTables?.lags ?? [])]
  }

  #passOn(failure: Error): never {
    this.stopped.catch(() => {})
    throw failure
  }

  async #close(timeoutMs: number): Promise<Error | null> {
    if (this.state === 'CREATED') this.#finish(null)
    this.#end()
    const timer = this.#deps.scheduler.after(timeoutMs, () => {
      const error = new StreamsError(`Closing timed out after ${timeoutMs} ms. Uncommitted work will be repeated`)
      this.#halt(error)
      this.#expired.abort(error)
    })
    return this.#outcome.promise.finally(() => timer.cancel())
  }

  #end(): void {
    if (this.state === 'REBALANCING' || this.state === 'RUNNING') this.#setState('PENDING_SHUTDOWN')
    this.#ending.abort()
    this.#woken.notify()
  }

  #halt(reason: unknown): void {
    this.#halted.abort(reason)
    this.#end()
  }

  async #live(): Promise<void> {
    const { signal, registry } = this.#config
    const close = (): void => void this.#close(CLOSE_TIMEOUT_MS)
    /** Run in reverse order. */
    const releases: (() => unknown)[] = [() => signal?.removeEventListener('abort', close)]
    let failure: Error | null = null
    try {
      if (signal?.aborted === true) close()
      signal?.addEventListener('abort', close)
      if (registry !== undefined) releases.push(registerMetrics(registry, this))
      await this.#run(releases)
    } catch (error) {
      const { aborted, reason } = this.#halted.signal
      if (aborted || error !== this.#ending.signal.reason) failure = asError(aborted ? reason : error)
    }
    // Background work that ends because of the releases is no failure.
    this.#halt(failure)
    for (const release of releases.toReversed()) {
      try {
        await release()
      } catch (error) {
        failure ??= asError(error)
      }
    }
    this.#finish(failure)
  }

  async #run(releases: (() => unknown)[]): Promise<void> {
    const ending = this.#ending.signal
    const directory = await this.#openDirectory(releases)
    await abortable(this.#topology.prepare(ending), ending)
    const environment = await this.#createEnvironment(directory)
    releases.push(() => environment.admin.close())
    const globalTables = new GlobalTables(environment, ending)
    this.#globalTables = globalTables
    releases.push(() => {
      this.#globalTables = null
      return globalTables.release()
    })
    await globalTables.start()
    const setState = (state: StreamsState): void => {
      if (!ending.aborted) this.#setState(state)
    }
    const loop = new ProcessingLoop(environment, directory, { ending, woken: this.#woken, setState })
    this.#current = { loop, admin: environment.admin, globalState: environment.globalState }
    releases.push(
      () => loop.release(),
      () => this.#leave(loop),
    )
    await loop.run()
  }

  async #openDirectory(releases: (() => unknown)[]): Promise<StateDirectory> {
    const { stateDirectory, stateWarning, cacheBytesMax } = this.#settings
    if (stateWarning !== null) this.logger.warn(stateWarning)
    const disk = await this.#deps.openDisk(stateDirectory, (reason) =>
      this.logger.warn(`Rebuilding the state in ${stateDirectory} from the changelogs: ${reason}`),
    )
    releases.push(() => disk.close())
    const hex = Buffer.from(this.#deps.random.bytes(16)).toString('hex')
    const newProcessId = hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
    return StateDirectory.open(disk, { cacheBytes: cacheBytesMax, newProcessId })
  }

  async #createEnvironment(directory: StateDirectory): Promise<Environment> {
    const { scheduler, random, connect } = this.#deps
    const opening = this.#context.open(new Emitter('streams', {}, this.logger))
    const { properties, deps: opened } = await abortable(opening, this.#ending.signal)
    const { retryPolicy, ...connection } = opened
    const deps: ClientDeps = {
      ...connection,
      scheduler,
      random,
      warn: (message) => this.logger.warn(`Retrying after an error: ${message}`),
      warnAfterMs: WARN_AFTER_MS,
      ...(connect && { connect }),
      ...(this.#config.retry && retryPolicy && { retryPolicy: { ...retryPolicy, retriesMax: Infinity } }),
    }
    const globalState = await directory.openTask(
      GLOBAL_TASK,
      this.#topology.globalTables.map(({ spec }) => spec),
    )
    const admin = new KafkaClient(properties, deps)
    const environment: Environment = {
      topology: this.#topology,
      timePlan: timePlanOf(this.#topology),
      settings: this.#settings,
      logger: this.logger,
      counters: this.counters,
      scheduler,
      random,
      properties,
      deps,
      admin,
      globalState,
      routedTopics: new RoutedTopics(scheduler, (topics, waitMs) =>
        new Lookups(environment, environment.halted).absent(topics, waitMs),
      ),
      partitioners: this.#createPartitionerCheck(admin),
      outOfRangeOffsets: new Map(),
      initialPartitionCounts: new Map(),
      halted: this.#halted.signal,
      fail: (error) => this.#halt(error),
      waitsForOldInstances: () => this.#running.resolve(),
      wake: () => this.#woken.notify(),
      emit: (name, event) => this.events.emit(name, event),
    }
    for (const warning of environment.timePlan.warnings) this.logger.warn(warning)
    return environment
  }

  #createPartitionerCheck(admin: KafkaClient): PartitionerCheck {
    return new PartitionerCheck(this.#topology, {
      partitionCount: (topic) => admin.cluster.topic(topic)?.partitions.length ?? 0,
      report: (topic, message) => {
        this.counters.mispartitionedTopics.add(topic)
        if (this.#settings.partitionerMismatch === 'stop') throw new TopologyError(message)
        this.logger.error(message)
      },
    })
  }

  async #leave(loop: ProcessingLoop): Promise<void> {
    this.#current = null
    const error = (): Error => new StreamsError(`no response within ${LEAVE_TIMEOUT_MS} ms`)
    const leaving = abortable(loop.leave(), this.#expired.signal)
    await withTimeLimit(leaving, { scheduler: this.#deps.scheduler, limitMs: LEAVE_TIMEOUT_MS, error }).catch((cause) =>
      this.logger.warn(
        `Failed to leave the group, so its tasks move when the session expires: ${asError(cause).message}`,
      ),
    )
  }

  #finish(failure: Error | null): void {
    if (failure !== null)
      this.logger.error(`Application ${this.applicationId} has stopped: ${failure.message}`, { stack: failure.stack })
    if (failure instanceof ProcessingError && !(failure.cause instanceof StreamsError)) {
      const record = `--topic ${failure.topic} --partition ${failure.partition} --offset ${failure.offset}`
      this.logger.error(`To continue without the record, run "kavka streams skip ${this.applicationId} ${record}"`)
    }
    this.#setState(failure === null ? 'NOT_RUNNING' : 'ERROR')
    this.#outcome.resolve(failure)
  }

  #setState(state: StreamsState): void {
    const previous = this.state
    if (state === previous) return
    this.state = state
    this.logger.info(`State transition from ${previous} to ${state}`, { applicationId: this.applicationId })
    this.events.emit('state', { state, previous })
    if (state === 'RUNNING') this.#running.resolve()
  }
}
