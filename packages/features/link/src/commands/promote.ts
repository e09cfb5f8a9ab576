/** Makes topics writable unless a finding shows that records would be lost, skipped or repeated. */
import { BrokerError } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { clipped } from '@kavka/kernel'
import { lateWriteFindings, listed, pausedFinding } from '@kavka/operations'
import { ACCEPTABLE_LINK_FINDINGS, blocksPromotion, ErrorCode, linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkFinding, LinkFindingCode, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { linksOf } from '../source/access-entries.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import { endsAfterCutover, lateWritesAmong } from '../runner/late-writes.ts'
import type { LinkRunner } from '../runner/link-runner.ts'
import { accessFindings } from './access-findings.ts'
import { invalid, linkOf } from './command.ts'
import type { Command } from './command.ts'
import { checkPromotion, disagreements } from './promotion-checks.ts'
import { cutoverTopics, isCutoverOf, release, statusFindings, warningsOf } from './release-topics.ts'
import { schemaFindings } from './schema-findings.ts'
import { StoredWarnings } from './stored-warnings.ts'

/** The command has newer evidence for these than the status. Only corruption on a disk can be found later. */
const RECHECKED: readonly LinkFindingCode[] = [
  'source-unreachable',
  'copy-failed',
  'copy-behind',
  'not-verified',
  'late-writes',
]

export function promote(command: Command): Promise<LinkCutover> {
  const { accepted } = command.request
  const unknown = accepted.find((code) => !ACCEPTABLE_LINK_FINDINGS.includes(code))
  if (unknown !== undefined)
    throw invalid(`Cannot accept finding ${clipped(unknown)}. --accept takes ${ACCEPTABLE_LINK_FINDINGS.join(', ')}`)
  const link = linkOf(command)
  return withSource(command.ports, link, async (source) => {
    const obstacles = link.state === 'paused' ? [pausedFinding(link.name)] : await disagreements(command, link, source)
    if (obstacles.length > 0) return reportOf(obstacles, accepted)
    return withLateWrites(command, link, source, () => promoteTopics(command, link, source))
  })
}

async function promoteTopics(command: Command, link: LinkRecord, source: Source): Promise<LinkCutover> {
  const { ports, request } = command
  const runner = command.runnerOf(link.linkId)
  const { topics, found, hasPassed } = await checkPromotion(command, runner, source, () => cutoverTopics(command, link))
  const linked = topics.filter(({ state }) => state === 'linked')
  const [before, ...others] = await Promise.all([
    clusterProgress(ports, link.linkId),
    accessFindings(ports, link, linked),
    schemaFindings(command, linked, runner.report.problems),
    upstreamFindings(source, linked),
  ])
  const standing = statusFindings(command, link, linked, before).filter(
    ({ code, subject }) => !RECHECKED.includes(code) || subject === 'disk',
  )
  const findings = [...found, ...standing, ...others.flat(), ...waitingGroups(runner, linked)]
  const report = reportOf(findings, request.accepted)
  // The operator has resolved the stop that ended the checks. The client repeats the command.
  if (!hasPassed && report.obstacles.length === 0) throw new BrokerError(ErrorCode.NOT_COORDINATOR)
  const stored = new StoredWarnings(command, link)
  if (report.obstacles.length > 0)
    return { ...report, warnings: stored.withEarlier(report.warnings, isCutoverOf(topics)) }
  if (linked.length > 0) await stored.store(report.warnings)
  const { timeMs } = stored.origin
  const partitions = await release(command, link, topics, { state: 'promoted', before, timeMs })
  return { ...report, warnings: stored.withEarlier(report.warnings, isCutoverOf(topics)), partitions }
}

function reportOf(all: readonly LinkFinding[], accepted: readonly string[]): LinkCutover {
  const findings = [...new Map(all.map((finding) => [finding.message, finding])).values()]
  const blocks = (finding: LinkFinding): boolean => blocksPromotion(finding, accepted)
  return {
    findings,
    obstacles: findings.filter(blocks).map(({ message }) => message),
    warnings: warningsOf(findings.filter((finding) => !blocks(finding))),
    partitions: [],
  }
}

/** The application that writes a promoted topic can read one that stays linked. */
function waitingGroups({ groups }: LinkRunner, promoted: readonly LinkedTopic[]): LinkFinding[] {
  const names = new Set(promoted.map(({ name }) => name))
  return (names.size === 0 ? [] : groups.groups).flatMap(({ groupId, hasSourceMembers, behind }) => {
    const others = behind.filter((name) => !names.has(name))
    const message = `The offsets of group ${groupId} in ${listed(others)} are not completely copied. Start it here only when \`kavka link status\` shows it as ready, or it processes records again`
    return hasSourceMembers || others.length === 0 ? [] : linkFinding('group-review', 'groups', message)
  })
}

/** A source that is itself a copy has no writers, although the cluster behind it can. */
async function upstreamFindings({ client }: Source, promoted: readonly LinkedTopic[]): Promise<LinkFinding[]> {
  // A link that copies only records can lack Describe on the source cluster.
  const links = await attempt(() => linksOf(client))
  const names = new Set(promoted.map(({ name }) => name))
  return (links.ok ? links.value : []).flatMap((link) => {
    const copies = link.topics.flatMap(({ name, state }) => (state === 'linked' && names.has(name) ? name : []))
    const message = `The source copies these topics with its own link ${link.name}: ${copies.join(', ')}. The promotion does not check that link's lag or the producers behind it. Check that link's status`
    return copies.length === 0 ? [] : linkFinding('not-checked', 'source', message)
  })
}

/** Adds the uncopied records of all selected topics to the report, also of those with an earlier cutover. */
async function withLateWrites(
  { ports, request }: Command,
  link: LinkRecord,
  source: Source,
  promoteNow: () => Promise<LinkCutover>,
): Promise<LinkCutover> {
  const released = (): string[] =>
    [...ports.image().links.topics.values()]
      .filter(({ linkId, state }) => linkId === link.linkId && state !== 'linked')
      .flatMap(({ name }) => (request.topics.length === 0 || request.topics.includes(name) ? name : []))
  // The copy has just checked the history of the other topics, and their producers wait for this command.
  const compared = new Set(released())
  const cutover = await promoteNow()
  const result = await attempt(() => endsAfterCutover(ports, link, source, [...new Set(released())], compared))
  const ends = result.ok ? result.value : []
  const byCause = Map.groupBy(
    ends.filter(({ records, error }) => records === null || error !== null),
    ({ error }) => error ?? 'The source has recreated or truncated them, so any of their records may be missing here',
  )
  const failures = result.ok
    ? Array.from(byCause, ([cause, failed]) => `${failed.map(topicPartitionName).join(', ')}: ${cause}`)
    : [result.error.message]
  const late = lateWritesAmong(ends)
  const findings = [
    ...lateWriteFindings(link.name, late, (all) => all.join(', ')),
    ...failures.map((cause) =>
      linkFinding('not-checked', 'topics', `Failed to check the source for late writes: ${cause}`),
    ),
  ]
  const counts = new Map(ends.map((one) => [topicPartitionName(one), one.records]))
  const reported = new Set(cutover.partitions.map(({ topic }) => topic))
  const earlier = late.filter(({ topic }) => cutover.obstacles.length === 0 && !reported.has(topic))
  return {
    ...cutover,
    findings: [...findings, ...cutover.findings],
    warnings: [...warningsOf(findings), ...cutover.warnings],
    partitions: [
      ...cutover.partitions.map((one) =>
        request.validateOnly && !one.isWritable
          ? one
          : { ...one, missingRecords: counts.get(topicPartitionName(one)) ?? null },
      ),
      ...earlier.map(({ topic, partition, offset, records }) => ({
        topic,
        partition,
        isWritable: true,
        cutOffset: offset,
        missingRecords: records,
        lagMs: 0,
        abortedTransactions: 0,
        hadEarlierCutover: true as const,
      })),
    ],
    ...(failures.length > 0 && { hasUncheckedPartitions: true }),
  }
}
