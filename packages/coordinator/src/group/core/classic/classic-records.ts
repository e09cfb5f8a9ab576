/** Builds the stored form of a classic group. */
import type { CoordinatorRecord } from '../../../runtime/coordinator-core.ts'
import { NO_BYTES } from './classic-member.ts'
import type { ClassicGroup } from './classic-group.ts'
import { groupRecord } from '../group-records.ts'

/**
 * Builds the group's metadata record with the given assignments. A member without an assignment is stored with an empty
 * assignment.
 */
export function groupMetadataRecord(
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Buffer>,
  leader = group.leaderId,
): CoordinatorRecord {
  return groupRecord(group.groupId, {
    protocolType: group.protocolType ?? '',
    generation: group.generationId,
    protocol: group.protocolName,
    leader,
    currentStateTimestamp: group.stateTimestampMs ?? -1,
    members: Array.from(group.members.values(), (member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: group.metadataOf(member),
      assignment: assignments.get(member.memberId) ?? NO_BYTES,
    })),
  })
}

/** The assignment of each member. */
export function assignmentsOf(group: ClassicGroup): Map<string, Buffer> {
  return new Map(Array.from(group.members.values(), ({ memberId, assignment }) => [memberId, assignment]))
}
