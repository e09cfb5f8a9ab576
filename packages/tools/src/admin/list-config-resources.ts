import { BrokerError, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'

/**
 * Returns the names of all configuration resources of a type. For groups, returns an empty list if the broker does not
 * support the API or denies the request.
 */
export async function listConfigResources(client: KafkaClient, type: number): Promise<string[]> {
  try {
    const { configResources } = await client.toAnyBroker('ListConfigResources', (version) =>
      version === 0 ? {} : { resourceTypes: [type] },
    )
    return configResources
      .filter((one) => one.resourceType === type || one.resourceType === undefined)
      .map(({ resourceName }) => resourceName)
  } catch (error) {
    const isUnavailable =
      error instanceof UnsupportedVersionError ||
      (error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    if (isUnavailable && type === ConfigResourceType.GROUP) return []
    throw error
  }
}
