import type { KafkaClient, TopicView } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { existingTopics } from './existing-topics.ts'

function clientWithOrders(): KafkaClient {
  const view = (name: string) => (name === 'orders' ? ({ name, partitions: [] } as unknown as TopicView) : null)
  return {
    refresh: async () => ({ topics: [{ name: 'orders', errorCode: ErrorCode.NONE }] }),
    cluster: { topic: view },
  } as unknown as KafkaClient
}

test('rejects an unknown topic and suggests similar names', async () => {
  await expect(existingTopics(clientWithOrders(), ['order'])).rejects.toThrow(
    'Topic order does not exist. Did you mean orders?',
  )
})

test('reports an unauthorized topic as denied, not as missing', async () => {
  const refresh = async () => ({ topics: [{ name: 'orders', errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }] })
  const client = { refresh, cluster: { topic: () => null } } as unknown as KafkaClient
  await expect(existingTopics(client, ['orders'])).rejects.toThrow('Not authorized to describe topic orders')
})

test('removes duplicate topic names', async () => {
  expect(await existingTopics(clientWithOrders(), ['orders', 'orders'])).toHaveLength(1)
})
