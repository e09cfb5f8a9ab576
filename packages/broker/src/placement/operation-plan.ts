/** Turns the metadata and a survey into the planner's input, and explains what the planner could not place. */
import { planBrokerMoves } from '@kavka/placement'
import type { PlanBroker, PlannedMove, PlanPartition, PlanProblem } from '@kavka/placement'
import {
  hasNoReachableReplica,
  hostCount,
  hostOf,
  isActive,
  isReassigning,
  modeOf,
  moveKey,
  stateOfMove,
  targetReplicas,
} from '@kavka/controller'
import type { IndexedImage, PartitionRegistration, TopicImage } from '@kavka/controller'
import type { NodeId, PlacementPlanReport, PlacementStall, TopicPartition, Uuid } from '@kavka/protocol'
import type { Goal, Roles } from './broker-roles.ts'
import { diskUsage } from './disk-usage.ts'
import { failedReplicasIn, rebuildsDisksOf } from './failed-disks.ts'
import type { FailedReplica } from './failed-disks.ts'
import { nameOf, sizesIn } from './survey.ts'
import type { Survey } from './survey.ts'

export interface PlanInput {
  readonly image: IndexedImage
  readonly goal: Goal
  readonly roles: Roles
  readonly survey: Survey
  readonly scope: 'required' | 'balance'
  /** Whether a decommission may restart the unreachable partitions of the topic empty. Only a preview sets this. */
  readonly isLossAccepted?: (topic: string) => boolean
  /** The brokers that the command names. Its consent does not cover the others of an operation that it joins. */
  readonly namedBrokers?: readonly number[]
}

export interface QueuedMove extends PlannedMove {
  readonly topicId: Uuid
}

export type DiskMove = PlacementPlanReport['diskMoves'][number]

export interface OperationPlan<Move> {
  readonly moves: readonly Move[]
  /** What keeps the operation from completing after these moves. */
  readonly obstacles: readonly PlacementStall[]
}

export interface ReassignmentPlan extends OperationPlan<QueuedMove> {
  readonly partitions: readonly PlanPartition[]
  /** The replicas on failed disks that the operation replaces, by `nameOf`. */
  readonly failed: ReadonlyMap<string, readonly FailedReplica[]>
  /** Why some of those cannot be replaced. Unlike an obstacle, this is no reason to leave the others where they are. */
  readonly leftBehind: readonly PlacementStall[]
  /** The partitions that a decommission could only give up. Those whose loss is accepted also have a move. */
  readonly unreachable: readonly TopicPartition[]
}

export function* planReassignments(input: PlanInput): Generator<void, ReassignmentPlan> {
  const { image, goal, roles, survey, scope } = input
  const brokers = planBrokersOf(input)
  const isEvicted = (id: number): boolean => roles.get(id) === 'evicted'
  const [sizes, onFailedDisks] = [sizesIn(survey), failedReplicasIn(image, survey)]
  const partitions: PlanPartition[] = []
  const failed = new Map<string, readonly FailedReplica[]>()
  const unreachable: TopicPartition[] = []
  const [offline, foreign, stranded]: [string[], string[], string[]] = [[], [], []]
  for (const topic of image.topics.byId.values()) {
    const isSelected = goal.type === 'replication-factor' && (goal.topics?.includes(topic.name) ?? true)
    for (const registration of topic.partitions) {
      const replicas = targetReplicas(registration)
      const key = { topic: topic.name, partition: registration.partition }
      const name = nameOf(key)
      const replicationFactor = isSelected ? goal.replicationFactor : replicas.length
      const broken = onFailedDisks.get(name) ?? []
      const replaced = broken.filter(({ broker }) => !isEvicted(broker) && rebuildsDisksOf(goal, survey, broker))
      if (replaced.length > 0) failed.set(name, replaced)
      const isUnreachable =
        goal.type === 'decommission' &&
        registration.replicas.every((id) => (input.namedBrokers ?? goal.brokers).includes(id)) &&
        hasNoReachableReplica(image, registration)
      if (isUnreachable) unreachable.push(key)
      const isAbandoned = isUnreachable && input.isLossAccepted?.(topic.name) === true
      const isOffline =
        registration.leader === null && (replaced.length > 0 || !replicas.some((id) => roles.get(id) === 'target'))
      const isMoving = isOwnMove(image, topic, registration)
      const mustChange =
        (isSelected && registration.replicas.length !== replicationFactor) || registration.replicas.some(isEvicted)
      const awaitsDisk = broken.length > 0 && replaced.length === 0 && !mustChange
      const isPinned = !isAbandoned && (isOffline || isMoving || awaitsDisk || isReassigning(registration))
      const outOfSync = replicas.filter((id) => !registration.isr.includes(id))
      const sizeBytes = sizes.get(name) ?? 0
      partitions.push({ ...key, replicas, replicationFactor, sizeBytes, outOfSync, isPinned, failed: replaced })
      if (!isPinned || isMoving || (!mustChange && replaced.length === 0)) continue
      const blocked = !isOffline ? foreign : mustChange ? offline : stranded
      blocked.push(name)
    }
    yield
  }
  const plan = yield* planBrokerMoves({ brokers, partitions, scope, mayLoseRacks: goal.mayLoseRacks })
  const isRebuild = (one: TopicPartition): boolean => failed.has(nameOf(one))
  const obstacles = [
    ...explained(
      input,
      plan.problems.filter((one) => !isRebuild(one)),
    ),
    ...obstacle('partition-offline', offline, offlineAdvice(offline, unreachable)),
    ...obstacle(
      'other-reassignment',
      foreign,
      'have a reassignment in progress that must complete or be cancelled first',
    ),
  ]
  const leftBehind = [
    ...strandedOn(stranded, failed),
    ...explained(input, plan.problems.filter(isRebuild)).map((stall) => ({
      ...stall,
      message: `Some replicas of a failed disk cannot be rebuilt: ${stall.message}`,
    })),
  ]
  // The partitions that lack a replica come first.
  const moves = plan.moves
    .map((move) => ({ ...move, topicId: image.topics.byName.get(move.topic)!.id }))
    .toSorted((a, b) => Number(isRebuild(b)) - Number(isRebuild(a)))
  return { moves, partitions, failed, obstacles, leftBehind, unreachable }
}

function planBrokersOf({ image, roles, survey }: PlanInput): PlanBroker[] {
  const usage = diskUsage(image, survey)
  return [...roles].map(([id, role]) => ({
    id,
    role,
    host: hostOf(image, id),
    rack: image.brokers.get(id as NodeId)?.rack ?? null,
    directories: usage.get(id)?.filter(({ isCordoned }) => !isCordoned),
  }))
}

function offlineAdvice(offline: readonly string[], unreachable: readonly TopicPartition[]): string {
  const remedy = unreachable.some((one) => nameOf(one) === offline[0])
    ? 'decommission with --accept-data-loss, which restarts only these partitions empty on other brokers'
    : 'elect an out-of-sync replica with `kafka-leader-election --election-type UNCLEAN`, or decommission all of their brokers with --accept-data-loss'
  return `cannot move without a leader. Start a broker that has their data. If the data is lost for good, ${remedy}`
}

function strandedOn(names: readonly string[], failed: ReassignmentPlan['failed']): PlacementStall[] {
  const disk = failed.get(names[0] ?? '')?.[0]
  if (disk === undefined) return []
  const predicate =
    `have no leader, so their replicas in the failed log directory ${disk.path} of broker ${disk.broker} cannot be rebuilt. ` +
    'Keep the disk, because it may hold the only complete replica. Repair it and restart the broker. ' +
    'If its data is lost for good, replace it, restart the broker and run `kafka-leader-election --election-type UNCLEAN`'
  return obstacle('partition-offline', names, predicate)
}

function isOwnMove(image: IndexedImage, { id }: TopicImage, { partition }: PartitionRegistration): boolean {
  const move = image.placement.moves.get(moveKey(id, partition))
  return move !== undefined && stateOfMove(image, move) === 'copying'
}

function explained({ image, roles }: PlanInput, problems: readonly PlanProblem[]): PlacementStall[] {
  const targets = [...roles].filter(([, role]) => role === 'target').map(([id]) => id)
  const frozen = ([...roles.keys()] as NodeId[])
    .filter((id) => roles.get(id) === 'frozen')
    .map(
      (id) =>
        `; broker ${id} is ${modeOf(image, id) === 'maintenance' ? 'in maintenance' : isActive(image, id) ? 'cordoned' : 'down'}`,
    )
  const hosts = hostCount(image, targets)
  const onHosts = hosts < targets.length ? ` on ${hosts} host(s)` : ''
  const advice = {
    brokers: `cannot have their replication factor, because only ${targets.length} broker(s)${onHosts} accept replicas (${targets.join(', ') || 'none'}${frozen.join('')}). Add a broker, or use a lower replication factor (\`kavka topic alter --replicas\`)`,
    space: 'do not fit into 80% of the free space of any disk that may receive them. Add disk space or a broker',
    racks: 'would be spread over fewer racks than now. Add a broker to the same rack, or decommission with --force',
  }
  return (['brokers', 'space', 'racks'] as const).flatMap((cause) =>
    obstacle('no-destination', problems.filter((one) => one.cause === cause).map(nameOf), advice[cause]),
  )
}

export function obstacle(
  reason: PlacementStall['reason'],
  names: readonly string[],
  predicate: string,
): PlacementStall[] {
  return names.length === 0
    ? []
    : [{ reason, message: `${names.length} partition(s), such as ${names[0]}, ${predicate}.` }]
}

/** The bytes that the busiest broker sends or receives. The preferred leader stands in for the sender. */
export function bottleneckBytesOf(moves: readonly PlannedMove[], diskMoves: readonly DiskMove[]): number {
  const totals = new Map<string, number>()
  const add = (key: string, bytes: number): void => void totals.set(key, (totals.get(key) ?? 0) + bytes)
  for (const { from, to, bytes, rebuiltOn } of moves) {
    const added = rebuiltOn === undefined ? to.filter((id) => !from.includes(id)) : [rebuiltOn]
    add(`out ${from[0]}`, bytes)
    for (const id of added) add(`in ${id}`, bytes / added.length)
  }
  const betweenBrokers = Math.max(0, ...totals.values())
  totals.clear()
  for (const { broker, bytes } of diskMoves) add(String(broker), bytes)
  return Math.round(betweenBrokers + Math.max(0, ...totals.values()))
}
