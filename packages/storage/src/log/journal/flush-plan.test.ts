import { takeSyncGroup } from './flush-plan.ts'

function groupSizes(kibibytes: readonly number[]): number[] {
  const left = kibibytes.map((size) => ({ unflushedBytes: size * 1024 }))
  const sizes: number[] = []
  while (left.length > 0) sizes.push(takeSyncGroup(left).length)
  return sizes
}

test.each([
  ['small segments are synced eight at a time', Array.from({ length: 10 }, () => 4), [8, 2]],
  ['a group has at most 2 MiB', [1024, 1024, 1024, 1], [2, 2]],
  ['a larger segment is synced alone', [1, 5000, 5000, 1], [1, 1, 1, 1]],
])('%s', (_title, kibibytes, sizes) => {
  expect(groupSizes(kibibytes)).toEqual(sizes)
})
