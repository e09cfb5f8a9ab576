import type { Random } from '@kavka/kernel'
import type { ChaosCluster, ChaosNode } from '../cluster/chaos-cluster.ts'
import type { ClusterView } from '../workload/cluster-view.ts'

/** The environment in which a nemesis runs. */
export interface Stage<Node extends ChaosNode = ChaosNode> {
  readonly cluster: ChaosCluster<Node>
  readonly view: ClusterView
  readonly random: Random
  /** Rejects if the cluster does not recover in time. */
  readonly untilRecovered: () => Promise<unknown>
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
  /** True if the test cannot hold the fault. Waiting would count a part of the recovery as the fault. */
  readonly endsItself?: boolean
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
  strike(stage: Stage): Promise<Fault>
}

/** Returns true if both faults can be active at the same time. */
export function canOverlap(first: Nemesis, second: Nemesis): boolean {
  if (first === second || first.target === 'alone' || second.target === 'alone') return false
  return (
    first.target === 'network' || second.target === 'network' || (first.target === 'node' && second.target === 'node')
  )
}

export function anyNode<Node extends ChaosNode>({ cluster, random, spared }: Stage<Node>): Node {
  const free = cluster.nodes.filter(({ nodeId }) => !spared.has(nodeId))
  return free[random.below(free.length)]!
}

/** Picks a node, preferring a partition leader or the active controller. */
export function someLeader<Node extends ChaosNode>(stage: Stage<Node>): Node {
  const { cluster, view, random, spared } = stage
  const leaders = view.partitions().map(({ leader }) => cluster.nodeOf(leader))
  const candidates = (random.below(3) === 0 ? [view.controller] : leaders).filter((nodeId) => !spared.has(nodeId))
  const chosen = candidates[random.below(Math.max(1, candidates.length))]
  return cluster.nodes.find(({ nodeId }) => nodeId === chosen) ?? anyNode(stage)
}

/** Describes a node and its roles, for example `node 2 (controller, leads 3 partitions)`. */
export function describeNode({ view, cluster }: Stage, { nodeId }: ChaosNode): string {
  const leads = view.partitions().filter(({ leader }) => cluster.nodeOf(leader) === nodeId).length
  return `node ${nodeId} (${view.controller === nodeId ? 'controller, ' : ''}leads ${leads} partition${leads === 1 ? '' : 's'})`
}
