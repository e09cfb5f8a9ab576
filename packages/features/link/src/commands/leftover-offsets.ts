/** Names the local committed offsets that the source lacks. Users delete offsets to read a topic again. */
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { listed } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { offsetsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'

interface Leftovers {
  readonly warnings: readonly string[]
  /** One for each group that the source did not return. Its local offsets can be outdated. */
  readonly failures: readonly string[]
}

/** Such offsets stay, because the failover may have come before their first copy. */
export async function offsetsOnlyHere(
  link: LinkRecord,
  source: KafkaClient,
  groups: readonly {
    readonly group: ListedGroup
    readonly offsets: readonly { readonly committed: TopicPartition }[]
  }[],
): Promise<Leftovers> {
  const scope = scopeOf(link)
  const selected = groups.filter(({ group, offsets }) => offsets.length > 0 && scope.group(group.groupId))
  const results = await attemptEach(selected, ({ group }) => offsetsOf(source, group, false))
  const absent = results.flatMap(([{ group }, theirs]) => (theirs.ok && theirs.value.length === 0 ? group.groupId : []))
  const warnings = results.flatMap(([{ group, offsets }, theirs]) => {
    if (!theirs.ok) return []
    const known = new Set(theirs.value.map(topicPartitionName))
    const own = offsets.map(({ committed }) => topicPartitionName(committed)).filter((name) => !known.has(name))
    return own.length === 0 || known.size === 0
      ? []
      : `The source lacks the offsets of group ${group.groupId} in ${listed(own)}. They stay, and keep the link from deleting the group's other offsets. If they were deleted there, delete them here too`
  })
  if (absent.length > 0)
    warnings.push(
      `The source has no offsets for these groups, so they keep their offsets: ${absent.map((groupId) => groupId || '""').join(', ')}. If they were deleted there, delete them here too`,
    )
  const failures = results.flatMap(([{ group }, theirs]) =>
    theirs.ok ? [] : `Failed to read the offsets of group ${group.groupId} in the source: ${theirs.error.message}`,
  )
  return { warnings, failures }
}
