/** CopyOffsets 0: a cluster link sets or deletes the offsets of a group that has not changed since the link read it. */
import { areShareGroupsOn, CLUSTER, SHARE_GROUPS_OFF } from '@kavka/broker'
import type { BrokerServices, ExtensionHandler } from '@kavka/broker'
import { isCurrentTerm } from '@kavka/controller'
import { commitOffsetsIfUnchanged, deleteOffsetsIfUnchanged } from '@kavka/coordinator'
import type { RequestContext } from '@kavka/network'
import { ApiKey, ErrorCode, errorCodesIn, ZERO_UUID } from '@kavka/protocol'
import type { CopyOffsetsRequest } from '@kavka/protocol'

interface NamedRequest extends CopyOffsetsRequest {
  readonly topics: readonly (CopyOffsetsRequest['topics'][number] & { readonly name: string })[]
}

interface Outcome {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

const NON_MEMBER = { generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null, retentionTimeMs: -1 }

export const copyOffsetsHandler: ExtensionHandler<'CopyOffsets'> = {
  apiKey: ApiKey.CopyOffsets,
  versions: [0, 0],
  access: { needs: () => [['ClusterAction Cluster', CLUSTER]], refused: (errorCode) => ({ errorCode }) },
  async handle(request, context, services) {
    const image = services.image()
    const topics = []
    for (const requested of request.topics) {
      const topic = image.topics.byId.get(requested.topicId)
      if (topic === undefined || requested.partitions.some((one) => topic.partitions[one.partitionIndex] === undefined))
        return { kind: 'response', body: { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION } }
      const linked = image.links.topics.get(topic.id)
      // Neither a failover nor a repeated reversal waits for earlier requests.
      const isCurrent =
        linked?.state === 'linked'
          ? isCurrentTerm(image.links, linked.linkId, request.term)
          : request.term === ZERO_UUID
      if (!isCurrent) return { kind: 'response', body: { errorCode: ErrorCode.INVALID_UPDATE_VERSION } }
      topics.push({ ...requested, name: topic.name })
    }
    const change = request.assignmentEpoch < 0 ? changeCommittedOffsets : changeStartOffsets
    const outcomes = await change({ ...request, topics }, context, services)
    return { kind: 'response', body: outcomes.find(({ errorCode }) => errorCode !== ErrorCode.NONE) ?? {} }
  },
}

async function changeCommittedOffsets(
  { groupId, isDeletion, topics }: NamedRequest,
  context: RequestContext,
  { groups }: BrokerServices,
): Promise<Outcome[]> {
  const request = { groupId, topics, expected: topics }
  const result = isDeletion
    ? await groups.run(deleteOffsetsIfUnchanged, context, request)
    : await groups.run(commitOffsetsIfUnchanged, context, { ...request, ...NON_MEMBER })
  return errorCodesIn(result).map((errorCode) => ({ errorCode }))
}

async function changeStartOffsets(
  { groupId, assignmentEpoch, isDeletion, topics }: NamedRequest,
  context: RequestContext,
  services: BrokerServices,
): Promise<Outcome[]> {
  if (!areShareGroupsOn(services)) return [{ errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: SHARE_GROUPS_OFF }]
  if (groupId === '') return [{ errorCode: ErrorCode.INVALID_GROUP_ID }]
  if (isDeletion) {
    const names = topics.map(({ name }) => name)
    const deleted = await services.shareGroups.deleteOffsets(context, groupId, names, assignmentEpoch)
    return [deleted, ...deleted.topics.values()]
  }
  const offsets = new Map(
    topics.map(({ topicId, partitions }) => [
      topicId,
      new Map(partitions.map((one) => [one.partitionIndex, one.committedOffset])),
    ]),
  )
  const altered = await services.shareGroups.alterOffsets(context, groupId, offsets, assignmentEpoch)
  return [altered, ...[...altered.partitions.values()].flatMap((ofTopic) => [...ofTopic.values()])]
}
