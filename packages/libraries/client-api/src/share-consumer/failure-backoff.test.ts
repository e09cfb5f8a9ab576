import { redeliveryBackoffMs } from '@kavka/protocol'
import { holdMsOf } from './failure-backoff.ts'

const COUNTS = Array.from({ length: 12 }, (_, index) => index + 1)

test.each([0, 100, 2_000, 10_000])('with a failureBackoff of %i, the delay between deliveries never falls', (ms) => {
  const delays = COUNTS.map((count) => holdMsOf(count, ms) + redeliveryBackoffMs(count))
  expect(delays).toEqual(delays.toSorted((a, b) => a - b))
})

test("a member stops holding a record when the broker's backoff reaches its maximum", () => {
  expect(COUNTS.map((count) => holdMsOf(count, 2_000) / 1_000)).toEqual([2, 4, 8, 16, 16, 16, 16, 14, 0, 0, 0, 0])
  expect(COUNTS.map((count) => holdMsOf(count, 0))).toEqual(COUNTS.map(() => 0))
})
