import { buildBatch, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const BATCH_BYTES = 200
const CHECKPOINTED = 61_000

function append(log: DiskLog, epoch: number, count: number): void {
  const record = { timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(100, 1), headers: [] }
  for (let i = 0; i < count; i++) log.appendAsLeader(buildBatch([record]), epoch as LeaderEpoch, 'client')
}

const endOf = (log: DiskLog, epoch: number) => log.endOffsetForEpoch(epoch as LeaderEpoch)

/**
 * Writes four batches in each of the epochs 2, 3 and 5, and two batches in epoch 6. Then deletes the first ten batches
 * and kills the process.
 */
async function killedBeforeLogStartIsRecorded(fixture: LogFixture, epochBeforeKill: number): Promise<DiskLog> {
  let log = await fixture.log()
  for (const epoch of [2, 3, 5]) append(log, epoch, 4)
  await fixture.settle()
  log.updateHighWatermark(12 as Offset)
  expect(log.advanceLogStartOffset(10 as Offset)).toBe(true)
  expect(endOf(log, 3)).toEqual({ epoch: 3, endOffset: 10 })
  append(log, epochBeforeKill, 2)
  await fixture.settle()
  fixture.kill()
  await fixture.open()
  log = await fixture.log()
  return log
}

test.each([1_073_741_824, 2 * BATCH_BYTES])(
  'recovers epochs from the batches after an unrecorded log start offset is lost, with segments of %s bytes',
  async (segmentBytes) => {
    const fixture = new LogFixture({ config: { segmentBytes, indexIntervalBytes: BATCH_BYTES } })
    const log = await killedBeforeLogStartIsRecorded(fixture, 6)
    expect([log.logStartOffset, log.logEndOffset]).toEqual([0, 14])
    expect([1, 2, 3, 4, 5, 6].map((epoch) => endOf(log, epoch))).toEqual([
      { epoch: 1, endOffset: 0 },
      { epoch: 2, endOffset: 4 },
      { epoch: 3, endOffset: 8 },
      { epoch: 3, endOffset: 8 },
      { epoch: 5, endOffset: 12 },
      { epoch: 6, endOffset: 14 },
    ])
  },
)

test('recovered epochs are persisted, so a clean start does not rescan', async () => {
  const fixture = new LogFixture()
  await killedBeforeLogStartIsRecorded(fixture, 6)
  await fixture.scheduler.advance(CHECKPOINTED)
  const text = fixture.fs.readFile(`${LOG_DIR}/golden-0/leader-epoch-checkpoint`).toString()
  expect(text).toBe('0\n4\n2 0\n3 4\n5 8\n6 12\n')
})

test('an epoch that spanned the lost log start offset is not duplicated', async () => {
  const log = await killedBeforeLogStartIsRecorded(new LogFixture(), 5)
  expect([2, 3, 5].map((epoch) => endOf(log, epoch)?.endOffset)).toEqual([4, 8, 14])
})

test('epochs below a recorded log start offset are not recovered', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  for (const epoch of [2, 3]) append(log, epoch, 4)
  await fixture.settle()
  log.updateHighWatermark(8 as Offset)
  log.advanceLogStartOffset(6 as Offset)
  await fixture.scheduler.advance(CHECKPOINTED)
  fixture.kill()
  await fixture.open()
  const again = await fixture.log()
  expect(again.logStartOffset).toBe(6)
  expect(endOf(again, 2)).toEqual({ epoch: 2, endOffset: 6 })
})

test.each(['kill', 'clean stop'] as const)(
  'rebuilds a lost epoch file from both sides of the recovery point after a %s',
  async (stop) => {
    const fixture = new LogFixture({ config: { segmentBytes: 4 * BATCH_BYTES, indexIntervalBytes: BATCH_BYTES } })
    const log = await fixture.log()
    for (const epoch of [2, 3]) append(log, epoch, 5)
    await fixture.settle()
    await fixture.scheduler.advance(CHECKPOINTED)
    for (const epoch of [3, 7]) append(log, epoch, 5)
    await fixture.settle()
    if (stop === 'kill') fixture.kill()
    else await fixture.close()
    fixture.fs.removeFile(`${LOG_DIR}/golden-0/leader-epoch-checkpoint`)
    await fixture.open()
    const again = await fixture.log()
    expect([1, 2, 3, 5, 7].map((epoch) => endOf(again, epoch))).toEqual([
      { epoch: 1, endOffset: 0 },
      { epoch: 2, endOffset: 5 },
      { epoch: 3, endOffset: 15 },
      { epoch: 3, endOffset: 15 },
      { epoch: 7, endOffset: 20 },
    ])
  },
)

test('the last sealed batch corrects a low epoch in the file if the active segment is empty', async () => {
  const fixture = new LogFixture()
  append(await fixture.log(), 7, 2)
  await fixture.settle()
  await fixture.close()
  fixture.fs.writeFile(`${LOG_DIR}/golden-0/${'2'.padStart(20, '0')}.log`, '')
  fixture.fs.writeFile(`${LOG_DIR}/golden-0/leader-epoch-checkpoint`, '0\n1\n3 0\n')
  await fixture.open()
  expect(await fixture.log()).toMatchObject({ segmentCount: 2, latestEpoch: 7 })
})

test.each([0, 1])('a read from offset %i corrects a leader epoch that decreases', async (startOffset) => {
  const fixture = new LogFixture()
  append(await fixture.log(), 7, 2)
  await fixture.settle()
  await fixture.close()
  const path = `${LOG_DIR}/golden-0/${'0'.repeat(20)}.log`
  const intact = fixture.fs.readFile(path)
  const corrupt = Buffer.from(intact)
  setBaseOffsetAndLeaderEpoch(corrupt, intact.length / 2, 1, 3)
  fixture.fs.writeFile(path, corrupt)
  await fixture.open()
  const log = await fixture.log()
  const range = { startOffset: startOffset as Offset, endOffsetMax: log.logEndOffset }
  const read = await log.read({ ...range, bytesMax: 1 << 20, minimum: 'none' })
  expect(read.kind === 'read' && Buffer.concat(read.records)).toEqual(
    intact.subarray((startOffset * intact.length) / 2),
  )
})
