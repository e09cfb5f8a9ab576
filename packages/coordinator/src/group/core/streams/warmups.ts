import type { Now } from '../../../runtime/coordinator-core.ts'
import type { GroupContext } from '../group-context.ts'
import type { KnownState } from './assignors/held-moves.ts'
import { assignSticky, NOTHING_ASSIGNED } from './assignors/sticky.ts'
import type { TaskAssignment } from './assignors/sticky.ts'
import { configuredTopologyOf } from './group-topology.ts'
import { silentFromMs, waitEndsMs } from './restore-timeouts.ts'
import type { StreamsGroup } from './streams-group.ts'
import { writtenState } from './written-state.ts'
import { finished } from '../assigned/assignment-steps.ts'
import type { AssignmentSteps } from '../assigned/assignment-steps.ts'

/** If this setting is present, a new coordinator knows that the group's members report restore progress. */
export const WARMUP_SETTING = 'num.warmup.replicas'

/**
 * Computes the target assignment and the moves that wait for a restore. No tasks are assigned while topics are missing.
 */
export function* planTasks(context: GroupContext, group: StreamsGroup, now: Now): AssignmentSteps<TaskAssignment> {
  const { problem, subtopologies } = configuredTopologyOf(context, group)
  if (problem !== null || subtopologies === null) return NOTHING_ASSIGNED
  const { numStandbyReplicas, numWarmupReplicas } = context.streamsSettingsOf(group.groupId)
  const members = Array.from(group.members, ([memberId, member]) => {
    return {
      memberId,
      member,
      before: group.targetOf(memberId),
      working: group.currentOf(memberId).assigned.active.keys(),
    }
  })
  const isWaiting = numWarmupReplicas > 0 && isReporting(context, group, now)
  const warmups = isWaiting ? { max: numWarmupReplicas, state: knownState(context, group, now) } : null
  return yield* assignSticky(members, subtopologies, { standbyReplicas: numStandbyReplicas, warmups })
}

/** Whether members report restore progress, or reported it to the previous coordinator. */
export function isReporting(context: GroupContext, group: StreamsGroup, now: Now): boolean {
  if (!group.reported.isEmpty) return true
  if (!group.metadata.assignmentConfigs.has(WARMUP_SETTING)) return false
  const { taskOffsetIntervalMs } = context.streamsSettingsOf(group.groupId)
  return group.members.keys().some((memberId) => now.monotonicMs < silentFromMs(group, memberId, taskOffsetIntervalMs))
}

/**
 * Whether a task that is waiting for a restore may now move. `heard` is the member that has just reported, or null if a
 * timer triggered the call.
 */
export function isWaitOver(context: GroupContext, group: StreamsGroup, heard: string | null, now: Now): boolean {
  // A new assignment is due anyway.
  if (group.memberCount === 0 || group.epoch !== group.target.epoch) return false
  if (!isReporting(context, group, now)) return (group.awaited?.size ?? 0) > 0
  if (group.awaited === null) awaitState(context, group, finished(planTasks(context, group, now)), now)
  const state = knownState(context, group, now)
  const awaited = [...group.awaited!]
  if (heard !== null) {
    const { processId } = group.members.get(heard)!
    return awaited.some(
      ([task, { targetOwner }]) =>
        group.members.get(targetOwner)?.processId === processId && state.isRestored(heard, task),
    )
  }
  const isOver = awaited.some(([task, { targetOwner }]) => !state.reports(targetOwner, task))
  if (!isOver) scheduleWaitCheck(context, group, now)
  return isOver
}

/** Records the pending moves and when each started. */
export function awaitState(context: GroupContext, group: StreamsGroup, { awaited }: TaskAssignment, now: Now): void {
  const before = group.awaited
  group.awaited = new Map(
    Array.from(awaited, ([task, targetOwner]) => {
      const move = before?.get(task)
      return [task, move?.targetOwner === targetOwner ? move : { targetOwner, sinceMs: now.monotonicMs }]
    }),
  )
  scheduleWaitCheck(context, group, now)
}

/** Schedules a check for the next time at which the report of a restoring member becomes overdue. */
function scheduleWaitCheck(context: GroupContext, group: StreamsGroup, now: Now): void {
  const { taskOffsetIntervalMs } = context.streamsSettingsOf(group.groupId)
  const endsMs = Array.from(group.awaited!, ([task, { targetOwner }]) =>
    waitEndsMs(group, targetOwner, task, taskOffsetIntervalMs),
  )
  const nextMs = endsMs.reduce((min, atMs) => (atMs > now.monotonicMs ? Math.min(min, atMs) : min), Infinity)
  if (nextMs < Infinity) context.timers.schedule(group.assignmentTimer, nextMs)
}

function knownState(context: GroupContext, group: StreamsGroup, now: Now): KnownState {
  const { acceptableRecoveryLag, taskOffsetIntervalMs } = context.streamsSettingsOf(group.groupId)
  const { reported } = group
  return {
    hasState: writtenState(context, group),
    isRestored: (memberId, task) => (reported.lagOf(memberId, task) ?? Infinity) <= acceptableRecoveryLag,
    isRestoring: (memberId, task) =>
      reported.of(memberId).restored.has(task) && (reported.lagOf(memberId, task) ?? 0) > acceptableRecoveryLag,
    reports: (memberId, task) => now.monotonicMs < waitEndsMs(group, memberId, task, taskOffsetIntervalMs),
  }
}
