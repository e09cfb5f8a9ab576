import { batchSizeBytes, buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, TopicPartition } from '@kavka/protocol'
import { LOG_DIR, LogFixture, TOPIC_ID } from '../testing/log-fixture.ts'
import type { LogFixtureOptions } from '../testing/log-fixture.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { logManagerDefaults } from './log-manager-options.ts'

const EPOCH = 0 as LeaderEpoch
const SEGMENT_BYTES = 1_000
const KEYS = 5

function partitionOf(topic: string): TopicPartition {
  return { topic, partition: 0 }
}

async function opened(
  config: LogFixtureOptions['config'] = {},
  cleaner = {},
  checkpointIntervalMs = 100,
): Promise<LogFixture> {
  const fixture = new LogFixture({
    config: { cleanupPolicy: ['compact'], segmentBytes: SEGMENT_BYTES, fileDeleteDelayMs: 5, ...config },
    manager: {
      recoveryPointCheckpointIntervalMs: checkpointIntervalMs,
      flushCheckIntervalMs: 100_000,
      highWatermarkCheckpointIntervalMs: 100_000,
      cleaner: () => ({ ...logManagerDefaults.cleaner(), isEnabled: true, backoffMs: 200, ...cleaner }),
    },
  })
  await fixture.open()
  return fixture
}

/** Each round writes every key once. */
async function write(fixture: LogFixture, topic: string, rounds: number): Promise<DiskLog> {
  const got = fixture.manager.getOrCreate(partitionOf(topic), TOPIC_ID, fixture.config)
  if (!got.ok) throw new Error(got.error.message)
  const log = got.value as DiskLog
  for (let round = 0; round < rounds; round++) {
    const records = Array.from({ length: KEYS }, (_, key) => ({
      timestamp: fixture.scheduler.wallMs(),
      key: Buffer.from(`${key}`),
      value: Buffer.alloc(50, round),
    }))
    log.appendAsLeader(buildBatch(records), EPOCH, 'client')
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return log
}

function uncleanable(fixture: LogFixture): string[] {
  return fixture.manager.directories[0]!.uncleanable.map(
    ({ topicPartition, problem }) => `${topicPartition.topic}: ${problem}`,
  )
}

test('repeatedly compacts due logs and updates its metrics', async () => {
  const fixture = await opened()
  const log = await write(fixture, 'states', 20)
  const before = log.sizeBytes
  await fixture.scheduler.advance(1_000)
  expect(log.sizeBytes).toBeLessThan(before / 3)
  const { figures } = fixture.manager.cleaner
  expect([figures.recopyPercent < 40, figures.keyMemoryPercent > 0, figures.dirtiestPercent]).toEqual([true, true, 0])
  expect(fixture.fs.readFile(`${LOG_DIR}/cleaner-offset-checkpoint`).toString()).toContain('states 0 ')
  await write(fixture, 'states', 20)
  await fixture.scheduler.advance(1_000)
  expect(log.sizeBytes).toBeLessThan(before / 3)
  await fixture.close()
})

test('a due log is compacted without waiting for the periodic checkpoint, and only a due log is checkpointed', async () => {
  const fixture = await opened({}, {}, 60_000)
  const [due, young] = [await write(fixture, 'due', 20), await write(fixture, 'young', 20)]
  young.reconfigure({ ...fixture.config, minCompactionLagMs: 30_000 })
  const before = due.sizeBytes
  await fixture.scheduler.advance(600)
  expect(due.sizeBytes).toBeLessThan(before / 3)
  expect([due.flusher.recordedPoint, young.flusher.recordedPoint]).toEqual([due.logEndOffset, 0])
  await fixture.close()
})

test('cleanup.policy and log.cleaner.enable can change at run time', async () => {
  let isEnabled = false
  const fixture = await opened(
    { cleanupPolicy: ['delete'] },
    {
      get isEnabled() {
        return isEnabled
      },
    },
  )
  const log = await write(fixture, 'states', 20)
  const before = log.sizeBytes
  await fixture.scheduler.advance(1_000)
  log.reconfigure({ ...fixture.config, cleanupPolicy: ['compact'] })
  await fixture.scheduler.advance(1_000)
  expect(log.sizeBytes).toBe(before)
  isEnabled = true
  await fixture.scheduler.advance(1_000)
  expect(log.sizeBytes).toBeLessThan(before / 3)
  await fixture.close()
})

test('log.cleaner.backoff.ms can change while the cleaner sleeps', async () => {
  let backoffMs = 3_600_000
  const fixture = await opened(
    {},
    {
      get backoffMs() {
        return backoffMs
      },
    },
  )
  const log = await write(fixture, 'states', 20)
  const before = log.sizeBytes
  await fixture.scheduler.advance(10_000)
  expect(log.sizeBytes).toBe(before)
  backoffMs = 200
  fixture.manager.cleaner.settingsChanged()
  await fixture.scheduler.advance(1_000)
  expect(log.sizeBytes).toBeLessThan(before / 3)
  await fixture.close()
})

test('honors min.compaction.lag.ms, and max.compaction.lag.ms regardless of the dirty ratio', async () => {
  const young = await opened({ minCompactionLagMs: 5_000 })
  const youngLog = await write(young, 'states', 20)
  const before = youngLog.sizeBytes
  await young.scheduler.advance(2_000)
  expect(youngLog.sizeBytes).toBe(before)
  await young.scheduler.advance(5_000)
  expect(youngLog.sizeBytes).toBeLessThan(before / 3)
  await young.close()

  const old = await opened({ minCleanableDirtyRatio: 1, maxCompactionLagMs: 5_000 })
  const oldLog = await write(old, 'states', 20)
  await old.scheduler.advance(2_000)
  expect(oldLog.sizeBytes).toBe(before)
  await old.scheduler.advance(5_000)
  expect(oldLog.sizeBytes).toBeLessThan(before / 3)
  await old.close()
})

test('reports a corrupt log as uncleanable and compacts the others', async () => {
  const fixture = await opened()
  const [corrupted, sound] = [await write(fixture, 'rotten', 20), await write(fixture, 'sound', 20)]
  const before = corrupted.sizeBytes
  fixture.fs.corrupt(`${LOG_DIR}/rotten-0/00000000000000000000.log`, 200, Buffer.from('?'))
  await fixture.scheduler.advance(2_000)
  expect([corrupted.sizeBytes, sound.sizeBytes < before / 3]).toEqual([before, true])
  expect(corrupted.corruption).toMatchObject({ found: 'by-read', offset: 0 })
  expect(uncleanable(fixture)).toEqual([
    expect.stringContaining('rotten: /data/rotten-0/00000000000000000000.log is corrupt at byte 0'),
  ])
  expect(fixture.manager.directories[0]!.state).toBe('online')
  await fixture.close()
})

test('does not turn the lost end of a segment into a compaction gap', async () => {
  const fixture = await opened()
  const log = await write(fixture, 'states', 0)
  for (let round = 0; round < 6; round++) {
    await fixture.scheduler.advance(1)
    await write(fixture, 'states', 1)
  }
  await fixture.close()
  const path = `${log.directory}/00000000000000000000.log`
  const content = fixture.fs.peek(path)
  fixture.fs.writeFile(path, content.subarray(0, batchSizeBytes(content, 0)))
  await fixture.open()
  const reopened = await write(fixture, 'states', 0)
  await fixture.scheduler.advance(2_000)
  expect(reopened.corruption).toMatchObject({ path, offset: KEYS })
  await fixture.close()
})

test('marks a log as uncleanable while the disk is nearly full, and compacts it later', async () => {
  const fixture = await opened()
  const log = await write(fixture, 'states', 20)
  const before = log.sizeBytes
  const { space } = fixture.fs
  fixture.fs.space = () => ({ totalBytes: 1e9, usableBytes: 500 })
  await fixture.scheduler.advance(2_000)
  expect(uncleanable(fixture)).toEqual(['states: the disk has 500 bytes free, but compaction needs 2000'])
  fixture.fs.space = space
  await fixture.scheduler.advance(601_000)
  expect([uncleanable(fixture), log.sizeBytes < before / 3]).toEqual([[], true])
  await fixture.close()
})

test('a long compaction does not fill the disk with replaced segments', async () => {
  const fixture = await opened({ fileDeleteDelayMs: 60_000, minCleanableDirtyRatio: 0 })
  const log = await write(fixture, 'states', 1)
  for (let key = 0; key < 60; key++) {
    log.appendAsLeader(
      buildBatch([{ timestamp: 0, key: Buffer.from(`only ${key}`), value: Buffer.alloc(250) }]),
      EPOCH,
      'client',
    )
    await fixture.settle()
  }
  log.updateHighWatermark(log.logEndOffset)
  const { sizeBytes } = log
  // These segments are smaller than a block, so the test counts bytes.
  const bytesIn = (path: string): number =>
    fixture.fs.isDirectory(path)
      ? fixture.fs.list(path).reduce((sum, name) => sum + bytesIn(`${path}/${name}`), 0)
      : fixture.fs.sizeBytes(path)
  const capacityBytes = bytesIn('/') + 3 * SEGMENT_BYTES
  const usableBytes = (): number => capacityBytes - bytesIn('/')
  fixture.fs.space = () => ({ totalBytes: 1e9, usableBytes: usableBytes() })
  let least = usableBytes()
  for (let ms = 0; ms < 3_000; ms++) {
    await fixture.scheduler.advance(1)
    least = Math.min(least, usableBytes())
  }
  expect({
    isFilled: least < 0,
    isCleaned: log.cleaner.cleanedEndOffset! > 50,
    kept: log.sizeBytes > sizeBytes / 2,
    problems: uncleanable(fixture),
  }).toEqual({ isFilled: false, isCleaned: true, kept: true, problems: [] })
  await fixture.close()
})

test('a compaction stops if other writers fill the disk', async () => {
  const fixture = await opened()
  const log = await write(fixture, 'states', 20)
  const before = log.sizeBytes
  let looks = 0
  fixture.fs.space = () => ({ totalBytes: 1e9, usableBytes: looks++ === 0 ? 1e6 : 500 })
  await fixture.scheduler.advance(2_000)
  expect([log.sizeBytes < before, log.sizeBytes > before / 2]).toEqual([true, true])
  expect(uncleanable(fixture)).toEqual(['states: the disk has 500 bytes free, but compaction needs 2000'])
  expect(fixture.manager.directories[0]!.state).toBe('online')
  await fixture.close()
})

test('clears the uncleanable state once the log needs no compaction', async () => {
  const fixture = await opened()
  const log = await write(fixture, 'states', 20)
  fixture.fs.space = () => ({ totalBytes: 1e9, usableBytes: 500 })
  await fixture.scheduler.advance(2_000)
  expect(uncleanable(fixture)).toHaveLength(1)
  log.reconfigure({ ...fixture.config, minCleanableDirtyRatio: 1 })
  await fixture.scheduler.advance(601_000)
  expect(uncleanable(fixture)).toEqual([])
  await fixture.close()
})

test.each(Array.from({ length: 40 }, (_, ms) => ms))(
  'a log can be deleted %i ms into its compaction',
  async (afterMs) => {
    const fixture = await opened({}, { backoffMs: 3_600_000 })
    await write(fixture, 'states', 20)
    await fixture.scheduler.advance(200)
    void fixture.manager.cleaner.clean()
    await fixture.scheduler.advance(afterMs)
    fixture.manager.delete(partitionOf('states'), 'purge')
    await fixture.scheduler.advance(1_000)
    expect(fixture.manager.directories[0]!.state).toBe('online')
    await fixture.close()
  },
)

test('with compact,delete, retention also deletes compacted segments', async () => {
  const fixture = await opened({ cleanupPolicy: ['compact', 'delete'], retentionMs: 3_000 })
  const log = await write(fixture, 'states', 20)
  await fixture.scheduler.advance(1_000)
  expect(log.logStartOffset).toBe(0)
  await fixture.scheduler.advance(5_000)
  fixture.applyRetention()
  expect(log.sizeBytes).toBe(0)
  expect(log.logStartOffset).toBe(log.logEndOffset)
  await fixture.close()
})

test('an empty cleanup.policy retains everything', async () => {
  const fixture = await opened({ cleanupPolicy: [], retentionMs: 3_000 })
  const log = await write(fixture, 'states', 20)
  const before = log.sizeBytes
  await fixture.scheduler.advance(10_000)
  fixture.applyRetention()
  expect([log.sizeBytes, log.logStartOffset]).toEqual([before, 0])
  await fixture.close()
})

test('a coordinator log stays small regardless of segment.bytes', async () => {
  const fixture = await opened({ segmentBytes: 100_000_000, maxMessageBytes: 100_000_000 })
  const got = fixture.manager.getOrCreate(partitionOf('__consumer_offsets'), TOPIC_ID, fixture.config)
  if (!got.ok) throw new Error(got.error.message)
  const log = got.value as DiskLog
  for (let round = 0; round < 2; round++) {
    log.appendAsLeader(
      buildBatch([{ timestamp: 0, key: Buffer.from('group'), value: Buffer.alloc(2_200_000) }]),
      EPOCH,
      'coordinator',
    )
    await fixture.settle()
    log.updateHighWatermark(log.logEndOffset)
  }
  await fixture.scheduler.advance(1_100)
  expect([log.segmentCount, log.sizeBytes < 2_500_000]).toEqual([2, true])
  await fixture.close()
})
