/** Copies the committed offsets of groups. */
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { gapEndOf } from '../copy/release.ts'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { groupsOf, hasMembers, isShareGroup, offsetsOf, writeOffsets } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { awaitProgress, CONFIRMATION_MS } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { ConfirmedOffsets } from './confirmed-offsets.ts'
import {
  confirmedDeletions,
  deleteOffsets,
  isCopy,
  offsetsDeletedInSource,
  undeletableTopics,
} from './deleted-offsets.ts'
import { FormerOffsets } from './former-offsets.ts'
import { groupStatus } from './group-status.ts'
import type { Comparison, SourceGroup, SyncedGroup } from './group-status.ts'
import { isBeyondItsEpoch, isLocalCommit, offsetToCommit } from './offset-rule.ts'
import { ShareSettings } from './share-settings.ts'
import { UnusedGroups } from './unused-groups.ts'

interface Round {
  readonly topics: ReadonlyMap<string, LinkedTopic>
  readonly localGroups: ReadonlyMap<string, ListedGroup>
  readonly unused: UnusedGroups
  readonly former: FormerOffsets
  /** The groups of which this round deletes offsets, if a fetch confirms that. */
  readonly deleting: ReadonlySet<string>
  readonly progress: ClusterProgress
  readonly readMs: number
}

export class GroupSync {
  groups: readonly SyncedGroup[] = []
  differentSettings: ShareSettings['differences'] = new Map()
  readMs: number | null = null
  readonly #ports: LinkPorts
  readonly #confirmed = new ConfirmedOffsets()
  #previous = new Map<string, SourceGroup>()

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  /** For the topics in `promoting`, the round waits for transactional commits that are still pending. */
  async run(link: LinkRecord, source: Source, promoting: ReadonlySet<string>): Promise<LinkProblem[]> {
    const ports = this.#ports
    const topics = new Map(topicsOf(ports.image(), link).map((topic) => [topic.name, topic]))
    const { groups, problems } = await this.#read(link, source, promoting)
    const localGroups = new Map(
      (link.groupPattern === '' ? [] : await groupsOf(ports.local)).map((one) => [one.groupId, one]),
    )
    const unused = new UnusedGroups(ports, link)
    const deleted = await this.#deleted(link, source, { localGroups, unused }, groups)
    const readMs = ports.scheduler.monotonicMs()
    // The settings of a share group decide where it starts, so they matter before it has an offset.
    const relevant = groups.filter(
      (group) =>
        group.offsets.some(({ topic }) => topics.get(topic)?.state === 'linked') ||
        (isShareGroup(group) && group.offsets.length === 0),
    )
    const partitions = [...relevant, ...deleted]
      .flatMap(({ offsets }) => offsets)
      .filter((one) => this.#recordOf(topics, one)?.stopReason === '')
    const progress = await awaitProgress(ports, { linkId: link.linkId, timeoutMs: CONFIRMATION_MS }, (now) =>
      partitions.every((one) => now.isConfirmedSince(one, readMs)),
    )
    const deleting = new Set(deleted.flatMap(({ group, offsets }) => (offsets.length === 0 ? [] : group.groupId)))
    this.#confirmed.beginRound()
    const settings = new ShareSettings(ports, link, source)
    const round = { topics, localGroups, unused, former: new FormerOffsets(ports, link), deleting, progress, readMs }
    const copies = new Map<SourceGroup, Comparison>()
    const results = await attemptEach(relevant, async (group) => {
      const copied = await this.#copy(group, round)
      copies.set(group, copied)
      if (isShareGroup(group)) await settings.copyListed(group.groupId, copied.isMoved)
    })
    problems.push(...(await this.#delete(link, source, deleted, round)))
    const handled = new Set([...relevant, ...groups.filter((one) => !isShareGroup(one))].map(({ groupId }) => groupId))
    if (link.groupPattern !== '')
      problems.push(...(await settings.copyPrepared(handled, (id) => this.#isUnstarted(localGroups.get(id)))))
    for (const [{ groupId: name }, result] of results)
      if (!result.ok)
        problems.push({ subject: 'groups', name, message: `Failed to copy the group: ${result.error.message}` })
    const failed = new Set(problems.map(({ name }) => name))
    const unchecked = [...this.differentSettings].filter(([id]) => failed.has(id) || failed.has(null))
    this.differentSettings = new Map([...unchecked, ...settings.differences])
    this.#previous = new Map([
      ...[...this.#previous].filter(([id]) => failed.has(id)),
      ...relevant.map((one) => [one.groupId, one] as const),
    ])
    const statuses = new Map(this.groups.map((one) => [one.groupId, one]))
    this.groups = Array.from(this.#previous, ([groupId, group]) => {
      const findings = {
        comparison: copies.get(group),
        hasFailed: failed.has(groupId),
        hasDifferentSettings: this.differentSettings.has(groupId),
        isLinked: (topic: string) => topics.has(topic),
        isTruncated: (offset: CommittedOffset) => this.#isTruncated(offset, round),
      }
      return groupStatus(group, findings, statuses.get(groupId))
    })
    this.readMs = readMs
    return problems
  }

  #isTruncated(committed: CommittedOffset, { topics, progress, readMs }: Round): boolean | null {
    const record = this.#recordOf(topics, committed)
    if (record === undefined) return false
    if (isBeyondItsEpoch(committed, record.sourceEpochs)) return true
    if (!progress.isConfirmedSince(committed, readMs)) return null
    return committed.offset > (progress.of(committed)!.sourceEndOffset ?? Infinity)
  }

  async #read(
    link: LinkRecord,
    source: Source,
    promoting: ReadonlySet<string>,
  ): Promise<{ groups: SourceGroup[]; problems: LinkProblem[] }> {
    const { client } = source
    const scope = scopeOf(link)
    const problems: LinkProblem[] = []
    if (link.groupPattern === '') return { groups: [], problems }
    // No broker lists the groups of an offline coordinator.
    if (
      (await source.topics([GROUP_METADATA_TOPIC]))
        .get(GROUP_METADATA_TOPIC)
        ?.partitions.some(({ leaderId }) => leaderId < 0) === true
    )
      problems.push({
        subject: 'groups',
        name: null,
        message: `The source has an offline partition of ${GROUP_METADATA_TOPIC}, so groups may be missing`,
      })
    const known = [...this.#previous.values()].filter(({ offsets }) => offsets.length > 0)
    const listed = new Map([...known, ...(await groupsOf(client))].map((one) => [one.groupId, one]))
    const results = await attemptEach(
      [...listed.keys()].filter((id) => scope.group(id)).toSorted(),
      async (groupId) => {
        const group = listed.get(groupId)!
        const hasSourceMembers = await hasMembers(client, group)
        const offsets = await offsetsOf(client, group, false)
        const mustBeStable = !hasSourceMembers && offsets.some(({ topic }) => promoting.has(topic))
        return { ...group, hasSourceMembers, offsets: mustBeStable ? await offsetsOf(client, group, true) : offsets }
      },
    )
    for (const [name, result] of results)
      if (!result.ok)
        problems.push({
          subject: 'groups',
          name,
          message: `Failed to read the offsets in the source: ${result.error.message}`,
        })
    return { groups: results.flatMap(([, result]) => (result.ok ? [result.value] : [])), problems }
  }

  /** A group whose offsets cannot be read keeps them. */
  async #deleted(
    link: LinkRecord,
    { client }: Source,
    { localGroups, unused }: Pick<Round, 'localGroups' | 'unused'>,
    groups: readonly SourceGroup[],
  ) {
    const scope = scopeOf(link)
    const known = new Map(groups.map(({ groupId, offsets }) => [groupId, offsets]))
    const clients = { local: this.#ports.local, source: client }
    const results = await attemptEach(
      [...localGroups.values()].filter(({ groupId }) => scope.group(groupId)),
      async (group) =>
        (await unused.check(group))
          ? offsetsDeletedInSource(clients, group, known.get(group.groupId), this.#ports.image())
          : [],
    )
    return results.flatMap(([group, result]) =>
      result.ok ? [{ group, offsets: unused.claimed(group, result.value) }] : [],
    )
  }

  async #delete(
    link: LinkRecord,
    { client }: Source,
    deleted: readonly { readonly group: ListedGroup; readonly offsets: readonly CommittedOffset[] }[],
    { topics, unused, progress, readMs }: Round,
  ): Promise<LinkProblem[]> {
    const isFollowed = (one: CommittedOffset): boolean =>
      this.#recordOf(topics, one) !== undefined && progress.isConfirmedSince(one, readMs)
    const results = await attemptEach(deleted, async ({ group, offsets }) => {
      const absent = await confirmedDeletions(client, group, offsets.filter(isFollowed), topics)
      // The group can have run here since the round began, and a failover can have come.
      if (absent.length === 0 || !(await unused.check(group))) return
      const locals = await offsetsOf(this.#ports.local, group, true)
      if (!isShareGroup(group) && !locals.every((one) => isCopy(one, this.#ports.image()))) return
      const current = byPartition(locals)
      const confirmed = absent.filter(
        (one) => isFollowed(one) && current.get(topicPartitionName(one))?.offset === one.offset,
      )
      await deleteOffsets(this.#ports, link, group, confirmed)
      await unused.release(group, confirmed)
    })
    return results.flatMap(([{ group }, result]): LinkProblem[] =>
      result.ok
        ? []
        : [{ subject: 'groups', name: group.groupId, message: `Failed to delete offsets: ${result.error.message}` }],
    )
  }

  async #copy(group: SourceGroup, round: Round): Promise<Comparison> {
    const { topics, localGroups, unused, former, progress, readMs } = round
    const client = this.#ports.local
    const own = localGroups.get(group.groupId)
    if (own !== undefined && (await hasMembers(client, own))) {
      const current = byPartition(await offsetsOf(client, group, false))
      const later = group.offsets.filter(
        (one) =>
          this.#recordOf(topics, one) !== undefined &&
          one.offset > (current.get(topicPartitionName(one))?.offset ?? -1),
      )
      return {
        behind: [],
        aheadTopics: [],
        withheldTopics: [...new Set(later.map(({ topic }) => topic))],
        isMoved: true,
      }
    }
    const locals = byPartition((await offsetsOf(client, group, true)).filter(({ isAssumed }) => isAssumed !== true))
    if (isShareGroup(group)) await unused.claim(group, group.offsets)
    // No leader epoch marks the copied offsets of a share group, so they all count as copies until it has run here.
    const isCopiedShare = isShareGroup(group) && (own === undefined || (await unused.check(own)))
    const previous = byPartition(this.#previous.get(group.groupId)?.offsets ?? group.offsets)
    const behind = new Set<string>()
    const ahead = new Set(this.#leftoverTopics(group, [...locals.values()], round))
    const withheld = new Set<string>()
    let isMoved = group.offsets.length === 0 && locals.size > 0
    const commits = group.offsets.flatMap((read) => {
      const record = this.#recordOf(topics, read)
      if (record === undefined) return []
      const name = topicPartitionName(read)
      const local = locals.get(name)
      const confirmed = this.#confirmed.latest(group.groupId, record, { source: read, readMs }, progress)
      const copied = progress.of(read)
      // An older offset could move a group past the one that it has been reset to.
      const isUsable = confirmed !== null && confirmed.offset <= read.offset && copied?.topicId === record.topicId
      if (!isUsable || confirmed !== read) behind.add(read.topic)
      // An unconfirmed offset is still compared, because a failover must name the differences.
      const source = isUsable ? confirmed : read
      const isReset = isCopiedShare && own !== undefined && source.offset < (local?.offset ?? 0)
      const facts = {
        source,
        local: isReset ? undefined : local,
        endOffset: isUsable ? Math.max(copied.endOffset, gapEndOf(record, copied.endOffset)) : Infinity,
        copyEpoch: copyEpochOf(record),
        isFormer: local !== undefined && former.isReplaceable(group.groupId, record, local, source),
        // An offset that the previous round lacked may only have been hidden by an ACL.
        hasAdvanced: isCopiedShare || read.offset > (previous.get(name)?.offset ?? Infinity),
      }
      const commit = isUsable ? offsetToCommit(facts) : null
      const isOwn = commit === null && isLocalCommit(facts) && (!isCopiedShare || local!.offset > source.offset)
      if (isOwn) isMoved = true
      else if (isUsable && source.offset > copied.endOffset && copied.lagRecords !== 0) behind.add(read.topic)
      // The offsets of a stopped partition can refer to other records.
      const isComparable = commit === null && local !== undefined && (isOwn || record.stopReason === '')
      if (isComparable && local.offset > source.offset) ahead.add(read.topic)
      if (isOwn && local!.offset < Math.min(source.offset, facts.endOffset)) withheld.add(read.topic)
      return commit ?? []
    })
    await writeOffsets(client, group, commits)
    await former.release(group.groupId, commits)
    return { behind: [...behind], aheadTopics: [...ahead], withheldTopics: [...withheld], isMoved }
  }

  /** The topics in which the group keeps offsets that the source lacks, other than its own commits. */
  #leftoverTopics(
    group: SourceGroup,
    locals: readonly CommittedOffset[],
    { topics, former, deleting }: Round,
  ): string[] {
    const linked = locals.filter((one) => this.#recordOf(topics, one)?.stopReason === '')
    if (isShareGroup(group)) return undeletableTopics(linked, group.offsets)
    const theirs = byPartition(group.offsets)
    return (deleting.has(group.groupId) ? [] : linked).flatMap((one) => {
      const record = this.#recordOf(topics, one)!
      const isInherited = one.leaderEpoch === copyEpochOf(record) || former.isReplaceable(group.groupId, record, one)
      return isInherited && !theirs.has(topicPartitionName(one)) ? one.topic : []
    })
  }

  /** A group remains after the deletion of its last offset. */
  async #isUnstarted(group: ListedGroup | undefined): Promise<boolean> {
    if (group === undefined) return true
    const { local } = this.#ports
    return !(await hasMembers(local, group)) && (await offsetsOf(local, group, false)).length === 0
  }

  /** Uses the latest metadata, because a failover does not wait for a round. */
  #recordOf(topics: Round['topics'], { topic, partition }: CommittedOffset) {
    const known = topics.get(topic)
    const current = known && this.#ports.image().links.topics.get(known.topicId)
    return current?.state === 'linked' ? current.partitions.get(partition) : undefined
  }
}

function byPartition(offsets: readonly CommittedOffset[]): Map<string, CommittedOffset> {
  return new Map(offsets.map((one) => [topicPartitionName(one), one]))
}
