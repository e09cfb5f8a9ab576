/** Promotion and failover. Both can be repeated: topics that are no longer linked are only reported. */
import { listed } from '@kavka/client'
import { isReadOnlyCopy } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkCutover, LinkProblem, LinkRecord } from '@kavka/protocol'
import { changeLink, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { unloadedCoordinators } from '../source/coordinators.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { uncopiedPartitions } from '../source/uncopied.ts'
import { awaitProgress, clusterProgress } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { DeletionHistory } from '../sync/deletion-history.ts'
import type { LinkRunner } from '../sync/link-runner.ts'
import { accessWarnings } from './access-warnings.ts'
import { linkOf, selectedTopics } from './command.ts'
import type { Command } from './command.ts'
import { deletionWarnings, failoverWarnings, groupDifferences, promotionWarnings } from './group-warnings.ts'
import { GroupsAhead } from './groups-ahead.ts'
import type { EndOf } from './groups-ahead.ts'
import { withLateWrites } from './late-writes.ts'
import { excludedGroups, leftoverOffsets } from './leftover-offsets.ts'
import { copyWarnings, formerCopies, pendingRepairs, unfinishedRecopies } from './record-warnings.ts'
import { schemaWarnings } from './schema-warnings.ts'
import { awaitAgreement } from './source-agreement.ts'
import { sourceEnds, writersSince } from './source-writers.ts'
import type { SourceEnds } from './source-writers.ts'
import { StoredWarnings } from './stored-warnings.ts'
import type { Origin } from './stored-warnings.ts'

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
    const disagreements = await awaitAgreement(command, link, source)
    if (disagreements.length > 0) return refused(disagreements)
    return withLateWrites(command, link, source, await promoteTopics(command, link, source))
  })
}

async function promoteTopics(command: Command, link: LinkRecord, source: Source): Promise<LinkCutover> {
  const runner = command.runnerOf(link.linkId)
  const problems =
    link.state === 'ended'
      ? []
      : await Promise.all([
          runner.syncForCommand('topics'),
          runner.syncForCommand('acls'),
          runner.syncForCommand('quotas'),
        ])
  const unsynced = problems
    .flat()
    .filter(({ name }) => name === null || command.request.topics.length === 0 || command.request.topics.includes(name))
  if (unsynced.length > 0) return refused(unsynced.map(textOf))
  const topics = cutoverTopics(command, link)
  const linked = topics.filter(({ state }) => state === 'linked')
  const obstacles =
    linked.length === 0
      ? await uncopied(command, link, source)
      : await obstaclesToPromotion(command, runner, source, linked)
  const stored = new StoredWarnings(command, link)
  if (obstacles.length > 0) return { ...refused(obstacles), warnings: stored.withEarlier([], isCutoverOf(topics)) }
  const warnings = [
    ...promotionWarnings(runner.groups.groups, linked),
    ...groupDifferences(runner.report, linked),
    ...deletionWarnings(new DeletionHistory(command.ports, link), linked),
  ]
  const [before, leftovers, ...others] = await Promise.all([
    clusterProgress(command.ports, link.linkId),
    leftoverOffsets(command, link, source.client, linked),
    accessWarnings(command.ports, link, linked),
    schemaWarnings(command.ports, linked),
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
  const partitions = await release(command, link, topics, { state: 'promoted', before, timeMs: stored.origin.timeMs })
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
  const before = await clusterProgress(ports, link.linkId)
  found.push(
    ...excludedGroups(link, groups.all),
    ...pendingRepairs(before, topics.flatMap(partitionsOf)),
    ...copyWarnings(before, currentPartitions(command, topics)),
  )
  // Until the cut is stored, even a clean election keeps only the records below the high watermark.
  const endOf: EndOf = (partition) => {
    const record = ports.image().links.topics.get(partition.topicId)?.partitions.get(partition.partition)
    return record !== undefined && record.cutOffset >= 0 ? record.cutOffset : (before.of(partition)?.endOffset ?? null)
  }
  const stored = new StoredWarnings(command, link, linked[0]?.topicId)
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
    ...(runner.hasIncompleteAcls
      ? ['The last copy of the ACLs was incomplete, so revoked access may remain. Check `kavka acl list`']
      : []),
    ...groupDifferences(runner.report, topics),
    ...failoverWarnings(runner.groups.groups, topics),
    ...deletionWarnings(new DeletionHistory(command.ports, link), topics),
    ...problems.filter(isRelevant).map(textOf),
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

async function obstaclesToPromotion(
  command: Command,
  runner: LinkRunner,
  source: Source,
  topics: readonly LinkedTopic[],
): Promise<string[]> {
  const { ports, request } = command
  const { link } = runner
  const { client } = source
  const partitions = topics.flatMap(partitionsOf)
  const names = new Set(topics.map(({ name }) => name))
  const stops = stopsOf(command, topics)
  if (stops.length > 0) return stops
  const deleted = [...(await source.topics([...names])).values()].filter(
    ({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  )
  if (deleted.length > 0)
    return [
      `The source no longer has these topics: ${listed(deleted.map(({ name }) => name))}. See \`kavka link status ${link.name}\``,
    ]
  const ends = await sourceEnds(client, partitions)
  const sinceMs = ports.scheduler.monotonicMs()
  const [unloaded] = await Promise.all([
    link.groupPattern === '' ? [] : unloadedCoordinators(client),
    client.pause(Math.max(0, request.quietMs)),
  ])
  if (unloaded.length > 0) return unloaded
  const checks = [
    () => writersSince(client, ends),
    async () => {
      const { timeoutMs, validateOnly: isDryRun } = request
      const wait = { linkId: link.linkId, timeoutMs, promoting: isDryRun ? [] : [...names] }
      const obstaclesIn = (progress: ClusterProgress) => incomplete(progress, ends, { sinceMs, isDryRun })
      return obstaclesIn(await awaitProgress(ports, wait, (progress) => obstaclesIn(progress).length === 0))
    },
    async () => {
      const problems = await runner.syncForCommand('groups', names)
      const behind = runner.groups.groups.filter((group) => group.behind.some((name) => names.has(name)))
      return problems.length > 0
        ? problems.map(textOf)
        : behind.map(({ groupId }) => `The offsets of group ${groupId} are not completely copied. Repeat the command`)
    },
    () => uncopied(command, link, source),
    () => writersSince(client, ends),
  ]
  for (const check of checks) {
    const found = await check()
    // A partition can stop during the check.
    const obstacles = [...stopsOf(command, topics), ...found]
    if (obstacles.length > 0) return obstacles
  }
  return []
}

async function uncopied({ ports, request }: Command, link: LinkRecord, source: Source): Promise<string[]> {
  const partitions = await uncopiedPartitions(ports, link, source, request.topics)
  return partitions.length === 0
    ? []
    : [
        `The source has new partitions that were not copied: ${listed(partitions.map(topicPartitionName))}. Repeat the command. If their topic or the link is past its cutover, send their records again and delete the topic in the source`,
      ]
}

function incomplete(
  progress: ClusterProgress,
  { partitions, endOffsets }: SourceEnds,
  { sinceMs, isDryRun }: { readonly sinceMs: number; readonly isDryRun: boolean },
): string[] {
  return partitions.flatMap((partition, index) => {
    const subject = `Partition ${topicPartitionName(partition)}`
    const copied = progress.of(partition)
    if (copied === null) return `${subject} has no leader that responds. Run \`kavka cluster health\``
    if (copied.problem !== null) return `${subject} is not being copied. ${copied.problem}`
    if (copied.corruption !== undefined) return pendingRepairs(progress, [partition])
    // A dry run does not use up the offsets without records at the source's end.
    const lacksOnlyEmptyEnd =
      isDryRun &&
      copied.lagRecords === 0 &&
      copied.sourceEndOffset === endOffsets[index] &&
      copied.endOffset < endOffsets[index]
    if (copied.endOffset !== endOffsets[index] && !lacksOnlyEmptyEnd)
      return `${subject} ends at offset ${copied.endOffset}, but at ${endOffsets[index]} in the source. If the copy does not advance, check the source's health and logs`
    if (copied.openTransactions > 0)
      return `${subject} lacks the marker of a transaction that has ended in the source. A failover would abort it`
    return progress.isConfirmedSince(partition, sinceMs)
      ? []
      : `${subject} has not been compared with the source during this command`
  })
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
    record.nextOffset >= 0 && progress.of(record) === null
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
    // A promotion reaches the source's end, although its dry run does not use up the empty offsets there.
    const endOffset = state === 'promoted' && known?.lagRecords === 0 ? known.sourceEndOffset : known?.endOffset
    const cutOffset = record.cutOffset < 0 ? (endOffset ?? null) : record.cutOffset
    return {
      topic: record.topic,
      partition: record.partition,
      isWritable: isWritable(after, record),
      cutOffset,
      missingRecords: known?.sourceEndOffset == null ? null : Math.max(0, known.sourceEndOffset - cutOffset!),
      lagMs: state === 'promoted' ? 0 : known?.lagMs == null ? null : Math.max(known.lagMs, known.lastFetchAgeMs ?? 0),
      abortedTransactions:
        record.nextOffset < 0
          ? (known?.openTransactions ?? null)
          : record.nextOffset - Math.max(record.cutOffset, record.gapEndOffset),
    }
  })
}

function refused(obstacles: readonly string[]): LinkCutover {
  return { obstacles: [...new Set(obstacles)], warnings: [], partitions: [] }
}

function currentPartitions({ ports }: Command, topics: readonly LinkedTopic[]): NamedPartition[] {
  return topics.flatMap((topic) => partitionsOf(ports.image().links.topics.get(topic.topicId) ?? topic))
}

function stopsOf(command: Command, topics: readonly LinkedTopic[]): string[] {
  return currentPartitions(command, topics)
    .filter(({ stopReason }) => stopReason !== '')
    .map((record) => `Partition ${topicPartitionName(record)} has stopped. ${record.stopMessage}`)
}

function textOf({ subject, name, message }: LinkProblem): string {
  return name === null ? message : `${subject === 'groups' ? 'Group' : 'Topic'} ${name}: ${message}`
}
