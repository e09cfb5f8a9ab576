import type { MetadataImage } from '@kavka/controller'
import type { Now } from '../../../runtime/coordinator-core.ts'
import { isAssignmentDue } from '../assigned/deadlines.ts'
import { sameSet } from '../assigned/partitions.ts'
import { existingTopics, sortedTopicIds, topicsHash } from '../assigned/topics-hash.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import type { ShareGroup } from './share-group.ts'
import { assignShares } from './simple-assignor.ts'
import { partitionSetOf } from './state-partitions.ts'
import type { RebalanceCause } from '../rebalance-cause.ts'
import type { AssignmentSteps } from '../assigned/assignment-steps.ts'
import type { PartitionSet } from '../assigned/partitions.ts'
import { continueAssignment } from '../assigned/sliced-assignment.ts'

const ENTRIES_PER_SLICE = 5_000

/** Bumps the group epoch if subscriptions or subscribed topics changed, which triggers a new assignment. */
export function renewShareEpoch(
  context: GroupContext,
  batch: WriteBatch,
  group: ShareGroup,
  cause: RebalanceCause | null,
): void {
  const hash = topicsHash(existingTopics(group.subscribedNames, context.image()))
  const { mayHaveNewTopics } = group
  group.mayHaveNewTopics = false
  batch.onRollback(() => {
    group.mayHaveNewTopics ||= mayHaveNewTopics
  })
  const isRenewed = cause !== null || hash !== group.topicsHash
  if (!isRenewed) return
  group.change(batch, { kind: 'epoch', value: { epoch: group.epoch + 1, topicsHash: hash } })
  context.events.epochBumped(batch, group, cause ?? { reason: 'topics-changed' })
  batch.onCommit(() => context.shareGroupRebalanced())
}

/**
 * A deleted topic is unassigned immediately. New partitions must first be initialized by a heartbeat. As in Kafka, all
 * topic changes between two heartbeats share one epoch.
 */
export function followShareTopics(context: GroupContext, batch: WriteBatch, group: ShareGroup): void {
  const { byId } = context.image().topics
  const hasDeletedTopic = (memberId: string): boolean =>
    [...group.targetOf(memberId).keys()].some((id) => !byId.has(id))
  if ([...group.members.keys()].some(hasDeletedTopic)) renewShareEpoch(context, batch, group, null)
  else group.mayHaveNewTopics = true
}

/**
 * Computes the target assignment once the assignment interval has passed, or immediately if nothing is assigned yet.
 */
export function assignSharesWhenDue(context: GroupContext, batch: WriteBatch, group: ShareGroup, now: Now): void {
  if (group.epoch === group.target.epoch || group.memberCount === 0) return
  const { assignmentIntervalMs } = context.shareSettingsOf(group.groupId)
  const isDue = group.isTargetEmpty || group.assigning !== null
  if (!isDue && !isAssignmentDue(context, group, assignmentIntervalMs, now)) return
  const start = () => targetOf(group, context.image())
  const computed = continueAssignment(context, batch, group, { entriesPerSlice: ENTRIES_PER_SLICE, start }, now)
  if (computed !== null) group.assign(batch, computed, sameSet, now)
}

function* targetOf(group: ShareGroup, image: MetadataImage): AssignmentSteps<ReadonlyMap<string, PartitionSet>> {
  const assignable = partitionSetOf(group.state.initialized)
  const subscribers = Array.from(group.members, ([memberId, { topicNames }]) => {
    return { memberId, topicNames, before: group.targetOf(memberId) }
  })
  const members = []
  for (const { memberId, topicNames, before } of subscribers) {
    members.push({ memberId, instanceId: null, topics: sortedTopicIds(topicNames, image), before })
    yield topicNames.length
  }
  return yield* assignShares(members, assignable)
}
