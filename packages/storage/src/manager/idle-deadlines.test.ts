/** The deadlines of compaction and retention hold on a log that gets no further appends. */
import { batchSizeBytes, buildBatch, recordsOf, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { LogConfig } from '../log-config.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { LogFixture } from '../testing/log-fixture.ts'
import { logManagerDefaults } from './log-manager-options.ts'

const EPOCH = 0 as LeaderEpoch
const LAG_MS = 20_000
const RETENTION_MS = 100_000
const { backoffMs } = logManagerDefaults.cleaner()
const COMPACTED: Partial<LogConfig> = {
  cleanupPolicy: ['compact'],
  maxCompactionLagMs: LAG_MS,
  deleteRetentionMs: RETENTION_MS,
}

/** Writes a value and its tombstone, as a follower does. */
async function withDeletedKey(config: Partial<LogConfig>, timestampOf = (nowMs: number) => nowMs) {
  const fixture = new LogFixture({ config })
  const log = await fixture.log()
  for (const [offset, value] of [Buffer.from('address'), null].entries()) {
    const batch = buildBatch([{ timestamp: timestampOf(fixture.scheduler.wallMs()), key: Buffer.from('key'), value }])
    setBaseOffsetAndLeaderEpoch(batch, 0, offset, EPOCH)
    log.appendAsFollower(batch, EPOCH)
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return { fixture, log }
}

function storedValues({ fs }: LogFixture, { directory }: DiskLog): string[] {
  const values: string[] = []
  for (const name of fs
    .list(directory)
    .filter((one) => one.endsWith('.log'))
    .toSorted()) {
    const content = fs.peek(`${directory}/${name}`)
    for (let at = 0; at < content.length; at += batchSizeBytes(content, at)) {
      const records = recordsOf(content, at)
      if (!records.ok) throw new Error(records.error.message)
      values.push(...records.value.map(({ value }) => value?.toString() ?? 'tombstone'))
    }
  }
  return values
}

async function restarted(fixture: LogFixture): Promise<DiskLog> {
  await fixture.close()
  const log = await fixture.log()
  log.updateHighWatermark(log.logEndOffset)
  return log
}

describe('max.compaction.lag.ms', () => {
  test.each<[string, (nowMs: number) => number]>([
    ['the current time', (nowMs) => nowMs],
    ['no timestamp', () => -1],
    ['a timestamp in the future', (nowMs) => nowMs + 3_000_000],
  ])('removes the value of a deleted key with %s', async (_, timestampOf) => {
    const { fixture, log } = await withDeletedKey(COMPACTED, timestampOf)
    await fixture.scheduler.advance(LAG_MS - 1_000)
    expect(storedValues(fixture, log)).toEqual(['address', 'tombstone'])
    await fixture.scheduler.advance(1_000 + backoffMs)
    expect(storedValues(fixture, log)).toEqual(['tombstone'])
    await fixture.scheduler.advance(3 * LAG_MS)
    expect([log.segmentCount, fixture.manager.cleaner.figures.overdueSecondsMax]).toEqual([2, 0])
    await fixture.close()
  })

  test('applies to older records when it is set after a restart', async () => {
    const { fixture } = await withDeletedKey({ cleanupPolicy: ['compact'] })
    await fixture.scheduler.advance(3 * LAG_MS)
    const log = await restarted(fixture)
    expect(log.segmentCount).toBe(1)
    log.reconfigure({ ...fixture.config, ...COMPACTED })
    await fixture.scheduler.advance(backoffMs + 1_000)
    expect(storedValues(fixture, log)).toEqual(['tombstone'])
    await fixture.close()
  })

  test('the delay metric counts records that cannot be compacted yet', async () => {
    const { fixture, log } = await withDeletedKey(COMPACTED)
    log.updateHighWatermark(0 as Offset)
    await fixture.scheduler.advance(4 * backoffMs + 1_000)
    expect(fixture.manager.cleaner.figures.overdueSecondsMax).toBe((4 * backoffMs - LAG_MS) / 1_000)
    expect(storedValues(fixture, log)).toEqual(['address', 'tombstone'])
    await fixture.close()
  })
})

describe('delete.retention.ms', () => {
  test('removes a tombstone when it has passed, and the cleaner then rests', async () => {
    const { fixture, log } = await withDeletedKey(COMPACTED)
    await fixture.scheduler.advance(LAG_MS + RETENTION_MS)
    expect(storedValues(fixture, log)).toEqual(['tombstone'])
    await fixture.scheduler.advance(2 * backoffMs)
    expect(storedValues(fixture, log)).toEqual([])
    const { bytesWritten } = fixture.manager.cleaner.figures
    await fixture.scheduler.advance(2 * RETENTION_MS)
    expect(fixture.manager.cleaner.figures.bytesWritten).toBe(bytesWritten)
    await fixture.close()
  })

  test('waits for the other replicas', async () => {
    const { fixture, log } = await withDeletedKey(COMPACTED)
    log.cleaner.onCleaned(() => {})
    await fixture.scheduler.advance(2 * RETENTION_MS)
    expect(storedValues(fixture, log)).toEqual(['tombstone'])
    log.cleaner.allowRemovalBelow(log.logEndOffset)
    await fixture.scheduler.advance(backoffMs + 1_000)
    expect(storedValues(fixture, log)).toEqual([])
    await fixture.close()
  })

  test('holds across a restart, which rewrites nothing before the deadline', async () => {
    const { fixture } = await withDeletedKey({ ...COMPACTED, deleteRetentionMs: 700_000 })
    await fixture.scheduler.advance(LAG_MS + backoffMs)
    const log = await restarted(fixture)
    await fixture.scheduler.advance(650_000)
    expect([storedValues(fixture, log), fixture.manager.cleaner.figures.bytesWritten]).toEqual([['tombstone'], 0])
    await fixture.scheduler.advance(50_000 + backoffMs)
    expect(storedValues(fixture, log)).toEqual([])
    await fixture.close()
  })
})

test('retention.ms deletes the active segment', async () => {
  const { fixture, log } = await withDeletedKey({ retentionMs: RETENTION_MS })
  await fixture.scheduler.advance(RETENTION_MS + logManagerDefaults.retentionCheckIntervalMs)
  expect(storedValues(fixture, log)).toEqual([])
  await fixture.close()
})

test.each([false, true])(
  "a follower deletes its active segment below the leader's log start offset (tiered: %p)",
  async (remoteStorageEnable) => {
    const { fixture, log } = await withDeletedKey({ remoteStorageEnable, retentionMs: -1 })
    log.advanceLogStartOffset(log.logEndOffset)
    fixture.applyRetention()
    expect(storedValues(fixture, log)).toEqual([])
    await fixture.settle()
    fixture.crash()
    expect(await fixture.log()).toMatchObject({ logStartOffset: 2, logEndOffset: 2, corruption: null })
  },
)
