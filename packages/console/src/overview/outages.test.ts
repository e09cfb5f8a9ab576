import { Outages } from './outages.ts'
import type { Blocked, OutageCause } from './outages.ts'

const blocked = (topic: string, count: number, cause: OutageCause, sinceMs = 0): Blocked[] =>
  Array.from({ length: count }, (_, partition) => ({ topic, partition, cause, sinceMs }))
const OTHER = { kind: 'other', nodeId: null } as const
const rowsOf = ({ all }: Outages) =>
  all.map(({ startMs, endMs, cause, topics }) => [startMs, endMs, cause.kind, Object.fromEntries(topics)])

test('partitions that fail over are not charged with the outage of one that stays offline', () => {
  const outages = new Outages()
  const failed = { kind: 'failed', nodeId: 3 } as const
  outages.block([...blocked('orders', 12, failed), ...blocked('scratch', 1, failed)])
  outages.update([...blocked('orders', 2, OTHER, 100), ...blocked('scratch', 1, OTHER, 100)], 100)
  outages.update(blocked('scratch', 1, OTHER, 200), 200)
  outages.update([...blocked('scratch', 1, OTHER, 9_000), ...blocked('later', 1, OTHER, 9_000)], 9_000)
  outages.update(blocked('later', 1, OTHER, 60_000), 60_000)
  expect(rowsOf(outages)).toEqual([
    [0, 200, 'failed', { orders: 12 }],
    [0, 60_000, 'failed', { scratch: 1 }],
    [9_000, null, 'other', { later: 1 }],
  ])
})

test('a node that finds itself cut off stops blaming the brokers that it lost first', () => {
  const outages = new Outages()
  outages.block(blocked('a', 2, { kind: 'unreachable', nodeId: 2 }))
  outages.block(blocked('b', 1, { kind: 'unreachable', nodeId: 3 }, 250))
  outages.reattribute(({ kind }) => kind === 'unreachable', { kind: 'cut-off', nodeId: null })
  outages.update([], 5_000)
  expect(rowsOf(outages)).toEqual([[0, 5_000, 'cut-off', { a: 2, b: 1 }]])
})

test('an unreachable broker that is then fenced keeps its outage, although the new cause names it too', () => {
  const outages = new Outages()
  outages.block(blocked('orders', 3, { kind: 'unreachable', nodeId: 3 }))
  outages.reattribute(({ nodeId }) => nodeId === 3, { kind: 'failed', nodeId: 3 })
  expect(outages.all).toMatchObject([{ cause: { kind: 'failed', nodeId: 3 }, topics: new Map([['orders', 3]]) }])
})
