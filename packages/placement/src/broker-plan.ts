/**
 * Plans the assignment of replicas to brokers. The planner is pure and deterministic. Its goals, by priority: empty the
 * evicted brokers and reach the replication factors, spread each partition over hosts and racks, then even out
 * the replica counts, the bytes and the preferred leaders.
 */
import { evenLeaders } from './even-leaders.ts'
import { evenBytes, evenCounts } from './even-replicas.ts'
import type { IsMovable } from './even-replicas.ts'
import { isChanged, isNewOn, Layout } from './layout.ts'
import type { Placed, PlanBroker, PlanPartition } from './layout.ts'
import { placeRequiredReplicas, spreadOverHosts, spreadOverRacks } from './required-moves.ts'
import type { PlanProblem } from './required-moves.ts'

export interface PlanRequest {
  readonly brokers: readonly PlanBroker[]
  readonly partitions: readonly PlanPartition[]
  /** With `required`, only required replicas are copied. They are still placed as evenly as possible. */
  readonly scope: 'required' | 'balance'
  /** Whether a required move may leave a partition in fewer racks. */
  readonly mayLoseRacks: boolean
}

export interface PlannedMove {
  readonly topic: string
  readonly partition: number
  readonly from: readonly number[]
  readonly to: readonly number[]
  /** The size of the partition times the number of new replicas. */
  readonly bytes: number
  /** The log directories of the new replicas, as far as the directories of their brokers are known. */
  readonly directories?: readonly { readonly broker: number; readonly path: string }[]
  /** The broker that rebuilds its failed replica on another disk. `to` then equals `from`. */
  readonly rebuiltOn?: number
}

export interface BrokerPlan {
  readonly moves: readonly PlannedMove[]
  readonly problems: readonly PlanProblem[]
}

/** Yields after each small step, so that a node can plan a large cluster without blocking its event loop. */
export function* planBrokerMoves({
  brokers,
  partitions,
  scope,
  mayLoseRacks,
}: PlanRequest): Generator<void, BrokerPlan> {
  const layout = new Layout(brokers, partitions)
  const problems = yield* placeRequiredReplicas(layout, mayLoseRacks)
  if (scope === 'balance') yield* spreadOverHosts(layout)
  if (scope === 'balance') yield* spreadOverRacks(layout)
  // Another destination for a replica that is copied anyway costs nothing, so these replicas are tried first.
  yield* even(layout, isNewOn)
  if (scope === 'balance') yield* even(layout, () => true)
  yield* evenLeaders(layout, scope === 'balance' ? () => true : isChanged)
  const moves = layout.partitions.filter((placed) => isChanged(placed) || placed.rebuiltOn !== null).map(moveOf)
  return { moves, problems }
}

function moveOf({ source, replicas: to, directories, rebuiltOn }: Placed): PlannedMove {
  const { topic, partition, replicas: from, sizeBytes } = source
  const copies = rebuiltOn === null ? to.filter((id) => !from.includes(id)).length : 1
  return {
    topic,
    partition,
    from,
    to,
    bytes: sizeBytes * copies,
    ...(directories === null
      ? {}
      : { directories: Array.from(directories, ([broker, { path }]) => ({ broker, path })) }),
    ...(rebuiltOn === null ? {} : { rebuiltOn }),
  }
}

/** Moves for counts can widen gaps in bytes, so a bound on the rounds is what guarantees the end. */
const ROUNDS_MAX = 10

function* even(layout: Layout, isMovable: IsMovable): Generator<void> {
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const movedForCounts = yield* evenCounts(layout, isMovable)
    const movedForBytes = yield* evenBytes(layout, isMovable)
    if (!movedForCounts && !movedForBytes) return
  }
}

/** Runs a planner without pauses. */
export function planned<Plan>(steps: Generator<void, Plan>): Plan {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
