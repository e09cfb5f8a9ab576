/** The steps of the cutover checklist that concern groups. */
import { topicPartitionName } from '@kavka/protocol'
import type { LinkGroupStatus, LinkStatus, LinkSync } from '@kavka/protocol'
import { counted, durationText, listed } from '../wording.ts'
import { done, todo, unknown } from './cutover-step.ts'
import type { CutoverStep, Finding } from './cutover-step.ts'
import { hasStaleGroups } from './link-groups.ts'

export function groupSteps({ sync, groupPattern }: LinkStatus): CutoverStep[] {
  if (groupPattern === '') return [{ id: 'offsets', ...unknown('The link does not copy committed offsets.') }]
  const reviews = sync === null ? [] : reviewSteps(sync)
  const steps = (finding: Finding): CutoverStep[] => [{ id: 'offsets', ...finding }, ...reviews]
  if (sync?.problems.some(({ subject }) => subject === 'groups'))
    return steps(todo('Fix the problems with copying committed offsets.'))
  if (sync === null || sync.groupsAgeMs === null) return steps(unknown("The state of the source's groups is unknown."))
  if (hasStaleGroups(sync))
    return steps(unknown(`The source's groups were last read ${durationText(sync.groupsAgeMs)} ago.`))
  const hasGroups = sync.groups.length + sync.uncommittedGroups.length > 0
  return [...steps(offsets(sync.groups)), ...(hasGroups ? [{ id: 'consumers' as const, ...consumers(sync) }] : [])]
}

function consumers({ groups, uncommittedGroups }: LinkSync): Finding {
  const active = groups.filter(({ hasSourceMembers }) => hasSourceMembers)
  const uncommitted = uncommittedGroups.filter(({ topics }) => topics !== null)
  const tasks: string[] = []
  if (active.length > 0)
    tasks.push(`Stop the consumers of ${groupsText(active)} in the source, and start them here when they are ready.`)
  if (uncommitted.length > 0)
    tasks.push(
      `The members of ${groupsText(uncommitted)} read ${namesText(uncommitted.flatMap(({ topics }) => topics!))} in the source without a committed offset. Let them commit and stop them, or set their offsets here, so that they skip no records.`,
    )
  if (tasks.length > 0) return todo(tasks.join(' '))
  return uncommittedGroups.length === 0
    ? done('No group of the link has members in the source.')
    : unknown(`The link cannot see which topics the members of ${groupsText(uncommittedGroups)} read in the source.`)
}

function offsets(groups: readonly LinkGroupStatus[]): Finding {
  if (groups.length === 0)
    return unknown('The link has found no group with committed offsets for these topics yet. It checks every 5 s.')
  const behind = groups.filter(({ state }) => state === 'behind')
  if (behind.length > 0) return todo(`Wait for the committed offsets of ${groupsText(behind)}.`)
  const withheld = groups.filter(({ withheldTopics }) => withheldTopics.length > 0)
  if (withheld.length > 0)
    return todo(
      `The source has later offsets for ${groupsText(withheld)}. The link does not overwrite a group that has members or its own commits here. Set the offsets, unless the group should read those records again or a rewind has moved it back.`,
      'kavka group seek GROUP',
    )
  const partial = groups.filter(({ state, unlinkedTopics }) => state !== 'moved' && unlinkedTopics.length > 0)
  if (partial.length === 0) return done(`This cluster has the committed offsets of ${counted(groups.length, 'group')}.`)
  const topics = namesText(partial.flatMap(({ unlinkedTopics }) => unlinkedTopics))
  return unknown(`Some offsets of ${groupsText(partial)} belong to topics outside the link: ${topics}.`)
}

/** Consumers move before the promotion, so its warnings of the same differences can come too late. */
function reviewSteps({ groups, differentSettings, mayHideGroups }: LinkSync): CutoverStep[] {
  const moved = new Set(groups.filter(({ state }) => state === 'moved').map(({ groupId }) => groupId))
  const waiting = groups.filter(({ groupId }) => !moved.has(groupId))
  const steps: CutoverStep[] = []
  if (mayHideGroups) {
    const text =
      'The link can miss groups, which then get no offsets. Grant its principal Describe on the source cluster and on topic __consumer_offsets, or compare the groups with your own list.'
    steps.push({ id: 'hidden-groups', ...unknown(text) })
  }
  const truncated = waiting.filter(({ truncatedPartitions }) => truncatedPartitions.length > 0)
  if (truncated.length > 0) {
    const partitions = truncated.flatMap(({ truncatedPartitions }) => truncatedPartitions.map(topicPartitionName))
    const text = `Review the offsets of ${groupsText(truncated)} in ${namesText(partitions)}. In the source, they are beyond the end of the log or of their leader epoch, or past lost records. If the source has recreated the topic or had an unclean leader election, reset them there, or the group skips records.`
    steps.push({ id: 'truncated-offsets', ...todo(text) })
  }
  const expired = waiting.filter(({ expiredPartitions }) => expiredPartitions.length > 0)
  if (expired.length > 0) {
    const partitions = expired.flatMap(({ expiredPartitions }) => expiredPartitions.map(topicPartitionName))
    const text = `Let ${groupsText(expired)} catch up in the source only if it still has the records at those offsets. Otherwise start the consumers here, because the source would apply auto.offset.reset. This cluster has deleted those offsets of ${namesText(partitions)}, so a group would continue at the log start offset here.`
    steps.push({ id: 'expired-offsets', ...todo(text) })
  }
  const unset = waiting.filter(({ unsetPartitions }) => unsetPartitions.length > 0)
  if (unset.length > 0) {
    const text = `Set the missing start offsets of ${groupsText(unset)}. The source has stored none in some partitions, which \`kavka link status --json\` lists as unsetPartitions. A group can skip waiting records there, or receive old ones. Stop it, and set all these offsets in the source to its first unprocessed records: run \`kavka group seek\` with --topic and --partition. If you are unsure, use --to start.`
    steps.push({ id: 'unset-offsets', ...todo(text) })
  }
  const ahead = waiting.filter(({ state, aheadTopics }) => state !== 'behind' && aheadTopics.length > 0)
  if (ahead.length > 0) {
    const text = `Review the offsets of ${groupsText(ahead)} in ${namesText(ahead.flatMap(({ aheadTopics }) => aheadTopics))}. This cluster keeps offsets that the source lacks. If they were deleted there, the group skips records. Delete its offsets in these topics here too, with --delete-offsets of kafka-consumer-groups or kafka-share-groups. The link then copies the remaining ones again.`
    steps.push({ id: 'higher-offsets', ...todo(text) })
  }
  const skipping = groups.filter(({ skippedTopics }) => skippedTopics.length > 0)
  if (skipping.length > 0) {
    const text = `Review the offsets of ${groupsText(skipping)} in ${namesText(skipping.flatMap(({ skippedTopics }) => skippedTopics))}. They are higher than in the source, and the link does not lower the offsets of a group that has moved. If they were reset or deleted there, set them here too, or the group skips records.`
    steps.push({ id: 'skipped-offsets', ...todo(text, 'kavka group seek GROUP') })
  }
  const omitted = waiting.filter(({ omittedTopics }) => omittedTopics.length > 0)
  if (omitted.length > 0) {
    const text = `Review the offsets of ${groupsText(omitted)} in ${namesText(omitted.flatMap(({ omittedTopics }) => omittedTopics))}. The source has deleted, recreated or hidden these topics, so the link neither copies nor compares their offsets.`
    steps.push({ id: 'omitted-offsets', ...todo(text) })
  }
  const different = differentSettings.filter(({ groupId }) => !moved.has(groupId))
  if (different.length > 0) {
    const text = `Review the settings of ${groupsText(different)}. The source has other values for ${namesText(different.flatMap(({ names }) => names))}. The link keeps the values that were set here, and those of a group with offsets in a topic that is writable or from another source.`
    steps.push({ id: 'group-settings', ...unknown(text) })
  }
  return steps
}

function namesText(names: readonly string[]): string {
  return listed([...new Set(names)])
}

function groupsText(groups: readonly { readonly groupId: string }[]): string {
  return `${counted(groups.length, 'group')} (${listed(groups.map(({ groupId }) => groupId))})`
}
