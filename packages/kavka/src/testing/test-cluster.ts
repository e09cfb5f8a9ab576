/** Implements the `Cluster` interface of `kavka/testing`. */
import type { NodeId } from '@kavka/protocol'
import type { Network } from '@kavka/testkit'
import type {
  Answer,
  ApiName,
  Cluster,
  ClusterClock,
  ClusterNode,
  Group,
  PendingAnswer,
  RecordsWanted,
  RecordToProduce,
  StoredRecord,
  TopicOptions,
} from '../testing.ts'
import { ClusterReader } from './cluster-reader.ts'
import { ClusterView } from './cluster-view.ts'
import { ClusterWaits } from './cluster-waits.ts'
import type { FaultInjector } from './fault-injector.ts'
import { durationMs } from './duration.ts'
import type { Member } from './member.ts'
import { RecordProducer } from './record-producer.ts'
import { NetworkFaults } from './network-faults.ts'
import type { TestClock } from './test-clock.ts'
import { TopicCreator } from './topic-creator.ts'

export interface TestClusterParts {
  readonly clock: TestClock
  readonly calendar: TestClock
  readonly network: Network
  readonly latency: { delayMs: number }
  readonly members: ReadonlyMap<NodeId, Member>
  readonly answers: FaultInjector
  /** Internal errors that crashed nodes. */
  readonly crashes: readonly Error[]
  /** Resolves when the nodes are idle. */
  settled(): Promise<void>
}

export class TestCluster implements Cluster {
  readonly #parts: TestClusterParts
  readonly #networkFaults: NetworkFaults
  readonly #view: ClusterView
  readonly #waits: ClusterWaits
  readonly #topics: TopicCreator
  readonly #producer: RecordProducer
  readonly #reader: ClusterReader
  readonly clock: ClusterClock
  readonly nodes: readonly ClusterNode[]
  #isStopped = false

  constructor(parts: TestClusterParts) {
    const { clock, calendar, settled, members, network } = parts
    this.#parts = parts
    this.#networkFaults = new NetworkFaults(network, members.keys())
    this.clock = {
      now: () => calendar.wallMs(),
      advance: (duration) => calendar.advance(durationMs(duration), settled),
    }
    this.#view = new ClusterView(members, this.#networkFaults)
    this.#waits = new ClusterWaits(this.#view, { clock, settled, isStopped: () => this.#isStopped })
    this.#topics = new TopicCreator(this.#view, this.#waits)
    this.#producer = new RecordProducer(this.#view, this.#waits, this.#topics, this.clock)
    this.#reader = new ClusterReader(this.#view, this.#waits)
    this.nodes = Array.from(members.values(), (member) => this.#handleOf(member))
  }

  get bootstrap(): string[] {
    return this.nodes.map(({ address }) => address)
  }

  get restProxyUrl(): string {
    const url = Array.from(this.#parts.members.values(), (one) => one.restProxyUrl).find((one) => one !== null)
    if (url === undefined) throw new Error('cluster.restProxyUrl: needs a running node with the REST Proxy')
    return url
  }

  get schemaRegistryUrl(): string {
    const url = Array.from(this.#parts.members.values(), (one) => one.schemaRegistryUrl).find((one) => one !== null)
    if (url === undefined) throw new Error('cluster.schemaRegistryUrl: needs a running node with the schema registry')
    return url
  }

  get consoleUrl(): string {
    const url = Array.from(this.#parts.members.values(), (member) => member.consoleUrl).find((one) => one !== null)
    if (url === undefined)
      throw new Error('cluster.consoleUrl: needs a running node and startCluster({ console: true })')
    return url
  }

  node(id: number): ClusterNode {
    const node = this.nodes[id - 1]
    if (node === undefined) throw new Error(`cluster.node(${id}): valid node IDs are 1 to ${this.nodes.length}`)
    return node
  }

  leader(topic: string, partition = 0): ClusterNode {
    const leading = this.#view.leading(topic, partition)
    if (leading === null) throw new Error(`cluster.leader: partition ${topic}-${partition} has no leader`)
    return this.node(leading.id)
  }

  partition(...parts: readonly (readonly number[])[]): void {
    this.#networkFaults.partition(parts)
  }

  slowLinks(delayMs: number): void {
    this.#parts.latency.delayMs = delayMs
  }

  heal(): void {
    this.#parts.latency.delayMs = 0
    this.#networkFaults.heal()
  }

  answer(api: ApiName, answer: Answer): PendingAnswer {
    return this.#parts.answers.add(api, answer)
  }

  createTopic(name: string, options: TopicOptions = {}): Promise<void> {
    return this.#topics.create(name, options)
  }

  produce(topic: string, ...records: readonly (RecordToProduce | string)[]): Promise<void> {
    return this.#producer.produce(topic, records)
  }

  /** Used by `kavka chaos app`. It is not part of the public API. */
  failedOver(id: number): Promise<void> {
    return this.#waits.failedOver(id)
  }

  records(topic: string, wanted: RecordsWanted = {}): Promise<StoredRecord[]> {
    return this.#reader.records(topic, wanted)
  }

  group(id: string, isWanted: (group: Group) => boolean = () => true): Promise<Group> {
    return this.#reader.group(id, isWanted)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    const { members, clock, calendar, crashes } = this.#parts
    await Promise.all(Array.from(members.values(), (member) => member.kill()))
    clock.stop()
    calendar.stop()
    if (crashes.length > 0)
      throw new Error(`a node crashed with an internal error: ${crashes[0]!.message}`, { cause: crashes[0] })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #handleOf(member: Member): ClusterNode {
    const start = async (): Promise<void> => {
      if (this.#isStopped) throw new Error(`cluster.node(${member.id}).start: the cluster is stopped`)
      await member.start()
    }
    return {
      id: member.id,
      get address() {
        return member.port === 0 ? '' : `127.0.0.1:${member.port}`
      },
      get isUp() {
        return member.isUp
      },
      kill: () => member.kill(),
      stop: () => member.stop(),
      start,
      restart: async () => {
        await member.kill()
        await start()
      },
      pause: () => member.pause(),
      resume: () => member.resume(),
      isolate: () => this.#networkFaults.isolate(member.id),
      rejoin: () => this.#networkFaults.rejoin(member.id),
      fillDisk: () => member.fillDisk(),
      freeDisk: () => member.freeDisk(),
    }
  }
}
