import { PROCESS_ID_STEP } from '@kavka/kernel'
import type { LoopDisk } from '../machine/loop-disk.ts'
import type { NodeClock } from '../machine/node-clock.ts'
import type { NodeNetwork } from '../machine/node-network.ts'

/** Returns the ID of the node that runs a broker of a managed cluster (`kavka.processes`). */
export function nodeOfBroker(brokerId: number): number {
  return brokerId % PROCESS_ID_STEP
}

/** The interface through which nemeses control a node. */
export interface ChaosNode {
  readonly nodeId: number
  /** Null in an external cluster, where the process is not accessible. */
  readonly pid: number | null
  readonly isRunning: boolean
  readonly dataDirectory: string | null
  readonly disk: LoopDisk | null
  readonly clock: NodeClock | null
  /** The client and inter-node ports. */
  readonly ports: readonly number[]
  /** Kills the process immediately, without cleanup. */
  kill(): Promise<void>
  /** Stops the process gracefully. */
  terminate(): Promise<void>
  /** Resolves when the node is ready. Rejects with its log if it exits instead. */
  start(): Promise<void>
}

/** A node with the files that an operator works on. */
export interface OperatedNode extends ChaosNode {
  readonly dataDirectory: string
  /** A second log directory. It is cordoned and empty between faults. */
  readonly spareDirectory: string
  readonly propertiesFile: string
  log(): string
}

/** The parts of a managed cluster that the operator's actions need. */
export interface OperatedParts {
  readonly nodes: readonly OperatedNode[]
  /** A broker without the controller role. It is stopped and has empty disks between faults. */
  readonly spareBroker: OperatedNode
}

/** The cluster under test and its host resources. */
export interface ChaosCluster {
  readonly bootstrap: string
  readonly nodes: readonly ChaosNode[]
  readonly network: NodeNetwork | null
  /**
   * True if the harness started the cluster and can inject any fault. If false, the harness can only run start and stop
   * commands.
   */
  readonly isManaged: boolean
  /** Absent unless the cluster was started for the operator's actions. */
  readonly operated?: OperatedParts
  /** Returns unexpected process exits and log lines that indicate bugs. */
  problems(): readonly string[]
  /** Returns the bytes that the running processes have served from the read cache. Absent in an external cluster. */
  readCacheBytes?(): Promise<number>
  dispose(): Promise<void>
}
