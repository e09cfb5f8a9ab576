import type * as chaos from '@kavka/chaos'
import { PROCESS_ID_STEP } from '@kavka/kernel'
import type { LoopDisk } from '../machine/loop-disk.ts'
import type { NodeClock } from '../machine/node-clock.ts'
import type { NodeNetwork } from '../machine/node-network.ts'

/** Returns the ID of the node that runs a broker of a managed cluster (`kavka.processes`). */
export function nodeOfBroker(brokerId: number): number {
  return brokerId % PROCESS_ID_STEP
}

/** A node with its host resources. */
export interface ChaosNode extends chaos.ChaosNode {
  /** Null while the node is stopped. */
  readonly pid: number | null
  readonly dataDirectory: string | null
  readonly disk: LoopDisk | null
  readonly clock: NodeClock | null
  /** The client and inter-node ports. */
  readonly ports: readonly number[]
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
export interface ChaosCluster extends chaos.ChaosCluster<ChaosNode> {
  readonly bootstrap: string
  readonly network: NodeNetwork | null
  /** Absent unless the cluster was started for the operator's actions. */
  readonly operated?: OperatedParts
}
