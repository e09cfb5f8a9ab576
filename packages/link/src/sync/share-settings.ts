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
import { Ledger } from './ledger.ts'

/** The last value that the link has seen in the source. */
type Setting = readonly [groupId: string, name: string, value: string]
type Override = readonly [name: string, value: string | null]

const GROUP_OVERRIDE = 8
const OF_OTHER_GROUP_TYPES = /^(consumer|streams)\./

/** Users configure a share group before its first member joins, and no broker lists it as a group until then. */
export async function copyPreparedSettings(
  ports: LinkPorts,
  link: LinkRecord,
  source: KafkaClient,
  isSelected: (groupId: string) => boolean,
): Promise<LinkProblem[]> {
  const groupIds = await attempt(() => configuredGroups(source))
  if (!groupIds.ok && groupIds.error instanceof UnsupportedVersionError) return []
  if (!groupIds.ok)
    return [
      { subject: 'groups', name: null, message: `Failed to list the groups with settings: ${groupIds.error.message}` },
    ]
  const ledger = new Ledger<Setting>(ports, link, 'group-setting')
  const known = groupBy(ledger.entries, ([groupId]) => groupId)
  const selected = [...new Set([...groupIds.value, ...known.keys()])].filter(isSelected)
  const results = await attemptEach(selected, (id) => copyChanges(ports, source, ledger, id, known.get(id) ?? []))
  return results.flatMap(([name, result]): LinkProblem[] =>
    result.ok ? [] : [{ subject: 'groups', name, message: `Failed to copy the settings: ${result.error.message}` }],
  )
}

async function configuredGroups(source: KafkaClient): Promise<string[]> {
  // Version 0 lists only the subscriptions to client metrics.
  const { errorCode, configResources } = await source.toAnyBroker('ListConfigResources', (version) =>
    version === 0 ? {} : { resourceTypes: [ConfigResourceType.GROUP] },
  )
  // A link without quotas does not need DescribeConfigs on the cluster.
  if (errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) throwUnlessNone(errorCode)
  return configResources.flatMap((one) => (one.resourceType === ConfigResourceType.GROUP ? one.resourceName : []))
}

/** A setting that a user has changed in this cluster stays. */
async function copyChanges(
  ports: LinkPorts,
  source: KafkaClient,
  ledger: Ledger<Setting>,
  groupId: string,
  known: readonly Setting[],
): Promise<void> {
  // The link needs this permission only for share groups, and this ID may belong to another type.
  const theirs = await overridesOf(source, groupId)
  if (theirs === null) return
  const before = new Map(known.map(([, name, value]) => [name, value]))
  const changed = theirs.filter(([name, value]) => (before.get(name) ?? null) !== value)
  const own = ports.image().configs.get(resourceKey(ConfigResourceType.GROUP, groupId))
  await apply(
    ports,
    groupId,
    changed.filter(([name]) => own?.get(name) === before.get(name)),
  )
  await ledger.remove(known.filter(([, name]) => changed.some(([other]) => other === name)))
  await ledger.add(changed.flatMap(([name, value]): Setting[] => (value === null ? [] : [[groupId, name, value]])))
}

export async function copyShareSettings(ports: LinkPorts, source: KafkaClient, groupId: string): Promise<void> {
  const theirs = await overridesOf(source, groupId)
  if (theirs === null)
    throw new ClientError("the link's principal lacks DescribeConfigs on the share group in the source")
  await apply(ports, groupId, theirs)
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

async function apply({ image, local }: LinkPorts, groupId: string, overrides: readonly Override[]): Promise<void> {
  const own = image().configs.get(resourceKey(ConfigResourceType.GROUP, groupId))
  const changes = overrides.filter(([name, value]) => (own?.get(name) ?? null) !== value)
  if (changes.length > 0) await alterConfigs(local, { type: ConfigResourceType.GROUP, name: groupId }, changes)
}
