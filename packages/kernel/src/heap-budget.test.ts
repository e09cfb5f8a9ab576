import { HeapBudget } from './heap-budget.ts'
import type { StoredKind } from './heap-budget.ts'

const MIB = 2 ** 20

function budgetOf(heapMib: number, usedMib: Partial<Record<StoredKind, number>>) {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const budget = new HeapBudget(heapMib * MIB, clock)
  for (const kind of ['groups', 'metadata', 'schemas'] as const) budget.track(kind, () => (usedMib[kind] ?? 0) * MIB)
  return { clock, limitMib: (kind: StoredKind, headroom?: number) => budget.limitOf(kind)(headroom) / MIB }
}

test.each([
  [4_000, {}, 'groups', 2_976],
  [40, {}, 'groups', 10],
  [40, {}, 'metadata', 20],
  [256, { groups: 168, metadata: 6, schemas: 2 }, 'groups', 168],
  [256, { groups: 40 }, 'metadata', 128],
  [256, { metadata: 128 }, 'schemas', 32],
  [256, { metadata: 128, schemas: 32 }, 'groups', 16],
  [256, { groups: 100, schemas: 30 }, 'metadata', 46],
  [256, { groups: 100, metadata: 60 }, 'schemas', 16],
  [256, { groups: 196 }, 'metadata', 8],
  [Infinity, { metadata: 128 }, 'groups', Infinity],
] as const)('with a heap of %d MiB and a usage of %j, %s may use %d MiB', (heapMib, usedMib, kind, expected) => {
  expect(budgetOf(heapMib, usedMib).limitMib(kind)).toBe(expected)
})

test('the headroom of a kind does not shrink with its limit', () => {
  expect(budgetOf(256, { groups: 156 }).limitMib('metadata', 1.25)).toBe(20 + 32)
})

test('memory that one kind frees is available to the others after a second', () => {
  const usedMib = { metadata: 128 }
  const { clock, limitMib } = budgetOf(256, usedMib)
  expect(limitMib('groups')).toBe(48)
  usedMib.metadata = 28
  expect(limitMib('groups')).toBe(48)
  clock.nowMs += 1_000
  expect(limitMib('groups')).toBe(148)
})
