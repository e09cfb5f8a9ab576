/** Reads the source's groups with their offsets. */
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { storedStop } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import type { Result } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { LinkProblem, LinkRecord, TopicPartition } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { hasOfflineCoordinator, OFFLINE_COORDINATOR } from '../source/coordinators.ts'
import { groupsOf, hasMembers, positionsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import { memberTopics } from '../source/member-topics.ts'
import { watchFirstCommits } from '../source/pending-offsets.ts'
import type { Source } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { groupProblems } from './group-status.ts'
import type { SourceGroup } from './group-status.ts'

const UNREAD_OFFSETS = 'Failed to read the offsets in the source'
const ABSENT: readonly number[] = [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.TOPIC_AUTHORIZATION_FAILED]

interface SourceGroups {
  readonly groups: SourceGroup[]
  readonly problems: LinkProblem[]
}

/** The `previous` groups are read even if no broker lists them. */
export async function readSourceGroups(
  link: LinkRecord,
  source: Source,
  previous: Iterable<SourceGroup>,
  promoting: readonly TopicPartition[],
): Promise<SourceGroups> {
  const { client } = source
  const scope = scopeOf(link)
  const problems: LinkProblem[] = []
  if (link.groupPattern === '') return { groups: [], problems }
  const wasOffline = await hasOfflineCoordinator(client)
  const known = [...previous].filter(({ offsets, unset }) => offsets.length + unset.length > 0)
  const listed = new Map([...known, ...(await groupsOf(client))].map((one) => [one.groupId, one]))
  // The listing waits until the source has fenced a failed broker.
  if (wasOffline || (await hasOfflineCoordinator(client)))
    problems.push({ subject: 'groups', name: null, message: OFFLINE_COORDINATOR })
  const topics = new Set(promoting.map(({ topic }) => topic))
  const awaitFirstCommits = await watchFirstCommits(client, promoting)
  const results = await attemptEach(
    [...listed.keys()]
      .filter((id) => scope.group(id))
      .toSorted()
      .map((id) => listed.get(id)!),
    async (group) => {
      await awaitFirstCommits(group)
      const hasSourceMembers = await hasMembers(client, group)
      // A member that leaves after this request is known, and one that leaves before it has committed.
      const subscribedTopics = hasSourceMembers ? await subscriptionsOf(client, group) : []
      const positions = await positionsOf(client, group, false)
      const mustBeStable = !hasSourceMembers && positions.offsets.some(({ topic }) => topics.has(topic))
      return {
        ...group,
        hasSourceMembers,
        subscribedTopics,
        ...(mustBeStable ? await positionsOf(client, group, true) : positions),
      }
    },
  )
  const read = sourceGroupsIn(results)
  return { groups: read.groups, problems: [...problems, ...read.problems] }
}

/** Reads the groups that no broker lists, because a listing can be incomplete. */
export async function readUnlistedGroups({ client }: Source, groups: readonly ListedGroup[]): Promise<SourceGroups> {
  return sourceGroupsIn(
    await attemptEach(groups, async (group) => ({
      ...group,
      state: 'Empty',
      hasSourceMembers: false,
      subscribedTopics: [],
      ...(await positionsOf(client, group, false)),
    })),
  )
}

function sourceGroupsIn(results: readonly [ListedGroup, Result<SourceGroup, Error>][]): SourceGroups {
  const groups = results.flatMap(([, result]) => (result.ok ? [result.value] : []))
  return { groups, problems: groupProblems(results, UNREAD_OFFSETS) }
}

/** Call it after the offsets have been read. Before Kafka 2.8, only a stop shows that a topic was recreated. */
export async function omittedTopics(source: Source, linked: readonly LinkedTopic[]): Promise<Set<string>> {
  if (linked.length === 0) return new Set()
  const shown = await source.topics(linked.map(({ name }) => name))
  const isOmitted = (topic: LinkedTopic): boolean => {
    const theirs = shown.get(topic.name)
    if (theirs === undefined || ABSENT.includes(theirs.errorCode) || isRecreated(topic, theirs.topicId)) return true
    return topic.partitions.values().some((one) => ['recreated', 'deleted'].includes(storedStop(one)?.reason ?? ''))
  }
  return new Set(linked.filter(isOmitted).map(({ name }) => name))
}

/** A subscription that cannot be read must not prevent the copy of the group's offsets. */
async function subscriptionsOf(client: KafkaClient, group: ListedGroup): Promise<string[] | null> {
  const topics = await attempt(() => memberTopics(client, group))
  return topics.ok ? topics.value : null
}
