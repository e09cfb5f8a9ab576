/** Cluster metadata for tests. Decisions are applied directly, without a quorum or timers. */
import { loadBrokerConfig, seededRandom } from '@kavka/kernel'
import type { LogEvent, Random } from '@kavka/kernel'
import { ApiKey, uuidFromBytes } from '@kavka/protocol'
import type {
  BrokerHeartbeatResponse,
  BrokerRegistrationResponse,
  LeaderEpoch,
  NodeId,
  ReportReplicaLogsRequestReplicaLog,
  UpdateFeaturesResponse,
  Uuid,
} from '@kavka/protocol'
import { authorizerOf } from '../metadata/access/permissions.ts'
import { Reachability } from '../metadata/reachability.ts'
import { BrokerSessions } from '../metadata/brokers/broker-sessions.ts'
import { fenceBroker } from '../metadata/brokers/broker-transitions.ts'
import type { ControllerSettings, Decision, DecisionContext } from '../metadata/decision.ts'
import { replayBatch } from '../metadata/delta.ts'
import { bootstrapRecords } from '../metadata/bootstrap.ts'
import { FORMAT_FEATURE } from '../metadata/features/format-level.ts'
import { registeredFeatures } from '../metadata/features/readable-parts.ts'
import type { PartitionRegistration, TopicImage } from '../metadata/image.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import { endHandovers } from '../metadata/partitions/handover.ts'
import { emptyIndexedImage, partitionsIn } from '../metadata/partition-index.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { UncleanRecovery } from '../metadata/unclean-recovery/unclean-recovery.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import type { ControllerRequest } from '../ports.ts'
import { decideRequest } from '../quorum-controller/request-operations.ts'
import { wireFeatures } from './wire-features.ts'

export const CLUSTER_ID = 'test-cluster-0000000000'

export function settingsOf(properties: Readonly<Record<string, string>> = {}): ControllerSettings {
  const loaded = loadBrokerConfig(
    new Map(
      Object.entries({
        'process.roles': 'broker,controller',
        'node.id': '100',
        'controller.quorum.voters': '100@localhost:9093',
        listeners: 'PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093',
        'controller.listener.names': 'CONTROLLER',
        ...properties,
      }),
    ),
  )
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  return { clusterId: CLUSTER_ID, nodeId: 100 as NodeId, config: loaded.value.config }
}

/** Returns a deterministic UUID for the seed. */
export function testUuid(seed: number): Uuid {
  const bytes = Buffer.alloc(16, 7)
  bytes.writeUInt32BE(seed, 12)
  return uuidFromBytes(bytes)
}

export interface TestBroker {
  readonly rack?: string | null
  readonly host?: number
  readonly port?: number
  readonly incarnation?: number
  readonly previousBrokerEpoch?: number
  readonly logDirs?: readonly Uuid[]
  /** A feature that the broker's release lacks. */
  readonly lacks?: string
}

export class TestCluster {
  image: IndexedImage = emptyIndexedImage
  nowMs = 0
  voterIds: readonly number[] = []
  /** The principal of the requests. */
  principal = 'User:ANONYMOUS'
  readonly batches: (readonly MetadataRecord[])[] = []
  readonly sessions = new BrokerSessions({ sessionTimeoutMs: 9000 })
  readonly events: LogEvent[] = []
  readonly recovery = new UncleanRecovery({ nowMs: () => this.nowMs, log: (event) => this.events.push(event) })
  /** The brokers that have sent no heartbeat to this controller. */
  readonly unconfirmed = new Set<number>()
  readonly settings: ControllerSettings
  readonly random: Random
  /** Whether each leader confirms its handovers as soon as they are committed. */
  confirmsHandovers = true
  #incarnations = 0

  constructor(
    options: {
      readonly properties?: Readonly<Record<string, string>>
      readonly seed?: number
      readonly isMinIsrUnset?: boolean
    } = {},
  ) {
    this.settings = { ...settingsOf(options.properties), isMinIsrUnset: options.isMinIsrUnset ?? false }
    this.random = seededRandom(options.seed ?? 1)
    this.commit(bootstrapRecords(this.context))
  }

  get context(): DecisionContext {
    return {
      image: this.image,
      settings: this.settings,
      random: this.random,
      rules: optionalFeatures,
      isUnconfirmed: (id) => this.unconfirmed.has(id),
      isNearlyFull: (id) => this.sessions.isNearlyFull(id),
      fullLogDirs: (id) => this.sessions.fullLogDirs(id),
    }
  }

  commit(records: readonly MetadataRecord[]): number {
    if (records.length > 0) {
      this.batches.push(records)
      this.image = replayBatch(this.image, records, this.image.offset + 1, 1 as LeaderEpoch)
      for (const record of records) {
        if (record.kind === 'broker-change' && record.fenced === true)
          this.sessions.fenced(record.brokerId, this.image.offset)
      }
      if (this.confirmsHandovers) this.endHandovers('ready')
    }
    return this.image.offset
  }

  endHandovers(outcome: 'ready' | 'timed-out'): void {
    this.commit(endHandovers(this.context, [...partitionsIn(this.image, this.image.index.handingOver)], outcome))
  }

  apply<Response>(decision: Decision<Response>): Response {
    return decision.respond(this.commit(decision.records))
  }

  request<Response>(
    apiKey: number,
    apiVersion: number,
    body: unknown,
    meaning: Pick<ControllerRequest, 'topicIds'> = {},
  ): Response {
    const scheduler = { monotonicMs: () => this.nowMs, wallMs: () => 0, after: never, soon: never }
    const quorum = { state: { voterIds: this.voterIds } as never }
    const authorizer = authorizerOf(this.settings.config)
    const services = {
      sessions: this.sessions,
      recovery: this.recovery,
      scheduler,
      quorum,
      authorizer,
      audit: { denied: never },
      tokenKeys: null,
      reachability: new Reachability(),
      onReachable: () => {},
    }
    return this.apply(
      decideRequest(
        this.context,
        { apiKey, apiVersion, body, principal: this.principal, clientHost: '10.0.0.1', ...meaning },
        services,
      ),
    ) as Response
  }

  register(id: number, broker: TestBroker = {}): BrokerRegistrationResponse {
    const existing = this.image.brokers.get(id as NodeId)
    return this.request(ApiKey.BrokerRegistration, 4, {
      brokerId: id,
      clusterId: CLUSTER_ID,
      incarnationId: testUuid(1000 + (broker.incarnation ?? 100 + ++this.#incarnations)),
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: broker.port ?? 9000 + id, securityProtocol: 0 }],
      features: wireFeatures.filter(({ name }) => name !== broker.lacks),
      hostId: broker.host ?? -1,
      rack: broker.rack ?? null,
      isMigratingZkBroker: false,
      logDirs: broker.logDirs ?? [testUuid(id)],
      previousBrokerEpoch: broker.previousBrokerEpoch ?? existing?.epoch ?? -1,
    })
  }

  heartbeat(
    id: number,
    wants: {
      fence?: boolean
      shutDown?: boolean
      offset?: number
      epoch?: number
      offlineLogDirs?: readonly Uuid[]
      isNearlyFull?: boolean
      fullLogDirs?: readonly Uuid[]
    } = {},
  ): BrokerHeartbeatResponse {
    return this.request(ApiKey.BrokerHeartbeat, 1, {
      brokerId: id,
      brokerEpoch: wants.epoch ?? this.image.brokers.get(id as NodeId)?.epoch ?? -1,
      currentMetadataOffset: wants.offset ?? this.image.offset,
      wantFence: wants.fence ?? false,
      wantShutDown: wants.shutDown ?? false,
      offlineLogDirs: wants.offlineLogDirs ?? [],
      cordonedLogDirs: null,
      isNearlyFull: wants.isNearlyFull ?? false,
      fullLogDirs: wants.fullLogDirs ?? [],
    })
  }

  /** `lacks` is a feature that the controller's release does not have. */
  registerController(id: number, lacks: string): void {
    const features = registeredFeatures.filter(({ name }) => name !== lacks)
    const controller = { controllerId: id as NodeId, incarnationId: testUuid(id), endpoints: [], features }
    this.commit([{ kind: 'register-controller', ...controller }])
  }

  /** Puts the cluster at the format level of a cluster that release 0.4.0 created. */
  unfinalized(): this {
    this.commit([{ kind: 'feature-level', name: FORMAT_FEATURE.name, level: 0 }])
    return this
  }

  setFormatLevel(level: number, upgradeType = 1): UpdateFeaturesResponse {
    const featureUpdates = [{ feature: FORMAT_FEATURE.name, maxVersionLevel: level, upgradeType }]
    return this.request(ApiKey.UpdateFeatures, 2, { featureUpdates, validateOnly: false })
  }

  /** Registers and unfences the brokers. */
  start(...ids: readonly number[]): this {
    for (const id of ids) {
      this.register(id)
      this.heartbeat(id)
    }
    return this
  }

  fence(id: number): void {
    const broker = this.image.brokers.get(id as NodeId)!
    this.commit(fenceBroker(this.context, broker))
    this.sessions.ended(broker.id, broker.epoch)
  }

  /** Reports the broker's replica of partition 0. By default, it is intact and in the broker's first directory. */
  reportLog(id: number, name: string, log: Partial<ReportReplicaLogsRequestReplicaLog> = {}): void {
    const { epoch, logDirs } = this.image.brokers.get(id as NodeId)!
    const replica = {
      topicId: this.topic(name).id,
      partitionIndex: 0,
      partitionEpoch: this.partition(name).partitionEpoch,
    }
    const content = {
      state: 0,
      directoryId: logDirs[0],
      lastEpoch: 0,
      lastEpochStartOffset: 0,
      endOffset: 100,
      highWatermark: 0,
      wasAlwaysEmpty: false,
      hasLostFiles: false,
    }
    const replicaLogs = [{ ...replica, ...content, ...log }]
    this.request(ApiKey.ReportReplicaLogs, 0, { brokerId: id, brokerEpoch: epoch, replicaLogs })
  }

  /** Reports that the broker has verified its replica of partition 0 for a reassignment. */
  reportVerified(id: number, name: string, verifiedPartitionEpoch: number = this.partition(name).partitionEpoch): void {
    const { epoch, logDirs } = this.image.brokers.get(id as NodeId)!
    const topics = [{ topicId: this.topic(name).id, partitions: [{ partitionIndex: 0, verifiedPartitionEpoch }] }]
    const directories = [{ id: logDirs[0], topics }]
    const { principal } = this
    this.principal = `Node:${id}`
    this.request(ApiKey.AssignReplicasToDirs, 0, { brokerId: id, brokerEpoch: epoch, directories, replicaLogs: [] })
    this.principal = principal
  }

  /** Runs unclean recovery now, and again after `waitMs`. */
  recover(waitMs = 0): void {
    this.commit(this.recovery.elections(this.context))
    this.nowMs += waitMs
    this.commit(this.recovery.elections(this.context))
  }

  createTopic(
    name: string,
    assignment: readonly (readonly number[])[],
    configs: Readonly<Record<string, string>> = {},
  ): void {
    const response = this.request<{ topics: { errorCode: number; errorMessage: string }[] }>(ApiKey.CreateTopics, 7, {
      topics: [
        {
          name,
          numPartitions: -1,
          replicationFactor: -1,
          assignments: assignment.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
          configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
        },
      ],
      timeoutMs: 1000,
      validateOnly: false,
    })
    if (response.topics[0]!.errorCode !== 0) throw new Error(response.topics[0]!.errorMessage)
  }

  topic(name: string): TopicImage {
    const topic = this.image.topics.byName.get(name)
    if (topic === undefined) throw new Error(`no topic ${name}`)
    return topic
  }

  partition(name: string, partition = 0): PartitionRegistration {
    return this.topic(name).partitions[partition]!
  }

  /** Sends AlterPartition as the leader would. `overrides` can make the request invalid. */
  alterIsr(name: string, isr: readonly number[], overrides: Readonly<Record<string, unknown>> = {}): number {
    const { leader, leaderEpoch, partitionEpoch } = this.partition(name)
    const epochOf = (id: number): number => this.image.brokers.get(id as NodeId)?.epoch ?? -1
    const { partition = {}, ...top } = overrides as { partition?: object }
    const response = this.request<{ errorCode: number; topics: { partitions: { errorCode: number }[] }[] }>(
      ApiKey.AlterPartition,
      3,
      {
        brokerId: leader ?? -1,
        brokerEpoch: epochOf(leader ?? -1),
        topics: [
          {
            topicId: this.topic(name).id,
            partitions: [
              {
                partitionIndex: 0,
                leaderEpoch,
                partitionEpoch,
                newIsr: [],
                leaderRecoveryState: 0,
                newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(brokerId) })),
                ...partition,
              },
            ],
          },
        ],
        ...top,
      },
    )
    return response.errorCode === 0 ? response.topics[0]!.partitions[0]!.errorCode : response.errorCode
  }

  setConfig(resourceType: number, resourceName: string, name: string, value: string | null): number {
    const response = this.request<{ responses: { errorCode: number }[] }>(ApiKey.IncrementalAlterConfigs, 1, {
      resources: [{ resourceType, resourceName, configs: [{ name, configOperation: value === null ? 1 : 0, value }] }],
      validateOnly: false,
    })
    return response.responses[0]!.errorCode
  }
}

function never(): never {
  return undefined as never
}
