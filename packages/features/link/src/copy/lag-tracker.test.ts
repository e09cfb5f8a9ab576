import { LagTracker } from './lag-tracker.ts'

/** At time 20,000, the source has reported the end 100, and the copy has reached `copiedOffset`. */
function trackerWith(confirmedMs: number | null, copiedOffset: number): LagTracker {
  const tracker = new LagTracker()
  tracker.observe({ timeMs: 20_000, endOffset: 100, confirmedMs }, copiedOffset)
  return tracker
}

test('a leader that has not reached the source knows no lag', () => {
  expect(new LagTracker().measure(100, 20_000, true)).toEqual({ records: null, ms: null, confirmedMs: null })
})

test.each<[string, number | null, number, boolean, (number | null)[]]>([
  ['a fresh response', 19_000, 20_500, true, [0, 0]],
  ['a pause or stop', 19_000, 20_500, false, [null, 500]],
  ['a source that no longer responds', 19_000, 30_000, true, [null, 10_000]],
  ['a leader that the source has not confirmed recently', 5_000, 20_500, true, [null, 15_500]],
  ['a leader that the source has never confirmed', null, 20_500, true, [null, null]],
])('the lag of a complete copy after %s', (_, confirmedMs, nowMs, isFetching, expected) => {
  const { records, ms } = trackerWith(confirmedMs, 100).measure(100, nowMs, isFetching)
  expect([records, ms]).toEqual(expected)
})

test.each([
  [8_000, 13_000],
  [20_500, null],
  [-1, null],
])('a first copy whose last timestamp is %i has a lag of %s ms', (timestampMs, ms) => {
  const tracker = trackerWith(19_000, 60)
  tracker.noteTimestamp(timestampMs)
  expect(tracker.measure(60, 21_000, true)).toMatchObject({ records: 40, ms })
})
