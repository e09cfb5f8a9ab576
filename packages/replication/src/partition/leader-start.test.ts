import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import { LogFixture } from '@kavka/storage/testing'
import type { PartitionTier } from '../tier-port.ts'
import { openTransactionsOf } from './filler-batches.ts'
import { startLeading } from './leader-start.ts'
import type { LinkOrigin } from './link-origin.ts'

function elect({ scheduler }: LogFixture, log: PartitionLog, facts: Partial<Parameters<typeof startLeading>[0]>): void {
  const replica = { log, records: { tier: null }, linkOrigin: null, restoredStartOffset: 0, ...facts }
  startLeading(replica, 5 as LeaderEpoch, { logger: silentLogger, scheduler })
}

test('an empty leader of a restored topic gives no record an offset below the restored start', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  elect(fixture, log, { restoredStartOffset: 50 })
  expect(log.logEndOffset).toBe(50)
})

test("a leader aborts an open transaction of a link's source, but none with local records", async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  const append = (producerId: number, baseSequence = 0): void => {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(1) }
    const batch = buildBatch([record], { producerId, producerEpoch: 0, baseSequence, transactional: true })
    log.appendAsLeader(batch, 0 as LeaderEpoch, 'client')
  }
  log.forgetProducersBelow(2 as Offset)
  for (const producerId of [1, 2, 3]) append(producerId)
  append(2, 1)
  elect(fixture, log, { linkOrigin: { nextOffset: 2 } as LinkOrigin })
  expect(openTransactionsOf(log).map(({ producerId }) => producerId)).toEqual([2, 3])
})

describe('a committed transaction of producer 7 spans the end of the tier at offset 2', () => {
  const spanningTransactions = [{ producerId: 7, producerEpoch: 0, isAborted: false }]
  const state = { startOffset: 0, endOffset: 2, lastEpoch: 1, spanningTransactions }
  const records = { tier: { state, elected() {}, loadProducers() {} } as unknown as PartitionTier }

  async function withOpenTransaction(start: number, producerId: number, epoch: number) {
    const fixture = new LogFixture()
    const log = await fixture.log()
    log.truncateFullyAndStartAt(start as Offset, 'out-of-range')
    for (const baseSequence of [0, 1, 2, 3]) {
      const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(1) }
      const batch = buildBatch([record], { producerId, producerEpoch: 0, baseSequence, transactional: true })
      log.appendAsLeader(batch, epoch as LeaderEpoch, 'client')
    }
    elect(fixture, log, { records })
    return { fixture, log }
  }

  test.each([
    ['commits the part that its log starts with', { start: 2, producerId: 7, epoch: 1 }],
    ['appends the marker to a diverged log', { start: 0, producerId: 8, epoch: 0 }],
  ])('a leader %s, and only once', async (_, { start, producerId, epoch }) => {
    const { fixture, log } = await withOpenTransaction(start, producerId, epoch)
    elect(fixture, log, { records })
    expect(log.logEndOffset).toBe(start + 5)
    expect(log.hasOpenTransaction(7, 0)).toBe(false)
    expect(log.tiering.abortedRanges(2, log.logEndOffset)).toEqual([])
  })

  test('a leader whose epochs differ from the tier keeps its later records and its open transaction', async () => {
    const { log } = await withOpenTransaction(0, 7, 0)
    expect([log.logStartOffset, log.logEndOffset, log.hasOpenTransaction(7, 0)]).toEqual([2, 4, true])
  })
})
