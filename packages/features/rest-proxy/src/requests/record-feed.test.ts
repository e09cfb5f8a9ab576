import { Consumer } from '@kavka/client'
import { scriptedTopics } from '@kavka/client/testing'
import type { MockBroker } from '@kavka/client/testing'
import { ReadBudget } from '@kavka/http'
import { createMetrics, systemScheduler } from '@kavka/kernel'
import { FETCH_PROPERTIES, RecordFeed } from './record-feed.ts'

const BUDGET_BYTES = 6_000
const partition = { topic: 't', partition: 0 }
const { signal } = new AbortController()
let broker: MockBroker
let consumer: Consumer
let budget: ReadBudget
let feed: RecordFeed

beforeEach(async () => {
  broker = await scriptedTopics()
  consumer = new Consumer({ ...FETCH_PROPERTIES, 'bootstrap.servers': broker.address })
  consumer.assign([partition])
  consumer.seek(partition, 0)
  budget = new ReadBudget(4 * BUDGET_BYTES, { scheduler: systemScheduler, metrics: createMetrics() })
  feed = new RecordFeed(consumer, budget)
})

afterEach(async () => {
  consumer.abort()
  await broker.stop()
})

const offsets = (): number[] => feed.records.map(({ offset }) => offset)

test('an idle feed gives its memory to another reader, and skips no record', async () => {
  await feed.fetch(5_000, Infinity, signal)
  feed.take(1)
  feed.settle()
  const [one, other] = [budget.open(() => {}), budget.open(() => {})]
  await Promise.all([one, other].map((reader) => reader.reserve(BUDGET_BYTES / 2, signal)))
  expect([offsets(), budget.usedBytes]).toEqual([[], BUDGET_BYTES])
  one.close()
  await feed.fetch(5_000, Infinity, signal)
  expect(offsets()).toEqual([1, 2, 3, 4])
})

test('a feed that has to wait for memory holds nothing, and skips no record', async () => {
  const other = budget.open(() => {
    expect([offsets(), consumer.bufferedBytes, budget.usedBytes]).toEqual([[], 0, BUDGET_BYTES])
    other.close()
  })
  other.resize(BUDGET_BYTES)
  await feed.fetch(5_000, Infinity, signal)
  expect(offsets()).toEqual([0, 1, 2, 3])
})
