/**
 * The client's metadata cache: brokers, topics and partition leaders. It does no I/O and is updated from Metadata
 * responses.
 */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { MetadataResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { BrokerAddress } from '../connection/broker-address.ts'

export interface BrokerView extends BrokerAddress {
  readonly nodeId: number
  readonly rack: string | null
}

export interface PartitionView {
  readonly partition: number
  /** -1 if there is no leader. */
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly offlineReplicas: readonly number[]
  readonly errorCode: number
}

export interface TopicView {
  readonly name: string
  readonly topicId: Uuid
  readonly isInternal: boolean
  /** Sorted by partition number. */
  readonly partitions: readonly PartitionView[]
}

export class ClusterView {
  #clusterId: string | null = null
  #controllerId = -1
  #brokers = new Map<number, BrokerView>()
  readonly #topics = new Map<string, TopicView>()
  /** Topic-level error codes of the last Metadata responses. */
  readonly #errors = new Map<string, number>()
  /** Topics that were refreshed since the last call to `invalidateLeaders`. */
  readonly #trusted = new Set<string>()

  get clusterId(): string | null {
    return this.#clusterId
  }

  /** The broker that accepts controller requests, or -1 if unknown. */
  get controllerId(): number {
    return this.#controllerId
  }

  get brokers(): readonly BrokerView[] {
    return [...this.#brokers.values()]
  }

  broker(nodeId: number): BrokerView | null {
    return this.#brokers.get(nodeId) ?? null
  }

  get topicNames(): readonly string[] {
    return [...this.#topics.keys()]
  }

  /** Returns the cached topic, or null if it is unknown or was deleted. */
  topic(name: string): TopicView | null {
    return this.#topics.get(name) ?? null
  }

  partition({ topic, partition }: TopicPartition): PartitionView | null {
    const known = this.#topics.get(topic)
    return known === undefined ? null : partitionIn(known, partition)
  }

  /** Returns the reason why a topic or partition is unknown, such as TOPIC_AUTHORIZATION_FAILED. */
  errorOf(topic: string): number {
    return this.#errors.get(topic) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  }

  /** Without topic IDs, a recreated topic looks like stale metadata of the old one. */
  forgetTopic(name: string): void {
    this.#topics.delete(name)
  }

  forgetBrokers(): void {
    this.#brokers.clear()
    this.#controllerId = -1
    this.invalidateLeaders()
  }

  /** Marks the leaders of every topic as stale until that topic is refreshed. */
  invalidateLeaders(): void {
    this.#trusted.clear()
  }

  /** Returns the leader of a partition, or null if there is none or the metadata is stale. */
  trustedLeader(partition: TopicPartition): number | null {
    const leaderId = this.#trusted.has(partition.topic) ? (this.partition(partition)?.leaderId ?? -1) : -1
    return leaderId < 0 ? null : leaderId
  }

  /** Applies a Metadata response. Partition data with an older leader epoch of the same topic ID is ignored. */
  learn(response: MetadataResponse): void {
    this.#clusterId = response.clusterId ?? this.#clusterId
    this.#controllerId = response.controllerId
    this.#brokers = new Map(response.brokers.map((broker) => [broker.nodeId, broker]))
    for (const topic of response.topics) {
      if (topic.name === null) continue
      this.#trusted.add(topic.name)
      if (topic.errorCode === ErrorCode.NONE) this.#errors.delete(topic.name)
      else this.#errors.set(topic.name, topic.errorCode)
      if (topic.errorCode === ErrorCode.NONE) this.#topics.set(topic.name, this.#merge(topic.name, topic))
      else if (topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) this.#topics.delete(topic.name)
    }
  }

  #merge(name: string, { topicId, isInternal, partitions }: MetadataResponse['topics'][number]): TopicView {
    const known = this.#topics.get(name)
    // Without topic IDs (before Kafka 2.8), a lower epoch can also belong to a recreated topic.
    const old = topicId !== ZERO_UUID && known?.topicId === topicId ? known : undefined
    const merged = partitions.map((one): PartitionView => {
      const before = old === undefined ? null : partitionIn(old, one.partitionIndex)
      if (before !== null && before.leaderEpoch > one.leaderEpoch) return before
      return {
        partition: one.partitionIndex,
        leaderId: one.leaderId,
        leaderEpoch: one.leaderEpoch,
        replicas: one.replicaNodes,
        isr: one.isrNodes,
        offlineReplicas: one.offlineReplicas,
        errorCode: one.errorCode,
      }
    })
    return { name, topicId, isInternal, partitions: merged.sort((a, b) => a.partition - b.partition) }
  }
}

/** Brokers list all partitions from 0, so the index usually equals the partition number. */
function partitionIn({ partitions }: TopicView, partition: number): PartitionView | null {
  const expected = partitions[partition]
  return expected?.partition === partition ? expected : (partitions.find((one) => one.partition === partition) ?? null)
}
