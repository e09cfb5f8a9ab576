import { LONG_MAX } from '@kavka/kernel'
import type { TierProblem } from '../replica-tier.ts'
import { tieringReport } from './tiering-report.ts'
import { UploadMonitor } from './upload-monitor.ts'
import type { MonitoredReplica } from './upload-monitor.ts'

const MINUTE_MS = 60_000
const SEGMENT_BYTES = 6_000

/** A replica that fills one segment of 10 offsets in each minute. */
function setUp(role = 'leader', isUploaded = true) {
  let minutes = 0
  const segments = () =>
    Array.from({ length: minutes + 1 }, (_, index) => ({
      baseOffset: index * 10,
      endOffset: Math.min(index + 1, minutes) * 10,
      sizeBytes: index < minutes ? SEGMENT_BYTES : 0,
    }))
  const log = { logStartOffset: 0, lastStableOffset: Infinity, highWatermark: Infinity, tiering: { segments } }
  const view = { role, log, topicPartition: { topic: 'orders', partition: 0 } }
  const replica = { view, state: { endOffset: 0 }, problem: null as TierProblem | null }
  const monitored = replica as unknown as MonitoredReplica
  const monitor = new UploadMonitor({ monotonicMs: () => minutes * MINUTE_MS }, () => isUploaded)
  monitor.sample(monitored)
  const run = (count: number, uploadedPerMinute: number) => {
    for (let minute = 0; minute < count; minute++) {
      replica.state.endOffset = Math.min(minutes * 10, replica.state.endOffset + uploadedPerMinute)
      minutes++
      monitor.sample(monitored)
    }
    return tieringReport([monitor.statusOf(monitored)], {
      config: {
        kavkaBucketUrl: null,
        remoteLogManagerTaskIntervalMs: 30_000,
        remoteLogManagerCopyMaxBytesPerSecond: LONG_MAX,
      },
      wallMs: minutes * MINUTE_MS,
      directoryOf: () => '/data',
      spaceOf: () => ({ device: '1', usableBytes: 1_000_000 }),
    })
  }
  return { replica, log, run }
}

test('uploads that keep up do not lag, although a closed segment always waits', () => {
  expect(setUp().run(60, 10)).toMatchObject({ troubles: [], disks: [{ isLagging: false }] })
})

test('uploads that hang without an error lag after five minutes, and recover when they catch up', () => {
  const { run } = setUp()
  expect(run(5, 0).troubles).toEqual([])
  expect(run(15, 0)).toMatchObject({
    troubles: [{ cause: 'slow', lagBytes: 20 * SEGMENT_BYTES, durationMs: 19 * MINUTE_MS, topics: ['orders'] }],
    disks: [{ isLagging: true, growthBytesPerSecond: 100 }],
  })
  expect(run(10, 100)).toMatchObject({ troubles: [], disks: [{ isLagging: false }] })
})

test('uploads that are slower than the producers stay reported while they make progress', () => {
  const { run } = setUp()
  run(30, 5)
  for (let minute = 0; minute < 60; minute++) expect(run(1, 5).troubles).toMatchObject([{ cause: 'slow' }])
})

test('an error is reported at once, and an open transaction is named as the cause of a lag', () => {
  const { replica, log, run } = setUp()
  replica.problem = { kind: 'denied', message: 'AccessDenied', sinceMs: 0 }
  expect(run(1, 0).troubles).toMatchObject([{ cause: 'denied', message: 'AccessDenied', durationMs: MINUTE_MS }])
  replica.problem = null
  log.lastStableOffset = 3
  expect(run(10, 0).troubles).toMatchObject([{ cause: 'open-transaction', message: null }])
})

test('a follower reports only its disk, and a topic without uploads never lags', () => {
  expect(setUp('follower').run(10, 0)).toMatchObject({ troubles: [], disks: [{ isLagging: true }] })
  expect(setUp('leader', false).run(10, 0)).toMatchObject({ troubles: [], disks: [{ growthBytesPerSecond: 0 }] })
})
