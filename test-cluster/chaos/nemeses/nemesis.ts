import type { Random } from '@kavka/kernel'
import { nodeOfBroker } from '../cluster/chaos-cluster.ts'
import type { ChaosCluster, ChaosNode } from '../cluster/chaos-cluster.ts'
import type { Machine } from '../machine/machine.ts'
import type { OperatedTopics } from '../operator/operated-topics.ts'
import type { ClusterView } from '../workload/cluster-view.ts'
import type { Rot } from './bit-flips.ts'

/** The environment in which a nemesis runs. */
export interface Stage {
  readonly cluster: ChaosCluster
  readonly view: ClusterView
  readonly random: Random
  /** The topics that the operator creates, deletes and restores. */
  readonly topics: OperatedTopics
  /** Nodes that another fault controls. Their links can still be targeted. */
  readonly spared: ReadonlySet<number>
}

/** An active fault. */
export interface Fault {
  /** Describes the fault and its target for the timeline. */
  readonly description: string
  /** Nodes whose process was killed or is expected to exit. */
  readonly mayEnd?: readonly number[]
  /** Nodes whose process, disk or clock this fault controls. */
  readonly holds?: readonly number[]
  /** Corruption that remains on disk after healing. Nodes need not detect it until they read the data. */
  readonly rot?: readonly Rot[]
  /**
   * Restarts processes and restores links. Resolves when the nodes are serving, which may be before replicas have
   * caught up.
   */
  heal(): Promise<void>
}

/** The availability impact that a fault is allowed to have. */
export type Reach =
  /** A majority and enough replicas remain, so writes must continue. */
  | 'minority'
  /** The cluster may be down until it is healed. */
  | 'majority'

/** The target of a fault, which determines the faults that can overlap with it. */
export type Target =
  /** One node, which other faults must not target. */
  | 'node'
  | 'all-nodes'
  /** Network links. Can overlap with any fault except `alone`. */
  | 'network'
  /** Cannot overlap with other faults, because it destroys a replica or needs a healthy cluster. */
  | 'alone'

export interface Nemesis {
  readonly name: string
  /** One sentence for the list of nemeses. */
  readonly does: string
  readonly reach: Reach
  readonly target: Target
  /** The host features that it requires. */
  readonly needs: readonly (keyof Machine)[]
  /** True if it requires a managed cluster. */
  readonly managedOnly: boolean
  strike(stage: Stage): Promise<Fault>
}

/** Returns true if both faults can be active at the same time. */
export function canOverlap(first: Nemesis, second: Nemesis): boolean {
  if (first === second || first.target === 'alone' || second.target === 'alone') return false
  return (
    first.target === 'network' || second.target === 'network' || (first.target === 'node' && second.target === 'node')
  )
}

export function anyNode({ cluster, random, spared }: Stage): ChaosNode {
  const free = cluster.nodes.filter(({ nodeId }) => !spared.has(nodeId))
  return free[random.below(free.length)]!
}

/** Picks a node, preferring a partition leader or the active controller. */
export function someLeader(stage: Stage): ChaosNode {
  const { cluster, view, random, spared } = stage
  const leaders = view.partitions().map(({ leader }) => nodeOfBroker(leader))
  const candidates = (random.below(3) === 0 ? [view.controller] : leaders).filter((nodeId) => !spared.has(nodeId))
  const chosen = candidates[random.below(Math.max(1, candidates.length))]
  return cluster.nodes.find(({ nodeId }) => nodeId === chosen) ?? anyNode(stage)
}

/** Describes a node and its roles, for example `node 2 (controller, leads 3)`. */
export function describeNode({ view }: Stage, { nodeId }: ChaosNode): string {
  const leads = view.partitions().filter(({ leader }) => nodeOfBroker(leader) === nodeId).length
  return `node ${nodeId} (${view.controller === nodeId ? 'controller, ' : ''}leads ${leads})`
}
