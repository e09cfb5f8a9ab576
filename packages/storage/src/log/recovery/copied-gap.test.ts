import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'

const EPOCH = 0 as LeaderEpoch
const RECORD = { timestamp: 1_700_000_400_000, key: Buffer.from('key'), value: Buffer.alloc(100, 1) }

async function copiedWithGap(segmentBytes: number) {
  const fixture = new LogFixture({ config: { flushMessages: 1, segmentBytes } })
  const log = await fixture.log()
  for (const baseOffset of [0, 1, 50])
    log.appendAsFollower(buildBatch([RECORD], { baseOffset, partitionLeaderEpoch: EPOCH }), EPOCH)
  await fixture.settle()
  return { fixture, log }
}

test.each([200, 10_000])('a last batch after a copied gap survives a crash (segments of %i bytes)', async (bytes) => {
  const { fixture } = await copiedWithGap(bytes)
  for (let count = 0; count < 2; count++) {
    fixture.crash()
    const log = await fixture.log()
    expect([log.corruption, log.logEndOffset]).toEqual([null, 51])
  }
})

test('an emptied log no longer counts as compacted', async () => {
  const { fixture, log } = await copiedWithGap(10_000)
  log.truncateFullyAndStartAt(0 as Offset, 'out-of-range')
  fixture.crash()
  expect((await fixture.log()).cleaner.cleanedEndOffset).toBeNull()
})
