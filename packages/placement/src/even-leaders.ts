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
    for (const { placed, from, to } of chain.length === 1 ? batchOf(chain[0]!, leaders.size, reorderable) : chain) {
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
    for (const id of placed.replicas) {
      const to = leaders.get(id)
      if (to === undefined || to === from || !canLead(to, placed)) continue
      const score = scoreOf(placed, from, to)
      if (score > (best.get(to)?.score ?? -Infinity)) best.set(to, { placed, from, to, score })
    }
  }
  return best.values()
}

/**
 * Each search reads all partitions of a broker, so one search for each handover would take quadratic time. A wide gap
 * therefore gets several handovers at once, but too few to push the busiest broker below the average.
 */
function batchOf(best: Handover, leaderCount: number, reorderable: ReadonlySet<Placed>): Handover[] {
  const { from, to } = best
  const size = Math.floor((from.partitions.size - to.partitions.size) / (2 * leaderCount))
  if (size <= 1) return [best]
  const candidates = [...from.partitions]
    .filter((placed) => reorderable.has(placed) && canLead(to, placed))
    .map((placed) => ({ placed, from, to, score: scoreOf(placed, from, to) }))
    .sort((a, b) => b.score - a.score)
  // Each handover narrows the gap of its topic by two.
  for (const ofTopic of Map.groupBy(candidates, ({ placed }) => placed.source.topic).values())
    for (const [index, candidate] of ofTopic.entries()) candidate.score -= 2 * index
  return candidates.sort((a, b) => b.score - a.score).slice(0, size)
}

function canLead({ id }: Leader, { replicas, source }: Placed): boolean {
  return replicas.includes(id) && !source.outOfSync.includes(id)
}

/** A partition that the plan changes anyway wins a tie. */
function scoreOf(placed: Placed, from: Leader, to: Leader): number {
  const { topic } = placed.source
  return from.topicCounts.get(topic)! - (to.topicCounts.get(topic) ?? 0) + (isChanged(placed) ? 0.5 : 0)
}

function count(leader: Leader | undefined, placed: Placed, change: 1 | -1): void {
  if (leader === undefined) return
  if (change === 1) leader.partitions.add(placed)
  else leader.partitions.delete(placed)
  leader.topicCounts.set(placed.source.topic, (leader.topicCounts.get(placed.source.topic) ?? 0) + change)
}
