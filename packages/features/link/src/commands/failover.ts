/** `kavka link failover`: makes topics writable without the source. No finding prevents it. */
import { cutOffsetOf, safeOffsetAfter } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkFinding, LinkRecord } from '@kavka/protocol'
import { partitionsOf, topicsOf } from '../link-metadata.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import { accessFindings, staleAclFindings } from './access-findings.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'
import { GroupsAhead } from './groups-ahead.ts'
import type { EndOf } from './groups-ahead.ts'
import { cutoverTopics, isCutoverOf, release, statusFindings, warningsOf } from './release-topics.ts'
import { schemaFindings } from './schema-findings.ts'
import { StoredWarnings } from './stored-warnings.ts'
import type { Origin } from './stored-warnings.ts'

const SPLIT_TRANSACTIONS = linkFinding(
  'transactions-split',
  'topics',
  'Transactions that were in flight can be split or repeated. Each partition ends at its own point, so a transaction can be committed in one partition, and aborted or missing in another. Committed offsets are copied separately, so an exactly-once application can process input again, or lack the output of input that it has committed',
)

export async function failOver(command: Command): Promise<LinkCutover> {
  const { ports } = command
  const link = linkOf(command)
  const runner = command.runnerOf(link.linkId)
  const topics = cutoverTopics(command, link)
  const linked = topics.filter(({ state }) => state === 'linked')
  const isRepeat = topics.length > 0 && linked.length === 0
  const groups = await GroupsAhead.read(command, linked)
  const before = await clusterProgress(ports, link.linkId)
  // Until the cut is stored, even a clean election keeps only the records below the high watermark.
  const endOf: EndOf = (partition) => {
    const record = ports.image().links.topics.get(partition.topicId)?.partitions.get(partition.partition)
    return (record && cutOffsetOf(record)) ?? before.of(partition)?.endOffset ?? null
  }
  const known = [
    SPLIT_TRANSACTIONS,
    offsetAgeFinding(runner.report.groupsAgeMs),
    ...statusFindings(command, link, topics, before).filter(({ code }) => code !== 'link-paused'),
    ...staleAclFindings(ports, runner),
  ]
  // The cutover destroys the evidence for these, so a repeated command has only the stored warnings.
  const transient = (): LinkFinding[] => (isRepeat ? [] : [...groups.findings(endOf), ...known])
  const stored = new StoredWarnings(command, link, { topicId: linked[0]?.topicId })
  const isRepeated = isFailoverOf(command, link, topics)
  groups.plan(endOf)
  await stored.store(warningsOf(transient()))
  await groups.move(link.linkId)
  await stored.store(warningsOf(transient()))
  const { timeMs } = stored.origin
  const partitions = await release(command, link, topics, { state: 'failed-over', before, timeMs })
  await stored.update(warningsOf(transient()))
  const findings = [
    ...unfinishedRecopies(topics, partitions),
    ...transient(),
    ...(await accessFindings(ports, link, topics)),
    ...(await schemaFindings(command, topics, runner.report.problems)),
  ]
  return { findings, obstacles: [], warnings: stored.withEarlier(warningsOf(findings), isRepeated), partitions }
}

function offsetAgeFinding(ageMs: number | null): LinkFinding {
  const message =
    ageMs === null
      ? 'The age of the copied committed offsets is unknown, because the link has not read the groups since its last pause, change or restart. Check the groups before you start them'
      : `The copied committed offsets are at least ${Math.floor(ageMs / 1_000)} s old. Groups read the records after them again, and apply auto.offset.reset where they have none`
  return linkFinding('group-review', 'groups', message)
}

function unfinishedRecopies(topics: readonly LinkedTopic[], partitions: LinkCutover['partitions']): LinkFinding[] {
  const cuts = new Map(partitions.map((one) => [topicPartitionName(one), one.cutOffset]))
  const gaps = topics.flatMap(partitionsOf).flatMap((record) => {
    const name = topicPartitionName(record)
    const cutOffset = cuts.get(name) ?? Infinity
    const endOffset = safeOffsetAfter(record, cutOffset)
    return cutOffset < endOffset ? `${name} (offsets ${cutOffset} to ${endOffset - 1})` : []
  })
  const message = `The link has set these records aside and has not copied them again: ${gaps.join(', ')}. Transactions that ended among them are aborted. New records get higher offsets`
  return gaps.length === 0 ? [] : [linkFinding('records-missing', 'topics', message)]
}

/** A failover whose topic is still linked was interrupted before its release, but can have moved groups. */
function isFailoverOf(
  { ports }: Command,
  link: LinkRecord,
  selected: readonly LinkedTopic[],
): (origin: Origin) => boolean {
  const isCutover = isCutoverOf(selected)
  const linked = topicsOf(ports.image(), link).filter(({ state }) => state === 'linked')
  const ids = new Set([...selected, ...linked].map(({ topicId }) => topicId))
  return (origin) => isCutover(origin) || (origin.topicId !== undefined && ids.has(origin.topicId))
}
