/** Reads through the tail cache stay gapless and correct when a replica switches between leader and follower. */
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { LogReadOutcome } from '../../partition-log.ts'
import { LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const RECORDS_PER_BATCH = 3

function batch(baseOffset: number, epoch: number): Buffer {
  const records = Array.from({ length: RECORDS_PER_BATCH }, (_, index) => ({
    timestamp: 1_700_000_000_000,
    key: null,
    value: Buffer.from(`${baseOffset + index}`),
    headers: [],
  }))
  return buildBatch(records, { baseOffset, partitionLeaderEpoch: epoch })
}

function lead(log: DiskLog, epoch: number, batches: number): void {
  for (let i = 0; i < batches; i++) log.appendAsLeader(batch(0, 0), epoch as LeaderEpoch, 'client')
}

function follow(log: DiskLog, epoch: number, batches: number): void {
  for (let i = 0; i < batches; i++) log.appendAsFollower(batch(log.logEndOffset, epoch), epoch as LeaderEpoch)
}

function read(log: DiskLog, startOffset: number): LogReadOutcome | Promise<LogReadOutcome> {
  return log.read({
    startOffset: startOffset as Offset,
    endOffsetMax: log.logEndOffset,
    bytesMax: 1_000_000,
    minimum: 'at-least-one-batch',
  })
}

/** Returns the base offsets of the batches in a read result. */
function batchesIn(outcome: LogReadOutcome): number[] {
  if (outcome.kind !== 'read') throw new Error(outcome.kind)
  const bytes = Buffer.concat(outcome.records)
  const offsets: number[] = []
  for (let at = 0; at < bytes.length; at += 12 + bytes.readInt32BE(at + 8))
    offsets.push(Number(bytes.readBigInt64BE(at)))
  return offsets
}

test('leader appends are read from memory and follower appends from the file', async () => {
  const log = await new LogFixture().log()
  lead(log, 0, 2)
  expect(read(log, 0)).not.toBeInstanceOf(Promise)
  follow(log, 1, 2)
  const reading = read(log, 0)
  expect(reading).toBeInstanceOf(Promise)
  expect(batchesIn(await reading)).toEqual([0, 3, 6, 9])
})

test('a re-elected leader serves new records from memory and the whole log without gaps', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  lead(log, 0, 2)
  follow(log, 1, 2)
  lead(log, 2, 2)
  for (const start of [0, 3, 6, 9])
    expect(batchesIn(await read(log, start))).toEqual([0, 3, 6, 9, 12, 15].filter((base) => base >= start))
  const newest = read(log, 12)
  expect(newest).not.toBeInstanceOf(Promise)
  expect(batchesIn(await newest)).toEqual([12, 15])
  await fixture.settle()
  expect(batchesIn(await read(log, 0))).toEqual([0, 3, 6, 9, 12, 15])
})

test.each([1, Number.MAX_SAFE_INTEGER])(
  'records that replace a truncated tail of the same length trigger onDurable, flush.messages=%s',
  async (flushMessages) => {
    const fixture = new LogFixture({ config: { flushMessages } })
    const log = await fixture.log()
    lead(log, 0, 2)
    await fixture.settle()
    const told: number[] = []
    log.onDurable(() => told.push(log.durableEndOffset))
    log.truncateTo(3 as Offset)
    follow(log, 1, 1)
    await fixture.settle()
    expect(told.at(-1)).toBe(6)
    log.truncateFullyAndStartAt(3 as Offset, 'out-of-range')
    follow(log, 2, 1)
    await fixture.settle()
    expect(told).toEqual([6, 6])
  },
)

test('a copy that is larger than a slab is cached in several slabs', async () => {
  const fixture = new LogFixture({ manager: { tailCacheBytesMax: 4 * 2 ** 20 } })
  const log = await fixture.log()
  const records = [{ timestamp: 1, key: null, value: Buffer.alloc(10_000) }]
  const batches = Array.from({ length: 150 }, (_, baseOffset) =>
    buildBatch(records, { baseOffset, partitionLeaderEpoch: 0 }),
  )
  log.appendAsFollower(Buffer.concat(batches), 0 as LeaderEpoch, 'cached')
  for (const first of [0, 75]) {
    const outcome = read(log, first) as LogReadOutcome & { readonly kind: 'read' }
    expect(Buffer.concat(outcome.records).equals(Buffer.concat(batches.slice(first, first + 99)))).toBe(true)
    expect(new Set(outcome.records.map(({ buffer }) => buffer.byteLength))).toEqual(new Set([2 ** 20]))
  }
  await fixture.close()
})
