import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 0 as LeaderEpoch
const START_MS = 1_700_000_000_000

function batchAt(timestamp: number, valueBytes: number): Buffer {
  return buildBatch([{ timestamp, key: null, value: Buffer.alloc(valueBytes, 1) }])
}

/** Advances the clock by one millisecond on every read. */
function letTimePass({ scheduler }: LogFixture): void {
  let nowMs = 0
  jest.spyOn(scheduler, 'monotonicMs').mockImplementation(() => nowMs++)
}

test('does not read below the log start offset', async () => {
  const fixture = new LogFixture({ config: { indexIntervalBytes: 0 } })
  const log = await fixture.log()
  for (let at = 0; at < 10; at++) log.appendAsLeader(batchAt(START_MS + at, 100), EPOCH, 'client')
  await fixture.settle()
  log.updateHighWatermark(10 as Offset)
  log.advanceLogStartOffset(8 as Offset)
  // Reading the first batch would mark the log as corrupt.
  fixture.fs.corrupt('/data/golden-0/00000000000000000000.log', 90, Buffer.from([9]))
  expect(await log.offsetForTimestamp(0)).toMatchObject({ offset: 8, timestampMs: START_MS + 8 })
  expect(await log.offsetForTimestamp(0, 9)).toMatchObject({ offset: 9 })
  expect(await log.offsetOfMaxTimestamp()).toMatchObject({ offset: 9 })
})

test.each([100, 3000, 130_000])('a lookup among batches of %i bytes reads only near its record', async (valueBytes) => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  const count = Math.min(600, Math.ceil(2e6 / valueBytes))
  for (let at = 0; at < count; at++) log.appendAsLeader(batchAt(START_MS + at, valueBytes), EPOCH, 'client')
  await fixture.settle()
  log.updateHighWatermark(count as Offset)
  const file = fixture.fs.open('/data/golden-0/00000000000000000000.log', 'read')
  const reads = jest.spyOn(Object.getPrototypeOf(file) as typeof file, 'readSync')
  for (let offset = 0; offset < count; offset++) {
    reads.mockClear()
    expect(await log.offsetForTimestamp(START_MS + offset)).toMatchObject({ offset })
    const bytes = reads.mock.calls.reduce((sum, [, , length]) => sum + length, 0)
    expect(bytes).toBeLessThan(2 * (valueBytes + 5000))
  }
  file.close()
})

describe('with a future timestamp that makes the time index useless', () => {
  const MEBIBYTE = 1024 * 1024

  async function withOneAhead() {
    const fixture = new LogFixture({ config: { maxMessageBytes: 2 * MEBIBYTE } })
    const log = await fixture.log()
    log.appendAsLeader(batchAt(START_MS + 1_000_000, 10), EPOCH, 'client')
    for (let at = 1; at <= 20; at++) log.appendAsLeader(batchAt(START_MS + at, MEBIBYTE), EPOCH, 'client')
    await fixture.settle()
    log.updateHighWatermark(21 as Offset)
    log.advanceLogStartOffset(1 as Offset)
    letTimePass(fixture)
    return { fixture, log }
  }

  test('the scan yields to the event loop', async () => {
    const { fixture, log } = await withOneAhead()
    const order: string[] = []
    const found = log.offsetForTimestamp(START_MS + 20).finally(() => order.push('found'))
    fixture.scheduler.soon(() => order.push('another'))
    await fixture.settle()
    expect(await found).toMatchObject({ offset: 20 })
    expect(order).toEqual(['another', 'found'])
  })

  test('a concurrent truncation restarts the scan', async () => {
    const { fixture, log } = await withOneAhead()
    const found = log.offsetForTimestamp(START_MS + 15)
    log.truncateTo(12 as Offset)
    log.appendAsLeader(batchAt(START_MS + 16, 10), EPOCH, 'client')
    await fixture.settle()
    expect([await found, log.corruption]).toMatchObject([{ offset: 12 }, null])
  })
})

describe('with many segments whose indexes are not loaded', () => {
  const SEGMENTS = 12
  const lookUps = [
    ['a time', (log: DiskLog) => log.offsetForTimestamp(START_MS + 50)],
    ['the latest time', (log: DiskLog) => log.offsetOfMaxTimestamp()],
  ] as const

  /** One record per segment. The fourth and the second to last have the largest timestamps. */
  async function reopened() {
    const fixture = new LogFixture({ config: { segmentBytes: 400 } })
    const before = await fixture.log()
    for (let at = 0; at < SEGMENTS; at++) {
      const aheadMs = { 3: 99, [SEGMENTS - 2]: 90 }[at] ?? 0
      before.appendAsLeader(batchAt(START_MS + at + aheadMs, 200), EPOCH, 'client')
      await fixture.settle()
    }
    await fixture.close()
    const log = await fixture.log()
    log.updateHighWatermark(SEGMENTS as Offset)
    letTimePass(fixture)
    return { fixture, log }
  }

  test.each(lookUps)('a lookup of %s yields to the event loop', async (_what, lookUp) => {
    const { fixture, log } = await reopened()
    const order: string[] = []
    const found = lookUp(log).finally(() => order.push('found'))
    fixture.scheduler.soon(() => order.push('another'))
    await fixture.settle()
    expect(await found).toMatchObject({ offset: 3 })
    expect(order).toEqual(['another', 'found'])
  })

  test.each(lookUps)(
    'a lookup of %s skips concurrently deleted segments and does not recreate their files',
    async (_what, lookUp) => {
      const { fixture, log } = await reopened()
      const found = lookUp(log)
      fixture.scheduler.soon(() => {
        log.advanceLogStartOffset(8 as Offset)
        fixture.applyRetention()
      })
      await fixture.settle()
      expect(await found).toMatchObject({ offset: SEGMENTS - 2 })
      const files = fixture.fs.list(log.directory).filter((name) => name.endsWith('.log'))
      expect([log.segmentCount, files.length]).toEqual([SEGMENTS - 8, SEGMENTS - 8])
    },
  )
})

test.each([
  ['a time', (log: DiskLog) => log.offsetForTimestamp(START_MS + 8)],
  ['the latest time', (log: DiskLog) => log.offsetOfMaxTimestamp()],
] as const)('a lookup of %s includes segments swapped in by a concurrent compaction', async (_what, lookUp) => {
  const config = { cleanupPolicy: ['compact'] as const, minCleanableDirtyRatio: 0, segmentBytes: 400 }
  const fixture = new LogFixture({ config, manager: { recoveryPointCheckpointIntervalMs: 10 } })
  const log = await fixture.log()
  for (let at = 0; at < 12; at++) {
    const records = [
      { timestamp: START_MS + (at === 8 ? 50 : 0), key: Buffer.from(`${at}`), value: Buffer.alloc(200, 1) },
    ]
    log.appendAsLeader(buildBatch(records), EPOCH, 'client')
  }
  await fixture.settle()
  log.updateHighWatermark(12 as Offset)
  letTimePass(fixture)
  const { scheduler } = fixture
  // The others take their time.
  jest.spyOn(scheduler, 'soon').mockImplementationOnce((callback) => void scheduler.after(2_000, callback))
  const found = lookUp(log)
  void fixture.manager.cleaner.clean()
  await scheduler.advance(1_000)
  expect(log.cleaner.cleanedEndOffset).toBe(11)
  await scheduler.advance(2_000)
  expect(await found).toMatchObject({ offset: 8 })
})
