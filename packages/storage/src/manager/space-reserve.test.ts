import { roomForCopies } from '@kavka/kernel'
import { JournalFixture } from '../testing/journal-fixture.ts'
import { LOG_DIR, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const CAPACITY_BYTES = 4 * 1024 * 1024
const FILLER = '/other-data'

async function filled(options: Parameters<typeof JournalFixture.start>[0], ageMs: number): Promise<JournalFixture> {
  const fixture = await JournalFixture.start({ capacityBytes: CAPACITY_BYTES, ...options })
  await fixture.scheduler.advance(ageMs)
  await fixture.writeAll('kept')
  fixture.kill()
  if (ageMs === 0) fixture.fs.removeFile(`${LOG_DIR}/space-reserve`)
  fixture.fs.writeFile(FILLER, Buffer.alloc(fixture.fs.space(LOG_DIR).usableBytes))
  return fixture
}

test.each([
  ['with a journal', {}, 1_000],
  ['without a journal', { journal: { writeBytesMax: 0 } }, 1_000],
  ['with a journal and before it had a reserve', {}, 0],
])('a node starts on a full disk %s', async (_, options, ageMs) => {
  const fixture = await filled(options, ageMs)
  await fixture.open()
  await fixture.scheduler.advance(70_000)
  expect(fixture.manager.directories[0]!.state).toBe('online')
  expect(fixture.values(fixture.logOf(0))).toEqual(['first', 'second', 'kept'])
  expect(fixture.logOf(0).spaceShortage).toContain('Log directory /data is full')
})

test('a full directory takes no records until space is freed, also after another restart', async () => {
  const fixture = await filled({ journal: { writeBytesMax: 0 } }, 1_000)
  await fixture.open()
  await fixture.close()
  await fixture.open()
  expect(fixture.logOf(0).spaceShortage).not.toBeNull()
  const offsets = fixture.manager.getOrCreate({ ...PARTITION, topic: '__consumer_offsets' }, TOPIC_ID, fixture.config)
  expect(offsets).toMatchObject({ value: { spaceShortage: null } })
  fixture.fs.removeFile(FILLER)
  await fixture.scheduler.advance(1_000)
  expect(fixture.logOf(0).spaceShortage).toBeNull()
  expect(fixture.fs.sizeBytes(`${LOG_DIR}/space-reserve`)).toBe(64 * 1024)
})

test('the reserve exists when the start completes, and survives a power failure', async () => {
  const fixture = await JournalFixture.start({ capacityBytes: CAPACITY_BYTES })
  fixture.crash()
  expect(fixture.fs.sizeBytes(`${LOG_DIR}/space-reserve`)).toBe(64 * 1024)
})

test('the room of the replayed journal does not end the shortage', async () => {
  const fixture = await filled({}, 1_000)
  await fixture.open()
  const reserveBytes = 64 * 1024
  const lackingBytes = reserveBytes - roomForCopies({ totalBytes: CAPACITY_BYTES, freeBytes: 0 })
  const { usableBytes } = fixture.fs.space(LOG_DIR)
  fixture.fs.writeFile(FILLER, Buffer.alloc(fixture.fs.sizeBytes(FILLER) - (lackingBytes - usableBytes) - 16 * 1024))
  await fixture.scheduler.advance(1_000)
  expect(fixture.manager.directories[0]!.isFull).toBe(true)
})
