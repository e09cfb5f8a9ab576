/**
 * ShareGroupDescribe 1: returns the members and assignments of share groups. The caller needs Describe permission on
 * all of a group's topics.
 */
import { ApiKey } from '@kavka/protocol'
import type { ShareGroupDescribeRequest, ShareGroupDescribeResponse } from '@kavka/protocol'
import { describeShareGroup } from '@kavka/coordinator'
import type { ApiHandler } from '../handler.ts'
import { describedGroups, topicsOfMembers } from '../groups/described-groups.ts'
import type { DescribePermission } from '../groups/described-groups.ts'
import { areShareGroupsOn } from '../groups/share-group-services.ts'
import type { ShareGroupServices } from '../groups/share-group-services.ts'

export const shareGroupDescribeHandler: ApiHandler<
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
  ShareGroupServices,
  DescribePermission
> = {
  apiKey: ApiKey.ShareGroupDescribe,
  versions: [1, 1],
  async handle(request, _, services, may) {
    const groups = await describedGroups(
      request,
      services,
      {
        isOn: areShareGroupsOn(services),
        question: describeShareGroup,
        topicsOf: topicsOfMembers,
        hidden: 'The group has described topic(s) that the client is not authorized to describe.',
      },
      may,
    )
    return { kind: 'response', body: { groups } }
  },
}
