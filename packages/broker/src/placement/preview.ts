/** Plans an operation without starting it. The runner uses the same planner, so it finds the same moves. */
import type { PlannedMove, PlanPartition } from '@kavka/placement'
import {
  conflictWith,
  hostCount,
  isActive,
  isBrokerCordoned,
  isSameKind,
  problemOfIntent,
  runningOperation,
  settingsForReplicationFactor,
} from '@kavka/controller'
import { inSlices, isLogDirectoryIn, TimeSlicer, withoutTrailingSlash } from '@kavka/kernel'
import type { BrokerShare, NodeId, PlacementPlanReport, QueryOf } from '@kavka/protocol'
import { brokerIdsOf, rolesOf } from './broker-roles.ts'
import { isLossAccepted, lossTexts } from './data-loss.ts'
import type { PlacementDependencies } from './dependencies.ts'
import { planDirectoryMoves } from './directory-plan.ts'
import { bottleneckBytesOf, planReassignments } from './operation-plan.ts'
import type { DiskMove, PlanInput, ReassignmentPlan } from './operation-plan.ts'
import { metadataLogWarnings, quorumProblems, warningsOf } from './plan-warnings.ts'
import { nameOf, takeSurvey } from './survey.ts'
import type { Survey } from './survey.ts'

export async function preview(
  deps: PlacementDependencies,
  { intent, cordon, dataLoss }: QueryOf<'placement-plan'>,
): Promise<PlacementPlanReport> {
  const surveyed = await takeSurvey(deps.brokers, deps.image().brokers.keys(), null)
  const image = deps.image()
  const config = deps.config()
  const running = runningOperation(image)
  const joined = running !== null && !running.isAutomatic && isSameKind(running, intent) ? running : null
  const goal = { ...intent, brokers: [...new Set([...intent.brokers, ...(joined?.brokers ?? [])])], isAutomatic: false }
  const survey = cordon === null ? surveyed : withCordon(surveyed, intent.brokers, withoutTrailingSlash(cordon))
  const isCordoned = (id: NodeId): boolean =>
    isBrokerCordoned(image, id) ||
    survey.get(id)?.every((directory) => directory.isCordoned || !directory.isOnline) === true
  const roles = rolesOf(image, goal, (id) => joined?.brokersDownAtStart.includes(id) === false, isCordoned)
  const scope = intent.type === 'rebalance' ? 'balance' : 'required'
  const accepts = (topic: string): boolean => isLossAccepted(image, config, dataLoss, topic)
  const input: PlanInput = { image, goal, roles, survey, scope, isLossAccepted: accepts, namedBrokers: intent.brokers }
  const { plan, disks, brokers } = await planInSlices(deps, input)
  const obstacles = [...plan.obstacles, ...disks.obstacles]
  const unreachable = new Set(plan.unreachable.map(nameOf))
  const abandoned = plan.moves.filter((move) => unreachable.has(nameOf(move)))
  const reassignments = plan.moves.filter((move) => move.rebuiltOn === undefined && !unreachable.has(nameOf(move)))
  const refused = plan.unreachable.filter(({ topic }) => !accepts(topic))
  const reminders = [
    ...lossTexts(image, config, abandoned),
    ...metadataLogWarnings(input, cordon && withoutTrailingSlash(cordon)),
  ]
  const leftBehind = plan.leftBehind.map(({ message }) => message)
  const hasWork = plan.moves.length + disks.moves.length > 0 || running !== null
  const isForAll = intent.type === 'replication-factor' && intent.topics === null
  const invalid =
    running !== null && !running.isAutomatic && joined === null
      ? conflictWith(running)
      : (problemOfIntent(image, goal) ?? problemOfPath(surveyed, intent.brokers, cordon))
  const unsurveyed = [...image.brokers.keys()].filter((id) => isActive(image, id) && !survey.has(id))
  return {
    brokers,
    moves: reassignments.map(({ topicId: _, ...move }) => move),
    diskMoves: [...rebuildsOf(plan), ...disks.moves],
    abandoned: abandoned.map(({ topicId, topic, partition, from, to }) => ({ topicId, topic, partition, from, to })),
    reminders,
    settings: isForAll ? settingsForReplicationFactor(image, { config }, intent.replicationFactor) : [],
    bottleneckBytes: bottleneckBytesOf(plan.moves, disks.moves),
    throttleBytesPerSecond: joined?.throttleBytesPerSecond || config.kavkaRebalanceThrottleBytesPerSecond,
    isSettled: running === null && obstacles.length === 0,
    problems:
      invalid !== null
        ? [invalid]
        : [
            ...obstacles.filter(({ reason }) => reason !== 'other-reassignment').map(({ message }) => message),
            ...(hasWork ? [] : leftBehind),
            ...quorumProblems(goal, deps.voterIds()),
            ...(goal.type === 'replication-factor' ? factorProblems(input) : []),
          ]
            .slice(0, PROBLEMS_MAX)
            .concat(lossTexts(image, config, refused)),
    warnings: [
      ...reminders,
      ...(abandoned.length > 0 ? [ISOLATION_WARNING] : []),
      ...(hasWork ? leftBehind.map((message) => `The operation will stall after its moves. ${message}`) : []),
      ...obstacles.filter(({ reason }) => reason === 'other-reassignment').map(({ message }) => message),
      ...unsurveyed.map((id) => `Broker ${id} did not report its log directories, so the sizes may be too low.`),
      ...warningsOf(input, plan.moves, config, deps.voterIds()),
    ],
  }
}

async function planInSlices(deps: PlacementDependencies, input: PlanInput) {
  const slicer = new TimeSlicer(deps.scheduler)
  const plan = await inSlices(deps.scheduler, planReassignments(input))
  await slicer.yieldIfExpired()
  const brokers = brokerSharesOf(input, plan)
  await slicer.yieldIfExpired()
  const disks = await inSlices(deps.scheduler, planDirectoryMoves(input, plan.moves))
  await slicer.yieldIfExpired()
  return { plan, disks, brokers }
}

const ISOLATION_WARNING =
  'Make sure that the lost brokers are stopped. A broker that is only isolated can still acknowledge writes, which would be lost too.'
const PROBLEMS_MAX = 5
const NO_SHARE: BrokerShare = { replicas: 0, leaders: 0, bytes: 0 }

function brokerSharesOf({ image }: PlanInput, { partitions, moves }: ReassignmentPlan): PlacementPlanReport['brokers'] {
  const [before, after] = [sharesOf(partitions, []), sharesOf(partitions, moves)]
  return brokerIdsOf(image).map((id) => ({
    id,
    rack: image.brokers.get(id)?.rack ?? null,
    before: before.get(id) ?? NO_SHARE,
    after: after.get(id) ?? NO_SHARE,
  }))
}

function rebuildsOf({ moves, failed }: ReassignmentPlan): DiskMove[] {
  return moves.flatMap(({ topic, partition, bytes, rebuiltOn: broker, directories }) => {
    const from = failed.get(nameOf({ topic, partition }))?.find((one) => one.broker === broker)
    return from === undefined
      ? []
      : [{ broker: from.broker, topic, partition, from: from.path, to: directories![0]!.path, bytes }]
  })
}

/** Without any topic, the planner finds no problem, but the new default would make every topic creation fail. */
function factorProblems({ image, goal }: PlanInput): string[] {
  const hosts = hostCount(image)
  if (image.index.partitionCount > 0 || goal.replicationFactor <= hosts) return []
  const unit = hosts < image.brokers.size ? 'host(s)' : 'registered broker(s)'
  return [`The replication factor ${goal.replicationFactor} exceeds the ${hosts} ${unit}.`]
}

function withCordon(survey: Survey, brokers: readonly number[], path: string): Survey {
  return new Map(
    [...survey].map(([id, directories]) => [
      id,
      directories.map((one) =>
        brokers.includes(id) && isLogDirectoryIn(path, id, one.path) ? { ...one, isCordoned: true } : one,
      ),
    ]),
  )
}

function problemOfPath(survey: Survey, [broker]: readonly number[], path: string | null): string | null {
  const paths = survey.get(broker ?? -1)?.map((one) => one.path)
  if (path === null || paths === undefined || paths.includes(withoutTrailingSlash(path))) return null
  return `Broker ${broker} has no log directory ${path}. Its directories are: ${paths.join(', ')}.`
}

function sharesOf(partitions: readonly PlanPartition[], moves: readonly PlannedMove[]): Map<number, BrokerShare> {
  const targets = new Map(moves.map((move) => [nameOf(move), move.to]))
  const shares = new Map<number, BrokerShare>()
  for (const one of partitions) {
    for (const [position, id] of (targets.size === 0
      ? one.replicas
      : (targets.get(nameOf(one)) ?? one.replicas)
    ).entries()) {
      const { replicas, leaders, bytes } = shares.get(id) ?? NO_SHARE
      shares.set(id, {
        replicas: replicas + 1,
        leaders: leaders + Number(position === 0),
        bytes: bytes + one.sizeBytes,
      })
    }
  }
  return shares
}
