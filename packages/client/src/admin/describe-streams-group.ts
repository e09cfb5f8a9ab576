import type { KafkaClient } from '../cluster/kafka-client.ts'
import { throwFirstError } from '../errors.ts'
import type { AdminOptions } from './admin-options.ts'

export async function describeStreamsGroup(client: KafkaClient, key: string, options: AdminOptions = {}) {
  const request = { groupIds: [key] }
  const { groups } = await client.toCoordinator({ type: 'group', key }, 'StreamsGroupDescribe', request, options)
  throwFirstError(groups)
  return groups[0]!
}
