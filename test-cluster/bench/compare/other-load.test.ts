import { otherTicks } from './other-load.ts'

test('other load excludes the descendants of the benchmark and the kernel threads', () => {
  const processes = [
    [1, 0, 1],
    [2, 0, 10],
    [3, 2, 100],
    [50, 1, 1_000],
    [51, 50, 10_000],
    [52, 51, 100_000],
    [60, 1, 20],
  ] as const
  expect(otherTicks(new Map(processes.map(([id, parent, ticks]) => [id, { parent, ticks }])), 50)).toBe(21)
})
