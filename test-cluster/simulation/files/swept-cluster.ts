/** A simulated cluster that starts from saved files, and that remembers what its nodes have reported. */
import { KafkaClient } from '@kavka/client'
import type { ClientDeps } from '@kavka/client'
import { silentLogger } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { SimulatedProcess } from '@kavka/testkit'
import { clientDepsOf } from '../clients/client-deps.ts'
import { Cluster } from '../cluster.ts'
import { configurationOf } from '../node/node-configuration.ts'
import { Hosts } from '../operator/hosts.ts'
import type { OperatorLoad } from '../operator/operator-load.ts'
import { SCRIPTED_SWARM } from '../scripted-swarm.ts'
import { World } from '../world/world.ts'
import { readFiles, writeFiles } from '../../support/files/file-faults.ts'
import type { Files } from '../../support/files/file-faults.ts'

export const DATA = '/data'
/** The node whose files are changed. It is the preferred leader of the topics. */
export const VICTIM = 1 as NodeId

const CLIENT_ADDRESS = 100
const POLL_MS = 100
/** Covers an election, the fencing of a broker and the repair of its replicas. */
const SETTLE_MS_MAX = 20_000
const RUN_MS_MAX = 600_000

export interface SavedCluster {
  readonly nowMs: number
  readonly nodes: readonly { readonly files: Files; readonly store: ReadonlyMap<string, Uint8Array> }[]
}

export class SweptCluster {
  readonly world: World
  readonly cluster: Cluster
  readonly hosts: Hosts
  readonly clientDeps: ClientDeps
  readonly clientProperties: Readonly<Record<string, string>>
  /** The warnings and errors of all nodes, with their fields, and the messages with which they exited. */
  readonly messages: string[] = []
  readonly #process: SimulatedProcess

  constructor(nodeCount: number, seed: number) {
    const world = new World({ seed })
    // The other invariants assume that only the node changes its files.
    world.applies = () => false
    const operator: OperatorLoad = {
      theme: 'trash',
      steps: [],
      stepCount: 0,
      nodeCount,
      voterCount: nodeCount,
      quorum: 'static',
      replicationFactor: nodeCount,
      dataDirectories: [DATA],
      metadataDirectory: null,
      segmentBytes: 1_500,
      properties: {
        'log.index.interval.bytes': '200',
        'log.cleaner.backoff.ms': '1000',
        'log.cleaner.dedupe.buffer.size': '2097152',
        'log.initial.task.delay.ms': '0',
        'share.coordinator.state.topic.num.partitions': '1',
        'share.coordinator.state.topic.replication.factor': String(nodeCount),
        'share.coordinator.state.topic.min.isr': '1',
      },
    }
    const record = (...parts: readonly unknown[]): void => void this.messages.push(JSON.stringify(parts, withErrors))
    const logger = {
      ...silentLogger,
      level: 'warn',
      warn: record,
      error: record,
      fatal: record,
      child: () => logger,
    } as unknown as Logger
    this.world = world
    this.cluster = new Cluster(
      { swarm: { ...SCRIPTED_SWARM, nodeCount, voterCount: nodeCount, operator }, logger },
      world,
    )
    this.hosts = new Hosts(operator, this.cluster)
    for (const id of this.cluster.nodeIds) {
      const machine = this.cluster.machine(id)
      machine.onExit = (problem) => record(problem)
      machine.settings = {
        ...machine.settings!,
        journal: configurationOf(id, this.hosts.members, this.cluster.swarm).journal!,
      }
    }
    this.#process = new SimulatedProcess('client', world)
    this.cluster.network.bind(CLIENT_ADDRESS, this.#process)
    const host = {
      address: CLIENT_ADDRESS,
      process: this.#process,
      random: world.random('client'),
      cluster: this.cluster,
    }
    this.clientDeps = clientDepsOf(host)
    this.clientProperties = {
      'bootstrap.servers': this.cluster.bootstrapServers,
      'request.timeout.ms': '3000',
      'default.api.timeout.ms': '5000',
    }
  }

  /** Runs `scenario` on the virtual clock. It fails if a node throws an unexpected exception. */
  async play<Result>(scenario: () => Promise<Result>): Promise<Result> {
    let isOver = false
    const played = scenario()
    const end = (): void => void (isOver = true)
    played.then(end, end)
    if (!(await this.world.run(() => isOver, this.world.nowMs + RUN_MS_MAX)))
      throw new Error(this.world.violation?.message ?? 'The scenario did not end')
    return played
  }

  sleep(delayMs: number): Promise<void> {
    return this.#process.sleep(delayMs)
  }

  connect(): KafkaClient {
    return new KafkaClient(this.clientProperties, this.clientDeps)
  }

  get isVictimRunning(): boolean {
    return this.cluster.node(VICTIM) !== null
  }

  filesOf(id: NodeId): Files {
    return readFiles(this.cluster.machine(id).disk, DATA)
  }

  save(): SavedCluster {
    const nodes = this.cluster.nodeIds.map((id) => ({
      files: this.filesOf(id),
      store: new Map(this.cluster.machine(id).store.content),
    }))
    return { nowMs: this.world.nowMs, nodes }
  }

  /** The nodes must not have started yet. */
  async load({ nowMs, nodes }: SavedCluster): Promise<void> {
    await this.sleep(nowMs)
    for (const [index, id] of this.cluster.nodeIds.entries()) {
      writeFiles(this.cluster.machine(id).disk, DATA, nodes[index]!.files)
      this.hosts.replaceStore(id, nodes[index]!.store)
    }
  }

  /** Starts the nodes that are down, and waits until all replicas are in sync, or until that is hopeless. */
  async start(): Promise<void> {
    this.hosts.startAll()
    await this.settle()
  }

  async settle(): Promise<void> {
    const untilMs = this.world.nowMs + SETTLE_MS_MAX
    do await this.sleep(POLL_MS)
    while (this.hosts.running.length > 0 && !this.#isSettled() && this.world.nowMs < untilMs)
  }

  #isSettled(): boolean {
    if (this.isVictimRunning) return this.hosts.problem() === null
    const { topics } = this.hosts.image
    const hasFailedOver = [...topics.byId.values()].every(
      ({ partitions: [only] }) => (only!.leader ?? VICTIM) !== VICTIM,
    )
    return hasFailedOver && this.hosts.running.every((id) => this.hosts.isCurrent(id))
  }
}

function withErrors(_key: string, value: unknown): unknown {
  return value instanceof Error ? value.message : value
}
