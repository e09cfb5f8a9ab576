/** Finds and removes the topics and groups of one run. */
import { BrokerError, deleteGroup, deleteTopics, listGroups, throwFirstError } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { purgeTopic } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { errorText } from '../error-text.ts'
import { untilNone } from '../waiting.ts'

const LEAVE_EPOCH = -1
const TIMEOUT = { timeoutMs: 15_000 }

export async function resourcesOf(admin: KafkaClient, prefix: string): Promise<string[]> {
  const [topics, groups] = [await topicsOf(admin, prefix), await groupsOf(admin, prefix)]
  return [...topics.map(({ name }) => `topic ${name}`), ...groups.map(({ groupId }) => `group ${groupId}`)]
}

/** Returns the reasons why something remains. Groups go first, because a streams group recreates its topics. */
export async function removeResources(admin: KafkaClient, prefix: string, withinMs: number): Promise<string[]> {
  const retried = (remove: typeof removeGroups): Promise<readonly string[]> =>
    untilNone(
      () =>
        remove(admin, prefix).then(
          () => [],
          (error: unknown) => [errorText(error)],
        ),
      { withinMs, everyMs: 500 },
    )
  return [...(await retried(removeGroups)), ...(await retried(removeTopics))]
}

/** Removes the members that crashed or could not leave, without waiting for their sessions to expire. */
export async function evictMembers(
  admin: KafkaClient,
  { groupId, type }: Pick<ListedGroup, 'groupId' | 'type'>,
): Promise<void> {
  const coordinator = { type: 'group', key: groupId } as const
  const protocol = (['Consumer', 'Share', 'Streams'] as const).find((one) => one.toLowerCase() === type.toLowerCase())
  const { groups } = await (protocol === undefined
    ? admin.toCoordinator(coordinator, 'DescribeGroups', { groups: [groupId] }, TIMEOUT)
    : admin.toCoordinator(coordinator, `${protocol}GroupDescribe`, { groupIds: [groupId] }, TIMEOUT))
  for (const { memberId } of groups[0]?.members ?? []) {
    const left =
      protocol === undefined || protocol === 'Consumer'
        ? admin.toCoordinator(coordinator, 'LeaveGroup', { groupId, members: [{ memberId }] }, TIMEOUT)
        : admin.toCoordinator(
            coordinator,
            `${protocol}GroupHeartbeat`,
            { groupId, memberId, memberEpoch: LEAVE_EPOCH },
            TIMEOUT,
          )
    await left.catch((error: unknown) => {
      // The member has expired meanwhile, or will expire.
      if (!(error instanceof BrokerError)) throw error
    })
  }
}

async function removeGroups(admin: KafkaClient, prefix: string): Promise<void> {
  for (const group of await groupsOf(admin, prefix)) {
    await evictMembers(admin, group)
    await deleteGroup(admin, group.groupId, TIMEOUT)
  }
}

async function removeTopics(admin: KafkaClient, prefix: string): Promise<void> {
  const topics = await topicsOf(admin, prefix)
  if (topics.length === 0) return
  const outcomes = await deleteTopics(
    admin,
    topics.map(({ name }) => name!),
    TIMEOUT,
  )
  throwFirstError(outcomes.filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
  // If a purge is denied, the topic expires from Kavka's trash like any other.
  for (const { topicId } of topics) await purgeTopic(admin, topicId)
}

async function topicsOf(admin: KafkaClient, prefix: string) {
  return (await admin.refresh('all', TIMEOUT)).topics.filter(({ name }) => hasPrefix(name ?? '', prefix))
}

async function groupsOf(admin: KafkaClient, prefix: string): Promise<ListedGroup[]> {
  return (await listGroups(admin, TIMEOUT)).filter(({ groupId }) => hasPrefix(groupId, prefix))
}

function hasPrefix(name: string, prefix: string): boolean {
  return name === prefix || name.startsWith(`${prefix}-`)
}
