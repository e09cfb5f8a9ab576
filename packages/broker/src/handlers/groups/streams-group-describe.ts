/**
 * StreamsGroupDescribe 0–1: describes streams groups with their topology and each member's current and target
 * assignment (KIP-1071). v1 adds the assignor and, on request, the processor graph (KIP-1331).
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { StreamsGroupDescribeRequest, StreamsGroupDescribeResponse } from '@kavka/protocol'
import { describeStreamsGroup } from '@kavka/coordinator'
import type { DescribedStreamsGroup } from '@kavka/coordinator'
import type { ApiHandler } from '../handler.ts'
import { describedGroups } from './described-groups.ts'
import type { DescribePermission } from './described-groups.ts'
import { isStreamsProtocolOn } from './group-services.ts'
import type { ConsumerProtocolServices } from './group-services.ts'

type Handler = ApiHandler<
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
  ConsumerProtocolServices,
  DescribePermission
>

const DescriptionStatus = { NOT_STORED: 1, AVAILABLE: 3 } as const

export const streamsGroupDescribeHandler: Handler = {
  apiKey: ApiKey.StreamsGroupDescribe,
  versions: [0, 1],
  async handle(request, _, services, may) {
    const groups = await describedGroups(
      request,
      services,
      {
        isOn: isStreamsProtocolOn(services),
        question: {
          ...describeStreamsGroup,
          answer: (context, asked) =>
            withDescription(describeStreamsGroup.answer(context, asked), request.includeTopologyDescription),
        },
        topicsOf,
        hidden: 'The described group uses topics that the client is not authorized to describe.',
      },
      may,
    )
    return { kind: 'response', body: { groups } }
  },
}

function withDescription(group: DescribedStreamsGroup, isRequested: boolean): DescribedStreamsGroup {
  const { topologyDescription = null, ...rest } = group
  if (!isRequested || group.errorCode !== ErrorCode.NONE) return rest
  const { AVAILABLE, NOT_STORED } = DescriptionStatus
  return { ...group, topologyDescriptionStatus: topologyDescription === null ? NOT_STORED : AVAILABLE }
}

/** The processor graph also names output topics and the topics of global stores. */
function topicsOfDescription({ topologyDescription: description }: DescribedStreamsGroup): string[] {
  const nodes = [
    ...(description?.subtopologies ?? []).flatMap((subtopology) => subtopology.nodes ?? []),
    ...(description?.globalStores ?? []).flatMap(({ source = {}, processor = {} }) => [source, processor]),
  ]
  return nodes.flatMap(({ sourceTopics = [], sinkTopic = null }) =>
    sinkTopic === null ? sourceTopics : [...sourceTopics, sinkTopic],
  )
}

function topicsOf(group: DescribedStreamsGroup): string[] {
  const { topology } = group
  const names = topology?.subtopologies?.flatMap((subtopology) => {
    const {
      sourceTopics = [],
      repartitionSinkTopics = [],
      repartitionSourceTopics = [],
      stateChangelogTopics = [],
    } = subtopology
    return [
      ...sourceTopics,
      ...repartitionSinkTopics,
      ...[...repartitionSourceTopics, ...stateChangelogTopics].map(({ name = '' }) => name),
    ]
  })
  return [...new Set([...(names ?? []), ...topicsOfDescription(group)])]
}
