/** Which writes the journal takes, and which ones a log syncs in its own segment. */
import { logManagerDefaults } from '../../manager/log-manager-options.ts'
import { JournalFixture } from '../../testing/journal-fixture.ts'

const KIBIBYTE = 1024
const LARGE = 'large'.repeat(100)

test('a large write and the only busy log bypass the journal', async () => {
  const fixture = await JournalFixture.start({ journal: { writeBytesMax: 500, soleWritesMax: 2 } })
  await fixture.write(fixture.logOf(1), LARGE)
  for (const value of ['one', 'two', 'three']) await fixture.write(fixture.logOf(0), value)
  expect([LARGE, 'one', 'two', 'three'].filter((value) => fixture.findInJournal(value))).toEqual(['one', 'two'])
})

test('a write that the next sync of its log covers bypasses the journal', async () => {
  const fixture = await JournalFixture.start({ journal: { writeBytesMax: 500 } })
  const log = fixture.logOf(0)
  // The second write waits behind the sync of the first.
  for (let count = 0; count < 2; count++) {
    fixture.append(log, LARGE)
    await fixture.scheduler.advance(0.2)
  }
  await fixture.write(log, 'covered')
  await fixture.write(log, 'later')
  expect(['covered', 'later'].filter((value) => fixture.findInJournal(value))).toEqual(['later'])
  await fixture.cutPower()
  expect(fixture.values(fixture.logOf(0)).slice(2)).toEqual([LARGE, LARGE, 'covered', 'later'])
})

describe('with the default sizes', () => {
  const valueOf = (name: string, kibibytes: number): string => name.padEnd(kibibytes * KIBIBYTE)

  /** Each sync of the fixture takes 1 ms. A disk is seemingly slow if the event loop is busy for most of that time. */
  async function start(disk: string, isBusy = (): boolean => disk === 'seemingly slow'): Promise<JournalFixture> {
    const slowDisk = {
      ...logManagerDefaults.journal.slowDisk,
      syncMs: disk === 'fast' ? 2 : 0.5,
      ...(disk !== 'briefly slow' && { excessMs: 0 }),
    }
    let activeMs = 0
    const loopActiveMs = (): number => (activeMs += isBusy() ? 0.9 : 0)
    const journal = { fileBytes: 4 * 2 ** 20, slowDisk, loopActiveMs }
    const fixture = await JournalFixture.start({ partitions: 35, journal })
    await fixture.scheduler.advance(1_000)
    await fixture.writeAll('timed')
    return fixture
  }

  test.each([
    ['fast', 'no backlog', [16, 32, 64]],
    ['fast', 'a waiting backlog', [16, 32, 64]],
    ['seemingly slow', 'a waiting backlog', [16, 32, 64]],
    ['briefly slow', 'a waiting backlog', [16, 32, 64]],
    ['slow', 'no backlog', [16, 32]],
    ['slow', 'a waiting backlog', [16]],
    ['slow', 'a syncing backlog', [16]],
    ['slow', 'a synced backlog', [16, 32]],
  ])('on a %s disk with %s, the journal takes writes of %j KiB', async (disk, backlog, taken) => {
    const fixture = await start(disk)
    const sizes = [16, 32, 64]
    const bulk = fixture.partitions.slice(sizes.length, backlog === 'no backlog' ? 30 : undefined)
    for (const partition of bulk) fixture.append(fixture.logOf(partition), valueOf('bulk', 16))
    if (backlog === 'a syncing backlog') await fixture.scheduler.advance(0.2)
    if (backlog === 'a synced backlog') await fixture.settle()
    for (const [partition, size] of sizes.entries()) fixture.append(fixture.logOf(partition), valueOf('sized', size))
    await fixture.settle()
    expect(sizes.filter((size) => fixture.findInJournal(valueOf('sized', size)))).toEqual(taken)
    await fixture.cutPower()
    expect(sizes.map((_, partition) => fixture.logOf(partition).logEndOffset)).toEqual([4, 4, 4])
  })

  test('a disk counts as slow for 250 ms after a slow sync, despite fast ones', async () => {
    let isBusy = false
    const fixture = await start('slow', () => isBusy)
    isBusy = true
    await fixture.writeAll('fast')
    await fixture.write(fixture.logOf(1), valueOf('sooner', 64))
    expect(fixture.findInJournal(valueOf('sooner', 64))).toBeUndefined()
    await fixture.scheduler.advance(250)
    await fixture.write(fixture.logOf(0), valueOf('later', 64))
    expect(fixture.findInJournal(valueOf('later', 64))).toBeDefined()
  })
})
