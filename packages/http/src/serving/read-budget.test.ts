import { createMetrics, systemScheduler } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { ReadBudget } from './read-budget.ts'

const { signal } = new AbortController()
const scheduler: Scheduler = {
  wallMs: () => 0,
  monotonicMs: () => 0,
  soon: (callback) => systemScheduler.soon(callback),
  after: (_delayMs, callback) => systemScheduler.after(1, callback),
}

/** A budget of 100 bytes, of which one reader holds 80. */
function busyBudget(reclaim = (): void => {}) {
  const budget = new ReadBudget(400, { scheduler, metrics: createMetrics() })
  const holder = budget.open(reclaim)
  holder.resize(80)
  return { budget, holder, open: () => budget.open(() => {}) }
}

test('a reader that does not fit is rejected with Retry-After, and holds nothing', async () => {
  const { budget, open } = busyBudget()
  const reader = open()
  reader.resize(10)
  await expect(reader.reserve(30, signal)).rejects.toMatchObject({ status: 429, headers: { 'retry-after': '1' } })
  expect(budget.usedBytes).toBe(80)
})

test('two readers that each hold a part and need more do not deadlock', async () => {
  const { budget, holder, open } = busyBudget()
  const [one, other] = [open(), open()]
  holder.resize(40)
  one.resize(30)
  other.resize(30)
  await Promise.all([one, other].map((reader) => reader.reserve(50, signal).then(() => reader.close())))
  expect(budget.usedBytes).toBe(40)
})

test('a waiting reader reclaims idle memory', async () => {
  const { budget, holder, open } = busyBudget((): void => holder.resize(0))
  await open().reserve(50, signal)
  expect(budget.usedBytes).toBe(50)
})

test('a later reader waits behind an earlier one until that one disconnects', async () => {
  const { open } = busyBudget()
  const gone = new AbortController()
  const waiting = open().reserve(50, gone.signal)
  expect(open().tryResize(1)).toBe(false)
  gone.abort(new Error('gone'))
  await expect(waiting).rejects.toThrow('gone')
  expect(open().tryResize(1)).toBe(true)
})

test('a closed reader cannot leak memory', () => {
  const { budget, holder } = busyBudget()
  holder.close()
  holder.resize(10)
  expect(budget.usedBytes).toBe(0)
})
