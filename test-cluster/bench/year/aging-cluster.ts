/** Whole production nodes with a leaping clock and simulated disks. Node 1 is the controller. */
import { BrokerConnection } from '@kavka/client'
import { createMetrics, layoutOf, loadBrokerConfig, seededRandom, silentLogger } from '@kavka/kernel'
import type { File, FileMode, Metrics } from '@kavka/kernel'
import { startNode, Switchboard } from '@kavka/node'
import type { NodeSettings } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import {
  MemoryFileSystem,
  MemoryKeyValueStore,
  MemoryObjectStore,
  Network,
  SimulatedProcess,
  VirtualScheduler,
} from '@kavka/testkit'
import type { Universe } from '@kavka/testkit'
import { Sockets } from '../../simulation/world/sockets.ts'
import { threadCpuMs } from '../thread-cpu.ts'
import { LeapingClock } from './leaping-clock.ts'

const CLIENT_PORT = 9092
const LONGER_THAN_A_LEAP_MS = '86400000'
/** Retention and expiry keep their defaults. */
const PROPERTIES = {
  'controller.quorum.voters': '1@node-1:9093',
  'controller.listener.names': 'CONTROLLER',
  'log.dirs': '/data',
  'metadata.log.dir': '/metadata',
  'log.roll.hours': '24',
  // The workload must fill the cache before the first measurement.
  'kavka.tail.cache.bytes': '131072',
  'auto.create.topics.enable': 'false',
  'offsets.topic.num.partitions': '2',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '2',
  'share.coordinator.state.topic.num.partitions': '2',
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  'broker.session.timeout.ms': LONGER_THAN_A_LEAP_MS,
  'controller.quorum.fetch.timeout.ms': LONGER_THAN_A_LEAP_MS,
  'replica.lag.time.max.ms': LONGER_THAN_A_LEAP_MS,
}
/** The default of 4 MiB would take this small workload months to fill. */
const METADATA_LOG_RETAINED_BYTES = 16_384

class CountingDisk extends MemoryFileSystem {
  openFileCount = 0

  override open(path: string, mode: FileMode): File {
    const file = super.open(path, mode)
    const close = file.close.bind(file)
    this.openFileCount++
    file.close = () => {
      close()
      this.openFileCount--
    }
    return file
  }
}

export interface AgingNode {
  readonly disk: CountingDisk
  readonly store: MemoryKeyValueStore
  readonly metrics: Metrics
}

export class AgingCluster {
  readonly #scheduler = new VirtualScheduler()
  readonly clock = new LeapingClock(this.#scheduler)
  readonly nodes: AgingNode[] = []
  /** The CPU time of the longest event. */
  stallMs = 0
  readonly #universe: Universe = {
    scheduler: this.clock,
    random: () => seededRandom(1),
    fail: (error) => {
      throw error as Error
    },
    watch: () => () => {},
    spoilt: () => {},
  }
  readonly #network = new Network(
    {
      delayMsMin: 1,
      delayMsMax: 1,
      dropProbability: 0,
      duplicateProbability: 0,
      reorderProbability: 0,
      keepAliveMs: 1,
    },
    this.#universe,
  )
  readonly #bucket = new MemoryObjectStore({}, { scheduler: this.#universe.scheduler, random: seededRandom(0) })
  readonly #sockets = new Sockets({ network: this.#network })
  readonly #switchboard = new Switchboard({
    wires: this.#network,
    nodeAt: (host) => Number(host.slice('node-'.length)) as NodeId,
  })

  async startNode(nodeId: number): Promise<void> {
    const process = this.#bind(nodeId)
    const disk = new CountingDisk({ syncDelayMs: 1 }, { scheduler: process })
    const store = new MemoryKeyValueStore({ writeDelayMs: 1 }, { scheduler: process })
    const metrics = createMetrics(process)
    const started = await startNode(settingsOf(nodeId), {
      scheduler: process,
      calendar: process,
      isClockShared: true,
      random: seededRandom(nodeId),
      logger: silentLogger,
      metrics,
      version: 'simulated',
      fs: disk,
      openStore: () => Promise.resolve(store),
      openObjectStore: () => this.#bucket.connect(process),
      processes: { id: 1, host: `node-${nodeId}`, incarnation: () => null },
      lockFile: () => () => {},
      mountPointOf: () => null,
      net: this.#sockets.netOf(nodeId, process),
      createTransport: this.#switchboard.transportFactory(),
      process: { descriptorsMax: Infinity, heapBytesMax: Infinity, lastingHeapBytesMax: Infinity, describe: () => {} },
    })
    if (!started.ok) throw new Error(started.error)
    void started.value.failed.then((error) => Promise.reject(error))
    this.nodes.push({ disk, store, metrics })
  }

  /** Connects from the host `address`, which must differ from all node IDs. */
  connect(address: number, nodeId: number, clientId: string): Promise<BrokerConnection> {
    const process = this.#network.processAt(address) ?? this.#bind(address)
    const options = { clientId, requestTimeoutMs: 30_000, setupTimeoutMs: 30_000 }
    return BrokerConnection.open({ host: `node-${nodeId}`, port: CLIENT_PORT }, options, process, () =>
      this.#sockets.connect(address, process, nodeId, CLIENT_PORT),
    )
  }

  /** Resets the connections of a client host. */
  disconnect(address: number): void {
    this.#network.unbind(address, 'up')
  }

  /** Runs the simulation until `work` is complete. */
  async run(work: () => Promise<void>): Promise<void> {
    let isDone = false
    const done = work().finally(() => (isDone = true))
    // The caller receives the error from `done`.
    done.catch(() => {})
    let sinceMs = threadCpuMs()
    const afterEvent = (): boolean => {
      const spentMs = threadCpuMs() - sinceMs
      this.stallMs = Math.max(this.stallMs, spentMs)
      sinceMs += spentMs
      return isDone
    }
    if (!(await this.#scheduler.runUntil(afterEvent, 600_000))) throw new Error('the simulated cluster is stuck')
    return done
  }

  #bind(address: number): SimulatedProcess {
    const process = new SimulatedProcess(`host ${address}`, this.#universe)
    this.#network.bind(address, process)
    return process
  }
}

function settingsOf(nodeId: number): NodeSettings {
  const host = `node-${nodeId}`
  const own = {
    'node.id': String(nodeId),
    'process.roles': nodeId === 1 ? 'broker,controller' : 'broker',
    listeners: `PLAINTEXT://${host}:${CLIENT_PORT}${nodeId === 1 ? `,CONTROLLER://${host}:9093` : ''}`,
  }
  const loaded = loadBrokerConfig(new Map(Object.entries({ ...PROPERTIES, ...own })))
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const layout = layoutOf(loaded.value.config, host)
  if (!layout.ok) throw new Error(JSON.stringify(layout.error))
  const quorum = { logRetainedBytes: METADATA_LOG_RETAINED_BYTES }
  return { ...loaded.value, layout: layout.value, clusterId: '4L6g3nShT-eMCtK--X86sw', quorum }
}
