import { seededRandom } from '@kavka/kernel'
import { batchesIn, buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { offsetFileName } from '../../files/log-directory-names.ts'
import type { LogConfig } from '../../log-config.ts'
import { LogFixture } from '../../testing/log-fixture.ts'
import { BatchView } from '../batches/batch-view.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 0 as LeaderEpoch
const BATCHES = 200
const VALUE_BYTES = 8_000
const STEP_MS = 1_000

/** One active segment. Every tenth batch is a transaction of its own, which the next batch aborts. */
async function filledLog(seed = 1): Promise<{ fixture: LogFixture; log: DiskLog }> {
  const manager = { reserveUnitBytes: 512 * 1024 }
  const fixture = new LogFixture({ seed, manager, capacityBytes: 2 ** 25, config: { retentionMs: 2 ** 40 } })
  const log = await fixture.log()
  for (let offset = 0; offset < BATCHES; offset++) {
    const timestamp = fixture.scheduler.wallMs() - (BATCHES - offset) * STEP_MS
    const producer = { producerId: Math.floor(offset / 10), producerEpoch: 0 }
    const records = [{ timestamp, key: null, value: Buffer.alloc(VALUE_BYTES, offset) }]
    if (offset % 10 === 1) {
      const marker = buildEndTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 0, timestamp })
      log.appendAsLeader(marker, EPOCH, 'coordinator')
    } else {
      const options = offset % 10 === 0 ? { ...producer, baseSequence: 0, transactional: true } : {}
      log.appendAsLeader(buildBatch(records, options), EPOCH, 'client')
    }
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return { fixture, log }
}

async function expectRecordsFrom(fixture: LogFixture, log: DiskLog, startOffset: number): Promise<void> {
  const offsets: number[] = []
  for (let next = startOffset; next < log.logEndOffset;) {
    const request = { startOffset: next as Offset, endOffsetMax: log.logEndOffset, bytesMax: 2 ** 20 }
    const reading = log.read({ ...request, minimum: 'at-least-one-batch', source: 'files' })
    await fixture.settle()
    const read = await reading
    if (read.kind !== 'read') throw new Error(`offset ${next}: ${JSON.stringify(read)}`)
    for (const bytes of read.records)
      for (const step of batchesIn(bytes))
        if (step.kind === 'complete') offsets.push(new BatchView(bytes, step.at).baseOffset)
    next = read.nextOffset
  }
  const expected = Array.from({ length: BATCHES - startOffset }, (_, index) => startOffset + index)
  expect([offsets, log.corruption]).toEqual([expected, null])
  const aborted = log.abortedTransactions(startOffset as Offset, log.logEndOffset)!
  expect(aborted.map(({ firstOffset }) => firstOffset)).toEqual(expected.filter((offset) => offset % 10 === 0))
}

const limit = (change: Partial<LogConfig>) => (log: DiskLog) => log.reconfigure({ ...log.config, ...change })

test.each<[string, (log: DiskLog) => void, number, number]>([
  ['DeleteRecords of all records', (log) => log.advanceLogStartOffset(BATCHES as Offset), BATCHES, BATCHES],
  ['DeleteRecords of a quarter', (log) => log.advanceLogStartOffset(50 as Offset), 50, 50],
  ['retention.bytes', limit({ retentionBytes: 800_000 }), 88, 93],
  ['retention.ms', limit({ retentionMs: 100 * STEP_MS }), 98, 110],
])('%s frees space in the active segment of a full disk', async (_, remedy, startMin, startMax) => {
  const { fixture, log } = await filledLog()
  const { sizeBytes } = log
  fixture.fs.otherProgram.takeAll('bytes')
  remedy(log)
  await fixture.scheduler.advance(8_000)
  expect(log.logStartOffset).toBeGreaterThanOrEqual(startMin)
  expect(log.logStartOffset).toBeLessThanOrEqual(startMax)
  expect(log.sizeBytes).toBeLessThanOrEqual(sizeBytes * (1.05 - startMin / BATCHES))
  expect(log.sizeBytes).toBeGreaterThanOrEqual(log.config.retentionBytes)
  await expectRecordsFrom(fixture, log, log.logStartOffset)
  fixture.crash()
  await expectRecordsFrom(fixture, await fixture.log(), log.logStartOffset)
})

test('retention frees the committed part of a segment that ends with uncommitted records', async () => {
  const { fixture, log } = await filledLog()
  log.updateHighWatermark(190 as Offset)
  fixture.fs.otherProgram.takeAll('bytes')
  limit({ retentionMs: 1 })(log)
  await fixture.scheduler.advance(8_000)
  expect([log.logStartOffset, log.firstSegmentOffset, log.space]).toEqual([190, 190, 'available'])
  await expectRecordsFrom(fixture, log, 190)
})

test.each([
  [false, 0],
  [true, 89],
])(
  'a leader with space deletes inside a segment only for a full follower: %s',
  async (hasFullFollower, startOffset) => {
    const { fixture, log } = await filledLog()
    const replica = { isLeader: () => true, onRetention: () => {}, uncleanEndOffset: () => 0 }
    log.attachReplica({ ...replica, hasFullFollower: () => hasFullFollower })
    limit({ retentionBytes: 800_000 })(log)
    await fixture.scheduler.advance(400_000)
    expect([log.logStartOffset, log.segmentCount]).toEqual([startOffset, 1])
  },
)

test.each(['kill', 'crash'] as const)(
  'a %s at any step of a split loses no record',
  async (stop) => {
    let isInterrupted = true
    for (let step = 0; isInterrupted; step++) {
      const { fixture, log } = await filledLog(step + 1)
      log.advanceLogStartOffset(160 as Offset)
      await Promise.all([log.syncLogStartOffset(), fixture.settle()])
      fixture.fs.otherProgram.takeAll('bytes')
      let stepsLeft = step
      const heal = (['rename', 'truncate', 'sync', 'sync-directory', 'remove'] as const).map((operation) =>
        fixture.fs.inject({
          operation,
          code: 'EIO',
          pathIncludes: log.directory,
          appliesWhile: () => stepsLeft-- <= 0,
        }),
      )
      await fixture.scheduler.advance(2_500)
      isInterrupted = stepsLeft < 0
      if (!isInterrupted) expect([log.firstSegmentOffset, log.segmentCount > 2]).toEqual([160, true])
      if (stop === 'kill') fixture.kill()
      else fixture.crash(seededRandom(step))
      for (const end of heal) end()
      const recovered = await fixture.log()
      expect(recovered.logStartOffset).toBe(160)
      await expectRecordsFrom(fixture, recovered, 160)
    }
  },
  60_000,
)

describe('the producers of records that a split has deleted', () => {
  const batchOf = (producerId: number, baseSequence: number, transactional: boolean): Buffer =>
    buildBatch([{ timestamp: 1_700_000_500_000, key: null, value: Buffer.alloc(VALUE_BYTES) }], {
      producerId,
      producerEpoch: 0,
      baseSequence,
      transactional,
    })

  /** Producer 1 is idempotent, and producer 2 has an open transaction. Both have written only deleted records. */
  async function splitLog(): Promise<{ fixture: LogFixture; log: DiskLog }> {
    const fixture = new LogFixture({ manager: { reserveUnitBytes: 512 * 1024 }, capacityBytes: 2 ** 25 })
    const log = await fixture.log()
    log.appendAsLeader(batchOf(1, 0, false), EPOCH, 'client')
    log.appendAsLeader(batchOf(2, 0, true), EPOCH, 'client')
    for (let offset = 2; offset < BATCHES; offset++) log.appendAsLeader(batchOf(3, offset - 2, false), EPOCH, 'client')
    await fixture.settle()
    log.updateHighWatermark(log.logEndOffset)
    log.advanceLogStartOffset(100 as Offset)
    fixture.fs.otherProgram.takeAll('bytes')
    await fixture.scheduler.advance(2_500)
    expect([log.firstSegmentOffset, log.segmentCount > 3]).toEqual([100, true])
    return { fixture, log }
  }

  test.each<[string, (fixture: LogFixture, log: DiskLog) => void]>([
    ['a power failure', (fixture) => fixture.crash()],
    ['a truncation', (_, log) => log.truncateTo(190 as Offset)],
    [
      'the deletion of a piece and a power failure',
      (fixture, log) => {
        log.advanceLogStartOffset(170 as Offset)
        fixture.applyRetention()
        expect(log.firstSegmentOffset).toBeGreaterThan(100)
        fixture.crash()
      },
    ],
  ])('are still known after %s', async (_, disturb) => {
    const split = await splitLog()
    disturb(split.fixture, split.log)
    const log = await split.fixture.log()
    const { logEndOffset } = log
    log.appendAsLeader(batchOf(1, 0, false), EPOCH, 'client')
    expect(log.logEndOffset).toBe(logEndOffset)
    expect(log.activeProducers.find(({ producerId }) => producerId === 2)?.currentTransactionStartOffset).toBe(1)
  })
})

test('an interrupted split keeps the later segments although a deleted record is corrupt', async () => {
  const { fixture, log } = await filledLog()
  log.advanceLogStartOffset(160 as Offset)
  await Promise.all([log.syncLogStartOffset(), fixture.settle()])
  fixture.fs.otherProgram.takeAll('bytes')
  const path = `${log.directory}/${offsetFileName(0, '.log')}`
  const swaps = (): string[] => fixture.fs.list(log.directory).filter((name) => name.endsWith('.log.swap'))
  const appliesWhile = (): boolean => swaps().length > 0
  const heal = fixture.fs.inject({ operation: 'truncate', code: 'EIO', pathIncludes: path, appliesWhile })
  await fixture.scheduler.advance(2_500)
  fixture.kill()
  heal()
  const pieceBytes = fixture.fs.sizeBytes(`${log.directory}/${swaps()[0]}`)
  const sizeBytes = fixture.fs.sizeBytes(path)
  const file = fixture.fs.open(path, 'read-write')
  file.writevSync([Buffer.alloc(512, 0xff)], 0)
  file.close()
  const recovered = await fixture.log()
  expect([recovered.logEndOffset, fixture.fs.sizeBytes(path)]).toEqual([BATCHES, sizeBytes - pieceBytes])
})
