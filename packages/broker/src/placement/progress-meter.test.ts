import { NO_PROGRESS_MS, ProgressMeter } from './progress-meter.ts'

test('the estimate follows the measured rate', () => {
  const meter = new ProgressMeter()
  meter.record(0, 0, 1_000)
  expect(meter.secondsLeft(7)).toBe(7)
  meter.record(10_000, 0, 900)
  expect([meter.secondsLeft(7), meter.isStuck]).toEqual([90, false])
})

test('quick moves of empty partitions do not shorten the estimate for the large ones', () => {
  const meter = new ProgressMeter()
  meter.record(0, 90, 18_000_000)
  meter.record(10_000, 6, 14_000_000)
  expect(meter.secondsLeft(35)).toBe(35)
})

test('replicas that do not gain on their leaders are stuck', () => {
  const meter = new ProgressMeter()
  for (const [atMs, bytes] of [
    [0, 1_000],
    [30_000, 1_200],
    [NO_PROGRESS_MS, 1_100],
  ] as const)
    meter.record(atMs, 1, bytes)
  expect([meter.secondsLeft(7), meter.isStuck]).toEqual([7, true])
  meter.record(NO_PROGRESS_MS + 1, 1, 999)
  expect(meter.isStuck).toBe(false)
})
