/**
 * ConsumerGroupDescribe 0–1: describes consumer groups with each member's current and target assignment (KIP-848).
 *
 * v1 reports whether a member uses the classic protocol (KIP-1099). The caller needs Describe permission on all of the
 * group's topics.
 */
import { ApiKey } from '@kavka/protocol'
import type { ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse } from '@kavka/protocol'
import { describeConsumerGroup } from '@kavka/coordinator'
import type { ApiHandler } from '../handler.ts'
import { describedGroups, topicsOfMembers } from './described-groups.ts'
import type { DescribePermission } from './described-groups.ts'
import { isConsumerProtocolOn } from './group-services.ts'
import type { ConsumerProtocolServices } from './group-services.ts'

type Handler = ApiHandler<
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
  ConsumerProtocolServices,
  DescribePermission
>

export const consumerGroupDescribeHandler: Handler = {
  apiKey: ApiKey.ConsumerGroupDescribe,
  versions: [0, 1],
  async handle(request, _, services, may) {
    const groups = await describedGroups(
      request,
      services,
      {
        isOn: isConsumerProtocolOn(services),
        question: describeConsumerGroup,
        topicsOf: topicsOfMembers,
        hidden: 'The group has described topic(s) that the client is not authorized to describe.',
      },
      may,
    )
    return { kind: 'response', body: { groups } }
  },
}
