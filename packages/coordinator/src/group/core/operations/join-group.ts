import { ErrorCode } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import type { JoinGroupResult, JoinGroupInput } from '../../group-coordinator-api.ts'
import { joinError } from '../classic/classic-context.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import { joinClassicGroup } from '../classic/classic-join.ts'
import { dropSurplus } from '../classic/evict-groups.ts'
import { dissolveNewGroup } from '../classic/classic-rebalance.ts'
import type { GroupContext } from '../group-context.ts'
import type { Group } from '../group.ts'
import { contentBytes, unusualBytes } from '../group-bytes.ts'
import { joiningBytes } from '../added-bytes.ts'
import { newGroupRecord } from '../group-records.ts'
import { joinAsClassic } from '../consumer/classic-join.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import { missingGroupId } from '../operation.ts'
import type { GroupCallInBatch, GroupOperation } from '../operation.ts'
import { keepSessionAlive } from './keep-session-alive.ts'

type Call = GroupCallInBatch<JoinGroupInput, JoinGroupResult>

/**
 * Limits the protocol metadata that is kept in memory per member. By default, a group record can hold one sixteenth of
 * this size, so a larger join would fail with the same error at SyncGroup anyway.
 */
export const PROTOCOLS_BYTES_MAX = 16 * 1024 * 1024

export const joinGroup: GroupOperation<JoinGroupInput, JoinGroupResult> = {
  errorOf(request, { groupMinSessionTimeoutMs, groupMaxSessionTimeoutMs }) {
    const isInRange =
      request.sessionTimeoutMs >= groupMinSessionTimeoutMs && request.sessionTimeoutMs <= groupMaxSessionTimeoutMs
    if (!isInRange) return missingGroupId(request) || ErrorCode.INVALID_SESSION_TIMEOUT
    return (
      missingGroupId(request) ||
      (contentBytes(request.protocols) > PROTOCOLS_BYTES_MAX ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.NONE)
    )
  },
  addedBytes({ groupId, memberId, groupInstanceId: instanceId, protocols }, table) {
    const before = protocolsOf(table.get(groupId), memberId, instanceId)
    if (before !== null) return unusualBytes(protocols) - unusualBytes(before)
    return memberId === ''
      ? joiningBytes('classic', { groupId, memberId, instanceId }, protocols, table)
      : unusualBytes(protocols)
  },
  waitsForLoad: true,
  refused: (errorCode, { memberId }) => joinError(errorCode, memberId),
  abandoned: keepSessionAlive,
  runImmediately(context, call) {
    const group = context.table.get(call.request.groupId)
    if (group?.type !== 'classic') return false
    joinClassicGroup(context, group, call)
    return true
  },
  run(context, call) {
    const { correlation, request, now } = call
    const { groupId, memberId } = request
    const existing = context.table.get(groupId)
    if (existing?.isDead === true) {
      context.outbox.reply(correlation, joinError(ErrorCode.COORDINATOR_NOT_AVAILABLE, memberId))
    } else if (existing?.type === 'consumer') {
      joinConsumerGroup(context, existing, call)
    } else if (existing?.type === 'streams' && existing.memberCount === 0) {
      replaceEmptyGroup(context, existing, call)
    } else if (existing !== null && existing.type !== 'classic') {
      context.outbox.reply(correlation, joinError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, ''))
    } else if (existing === null && memberId !== '') {
      context.outbox.reply(correlation, joinError(ErrorCode.UNKNOWN_MEMBER_ID, memberId))
    } else {
      const group = existing ?? context.table.create(groupId, now.wallMs)
      joinClassicGroup(context, group, call)
      if (existing === null) storeNewGroup(context, group, now)
      dropSurplus(context, now)
    }
  },
}

/** Returns the member's protocols, or null if the member is not in the group. */
function protocolsOf(
  group: Group | null,
  memberId: string,
  instanceId: string | null,
): JoinGroupInput['protocols'] | null {
  if (group?.type !== 'classic' && group?.type !== 'consumer') return null
  const knownId = memberId === '' && instanceId !== null ? group.staticMembers.get(instanceId) : memberId
  const member = group.members.get(knownId ?? '')
  if (member === undefined) return null
  return 'protocols' in member ? member.protocols : (member.classic?.protocols ?? [])
}

/** An empty consumer group is replaced by a classic one and keeps its offsets. */
function joinConsumerGroup(context: GroupContext, group: ConsumerGroup, call: Call): void {
  if (group.memberCount > 0)
    call.batch.reply(call.correlation, joinAsClassic(context, call.batch, group, call, call.now))
  else replaceEmptyGroup(context, group, call)
}

/** Deletes the empty group and retries the join, so that an application can return to the classic protocol. */
function replaceEmptyGroup(context: GroupContext, group: Group, call: Call): void {
  call.batch.isLast = true
  for (const record of group.tombstones()) call.batch.write(record)
  call.batch.onCommit((storedAt) => {
    context.table.erase(group.groupId)
    const simple = context.table.get(group.groupId)
    if (simple?.type === 'classic' && group.type === 'consumer') simple.formerEpoch = group.epoch
    if (!call.batch.hasTimedOut) joinGroup.run(context, { ...call, now: storedAt })
  })
}

/** A rejected join does not create a group. An accepted join writes a record, so that the group survives a failover. */
function storeNewGroup(context: GroupContext, group: ClassicGroup, now: Now): void {
  const { table, outbox } = context
  if (group.members.size === 0 && group.pendingJoin.size === 0) {
    table.remove(group.groupId)
    return
  }
  context.newGroups.add(group)
  outbox.append({
    payload: { kind: 'records', records: [newGroupRecord(group.groupId, now.wallMs)] },
    committed: () => {},
    timedOut: () => {},
    failed: (errorCode, failedAt) => {
      const isStillNew =
        group.generationId === 0 && (group.state.kind === 'Empty' || group.state.kind === 'PreparingRebalance')
      if (!isStillNew || table.get(group.groupId) !== group) return
      dissolveNewGroup(context, group, errorCode, failedAt)
      table.erase(group.groupId)
    },
  })
}
