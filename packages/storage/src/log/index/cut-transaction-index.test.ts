/** A power failure must not leave a stale or torn abort entry, which would hide records that the producer commits. */
import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import { encodeAbortedTransactions } from './transaction-index.ts'

const CHECKPOINTED_MS = 61_000
const EPOCH = 0 as LeaderEpoch
const PRODUCER = { producerId: 1, producerEpoch: 0 }

test('an entry whose marker was truncated does not reappear', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  const records = [{ timestamp: 1_700_000_400_000, key: null, value: Buffer.from('x') }]
  const marker = { outcome: 'abort', ...PRODUCER, coordinatorEpoch: 1, timestamp: 1_700_000_400_000 } as const
  log.appendAsLeader(buildBatch(records, { ...PRODUCER, baseSequence: 0, transactional: true }), EPOCH, 'client')
  log.appendAsLeader(buildEndTransactionMarker(marker), EPOCH, 'transaction-marker')
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  expect(log.abortedTransactions(0 as Offset, 2 as Offset)).toHaveLength(1)

  log.truncateTo(1 as Offset)
  fixture.crash()
  const next = await fixture.log()
  for (let i = 0; i < 2; i++) next.appendAsLeader(buildBatch(records), EPOCH, 'client')
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  fixture.crash()
  const again = await fixture.log()
  expect([again.logEndOffset, again.abortedTransactions(0 as Offset, 3 as Offset)]).toEqual([3, []])
})

test.each([
  { torn: 'an offset without its last byte', firstOffset: 250, lastOffset: 256 },
  { torn: 'nothing but zeros behind the producer id', firstOffset: 0, lastOffset: 0 },
])('a torn entry is ignored: $torn', async ({ firstOffset, lastOffset }) => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  const records = Array.from({ length: 300 }, () => ({ timestamp: 1_700_000_400_000, key: null, value: null }))
  log.appendAsLeader(buildBatch(records, { ...PRODUCER, baseSequence: 0, transactional: true }), EPOCH, 'client')
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  const torn = { producerId: PRODUCER.producerId, firstOffset, lastOffset, lastStableOffset: 0 }
  fixture.fs.writeFile(`${LOG_DIR}/golden-0/00000000000000000000.txnindex`, encodeAbortedTransactions([torn]))
  fixture.kill()
  const again = await fixture.log()
  expect([again.logEndOffset, again.abortedTransactions(0 as Offset, 300 as Offset)]).toEqual([300, []])
})

test('startup removes a stale index, so that the next roll does not wait for a sync', async () => {
  const fixture = new LogFixture()
  const records = [{ timestamp: 1_700_000_400_000, key: null, value: null }]
  ;(await fixture.log()).appendAsLeader(buildBatch(records), EPOCH, 'client')
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  const path = `${LOG_DIR}/golden-0/00000000000000000000.txnindex`
  const stale = { producerId: PRODUCER.producerId, firstOffset: 1, lastOffset: 2, lastStableOffset: 3 }
  fixture.fs.writeFile(path, encodeAbortedTransactions([stale]))
  fixture.kill()
  expect([(await fixture.log()).logEndOffset, fixture.fs.exists(path)]).toEqual([1, false])
})
