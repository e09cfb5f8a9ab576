/** Promotion and failover. Both can be repeated: topics that are no longer linked are only reported. */
import { isReadOnlyCopy } from '@kavka/controller'
import { cutEndOf, cutOffsetOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import type { LinkCutover, LinkPartitionProgress, LinkProblem, LinkRecord } from '@kavka/protocol'
import { changeLink, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { hiddenNameWarnings } from '../source/hidden-names.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { awaitProgress, clusterProgress } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { DeletionHistory } from '../sync/deletion-history.ts'
import { accessWarnings, staleAclWarnings } from './access-warnings.ts'
import { linkOf, selectedTopics } from './command.ts'
import type { Command } from './command.ts'
import { deletionWarnings, failoverWarnings, groupDifferences, promotionWarnings } from './group-warnings.ts'
import { GroupsAhead } from './groups-ahead.ts'
import type { EndOf } from './groups-ahead.ts'
import { withLateWrites } from './late-writes.ts'
import { excludedGroups, leftoverOffsets, unmatchedOffsets } from './leftover-offsets.ts'
import { checkPromotion, copyMetadata, currentPartitions, disagreements, stopsOf, textOf } from './promotion-checks.ts'
import { copyWarnings, formerCopies, pendingRepairs, unfinishedRecopies } from './record-warnings.ts'
import { schemaWarnings, uncopiedSchemas } from './schema-warnings.ts'
import { StoredWarnings } from './stored-warnings.ts'
import type { Origin } from './stored-warnings.ts'
import { chainWarnings, upstreamWarnings } from './upstream-links.ts'

interface Release {
  readonly state: 'promoted' | 'failed-over'
  readonly before: ClusterProgress
  /** It becomes the topics' cutover time, by which a repeated command finds the stored warnings. */
  readonly timeMs: number
}

export function promote(command: Command): Promise<LinkCutover> {
  const link = linkOf(command)
  return withSource(command.ports, link, async (source) => {
    if (link.state === 'paused') return refused([`Link ${link.name} is paused. Run \`kavka link resume ${link.name}\``])
    const obstacles = await disagreements(command, link, source)
    if (obstacles.length > 0) return refused(obstacles)
    return withLateWrites(command, link, source, () => promoteTopics(command, link, source))
  })
}

async function promoteTopics(command: Command, link: LinkRecord, source: Source): Promise<LinkCutover> {
  const runner = command.runnerOf(link.linkId)
  const metadata = await copyMetadata(command, runner)
  if (metadata.obstacles.length > 0) return refused(metadata.obstacles)
  const topics = cutoverTopics(command, link)
  const linked = topics.filter(({ state }) => state === 'linked')
  const { obstacles } = await checkPromotion(command, runner, source, linked)
  const stored = new StoredWarnings(command, link)
  if (obstacles.length > 0) return { ...refused(obstacles), warnings: stored.withEarlier([], isCutoverOf(topics)) }
  const warnings = [
    ...uncopiedSchemas(command, metadata.problems),
    ...promotionWarnings(runner.groups.groups, linked),
    ...groupDifferences(runner.report, linked),
    ...deletionWarnings(new DeletionHistory(command.ports, link), linked),
  ]
  const [before, leftovers, ...others] = await Promise.all([
    clusterProgress(command.ports, link.linkId),
    leftoverOffsets(command, link, source.client, linked),
    accessWarnings(command.ports, link, linked),
    schemaWarnings(command.ports, linked),
    upstreamWarnings(source.client, linked),
    command.request.topics.length === 0 ? runner.unseen.probe(source).then(hiddenNameWarnings) : [],
  ])
  const late = [
    ...stopsOf(command, linked),
    ...pendingRepairs(before, linked.flatMap(partitionsOf)),
    ...leftovers.failures.map(
      (text) => `${text}. Repeat the command, or exclude the group with \`kavka link set ${link.name} --groups\``,
    ),
  ]
  if (late.length > 0) return refused(late)
  warnings.push(...copyWarnings(before, currentPartitions(command, linked)), ...leftovers.warnings, ...others.flat())
  if (linked.length > 0) await stored.store(warnings)
  const { timeMs } = stored.origin
  const partitions = await release(command, link, topics, { state: 'promoted', before, timeMs })
  return { obstacles, warnings: stored.withEarlier(warnings, isCutoverOf(topics)), partitions }
}

export async function failOver(command: Command): Promise<LinkCutover> {
  const { ports } = command
  const link = linkOf(command)
  const topics = cutoverTopics(command, link)
  const linked = topics.filter(({ state }) => state === 'linked')
  const isRepeat = topics.length > 0 && linked.length === 0
  const found = isRepeat ? [] : syncWarnings(command, link, topics)
  const groups = await GroupsAhead.read(command, linked)
  found.push(...unmatchedOffsets(command, link, groups.all))
  const before = await clusterProgress(ports, link.linkId)
  found.push(
    ...excludedGroups(link, groups.all),
    ...pendingRepairs(before, topics.flatMap(partitionsOf)),
    ...copyWarnings(before, currentPartitions(command, topics)),
  )
  // Until the cut is stored, even a clean election keeps only the records below the high watermark.
  const endOf: EndOf = (partition) => {
    const record = ports.image().links.topics.get(partition.topicId)?.partitions.get(partition.partition)
    return (record && cutOffsetOf(record)) ?? before.of(partition)?.endOffset ?? null
  }
  const stored = new StoredWarnings(command, link, { topicId: linked[0]?.topicId })
  const isRepeated = isFailoverOf(topics, topicsOf(ports.image(), link))
  const transient = (): string[] => (isRepeat ? [] : [...groups.warnings(endOf), ...found])
  groups.plan(endOf)
  await stored.store(transient())
  await groups.move(link.linkId)
  await stored.store(transient())
  const { timeMs } = stored.origin
  const partitions = await release(command, link, topics, { state: 'failed-over', before, timeMs })
  await stored.update(transient())
  const warnings = [
    ...unfinishedRecopies(topics, partitions),
    ...formerCopies(command, link, partitions),
    ...(await accessWarnings(ports, link, topics)),
    ...groups.warnings(endOf),
    ...found,
    ...stopsOf(command, topics),
    ...(await schemaWarnings(ports, topics)),
  ]
  return { obstacles: [], warnings: stored.withEarlier(warnings, isRepeated), partitions }
}

/** For a failover: the differences that the runner's last rounds have left. */
function syncWarnings(command: Command, link: LinkRecord, topics: readonly LinkedTopic[]): string[] {
  const runner = command.runnerOf(link.linkId)
  const { groupsAgeMs, problems } = runner.report
  const { topics: selected } = command.request
  const isRelevant = ({ subject, name }: LinkProblem): boolean =>
    subject === 'topics'
      ? name === null || selected.length === 0 || selected.includes(name)
      : subject !== 'source' && subject !== 'acls'
  return [
    groupsAgeMs === null
      ? 'The age of the copied committed offsets is unknown, because the link has not read the groups since its last pause, change or restart. It cannot name the groups whose offsets or settings differ from those in the source, so check them'
      : `The copied committed offsets are at least ${Math.floor(groupsAgeMs / 1_000)} s old. Groups read the records after them again, and apply auto.offset.reset where they have none`,
    ...problems
      .filter(({ subject }) => subject === 'source')
      .map(({ message }) => `The source can have newer records, topics, settings, ACLs and quotas. ${message}`),
    ...hiddenNameWarnings(selected.length === 0 ? runner.unseen.names : []),
    ...staleAclWarnings(command.ports, runner),
    ...chainWarnings(command.ports, link, topics),
    ...groupDifferences(runner.report, topics),
    ...failoverWarnings(runner.groups.groups, topics),
    ...deletionWarnings(new DeletionHistory(command.ports, link), topics),
    ...problems.filter(isRelevant).map(textOf),
    ...uncopiedSchemas(command, problems),
  ]
}

function isCutoverOf(topics: readonly LinkedTopic[]): (origin: Origin) => boolean {
  const times = new Set(topics.map(({ cutoverMs }) => cutoverMs))
  return ({ timeMs }) => times.has(timeMs)
}

/** A failover whose topic is still linked was interrupted before its release, but can have moved groups. */
function isFailoverOf(selected: readonly LinkedTopic[], all: readonly LinkedTopic[]): (origin: Origin) => boolean {
  const isCutover = isCutoverOf(selected)
  const ids = new Set([...selected, ...all.filter(({ state }) => state === 'linked')].map(({ topicId }) => topicId))
  return (origin) => isCutover(origin) || (origin.topicId !== undefined && ids.has(origin.topicId))
}

/** Omits the topics of completed cutovers, unless there are no others. */
function cutoverTopics(command: Command, link: LinkRecord): LinkedTopic[] {
  const topics = selectedTopics(command, link)
  const pending = new Set(topics.filter(isReadOnlyCopy).map(({ cutoverMs }) => cutoverMs))
  return topics.filter(({ cutoverMs }) => pending.size === 0 || pending.has(cutoverMs))
}

async function release(
  command: Command,
  { linkId, name }: LinkRecord,
  topics: readonly LinkedTopic[],
  { state, before, timeMs }: Release,
): Promise<LinkCutover['partitions']> {
  const { ports, request } = command
  // A leader reports its partition until it accepts writes.
  const isWritable = (progress: ClusterProgress, record: NamedPartition): boolean =>
    record.state === 'writable' && progress.of(record) === null
  let after = before
  if (!request.validateOnly) {
    command.checkAwaited()
    await changeLink(ports, linkId, {
      kind: 'release',
      topicIds: topics.map(({ topicId }) => topicId),
      ...(state === 'promoted' && {
        partitionCounts: Object.fromEntries(topics.map(({ topicId, partitions }) => [topicId, partitions.size])),
      }),
      state,
      endsLink: request.topics.length === 0,
      nowMs: timeMs,
    })
    for (const topic of topics)
      if (topic.state === 'linked')
        command.changed(`topic ${topic.name} of cluster link ${name} ${state.replace('-', ' ')}`)
    after = await awaitProgress(ports, { linkId, timeoutMs: request.timeoutMs }, (progress) =>
      currentPartitions(command, topics).every((record) => isWritable(progress, record)),
    )
  }
  return currentPartitions(command, topics).map((record) => {
    const known = before.of(record)
    const cutOffset = cutOffsetOf(record) ?? known?.endOffset ?? null
    return {
      topic: record.topic,
      partition: record.partition,
      isWritable: isWritable(after, record),
      cutOffset,
      missingRecords: known?.sourceEndOffset == null ? null : Math.max(0, known.sourceEndOffset - cutOffset!),
      lagMs: state === 'promoted' ? 0 : longestLagMs(known),
      abortedTransactions:
        record.state === 'writable' ? record.cut.nextOffset - cutEndOf(record.cut) : (known?.openTransactions ?? null),
    }
  })
}

function longestLagMs(progress: LinkPartitionProgress | null): number | null {
  if (progress?.lagMs == null) return null
  return Math.max(progress.lagMs, progress.lastFetchAgeMs ?? 0, progress.confirmedLagMs ?? 0)
}

function refused(obstacles: readonly string[]): LinkCutover {
  return { obstacles: [...new Set(obstacles)], warnings: [], partitions: [] }
}
