/** Copies the committed offsets of groups. */
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { LinkGroupStatus, LinkProblem, LinkRecord } from '@kavka/protocol'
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
import { deleteOffsets, offsetsDeletedInSource, undeletableTopics } from './deleted-offsets.ts'
import { Ledger } from './ledger.ts'
import { isBeyondItsEpoch, isLocalCommit, offsetToCommit } from './offset-rule.ts'
import { ShareSettings } from './share-settings.ts'
import { UnusedGroups } from './unused-groups.ts'

export interface SyncedGroup extends LinkGroupStatus {
  /** The topics whose offsets are not completely copied. */
  readonly behind: readonly string[]
}

interface SourceGroup extends ListedGroup {
  readonly offsets: readonly CommittedOffset[]
  readonly hasSourceMembers: boolean
}

interface Copied extends Pick<SyncedGroup, 'behind'> {
  readonly ahead: readonly string[]
  readonly withheld: readonly string[]
  readonly isMoved: boolean
}

interface Round {
  readonly topics: ReadonlyMap<string, LinkedTopic>
  readonly localGroups: ReadonlyMap<string, ListedGroup>
  readonly unused: UnusedGroups
  /** The groups and partitions whose offset from before a reversal has been replaced by a copy. */
  readonly oldOffsets: Ledger<readonly string[]>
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
    const oldOffsets: Round['oldOffsets'] = new Ledger(ports, link, 'old-offset')
    this.#confirmed.beginRound()
    const settings = new ShareSettings(ports, link, source)
    const round = { topics, localGroups, unused, oldOffsets, progress, readMs }
    const copies = new Map<SourceGroup, Copied>()
    const results = await attemptEach(relevant, async (group) => {
      const copied = await this.#copy(group, round)
      copies.set(group, copied)
      if (isShareGroup(group)) await settings.copyListed(group.groupId, copied.isMoved)
    })
    for (const { group, offsets } of deleted) {
      const confirmed = offsets.filter(
        (one) => this.#recordOf(topics, one) !== undefined && progress.isConfirmedSince(one, readMs),
      )
      await deleteOffsets(ports, link, group, confirmed)
      await unused.release(group, confirmed)
    }
    const handled = new Set([...relevant, ...groups.filter((one) => !isShareGroup(one))].map(({ groupId }) => groupId))
    if (link.groupPattern !== '')
      problems.push(...(await settings.copyPrepared(handled, (id) => this.#isUnstarted(localGroups.get(id)))))
    this.differentSettings = settings.differences
    for (const [{ groupId: name }, result] of results)
      if (!result.ok)
        problems.push({ subject: 'groups', name, message: `Failed to copy the group: ${result.error.message}` })
    this.groups = results.map(([group, result]) => this.#statusOf(group, copies.get(group), !result.ok, round))
    this.#previous = new Map([
      ...[...this.#previous].filter(([id]) => problems.some(({ name }) => name === id)),
      ...relevant.map((one) => [one.groupId, one] as const),
    ])
    this.readMs = readMs
    return problems
  }

  #statusOf(
    { groupId, offsets, hasSourceMembers }: SourceGroup,
    copied: Copied | undefined,
    hasFailed: boolean,
    { topics, progress, readMs }: Round,
  ): SyncedGroup {
    const names = [...new Set(offsets.map(({ topic }) => topic))].toSorted()
    const linked = names.filter((name) => topics.has(name))
    const { ahead = [], withheld = [], isMoved = false } = copied ?? {}
    const behind = hasFailed ? linked : copied!.behind
    const isBeyondTheLog = (one: CommittedOffset): boolean =>
      progress.isConfirmedSince(one, readMs) && one.offset > (progress.of(one)!.sourceEndOffset ?? Infinity)
    const truncated = offsets.filter(
      (one) => isBeyondTheLog(one) || isBeyondItsEpoch(one, this.#recordOf(topics, one)?.sourceEpochs ?? []),
    )
    const needsReview = ahead.length > 0 || truncated.length > 0 || this.differentSettings.has(groupId)
    const copiedState = hasSourceMembers ? 'active' : needsReview ? 'review' : 'ready'
    return {
      groupId,
      state: isMoved ? 'moved' : hasFailed || behind.length > 0 ? 'behind' : copiedState,
      hasSourceMembers,
      behind,
      aheadTopics: ahead,
      truncatedPartitions: truncated.map(({ topic, partition }) => ({ topic, partition })),
      withheldTopics: withheld,
      topics: linked,
      unlinkedTopics: names.filter((name) => !topics.has(name)),
    }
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

  async #copy(
    group: SourceGroup,
    { topics, localGroups, unused, oldOffsets, progress, readMs }: Round,
  ): Promise<Copied> {
    const client = this.#ports.local
    const own = localGroups.get(group.groupId)
    if (own !== undefined && (await hasMembers(client, own))) {
      const current = byPartition(await offsetsOf(client, group, false))
      const later = group.offsets.filter(
        (one) =>
          this.#recordOf(topics, one) !== undefined &&
          one.offset > (current.get(topicPartitionName(one))?.offset ?? -1),
      )
      return { behind: [], ahead: [], withheld: [...new Set(later.map(({ topic }) => topic))], isMoved: true }
    }
    const locals = byPartition((await offsetsOf(client, group, true)).filter(({ isAssumed }) => isAssumed !== true))
    if (isShareGroup(group)) await unused.claim(group, group.offsets)
    const isUnused = own === undefined || (await unused.check(own))
    // No leader epoch marks the copied offsets of a share group, so they all count as copies until it has run here.
    const isCopiedShare = isShareGroup(group) && isUnused
    const previous = byPartition(this.#previous.get(group.groupId)?.offsets ?? group.offsets)
    const behind = new Set<string>()
    const linked = [...locals.values()].filter((one) => this.#recordOf(topics, one) !== undefined)
    const ahead = new Set(isShareGroup(group) ? undeletableTopics(linked, group.offsets) : [])
    const withheld = new Set<string>()
    const old: string[][] = []
    let isMoved = group.offsets.length === 0 && locals.size > 0
    const commits = group.offsets.flatMap((read) => {
      const record = this.#recordOf(topics, read)
      if (record === undefined) return []
      const name = topicPartitionName(read)
      const source = this.#confirmed.latest(group.groupId, record, { source: read, readMs }, progress)
      const copied = progress.of(read)
      if (source !== read || copied?.topicId !== record.topicId) behind.add(read.topic)
      // An older offset could move a group past the one that it has been reset to.
      if (source === null || source.offset > read.offset || copied?.topicId !== record.topicId) return []
      const hasAdvanced = isCopiedShare || previous.get(name)?.offset !== source.offset
      const isReset = isCopiedShare && own !== undefined && source.offset < (locals.get(name)?.offset ?? 0)
      const key = [group.groupId, name]
      const mayBeOld = record.formerEpoch >= 0 && !oldOffsets.has(key)
      if (mayBeOld) old.push(key)
      const facts = {
        source,
        local: isReset ? undefined : locals.get(name),
        endOffset: Math.max(copied.endOffset, gapEndOf(record, copied.endOffset)),
        copyEpoch: copyEpochOf(record),
        // A group that has run since the reversal can commit old epochs too, so it only moves forward.
        mayBeOld: mayBeOld && (isUnused || source.offset >= (locals.get(name)?.offset ?? 0)),
        hasAdvanced,
      }
      const commit = offsetToCommit(facts)
      if (commit === null && isLocalCommit(facts) && (!isCopiedShare || facts.local!.offset > source.offset))
        isMoved = true
      else if (source.offset > copied.endOffset && copied.lagRecords !== 0) behind.add(source.topic)
      if (commit === null && facts.local!.offset > source.offset) ahead.add(source.topic)
      if (commit === null && facts.local!.offset < Math.min(source.offset, facts.endOffset)) withheld.add(source.topic)
      return commit ?? []
    })
    await writeOffsets(client, group, commits)
    await oldOffsets.add(old)
    return { behind: [...behind], ahead: [...ahead], withheld: [...withheld], isMoved }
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
