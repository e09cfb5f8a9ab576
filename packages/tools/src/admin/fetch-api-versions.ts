import type { KafkaClient } from '@kavka/client'
import type { ApiVersionsResponse } from '@kavka/protocol'
import { KAFKA_VERSION } from '../tool.ts'

/** Returns the API versions and features of a broker, or of any broker if `nodeId` is omitted. */
export function fetchApiVersions(
  client: KafkaClient,
  nodeId?: number,
  options: { readonly retriesMax?: number } = {},
): Promise<ApiVersionsResponse> {
  const body = { clientSoftwareName: 'kavka-tools', clientSoftwareVersion: KAFKA_VERSION }
  return nodeId === undefined
    ? client.toAnyBroker('ApiVersions', body, options)
    : client.toBroker(nodeId, 'ApiVersions', body, options)
}
