import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'

/** A follower has copied offsets 0, 2 and 4 from a compacted log. A record at 2 or later has replaced offset 1. */
test.each([
  ['a clean election keeps the records below the cut', { highWatermark: 0, uncleanEnd: 0 }, 3],
  ['an unclean election empties the log', { highWatermark: 5, uncleanEnd: 5 }, 0],
  [
    'an unclean election empties the log, although a crash has lost its high watermark',
    { highWatermark: 0, uncleanEnd: 5 },
    0,
  ],
  ['an unclean election empties the log, although its high watermark lags', { highWatermark: 3, uncleanEnd: 5 }, 0],
])('a truncation after %s', async (_what, { highWatermark, uncleanEnd }, logEndOffset) => {
  const fixture = new LogFixture({ config: { cleanupPolicy: ['compact'] } })
  const log = await fixture.log()
  const replica = { isLeader: () => false, hasFullFollower: () => false, onRetention: () => {} }
  log.attachReplica({ ...replica, uncleanEndOffset: () => uncleanEnd })
  for (const baseOffset of [0, 2, 4]) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: Buffer.from([baseOffset]), value: Buffer.alloc(1) }
    log.appendAsFollower(buildBatch([record], { baseOffset, partitionLeaderEpoch: 0 }), 0 as LeaderEpoch)
  }
  await fixture.settle()
  log.updateHighWatermark(highWatermark as Offset)
  log.truncateTo(3 as Offset, 'divergence')
  expect(log.logEndOffset).toBe(logEndOffset)
})
