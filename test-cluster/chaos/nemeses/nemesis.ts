/** Extends the nemeses of `@kavka/chaos` with the host resources of a managed cluster. */
import type * as chaos from '@kavka/chaos'
import type { ChaosCluster, ChaosNode } from '../cluster/chaos-cluster.ts'
import type { Machine } from '../machine/machine.ts'
import type { OperatedTopics } from '../operator/operated-topics.ts'
import type { Rot } from './bit-flips.ts'

export interface Stage extends chaos.Stage<ChaosNode> {
  readonly cluster: ChaosCluster
  /** The topics that the operator creates, deletes and restores. */
  readonly topics: OperatedTopics
}

export interface Fault extends chaos.Fault {
  /** Corruption that remains on disk after healing. Nodes need not detect it until they read the data. */
  readonly rot?: readonly Rot[]
}

export interface Nemesis extends chaos.Nemesis {
  /** The host features that it requires. */
  readonly needs: readonly (keyof Machine)[]
  /** True if it requires a managed cluster. */
  readonly managedOnly: boolean
  strike(stage: Stage): Promise<Fault>
}
