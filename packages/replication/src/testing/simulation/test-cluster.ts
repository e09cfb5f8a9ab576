/** Real replica managers on a fault-free network, for unit tests. Tests can control when logs sync. */
import { seededRandom } from '@kavka/kernel'
import type { ControllerChannel, MetadataImage } from '@kavka/controller'
import { ApiKey, nodeId } from '@kavka/protocol'
import type { AlterPartitionRequest, NodeId } from '@kavka/protocol'
import type { LogConfig, LogManagerOptions, PartitionLog } from '@kavka/storage'
import { topicDefaults } from '@kavka/testkit'
import type { VirtualScheduler } from '@kavka/testkit'
import type { LineageRules } from '../../feature-ports.ts'
import type { ReadReplica } from '../../ports.ts'
import { ModelController, TOPIC } from './model-controller.ts'
import { SimulatedBroker } from './simulated-broker.ts'
import { SimulatedDisk } from './simulated-disk.ts'
import type { ReplicationThrottles } from '../../streams/replication-throttle.ts'
import { SimulatedStreams } from './simulated-transport.ts'

export interface TestClusterOptions {
  readonly brokers: number
  readonly partitions?: number
  readonly config?: Partial<LogConfig>
  readonly manager?: Partial<LogManagerOptions>
  /** By default, a sync takes a random time of up to 1 ms. */
  readonly syncDelayMs?: number
  /** Whether a corrupt leader can read batches from the other replicas. */
  readonly repairsLogs?: boolean
  readonly replicaSelector?: 'leader' | 'rack-aware'
  readonly lineageRules?: LineageRules
  readonly throttles?: (id: NodeId) => ReplicationThrottles
}

export class TestCluster {
  readonly controller: ModelController
  readonly streams: SimulatedStreams
  readonly brokers: SimulatedBroker[] = []
  readonly alterPartitions: AlterPartitionRequest[] = []
  readonly #scheduler: VirtualScheduler
  readonly #random = seededRandom(7)

  static async open(options: TestClusterOptions, { scheduler }: { readonly scheduler: VirtualScheduler }) {
    const ids = Array.from({ length: options.brokers }, (_, index) => nodeId(index + 1))
    const cluster = new TestCluster(ids, options, scheduler)
    for (const id of ids) cluster.brokers.push(await cluster.#openBroker(id, options))
    return cluster
  }

  private constructor(ids: readonly NodeId[], options: TestClusterOptions, scheduler: VirtualScheduler) {
    const random = this.#random
    this.#scheduler = scheduler
    this.controller = new ModelController(
      ids,
      Array.from({ length: options.partitions ?? 1 }, () => ids),
    )
    this.streams = new SimulatedStreams({ delayMsMax: 0.2, fullProbability: 0, noticeMsMax: 1 }, { scheduler, random })
  }

  broker(id: number): SimulatedBroker {
    return this.brokers[id - 1]!
  }

  log(id: number, partition = 0): PartitionLog {
    return this.broker(id).logs.get({ topic: TOPIC, partition })!
  }

  /** From now on, syncs wait for `sync`. */
  holdSyncs(): void {
    for (const { disk } of this.brokers) disk.heldSyncs = []
  }

  /** Lets a broker sync everything that it has written. */
  async sync(id: number): Promise<void> {
    const held = this.broker(id).disk.heldSyncs!
    do {
      for (const done of held.splice(0)) done()
      await this.#scheduler.advance(1)
    } while (held.length > 0)
  }

  /** Publishes an image to brokers; by default the controller's latest image to all brokers. */
  publish(
    image: MetadataImage = this.controller.image,
    to: readonly NodeId[] = this.brokers.map(({ id }) => id),
  ): void {
    for (const broker of this.brokers) if (to.includes(broker.id)) broker.publish(image)
  }

  #openBroker(id: NodeId, options: TestClusterOptions): Promise<SimulatedBroker> {
    const [scheduler, random] = [this.#scheduler, this.#random]
    const readReplica: ReadReplica = async (other, request) =>
      options.repairsLogs === true && !this.controller.isFenced(other)
        ? this.broker(other).manager.readBatches(request)
        : { kind: 'unknown' }
    return SimulatedBroker.open(
      {
        id,
        logConfig: { ...topicDefaults, ...options.config },
        manager: options.manager,
        lineageRules: options.lineageRules,
        replicaLagTimeMsMax: 30_000,
        replicaSelector: options.replicaSelector ?? 'leader',
        ...(options.throttles === undefined ? {} : { throttles: options.throttles(id) }),
      },
      {
        scheduler,
        random,
        transport: this.streams.transportOf(id),
        controller: this.#channel(),
        disk: new SimulatedDisk({ syncDelayMs: () => options.syncDelayMs ?? random.unit() }, { scheduler }),
        readReplica,
        register: () => this.controller.brokerEpoch(id),
        afterEvent: () => {},
      },
    )
  }

  #channel(): ControllerChannel {
    return {
      request: async (request) => {
        const { apiKey, body } = request
        if (apiKey === ApiKey.AlterPartition) this.alterPartitions.push(body as AlterPartitionRequest)
        return { kind: 'answered', body: this.controller.answer(apiKey, body) }
      },
      openSession: () => ({ close: () => {} }),
    }
  }
}
