/** Creates the schemas topic at the first write, and raises its `min.insync.replicas` once it has enough replicas. */
import { alterConfigs, ClientError, createTopics } from '@kavka/client'
import { RejectionLog, success } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode, errorName } from '@kavka/protocol'
import type { RegistryNode, RegistryOptions, SchemasTopic } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { unavailable } from './leader-client.ts'
import type { LeaderReply } from './leader-client.ts'
import type { LogFollower } from './log-follower.ts'
import { checkSoleWriter } from './other-registries.ts'
import { topicInTrash } from './trashed-topic.ts'

const ADMIN_TIMEOUT = { timeoutMs: 5_000 }
const RETRY_MS = 30_000
/** With this many replicas, the topic stays writable without one of them when `min.insync.replicas` is 2. */
const FAULT_TOLERANT_REPLICAS = 3

export class TopicKeeper {
  readonly #options: RegistryOptions
  readonly #node: RegistryNode
  readonly #follower: LogFollower
  readonly #failures: RejectionLog
  #nextUpkeepMs = 0

  constructor(options: RegistryOptions, node: RegistryNode, follower: LogFollower) {
    this.#options = options
    this.#node = node
    this.#follower = follower
    this.#failures = new RejectionLog({ logger: node.logger, clock: node.scheduler }, 'warn')
  }

  async create(): Promise<LeaderReply<RegistryResult<void>>> {
    const { topic: name } = this.#options
    const history = { hasOwnRecords: false, hasForeignRecords: false, foreignTailMs: null }
    const sole = await checkSoleWriter(this.#options, this.#node, history)
    if (!sole.ok || !sole.value.ok) return sole
    if (this.#node.topic() !== null) return sole
    if (this.#node.isTopicInTrash()) return success(topicInTrash(this.#options))
    const replicationFactor = Math.max(1, Math.min(this.#options.replicationFactor, this.#node.replicasMax()))
    const configs = { 'cleanup.policy': 'compact', 'unclean.leader.election.enable': 'false' }
    try {
      const topic = { name, partitions: 1, replicationFactor, configs }
      const topics = await createTopics(this.#node.kafka, [topic], ADMIN_TIMEOUT)
      const { errorCode, errorMessage } = topics[0]!
      if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS)
        return success(success(undefined))
      return unavailable('STORE_FAILED', `Failed to create topic ${name}: ${errorMessage ?? errorName(errorCode)}`)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return unavailable('STORE_FAILED', `Failed to create topic ${name}: ${error.message}`)
    }
  }

  /** Called periodically. The schemas need two replicas even if the cluster's other topics do not. */
  async keepMinIsr(): Promise<void> {
    const { scheduler } = this.#node
    if (scheduler.monotonicMs() < this.#nextUpkeepMs || this.#nextStep() === null) return
    this.#nextUpkeepMs = scheduler.monotonicMs() + RETRY_MS
    if (!(await this.#isOwned())) return
    try {
      await this.#nextStep()?.()
      this.#nextUpkeepMs = 0
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#failures.write({}, `Failed to raise min.insync.replicas of topic ${this.#options.topic}: ${error.message}`)
    }
  }

  #nextStep(): (() => Promise<void>) | null {
    const topic = this.#node.topic()
    if (topic?.leaderId !== this.#options.nodeId || topic.hasOwnMinIsr || topic.isReassigning) return null
    const isComplete = topic.replicas.length >= Math.max(FAULT_TOLERANT_REPLICAS, this.#options.replicationFactor)
    return isComplete && topic.isr.length >= FAULT_TOLERANT_REPLICAS ? () => this.#setMinIsr(topic) : null
  }

  async #isOwned(): Promise<boolean> {
    if (!(await this.#follower.catchUp()).ok) return false
    const history = { ...this.#follower.current }
    // The first record of a new topic is about to be written.
    if (history.offset === 0) this.#nextUpkeepMs = 0
    if (!history.hasOwnRecords || history.foreignTailMs !== null) return false
    const sole = await checkSoleWriter(this.#options, this.#node, history)
    return sole.ok && sole.value.ok
  }

  async #setMinIsr({ minIsr }: SchemasTopic): Promise<void> {
    const topic = { type: ConfigResourceType.TOPIC, name: this.#options.topic }
    await alterConfigs(this.#node.kafka, topic, [['min.insync.replicas', String(Math.max(2, minIsr))]])
  }
}
