import { LATE_LOOP, SLOW_DISK } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import { SATURATED_PERCENT } from './loop-meter.ts'
import { OverloadWatch } from './overload-watch.ts'
import { TrafficSurvey } from './traffic-survey.ts'

const WORK = { cpuMsPerSecond: 900, work: { diskBytesPerSecond: 1e8, syncsPerSecond: 500 } }

/** The result measures a value for 5 s and returns the report. */
function watching(name: string, utilizationPercent = 0) {
  const scheduler = new VirtualScheduler()
  const meters = { requestMeters: { byPeer: null }, topicMeters: { byPartition: null } }
  const survey = new TrafficSurvey({ ...meters, scheduler, replicas: () => [] })
  const watch = new OverloadWatch({ scheduler, logger: silentLogger, survey })
  return async (value: number) => {
    const sample = { ...WORK, loopDelayMs: 0, diskDelayMs: 0, utilizationPercent, [name]: value }
    for (let second = 0; second < 5; second++) {
      watch.measured(sample as unknown as Vitals, sample.utilizationPercent)
      await scheduler.advance(1_000)
    }
    return watch.report
  }
}

test.each([
  ['loopDelayMs', LATE_LOOP.threshold, true],
  ['diskDelayMs', SLOW_DISK.threshold, true],
  ['utilizationPercent', SATURATED_PERCENT, false],
])('the report does not flap while %s stays near its threshold', async (name, threshold, isSlow) => {
  const reportAt = watching(name)
  expect(await reportAt(threshold - 1)).toBeUndefined()
  expect(await reportAt(threshold + 2)).toMatchObject({ isSlow })
  expect(await reportAt(threshold - 1)).toMatchObject({ isSlow })
  expect(await reportAt(threshold / 2)).toBeUndefined()
})

test('an event loop that stays busy counts as late for 30 s after its delay has dropped', async () => {
  const reportAt = watching('loopDelayMs', 100)
  await reportAt(LATE_LOOP.threshold)
  for (let step = 0; step < 5; step++) expect(await reportAt(5)).toMatchObject({ isSlow: true })
  expect(await reportAt(5)).toMatchObject({ isSlow: false })
})
