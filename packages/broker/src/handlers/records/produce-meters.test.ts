import { createMetrics } from '@kavka/kernel'
import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { AppendResult } from '@kavka/replication'
import { TopicMeters } from '../../meters/topic-meters.ts'
import { countResults } from './produce-meters.ts'

const { NONE, NOT_LEADER_OR_FOLLOWER: FAILED } = ErrorCode

test('each topic counts the records of its successful appends', async () => {
  const metrics = createMetrics()
  const meters = new TopicMeters(metrics)
  const appends = [
    ['orders', 1, NONE],
    ['orders', 2, NONE],
    ['orders', 4, FAILED],
    ['failed', 8, FAILED],
    ['payments', 16, NONE],
    ['orders', 32, NONE],
  ] as const
  for (const [topic] of appends) meters.of(topic)
  countResults(
    meters,
    appends.map(([topic, count], partition) => ({
      topicPartition: { topic, partition },
      topicId: null,
      records: buildBatch(Array.from({ length: count }, () => ({ key: null, value: null, timestamp: 0 }))),
    })),
    appends.map(([, , errorCode]) => ({ errorCode }) as AppendResult),
  )
  const counted = (await metrics.text()).matchAll(/^\w+_messagesin_total(?:\{topic="(\w*)"\})? (\d+)$/gm)
  expect(Object.fromEntries([...counted].map(([, topic = '', count]) => [topic, Number(count)]))).toEqual({
    '': 51,
    orders: 35,
    failed: 0,
    payments: 16,
  })
})
