/** Finds the groups that read copied topics in the source, but whose offsets the link does not copy. */
import type { KafkaClient } from '@kavka/client'
import type { LinkRecord, LinkSync } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { groupsOf, hasMembers, offsetsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import { memberTopics } from '../source/member-topics.ts'

export type UnselectedGroups = LinkSync['unselectedGroups']

/** `unread` are the groups whose topics are unknown. */
export async function unselectedGroups(
  link: LinkRecord,
  source: KafkaClient,
  topics: readonly string[],
): Promise<{ groups: UnselectedGroups; unread: string[] }> {
  if (link.groupPattern === '.*') return { groups: [], unread: [] }
  const scope = scopeOf(link)
  const copied = new Set(topics)
  const others = (await groupsOf(source)).filter(({ groupId }) => !scope.group(groupId))
  const results = await attemptEach(others, async (group) => {
    const committed = (await offsetsOf(source, group, false)).map(({ topic }) => topic)
    const subscribed = (await hasMembers(source, group)) ? await memberTopics(source, group) : null
    return [...new Set([...committed, ...(subscribed ?? [])])].filter((name) => copied.has(name)).toSorted()
  })
  return {
    groups: results.flatMap(([{ groupId }, read]) =>
      read.ok && read.value.length > 0 ? { groupId, topics: read.value } : [],
    ),
    unread: results.flatMap(([{ groupId }, read]) => (read.ok ? [] : groupId)),
  }
}
