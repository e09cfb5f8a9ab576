import { ErrorCode } from '@kavka/protocol'
import type { DescribedStreamsGroup } from '../../streams-groups-api.ts'
import type { GroupContext } from '../group-context.ts'
import { configuredTopologyOf } from './group-topology.ts'
import { namedOffsets } from './reported-offsets.ts'
import type { StreamsGroup } from './streams-group.ts'
import { namedByRole } from './tasks.ts'
import type { InternalTopicInfo, Subtopology } from './topology/topology.ts'

export function describeStreams(context: GroupContext, group: StreamsGroup): DescribedStreamsGroup {
  const { subtopologies } = configuredTopologyOf(context, group)
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId: group.groupId,
    groupState: group.stateName,
    groupEpoch: group.epoch,
    assignmentEpoch: group.target.epoch,
    topology: group.topology && {
      epoch: group.topology.epoch,
      subtopologies: (subtopologies ?? group.topology.subtopologies).map(described),
    },
    topologyDescription: group.description.value,
    assignorName: 'sticky',
    members: Array.from(group.members.keys(), (memberId) => describeMember(group, memberId)),
  }
}

function described({
  subtopologyId,
  sourceTopics,
  repartitionSinkTopics,
  stateChangelogTopics,
  repartitionSourceTopics,
}: Subtopology) {
  return {
    subtopologyId,
    sourceTopics: sourceTopics.toSorted(),
    repartitionSinkTopics: repartitionSinkTopics.toSorted(),
    stateChangelogTopics: stateChangelogTopics.map(topicInfo),
    repartitionSourceTopics: repartitionSourceTopics.map(topicInfo),
  }
}

function topicInfo({ name, partitions, replicationFactor, topicConfigs }: InternalTopicInfo) {
  return { name, partitions, replicationFactor, topicConfigs: topicConfigs.map(({ key, value }) => ({ key, value })) }
}

function describeMember(group: StreamsGroup, memberId: string) {
  const { topologyEpoch, clientTags, userEndpoint, ...member } = group.members.get(memberId)!
  const { memberEpoch, assigned } = group.currentOf(memberId)
  const { restored, ends } = group.reported.of(memberId)
  return {
    memberId,
    memberEpoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch,
    processId: member.processId,
    userEndpoint,
    clientTags: [...clientTags],
    taskOffsets: namedOffsets(restored),
    taskEndOffsets: namedOffsets(ends),
    assignment: namedByRole(assigned),
    targetAssignment: namedByRole(group.targetOf(memberId)),
    isClassic: false,
  }
}
