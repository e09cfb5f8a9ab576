import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { MemoryKeyValueStore } from '@kavka/testkit'
import type { DiskLog } from '../log/disk-log.ts'
import { JournalFixture } from '../testing/journal-fixture.ts'
import type { JournalFixtureOptions } from '../testing/journal-fixture.ts'
import { LOG_DIR, TOPIC_ID } from '../testing/log-fixture.ts'
import { openWithReserve } from './reopening-store.ts'

const CAPACITY_BYTES = 16 * 1024 * 1024
const RESERVE = `${LOG_DIR}/space-reserve`
const RESERVE_BYTES = 256 * 1024

const start = (options: JournalFixtureOptions = {}) =>
  JournalFixture.start({ capacityBytes: CAPACITY_BYTES, journal: { fileBytes: RESERVE_BYTES }, ...options })

function appendWhile(log: DiskLog, space: DiskLog['space'], valueBytes: number): void {
  const record = { timestamp: 1_700_000_500_000, key: null, value: Buffer.alloc(valueBytes) }
  while (log.space === space) log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
}

test('a directory is full, and then exhausted, before the appends of a single tick fill its disk', async () => {
  const fixture = await start()
  const log = fixture.logOf(0)
  appendWhile(log, 'available', 10_000)
  expect(log.spaceShortage).toBe('Log directory /data is full, and accepts no records until space is freed')
  await fixture.settle()
  expect(fixture.fs.sizeBytes(RESERVE)).toBe(RESERVE_BYTES)
  appendWhile(log, 'full', 1_000)
  expect(log.space).toBe('exhausted')
  await fixture.settle()
  expect([fixture.manager.directories[0]!.state, log.durableEndOffset]).toEqual(['online', log.logEndOffset])
  await fixture.close()
  await fixture.open()
  expect(fixture.logOf(0).logEndOffset).toBe(log.logEndOffset)
})

test('a full directory takes checkpoints only while half of its margin is free', async () => {
  const fixture = await start()
  const [log, other] = [fixture.logOf(0), fixture.logOf(1)]
  appendWhile(log, 'available', 10_000)
  await fixture.scheduler.advance(70_000)
  expect([log.space, log.flusher.recordedPoint]).toEqual(['full', log.logEndOffset])
  fixture.fs.otherProgram.takeAll('bytes')
  await fixture.write(other, 'later')
  await fixture.scheduler.advance(70_000)
  expect(other.flusher.recordedPoint).toBe(other.logEndOffset - 1)
})

describe.each(['bytes', 'inodes'] as const)('when another program takes all %s', (resource) => {
  test('the writes in progress succeed, and the directory recovers when the space returns', async () => {
    const fixture = await start({ config: { segmentBytes: 8_192 } })
    const changes: string[] = []
    fixture.manager.space.onChanged(() => changes.push(fixture.logOf(0).space))
    fixture.fs.otherProgram.takeAll(resource)
    await fixture.writeAll('x'.repeat(8_000))
    await fixture.scheduler.advance(70_000)
    expect(fixture.manager.directories).toMatchObject([{ state: 'online', isFull: true }])
    expect(fixture.logOf(0).spaceShortage?.includes('inodes')).toBe(resource === 'inodes')
    fixture.fs.otherProgram.returnAll()
    await fixture.scheduler.advance(2_000)
    expect([changes, fixture.fs.sizeBytes(RESERVE)]).toEqual([['full', 'available'], RESERVE_BYTES])
  })

  test.each(['kill', 'crash', 'close'] as const)('the node starts again after a %s, twice', async (stop) => {
    const fixture = await start()
    await fixture.writeAll('kept')
    for (let round = 0; round < 2; round++) {
      fixture.fs.otherProgram.takeAll(resource)
      await fixture[stop]()
      fixture.fs.otherProgram.takeAll(resource)
      await fixture.open()
      await fixture.scheduler.advance(70_000)
    }
    expect(fixture.manager.directories).toMatchObject([{ state: 'online', isFull: true }])
    expect(fixture.values(fixture.logOf(0))).toEqual(['first', 'second', 'kept'])
  })

  test('only internal topics get new logs', async () => {
    const { fs, manager } = await start()
    fs.otherProgram.takeAll(resource)
    expect(['orders', '__consumer_offsets'].map((topic) => manager.space.hasRoomFor(topic, null))).toEqual([
      false,
      true,
    ])
  })
})

test('a quota makes the directory full although the disk reports free space', async () => {
  const fixture = await start()
  const isReserveWhole = (): boolean => fixture.fs.sizeBytes(RESERVE) === RESERVE_BYTES
  const raiseQuota = fixture.fs.inject({ operation: 'write', code: 'EDQUOT', pathIncludes: 'space-reserve' })
  fixture.fs.inject({ operation: 'write', code: 'EDQUOT', times: 1, appliesWhile: isReserveWhole })
  await fixture.writeAll('third')
  await fixture.scheduler.advance(5_000)
  expect(fixture.logOf(0).space).toBe('full')
  raiseQuota()
  await fixture.scheduler.advance(2_000)
  expect([fixture.logOf(0).space, isReserveWhole()]).toEqual(['available', true])
})

test('a deleted log leaves a full disk without file.delete.delay.ms', async () => {
  const fixture = await start({ config: { fileDeleteDelayMs: 60_000 } })
  appendWhile(fixture.logOf(0), 'available', 10_000)
  await fixture.settle()
  fixture.manager.delete(fixture.logOf(0, TOPIC_ID).topicPartition, 'purge')
  await fixture.scheduler.advance(3_000)
  expect(fixture.logOf(1).space).toBe('available')
})

test('the reserve survives a power failure', async () => {
  const fixture = await start()
  fixture.crash()
  expect(fixture.fs.sizeBytes(RESERVE)).toBe(RESERVE_BYTES)
  expect(fixture.fs.list(LOG_DIR).filter((name) => name.startsWith('.space-reserve.'))).toHaveLength(64)
})

test('the reserve grows to hold the appends of the busiest tick', async () => {
  const fixture = await start({ capacityBytes: 64 * CAPACITY_BYTES })
  await fixture.writeAll('x'.repeat(100_000))
  await fixture.scheduler.advance(15_000)
  fixture.fs.otherProgram.takeAll('bytes')
  await fixture.writeAll('x'.repeat(100_000))
  expect(fixture.manager.directories).toMatchObject([{ state: 'online', isFull: true }])
})

test('log directories on one disk are full together, although only one of them has used its reserve', async () => {
  const fixture = await start({ manager: { logDirs: [LOG_DIR, '/other'] } })
  const areFull = (): boolean[] => fixture.manager.directories.map(({ isFull }) => isFull)
  const freeBytes = 3 * RESERVE_BYTES
  fixture.fs.writeFile('/later-freed', Buffer.alloc(freeBytes))
  fixture.fs.otherProgram.takeAll('bytes')
  fixture.accountants.of(fixture.fs.space(LOG_DIR)).lend({ bytes: RESERVE_BYTES, inodes: 0 })
  fixture.fs.otherProgram.takeAll('bytes')
  await fixture.scheduler.advance(2_000)
  fixture.fs.removeFile('/later-freed')
  await fixture.scheduler.advance(2_000)
  expect(areFull()).toEqual([true, true])
  fixture.fs.otherProgram.returnAll()
  await fixture.scheduler.advance(3_000)
  expect(areFull()).toEqual([false, false])
})

/** Returns a log of 2 MB, on a disk that reports free space although a quota has failed a write. */
async function overQuota(): Promise<{ fixture: JournalFixture; log: DiskLog }> {
  const fixture = await start({ config: { segmentBytes: CAPACITY_BYTES } })
  const log = fixture.logOf(0)
  for (let index = 0; index < 100; index++) await fixture.write(log, 'x'.repeat(20_000))
  log.updateHighWatermark(log.logEndOffset)
  const reported = fixture.fs.space(LOG_DIR)
  fixture.fs.space = () => reported
  fixture.fs.otherProgram.takeAll('bytes')
  await fixture.write(log, 'x'.repeat(20_000))
  await fixture.scheduler.advance(2_000)
  expect(log.spaceShortage).toContain('a file system quota is used up')
  return { fixture, log }
}

test.each<[string, (fixture: JournalFixture, log: DiskLog) => void]>([
  ['DeleteRecords inside the active segment', (_, log) => log.advanceLogStartOffset(80 as Offset)],
  [
    'a topic that enters the trash',
    ({ manager: { trash } }) => {
      trash.put(new Set([TOPIC_ID]))
      trash.evictor.allowEviction([TOPIC_ID])
    },
  ],
])('%s frees space under a quota', async (_, remedy) => {
  const { fixture, log } = await overQuota()
  remedy(fixture, log)
  await fixture.scheduler.advance(8_000)
  expect(fixture.manager.directories).toMatchObject([{ state: 'online', isFull: false }])
})

test('the metadata log takes the trash first, then its own reserve, and then that of the logs', async () => {
  const fixture = await start()
  const { fs, random, accountants, manager } = fixture
  const ports = { fs, random, accountants, logger: silentLogger, open: async () => new MemoryKeyValueStore({}, {}) }
  const store = await openWithReserve(LOG_DIR, { unitBytes: RESERVE_BYTES / 2 }, ports)
  await fixture.write(fixture.logOf(0), 'x'.repeat(200_000))
  manager.trash.put(new Set([TOPIC_ID]))
  manager.trash.evictor.allowEviction([TOPIC_ID])
  const heldAfterWrite = async (): Promise<unknown[]> => {
    fs.otherProgram.takeAll('bytes')
    await store.write([{ kind: 'put', key: 'key', value: Buffer.alloc(150_000) }])
    const sizes = [`${LOG_DIR}/metadata-reserve`, RESERVE].map((path) => fs.sizeBytes(path))
    return [manager.trash.topicIds.size, ...sizes.map((bytes) => bytes === RESERVE_BYTES)]
  }
  expect(await heldAfterWrite()).toEqual([0, true, true])
  expect(await heldAfterWrite()).toEqual([0, false, true])
  expect(await heldAfterWrite()).toEqual([0, false, false])
})

test('a log directory uses the reserve of another one on its disk, but never that of the metadata log', async () => {
  const fixture = await start({ manager: { logDirs: [LOG_DIR, '/other'] } })
  const { fs } = fixture
  fs.writeFile(`${LOG_DIR}/metadata-reserve`, Buffer.alloc(RESERVE_BYTES))
  fs.otherProgram.takeAll('bytes')
  await fixture.write(fixture.logOf(0), 'x'.repeat(1.5 * RESERVE_BYTES))
  expect(fixture.manager.directories).toMatchObject([{ state: 'online' }, { state: 'online' }])
  expect([fixture.logOf(1).space, fs.sizeBytes(`${LOG_DIR}/metadata-reserve`)]).toEqual(['exhausted', RESERVE_BYTES])
})
