/** Copies the committed offsets of groups. */
import { pushAll } from '@kavka/kernel'
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import type { LinkProblem, LinkRecord, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { discardedTopicsOf, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { groupsOf, hasMembers, isShareGroup, offsetsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { awaitProgress, CONFIRMATION_MS } from '../status/cluster-progress.ts'
import { ConfirmedOffsets } from './confirmed-offsets.ts'
import { copyGroup } from './copy-group.ts'
import { FormerOffsets } from './former-offsets.ts'
import { isInherited, recordOf } from './group-round.ts'
import type { ConfirmedRound, GroupRound } from './group-round.ts'
import { groupProblems, groupStatus, uncommittedGroups, withoutOffsetsIn } from './group-status.ts'
import type { Comparison, SourceGroup, SyncedGroup, UncommittedGroup } from './group-status.ts'
import { isBeyondItsEpoch } from './offset-rule.ts'
import { ShareSettings } from './share-settings.ts'
import { omittedTopics, readSourceGroups, readUnlistedGroups } from './source-groups.ts'
import { TrialGroups } from './trial-groups.ts'
import { TruncatedOffsets } from './truncated-offsets.ts'
import { UnusedGroups } from './unused-groups.ts'

export class GroupSync {
  differentSettings: ShareSettings['differences'] = new Map()
  uncommitted: readonly UncommittedGroup[] = []
  readMs: number | null = null
  readonly #ports: LinkPorts
  readonly #confirmed = new ConfirmedOffsets()
  readonly #confirmedDeletions = new ConfirmedOffsets()
  #previous = new Map<string, SourceGroup>()
  #last: (Pick<ConfirmedRound, 'link' | 'topics'> & { readonly groups: readonly SyncedGroup[] }) | null = null

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  /** The last round says nothing about a topic that was discarded or created since it began. */
  get groups(): readonly SyncedGroup[] {
    if (this.#last === null) return []
    const { link, topics, groups } = this.#last
    const image = this.#ports.image()
    const wasKnown = ({ name, topicId }: LinkedTopic): boolean => topics.get(name)?.topicId === topicId
    const replaced = [
      ...discardedTopicsOf(image, link).filter(wasKnown),
      ...topicsOf(image, link).filter((topic) => topic.state === 'linked' && !wasKnown(topic)),
    ]
    const names = new Set(replaced.map(({ name }) => name))
    return groups.map((group) => withoutOffsetsIn(group, names))
  }

  /** For the topics in `promoting`, the round waits for transactional commits that are still pending. */
  async run(link: LinkRecord, source: Source, promoting: ReadonlySet<string>): Promise<LinkProblem[]> {
    const ports = this.#ports
    const topics = new Map(topicsOf(ports.image(), link).map((topic) => [topic.name, topic]))
    const promoted = [...promoting].flatMap((name) => topics.get(name) ?? []).flatMap(partitionsOf)
    const { groups, problems } = await readSourceGroups(link, source, this.#previous.values(), promoted)
    const localGroups = await this.#localGroups(link)
    const linked = [...topics.values()].filter(({ state }) => state === 'linked')
    const names = new Set(linked.map(({ name }) => name))
    const begun: GroupRound = {
      ports,
      link,
      source,
      topics,
      localGroups,
      omitted: await omittedTopics(source, localGroups.size === 0 ? [] : linked),
      previous: this.#previous,
      unused: new UnusedGroups(ports, link),
      former: new FormerOffsets(ports, link),
      confirmed: this.#confirmed,
      confirmedDeletions: this.#confirmedDeletions,
    }
    const locals = await dependentOffsets(begun)
    const listed = new Set([...groups.map(({ groupId }) => groupId), ...problems.map(({ name }) => name)])
    const unlisted = await readUnlistedGroups(
      source,
      [...localGroups.values()].filter(({ groupId }) => locals.has(groupId) && !listed.has(groupId)),
    )
    const relevant = [...groups, ...unlisted.groups].filter((one) => needsCopy(one, names) || locals.has(one.groupId))
    const round = await confirmedRound(begun, [
      ...relevant.flatMap(({ offsets }) => offsets),
      ...[...locals.values()].flat(),
    ])
    const settings = new ShareSettings(ports, link, source)
    const trials = new TrialGroups(ports, link, this.#last === null ? null : this.#previous)
    const copies = new Map<SourceGroup, Comparison>()
    const results = await attemptEach(relevant, async (group) => {
      const copied = await copyGroup(round, group)
      copies.set(group, trials.review(group, copied))
      if (isShareGroup(group) && listed.has(group.groupId)) await settings.copyListed(group.groupId, copied.isMoved)
    })
    await trials.store(localGroups)
    await new TruncatedOffsets(ports, link).prune(groups)
    const handled = new Set(
      groups.filter((one) => !isShareGroup(one) || relevant.includes(one)).map(({ groupId }) => groupId),
    )
    if (link.groupPattern !== '')
      pushAll(problems, await settings.copyPrepared(handled, (id) => this.#isUnstarted(round, localGroups.get(id))))
    pushAll(problems, [...unlisted.problems, ...groupProblems(results, 'Failed to copy the group')])
    const failed = new Set(problems.map(({ name }) => name))
    const unchecked = [...this.differentSettings].filter(([id]) => failed.has(id) || failed.has(null))
    this.differentSettings = new Map([...unchecked, ...settings.differences])
    this.#previous = new Map([
      ...[...this.#previous].filter(([id]) => failed.has(id)),
      ...relevant.map((one) => [one.groupId, one] as const),
    ])
    const statuses = new Map(this.#last?.groups.map((one) => [one.groupId, one]))
    const compared = Array.from(this.#previous, ([groupId, group]) => {
      const findings = {
        comparison: copies.get(group),
        hasFailed: failed.has(groupId),
        hasDifferentSettings: this.differentSettings.has(groupId),
        ...offsetFindings(round, group, locals.get(groupId) ?? []),
      }
      return groupStatus(group, findings, statuses.get(groupId))
    })
    this.uncommitted = uncommittedGroups(groups, names)
    this.#last = { link, topics, groups: compared }
    this.readMs = round.readMs
    return problems
  }

  async #localGroups(link: LinkRecord): Promise<Map<string, ListedGroup>> {
    const scope = scopeOf(link)
    const groups = link.groupPattern === '' ? [] : await groupsOf(this.#ports.local)
    return new Map(groups.filter(({ groupId }) => scope.group(groupId)).map((one) => [one.groupId, one]))
  }

  /** A group remains after the deletion of its last offset. */
  async #isUnstarted(round: GroupRound, group: ListedGroup | undefined): Promise<boolean> {
    if (group === undefined) return true
    const { local } = this.#ports
    if (await hasMembers(local, group)) return false
    const offsets = await offsetsOf(local, group, false)
    // A share group keeps its copied offsets after the source has deleted it.
    const readsOnlyCopies = isShareGroup(group) && offsets.every((one) => recordOf(round, one) !== undefined)
    return offsets.length === 0 || (readsOnlyCopies && round.unused.check(group))
  }
}

/** The settings of a share group decide where it starts, so they matter before it has an offset. */
function needsCopy(group: SourceGroup, linked: ReadonlySet<string>): boolean {
  const { offsets, unset } = group
  return [...offsets, ...unset].some(({ topic }) => linked.has(topic)) || (isShareGroup(group) && offsets.length === 0)
}

/** By group: the local offsets that come from the source, or that it can no longer be asked about. */
async function dependentOffsets(round: GroupRound): Promise<Map<string, CommittedOffset[]>> {
  const reads = await attemptEach([...round.localGroups.values()], async (group) => {
    const offsets = await offsetsOf(round.ports.local, group, false)
    return offsets.filter((one) => round.omitted.has(one.topic) || isInherited(round, group, one))
  })
  return new Map(
    reads.flatMap(([{ groupId }, read]) => (read.ok && read.value.length > 0 ? [[groupId, read.value]] : [])),
  )
}

/** Waits briefly for a fetch of each of these partitions. */
async function confirmedRound(round: GroupRound, partitions: readonly TopicPartition[]): Promise<ConfirmedRound> {
  const { ports, link, omitted } = round
  const readMs = ports.scheduler.monotonicMs()
  const awaited = partitions.filter((one) => recordOf(round, one)?.state === 'copying' && !omitted.has(one.topic))
  const progress = await awaitProgress(ports, { linkId: link.linkId, timeoutMs: CONFIRMATION_MS }, (now) =>
    awaited.every((one) => now.isConfirmedSince(one, readMs)),
  )
  round.confirmed.beginRound()
  round.confirmedDeletions.beginRound()
  return { ...round, progress, readMs }
}

function offsetFindings(round: ConfirmedRound, group: SourceGroup, locals: readonly CommittedOffset[]) {
  const truncated = new TruncatedOffsets(round.ports, round.link)
  const localTopics = [...new Set(locals.map(({ topic }) => topic))].toSorted()
  return {
    localTopics,
    omittedTopics: localTopics.filter((name) => round.omitted.has(name)),
    unlisted: isShareGroup(group) ? unlistedPartitions(round, group) : [],
    isLinked: (topic: string) => round.topics.has(topic),
    isTruncated: (one: CommittedOffset) =>
      (recordOf(round, one) !== undefined && truncated.has(group.groupId, one)) || isTruncated(round, one),
    isExpired: (one: CommittedOffset) => one.offset < (recordOf(round, one)?.groupStartOffset ?? 0),
  }
}

/** The coordinator takes the partitions above the known ones for added ones, but Kafka applies the reset policy. */
function unlistedPartitions({ topics, progress }: ConfirmedRound, { offsets, unset }: SourceGroup): TopicPartition[] {
  const highest = new Map<string, number>()
  for (const { topic, partition } of [...offsets, ...unset])
    highest.set(topic, Math.max(partition, highest.get(topic) ?? 0))
  return [...highest].flatMap(([topic, last]) => {
    const numbers = [...(topics.get(topic)?.partitions.keys() ?? [])].filter((partition) => partition > last)
    const unlisted = numbers.toSorted((one, other) => one - other).map((partition) => ({ topic, partition }))
    // The empty ones are named too, because they no longer count as added after a seek in a higher one.
    return unlisted.some((one) => progress.of(one)?.endOffset !== 0) ? unlisted : []
  })
}

function isTruncated(round: ConfirmedRound, committed: CommittedOffset): boolean | null {
  const { progress, readMs } = round
  const record = recordOf(round, committed)
  if (record === undefined) return false
  // A reversal gives all shared records one epoch, which hides where the earlier ones ended.
  const epochs = record.sourceEpochs.filter(({ startOffset }) => startOffset > 0 || !record.history.reversal?.endOffset)
  if (isBeyondItsEpoch(committed, epochs)) return true
  if (!progress.isConfirmedSince(committed, readMs)) return null
  return committed.offset > (progress.of(committed)!.sourceEndOffset ?? Infinity)
}
