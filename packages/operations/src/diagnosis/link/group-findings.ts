/** Names the groups that would skip or repeat records after a cutover. */
import { GROUP_METADATA_TOPIC, linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkFinding, LinkFindingCode, LinkGroupStatus, LinkStatus, TopicPartition } from '@kavka/protocol'
import { listed } from '../wording.ts'

type Places = readonly (string | TopicPartition)[]

interface Rule {
  readonly code: LinkFindingCode
  /** The affected topics or partitions of a group. */
  readonly places: (group: LinkGroupStatus) => Places
  readonly fact: string
  readonly advice: string
}

export const HIDDEN_GROUPS = `The link can miss groups, because its principal lacks Describe on the source cluster or on topic ${GROUP_METADATA_TOPIC}. Such groups get no offsets, and apply auto.offset.reset. Grant the missing permission, or compare the groups with your own list`

const hasMoved = ({ state }: LinkGroupStatus): boolean => state === 'moved'

const RULES: readonly Rule[] = [
  {
    code: 'copy-behind',
    places: (group) => (group.state === 'behind' ? group.topics : []),
    fact: 'The offsets of these groups are not completely copied',
    advice: 'A group that starts here now repeats records, or applies auto.offset.reset',
  },
  {
    code: 'group-offsets',
    places: (group) => group.withheldTopics,
    fact: 'These groups would repeat records, because they have moved here and their later offsets in the source are not copied',
    advice: 'Set their offsets with `kavka group seek`. After a rewind, keep the local offsets',
  },
  {
    code: 'group-offsets',
    places: (group) => [
      ...group.skippedTopics,
      ...(hasMoved(group) || group.state === 'behind' ? [] : group.aheadTopics),
    ],
    fact: 'These groups would skip records, because they have higher offsets here than in the source',
    advice: 'Set their offsets with `kavka group seek`, or delete them here if they were deleted in the source',
  },
  {
    code: 'group-offsets',
    places: (group) => (hasMoved(group) ? [] : [...group.truncatedPartitions, ...group.omittedTopics]),
    fact: 'These groups can skip records, because the source no longer has the records or the topic of their offsets',
    advice: 'Set their offsets in the source with `kavka group seek`',
  },
  {
    code: 'group-offsets',
    places: (group) => (hasMoved(group) ? [] : group.unsetPartitions),
    fact: 'These share groups can skip waiting records, because the source has stored no start offset for them',
    advice: 'Set all these offsets in the source with `kavka group seek`. If you are unsure, use --to start',
  },
  {
    code: 'group-review',
    places: (group) =>
      hasMoved(group)
        ? [...group.aheadTopics, ...group.truncatedPartitions, ...group.omittedTopics, ...group.unsetPartitions]
        : [],
    fact: 'These groups have their own offsets here',
    advice: 'That is expected if you have moved them. Otherwise reset them before you start them, or they skip records',
  },
  {
    code: 'group-review',
    places: (group) => group.keptTopics,
    fact: 'These groups keep their offsets here, although the source has none',
    advice: 'Delete them here too if they should read their topics again',
  },
  {
    code: 'group-review',
    places: (group) => (hasMoved(group) ? [] : group.expiredPartitions),
    fact: 'These groups have offsets below the log start offset',
    advice: 'They continue at the log start offset here',
  },
]

export function* groupFindings({ topics, sync }: LinkStatus, list: typeof listed): Generator<LinkFinding> {
  if (sync === null) return
  const linked = new Set(topics.flatMap((topic) => (topic.state === 'linked' ? topic.name : [])))
  const describe = (groupId: string, places: Places): string[] => described(groupId, places, linked)
  const finding = (code: LinkFindingCode, fact: string, groups: readonly string[], advice: string): LinkFinding[] =>
    groups.length === 0 ? [] : [linkFinding(code, 'groups', `${fact}: ${list(groups)}. ${advice}`)]
  yield* finding(
    'group-active',
    'These groups had members in the source at the last check',
    [...sync.groups.filter(({ hasSourceMembers }) => hasSourceMembers), ...sync.uncommittedGroups].flatMap((group) =>
      describe(group.groupId, group.topics ?? []),
    ),
    'Stop their consumers there. Commits after the cutover are not copied, so a group would repeat records here, or apply auto.offset.reset',
  )
  const unselected = sync.unselectedGroups.flatMap((group) => describe(group.groupId, group.topics))
  yield* unselectedGroupFindings(unselected, list)
  for (const { code, places, fact, advice } of RULES)
    yield* finding(
      code,
      fact,
      sync.groups.flatMap((group) => describe(group.groupId, places(group))),
      advice,
    )
  yield* finding(
    'group-review',
    'These share groups have other settings here than in the source',
    sync.differentSettings.map(({ groupId, names }) => `${groupId} (${names.join(', ')})`),
    'Check them before you start the groups',
  )
  yield* finding(
    'not-checked',
    'The link cannot see which topics the members of these groups read in the source',
    sync.uncommittedGroups.flatMap((group) => (group.topics === null ? group.groupId : [])),
    'Check their offsets before you start them here',
  )
  if (sync.mayHideGroups) yield linkFinding('not-checked', 'groups', HIDDEN_GROUPS)
}

export function unselectedGroupFindings(groups: readonly string[], list = listed): LinkFinding[] {
  const message = `These groups read copied topics in the source, but do not match --groups: ${list(groups)}. They would skip or repeat records here, because their offsets are not copied. Add them to --groups`
  return groups.length === 0 ? [] : [linkFinding('group-not-selected', 'groups', message)]
}

function described(groupId: string, places: Places, linked: ReadonlySet<string>): string[] {
  const names = places
    .filter((one) => linked.has(typeof one === 'string' ? one : one.topic))
    .map((one) => (typeof one === 'string' ? one : topicPartitionName(one)))
  return names.length === 0 ? [] : [`${groupId} (${listed([...new Set(names)])})`]
}
