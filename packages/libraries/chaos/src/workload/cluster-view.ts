import type { BrokerAddress, BrokerConnection } from '@kavka/client'
import { ZERO_UUID } from '@kavka/protocol'
import type { MetadataResponse, Uuid } from '@kavka/protocol'
import type { ClusterAccess } from '../cluster/cluster-access.ts'
import type { PartitionView } from '../history/operation.ts'
import type { HistoryRecorder } from '../history/recorder.ts'
import { pauseMs } from '../waiting.ts'

const RESPONSE_MS_MAX = 1000
const WATCH_EVERY_MS = 50

/**
 * The combined metadata of all brokers. The view polls each broker and records changes. Like a Kafka client, it trusts
 * the highest leader epoch.
 */
export class ClusterView {
  readonly topic: string
  readonly access: ClusterAccess
  topicId: Uuid = ZERO_UUID
  readonly #history: HistoryRecorder
  readonly #addresses = new Map<number, BrokerAddress>()
  readonly #partitions = new Map<string, PartitionView>()
  readonly #replicas = new Map<string, readonly number[]>()
  readonly #unreachable = new Set<number>()
  readonly #loops: Promise<void>[] = []
  #controller = { leader: -1, epoch: -1 }
  #stopped = false

  constructor(topic: string, access: ClusterAccess, history: HistoryRecorder) {
    this.topic = topic
    this.access = access
    this.#history = history
  }

  /** Polls only advertised addresses, because a bootstrap address can lead to a different broker each time. */
  watch(brokers: readonly (BrokerAddress & { readonly nodeId: number })[]): void {
    for (const { nodeId, host, port } of brokers) {
      const isNew = !this.#addresses.has(nodeId)
      this.#addresses.set(nodeId, { host, port })
      if (isNew) this.#loops.push(this.#watchLoop(nodeId))
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await Promise.all(this.#loops)
  }

  /** The last known leader of the metadata quorum. */
  get controller(): number {
    return this.#controller.leader
  }

  learnController(leader: number, epoch: number): void {
    if (epoch >= this.#controller.epoch) this.#controller = { leader, epoch }
  }

  partition(key: string): PartitionView | null {
    return this.#partitions.get(key) ?? null
  }

  /** Returns the replica node IDs of a partition. */
  replicas(key: string): readonly number[] {
    return this.#replicas.get(key) ?? []
  }

  partitions(): readonly PartitionView[] {
    return [...this.#partitions.values()]
  }

  address(nodeId: number): BrokerAddress | null {
    return this.#addresses.get(nodeId) ?? null
  }

  nodeIds(): readonly number[] {
    return [...this.#addresses.keys()].sort((a, b) => a - b)
  }

  /** The brokers that did not respond to the last poll. */
  unreachable(): number[] {
    return [...this.#unreachable]
  }

  async #watchLoop(broker: number): Promise<void> {
    let connection: BrokerConnection | null = null
    let lastSeen = ''
    while (!this.#stopped) {
      const operation = this.#history.draft({ f: 'metadata', process: `watch ${broker}`, broker, partitions: [] })
      try {
        connection ??= await this.access.open(this.address(broker)!)
        const answer: MetadataResponse = await connection.request(
          'Metadata',
          { topics: [{ name: this.topic }], allowAutoTopicCreation: false },
          { versionMax: 12, timeoutMs: RESPONSE_MS_MAX },
        )
        this.#unreachable.delete(broker)
        const seen = { partitions: this.#learn(answer) }
        const text = JSON.stringify(seen)
        if (text !== lastSeen && seen.partitions.length > 0) operation.ok(seen)
        lastSeen = text
      } catch {
        this.#unreachable.add(broker)
        connection?.close()
        connection = null
      }
      await pauseMs(WATCH_EVERY_MS)
    }
    connection?.close()
  }

  #learn({ brokers, topics }: MetadataResponse): PartitionView[] {
    this.watch(brokers)
    if (topics[0]?.errorCode === 0) this.topicId = topics[0].topicId
    for (const topic of topics)
      for (const one of topic.partitions) this.#replicas.set(`${topic.name}-${one.partitionIndex}`, one.replicaNodes)
    const partitions = topics.flatMap((topic) =>
      topic.partitions.map((one): PartitionView => ({
        key: `${topic.name}-${one.partitionIndex}`,
        leader: one.leaderId,
        leaderEpoch: one.leaderEpoch,
        isr: [...one.isrNodes].sort((a, b) => a - b),
      })),
    )
    for (const partition of partitions) {
      const known = this.#partitions.get(partition.key)
      if (known === undefined || known.leaderEpoch <= partition.leaderEpoch)
        this.#partitions.set(partition.key, partition)
    }
    return partitions.sort((a, b) => a.key.localeCompare(b.key))
  }
}
