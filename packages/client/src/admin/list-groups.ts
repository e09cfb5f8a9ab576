/** Lists all groups of a cluster. Each broker returns the groups that it coordinates. */
import { GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { requestFromCoordinators } from './coordinator-requests.ts'
import type { ListOptions } from './coordinator-requests.ts'

export interface ListedGroup {
  readonly groupId: string
  /** `consumer` for consumer groups, '' for groups that only store offsets. */
  readonly protocolType: string
  /** Empty if the broker does not report the state. The same applies to `type`. */
  readonly state: string
  readonly type: string
}

export interface ListGroupsOptions extends ListOptions {
  /** Lists only groups in one of these states, spelled as the broker spells them. */
  readonly states?: readonly string[]
  readonly types?: readonly string[]
}

export async function listGroups(
  client: KafkaClient,
  options: ListGroupsOptions = {},
): Promise<readonly ListedGroup[]> {
  const { states = [], types = [], ...call } = options
  const responses = await requestFromCoordinators(
    client,
    GROUP_METADATA_TOPIC,
    'ListGroups',
    (version) => ({
      ...(version >= 4 || states.length > 0 ? { statesFilter: states } : {}),
      ...(version >= 5 || types.length > 0 ? { typesFilter: types } : {}),
    }),
    call,
  )
  const groups = responses.flatMap(({ response }) =>
    response.groups.map(({ groupId, protocolType, groupState, groupType }) => ({
      groupId,
      protocolType,
      state: groupState,
      type: groupType,
    })),
  )
  // Two brokers may list a group while its coordinator is moving.
  return [...new Map(groups.map((group) => [group.groupId, group])).values()]
}
