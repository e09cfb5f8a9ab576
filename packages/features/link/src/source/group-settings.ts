/** Reads the settings of share groups. */
import { BrokerError, describeConfigs, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { isClusterDenial } from './permissions.ts'

export type Override = readonly [name: string, value: string | null]

const GROUP_OVERRIDE = 8
const OF_OTHER_GROUP_TYPES = /^(consumer|streams)\./

export async function configuredGroups(source: KafkaClient): Promise<string[]> {
  // Version 0 lists only the subscriptions to client metrics.
  const listed = await attempt(() =>
    source.toAnyBroker('ListConfigResources', (version) =>
      version === 0 ? {} : { resourceTypes: [ConfigResourceType.GROUP] },
    ),
  )
  // A link without quotas does not need DescribeConfigs on the cluster.
  if (!listed.ok && (listed.error instanceof UnsupportedVersionError || isClusterDenial(listed.error))) return []
  if (!listed.ok) throw listed.error
  return listed.value.configResources.flatMap((one) =>
    one.resourceType === ConfigResourceType.GROUP ? one.resourceName : [],
  )
}

/** Returns null if the source denies the request. */
export async function overridesOf(source: KafkaClient, groupId: string): Promise<Override[] | null> {
  const read = await attempt(() => describeConfigs(source, { type: ConfigResourceType.GROUP, name: groupId }))
  if (read.ok)
    return read.value
      .filter(({ name }) => !OF_OTHER_GROUP_TYPES.test(name))
      .map(({ name, value, configSource }) => [name, configSource === GROUP_OVERRIDE ? value : null])
  if (read.error instanceof BrokerError && read.error.code === ErrorCode.GROUP_AUTHORIZATION_FAILED) return null
  throw read.error
}
