/**
 * Auto-creates topics through the controller: for Metadata with `auto.create.topics.enable`, and internal topics for
 * FindCoordinator. The caller waits briefly, because many clients treat an unknown-topic error as permanent.
 */
import type { AuditTrail } from '@kavka/controller'
import type { BrokerConfig, Logger, Scheduler, Signal } from '@kavka/kernel'
import { ApiKey, ErrorCode, errorName, minIsrFor } from '@kavka/protocol'
import type { CreateTopicsRequest, CreateTopicsResponse } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import { internalTopicNamed } from '../internal-topics/internal-topics.ts'
import { auditedRequest } from '../security/authorizer.ts'
import type { LoneBroker } from './single-broker.ts'
import { contextOfNode } from '../controller-gateway/controller-gateway.ts'
import type { ControllerGateway } from '../controller-gateway/controller-gateway.ts'

const CREATE_TOPICS_VERSION = 7
const TIMEOUT_MS = 30_000
/** The limit on concurrent creations. Further names are skipped, and their clients retry. */
const CREATIONS_IN_FLIGHT_MAX = 10_000
/**
 * The controller rejects a request that produces more metadata records than this (one per topic and one per partition).
 * A retry would be just as large.
 */
const RECORDS_PER_REQUEST_MAX = 10_000
const NAMES_PER_REQUEST_MAX = 50

/** The maximum time that a client waits for its topics. */
const WAIT_MS_MAX = 1_000

type TopicConfigs = CreateTopicsRequest['topics'][number]['configs']

export interface CreationOptions {
  readonly configs?: TopicConfigs
  /** The request that triggered the creation, for the audit trail. Absent if the node itself needs the topics. */
  readonly askedBy?: RequestContext
}

export interface TopicCreation {
  /**
   * Creates the topics, unless their creation is already pending. Resolves when this broker serves the topics, when the
   * creation fails, or after one second.
   */
  create(names: readonly string[], wish?: CreationOptions): Promise<void>
  /** Whether the topic's creation is pending. */
  isUnderWay(name: string): boolean
}

export interface TopicCreatorOptions {
  readonly config: BrokerConfig
  readonly explicitConfig: ReadonlyMap<string, string>
  readonly listener: string
}

export interface TopicCreatorDependencies {
  readonly gateway: ControllerGateway
  readonly logger: Logger
  readonly audit: Pick<AuditTrail, 'changed'>
  readonly loneBroker: Pick<LoneBroker, 'replicationFactorOf'>
  /** The highest replication factor that the registered brokers allow. */
  readonly replicasMax: () => number
  /** The current value of `kavka.default.replication.factor`. */
  readonly replicationFactorOverride?: () => number | null
  readonly scheduler: Scheduler
  /** Whether this broker knows the topic and serves every partition that it leads. */
  readonly isServed: (name: string) => boolean
  /**
   * This signal is raised when the result of `isServed` may have changed. This class also raises it when a creation
   * ends.
   */
  readonly changes: Signal
}

export class TopicCreator implements TopicCreation {
  readonly #options: TopicCreatorOptions
  readonly #deps: TopicCreatorDependencies
  readonly #inFlight = new Set<string>()

  constructor(options: TopicCreatorOptions, deps: TopicCreatorDependencies) {
    this.#options = options
    this.#deps = deps
  }

  async create(names: readonly string[], wish: CreationOptions = {}): Promise<void> {
    const { scheduler, changes } = this.#deps
    this.#start(names, wish)
    await changes.until(() => !this.#isAwaited(names), scheduler, WAIT_MS_MAX)
  }

  isUnderWay(name: string): boolean {
    return this.#inFlight.has(name)
  }

  #isAwaited(names: readonly string[]): boolean {
    return names.some((name) => this.#inFlight.has(name) && !this.#deps.isServed(name))
  }

  #start(names: readonly string[], wish: CreationOptions): void {
    const fresh = [...new Set(names)].filter((name) => !this.#inFlight.has(name))
    const room = CREATIONS_IN_FLIGHT_MAX - this.#inFlight.size
    const allowed = fresh.slice(0, Math.max(0, room))
    const count = Math.min(
      NAMES_PER_REQUEST_MAX,
      Math.max(1, Math.floor(RECORDS_PER_REQUEST_MAX / (1 + this.#options.config.numPartitions))),
    )
    for (let from = 0; from < allowed.length; from += count) void this.#create(allowed.slice(from, from + count), wish)
  }

  async #create(names: readonly string[], { configs = [], askedBy }: CreationOptions): Promise<void> {
    for (const name of names) this.#inFlight.add(name)
    const body: Partial<CreateTopicsRequest> = {
      topics: names.map((name) => this.#topicOf(name, configs)),
      timeoutMs: TIMEOUT_MS,
      validateOnly: false,
    }
    const request = { apiKey: ApiKey.CreateTopics, apiVersion: CREATE_TOPICS_VERSION, body, timeoutMs: TIMEOUT_MS }
    const answer = await this.#deps.gateway.request(request, contextOfNode(this.#options.listener))
    const made = answer.kind === 'failed' ? [] : this.#report(answer.body as CreateTopicsResponse, askedBy)
    if (answer.kind === 'failed')
      this.#deps.logger.warn(
        { names, errorCode: answer.errorCode },
        `Failed to auto-create topics: ${errorName(answer.errorCode)}`,
      )
    for (const name of names) if (!made.includes(name)) this.#inFlight.delete(name)
    this.#deps.changes.notify()
    await this.#served(made)
    for (const name of made) this.#inFlight.delete(name)
    this.#deps.changes.notify()
  }

  /** The controller responds on commit. This broker replays the records and opens the logs slightly later. */
  async #served(names: readonly string[]): Promise<void> {
    const { scheduler, isServed, changes } = this.#deps
    await changes.until(() => names.every(isServed), scheduler, WAIT_MS_MAX)
  }

  /** Logs the results and returns the names of the topics that exist. */
  #report(response: CreateTopicsResponse, askedBy: RequestContext | undefined): string[] {
    const created = response.topics
      .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
      .map(({ name }) => `topic ${name} created`)
    if (askedBy !== undefined) this.#deps.audit.changed(auditedRequest(askedBy), created)
    const made: string[] = []
    for (const { name, errorCode = ErrorCode.NONE, errorMessage } of response.topics) {
      if (errorCode === ErrorCode.NONE) this.#deps.logger.info({ topic: name }, `Auto-created topic ${name}`)
      if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) made.push(name)
      else
        this.#deps.logger.warn(
          { topic: name, errorCode, errorMessage },
          `Failed to auto-create topic ${name}: ${errorName(errorCode)}`,
        )
    }
    return made
  }

  /** Uses this broker's defaults only if they are set explicitly. Otherwise -1 selects the controller's defaults. */
  #topicOf(name: string, configs: TopicConfigs): CreateTopicsRequest['topics'][number] {
    const { config, explicitConfig } = this.#options
    const internal = internalTopicNamed(name)?.settings(config)
    const override = this.#deps.replicationFactorOverride?.() ?? null
    if (internal !== undefined) {
      const valueOf = (key: string, value: string | number): string =>
        String(key === 'min.insync.replicas' && override !== null ? minIsrFor(override, Number(value)) : value)
      const wanted = override ?? internal.replicationFactor
      // A configured factor waits for its brokers. The default adapts, and the topic grows with the cluster.
      const isConfigured = override !== null || explicitConfig.has(internal.replicationFactorKey)
      return {
        name,
        numPartitions: internal.numPartitions,
        replicationFactor: isConfigured
          ? this.#deps.loneBroker.replicationFactorOf(name, wanted)
          : Math.min(wanted, Math.max(1, this.#deps.replicasMax())),
        assignments: [],
        configs: Object.entries(internal.configs).map(([key, value]) => ({ name: key, value: valueOf(key, value) })),
      }
    }
    const numPartitions = explicitConfig.has('num.partitions') ? config.numPartitions : -1
    const wanted = override ?? (explicitConfig.has('default.replication.factor') ? config.defaultReplicationFactor : -1)
    // A single node is its own controller, which lowers its default factor and remembers it.
    const isLowered = this.#deps.loneBroker.replicationFactorOf(name, wanted) < wanted
    return { name, numPartitions, replicationFactor: isLowered ? -1 : wanted, assignments: [], configs }
  }
}
