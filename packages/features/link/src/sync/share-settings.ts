/** Copies the settings of a share group, which decide on its isolation level and its dead-letter queue. */
import { alterConfigs, ClientError } from '@kavka/client'
import type { ListedGroup } from '@kavka/client'
import { readOnlyReason, resourceKey, storedStop } from '@kavka/controller'
import type { LedgerValues } from '@kavka/controller'
import { ConfigResourceType } from '@kavka/protocol'
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { changeLink, partitionsOf, topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { groupsOf, isShareGroup, offsetsOf } from '../source/group-offsets.ts'
import { configuredGroups, overridesOf } from '../source/group-settings.ts'
import type { Override } from '../source/group-settings.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { awaitProgress, CONFIRMATION_MS } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { FollowedGroups } from './followed-groups.ts'
import { Ledger } from './ledger.ts'
import { lostTopics } from './lost-topics.ts'

/** The last value that the link has seen in the source. */
type Setting = LedgerValues['setting']

/** Use one instance for one round. */
export class ShareSettings {
  /** By group: the names of the settings that have another value in the source. */
  readonly differences = new Map<string, string[]>()
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #source: Source
  readonly #isSelected: (groupId: string) => boolean
  readonly #ledger: Ledger<'setting'>
  readonly #known: ReadonlyMap<string, readonly Setting[]>
  readonly #followed: FollowedGroups
  #isDoubted = false
  #localGroups: Promise<readonly ListedGroup[]> | null = null

  constructor(ports: LinkPorts, link: LinkRecord, source: Source) {
    const scope = scopeOf(link)
    this.#ports = ports
    this.#link = link
    this.#source = source
    this.#isSelected = (groupId) => scope.group(groupId)
    this.#ledger = new Ledger(ports, link, 'setting')
    this.#followed = new FollowedGroups(ports, link, source.client)
    this.#known = Map.groupBy(this.#ledger.entries, ({ groupId }) => groupId)
  }

  /** For a group that the source lists as a share group. One that has moved is only compared. */
  async copyListed(groupId: string, isMoved: boolean): Promise<void> {
    if (!(await this.#copy(groupId, !isMoved)) && !isMoved)
      throw new ClientError("the link's principal lacks DescribeConfigs on the share group in the source")
  }

  /**
   * Users configure a share group before its first member joins, and no broker lists it as a group until then. The
   * source may deny these requests, because an ID can belong to another type of group.
   */
  async copyPrepared(
    skipped: ReadonlySet<string>,
    isFollowed: (groupId: string) => Promise<boolean>,
  ): Promise<LinkProblem[]> {
    const groupIds = await attempt(() => configuredGroups(this.#source.client))
    if (!groupIds.ok)
      return [
        {
          subject: 'groups',
          name: null,
          message: `Failed to list the groups with settings: ${groupIds.error.message}`,
        },
      ]
    // The source may have deleted all settings of a group before the reversal, or may never have got them.
    const own = this.#link.isReversed ? await configuredGroups(this.#ports.local) : []
    const results = await attemptEach(
      [...new Set([...groupIds.value, ...own, ...this.#known.keys(), ...this.#followed.ids])].filter(
        (id) => this.#isSelected(id) && !skipped.has(id),
      ),
      async (id) => this.#copy(id, await isFollowed(id)),
    )
    return results.flatMap(([name, result]): LinkProblem[] =>
      result.ok ? [] : [{ subject: 'groups', name, message: `Failed to copy the settings: ${result.error.message}` }],
    )
  }

  /**
   * For a reversal: the source has copied the local settings of the groups that it knows, so they will follow it.
   * `replaced` names the values that the source lacks.
   */
  async planAdoption(reversed: ReadonlySet<string>): Promise<{ replaced: string[]; adopt(): Promise<void> }> {
    const { client } = this.#source
    const listed = (await groupsOf(client)).filter(isShareGroup).map(({ groupId }) => groupId)
    const settings: Setting[] = []
    const replaced: string[] = []
    for (const id of new Set([...listed, ...(await configuredGroups(client))])) {
      const own = this.#ownOf(id)
      if (!this.#isSelected(id) || this.#known.has(id) || own.size === 0) continue
      if (await this.#readsOtherTopic(id, reversed)) continue
      settings.push(...Array.from(own, ([name, value]): Setting => ({ groupId: id, name, value })))
      const delay = (await this.#followed.isLooping(id)) ? ', once the source stops copying it from this cluster' : ''
      for (const [name, value] of (await overridesOf(client, id)) ?? [])
        if (own.has(name) && own.get(name) !== value) replaced.push(`${id} (${name}=${own.get(name)}${delay})`)
    }
    return { replaced, adopt: () => this.#ledger.add(settings) }
  }

  /** A setting that a user has changed in this cluster stays. Returns false if the source denies the request. */
  async #copy(groupId: string, mayFollow: boolean): Promise<boolean> {
    const isLooping = await this.#followed.isLooping(groupId)
    const theirs = await overridesOf(this.#source.client, groupId)
    if (theirs === null) return false
    const known = this.#known.get(groupId) ?? []
    const hasSettings = known.length > 0 || theirs.some(([, value]) => value !== null)
    // A group that reads only copies keeps its claim, because its values here can be outdated ones of the source.
    if (this.#followed.has(groupId) && (!hasSettings || (!mayFollow && (await this.#readsOtherTopic(groupId)))))
      await this.#followed.release(groupId)
    const isFollowed = mayFollow && hasSettings && !isLooping && (await this.#followed.claim(groupId))
    const before = new Map(known.map(({ name, value }) => [name, value]))
    const own = this.#ownOf(groupId)
    const differing = theirs.filter(([name, value]) => (own.get(name) ?? null) !== value)
    const following = differing.filter(([name]) => isFollowed && own.get(name) === before.get(name))
    const existing = following.filter(([name]) => own.has(name))
    const needed = existing.length > 0 && (await this.#readsOtherTopic(groupId)) ? existing : []
    const due = following.filter((one) => !needed.includes(one))
    const replacing = due.filter(([name]) => own.has(name))
    const withheld = replacing.length === 0 || (await this.#hasSameHistory()) ? [] : replacing
    const applied = due.filter((one) => !withheld.includes(one))
    const kept = differing.filter((one) => !due.includes(one)).map(([name]) => name)
    if (kept.length > 0) this.differences.set(groupId, kept)
    if (!isFollowed) return true
    if (applied.length > 0) await this.#apply(groupId, applied)
    const changed = theirs
      .filter((one) => !withheld.includes(one) && !needed.includes(one))
      .filter(([name, value]) => (before.get(name) ?? null) !== value)
    await this.#ledger.remove(known.filter(({ name }) => changed.some(([other]) => other === name)))
    await this.#ledger.add(
      changed.flatMap(([name, value]): Setting[] => (value === null ? [] : [{ groupId, name, value }])),
    )
    if (withheld.length === 0) return true
    const changes = withheld.map(([name, value]) => (value === null ? `deleted ${name}` : `set ${name}=${value}`))
    throw new ClientError(
      `the source has ${changes.join(' and ')}. The link applies this only while it copies all its partitions, because the source may have lost its data. If the change is intended, make it here too`,
    )
  }

  /** The source decides only how groups read its read-only copies, which the topics in `reversed` become. */
  async #readsOtherTopic(groupId: string, reversed: ReadonlySet<string> = new Set()): Promise<boolean> {
    const { local, image } = this.#ports
    const group = (await (this.#localGroups ??= groupsOf(local))).find((one) => one.groupId === groupId)
    const offsets = group === undefined ? [] : await offsetsOf(local, group, false)
    return offsets.some(({ topic }) => {
      const id = image().topics.byName.get(topic)?.id
      if (id === undefined || reversed.has(topic)) return false
      const { links } = image()
      return readOnlyReason(links, id) === null || links.topics.get(id)!.sourceClusterId !== this.#link.sourceClusterId
    })
  }

  /** A source that has lost its data or was restored has lost settings too. Only later fetches rule that out. */
  async #hasSameHistory(): Promise<boolean> {
    const [ports, link] = [this.#ports, this.#link]
    const readMs = ports.scheduler.monotonicMs()
    const partitions = topicsOf(ports.image(), link)
      .filter(({ state }) => state === 'linked')
      .flatMap(partitionsOf)
    if (this.#isDoubted || partitions.length === 0 || partitions.some((one) => storedStop(one) !== null)) return false
    const isConfirmed = (progress: ClusterProgress): boolean =>
      partitions.every((one) => progress.isConfirmedSince(one, readMs))
    const progress = await awaitProgress(ports, { linkId: link.linkId, timeoutMs: CONFIRMATION_MS }, isConfirmed)
    if (!isConfirmed(progress) || !(await lostTopics(ports, link, this.#source)).isIntact) this.#isDoubted = true
    return !this.#isDoubted
  }

  async #apply(groupId: string, changes: readonly Override[]): Promise<void> {
    const { local, logger } = this.#ports
    const link = this.#link.name
    const before = Object.fromEntries(this.#ownOf(groupId))
    // The request has no field for the runner's term.
    await changeLink(this.#ports, this.#link.linkId, { kind: 'barrier' })
    await alterConfigs(local, { type: ConfigResourceType.GROUP, name: groupId }, changes)
    logger.info(
      { link, group: groupId, before, changes: Object.fromEntries(changes) },
      `Cluster link ${link} changed the settings of share group ${groupId} to those of its source`,
    )
  }

  #ownOf(groupId: string): ReadonlyMap<string, string> {
    return this.#ports.image().configs.get(resourceKey(ConfigResourceType.GROUP, groupId)) ?? new Map()
  }
}
