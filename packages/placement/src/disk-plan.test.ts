import { planned } from './broker-plan.ts'
import { planDiskMoves } from './disk-plan.ts'
import type { PlanDisk } from './disk-plan.ts'

const GIB = 2 ** 30

function disk(path: string, sizes: readonly number[], fields: Partial<PlanDisk> = {}): PlanDisk {
  const replicas = sizes.map((size, partition) => ({ topic: path, partition, bytes: size * GIB }))
  return { path, role: 'target', disk: path, space: null, replicas, ...fields }
}

function summaryOf(disks: readonly PlanDisk[], scope: 'required' | 'balance'): string[] {
  const { moves, unplaced } = planned(planDiskMoves(disks, scope))
  return [
    ...moves.map(({ bytes, from, to }) => `${bytes / GIB} ${from}→${to}`),
    ...unplaced.map(({ bytes }) => `${bytes / GIB} stays`),
  ]
}

test('an evicted directory is emptied into the emptiest others', () => {
  const disks = [
    disk('a', [1, 5, 3], { role: 'evicted' }),
    disk('b', [4]),
    disk('c', []),
    disk('d', [], { role: 'frozen' }),
  ]
  expect(summaryOf(disks, 'required')).toEqual(['5 a→c', '3 a→b', '1 a→c'])
})

test('a replica that fits nowhere is reported', () => {
  const disks = [
    disk('a', [1, 5], { role: 'evicted' }),
    disk('b', [], { space: { totalBytes: 5 * GIB, freeBytes: 5 * GIB } }),
  ]
  expect(summaryOf(disks, 'required')).toEqual(['1 a→b', '5 stays'])
})

test('a new directory is filled with few moves, and only on request', () => {
  const disks = [disk('a', [1, 1, 2, 4]), disk('b', [])]
  expect([summaryOf(disks, 'balance'), summaryOf(disks, 'required')]).toEqual([['4 a→b'], []])
})

test('a move that would only reverse the gap is not planned', () => {
  expect(summaryOf([disk('a', [10]), disk('b', [])], 'balance')).toEqual([])
})
