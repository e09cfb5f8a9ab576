import { expiredLocalEnd, expiryOf, localLimits } from './retention-rules.ts'
import type { RetentionConfig } from './retention-rules.ts'

const segments = [0, 10, 20].map((baseOffset) => ({
  baseOffset,
  endOffset: baseOffset + 10,
  sizeBytes: 100,
  largestTimestampMs: baseOffset,
}))

test.each([
  [-2, 50, 50],
  [20, 50, 20],
  [80, 50, 50],
  [-1, 50, 50],
  [20, -1, 20],
  [-2, -1, -1],
])('local retention of %i with a total of %i is %i', (localRetentionMs, retentionMs, expected) => {
  const config: RetentionConfig = {
    cleanupPolicy: ['delete'],
    retentionMs,
    localRetentionMs,
    retentionBytes: -1,
    localRetentionBytes: -2,
  }
  expect(localLimits(config).retentionMs).toBe(expected)
})

test('a segment with an open transaction does not expire locally', () => {
  const limits = { retentionMs: 0, retentionBytes: -1 }
  expect([15, 30].map((stable) => expiredLocalEnd(segments, limits, stable, 1_000))).toEqual([10, 30])
})

test('bytes that are both uploaded and local count once, also if the segments differ from the chunks (KAFKA-20732)', () => {
  const tier = { startOffset: 0, endOffset: 15, sizeBytes: 150 }
  expect(expiryOf(tier, segments, { retentionMs: -1, retentionBytes: 300 }, 0).excessBytes).toBeLessThanOrEqual(0)
})
