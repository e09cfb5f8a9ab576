/** Copies the settings of a share group, which decide on its isolation level and its dead-letter queue. */
import { alterConfigs, BrokerError, ClientError, describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { resourceKey } from '@kavka/controller'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'

const GROUP_OVERRIDE = 8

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
    .map(({ name, value, configSource }) => [name, configSource === GROUP_OVERRIDE ? value : null] as const)
    .filter(([name, value]) => (own?.get(name) ?? null) !== value)
  if (changes.length > 0) await alterConfigs(local, resource, changes)
}
