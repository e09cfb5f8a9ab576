/** The base of all simulated clients: an address, possibly stale metadata, and requests that may get no response. */
import type { Random } from '@kavka/kernel'
import { ApiKey } from '@kavka/protocol'
import type { MetadataResponse, NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { SimulatedProcess } from '@kavka/testkit'
import { ask } from './ask.ts'
import type { Request } from './ask.ts'
import { Connections } from './connections.ts'

export interface PartitionInfo {
  readonly topicId: Uuid
  readonly leader: NodeId | null
  readonly leaderEpoch: number
}

const METADATA_TIMEOUT_MS = 1_000

export class Client {
  readonly address: number
  readonly name: string
  readonly cluster: Cluster
  readonly process: SimulatedProcess
  readonly random: Random
  readonly connections = new Connections(this)
  /** Selects API versions, from 0 (the oldest supported) to 1 (the latest). */
  readonly #youth: number
  /** By `topic-partition`. */
  readonly partitions = new Map<string, PartitionInfo>()
  topics: readonly string[] = []
  #refreshing: Promise<void> | null = null

  constructor(name: string, address: number, cluster: Cluster) {
    this.name = name
    this.address = address
    this.cluster = cluster
    this.process = new SimulatedProcess(name, cluster.world)
    this.random = cluster.world.random(name)
    this.#youth = cluster.world.random(`${name} youth`).unit()
    cluster.network.bind(address, this.process)
  }

  versionOf({ apiVersion, oldestApiVersion = apiVersion }: Pick<Request, 'apiVersion' | 'oldestApiVersion'>): number {
    return oldestApiVersion + Math.floor(this.#youth * (apiVersion - oldestApiVersion + 1))
  }

  anyNode(): NodeId {
    const { nodeIds } = this.cluster
    return nodeIds[this.random.below(nodeIds.length)]!
  }

  /** Concurrent callers share one request. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = null
    })
    return this.#refreshing
  }

  async #refresh(): Promise<void> {
    const body = { topics: null, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: false }
    const request = { apiKey: ApiKey.Metadata, apiVersion: 13, oldestApiVersion: 10, body }
    const answer = await ask<MetadataResponse>(this, this.anyNode(), request, METADATA_TIMEOUT_MS)
    if (answer === null) return
    this.partitions.clear()
    this.topics = answer.topics.map(({ name }) => name!)
    for (const { name, topicId, partitions } of answer.topics) {
      for (const { partitionIndex, leaderId, leaderEpoch } of partitions) {
        this.partitions.set(`${name}-${partitionIndex}`, {
          topicId,
          leader: leaderId < 0 ? null : (leaderId as NodeId),
          leaderEpoch,
        })
      }
    }
  }

  async infoOf({ topic, partition }: TopicPartition): Promise<PartitionInfo | null> {
    if (!this.partitions.has(`${topic}-${partition}`)) await this.refresh()
    return this.partitions.get(`${topic}-${partition}`) ?? null
  }

  stale({ topic, partition }: TopicPartition): void {
    this.partitions.delete(`${topic}-${partition}`)
  }

  /**
   * Sleeps between requests. `intenseMs` is the duration in a high-intensity run. It is scaled to the request rate of
   * this run.
   */
  pause(intenseMs: number): Promise<void> {
    return this.process.sleep(this.inTempoMs(intenseMs))
  }

  /** Scales a duration from a high-intensity run to the request rate of this run. */
  inTempoMs(intenseMs: number): number {
    return intenseMs * this.cluster.swarm.tempo.paceFactor
  }

  get isOver(): boolean {
    return !this.process.isAlive
  }
}
