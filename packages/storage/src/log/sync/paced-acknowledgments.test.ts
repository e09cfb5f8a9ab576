import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'

test('acknowledgments wait for a sync only while twice flush.messages records are unsynced', async () => {
  const fixture = new LogFixture({ config: { flushMessages: 3 } })
  const log = await fixture.log()
  let reported = 0
  log.onDurable(() => (reported = log.durableEndOffset))
  const ends = []
  for (let count = 0; count < 10; count++) {
    log.appendAsLeader(
      buildBatch([{ timestamp: 1_700_000_000_000, key: null, value: null }]),
      0 as LeaderEpoch,
      'client',
    )
    await fixture.scheduler.advance(0)
    ends.push(reported)
  }
  expect(ends).toEqual([1, 2, 3, 4, 5, 5, 5, 5, 5, 5])
  await fixture.settle()
  expect(reported).toBe(10)
})
