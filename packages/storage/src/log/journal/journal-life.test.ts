/** The journal is a short-lived copy, whatever happens to the record in its log. */
import { JournalFixture } from '../../testing/journal-fixture.ts'

/** With few partitions, a flush takes 2 s. */
const LIFE_MS = 7_000

async function keepWriting(fixture: JournalFixture, durationMs: number, intervalMs: number): Promise<void> {
  for (let step = 0; step < durationMs / intervalMs; step++) {
    await fixture.write(fixture.logOf(step % 3), 'other')
    await fixture.scheduler.advance(intervalMs)
  }
}

const isInJournal = (fixture: JournalFixture, value: string): boolean => fixture.findInJournal(value) !== undefined

test.each([
  ['an idle journal', LIFE_MS],
  ['a journal with a write every half second', 500],
  ['a busy journal', 20],
])('a record leaves %s', async (_, intervalMs) => {
  const fixture = await JournalFixture.start()
  await keepWriting(fixture, 500, 100)
  await fixture.writeAll('secret')
  expect(isInJournal(fixture, 'secret')).toBe(true)
  await keepWriting(fixture, LIFE_MS, intervalMs)
  expect(isInJournal(fixture, 'secret')).toBe(false)
  const endOffsets = fixture.partitions.map((partition) => fixture.logOf(partition).logEndOffset)
  await fixture.cutPower()
  expect(fixture.partitions.map((partition) => fixture.logOf(partition).logEndOffset)).toEqual(endOffsets)
  expect(fixture.errors).toEqual([])
})

test('the records of a burst leave the files that a light load reuses only in part, and those that it does not need', async () => {
  const fixture = await JournalFixture.start({ journal: { fileBytes: 8_192 } })
  for (let round = 0; round < 60; round++) await fixture.writeAll('secret')
  expect(fixture.manager.journals()[0]![1].sizeBytes).toBeGreaterThan(3 * 8_192)
  await keepWriting(fixture, LIFE_MS, 500)
  expect(isInJournal(fixture, 'secret')).toBe(false)
})

test('a record leaves a journal that has room for only one file', async () => {
  const fixture = await JournalFixture.start({ journal: { filesMax: 1 } })
  await fixture.writeAll('secret')
  expect(isInJournal(fixture, 'secret')).toBe(true)
  await keepWriting(fixture, LIFE_MS, 20)
  expect(isInJournal(fixture, 'secret')).toBe(false)
})
