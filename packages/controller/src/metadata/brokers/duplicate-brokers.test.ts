import { nodeId } from '@kavka/protocol'
import { DuplicateBrokers } from './duplicate-brokers.ts'

const SESSION_MS = 9_000

function rejectedDuring(...periods: readonly (readonly [fromMs: number, toMs: number])[]): DuplicateBrokers {
  const duplicates = new DuplicateBrokers(SESSION_MS)
  for (const [fromMs, toMs] of periods) for (let ms = fromMs; ms <= toMs; ms += 100) duplicates.rejected(nodeId(2), ms)
  return duplicates
}

test('a process that is rejected for longer than a session is a duplicate until it stops', () => {
  const duplicates = rejectedDuring([0, 10_000])
  expect(duplicates.ids(10_000)).toEqual([2])
  expect(duplicates.ids(14_000)).toEqual([])
})

test('restarts that wait for the previous session are not duplicates', () => {
  expect(rejectedDuring([0, SESSION_MS]).ids(SESSION_MS + 1_000)).toEqual([])
  expect(rejectedDuring([0, 8_000], [20_000, 28_000]).ids(28_000)).toEqual([])
})
