/** A simulated host: the disk, the metadata store and the injected faults, all of which outlive a process. */
import type { Random } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import { MemoryFileSystem, MemoryKeyValueStore } from '@kavka/testkit'
import type { CpuCost } from '@kavka/testkit'
import type { SwarmOptions } from '../swarm.ts'
import { DiskClock } from '../world/disk-clock.ts'
import type { DiskQueue } from '../world/disk-queue.ts'
import type { World } from '../world/world.ts'
import type { SimulatedNode } from './simulated-node.ts'

/** The message of injected failures of the metadata store. */
export const STORE_FAILURE = 'simulated failure of the metadata store'
export const CLEAN_SHUTDOWN_PATH = '/data/.kafka_cleanshutdown'

export interface Machine {
  readonly id: NodeId
  readonly disk: MemoryFileSystem
  readonly diskClock: DiskClock
  readonly storeClock: DiskClock
  readonly random: Random
  store: MemoryKeyValueStore
  node: SimulatedNode | null
  /** The settings that the operator has given to the node. Null if the run has no operator. */
  settings: NodeSettings | null
  /** If set, the operator handles a process that fails to start or exits by itself. `code` is that of a disk error. */
  onExit: ((problem: string, code: string | undefined) => void) | null
  incarnations: number
  wallSkewMs: number
  clockRate: number
  /** The process crashes during a disk operation after this many more operations. */
  crashIn: { operations: number; kind: 'kill' | 'power' } | null
  /** How the process crashes after it writes its next clean shutdown marker. */
  diesAtMark: 'kill' | 'power' | null
  isStopping: boolean
  /** True if the node refused to start because of corrupt data. It needs a new disk. */
  isBroken: boolean
  /** Ends an active lost-writes fault. */
  stopLosing: (() => void) | null
  /** Files with corrupted sectors. */
  readonly rottenFiles: Set<string>
  /** The bit of the metadata store that was flipped. */
  storeDamage: { readonly key: string; readonly position: number; readonly bit: number } | null
  /** The maximum extra latency of each disk access. */
  slowMsMax: number
  /** Null while work costs no CPU time. */
  cpuCost: CpuCost | null
  /** Null while the disk has no limit. */
  diskQueue: DiskQueue | null
}

/** Creates a host with empty disks and no running process. */
export function createMachine(id: NodeId, { disk }: SwarmOptions, world: World): Machine {
  const { scheduler } = world
  const random = world.random(`machine-${id}`)
  const extraDelayMs = (usualMsMax: number): number => {
    const { slowMsMax } = machine
    return usualMsMax + slowMsMax > 0 ? random.unit() * (usualMsMax + slowMsMax) : 0
  }
  const diskClock = new DiskClock({ scheduler, extraDelayMs: () => extraDelayMs(disk.syncMsMax) })
  const storeClock = new DiskClock({ scheduler, extraDelayMs: () => extraDelayMs(0) })
  const machine: Machine = {
    id,
    random,
    diskClock,
    storeClock,
    disk: new MemoryFileSystem(
      {
        syncDelayMs: disk.syncMs,
        capacityBytes: disk.capacityBytes,
        ...(disk.inodeCount !== undefined && { inodeCount: disk.inodeCount }),
        hasDirectReads: disk.hasDirectReads,
        isWindowsDrive: disk.isWindowsDrive,
      },
      { scheduler: diskClock },
    ),
    store: createStore(disk, storeClock),
    node: null,
    settings: null,
    onExit: null,
    incarnations: 0,
    wallSkewMs: 0,
    clockRate: 1,
    crashIn: null,
    diesAtMark: null,
    isStopping: false,
    isBroken: false,
    rottenFiles: new Set(),
    stopLosing: null,
    storeDamage: null,
    slowMsMax: 0,
    cpuCost: null,
    diskQueue: null,
  }
  return machine
}

export function createStore(
  { storeWriteMs }: SwarmOptions['disk'],
  scheduler: DiskClock,
  content?: ReadonlyMap<string, Uint8Array>,
): MemoryKeyValueStore {
  return new MemoryKeyValueStore({ writeDelayMs: storeWriteMs }, { scheduler }, content)
}

/** Sets the host's clock rate in local seconds per true second. */
export function setClockRate(machine: Machine, rate: number): void {
  machine.clockRate = rate
  if (machine.node !== null) machine.node.process.clock.rate = rate
}

/** Returns the broker epoch in the clean shutdown marker. */
export function markedEpoch(disk: MemoryFileSystem): number {
  const { brokerEpoch } = JSON.parse(disk.peek(CLEAN_SHUTDOWN_PATH).toString()) as { readonly brokerEpoch: number }
  return brokerEpoch
}
