/** One incarnation of a node: the production code, running with a simulated clock, disk and network. */
import type { MetadataImage } from '@kavka/controller'
import { createMetrics, replaceFileDurably, silentLogger } from '@kavka/kernel'
import type { Logger, Random, SummaryFamily } from '@kavka/kernel'
import { startNode } from '@kavka/node'
import type { NodeParts, NodeSettings, RunningNode, Switchboard } from '@kavka/node'
import type { LeaderFrame } from '@kavka/replication'
import type { NodeId } from '@kavka/protocol'
import { CorruptStoreError, ScheduledBatchWorkers } from '@kavka/storage'
import { ProcessFileSystem, secretsIn, SecretWatch } from '@kavka/testkit'
import type { DiskEvents, MemoryFileSystem, MemoryKeyValueStore, SimulatedProcess } from '@kavka/testkit'
import { BlockingCalls } from '../invariants/storage/blocking-calls.ts'
import { QueuedFileSystem } from '../world/disk-queue.ts'
import type { DiskQueue } from '../world/disk-queue.ts'
import type { Sockets } from '../world/sockets.ts'
import type { World } from '../world/world.ts'
import { ObservedLogs } from './observed-logs.ts'
import type { ReplicaObserver, Rot } from './observed-logs.ts'
import { observeChannel, observedService, observedStore, observeLoader, slowDownLoads } from './observed-quorum.ts'
import type { QuorumObserver } from './observed-quorum.ts'
import { StoreOnDisk } from './store-on-disk.ts'
import { watchedLogger } from './watched-logger.ts'

export interface NodeDependencies {
  readonly world: World
  readonly switchboard: Switchboard
  readonly sockets: Sockets
  readonly process: SimulatedProcess
  readonly disk: MemoryFileSystem
  readonly store: MemoryKeyValueStore
  readonly diskEvents: DiskEvents
  readonly diskQueue: () => DiskQueue | null
  readonly rot: Rot
  readonly journalCorrupt: () => void
  readonly journalSkipped: () => void
  readonly random: Random
  /** Null if the run is judged only from outside. */
  readonly observer: (ReplicaObserver & QuorumObserver) | null
  readonly earlyFencing: {
    probeDropped(from: NodeId, to: NodeId): void
    fenced(brokerId: NodeId, reason: string): void
  }
  /** Called when the node has applied metadata. Null if no checker needs that. */
  readonly onImage: ((image: MetadataImage) => void) | null
  readonly isStoreOnDisk: boolean
  readonly loadsSlowly: boolean
  readonly congestionMs: () => number | null
  readonly isCleaned: (topic: string) => boolean
  /** Called when the process exits by itself. */
  readonly onFatal: (cause: unknown) => void
  readonly logger?: Logger
}

/** Latency summaries are not needed in the simulation. */
const NOT_SUMMED: SummaryFamily = { child: () => ({ observe: () => {} }), remove: () => {} }

/** Simulated batches are tiny, so this limit is too. */
const INLINE_BYTES_MAX = 100

const UNLIMITED = {
  descriptorsMax: Infinity,
  heapBytesMax: Infinity,
  lastingHeapBytesMax: Infinity,
  describe: () => {},
}

type Metadata = NodeParts['metadata']
type Broker = NonNullable<NodeParts['broker']>

export class SimulatedNode {
  readonly id: NodeId
  readonly process: SimulatedProcess
  readonly store: MemoryKeyValueStore
  readonly #settings: NodeSettings
  readonly #deps: NodeDependencies
  readonly #blocking: BlockingCalls
  #parts: NodeParts | null = null
  #running: RunningNode | null = null
  logs: ObservedLogs | null = null

  /** `incarnation` counts the processes that the host has run. */
  constructor(settings: NodeSettings, incarnation: number, deps: NodeDependencies) {
    this.id = settings.config.nodeId as NodeId
    this.process = deps.process
    this.store = deps.store
    this.#settings = settings
    this.#deps = deps
    this.#blocking = new BlockingCalls(deps.world, deps.process, deps.disk, () => this.isServing)
    deps.world.note(`node ${this.id} starts (${incarnation})`)
  }

  get loader(): Metadata['loader'] | null {
    return this.#parts?.metadata.loader ?? null
  }

  get driver(): Metadata['quorum'] | null {
    return this.#parts?.metadata.quorum ?? null
  }

  get controller(): Metadata['controller'] {
    return this.#parts?.metadata.controller ?? null
  }

  get replicas(): Broker['replicas'] | null {
    return this.#parts?.broker?.replicas ?? null
  }

  get transactions(): Broker['transactions'] | null {
    return this.#parts?.broker?.transactions ?? null
  }

  get tiering(): Broker['tiering'] | null {
    return this.#parts?.broker?.tiering ?? null
  }

  get backup(): Broker['backup'] | null {
    return this.#parts?.broker?.backup ?? null
  }

  get schemaRegistry(): NodeParts['schemaRegistry']['current'] {
    return this.#parts?.schemaRegistry.current ?? null
  }

  get hasFullDirectory(): boolean {
    return this.#parts?.broker?.logs.directories.some(({ isFull }) => isFull) ?? false
  }

  /** The writes that have bypassed the journal because the disk was slow. */
  get slowDiskBypasses(): number {
    return this.#parts?.broker?.logs.journals().reduce((sum, [, one]) => sum + one.slowDiskBypasses, 0) ?? 0
  }

  get offlineDirectories(): string[] {
    return this.#parts?.broker?.logs.directories.flatMap(({ path, state }) => (state === 'offline' ? path : [])) ?? []
  }

  get brokerEpoch(): number {
    return this.#parts?.broker?.membership.brokerEpoch ?? -1
  }

  get isCurrentBroker(): boolean {
    return this.#parts?.broker?.membership.isCurrentBroker ?? false
  }

  /** True once the node responds to quorum messages. */
  get isListening(): boolean {
    return this.process.isAlive && this.#deps.switchboard.isListening(this.id)
  }

  get isServing(): boolean {
    return this.#running !== null
  }

  /** Resolves to null when the node is serving, or to the reason why it cannot start. */
  async start(): Promise<string | null> {
    const { world, process, disk, random, sockets, diskEvents, observer } = this.#deps
    const logger = watchedLogger(
      this.#deps.logger ?? silentLogger,
      (mistake, message) => {
        if (process.isAlive) world.fail(mistake, `node ${this.id}, ${message}`)
      },
      ({ event, reason, brokerId }, message) => {
        if (process.isAlive && event === 'broker-fenced' && (reason === 'host-silent' || reason === 'unresponsive'))
          this.#deps.earlyFencing.fenced(brokerId as NodeId, reason)
        if (event === 'isr-shrink' && reason === 'straggler') world.probes.hit('straggler removed from the ISR')
        if (event === 'broker-isolated') world.probes.hit('isolated broker rejected its clients')
        if (event === 'log-corrupt' && message.includes(' is unreadable ')) world.probes.hit('unreadable block')
        if (event === 'journal-entries-skipped') this.#deps.journalSkipped()
        if (event === 'journal-corrupt') this.#deps.journalCorrupt()
      },
    )
    const secrets = new SecretWatch((what) => world.fail(new Error(what), `node ${this.id} leaked a secret`))
    secrets.learn(secretsIn(this.#settings.explicit))
    // Only node 1 is checked. Scanning all logs would take a seventh of the run time, and all nodes log the same
    // messages.
    const heard = this.id === 1 ? secrets.watched(logger) : logger
    const ownDisk = new ProcessFileSystem(disk, process, diskEvents, (kind, path) => this.#blocking.note(kind, path))
    const started = await startNode(this.#settings, {
      scheduler: process,
      calendar: process,
      random,
      logger: heard,
      metrics: { ...createMetrics(process), summary: () => NOT_SUMMED },
      version: 'simulated',
      fs: new QueuedFileSystem(ownDisk, process, this.#deps.diskQueue),
      openStore: (directory) => {
        // This file tells a node that it has a metadata log. The content of the simulated store is not on the disk.
        if (!disk.exists(`${directory}/CURRENT`)) replaceFileDurably(disk, `${directory}/CURRENT`, '')
        // Any content stands for a LevelDB file that fails its verification.
        if (disk.sizeBytes(`${directory}/CURRENT`) > 0)
          return Promise.reject(new CorruptStoreError(`${directory} is corrupt: CURRENT has an invalid manifest name`))
        const store = observer === null ? this.store : observedStore(this, observer)
        return this.#deps.isStoreOnDisk ? StoreOnDisk.open(store, disk, directory) : Promise.resolve(store)
      },
      openObjectStore: () => world.mounts.connect(this.id, process),
      processes: { id: 1, host: `node-${this.id}`, incarnation: () => null },
      lockFile: () => () => {},
      mountPointOf: (path) => disk.mountPointOf(path),
      stateDirectory: '/state',
      createBatchWorkers: () => new ScheduledBatchWorkers((run) => this.#onThread(run), INLINE_BYTES_MAX),
      net: sockets.netOf(this.id, process),
      createTransport: this.#transportFactory(),
      process: { ...UNLIMITED, cpuMs: () => process.cpu.usedMs, loopActiveMs: () => process.cpu.activeMs },
      assembled: (parts) => this.#assembled(parts),
    })
    if (!started.ok) return started.error
    this.#running = started.value
    return null
  }

  /** Performs a controlled shutdown, as on SIGTERM. */
  async stop(): Promise<void> {
    const running = this.#running
    this.#running = null
    await running?.stop()
  }

  /** Most tasks are quick. A few take long enough for a leader change or a transaction marker to come first. */
  #onThread(run: () => void): void {
    const { world, process, random } = this.#deps
    world.probes.hit('batch waited for a thread')
    process.after(random.unit() * (random.below(20) === 0 ? 300 : 5), run)
  }

  #assembled(parts: NodeParts): void {
    const { observer, disk, rot, onFatal, onImage } = this.#deps
    this.#parts = parts
    void parts.failed.then(onFatal)
    if (onImage !== null) parts.metadata.imageChanges.subscribe(() => onImage(parts.metadata.loader.image))
    if (this.#deps.loadsSlowly) slowDownLoads(parts.metadata.loader)
    if (parts.broker !== null) this.#blocking.watch(parts.broker.logs)
    if (observer === null) return
    observeLoader(this, parts.metadata.loader, observer)
    const { broker } = parts
    if (broker === null) return
    this.logs = new ObservedLogs(
      { nodeId: this.id, isCleaned: this.#deps.isCleaned },
      { manager: broker.logs, disk, observer, rot },
    )
  }

  #transportFactory(): ReturnType<Switchboard['transportFactory']> {
    const { switchboard, congestionMs, observer, world, process, earlyFencing } = this.#deps
    const create = switchboard.transportFactory({
      congestionMs,
      sending: (message) => {
        if (!process.isAlive) return
        observer?.sending(this, message)
        world.hash.text(message.kind)
      },
      receiving: (frame) => this.#receiving(frame),
    })
    return (self, deps) => {
      const transport = create(self, deps)
      // With a probe, the node checks its peers and its voter list as it does on a real network.
      if (observer === null) return { ...transport, isInProcess: false }
      const controllerChannel: typeof transport.controllerChannel = (service) => {
        const channel = transport.controllerChannel(service === null ? null : observedService(this, service, observer))
        observeChannel(this, channel, observer)
        return channel
      }
      const probeHost: typeof transport.hostProbe.probeHost = async (address) => {
        const state = await transport.hostProbe.probeHost(address)
        if (state === 'silent') earlyFencing.probeDropped(this.id, Number(address.host.slice('node-'.length)) as NodeId)
        return state
      }
      return { ...transport, controllerChannel, hostProbe: { probeHost } }
    }
  }

  #receiving({ partitions }: LeaderFrame): void {
    for (const { topicId, partition, baseOffset, records } of partitions) {
      const topic = records.length === 0 ? undefined : this.loader?.publishedImage.topics.byId.get(topicId)?.name
      const log = topic === undefined ? null : (this.logs?.get({ topic, partition }) ?? null)
      if (log !== null && baseOffset < log.logEndOffset) this.#deps.world.probes.hit('follower received duplicate data')
    }
  }
}
