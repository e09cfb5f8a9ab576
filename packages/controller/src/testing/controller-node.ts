import { AuditTrail } from '../audit/audit-trail.ts'
import { seededRandom, silentLogger } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { partitionsIn } from '../metadata/partition-index.ts'
import { MetadataLoader } from '../loader/metadata-loader.ts'
import type { ControllerReply, LivenessProbe } from '../ports.ts'
import { QuorumController } from '../quorum-controller/quorum-controller.ts'
import { FakeQuorum } from './fake-quorum.ts'
import { jsonRecordCodec } from './json-record-codec.ts'
import { CLUSTER_ID, settingsOf, testUuid } from './test-cluster.ts'
import { wireFeatures } from './wire-features.ts'

type Verdict = Awaited<ReturnType<LivenessProbe['probe']>>

/** A quorum controller in virtual time. The test controls commits and probe results. */
export class ControllerNode {
  readonly scheduler = new VirtualScheduler()
  readonly probes: number[] = []
  /** Probe results by port. The default is `answered`. */
  readonly verdicts = new Map<number, Verdict>()
  readonly loader = new MetadataLoader({ codec: jsonRecordCodec, scheduler: this.scheduler, log: silentLogger })
  readonly quorum = new FakeQuorum(100 as NodeId, this.loader)
  readonly controller: QuorumController
  /** The audit log messages, with their changes. */
  readonly audited: string[] = []
  /** The messages of the errors that have stopped the node. */
  readonly failures: string[] = []
  readonly #lastWants = new Map<number, object>()

  constructor(properties: Readonly<Record<string, string>> = {}) {
    const probe: LivenessProbe = {
      probe: ({ port }) => {
        this.probes.push(port)
        return Promise.resolve(this.verdicts.get(port) ?? 'answered')
      },
    }
    this.controller = new QuorumController(settingsOf(properties), {
      quorum: this.quorum,
      addresses: { endpointsOf: () => [], verify: () => Promise.resolve(null) },
      loader: this.loader,
      codec: jsonRecordCodec,
      probe,
      scheduler: this.scheduler,
      random: seededRandom(1),
      log: silentLogger,
      fail: ({ message }) => this.failures.push(message),
      audit: new AuditTrail({
        logger: { ...silentLogger, info: this.#noteAudit as Logger['info'] },
        clock: this.scheduler,
      }),
    })
  }

  readonly #noteAudit = ({ changed = [] }: { readonly changed?: readonly string[] }, message: string): void => {
    this.audited.push([message, ...changed].join(': '))
  }

  /** Becomes active and commits the bootstrap records. */
  async activate(): Promise<this> {
    this.quorum.lead()
    this.quorum.commit()
    return this.settle()
  }

  /** Runs pending event-loop ticks and commits their proposals. Leaders confirm their handovers at once. */
  async settle(ms = 0): Promise<this> {
    for (let i = 0; i < 3; i++) {
      await this.scheduler.advance(i === 0 ? ms : 0)
      this.quorum.commit()
    }
    await this.scheduler.advance(0)
    const { image } = this.loader
    if (!this.controller.isActive || image.index.handingOver.size === 0) return this
    for (const { topic, registration } of partitionsIn(image, image.index.handingOver)) {
      const { leader, partition: partitionIndex, partitionEpoch, handover } = registration
      const readyHandovers = [{ topicId: topic.id, partitionIndex, partitionEpoch, caughtUp: [handover!.successor] }]
      void this.heartbeat(leader!, { ...this.#lastWants.get(leader!), readyHandovers })
    }
    return this.settle()
  }

  request(apiKey: number, apiVersion: number, body: unknown): Promise<ControllerReply> {
    return this.controller.handle({
      apiKey,
      apiVersion,
      body,
      principal: 'User:a',
      clientId: 'c',
      clientHost: 'h',
      listener: 'L',
    })
  }

  register(id: number, incarnation = id, listeners = ['PLAINTEXT']): Promise<ControllerReply> {
    return this.request(ApiKey.BrokerRegistration, 4, {
      brokerId: id,
      clusterId: CLUSTER_ID,
      incarnationId: testUuid(incarnation),
      listeners: listeners.map((name, i) => ({
        name,
        host: 'localhost',
        port: 9000 + id + 100 * i,
        securityProtocol: 0,
      })),
      features: wireFeatures,
      rack: null,
      isMigratingZkBroker: false,
      logDirs: [testUuid(500 + id)],
      previousBrokerEpoch: this.epochOf(id),
    })
  }

  heartbeat(id: number, wants: object = {}): Promise<ControllerReply> {
    this.#lastWants.set(id, wants)
    return this.request(ApiKey.BrokerHeartbeat, 1, {
      brokerId: id,
      brokerEpoch: this.epochOf(id),
      currentMetadataOffset: this.loader.image.offset,
      wantFence: false,
      wantShutDown: false,
      fullLogDirs: [],
      offlineLogDirs: [],
      cordonedLogDirs: null,
      ...wants,
    })
  }

  /** Reports an intact log of partition 0. */
  reportLog(id: number, name: string): Promise<ControllerReply> {
    const { partitionEpoch } = this.partition(name)
    const replica = { topicId: this.loader.image.topics.byName.get(name)!.id, partitionIndex: 0, partitionEpoch }
    const log = {
      state: 0,
      directoryId: testUuid(500 + id),
      lastEpoch: 0,
      lastEpochStartOffset: 0,
      endOffset: 1,
      highWatermark: 0,
    }
    const body = { brokerId: id, brokerEpoch: this.epochOf(id), replicaLogs: [{ ...replica, ...log }] }
    return this.request(ApiKey.ReportReplicaLogs, 0, body)
  }

  createTopic(name: string, brokerIds: readonly number[]): Promise<ControllerReply> {
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds }],
      configs: [],
    }
    return this.request(ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 0, validateOnly: false })
  }

  alterIsr(name: string, isr: readonly number[]): Promise<ControllerReply> {
    const { leader, leaderEpoch, partitionEpoch } = this.partition(name)
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: this.epochOf(brokerId) }))
    const partition = {
      partitionIndex: 0,
      leaderEpoch,
      partitionEpoch,
      leaderRecoveryState: 0,
      newIsr: [],
      newIsrWithEpochs,
    }
    const topicId = this.loader.image.topics.byName.get(name)!.id
    return this.request(ApiKey.AlterPartition, 3, {
      brokerId: leader,
      brokerEpoch: this.epochOf(leader!),
      topics: [{ topicId, partitions: [partition] }],
    })
  }

  /** Registers and unfences the brokers, and opens their liveness streams. */
  async start(...ids: readonly number[]): Promise<this> {
    for (const id of ids) {
      void this.register(id)
      await this.settle()
      void this.heartbeat(id)
      this.controller.sessionOpened(id as NodeId, this.epochOf(id))
      await this.settle()
    }
    return this
  }

  epochOf(id: number): number {
    return this.loader.image.brokers.get(id as NodeId)?.epoch ?? -1
  }

  isFenced(id: number): boolean {
    return this.loader.image.brokers.get(id as NodeId)!.fenced
  }

  partition(name: string): {
    leader: number | null
    leaderEpoch: number
    partitionEpoch: number
    isr: readonly number[]
  } {
    return this.loader.image.topics.byName.get(name)!.partitions[0]!
  }
}

/** Exposes a request's reply, which is null while the request is pending. */
export function outcomeOf(reply: Promise<ControllerReply>): { value: ControllerReply | null } {
  const outcome: { value: ControllerReply | null } = { value: null }
  void reply.then((value) => {
    outcome.value = value
  })
  return outcome
}
