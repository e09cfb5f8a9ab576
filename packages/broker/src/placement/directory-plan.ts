/** Plans the moves between the log directories of each broker. */
import { planDiskMoves } from '@kavka/placement'
import type { PlanDisk, PlannedMove } from '@kavka/placement'
import type { NodeId, PlacementStall } from '@kavka/protocol'
import { diskUsage } from './disk-usage.ts'
import type { UsedDirectory } from './disk-usage.ts'
import { obstacle } from './operation-plan.ts'
import type { DiskMove, OperationPlan, PlanInput } from './operation-plan.ts'
import { nameOf } from './survey.ts'
import type { SurveyedReplica } from './survey.ts'

/** `leaving` are the reassignments that come first. Their new replicas are not in the survey yet. */
export function* planDirectoryMoves(
  { image, goal, roles, survey, scope }: PlanInput,
  leaving: readonly PlannedMove[] = [],
): Generator<void, OperationPlan<DiskMove>> {
  const moves: DiskMove[] = []
  const obstacles: PlacementStall[] = []
  const targets = new Map(leaving.map((move) => [nameOf(move), move.to]))
  const usage = diskUsage(image, survey)
  const all = goal.type === 'rebalance' ? [...roles.keys()] : []
  for (const broker of goal.type === 'drain' ? goal.brokers : all) {
    const directories = usage.get(broker)
    const role = roles.get(broker)
    if (role === 'evicted' || role === undefined || (role === 'frozen' && goal.type !== 'drain')) continue
    if (directories === undefined) {
      const message = `Broker ${broker} does not respond, so its log directories are unknown. Start it, or cancel the operation.`
      obstacles.push({ reason: 'broker-down', message })
      continue
    }
    const stays = (one: { readonly topic: string; readonly partition: number }): boolean => {
      const registration = image.topics.byName.get(one.topic)?.partitions[one.partition]
      return (targets.get(nameOf(one)) ?? registration?.replicas)?.includes(broker as NodeId) === true
    }
    const { disks, underWay } = disksOf(directories, goal.isAutomatic ? 'frozen' : 'evicted', stays)
    const plan = yield* planDiskMoves(disks, scope)
    for (const move of [...underWay, ...plan.moves]) moves.push({ broker, ...move })
    const predicate = `do not fit into the other log directories of broker ${broker}. Add disk space, or uncordon a directory`
    obstacles.push(...obstacle('no-destination', plan.unplaced.map(nameOf), predicate))
  }
  return { moves, obstacles }
}

/** A replica that is already moving keeps its destination. The operation waits for it if it leaves an evicted disk. */
function disksOf(
  directories: readonly UsedDirectory[],
  cordonedRole: PlanDisk['role'],
  stays: (replica: SurveyedReplica) => boolean,
): { readonly disks: PlanDisk[]; readonly underWay: Omit<DiskMove, 'broker'>[] } {
  const destinations = new Map(
    directories.flatMap(({ path, replicas }) =>
      replicas.filter((one) => one.isFuture).map((one) => [nameOf(one), path]),
    ),
  )
  const underWay: Omit<DiskMove, 'broker'>[] = []
  const disks = directories.map(({ path, isCordoned, disk, space, replicas: all }): PlanDisk => {
    const role = isCordoned ? cordonedRole : 'target'
    const replicas = all.filter((one) => !one.isFuture && stays(one)).map(({ isFuture: _, ...replica }) => replica)
    for (const replica of role === 'evicted' ? replicas : []) {
      const to = destinations.get(nameOf(replica))
      if (to !== undefined) underWay.push({ ...replica, from: path, to })
    }
    return { path, role, disk, space, replicas: replicas.filter((one) => !destinations.has(nameOf(one))) }
  })
  return { disks, underWay }
}
