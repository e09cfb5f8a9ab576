import { ErrorCode } from '@kavka/protocol'
import type { StreamsGroupHeartbeatResult } from '../../streams-groups-api.ts'
import { nextHeartbeatMs } from '../assigned/waiting-heartbeat.ts'
import type { GroupContext } from '../group-context.ts'
import { partitionsByEndpoint } from './endpoints.ts'
import { StreamsStatus } from './group-status.ts'
import type { GroupStatus } from './group-status.ts'
import { configuredTopologyOf } from './group-topology.ts'
import type { StreamsGroup } from './streams-group.ts'
import { namedByRole } from './tasks.ts'

export function streamsErrorResponse(
  errorCode: number,
  errorMessage: string | null = null,
): StreamsGroupHeartbeatResult {
  return { errorCode, response: { errorCode, errorMessage, status: [] }, missingInternalTopics: [] }
}

export function streamsLeaveResponse(memberId: string, memberEpoch: number): StreamsGroupHeartbeatResult {
  return { errorCode: ErrorCode.NONE, response: { memberId, memberEpoch, status: [] }, missingInternalTopics: [] }
}

const INT32_MAX = 2 ** 31 - 1

interface ResponseFields {
  readonly memberId: string
  /** Tasks are sent if they changed or the member may have missed them. */
  readonly tasks: 'with-tasks' | 'unchanged'
  /** The endpoint information epoch that the member knows. */
  readonly endpointEpoch: number
  /** Why the assignment is delayed, or null. */
  readonly delay: string | null
  readonly wantsDescription: boolean
}

export function streamsHeartbeatResponse(
  context: GroupContext,
  group: StreamsGroup,
  fields: ResponseFields,
): StreamsGroupHeartbeatResult {
  const { memberId, tasks, endpointEpoch, delay } = fields
  const { memberEpoch, state, assigned } = group.currentOf(memberId)
  const { problem, missingInternalTopics } = configuredTopologyOf(context, group)
  const isWaiting =
    state === 'unreleased' || (state === 'stable' && memberEpoch < group.epoch) || missingInternalTopics.length > 0
  const status = statusOf(group, memberId, delay, problem)
  const { acceptableRecoveryLag, taskOffsetIntervalMs } = context.streamsSettingsOf(group.groupId)
  return {
    errorCode: ErrorCode.NONE,
    missingInternalTopics,
    response: {
      memberId,
      memberEpoch,
      heartbeatIntervalMs: nextHeartbeatMs(context.streamsSettingsOf(group.groupId), isWaiting),
      acceptableRecoveryLag: Math.min(acceptableRecoveryLag, INT32_MAX),
      acceptableRecoveryLagLong: acceptableRecoveryLag,
      taskOffsetIntervalMs,
      status,
      ...(tasks === 'unchanged' ? {} : namedByRole(assigned)),
      ...(fields.wantsDescription ? { topologyDescriptionRequired: true } : {}),
      endpointInformationEpoch: group.endpointEpoch,
      partitionsByUserEndpoint:
        endpointEpoch === group.endpointEpoch ? null : partitionsByEndpoint(group, context.image()),
    },
  }
}

function statusOf(
  group: StreamsGroup,
  memberId: string,
  delay: string | null,
  problem: GroupStatus | null,
): GroupStatus[] {
  const status: GroupStatus[] = []
  const [own, current] = [group.members.get(memberId)!.topologyEpoch, group.topology?.epoch ?? -1]
  if (own < current) {
    status.push({
      statusCode: StreamsStatus.STALE_TOPOLOGY,
      statusDetail: `The member's topology epoch ${own} is behind the group's topology epoch ${current}.`,
    })
  }
  if (delay !== null)
    status.push({
      statusCode: StreamsStatus.ASSIGNMENT_DELAYED,
      statusDetail: `Assignment delayed due to the configured ${delay}.`,
    })
  if (problem !== null) status.push(problem)
  if (group.shutdownBy !== null) {
    const statusDetail = `Streams group member ${group.shutdownBy} encountered a fatal error and requested a shutdown for the entire application.`
    status.push({ statusCode: StreamsStatus.SHUTDOWN_APPLICATION, statusDetail })
  }
  return status
}
