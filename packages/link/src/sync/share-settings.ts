/** Copies the settings of a share group, which decide on its isolation level and its dead-letter queue. */
import {
  alterConfigs,
  BrokerError,
  ClientError,
  describeConfigs,
  groupBy,
  throwUnlessNone,
  UnsupportedVersionError,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { resourceKey } from '@kavka/controller'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { LinkProblem, LinkRecord } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { groupsOf, isShareGroup } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import { Ledger } from './ledger.ts'

/** The last value that the link has seen in the source. */
type Setting = readonly [groupId: string, name: string, value: string]
type Override = readonly [name: string, value: string | null]

const GROUP_OVERRIDE = 8
const OF_OTHER_GROUP_TYPES = /^(consumer|streams)\./

/** Use one instance for one round. */
export class ShareSettings {
  /** By group: the names of the settings that have another value in the source. */
  readonly differences = new Map<string, string[]>()
  readonly #ports: LinkPorts
  readonly #source: KafkaClient
  readonly #isSelected: (groupId: string) => boolean
  readonly #ledger: Ledger<Setting>
  readonly #known: ReadonlyMap<string, readonly Setting[]>

  constructor(ports: LinkPorts, link: LinkRecord, source: KafkaClient) {
    const scope = scopeOf(link)
    this.#ports = ports
    this.#source = source
    this.#isSelected = (groupId) => scope.group(groupId)
    this.#ledger = new Ledger(ports, link, 'group-setting')
    this.#known = groupBy(this.#ledger.entries, ([groupId]) => groupId)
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
    const groupIds = await attempt(() => configuredGroups(this.#source))
    if (!groupIds.ok)
      return [
        {
          subject: 'groups',
          name: null,
          message: `Failed to list the groups with settings: ${groupIds.error.message}`,
        },
      ]
    const results = await attemptEach(
      [...new Set([...groupIds.value, ...this.#known.keys()])].filter((id) => this.#isSelected(id) && !skipped.has(id)),
      async (id) => this.#copy(id, await isFollowed(id)),
    )
    return results.flatMap(([name, result]): LinkProblem[] =>
      result.ok ? [] : [{ subject: 'groups', name, message: `Failed to copy the settings: ${result.error.message}` }],
    )
  }

  /** For a reversal: the source has copied the local settings of the groups that it knows, so they follow it now. */
  async adopt(): Promise<void> {
    const listed = (await groupsOf(this.#source)).filter(isShareGroup).map(({ groupId }) => groupId)
    await this.#ledger.add(
      [...new Set([...listed, ...(await configuredGroups(this.#source))])]
        .filter((id) => this.#isSelected(id) && !this.#known.has(id))
        .flatMap((id) => Array.from(this.#ownOf(id), ([name, value]): Setting => [id, name, value])),
    )
  }

  /** A setting that a user has changed in this cluster stays. Returns false if the source denies the request. */
  async #copy(groupId: string, isFollowed: boolean): Promise<boolean> {
    const theirs = await overridesOf(this.#source, groupId)
    if (theirs === null) return false
    const known = this.#known.get(groupId) ?? []
    const before = new Map(known.map(([, name, value]) => [name, value]))
    const own = this.#ownOf(groupId)
    const differing = theirs.filter(([name, value]) => (own.get(name) ?? null) !== value)
    const applied = differing.filter(([name]) => isFollowed && own.get(name) === before.get(name))
    const kept = differing.filter((one) => !applied.includes(one)).map(([name]) => name)
    if (kept.length > 0) this.differences.set(groupId, kept)
    if (!isFollowed) return true
    if (applied.length > 0)
      await alterConfigs(this.#ports.local, { type: ConfigResourceType.GROUP, name: groupId }, applied)
    const changed = theirs.filter(([name, value]) => (before.get(name) ?? null) !== value)
    await this.#ledger.remove(known.filter(([, name]) => changed.some(([other]) => other === name)))
    await this.#ledger.add(
      changed.flatMap(([name, value]): Setting[] => (value === null ? [] : [[groupId, name, value]])),
    )
    return true
  }

  #ownOf(groupId: string): ReadonlyMap<string, string> {
    return this.#ports.image().configs.get(resourceKey(ConfigResourceType.GROUP, groupId)) ?? new Map()
  }
}

async function configuredGroups(source: KafkaClient): Promise<string[]> {
  // Version 0 lists only the subscriptions to client metrics.
  const listed = await attempt(() =>
    source.toAnyBroker('ListConfigResources', (version) =>
      version === 0 ? {} : { resourceTypes: [ConfigResourceType.GROUP] },
    ),
  )
  if (!listed.ok && listed.error instanceof UnsupportedVersionError) return []
  if (!listed.ok) throw listed.error
  const { errorCode, configResources } = listed.value
  // A link without quotas does not need DescribeConfigs on the cluster.
  if (errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) throwUnlessNone(errorCode)
  return configResources.flatMap((one) => (one.resourceType === ConfigResourceType.GROUP ? one.resourceName : []))
}

/** Returns null if the source denies the request. */
async function overridesOf(source: KafkaClient, groupId: string): Promise<Override[] | null> {
  const read = await attempt(() => describeConfigs(source, { type: ConfigResourceType.GROUP, name: groupId }))
  if (read.ok)
    return read.value
      .filter(({ name }) => !OF_OTHER_GROUP_TYPES.test(name))
      .map(({ name, value, configSource }) => [name, configSource === GROUP_OVERRIDE ? value : null])
  if (read.error instanceof BrokerError && read.error.code === ErrorCode.GROUP_AUTHORIZATION_FAILED) return null
  throw read.error
}
