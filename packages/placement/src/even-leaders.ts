/**
 * Evens out the preferred leaders by reordering replicas, which copies no data. If the busiest broker shares no
 * partition with an idle one, leaderships are passed along a chain of brokers.
 */
import { isChanged, isFixed } from './layout.ts'
import type { Layout, Placed } from './layout.ts'
import { lowest } from './lowest.ts'

interface Leader {
  readonly id: number
  readonly partitions: Set<Placed>
  readonly topicCounts: Map<string, number>
}

interface Handover {
  readonly placed: Placed
  readonly from: Leader
  readonly to: Leader
}

export function* evenLeaders(layout: Layout, mayReorder: (placed: Placed) => boolean): Generator<void> {
  const leaders = new Map<number, Leader>(
    layout.targets.map(({ broker: { id } }) => [id, { id, partitions: new Set(), topicCounts: new Map() }]),
  )
  for (const placed of layout.partitions) count(leaders.get(placed.replicas[0]!), placed, 1)
  const reorderable = new Set(layout.partitions.filter((placed) => !isFixed(placed) && mayReorder(placed)))
  const open = new Set(leaders.values())
  for (;;) {
    const busiest = lowest(open, ({ partitions }) => [-partitions.size])
    if (busiest === null) return
    const chain = chainFrom(busiest, (from) => handoversOf(from, leaders, reorderable))
    if (chain.length === 0) open.delete(busiest)
    for (const { placed, from, to } of chain) {
      count(from, placed, -1)
      count(to, placed, 1)
      layout.assign(placed, ledBy(placed, to.id))
    }
    yield
  }
}

/** Restores the original order where possible, so that a handover that is undone leaves no move in the plan. */
function ledBy({ replicas, source }: Placed, leader: number): number[] {
  const ordered = new Set([leader, ...source.replicas, ...replicas])
  return [...ordered].filter((id) => replicas.includes(id))
}

/** A breadth-first search for the shortest chain to a broker that leads at least two partitions fewer. */
function chainFrom(start: Leader, handoversFrom: (from: Leader) => Iterable<Handover>): Handover[] {
  const chains = new Map<Leader, Handover[]>([[start, []]])
  for (const [from, chain] of chains) {
    const next = [...handoversFrom(from)].filter(({ to }) => !chains.has(to))
    const idlest = lowest(next, ({ to }) => [to.partitions.size])
    if (idlest !== null && idlest.to.partitions.size <= start.partitions.size - 2) return [...chain, idlest]
    for (const handover of next) chains.set(handover.to, [...chain, handover])
  }
  return []
}

/** The best handover to each other broker: the one that most evens out the leaders of its topic. */
function handoversOf(
  from: Leader,
  leaders: ReadonlyMap<number, Leader>,
  reorderable: ReadonlySet<Placed>,
): Iterable<Handover> {
  const best = new Map<Leader, Handover & { readonly score: number }>()
  for (const placed of from.partitions) {
    if (!reorderable.has(placed)) continue
    const { topic, outOfSync } = placed.source
    const base = from.topicCounts.get(topic)! + (isChanged(placed) ? 0.5 : 0)
    for (const id of placed.replicas) {
      const to = leaders.get(id)
      if (to === undefined || to === from || outOfSync.includes(id)) continue
      const score = base - (to.topicCounts.get(topic) ?? 0)
      if (score > (best.get(to)?.score ?? -Infinity)) best.set(to, { placed, from, to, score })
    }
  }
  return best.values()
}

function count(leader: Leader | undefined, placed: Placed, change: 1 | -1): void {
  if (leader === undefined) return
  if (change === 1) leader.partitions.add(placed)
  else leader.partitions.delete(placed)
  leader.topicCounts.set(placed.source.topic, (leader.topicCounts.get(placed.source.topic) ?? 0) + change)
}
