import { NO_LINEAGE } from '@kavka/controller'
import type { PartitionLineage, RestoredPartition, TierPartition } from '@kavka/controller'
import { silentLogger as logger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { RecordStore } from '@kavka/replication'
import type { PartitionLog } from '@kavka/storage'
import { LogFixture } from '@kavka/storage/testing'
import { openTransactionsOf } from './filler-batches.ts'
import { prepareLog } from './prepare-log.ts'

const leaderEpoch = 5 as LeaderEpoch

function elect(
  { scheduler }: LogFixture,
  log: PartitionLog,
  facts: Partial<PartitionLineage>,
  tier?: object,
  loadProducers = (): void => {},
): void {
  const store = { uploaded: (tier ?? null) as TierPartition | null, loadProducers }
  log.assignEpochStart(leaderEpoch)
  prepareLog(
    { log, lineage: { ...NO_LINEAGE, ...facts }, leaderEpoch, store },
    { kind: 'leading' },
    { logger, scheduler },
  )
}

test('an empty leader of a restored topic gives no record an offset below the restored start', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  elect(fixture, log, { startOffset: 50 })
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
  elect(fixture, log, { cutoverOffset: 2 })
  expect(openTransactionsOf(log).map(({ producerId }) => producerId)).toEqual([2, 3])
})

test('a leader that skips uploaded records loads their producers from the bucket', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  const tier = { startOffset: 0, endOffset: 25, lastEpoch: 1, spanningTransactions: [] }
  const loadProducers = jest.fn()
  elect(fixture, log, {}, tier, loadProducers)
  expect(log.logStartOffset).toBe(25)
  expect(loadProducers).toHaveBeenCalledTimes(1)
})

describe('a committed transaction of producer 7 spans the end of the tier at offset 2', () => {
  const spanningTransactions = [{ producerId: 7, producerEpoch: 0, isAborted: false }]
  const state = { startOffset: 0, endOffset: 2, lastEpoch: 1, spanningTransactions }

  async function withOpenTransaction(start: number, producerId: number, epoch: number) {
    const fixture = new LogFixture()
    const log = await fixture.log()
    log.truncateFullyAndStartAt(start as Offset, 'out-of-range')
    for (const baseSequence of [0, 1, 2, 3]) {
      const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(1) }
      const batch = buildBatch([record], { producerId, producerEpoch: 0, baseSequence, transactional: true })
      log.appendAsLeader(batch, epoch as LeaderEpoch, 'client')
    }
    elect(fixture, log, {}, state)
    return { fixture, log }
  }

  test.each([
    ['commits the part that its log starts with', { start: 2, producerId: 7, epoch: 1 }],
    ['appends the marker to a diverged log', { start: 0, producerId: 8, epoch: 0 }],
  ])('a leader %s, and only once', async (_, { start, producerId, epoch }) => {
    const { fixture, log } = await withOpenTransaction(start, producerId, epoch)
    elect(fixture, log, {}, state)
    expect(log.logEndOffset).toBe(start + 5)
    expect(log.hasOpenTransaction(7, 0)).toBe(false)
    expect(log.tiering.abortedRanges(2, log.logEndOffset)).toEqual([])
  })

  test('a leader whose epochs differ from the tier keeps its later records and its open transaction', async () => {
    const { log } = await withOpenTransaction(0, 7, 0)
    expect([log.logStartOffset, log.logEndOffset, log.hasOpenTransaction(7, 0)]).toEqual([2, 4, true])
  })
})

const MARKERS = [1, 2].map((producerId) => ({
  producerId,
  producerEpoch: 0,
  coordinatorEpoch: 0,
  isCommitted: producerId === 1,
}))

/** Returns a log in which producers 1 and 2 each have an open transaction with one record. */
async function withOpenTransactions(fixture: LogFixture, epoch = 0): Promise<PartitionLog> {
  const log = await fixture.log()
  for (const producerId of [1, 2]) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(1) }
    const batch = buildBatch([record], { producerId, producerEpoch: 0, baseSequence: 0, transactional: true })
    log.appendAsLeader(batch, epoch as LeaderEpoch, 'client')
  }
  await fixture.settle()
  return log
}

function open({ scheduler }: LogFixture, log: PartitionLog, change: Partial<RestoredPartition> = {}): void {
  const source = { isComplete: true, logStartOffset: 1, lastEpoch: 0, endOffset: 2 }
  const closing = { ...source, restoreEpoch: 4, nextOffset: 4, markers: MARKERS, timestamp: 1, ...change }
  const lineage = { ...NO_LINEAGE, closing, producerFloors: [closing.nextOffset] }
  prepareLog({ log, lineage, leaderEpoch, store: new RecordStore(log) }, { kind: 'opened' }, { logger, scheduler })
}

test('a restored log gets its markers once, its log start offset, and no producer state', async () => {
  const fixture = new LogFixture()
  const log = await withOpenTransactions(fixture)
  open(fixture, log)
  open(fixture, log)
  await fixture.settle()
  log.updateHighWatermark(4 as Offset)
  expect(log).toMatchObject({ durableLogStartOffset: 1, logEndOffset: 4, lastStableOffset: 4, activeProducers: [] })
})

test('a replica that crashed between two markers appends the rest', async () => {
  const fixture = new LogFixture()
  const before = await withOpenTransactions(fixture)
  open(fixture, before, { markers: MARKERS.slice(0, 1), nextOffset: 3 })
  await fixture.settle()
  fixture.kill()
  const log = await fixture.log()
  open(fixture, log)
  expect(log).toMatchObject({ logEndOffset: 4, latestEpoch: 4, activeProducers: [] })
})

test('a replica that diverges from the source is left to replication', async () => {
  const fixture = new LogFixture()
  const log = await withOpenTransactions(fixture, 1)
  open(fixture, log)
  expect(log).toMatchObject({ logStartOffset: 0, logEndOffset: 2 })
})

test.each([20, 5_000_000_000])('a lost partition continues at offset %i, also after a restart', async (nextOffset) => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  const lost = { isComplete: false, logStartOffset: 0, lastEpoch: -1, endOffset: 0, markers: [], nextOffset }
  open(fixture, log, lost)
  await fixture.settle()
  fixture.crash()
  expect(await fixture.log()).toMatchObject({ logStartOffset: 0, logEndOffset: nextOffset, corruption: null })
})
