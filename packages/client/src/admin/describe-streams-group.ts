import type { KafkaClient } from '../cluster/kafka-client.ts'
import { throwFirstError } from '../errors.ts'
import type { AdminOptions } from './admin-options.ts'

export async function describeStreamsGroup(
  client: KafkaClient,
  key: string,
  {
    includeTopologyDescription = false,
    ...options
  }: AdminOptions & { readonly includeTopologyDescription?: boolean } = {},
) {
  const request = (version: number) => ({ groupIds: [key], ...(version >= 1 ? { includeTopologyDescription } : {}) })
  const { groups } = await client.toCoordinator({ type: 'group', key }, 'StreamsGroupDescribe', request, options)
  throwFirstError(groups)
  return groups[0]!
}
