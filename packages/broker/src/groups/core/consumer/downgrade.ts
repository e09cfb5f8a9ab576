import type { Now } from '../../../coordinators/coordinator-core.ts'
import { restartSession } from '../classic/classic-context.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import { encodeAssignment } from '../classic/consumer-protocol.ts'
import { prepareRebalance } from '../classic/classic-rebalance.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts'
import type { GroupContext } from '../group-context.ts'
import { assignmentsOf, groupMetadataRecord } from '../group-records.ts'
import type { Turn } from '../group-turns.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { byName } from './named-partitions.ts'

/**
 * When only members of the classic protocol are left, the group goes back to it. They keep what they have until they have joined anew. True when
 * it does: the table has the new group once that is stored.
 */
export function downgradeWhenClassic(context: GroupContext, turn: Turn, group: ConsumerGroup, now: Now): boolean {
  const { groupConsumerMigrationPolicy: policy, groupMaxSize } = context.options
  if (policy !== 'downgrade' && policy !== 'bidirectional') return false
  if (group.memberCount === 0 || group.memberCount > groupMaxSize) return false
  for (const { classic } of group.members.values()) if (classic === null) return false
  const classic = downgraded(context, group, now)
  turn.isLast = true
  for (const tombstone of group.tombstones()) turn.write(tombstone)
  // Without a leader: nobody of the group has assigned this, and who loads it must let the members join anew as well.
  turn.write(groupMetadataRecord(classic, assignmentsOf(classic), null))
  turn.afterwards((storedAt) => takeOver(context, group, classic, storedAt))
  return true
}

function takeOver(context: GroupContext, group: ConsumerGroup, classic: ClassicGroup, now: Now): void {
  for (const memberId of group.members.keys()) group.clocks.forget(context.timers, memberId)
  context.timers.cancel(group.assignmentTimer)
  context.table.replace(classic)
  for (const member of classic.members.values()) restartSession(context, member, now)
  prepareRebalance(context, classic, now)
}

function downgraded(context: GroupContext, group: ConsumerGroup, now: Now): ClassicGroup {
  const image = context.image()
  const classic = new ClassicGroup(group.groupId, now.wallMs)
  let generationId = 0
  for (const [memberId, { classic: membership, instanceId, clientId, clientHost, rebalanceTimeoutMs }] of group.members) {
    const { sessionTimeoutMs, protocols } = membership!
    const { memberEpoch, assigned } = group.currentOf(memberId)
    // Commits name the generation that a member knows: the one that most recent joins were told.
    generationId = Math.max(generationId, memberEpoch)
    classic.add({
      memberId, groupInstanceId: instanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols,
      assignment: encodeAssignment(byName(assigned, image), protocols[0]!.metadata),
      awaitingJoin: null, awaitingSync: null, isNew: false,
      session: classic.newSession(memberId),
    }, CONSUMER_PROTOCOL_TYPE)
  }
  classic.generationId = generationId
  classic.formerEpoch = group.epoch
  classic.protocolName = classic.selectProtocol()
  classic.state = { kind: 'Stable', pendingSync: new Set() }
  classic.refreshSubscribedTopics()
  return classic
}
