/** Copies the settings of a share group, which decide on its isolation level and its dead-letter queue. */
import {
  alterConfigs,
  BrokerError,
  ClientError,
  describeConfigs,
  throwUnlessNone,
  UnsupportedVersionError,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { resourceKey } from '@kavka/controller'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { LinkProblem } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'

const GROUP_OVERRIDE = 8
const OF_OTHER_GROUP_TYPES = /^(consumer|streams)\./

/** Users configure a share group before its first member joins, and no broker lists it as a group until then. */
export async function copyPreparedSettings(
  ports: LinkPorts,
  source: KafkaClient,
  isSelected: (groupId: string) => boolean,
): Promise<LinkProblem[]> {
  const groupIds = await attempt(() => configuredGroups(source))
  if (!groupIds.ok && groupIds.error instanceof UnsupportedVersionError) return []
  if (!groupIds.ok)
    return [
      { subject: 'groups', name: null, message: `Failed to list the groups with settings: ${groupIds.error.message}` },
    ]
  const results = await attemptEach(groupIds.value.filter(isSelected), (id) => copyShareSettings(ports, source, id))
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

export async function copyShareSettings(
  { image, local }: LinkPorts,
  source: KafkaClient,
  groupId: string,
): Promise<void> {
  const resource = { type: ConfigResourceType.GROUP, name: groupId }
  const entries = await describeConfigs(source, resource).catch((error: unknown) => {
    const isDenied = error instanceof BrokerError && error.code === ErrorCode.GROUP_AUTHORIZATION_FAILED
    throw isDenied
      ? new ClientError("the link's principal lacks DescribeConfigs on the share group in the source")
      : error
  })
  const own = image().configs.get(resourceKey(resource.type, groupId))
  const changes = entries
    .filter(({ name }) => !OF_OTHER_GROUP_TYPES.test(name))
    .map(({ name, value, configSource }) => [name, configSource === GROUP_OVERRIDE ? value : null] as const)
    .filter(([name, value]) => (own?.get(name) ?? null) !== value)
  if (changes.length > 0) await alterConfigs(local, resource, changes)
}
