import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import { lossBatch } from '../repair/replacement-batches.ts'
import { LOST_OFFSETS_FILE } from './lost-offsets.ts'

const EPOCH = 0 as LeaderEpoch

/** A follower that has received three loss batches, and has not written them yet. */
async function withLosses(): Promise<LogFixture> {
  const fixture = new LogFixture({ config: { flushMessages: 1 } })
  const log = await fixture.log()
  for (const firstOffset of [0, 2, 6])
    log.appendAsFollower(lossBatch({ firstOffset, endOffset: firstOffset + 2, leaderEpoch: EPOCH }, 1), EPOCH)
  return fixture
}

async function rangesOf(fixture: LogFixture): Promise<string[]> {
  return (await fixture.log()).repair.lostRanges.map(({ firstOffset, endOffset }) => `${firstOffset}-${endOffset}`)
}

test('a follower merges adjacent losses, and keeps them in a power failure', async () => {
  const fixture = await withLosses()
  await fixture.settle()
  fixture.crash()
  expect(await rangesOf(fixture)).toEqual(['0-4', '6-8'])
})

test('a loss whose batch was never written is removed from the file', async () => {
  const fixture = await withLosses()
  fixture.kill()
  expect(await rangesOf(fixture)).toEqual([])
  expect(fixture.fs.peek(`${LOG_DIR}/golden-0/${LOST_OFFSETS_FILE}`).toString()).toBe('0\n0\n')
})

test('a truncation removes the later losses', async () => {
  const fixture = await withLosses()
  const log = await fixture.log()
  log.truncateTo(2 as Offset)
  expect(await rangesOf(fixture)).toEqual(['0-2'])
  log.truncateFullyAndStartAt(0 as Offset, 'out-of-range')
  expect(await rangesOf(fixture)).toEqual([])
})

test('a malformed file does not keep the log from loading', async () => {
  const fixture = await withLosses()
  await fixture.close()
  fixture.fs.writeFile(`${LOG_DIR}/golden-0/${LOST_OFFSETS_FILE}`, '0\n1\n4 x\n')
  expect([await rangesOf(fixture), (await fixture.log()).logEndOffset]).toEqual([[], 8])
})
