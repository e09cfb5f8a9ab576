import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { logManagerDefaults } from '../../manager/log-manager-options.ts'
import { LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'
import { LogPins } from './log-pins.ts'

/** Writes the same key `count` times, each time into a segment of its own. */
async function write(fixture: LogFixture, count: number): Promise<DiskLog> {
  const log = await fixture.log()
  for (let index = 0; index < count; index++) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: Buffer.from('key'), value: Buffer.from('value') }
    log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
    log.tiering.roll()
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return log
}

async function firstOffsetFrom(
  fixture: LogFixture,
  offset: number,
  source: 'files' | 'pinned',
): Promise<number | string> {
  const log = await fixture.log()
  const reading = log.read({
    startOffset: offset as Offset,
    endOffsetMax: log.logEndOffset,
    bytesMax: 1,
    minimum: 'at-least-one-batch',
    source,
  })
  await fixture.settle()
  const read = await reading
  return read.kind === 'read' ? read.nextOffset - 1 : read.kind
}

test('deleted records stay readable for a pin until it has passed them', async () => {
  const fixture = new LogFixture()
  const log = await write(fixture, 4)
  const pin = log.tiering.pin()
  log.advanceLogStartOffset(3 as Offset)
  pin.skipTo(1)
  fixture.applyRetention()
  expect(await firstOffsetFrom(fixture, 0, 'pinned')).toBe('offset-out-of-range')
  expect(await firstOffsetFrom(fixture, 1, 'pinned')).toBe(1)
  expect(await firstOffsetFrom(fixture, 1, 'files')).toBe('offset-out-of-range')
  pin.release()
  fixture.applyRetention()
  expect(log.firstSegmentOffset).toBe(3)
})

test('a later record does not replace the last pinned value of its key', async () => {
  const cleaner = () => ({ ...logManagerDefaults.cleaner(), isEnabled: true, backoffMs: 200 })
  const fixture = new LogFixture({
    config: { cleanupPolicy: ['compact'] },
    manager: { recoveryPointCheckpointIntervalMs: 100, cleaner },
  })
  const pin = (await write(fixture, 3)).tiering.pin()
  await write(fixture, 3)
  await fixture.scheduler.advance(1_000)
  expect(await firstOffsetFrom(fixture, 0, 'pinned')).toBe(2)
  pin.release()
  await fixture.scheduler.advance(1_000)
  expect(await firstOffsetFrom(fixture, 0, 'files')).toBe(5)
})

test('pins delay retention for ten minutes at most', () => {
  const pins = new LogPins()
  pins.add({ neededOffset: 10, stableOffset: 30, cleanedByAllOffset: 0 })
  expect([0, 599_999, 600_000].map((nowMs) => pins.deletable([10, 20], nowMs))).toEqual([1, 1, 2])
  expect([pins.deletable([], 600_001), pins.deletable([30], 600_002)]).toEqual([0, 0])
})
