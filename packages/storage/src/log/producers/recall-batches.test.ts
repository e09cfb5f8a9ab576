/** Duplicates of batches that are not in the snapshot are detected by reading the log. */
import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { DiskLog } from '../disk-log.ts'
import { logManagerDefaults } from '../../manager/log-manager-options.ts'
import { LogFixture } from '../../testing/log-fixture.ts'

const EPOCH = 0 as LeaderEpoch
const WRITER = 7

function batchOf(sequence: number, producerEpoch = 0, producerId = WRITER): Buffer {
  return buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(100, sequence) }], {
    producerId,
    producerEpoch,
    baseSequence: sequence,
  })
}

/** Writes eight batches of the producer, interleaved with others, across several segments. */
async function written() {
  const fixture = new LogFixture({ config: { segmentBytes: 700 } })
  const log = await fixture.log()
  for (let sequence = 0; sequence < 8; sequence++) {
    log.appendAsLeader(batchOf(sequence), EPOCH, 'client')
    log.appendAsLeader(batchOf(sequence, 0, 8), EPOCH, 'client')
    await fixture.settle()
  }
  expect(log.segmentCount).toBeGreaterThan(3)
  return { fixture, log }
}

function answersTo(log: DiskLog, sequences: readonly number[]): unknown[] {
  return sequences.map((sequence) => {
    const outcome = log.appendAsLeader(batchOf(sequence), EPOCH, 'client')
    return outcome.kind === 'duplicate'
      ? outcome.firstOffset
      : outcome.kind === 'refused'
        ? outcome.errorCode
        : outcome.kind
  })
}

const LAST_FIVE = [3, 4, 5, 6, 7]
const THEIR_OFFSETS = [6, 8, 10, 12, 14]

test('detects duplicates after a clean restart', async () => {
  const { fixture } = await written()
  await fixture.close()
  const log = await fixture.log()
  expect(answersTo(log, LAST_FIVE)).toEqual(THEIR_OFFSETS)
  expect(answersTo(log, [2, 9, 8])).toEqual([
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    'appended',
  ])
})

test('detects duplicates after a truncation', async () => {
  const { log } = await written()
  log.truncateTo(11 as Offset)
  expect(answersTo(log, [1, 2, 3, 4, 5, 6])).toEqual([2, 4, 6, 8, 10, 'appended'])
})

test('ignores batches of an older producer epoch', async () => {
  const { fixture, log: before } = await written()
  before.appendAsLeader(batchOf(0, 1), EPOCH, 'client')
  await fixture.settle()
  await fixture.close()
  const log = await fixture.log()
  expect(log.appendAsLeader(batchOf(7, 1), EPOCH, 'client')).toMatchObject({
    kind: 'refused',
    errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  })
  expect(log.appendAsLeader(batchOf(0, 1), EPOCH, 'client')).toMatchObject({ kind: 'duplicate', firstOffset: 16 })
})

test('detects duplicates after a restart, a compaction and another restart', async () => {
  const fixture = new LogFixture({
    config: { segmentBytes: 700, cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0 },
    manager: {
      recoveryPointCheckpointIntervalMs: 10,
      cleaner: () => ({ ...logManagerDefaults.cleaner(), isEnabled: true, backoffMs: 1_000_000 }),
    },
  })
  const keyed = (sequence: number, producerId: number): Buffer => {
    return buildBatch([{ timestamp: 1_700_000_400_000, key: Buffer.from('k'), value: Buffer.alloc(100) }], {
      producerId,
      producerEpoch: 0,
      baseSequence: sequence,
    })
  }
  const append = async (producerId: number, count: number): Promise<void> => {
    const log = await fixture.log()
    for (let sequence = 0; sequence < count; sequence++)
      expect(log.appendAsLeader(keyed(sequence, producerId), EPOCH, 'client').kind).toBe('appended')
    await fixture.settle()
    log.updateHighWatermark(log.logEndOffset)
  }
  await append(WRITER, 8)
  await fixture.close()
  await append(8, 20)
  await fixture.scheduler.advance(50)
  const { sizeBytes } = await fixture.log()
  await Promise.all([fixture.manager.cleaner.clean(), fixture.scheduler.advance(1_000)])
  expect((await fixture.log()).sizeBytes).toBeLessThan(sizeBytes)
  await fixture.close()
  const log = await fixture.log()
  const outcomes = [2, 3, 4, 5, 6, 7].map((sequence) => log.appendAsLeader(keyed(sequence, WRITER), EPOCH, 'client'))
  expect(outcomes.map(({ kind }) => kind)).toEqual([
    'refused',
    'duplicate',
    'duplicate',
    'duplicate',
    'duplicate',
    'duplicate',
  ])
})

test.each([1, 2, 4])('the search ends at the first of the %i batches of an epoch', async (count) => {
  const { fixture, log } = await written()
  for (let sequence = 0; sequence < count; sequence++) log.appendAsLeader(batchOf(sequence, 1), EPOCH, 'client')
  await fixture.close()
  const reopened = await fixture.log()
  let reads = 0
  const appliesWhile = (): boolean => ++reads < 0
  fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: '00000000000000000000.log', appliesWhile })
  const outcomes = [count + 1, 0].map((sequence) => reopened.appendAsLeader(batchOf(sequence, 1), EPOCH, 'client').kind)
  expect([outcomes, reads]).toEqual([['refused', 'duplicate'], 0])
})
