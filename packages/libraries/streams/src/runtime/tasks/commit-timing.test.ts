import { commitDelayMs } from './commit-timing.ts'

test.each([
  ['never without work', { exists: false, bytes: 0, sinceCommitMs: 500 }, Infinity],
  ['at the end of the interval', { exists: true, bytes: 999, sinceCommitMs: 30 }, 70],
  ['at once after an idle time', { exists: true, bytes: 1, sinceCommitMs: 500 }, 0],
  ['at once if the work is large', { exists: true, bytes: 1_000, sinceCommitMs: 0 }, 0],
])('commits %s', (_, work, delayMs) => {
  expect(commitDelayMs(work, { commitIntervalMs: 100, uncommittedBytesMax: 1_000 })).toBe(delayMs)
})
