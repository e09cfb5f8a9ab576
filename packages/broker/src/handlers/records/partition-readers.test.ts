import { ConnectionEnd } from '@kavka/network'
import { PartitionReaders } from './partition-readers.ts'

test('a connection is followed to the end of a partition and back, until it closes', () => {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const readers = new PartitionReaders(clock)
  const context = { connectionEnd: new ConnectionEnd(), clientId: 'app', clientHost: '10.0.0.1' }
  const reported = (records: number, scope: 'brief' | string[] | null = null) => {
    for (const steps = readers.of([['orders', 0, 0, null, scope]], [{ records }]); ;) {
      const step = steps.next()
      if (step.done === true) return new Map(step.value).get('orders-0')
    }
  }
  const fetch = (fetchOffset: number, highWatermark: number) => {
    clock.nowMs += 1_000
    const result = { highWatermark, lastStableOffset: highWatermark, recordsSizeBytes: highWatermark - fetchOffset }
    readers.fetched(context, false, [{ topicPartition: { topic: 'orders', partition: 0 }, fetchOffset }], [result])
    return reported(1)
  }
  expect(fetch(3, 10)).toMatchObject([{ clientId: 'app', offset: 3, isAtEnd: false, repeat: null }])
  expect(fetch(10, 12)).toMatchObject([{ isAtEnd: true, repeat: null }])
  expect(reported(0)).toBeUndefined()
  expect([reported(1, ['app'])?.length, reported(1, ['other']), reported(1, 'brief')]).toEqual([1, [], undefined])
  fetch(5, 12)
  fetch(12, 13)
  expect(fetch(5, 13)).toMatchObject([{ isAtEnd: false, repeat: { offset: 5, count: 2, spanMs: 2_000 } }])
  expect(reported(0)).toHaveLength(1)
  context.connectionEnd.happened()
  expect(fetch(5, 13)).toBeUndefined()
})
