import type { KafkaClient } from '../cluster/kafka-client.ts'
import { UnsupportedVersionError } from '../errors.ts'
import type { AdminOptions } from './admin-options.ts'

const ENDPOINT_TYPES = { broker: 1, controller: 2 } as const

/** Returns the registered brokers or controllers. Older clusters do not report fenced brokers. */
export async function describeCluster(
  client: KafkaClient,
  options: AdminOptions & { readonly endpoints?: 'broker' | 'controller'; readonly includeFencedBrokers: boolean },
) {
  const { endpoints = 'broker', includeFencedBrokers, ...call } = options
  const request = (version: number) => ({
    ...(version >= 1 ? { endpointType: ENDPOINT_TYPES[endpoints] } : {}),
    ...(version >= 2 ? { includeFencedBrokers } : {}),
  })
  return (await client.toAnyBroker('DescribeCluster', request, call)).brokers
}

/** Returns the registered brokers that are fenced, with or without replicas. */
export async function fencedBrokers(client: KafkaClient): Promise<readonly number[]> {
  try {
    const brokers = await describeCluster(client, { includeFencedBrokers: true })
    return brokers.filter(({ isFenced }) => isFenced).map(({ brokerId }) => brokerId)
  } catch (error) {
    if (error instanceof UnsupportedVersionError) return []
    throw error
  }
}
