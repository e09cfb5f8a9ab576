/** The moves that do not depend on balance: for evicted brokers, failed disks, replication factors and racks. */
import { isFailedOn, isFixed, topicCount } from './layout.ts'
import type { Layout, Load, Placed } from './layout.ts'
import { lowest } from './lowest.ts'
import { hostOf, nextReplica } from './replica-rule.ts'

export interface PlanProblem {
  readonly topic: string
  readonly partition: number
  /** `brokers`: too few hosts. `space`: too little disk space. `racks`: the partition would span fewer racks. */
  readonly cause: 'brokers' | 'space' | 'racks'
}

/** A partition that has a problem keeps its replicas. */
export function* placeRequiredReplicas(layout: Layout, mayLoseRacks: boolean): Generator<void, PlanProblem[]> {
  const problems: PlanProblem[] = []
  const isEvicted = (id: number): boolean => layout.load(id).broker.role === 'evicted'
  const mustChange = ({ source, replicas }: Placed): boolean =>
    replicas.length !== source.replicationFactor || replicas.some(isEvicted)
  const wrong = layout.partitions.filter(
    (placed) => !placed.source.isPinned && (mustChange(placed) || (placed.source.failed?.length ?? 0) > 0),
  )
  // Large partitions come first, so that the small ones can fill the gaps.
  for (const placed of wrong.toSorted((a, b) => b.source.sizeBytes - a.source.sizeBytes)) {
    const { topic, partition } = placed.source
    // A failed replica waits for the next plan if its partition must also change for another reason.
    const cause = mustChange(placed) ? replace(layout, placed, isEvicted, mayLoseRacks) : replaceFailed(layout, placed)
    if (cause !== null) problems.push({ topic, partition, cause })
    yield
  }
  return problems
}

function replace(
  layout: Layout,
  placed: Placed,
  isLeaving: (id: number) => boolean,
  mayLoseRacks: boolean,
): PlanProblem['cause'] | null {
  const { replicas, replicationFactor } = placed.source
  const racksMin = mayLoseRacks ? 0 : Math.min(layout.rackCount(replicas), replicationFactor)
  layout.assign(
    placed,
    replicas.filter((id) => !isLeaving(id)),
  )
  shrink(layout, placed)
  const cause = grow(layout, placed) ?? (layout.rackCount(placed.replicas) < racksMin ? 'racks' : null)
  if (cause !== null) layout.assign(placed, replicas)
  return cause
}

/**
 * Another broker is the first choice, because the failed replica then stays assigned until its successor is in sync. A
 * replica in a crowded rack is the last choice. Further failed replicas of the partition may wait for the next plan.
 */
function replaceFailed(layout: Layout, placed: Placed): PlanProblem['cause'] | null {
  const failed = placed.source.failed ?? []
  if (replace(layout, placed, (id) => isFailedOn(placed, id), false) === null) return null
  if (failed.some(({ broker, mayStay }) => mayStay && layout.rebuildOn(placed, layout.load(broker)))) return null
  const cause = replace(layout, placed, (id) => id === failed[0]!.broker, true)
  return cause !== null && failed.some(({ mayStay }) => mayStay) ? 'space' : cause
}

function shrink(layout: Layout, placed: Placed): void {
  const { replicationFactor, outOfSync } = placed.source
  while (placed.replicas.length > replicationFactor) {
    const inSyncCount = placed.replicas.filter((id) => !outOfSync.includes(id)).length
    const dropped = lowest(placed.replicas, (id) => {
      const load = layout.load(id)
      const isInSync = !outOfSync.includes(id)
      const crowding = layout.inRackOf(id, placed, id)
      return [Number(isInSync && inSyncCount === 1), -crowding, Number(isInSync), -load.partitions.size, -load.bytes]
    })
    layout.assign(
      placed,
      placed.replicas.filter((id) => id !== dropped),
    )
  }
}

function grow(layout: Layout, placed: Placed): PlanProblem['cause'] | null {
  while (placed.replicas.length < placed.source.replicationFactor) {
    const to = destinationOf(layout, placed)
    if (to === null)
      return layout.targets.every(({ broker }) => layout.isOnHostOf(broker.id, placed, null)) ? 'brokers' : 'space'
    layout.assign(placed, [...placed.replicas, to.broker.id])
  }
  return null
}

function destinationOf(layout: Layout, placed: Placed): Load | null {
  const chosen = nextReplica(
    placed.replicas.map((id) => layout.load(id).broker),
    layout.targets.filter((load) => layout.canReceive(load, placed)).map(({ broker }) => broker),
    ({ id }) => {
      const load = layout.load(id)
      return [Number(layout.isTightFor(load, placed)), load.partitions.size, topicCount(load, placed), load.bytes]
    },
  )
  return chosen === null ? null : layout.load(chosen.id)
}

/** Separates replicas that were placed on one host before the cluster knew that their brokers share it. */
export function* spreadOverHosts(layout: Layout): Generator<void> {
  if (layout.targets.every(({ broker }) => hostOf(broker) === broker.id)) return
  for (const placed of layout.partitions) {
    for (const id of isFixed(placed) ? [] : placed.replicas.toReversed()) {
      const from = layout.load(id)
      const isCrowded = from.broker.role === 'target' && layout.isOnHostOf(id, placed, id)
      const to = isCrowded ? destinationOf(layout, placed) : null
      if (to !== null) layout.move(placed, from, to)
    }
    yield
  }
}

/** Moves replicas that share a rack to racks that the partition does not use yet. */
export function* spreadOverRacks(layout: Layout): Generator<void> {
  if (new Set(layout.targets.map(({ broker }) => broker.rack)).size < 2) return
  for (const placed of layout.partitions) {
    while (!isFixed(placed) && layout.rackCount(placed.replicas) < placed.replicas.length) {
      const crowded = placed.replicas
        .map((id) => layout.load(id))
        .filter(({ broker }) => broker.role === 'target' && layout.inRackOf(broker.id, placed, broker.id) > 0)
      const from = lowest(crowded, (load) => [-load.partitions.size, -load.bytes])
      const to = destinationOf(layout, placed)
      if (from === null || to === null || layout.inRackOf(to.broker.id, placed, null) > 0) break
      layout.move(placed, from, to)
    }
    yield
  }
}
