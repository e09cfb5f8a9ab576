import type { Now } from '../../../runtime/coordinator-core.ts'
import { existingTopics, topicsHash } from '../assigned/topics-hash.ts'
import { restartSession } from '../classic/classic-context.ts'
import { ClassicGroup } from '../classic/classic-group.ts'
import { encodeAssignment } from '../classic/consumer-protocol.ts'
import { prepareRebalance } from '../classic/classic-rebalance.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts'
import type { GroupContext } from '../group-context.ts'
import { assignmentsOf, groupMetadataRecord } from '../classic/classic-records.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { byName } from './named-partitions.ts'

/**
 * Migrates the group to the classic protocol when only classic members are left. Returns the classic group, or null if
 * there is no migration. The classic group replaces this group once its record is committed. The members then
 * rebalance, with one exception: the migration was caused by the replacement of a static member, and every member has
 * its target assignment.
 */
export function downgradeWhenClassic(
  context: GroupContext,
  batch: WriteBatch,
  group: ConsumerGroup,
  cause: 'static-member' | 'other',
  now: Now,
): ClassicGroup | null {
  const { groupConsumerMigrationPolicy: policy, groupMaxSize } = context.options
  if (policy !== 'downgrade' && policy !== 'bidirectional') return null
  if (group.memberCount === 0 || group.memberCount > groupMaxSize) return null
  for (const { classic } of group.members.values()) if (classic === null) return null
  const classic = downgraded(context, group, now)
  if (cause === 'static-member' && group.stateName === 'Stable') classic.inheritedTopicsHash = group.topicsHash
  batch.isLast = true
  for (const tombstone of group.tombstones()) batch.write(tombstone)
  // The record names no leader, because no member computed this assignment. A coordinator that loads the record starts
  // a rebalance.
  batch.write(groupMetadataRecord(classic, assignmentsOf(classic), null))
  batch.onCommit((storedAt) => takeOver(context, group, classic, storedAt))
  return classic
}

/** See `ClassicGroup.inheritedTopicsHash`. */
export function rebalanceWhenTopicsChanged(context: GroupContext, group: ClassicGroup, now: Now): void {
  if (group.inheritedTopicsHash === null || group.state.kind !== 'Stable') return
  const subscribed = existingTopics(group.subscribedTopics ?? [], context.image())
  if (topicsHash(subscribed) !== group.inheritedTopicsHash)
    prepareRebalance(context, group, { reason: 'topics-changed' }, now)
}

function takeOver(context: GroupContext, group: ConsumerGroup, classic: ClassicGroup, now: Now): void {
  for (const memberId of group.members.keys()) group.clocks.forget(context.timers, memberId)
  context.timers.cancel(group.assignmentTimer)
  context.table.replace(classic)
  context.events.migrated(group, classic)
  for (const member of classic.members.values()) restartSession(context, member, now)
  if (classic.inheritedTopicsHash === null) prepareRebalance(context, classic, { reason: 'protocol-migration' }, now)
}

function downgraded(context: GroupContext, group: ConsumerGroup, now: Now): ClassicGroup {
  const image = context.image()
  const classic = new ClassicGroup(group.groupId, now.wallMs)
  let generationId = 0
  for (const [
    memberId,
    { classic: membership, instanceId, clientId, clientHost, rebalanceTimeoutMs },
  ] of group.members) {
    const { sessionTimeoutMs, protocols } = membership!
    const { memberEpoch, assigned } = group.currentOf(memberId)
    // Use the highest member epoch. The members that joined most recently received this epoch as their generation and
    // will commit with it.
    generationId = Math.max(generationId, memberEpoch)
    classic.add(
      {
        memberId,
        groupInstanceId: instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        protocols,
        assignment: encodeAssignment(byName(assigned, image), protocols[0]!.metadata),
        awaitingJoin: null,
        awaitingSync: null,
        isNew: false,
        session: classic.newSession(memberId),
      },
      CONSUMER_PROTOCOL_TYPE,
    )
  }
  classic.generationId = generationId
  classic.formerEpoch = group.epoch
  classic.protocolName = classic.selectProtocol()
  classic.state = { kind: 'Stable', pendingSync: new Set() }
  classic.refreshSubscribedTopics()
  return classic
}
