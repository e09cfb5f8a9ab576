import { formatDuration, visibleLine } from '@kavka/kernel'
import {
  counted,
  cutoverChecklist,
  linkFindings,
  linkGroupsOf,
  listed,
  numbered,
  stoppedPartitionsOf,
  verifiedShare,
} from '@kavka/operations'
import type { CutoverStep, LinkGroup } from '@kavka/operations'
import type { LinkStatus, LinkTopicStatus } from '@kavka/protocol'
import { paragraphs, section, table } from '../../output/table.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { formatSize } from '../../units.ts'
import { findingList, forSameCluster, lagText, omitted, optionalSection, shortTable } from './texts.ts'

export interface StatusOptions extends ClientOptions {
  readonly partitions?: true
}

const STOPS_MAX = 5
const FINDINGS_PER_CODE_MAX = 12
const MARKS: Readonly<Record<CutoverStep['state'], string>> = { done: '[x]', todo: '[ ]', unknown: '[?]' }
const GROUP_ORDER: readonly LinkGroup['state'][] = ['review', 'ready', 'behind', 'active', 'unknown', 'moved']

export function statusText(link: LinkStatus, options: StatusOptions): string {
  const checklist = cutoverChecklist(link).map(
    ({ state, text, command }) =>
      `${MARKS[state]} ${visibleLine(text)}\n${command === null ? '' : `      ${forSameCluster(command, options)}\n`}`,
  )
  return paragraphs(
    summary(link),
    unreachableText([link]),
    options.partitions === true ? partitionTable(link) : topicTable(link),
    optionalSection('GROUPS', groupsText(link)),
    optionalSection('STOPPED PARTITIONS', stopsText(link, options)),
    optionalSection(
      'FINDINGS',
      findingList(
        linkFindings(link).filter(({ code }) => code !== 'partition-stopped'),
        FINDINGS_PER_CODE_MAX,
      ),
    ),
    section('CUTOVER CHECKLIST', checklist.join('')),
  )
}

export function stoppedCount({ partitions }: LinkTopicStatus): number {
  return partitions.filter(({ state }) => state === 'stopped').length
}

function summary(link: LinkStatus): string {
  const { lagRecords, remainingMs, throttle, excludePattern } = link
  const facts = {
    Link: `${link.name} (${link.state})`,
    Source: `${link.bootstrapServers} (${link.securityProtocol}, cluster ${link.sourceClusterId})`,
    Topics: `${link.topics.length}, pattern '${link.topicPattern}'${excludePattern === '' ? '' : ` except '${excludePattern}'`}`,
    ...(link.state !== 'ended' && {
      Lag: `${lagRecords === null ? 'records unknown' : counted(lagRecords, 'record')}, ${lagText(link.lagMs) ?? 'time unknown'}`,
      ...(lagRecords !== 0 && { 'Time left': remainingMs === null ? 'unknown' : `about ${lagText(remainingMs)}` }),
      Rate: `${formatSize(link.bytesPerSecond)}/s${throttle === 0 ? '' : ` (throttle: ${formatSize(throttle)}/s per broker)`}`,
      Verified: verifiedShare(link.sync?.verification ?? []) ?? 'unknown',
    }),
  }
  return Object.entries(facts)
    .map(([label, value]) => `${`${label}:`.padEnd(11)}${visibleLine(value)}\n`)
    .join('')
}

function topicTable({ topics }: LinkStatus): string {
  const backlog = ({ state, lagRecords }: LinkTopicStatus): number =>
    state === 'linked' ? (lagRecords ?? Number.MAX_SAFE_INTEGER) : -1
  return shortTable(
    ['TOPIC', 'STATE', 'PARTITIONS', 'STOPPED', 'LAG', 'TIME-LAG'],
    topics
      .toSorted((a, b) => stoppedCount(b) - stoppedCount(a) || backlog(b) - backlog(a))
      .map((one) => [
        one.name,
        one.state,
        one.partitions.length,
        stoppedCount(one),
        ...(one.state === 'linked' ? [one.lagRecords, lagText(one.lagMs)] : [null, null]),
      ]),
  )
}

function partitionTable({ topics }: LinkStatus): string {
  return table(
    ['TOPIC', 'PARTITION', 'STATE', 'COPIED-TO', 'SOURCE-END', 'LAG', 'TIME-LAG', 'PROBLEM'],
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition, state, progress, stop, cutOffset }) => [
        name,
        partition,
        state,
        cutOffset ?? progress?.endOffset ?? null,
        progress?.sourceEndOffset ?? null,
        progress?.lagRecords ?? null,
        lagText(progress?.lagMs ?? null),
        stop?.message ?? progress?.problem ?? null,
      ]),
    ),
  )
}

function groupsText(link: LinkStatus): string {
  const { sync } = link
  const groups = linkGroupsOf(link)
  if (sync === null || groups.length === 0) return ''
  const ready = groups.filter(({ state }) => state === 'ready').length
  const age = sync.groupsAgeMs === null ? '' : ` (as of ${formatDuration(sync.groupsAgeMs)} ago)`
  const rows = groups
    .toSorted((a, b) => GROUP_ORDER.indexOf(a.state) - GROUP_ORDER.indexOf(b.state))
    .map((one) => [
      one.groupId,
      one.state,
      one.hasSourceMembers === null ? 'unknown' : one.hasSourceMembers ? 'yes' : 'no',
      listed(one.topics),
      listed(one.unlinkedTopics),
    ])
  const heads = ['GROUP', 'STATE', 'MEMBERS-IN-SOURCE', 'TOPICS', 'NOT-LINKED']
  const count = groups.some(({ state }) => state === 'unknown')
    ? 'unknown, because the data from the source is stale'
    : `${ready} of ${counted(rows.length, 'group')}`
  return `${shortTable(heads, rows)}Ready to move: ${count}${age}.\n`
}

function stopsText(link: LinkStatus, options: ClientOptions): string {
  const stops = stoppedPartitionsOf(link)
  const shown = stops.slice(0, STOPS_MAX).map(({ topic, partitions, reason, message, choices }) => {
    const others = partitions.slice(1).map(String)
    return [
      `${topic}-${partitions[0]} (${reason}): ${visibleLine(message)}\n`,
      others.length === 0
        ? ''
        : `  The same reason stopped ${counted(others.length, 'more partition')}: ${listed(others)}\n`,
      ...choices.map(({ effect, command }) => `  ${effect}:\n      ${forSameCluster(command, options)}\n`),
    ].join('')
  })
  const rest = omitted(stops.length - STOPS_MAX)
  return paragraphs(...shown, rest && `${rest}Without --topic, a command applies to all topics of the link.\n`)
}

export function unreachableText(links: readonly LinkStatus[]): string {
  const ids = [...new Set(links.flatMap(({ unreachableBrokers = [] }) => unreachableBrokers))]
  return ids.length === 0 ? '' : `The progress of ${numbered('broker', ids)} is missing: there was no response.\n`
}
