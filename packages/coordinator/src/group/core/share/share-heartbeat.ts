import { ErrorCode } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import type { GroupRequestContext } from '../../group-coordinator-api.ts'
import type { ShareGroupHeartbeatResult, ShareGroupHeartbeatInput } from '../../share-groups-api.ts'
import { JOIN_EPOCH } from '../assigned/member-epochs.ts'
import { listedPartitions, sameSet } from '../assigned/partitions.ts'
import { sameNames } from '../assigned/subscribed-names.ts'
import { nextHeartbeatMs } from '../assigned/waiting-heartbeat.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import { assignSharesWhenDue, renewShareEpoch } from './share-epoch.ts'
import type { ShareGroup } from './share-group.ts'
import type { ShareAssignment, ShareMember } from './share-member.ts'
import { missingState, stateToInitialize } from './share-state.ts'
import { causedBy } from '../rebalance-cause.ts'

/** Handles a validated ShareGroupHeartbeat: updates the subscription and returns the assignment. */
export function beatOfShareMember(
  context: GroupContext,
  batch: WriteBatch,
  group: ShareGroup,
  { client, request }: { readonly client: GroupRequestContext; readonly request: ShareGroupHeartbeatInput },
  now: Now,
): ShareGroupHeartbeatResult {
  const { groupId } = group
  const { memberId } = request
  const reason = group.members.has(memberId) ? 'subscription-changed' : 'member-joined'
  const cause = updateMember(batch, group, client, request) === 'changed' ? causedBy(group, memberId, reason) : null
  if (cause !== null || group.mayHaveNewTopics) renewShareEpoch(context, batch, group, cause)
  assignSharesWhenDue(context, batch, group, now)
  const before = group.currentOf(memberId)
  const current = arrive(batch, group, memberId)
  const toInitialize = stateToInitialize(context, batch, group, now)
  const settings = context.shareSettingsOf(groupId)
  group.clocks.set(context.timers, memberId, 'session', now.monotonicMs + settings.sessionTimeoutMs)
  // An older epoch means that the previous response was lost.
  const isBehind = request.memberEpoch !== before.memberEpoch
  const needsFullResponse =
    request.memberEpoch === JOIN_EPOCH ||
    isBehind ||
    request.subscribedTopicNames !== null ||
    !sameSet(before.assigned, current.assigned)
  const isWaiting = missingState(context, group).size > 0 || current.memberEpoch < group.epoch
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs: nextHeartbeatMs(settings, isWaiting),
    assignment: needsFullResponse ? { topicPartitions: listedPartitions(current.assigned) } : null,
    stateToInitialize: toInitialize,
  }
}

/** Null fields in a heartbeat are unchanged. */
function updateMember(
  batch: WriteBatch,
  group: ShareGroup,
  client: GroupRequestContext,
  request: ShareGroupHeartbeatInput,
): 'changed' | 'unchanged' {
  const { memberId } = request
  const before = group.members.get(memberId) ?? null
  const member: ShareMember = {
    rackId: request.rackId ?? before?.rackId ?? null,
    clientId: client.clientId,
    clientHost: client.clientHost,
    topicNames: request.subscribedTopicNames ?? before?.topicNames ?? [],
  }
  const isSubscribedAlike = before !== null && sameNames(before.topicNames, member.topicNames)
  const isSame = isSubscribedAlike && COMPARED.every((field) => before[field] === member[field])
  if (!isSame) group.change(batch, { kind: 'member', memberId, value: member })
  return isSubscribedAlike ? 'unchanged' : 'changed'
}

const COMPARED = ['rackId', 'clientId', 'clientHost'] as const

/** Share groups need no revocation, so a member reaches its target on its next heartbeat. */
function arrive(batch: WriteBatch, group: ShareGroup, memberId: string): ShareAssignment {
  const current = group.currentOf(memberId)
  const { epoch } = group.target
  if (current.memberEpoch === epoch) return current
  const next = { memberEpoch: epoch, previousMemberEpoch: current.memberEpoch, assigned: group.targetOf(memberId) }
  group.change(batch, { kind: 'current', memberId, value: next })
  return next
}
