/** A journal entry applies only to the history that it was written for. */
import { batchSizeBytes, buildBatch, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import { offsetFileName } from '../../files/log-directory-names.ts'
import { JournalFixture } from '../../testing/journal-fixture.ts'
import { LOG_DIR } from '../../testing/log-fixture.ts'

const segmentPath = (baseOffset: number): string => `${LOG_DIR}/golden-0/${offsetFileName(baseOffset, '.log')}`
const SEGMENT = segmentPath(0)
const OWN = ['first', 'second', 'never 1', 'never 2']

/** Offsets 2 and 3 of each log exist only in the journal. */
async function crashed(): Promise<JournalFixture> {
  const fixture = await JournalFixture.start()
  for (const value of OWN.slice(2)) await fixture.writeAll(value)
  fixture.crash()
  return fixture
}

function batch(offset: number, leaderEpoch: number, value: string): Buffer {
  const built = buildBatch([
    { timestamp: 1_700_000_500_000, key: Buffer.from('key'), value: Buffer.from(`<${value}>`) },
  ])
  setBaseOffsetAndLeaderEpoch(built, 0, offset, leaderEpoch)
  return built
}

/** Each function gets the two batches that all replicas share, and returns the segments of the other broker. */
test.each<[string, (shared: Buffer) => Record<number, Buffer[]>]>([
  ['batches of the same size', (shared) => ({ 0: [shared, batch(2, 1, 'later 1'), batch(3, 1, 'later 2')] })],
  ['fewer batches', (shared) => ({ 0: [shared, batch(2, 1, 'later 1')] })],
  ['a batch of zeros across the entries', () => ({ 0: [batch(0, 0, 'first'), batch(1, 1, '\0'.repeat(999))] })],
  ['a later epoch that ends where the entries start', () => ({ 0: [batch(0, 0, 'first'), batch(1, 1, 'other1')] })],
  ['a segment that was rolled earlier', (shared) => ({ 0: [shared], 2: [batch(2, 1, 'later 1')] })],
])('a replay leaves a copied partition unchanged: %s', async (_, segmentsOf) => {
  const fixture = await crashed()
  const copied = Object.entries(segmentsOf(fixture.fs.peek(SEGMENT))).map(
    ([baseOffset, batches]) => [segmentPath(Number(baseOffset)), Buffer.concat(batches)] as const,
  )
  for (const [path, content] of copied) fixture.fs.writeFile(path, content)
  await fixture.open()
  expect(copied.map(([path]) => [path, fixture.fs.peek(path)])).toEqual(copied)
  // The skipped records may have been acknowledged, so an election must not count this replica as complete.
  expect(fixture.logOf(0).corruption?.found).toBe('missing-tail')
  expect(fixture.fs.list(LOG_DIR).some((name) => name.endsWith('.corrupt'))).toBe(true)
  expect([fixture.values(fixture.logOf(1)), fixture.logOf(1).corruption]).toEqual([OWN, null])
})

test.each<[string, (written: Buffer) => Buffer]>([
  ['a torn batch', (written) => written.subarray(0, 30)],
  ['zeros before an intact batch', (written) => written.fill(0, 0, written.length / 2)],
  ['zeros in the offset of an intact batch', (written) => written.fill(0, 0, 8)],
  ['a flipped high bit in the offset of an intact batch', (written) => written.fill(0x10, 2, 3)],
  ['a flipped sign in the offset of an intact batch', (written) => written.fill(0x80, 0, 1)],
  ['a flipped low bit in the offset of an intact batch', (written) => written.fill(0x03, 7, 8)],
  ['a flipped offset before a torn batch', (written) => written.fill(0x01, 6, 7).subarray(0, -30)],
  ['garbage', (written) => written.fill(0x5a)],
])('a replay fills a gap in its own history: %s', async (_, damage) => {
  const fixture = await JournalFixture.start()
  const synced = fixture.fs.peek(SEGMENT)
  for (const value of OWN.slice(2)) await fixture.writeAll(value)
  const whole = fixture.fs.peek(SEGMENT)
  fixture.crash()
  fixture.fs.writeFile(SEGMENT, Buffer.concat([synced, damage(Buffer.from(whole.subarray(synced.length)))]))
  await fixture.open()
  expect([fixture.fs.peek(SEGMENT), fixture.logOf(0).corruption, fixture.errors]).toEqual([whole, null, []])
})

test('a replay continues after a synced batch with an offset that no segment can hold', async () => {
  const fixture = await crashed()
  const synced = Buffer.from(fixture.fs.peek(SEGMENT))
  synced[batchSizeBytes(synced, 0) + 2] = 0x10
  fixture.fs.writeFile(SEGMENT, synced)
  await fixture.open()
  expect([fixture.logOf(0).logEndOffset, fixture.fs.peek(SEGMENT).includes('never 2')]).toEqual([4, true])
})
