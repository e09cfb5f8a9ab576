/** Tests the extra checkpoints of logs that do not sync every record. */
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { DiskLog } from '../log/disk-log.ts'
import { LOG_DIR, LogFixture, TOPIC_ID } from '../testing/log-fixture.ts'

const KIBIBYTE = 1024
const BOUNDS = { noticedBytes: 64 * KIBIBYTE, bytesMax: 128 * KIBIBYTE, logBytesMin: 16 * KIBIBYTE }
const CHECKED_MS = 2_000
const FIRST = `${LOG_DIR}/golden-0/00000000000000000000.log`

function unsyncedFixture(flushMessages = Number.MAX_SAFE_INTEGER): LogFixture {
  return new LogFixture({ config: { segmentBytes: 2 ** 30, flushMessages }, manager: { unsynced: BOUNDS } })
}

/** Appends idempotent batches of one record each. */
function append(log: DiskLog, count: number, valueBytes = 17 * KIBIBYTE): void {
  const record = { timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(valueBytes, 1) }
  for (let i = 0; i < count; i++) {
    const batch = buildBatch([record], { producerId: 7, producerEpoch: 0, baseSequence: log.logEndOffset })
    expect(log.appendAsLeader(batch, 0 as LeaderEpoch, 'client').kind).toBe('appended')
  }
}

function otherLog(fixture: LogFixture, flushMessages: number): DiskLog {
  const config = { ...fixture.config, flushMessages }
  const created = fixture.manager.getOrCreate({ topic: 'other', partition: 0 }, TOPIC_ID, config)
  if (!created.ok) throw new Error(created.error.message)
  return created.value as DiskLog
}

test('below the bound, a log without per-record syncs is never synced', async () => {
  const fixture = unsyncedFixture()
  append(await fixture.log(), 3)
  await fixture.scheduler.advance(61_000)
  fixture.crash()
  expect((await fixture.log()).logEndOffset).toBe(0)
})

test('above the bound, the records below the new recovery point survive a power failure', async () => {
  const fixture = unsyncedFixture()
  append(await fixture.log(), 4)
  await fixture.scheduler.advance(CHECKED_MS)
  fixture.crash()
  expect(await fixture.log()).toMatchObject({ recordedPoint: 4, logEndOffset: 4, corruption: null })
})

test.each([Number.MAX_SAFE_INTEGER, 3])(
  'with flush.messages=%d, recovery restores the producers without reading the checkpointed records',
  async (flushMessages) => {
    const fixture = unsyncedFixture(flushMessages)
    const log = await fixture.log()
    append(log, 3)
    await fixture.settle()
    append(log, 1, 1)
    // The periodic checkpoint covers only a part of the log. The bound must still count that part.
    await fixture.scheduler.advance(61_000)
    append(log, 1)
    await fixture.scheduler.advance(CHECKED_MS)
    append(log, 1)
    await fixture.settle()
    fixture.kill()
    // A read of the first batch would report this.
    fixture.fs.corrupt(FIRST, 200, Buffer.from([9]))
    const recovered = await fixture.log()
    expect(recovered).toMatchObject({ recordedPoint: 5, logEndOffset: 6, corruption: null })
    expect(recovered.activeProducers).toMatchObject([{ producerId: 7, lastSequence: 5 }])
  },
)

test.each([
  { batches: 4, recordedPoint: 0 },
  { batches: 8, recordedPoint: 1 },
])('a small log is synced only above the upper bound: %o', async ({ batches, recordedPoint }) => {
  const fixture = unsyncedFixture()
  append(await fixture.log(), batches)
  const small = otherLog(fixture, Number.MAX_SAFE_INTEGER)
  append(small, 1, 100)
  await fixture.scheduler.advance(CHECKED_MS)
  expect(small.recordedPoint).toBe(recordedPoint)
})

test('logs with flush.messages=1 do not count toward the bound of the others', async () => {
  const fixture = unsyncedFixture()
  const log = await fixture.log()
  append(log, 1)
  append(otherLog(fixture, 1), 8)
  await fixture.scheduler.advance(CHECKED_MS)
  expect(log.recordedPoint).toBe(0)
})

test('a regular checkpoint that falls into an extra one is taken afterward', async () => {
  const fixture = new LogFixture({ manager: { unsynced: BOUNDS, recoveryPointCheckpointIntervalMs: 3_001 } })
  const small = await fixture.log()
  append(small, 1, 100)
  await fixture.scheduler.advance(2_500)
  const large = otherLog(fixture, Number.MAX_SAFE_INTEGER)
  append(large, 4)
  await fixture.scheduler.advance(1_000)
  expect([large.recordedPoint, small.recordedPoint]).toEqual([4, 0])
  await fixture.scheduler.advance(1_000)
  expect(small.recordedPoint).toBe(1)
})

test('a failed sync takes the directory offline and leaves the recovery point unchanged', async () => {
  const fixture = unsyncedFixture()
  const log = await fixture.log()
  append(log, 4)
  fixture.fs.inject({ operation: 'sync', code: 'EIO', pathIncludes: FIRST })
  await fixture.scheduler.advance(CHECKED_MS)
  expect(log.recordedPoint).toBe(0)
  expect(
    log.appendAsLeader(buildBatch([{ timestamp: 1, key: null, value: null }]), 0 as LeaderEpoch, 'client').kind,
  ).not.toBe('appended')
})
