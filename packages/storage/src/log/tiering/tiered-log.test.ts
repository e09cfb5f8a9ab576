import { buildBatch, buildEndTransactionMarker, ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 5 as LeaderEpoch
const timestamp = 1_700_000_400_000

function append(log: DiskLog, baseSequence: number, isTransactional = false) {
  const records = [{ timestamp, key: null, value: Buffer.from('x') }]
  const batch = buildBatch(records, { producerId: 7, producerEpoch: 0, baseSequence, transactional: isTransactional })
  return log.appendAsLeader(batch, EPOCH, 'client')
}

/** Returns an empty log that continues another one at offset 4. */
async function continued(isTransactional = false) {
  const source = await new LogFixture().log()
  for (let sequence = 0; sequence < 4; sequence++) append(source, sequence, isTransactional)
  source.tiering.roll()
  const fixture = new LogFixture()
  const log = await fixture.log()
  log.truncateFullyAndStartAt(4 as Offset, 'out-of-range')
  expect(log.tiering.lacksProducers).toBe(true)
  log.tiering.loadProducers(source.tiering.producersAt(4), 4)
  return { fixture, log, source }
}

test.each(['running', 'crashed', 'closed'])('a %s log keeps the producers that it has loaded', async (end) => {
  const { fixture } = await continued()
  for (let life = 0; life < 2; life++) {
    if (end === 'crashed') fixture.crash()
    if (end === 'closed') await fixture.close()
    await fixture.log()
  }
  const log = await fixture.log()
  expect(log.tiering.lacksProducers).toBe(false)
  expect(append(log, 3)).toMatchObject({ kind: 'duplicate', firstOffset: 3 })
  expect(append(log, 9)).toMatchObject({ errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER })
  expect(append(log, 4)).toMatchObject({ kind: 'appended', firstOffset: 4 })
})

test('a truncation to the log start offset restores the loaded producers', async () => {
  const { log } = await continued()
  append(log, 4)
  log.truncateTo(4 as Offset)
  expect(append(log, 4)).toMatchObject({ kind: 'appended', firstOffset: 4 })
  expect(append(log, 9)).toMatchObject({ kind: 'refused' })
})

function appendMarker(log: DiskLog, producerId: number): void {
  const marker = { producerId, producerEpoch: 0, coordinatorEpoch: 0, outcome: 'commit', timestamp } as const
  log.appendAsLeader(buildEndTransactionMarker(marker), EPOCH, 'transaction-marker')
}

test('a log that has appended a marker during the download still gets the producers', async () => {
  const { log, source } = await continued()
  log.truncateFullyAndStartAt(4 as Offset, 'repair')
  appendMarker(log, 8)
  log.tiering.loadProducers(source.tiering.producersAt(4), 4)
  expect(append(log, 3)).toMatchObject({ kind: 'duplicate', firstOffset: 3 })
  expect(log.activeProducers.map(({ producerId }) => producerId)).toEqual([7, 8])
})

test('a log finds the markers above an offset, also after a restart', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  for (const producerId of [1, 2, 3]) {
    appendMarker(log, producerId)
    if (producerId === 2) log.tiering.roll()
  }
  expect(log.tiering.producersWithoutMarker([1, 2, 3, 4], 1)).toEqual([1, 4])
  await fixture.close()
  expect((await fixture.log()).tiering.producersWithoutMarker([1, 2, 3, 4], 1)).toEqual([1, 4])
})

test('a reset forgets the loaded producers', async () => {
  const { log } = await continued()
  log.truncateFullyAndStartAt(4 as Offset, 'repair')
  expect(log.tiering.lacksProducers).toBe(true)
})

test('a transaction that spans the segment boundary is not loaded as open, and its range names the marker', async () => {
  const { log, source } = await continued(true)
  expect(log.hasOpenTransaction(7, 0)).toBe(false)
  const marker = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, outcome: 'abort', timestamp } as const
  source.appendAsLeader(buildEndTransactionMarker(marker), EPOCH, 'transaction-marker')
  expect(source.tiering.abortedRanges(0, 4)).toEqual([{ producerId: 7, firstOffset: 0, lastOffset: 4 }])
})

test('retention deletes only the segments below the log start offset of a tiered log', async () => {
  const log = await new LogFixture().log()
  log.reconfigure({ ...log.config, retentionBytes: 0, remoteStorageEnable: true })
  for (let sequence = 0; sequence < 3; sequence++) {
    append(log, sequence)
    log.tiering.roll()
  }
  log.updateHighWatermark(log.logEndOffset)
  expect(log.applyRetention()).toEqual([])
  log.advanceLogStartOffset(1 as Offset)
  log.applyRetention()
  expect(log.tiering.segments().map(({ baseOffset }) => baseOffset)).toEqual([1, 2, 3])
})

test.each(['local retention and a crash', 'a start from the bucket'])(
  'a tiered log detects retries of the last five batches after %s',
  async (cause) => {
    const [first, second] = [new LogFixture(), new LogFixture()]
    const source = await first.log()
    source.reconfigure({ ...source.config, remoteStorageEnable: true })
    for (let sequence = 0; sequence < 6; sequence++) append(source, sequence)
    source.tiering.roll()
    await first.settle()
    source.updateHighWatermark(source.logEndOffset)
    source.advanceLogStartOffset(source.logEndOffset)
    expect(source.applyRetention()).not.toEqual([])
    const replica = await second.log()
    replica.truncateFullyAndStartAt(source.logEndOffset, 'out-of-range')
    replica.tiering.loadProducers(source.tiering.producersAt(source.logEndOffset), source.logEndOffset)
    first.crash()
    const log = cause === 'a start from the bucket' ? replica : await first.log()
    for (const sequence of [1, 2, 3, 4, 5])
      expect(append(log, sequence)).toMatchObject({ kind: 'duplicate', firstOffset: sequence })
    expect(append(log, 0)).toMatchObject({ errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER })
    expect(append(log, 6)).toMatchObject({ kind: 'appended', firstOffset: 6 })
  },
)

test('a retention pass before the settings arrive keeps the producers of a tiered log', async () => {
  const fixture = new LogFixture({ config: { flushMessages: 1 } })
  const log = await fixture.log()
  log.reconfigure({ ...log.config, remoteStorageEnable: true })
  append(log, 0)
  log.tiering.roll()
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  log.advanceLogStartOffset(log.logEndOffset)
  await fixture.close()
  fixture.fs.removeFile(`${log.directory}/00000000000000000001.snapshot`)
  const loaded = (await fixture.open()).get(log.topicPartition) as DiskLog
  expect(loaded.applyRetention()).not.toEqual([])
  fixture.crash()
  expect(append(await fixture.log(), 0)).toMatchObject({ kind: 'duplicate' })
})
