/** The requests that brokers and clients send to the controller in the large-metadata benchmark. */
import { registeredFeatures } from '@kavka/controller'
import type { IndexedImage, PartitionRegistration, TopicImage } from '@kavka/controller'
import { ApiKey, errorCodesIn, errorName, uuidFromBytes } from '@kavka/protocol'
import type { NodeId, Uuid } from '@kavka/protocol'
import { createHash } from 'node:crypto'
import { CLUSTER_ID } from './metered-quorum.ts'
import type { MeteredQuorum } from './metered-quorum.ts'

const RACK_COUNT = 3

export interface IsrChange {
  readonly topic: TopicImage
  readonly partition: PartitionRegistration
  readonly isr: readonly NodeId[]
}

export class Operations {
  readonly #quorum: MeteredQuorum

  constructor(quorum: MeteredQuorum) {
    this.#quorum = quorum
  }

  get image(): IndexedImage {
    return this.#quorum.active!.loader.image
  }

  register(brokerId: NodeId): Promise<void> {
    return this.#request(ApiKey.BrokerRegistration, 4, {
      brokerId,
      clusterId: CLUSTER_ID,
      incarnationId: uuidOf(`incarnation-${brokerId}`),
      listeners: [{ name: 'PLAINTEXT', host: `broker-${brokerId}`, port: 9092, securityProtocol: 0 }],
      features: registeredFeatures.map(({ name, min, max }) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
      })),
      rack: `rack-${brokerId % RACK_COUNT}`,
      isMigratingZkBroker: false,
      logDirs: [uuidOf(`directory-${brokerId}`)],
      previousBrokerEpoch: -1,
    })
  }

  heartbeat(brokerId: NodeId, wantFence = false): Promise<void> {
    return this.#request(ApiKey.BrokerHeartbeat, 1, {
      brokerId,
      brokerEpoch: this.#epochOf(brokerId),
      currentMetadataOffset: this.image.offset,
      wantFence,
      wantShutDown: false,
      fullLogDirs: [],
      offlineLogDirs: [],
      cordonedLogDirs: null,
    })
  }

  createTopic(name: string, numPartitions: number): Promise<void> {
    const topics = [{ name, numPartitions, replicationFactor: 3, assignments: [], configs: [] }]
    return this.#request(ApiKey.CreateTopics, 7, { topics, timeoutMs: 60_000, validateOnly: false })
  }

  /** Sends one AlterPartition request from each leader. */
  async alterIsrs(changes: readonly IsrChange[]): Promise<void> {
    for (const brokerId of new Set(changes.map(({ partition }) => partition.leader!))) {
      const own = changes.filter(({ partition }) => partition.leader === brokerId)
      const topics = own.map(({ topic, partition: { partition, leaderEpoch, partitionEpoch }, isr }) => {
        const newIsrWithEpochs = isr.map((id) => ({ brokerId: id, brokerEpoch: this.#epochOf(id) }))
        const state = { leaderEpoch, partitionEpoch, leaderRecoveryState: 0, newIsr: [], newIsrWithEpochs }
        return { topicId: topic.id, partitions: [{ partitionIndex: partition, ...state }] }
      })
      await this.#request(ApiKey.AlterPartition, 3, { brokerId, brokerEpoch: this.#epochOf(brokerId), topics })
    }
  }

  /** Returns the changes that add a broker to the ISR of all its partitions. */
  rejoiningOf(brokerId: NodeId): IsrChange[] {
    const { index, topics } = this.image
    return [...index.byReplica.get(brokerId)!.byTopic].flatMap(([topicId, numbers]) => {
      const topic = topics.byId.get(topicId)!
      const partitions = numbers.map((number) => topic.partitions[number]!)
      return partitions.map((partition) => ({ topic, partition, isr: [...partition.isr, brokerId] }))
    })
  }

  #epochOf(brokerId: NodeId): number {
    return this.image.brokers.get(brokerId)!.epoch
  }

  async #request(apiKey: number, apiVersion: number, body: object): Promise<void> {
    const response = await this.#quorum.request<object>(apiKey, apiVersion, body)
    const errorCode = [...errorCodesIn(response)].find((code) => code !== 0)
    if (errorCode !== undefined) throw new Error(`a request with API key ${apiKey} failed with ${errorName(errorCode)}`)
  }
}

export function uuidOf(name: string): Uuid {
  return uuidFromBytes(createHash('sha256').update(name).digest().subarray(0, 16))
}
