/** A simulated cluster with a bucket and one client, for scripted tests. Node 1 is the controller. */
import { ApiKey, buildBatch, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type {
  BatchOptions,
  CreateTopicsResponse,
  FetchResponse,
  FetchResponsePartitionData,
  IncrementalAlterConfigsResponse,
  ListOffsetsResponse,
  NodeId,
  ProduceResponse,
} from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import { Client } from '../clients/client.ts'
import { Cluster } from '../cluster.ts'
import { shadowBatchesOf } from '../node/shadow-log.ts'
import { Hosts } from '../operator/hosts.ts'
import type { OperatorLoad } from '../operator/operator-load.ts'
import { SCRIPTED_SWARM } from '../scripted-swarm.ts'
import { World } from '../world/world.ts'

type Settings = Readonly<Record<string, string>>

export const Position = { latest: -1, earliest: -2, maxTimestamp: -3, earliestLocal: -4, latestTiered: -5 } as const
export const TIERED = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'retention.ms': '-1' }
export const TASK_INTERVAL_MS = 500

const TIMEOUT_MS = 60_000
const RUN_MS_MAX = 600_000
const POLL_MS = 100

interface ProduceOptions {
  readonly value?: Buffer
  readonly valueBytes?: number
  readonly key?: string
  readonly timestamp?: number
  readonly transactionalId?: string
  readonly acks?: number
}

export interface TieredClusterOptions {
  readonly nodeCount?: number
  /** With more than one, any node can be the active controller. */
  readonly voterCount?: number
  readonly segmentBytes?: number
  readonly properties?: Settings
  /** Clusters in one world share its bucket. See `ClusterOptions` for the generation. */
  readonly world?: World
  readonly generation?: number
  readonly clientPort?: number
  /** Overrides the layout of the hosts' disks. */
  readonly operator?: Partial<Pick<OperatorLoad, 'theme' | 'dataDirectories' | 'metadataDirectory'>>
}

/** Runs `scenario` on the virtual clock. It also fails if an invariant of the bucket is violated. */
export function withTieredCluster(
  options: TieredClusterOptions,
  scenario: (cluster: TieredCluster) => Promise<void>,
): Promise<void> {
  return playScenario(new TieredCluster(options), scenario)
}

export async function playScenario<C extends TieredCluster>(
  cluster: C,
  scenario: (cluster: C) => Promise<void>,
): Promise<void> {
  const { world } = cluster
  let isOver = false
  const played = cluster.heal().then(() => scenario(cluster))
  const end = (): void => void (isOver = true)
  played.then(end, end)
  const isInTime = await world.run(() => isOver, RUN_MS_MAX)
  if (!isInTime) throw new Error(`The scenario did not end: ${JSON.stringify(world.violation)}`)
  await played
}

export class TieredCluster {
  readonly world: World
  readonly bucket: World['bucket']
  readonly cluster: Cluster
  readonly hosts: Hosts
  readonly client: Client

  constructor({
    nodeCount = 1,
    voterCount = 1,
    segmentBytes,
    properties,
    world = new World({ seed: 1 }),
    generation = 0,
    clientPort,
    operator: layout,
  }: TieredClusterOptions) {
    this.world = world
    this.bucket = world.bucket
    const operator: OperatorLoad = {
      theme: 'trash',
      steps: [],
      stepCount: 0,
      nodeCount,
      voterCount,
      quorum: 'static',
      replicationFactor: 1,
      dataDirectories: ['/data', '/data2'],
      metadataDirectory: '/metadata',
      ...layout,
      segmentBytes: segmentBytes ?? null,
      properties: {
        'kavka.bucket.url': 's3://bucket/test',
        'remote.log.manager.task.interval.ms': String(TASK_INTERVAL_MS),
        'log.retention.check.interval.ms': '1000',
        'log.initial.task.delay.ms': '0',
        'log.flush.offset.checkpoint.interval.ms': '1000',
        'min.insync.replicas': '1',
        ...properties,
      },
    }
    const tiering = {
      properties: {},
      isEnabledAtCreation: false,
      changesSettings: false,
      retentionBytes: -1,
      latencyMs: 0,
      storeFaults: [],
    }
    const swarm = { ...SCRIPTED_SWARM, nodeCount, voterCount, operator, tiering }
    this.world.applies = (predicate) => /^[BD]\d/.test(predicate)
    this.cluster = new Cluster({ swarm, generation, clientPort }, this.world)
    this.hosts = new Hosts(operator, this.cluster)
    this.client = new Client(generation === 0 ? 'client' : `client-${generation}`, 100, this.cluster)
  }

  sleep(delayMs: number): Promise<void> {
    return this.client.process.sleep(delayMs)
  }

  async until(holds: () => boolean | Promise<boolean>): Promise<void> {
    const untilMs = this.world.nowMs + TIMEOUT_MS
    while (!(await holds())) {
      if (this.world.nowMs > untilMs) throw new Error(`Timed out waiting for ${String(holds)}`)
      await this.sleep(POLL_MS)
    }
  }

  /** Starts the nodes that are down. */
  heal(): Promise<void> {
    this.hosts.startAll()
    return this.until(() => this.hosts.problem() === null)
  }

  /** Returns the result of `work` and how long it took. */
  async timed<T>(work: Promise<T>): Promise<{ readonly result: T; readonly elapsedMs: number }> {
    const startedMs = this.world.nowMs
    const result = await work
    return { result, elapsedMs: this.world.nowMs - startedMs }
  }

  leaderOf(topic: string): NodeId {
    return this.hosts.image.topics.byName.get(topic)!.partitions[0]!.leader!
  }

  /** Stops the leader of the topic, and waits for its successor. */
  async failOver(topic: string, how: 'clean' | 'kill' = 'clean'): Promise<void> {
    const before = this.leaderOf(topic)
    await this.hosts.stop(before, how)
    await this.until(() => this.leaderOf(topic) !== before && this.hosts.isCurrent(this.leaderOf(topic)))
  }

  async ask<Response extends object>(to: number, apiKey: number, apiVersion: number, body: object): Promise<Response> {
    const response = await ask<Response>(this.client, to as NodeId, { apiKey, apiVersion, body }, TIMEOUT_MS)
    if (response === null) throw new Error(`Node ${to} did not respond to API ${apiKey}`)
    return response
  }

  /** The topic has one partition. */
  async createTopic(name: string, settings: Settings, brokerIds: readonly number[] = [1]): Promise<void> {
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
    const assignments = [{ partitionIndex: 0, brokerIds }]
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }]
    const response = await this.ask<CreateTopicsResponse>(1, ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
    expectNone(response.topics[0]!)
    await this.heal()
  }

  /** A null topic stands for all brokers. */
  async configure(topic: string | null, settings: Settings): Promise<void> {
    const configs = Object.entries(settings).map(([name, value]) => ({ name, configOperation: 0, value }))
    const resourceType = topic === null ? ConfigResourceType.BROKER : ConfigResourceType.TOPIC
    const body = { resources: [{ resourceType, resourceName: topic ?? '', configs }] }
    expectNone(
      (await this.ask<IncrementalAlterConfigsResponse>(1, ApiKey.IncrementalAlterConfigs, 1, body)).responses[0]!,
    )
  }

  /** Writes `count` batches of one record. */
  async produce(name: string, count: number, options: BatchOptions & ProduceOptions = {}): Promise<void> {
    const {
      valueBytes = 1_000,
      value = Buffer.alloc(valueBytes),
      key = 'key',
      transactionalId = null,
      acks = -1,
    } = options
    for (let index = 0; index < count; index++) {
      const timestamp = options.timestamp ?? Math.floor(this.client.process.wallMs())
      const records = buildBatch([{ timestamp, key: Buffer.from(key), value }], options)
      const topicData = [{ name, partitionData: [{ index: 0, records }] }]
      const body = { transactionalId, acks, timeoutMs: 5_000, topicData }
      const response = await this.ask<ProduceResponse>(this.leaderOf(name), ApiKey.Produce, 12, body)
      expectNone(response.responses[0]!.partitionResponses[0]!)
    }
  }

  /** Waits until only the bucket has the topic's records. */
  async untilRemote(topic: string): Promise<void> {
    const end = await this.offsetAt(topic, Position.latest)
    await this.until(async () => (await this.offsetAt(topic, Position.earliestLocal)) >= end)
  }

  async offsetAt(name: string, timestamp: number): Promise<number> {
    const body = { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }] }
    const response = await this.ask<ListOffsetsResponse>(this.leaderOf(name), ApiKey.ListOffsets, 11, body)
    return expectNone(response.topics[0]!.partitions[0]!).offset
  }

  /** Sends one fetch for the given offset of each topic. The topics must have the same leader. */
  async fetch(offsets: Readonly<Record<string, number>>, options: object = {}): Promise<FetchResponsePartitionData[]> {
    const topics = Object.entries(offsets).map(([topic, fetchOffset]) => ({
      topic,
      partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }],
    }))
    const body = { replicaId: -1, maxWaitMs: 500, minBytes: 1, maxBytes: 2 ** 22, topics, ...options }
    const response = await this.ask<FetchResponse>(this.leaderOf(topics[0]!.topic), ApiKey.Fetch, 12, body)
    return response.responses.map(({ partitions }) => partitions[0]!)
  }

  /** Returns the base offsets of all batches. */
  async readAll(topic: string): Promise<number[]> {
    const offsets: number[] = []
    const end = await this.offsetAt(topic, Position.latest)
    for (let next = await this.offsetAt(topic, Position.earliest); next < end; next = (offsets.at(-1) ?? next - 1) + 1)
      offsets.push(...offsetsIn(expectNone((await this.fetch({ [topic]: next }))[0]!)))
    return offsets
  }

  /** The first offsets of the `.log` objects in the bucket, whether they count or not. */
  chunkOffsets(): number[] {
    return this.bucket.keys().flatMap((key) => /(\d+)\.log$/.exec(key)?.slice(1).map(Number) ?? [])
  }

  /** The objects that no committed manifest leads to. */
  orphans(): string[] {
    return this.bucket.keys().filter((key) => !this.cluster.bucket.counts(key))
  }
}

export function offsetsIn({ records }: FetchResponsePartitionData): number[] {
  return shadowBatchesOf(records ?? Buffer.alloc(0)).map(({ base }) => base)
}

export function range(start: number, end: number): number[] {
  return Array.from({ length: end - start }, (_, index) => start + index)
}

function expectNone<T extends { readonly errorCode: number }>(result: T): T {
  if (result.errorCode !== ErrorCode.NONE) throw new Error(`The request failed: ${JSON.stringify(result)}`)
  return result
}
