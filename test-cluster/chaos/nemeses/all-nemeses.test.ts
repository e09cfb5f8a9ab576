import { canOverlap } from '@kavka/chaos'
import { allNemeses } from './all-nemeses.ts'
import type { Nemesis } from './nemesis.ts'

const named = (name: string): Nemesis => allNemeses.find((nemesis) => nemesis.name === name)!

test.each([
  ['kill', 'isolate-leader', true],
  ['power-loss-all', 'partition-one-way', true],
  ['kill', 'power-loss', true],
  ['held-frames', 'lossy-link', true],
  ['kill', 'kill', false],
  // Both would control the same nodes.
  ['kill-all', 'pause', false],
  // The last intact replica must stay available.
  ['wipe-disk', 'kill', false],
  ['metadata-rot', 'isolate-leader', false],
  ['rolling-restart', 'clock', false],
])('%s and %s can overlap: %s', (first, second, expected) => {
  expect(canOverlap(named(first), named(second))).toBe(expected)
  expect(canOverlap(named(second), named(first))).toBe(expected)
})

test('names are unique, and nemeses that target all nodes have majority reach', () => {
  expect(new Set(allNemeses.map(({ name }) => name)).size).toBe(allNemeses.length)
  for (const { target, reach } of allNemeses) if (target === 'all-nodes') expect(reach).toBe('majority')
})
