import type { Now } from '../../../runtime/coordinator-core.ts'
import { isAssignmentDue } from '../assigned/deadlines.ts'
import { existingTopics, topicsHash } from '../assigned/topics-hash.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import { assign } from './assign.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { RebalanceCause } from '../rebalance-cause.ts'

/**
 * Bumps the group epoch if subscriptions or subscribed topics changed, which triggers a new assignment. A new group
 * always writes its epoch as its first record.
 */
export function renewEpoch(
  context: GroupContext,
  batch: WriteBatch,
  group: ConsumerGroup,
  cause: RebalanceCause | null,
): void {
  const hash = topicsHash(existingTopics(group.subscribedNames, context.image()))
  const isRenewed = cause !== null || hash !== group.topicsHash
  if (isRenewed || group.isNew)
    group.change(batch, { kind: 'epoch', value: { epoch: group.epoch + Number(isRenewed), topicsHash: hash } })
  if (isRenewed) context.events.epochBumped(batch, group, cause ?? { reason: 'topics-changed' })
}

/**
 * Computes the target assignment once the assignment interval has passed. Members that join meanwhile are assigned
 * together.
 */
export function assignWhenDue(context: GroupContext, batch: WriteBatch, group: ConsumerGroup, now: Now): void {
  if (group.epoch === group.target.epoch || group.memberCount === 0) return
  const { assignmentIntervalMs } = context.settingsOf(group.groupId)
  const isDue =
    group.target.epoch === 0 || group.assigning !== null || isAssignmentDue(context, group, assignmentIntervalMs, now)
  if (isDue) assign(context, batch, group, now)
}
