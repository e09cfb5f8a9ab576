import { chooseDirectory } from './directory-choice.ts'

/** Each disk is its free and total GiB. Returns the logs per directory. */
function spread(disks: readonly (readonly [number, number])[], logs: number, isCatchingUp = false): number[] {
  const candidates = disks.map(([free, total]) => ({
    logCount: 0,
    space: { freeBytes: free * 2 ** 30, totalBytes: total * 2 ** 30 },
  }))
  for (let i = 0; i < logs; i++) chooseDirectory(candidates, isCatchingUp).logCount++
  return candidates.map(({ logCount }) => logCount)
}

test.each<[string, [number, number], [number, number], boolean, number[]]>([
  ['similar disks are filled in turn', [99, 100], [100, 100], false, [5, 5]],
  ['a smaller disk gets its share', [100, 100], [25, 25], false, [8, 2]],
  ['a smaller disk gets no replica that may be large', [100, 100], [25, 25], true, [10, 0]],
  ['a nearly full disk gets nothing', [100, 1_000], [50, 100], false, [0, 10]],
  ['nearly full disks are used if there are no others', [5, 100], [5, 100], false, [5, 5]],
  ['full disks are used if there are no others', [0, 100], [0, 100], true, [5, 5]],
])('%s', (_, first, second, isCatchingUp, expected) => {
  expect(spread([first, second], 10, isCatchingUp)).toEqual(expected)
})
