/** The source omits the offsets of a topic that it has deleted, recreated or hidden. The local offsets then age. */
import { storedStop } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LinkProblem } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { hasMembers, offsetsOf } from '../source/group-offsets.ts'
import type { SourceTopic } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { groupProblems } from './group-status.ts'
import type { Omission } from './group-status.ts'
import type { GroupRound } from './group-round.ts'

const ABSENT: readonly number[] = [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.TOPIC_AUTHORIZATION_FAILED]

/** Finds the local groups with offsets in such topics. Call it after the source's offsets have been read. */
export async function findOmissions({
  ports: { local },
  source,
  topics,
  localGroups,
}: GroupRound): Promise<{ omissions: Omission[]; problems: LinkProblem[] }> {
  const linked = [...topics.values()].filter(({ state }) => state === 'linked')
  if (linked.length === 0 || localGroups.size === 0) return { omissions: [], problems: [] }
  const shown = await source.topics(linked.map(({ name }) => name))
  const omitted = linked.filter((one) => isOmitted(one, shown.get(one.name))).map(({ name }) => name)
  const results = await attemptEach(omitted.length === 0 ? [] : [...localGroups.values()], async (group) => {
    const read = new Set((await offsetsOf(local, group, false)).map(({ topic }) => topic))
    const omittedTopics = omitted.filter((name) => read.has(name))
    return { groupId: group.groupId, omittedTopics, hasMembers: await hasMembers(local, group) }
  })
  return {
    omissions: results.flatMap(([, one]) => (one.ok && one.value.omittedTopics.length > 0 ? one.value : [])),
    problems: groupProblems(results, 'Failed to read the local offsets'),
  }
}

/** Before Kafka 2.8, only a stop shows that the source has recreated a topic. */
function isOmitted(topic: LinkedTopic, shown: SourceTopic | undefined): boolean {
  if (shown === undefined || ABSENT.includes(shown.errorCode) || isRecreated(topic, shown.topicId)) return true
  return [...topic.partitions.values()].some((one) => ['recreated', 'deleted'].includes(storedStop(one)?.reason ?? ''))
}
