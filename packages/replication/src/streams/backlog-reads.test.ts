import { BacklogReads } from './backlog-reads.ts'

test.each([
  ['many frames', 5_000, 1_500],
  ['one frame', 120, 1_500],
  ['less than a frame', 119, 0],
  ['nothing', 110, 0],
  ['only uncommitted records', 100, 0],
])('a position that lacks %s takes turns only if they fill its frames', (_what, highWatermark, backlogBytes) => {
  const reads = new BacklogReads({ frameBytesMax: 1_000, backlogFrameBytesMax: 4_000 }, { wouldBeOnTime: () => true })
  const position = { backlogBytes: 500, hasPendingRead: false }
  reads.sent(position, { baseOffset: 100, highWatermark }, { sizeBytes: 1_000, nextOffset: 110 }, 0)
  expect(position.backlogBytes).toBe(backlogBytes)
})
