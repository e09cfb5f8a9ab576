/** Creates the schemas topic at the first write, and adds replicas to it when the cluster grows. */
import { ClientError, throwUnlessNone } from '@kavka/client'
import { RejectionLog, success } from '@kavka/kernel'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { RegistryNode, RegistryOptions, SchemasTopic } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { unavailable } from './leader-client.ts'
import type { LeaderReply } from './leader-client.ts'
import type { LogFollower } from './log-follower.ts'
import { checkSoleWriter } from './other-registries.ts'
import { topicInTrash } from './trashed-topic.ts'

const ADMIN_TIMEOUT_MS = 5_000
const RETRY_MS = 30_000
/** With this many replicas, the topic stays writable without one of them when `min.insync.replicas` is 2. */
const FAULT_TOLERANT_REPLICAS = 3
const TOPIC_RESOURCE = 2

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
    const replicationFactor = Math.max(1, this.#node.grownReplicas([], this.#options.replicationFactor).length)
    const configs = [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'unclean.leader.election.enable', value: 'false' },
    ]
    const request = { topics: [{ name, numPartitions: 1, replicationFactor, configs }], timeoutMs: ADMIN_TIMEOUT_MS }
    try {
      const { topics } = await this.#node.kafka.toController('CreateTopics', request, { timeoutMs: ADMIN_TIMEOUT_MS })
      const { errorCode, errorMessage } = topics[0]!
      if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS)
        return success(success(undefined))
      return unavailable('STORE_FAILED', `Failed to create topic ${name}: ${errorMessage ?? errorName(errorCode)}`)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return unavailable('STORE_FAILED', `Failed to create topic ${name}: ${error.message}`)
    }
  }

  /**
   * Called periodically. The last step sets `min.insync.replicas` on the topic. After that, the replicas are the
   * operator's choice, so a cluster can shrink again.
   */
  async keepReplicated(): Promise<void> {
    const { scheduler } = this.#node
    if (scheduler.monotonicMs() < this.#nextUpkeepMs || this.#nextStep() === null) return
    this.#nextUpkeepMs = scheduler.monotonicMs() + RETRY_MS
    if (!(await this.#isOwned())) return
    try {
      await this.#nextStep()?.()
      this.#nextUpkeepMs = 0
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#failures.write({}, `Failed to raise the replication of topic ${this.#options.topic}: ${error.message}`)
    }
  }

  #nextStep(): (() => Promise<void>) | null {
    const topic = this.#node.topic()
    if (topic?.leaderId !== this.#options.nodeId || topic.hasOwnMinIsr || topic.isReassigning) return null
    const replicas = this.#node.grownReplicas(topic.replicas, this.#options.replicationFactor)
    if (replicas.length > topic.replicas.length) return () => this.#reassign(replicas)
    const isComplete = replicas.length >= Math.max(FAULT_TOLERANT_REPLICAS, this.#options.replicationFactor)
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

  async #reassign(replicas: readonly number[]): Promise<void> {
    const { topic: name } = this.#options
    const request = { topics: [{ name, partitions: [{ partitionIndex: 0, replicas }] }], timeoutMs: ADMIN_TIMEOUT_MS }
    const { responses } = await this.#node.kafka.toController('AlterPartitionReassignments', request)
    const { errorCode, errorMessage } = responses[0]!.partitions[0]!
    throwUnlessNone(errorCode, errorMessage)
    this.#node.logger.info({ topic: name, replicas }, `Raising the replication factor of ${name} to ${replicas.length}`)
  }

  async #setMinIsr({ minIsr }: SchemasTopic): Promise<void> {
    const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: String(Math.max(2, minIsr)) }]
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: this.#options.topic, configs }]
    const { responses } = await this.#node.kafka.toController('IncrementalAlterConfigs', { resources })
    throwUnlessNone(responses[0]!.errorCode, responses[0]!.errorMessage)
  }
}
