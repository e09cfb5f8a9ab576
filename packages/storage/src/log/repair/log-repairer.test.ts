import { batchesIn, buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { MissingBatches, ReplicaBatches } from '../../partition-log.ts'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import { BatchView } from '../batches/batch-view.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 3 as LeaderEpoch
const SEGMENT = `${LOG_DIR}/golden-0/00000000000000000000.log`
const CHECKPOINT_MS = 5_100
/** The leader epoch has no checksum, and a change does not affect the records. */
const isEpochByte = (at: number): boolean => at >= 12 && at < 16

function batchOf(index: number, options: Parameters<typeof buildBatch>[1] = {}): Buffer {
  const value = Buffer.from(`${index}`.repeat(35))
  return buildBatch(
    [1, 2].map(() => ({ key: null, value, timestamp: 1_700_000_500_000 })),
    options,
  )
}

/** Writes batches of two records each. */
async function written(count: number, how: 'synced' | 'committed', segmentBytes = 1 << 20) {
  const fixture = new LogFixture({ config: { flushMessages: 1, indexIntervalBytes: 200, segmentBytes } })
  const log = await fixture.log()
  const batches = Array.from({ length: count }, (_, index) => batchOf(index))
  for (const batch of batches) log.appendAsLeader(batch, EPOCH, 'client')
  await fixture.settle()
  if (how === 'committed') {
    log.updateHighWatermark(log.logEndOffset)
    await fixture.scheduler.advance(CHECKPOINT_MS)
  }
  return { fixture, log, batches }
}

function flip({ fs }: LogFixture, position: number, path = SEGMENT, bits = 0x04): void {
  fs.corrupt(path, position, Buffer.of(fs.peek(path)[position]! ^ bits))
}

const noReplica = (): Promise<ReplicaBatches> => Promise.resolve({ kind: 'none' })

function replicaWith(batches: readonly Buffer[]) {
  return ({ firstOffset }: MissingBatches): Promise<ReplicaBatches> => {
    const records = batches.find((batch) => new BatchView(batch, 0).baseOffset === firstOffset)
    return Promise.resolve(records === undefined ? { kind: 'none' } : { kind: 'batches', records })
  }
}

async function repair(fixture: LogFixture, log: DiskLog, source = replicaWith([])): Promise<string> {
  let outcome: string | null = null
  void log.repair.replaceCorruptBatches(source).then((result) => (outcome = result))
  await fixture.scheduler.runUntil(() => outcome !== null)
  return outcome!
}

/** Reads as a consumer does, with a repair after each error. Returns the base offsets of the batches with records. */
async function served(fixture: LogFixture, log: DiskLog, source = replicaWith([])): Promise<number[]> {
  const offsets: number[] = []
  log.repair.skipMissingTail((EPOCH + 1) as LeaderEpoch)
  for (let startOffset = log.logStartOffset; startOffset < log.logEndOffset;) {
    if (log.corruption !== null) expect(await repair(fixture, log, source)).toBe('repaired')
    const endOffsetMax = log.logEndOffset
    const read = await log.read({ startOffset, endOffsetMax, bytesMax: 1 << 20, minimum: 'at-least-one-batch' })
    if (read.kind !== 'read') {
      expect(log.corruption).not.toBeNull()
      continue
    }
    const records = Buffer.concat(read.records)
    for (const batch of Array.from(batchesIn(records), ({ at }) => new BatchView(records, at)))
      if (batch.recordCount > 0) offsets.push(batch.baseOffset)
    expect(read.nextOffset).toBeGreaterThan(startOffset)
    startOffset = read.nextOffset
  }
  return offsets
}

function setAsideFiles({ fs }: LogFixture): Buffer[] {
  return fs
    .list(LOG_DIR)
    .filter((name) => name.endsWith('-aside'))
    .flatMap((name) => fs.list(`${LOG_DIR}/${name}`).map((file) => `${LOG_DIR}/${name}/${file}`))
    .filter((path) => path.endsWith('.log'))
    .map((path) => fs.peek(path))
}

describe.each([
  ['synced', 'killed'],
  ['committed', 'killed'],
  ['committed', 'closed'],
] as const)('a flipped byte in a %s log that was %s', (how, end) => {
  const ALL = [0, 2, 4, 6]
  /** Every byte of the header, and one in the records. */
  const places = [...Array(62).keys()].filter((at) => !isEpochByte(at)).concat(batchOf(0).length - 9)
  const cases = [0, 2, 3].flatMap((index) => places.map((at) => [at, index] as const))

  test.each(cases)('at byte %i of batch %i loses at most that batch, and reuses no offset', async (at, index) => {
    const { fixture, batches } = await written(4, how)
    if (end === 'killed') fixture.kill()
    else await fixture.close()
    flip(fixture, index * batches[0]!.length + at)
    const log = await fixture.log()
    const offsets = await served(fixture, log)
    const isLost = !offsets.includes(index * 2)
    expect(isLost ? offsets.toSpliced(index, 0, index * 2) : offsets).toEqual(ALL)
    expect(log.logEndOffset).toBeGreaterThanOrEqual(8)
    expect(setAsideFiles(fixture)).toHaveLength(1)
    expect(log.repair.lostOffsetCount > 0).toBe(isLost)
  })
})

test('a record count that cannot fit in the corrupt last batch does not move the log end offset', async () => {
  const { fixture, batches } = await written(2, 'synced')
  fixture.kill()
  fixture.fs.corrupt(SEGMENT, batches[0]!.length + 57, Buffer.of(0, 0, 0, 242, 9, 9))
  const log = await fixture.log()
  expect([await served(fixture, log), log.logEndOffset, log.repair.lostOffsetCount]).toEqual([[0], 4, 2])
})

test.each([
  ['last offset delta', 26],
  ['record count', 60],
])('a corrupt %s of a transaction marker at the log end is corrected', async (_, at) => {
  const { fixture, log: before, batches } = await written(1, 'synced')
  const producer = { producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1_700_000_500_000 }
  const place = { baseOffset: 2, partitionLeaderEpoch: EPOCH }
  before.appendAsFollower(buildEndTransactionMarker({ ...producer, ...place, outcome: 'abort' }), EPOCH)
  await fixture.settle()
  fixture.kill()
  flip(fixture, batches[0]!.length + at, SEGMENT, 0x03)
  const log = await fixture.log()
  expect([await served(fixture, log), log.logEndOffset, log.repair.lostOffsetCount]).toEqual([[0, 2], 3, 0])
})

test('recovery keeps the intact batches after a corrupt one, and changes no byte', async () => {
  const { fixture } = await written(9, 'synced')
  fixture.kill()
  flip(fixture, 250)
  const bytes = fixture.fs.peek(SEGMENT)
  for (let start = 0; start < 2; start++) {
    const log = await fixture.log()
    expect([log.corruption?.found, log.corruption?.offset, log.logEndOffset]).toEqual(['at-start', 2, 18])
    expect(fixture.manager.previousBrokerEpoch).toBe(-1)
    await fixture.close()
  }
  expect(fixture.fs.peek(SEGMENT)).toEqual(bytes)
})

test('corruption in several segments is repaired with batches from another replica, durably', async () => {
  const { fixture, log: before, batches } = await written(9, 'committed', 500)
  const paths = fixture.fs.list(before.directory).filter((name) => name.endsWith('.log'))
  fixture.kill()
  for (const name of paths) flip(fixture, 400, `${before.directory}/${name}`)
  const all = batches.map((_, index) => index * 2)
  expect(await served(fixture, await fixture.log(), replicaWith(batches))).toEqual(all)
  fixture.crash()
  const log = await fixture.log()
  expect([log.corruption, await served(fixture, log), setAsideFiles(fixture).length > 0]).toEqual([null, all, true])
})

test('no offset is skipped while a replica that may have it does not respond', async () => {
  const { fixture } = await written(4, 'committed')
  fixture.kill()
  flip(fixture, 250)
  const log = await fixture.log()
  expect(await repair(fixture, log, () => Promise.resolve({ kind: 'unknown' }))).toBe('postponed')
  expect([log.corruption?.offset, log.repair.lostOffsetCount]).toEqual([2, 0])
  expect(await repair(fixture, log, noReplica)).toBe('repaired')
  expect([log.corruption, log.repair.lostOffsetCount]).toEqual([null, 2])
})

test('a log that ends below its checkpointed high watermark continues after the lost offsets', async () => {
  const { fixture, batches } = await written(4, 'committed')
  fixture.kill()
  fixture.fs.writeFile(SEGMENT, fixture.fs.peek(SEGMENT).subarray(0, 2 * batches[0]!.length + 20))
  for (let start = 0; start < 2; start++) {
    const log = await fixture.log()
    log.updateHighWatermark(log.logEndOffset)
    expect([log.corruption?.found, log.logEndOffset]).toEqual(['missing-tail', 4])
    await fixture.close()
  }
  const log = await fixture.log()
  expect([await served(fixture, log), log.corruption, log.repair.lostOffsetCount]).toEqual([[0, 2], null, 4])
  expect(log.appendAsLeader(batchOf(9), 4 as LeaderEpoch, 'client')).toMatchObject({ firstOffset: 8 })
  expect(setAsideFiles(fixture).map(({ length }) => length)).toEqual([20])
})

test('zeros after a power failure are a torn write, but the intact batches after them are set aside', async () => {
  const { fixture, batches } = await written(4, 'synced')
  const { length } = batches[0]!
  fixture.crash()
  fixture.fs.corrupt(SEGMENT, length, Buffer.alloc(length))
  const log = await fixture.log()
  expect([log.corruption, log.logEndOffset]).toEqual([null, 2])
  expect(setAsideFiles(fixture).map((file) => file.length)).toEqual([3 * length])
})

test('zeros after a power failure are still a torn write if the first recovery is killed', async () => {
  const { fixture, batches } = await written(4, 'synced')
  const { length } = batches[0]!
  fixture.crash()
  fixture.fs.corrupt(SEGMENT, length, Buffer.alloc(length))
  fixture.fs.inject({ operation: 'truncate', code: 'EIO', pathIncludes: '.log', times: 1 })
  fixture.fs.inject({ operation: 'remove', code: 'EIO', pathIncludes: '.lock', times: 1 })
  expect((await fixture.tryOpen()).ok).toBe(false)
  fixture.kill()
  const log = await fixture.log()
  expect([log.corruption, log.logEndOffset]).toEqual([null, 2])
})

test('a flipped byte after a power failure is corruption, even if the batch ends in zeros', async () => {
  const batch = (): Buffer => buildBatch([{ key: null, value: Buffer.alloc(600), timestamp: 1 }])
  for (const at of [5, 19, 30, 65]) {
    const { fixture, log: before } = await written(0, 'synced')
    for (let count = 0; count < 3; count++) before.appendAsLeader(batch(), EPOCH, 'client')
    await fixture.settle()
    fixture.crash()
    flip(fixture, batch().length + at)
    const { corruption, logEndOffset } = await fixture.log()
    expect([at, corruption?.offset, logEndOffset]).toEqual([at, 1, 3])
  }
})

test('zeros are corruption if the host has not rebooted', async () => {
  const { fixture, batches } = await written(4, 'synced')
  fixture.kill()
  fixture.fs.corrupt(SEGMENT, batches[0]!.length, Buffer.alloc(batches[0]!.length))
  expect(await served(fixture, await fixture.log())).toEqual([0, 4, 6])
})

test('batches inside the value of a torn record are not mistaken for intact batches', async () => {
  const { fixture, log: before } = await written(1, 'synced')
  const inner = [2, 4, 6].map((offset) => batchOf(offset, { baseOffset: offset, partitionLeaderEpoch: EPOCH }))
  before.appendAsLeader(buildBatch([{ key: null, value: Buffer.concat(inner), timestamp: 1 }]), EPOCH, 'client')
  await fixture.settle()
  fixture.kill()
  fixture.fs.writeFile(SEGMENT, fixture.fs.peek(SEGMENT).subarray(0, -1))
  const log = await fixture.log()
  expect([log.corruption, log.logEndOffset, setAsideFiles(fixture)]).toEqual([null, 2, []])
})

test('a corrupt abort marker is corrected, so its transaction stays aborted', async () => {
  const { fixture, log: before } = await written(0, 'synced')
  const producer = { producerId: 7, producerEpoch: 0 }
  for (const [index, outcome] of (['abort', 'commit'] as const).entries()) {
    const data = batchOf(index, { ...producer, baseSequence: index * 2, transactional: true })
    const marker = buildEndTransactionMarker({ ...producer, outcome, coordinatorEpoch: 1, timestamp: 1 })
    before.appendAsLeader(data, EPOCH, 'client')
    before.appendAsLeader(marker, EPOCH, 'transaction-marker')
  }
  await fixture.settle()
  fixture.kill()
  flip(fixture, batchOf(0).length + 45)
  const log = await fixture.log()
  expect(await served(fixture, log)).toEqual([0, 2, 3, 5])
  log.updateHighWatermark(log.logEndOffset)
  expect([log.hasProducerGap, log.lastStableOffset]).toEqual([false, 6])
  expect(log.abortedTransactions(0 as Offset, 6 as Offset)).toMatchObject([{ producerId: 7, firstOffset: 0 }])
})

test('deleted records stay deleted after a flipped byte in the log start offset checkpoint', async () => {
  const { fixture, log: before } = await written(4, 'committed')
  before.advanceLogStartOffset(2 as Offset)
  await fixture.close()
  const path = `${LOG_DIR}/log-start-offset-checkpoint`
  flip(fixture, fixture.fs.peek(path).indexOf('golden 0 2') + 9, path)
  expect(await served(fixture, await fixture.log())).toEqual([2, 4, 6])
})

test('changed digits in both halves of the log start offset checkpoint do not move the log start offset', async () => {
  const { fixture, log: before } = await written(4, 'committed')
  before.advanceLogStartOffset(2 as Offset)
  await fixture.close()
  const path = `${LOG_DIR}/log-start-offset-checkpoint`
  flip(fixture, fixture.fs.peek(path).indexOf('golden 0 2') + 9, path)
  flip(fixture, fixture.fs.peek(path).lastIndexOf('golden 0 2') + 9, path, 0x01)
  expect((await fixture.log()).logStartOffset).toBe(2)
})

test('a flipped byte in a time index does not make retention delete a segment', async () => {
  const { fixture } = await written(9, 'committed', 500)
  await fixture.close()
  flip(fixture, 3, SEGMENT.replace('.log', '.timeindex'), 0x80)
  const log = await fixture.log()
  log.updateHighWatermark(log.logEndOffset)
  fixture.applyRetention()
  expect(log.logStartOffset).toBe(0)
})

test.each(['killed', 'closed'])('a log that was %s and then removed does not reuse its offsets', async (end) => {
  const { fixture, log: before } = await written(4, 'committed')
  if (end === 'killed') fixture.kill()
  else await fixture.close()
  fixture.fs.removeDirectory(before.directory)
  const log = await fixture.log()
  expect([log.corruption?.found, fixture.manager.previousBrokerEpoch]).toEqual(['missing-tail', -1])
  expect(log.appendAsLeader(batchOf(9), EPOCH, 'client')).toMatchObject({ firstOffset: 8 })
})

test.each(['killed', 'closed'])('a flipped byte in partition.metadata loses no log that was %s', async (end) => {
  for (let at = 0; at < 43; at++) {
    const { fixture, log: before } = await written(1, 'synced')
    if (end === 'killed') fixture.kill()
    else await fixture.close()
    flip(fixture, at, `${before.directory}/partition.metadata`, at % 2 === 0 ? 0x04 : 0x80)
    const { topicId, logEndOffset } = await fixture.log()
    expect({ at, topicId, logEndOffset }).toEqual({ at, topicId: before.topicId, logEndOffset: 2 })
  }
})

test('a leader epoch above the latest one is not served', async () => {
  const { fixture, batches } = await written(9, 'committed')
  await fixture.close()
  flip(fixture, 13)
  const log = await fixture.log()
  const read = await log.read({
    startOffset: log.logStartOffset,
    endOffsetMax: log.logEndOffset,
    bytesMax: 1 << 20,
    minimum: 'none',
  })
  expect(read.kind === 'read' && Buffer.concat(read.records)).toEqual(Buffer.concat(batches))
})

test('a compaction gap after a repaired batch is not reported as lost', async () => {
  const { fixture, log: before } = await written(0, 'synced')
  const batches = [0, 10, 12].map((baseOffset) => batchOf(1, { baseOffset, partitionLeaderEpoch: EPOCH }))
  before.appendAsFollower(Buffer.concat(batches), EPOCH)
  await fixture.close()
  flip(fixture, 100)
  const log = await fixture.log()
  log.reconfigure({ ...log.config, cleanupPolicy: ['compact'] })
  expect([await served(fixture, log, replicaWith(batches)), log.repair.lostOffsetCount]).toEqual([[0, 10, 12], 0])
})

test('lost offsets are reported before a restart could complete the repair', async () => {
  const { fixture } = await written(4, 'committed')
  fixture.kill()
  flip(fixture, 250)
  const log = await fixture.log()
  const rename = fixture.fs.rename.bind(fixture.fs)
  const counts: number[] = []
  jest.spyOn(fixture.fs, 'rename').mockImplementation((from, to, existing) => {
    if (to.endsWith('.log.swap')) counts.push(log.repair.lostOffsetCount)
    rename(from, to, existing)
  })
  await repair(fixture, log)
  expect(counts).toEqual([2])
})

describe('a missing segment', () => {
  const ALL = [0, 2, 4, 6, 8, 10, 12, 14, 16]
  function remove({ fs }: LogFixture, { directory }: DiskLog, index: number, suffix: string): void {
    const names = fs.list(directory).toSorted()
    const stem = names.filter((name) => name.endsWith('.log'))[index]!.slice(0, -'.log'.length)
    for (const name of names) if (name.startsWith(stem + suffix)) fs.removeFile(`${directory}/${name}`)
  }

  test.each([
    [0, '.log', 'closed'],
    [0, '.log', 'killed'],
    [0, '', 'closed'],
    [0, '', 'killed'],
    [1, '.log', 'closed'],
    [1, '', 'closed'],
    [1, '', 'killed'],
  ])('number %i, without its files *%s, is fetched from a replica if the log was %s', async (index, suffix, end) => {
    const { fixture, log: before, batches } = await written(9, 'committed', 500)
    // Recovery trusts the segments below its recovery point.
    if (index > 0) await fixture.scheduler.advance(61_000)
    if (end === 'killed') fixture.kill()
    else await fixture.close()
    remove(fixture, before, index, suffix)
    // The evidence survives a restart.
    await fixture.log()
    await fixture.close()
    expect(await served(fixture, await fixture.log(), replicaWith(batches))).toEqual(ALL)
  })

  test.each(['closed', 'killed'])('is found at startup if only its content is gone and the log was %s', async (end) => {
    const { fixture, batches } = await written(9, 'committed', 500)
    await fixture.scheduler.advance(61_000)
    if (end === 'killed') fixture.kill()
    else await fixture.close()
    fixture.fs.writeFile(SEGMENT, '')
    const log = await fixture.log()
    expect(log.corruption).toMatchObject({ found: 'at-start', offset: 0 })
    expect(await served(fixture, log, replicaWith(batches))).toEqual(ALL)
  })

  test('is reported as lost if no replica has it', async () => {
    const { fixture, log: before } = await written(9, 'committed', 500)
    await fixture.close()
    remove(fixture, before, 0, '')
    const log = await fixture.log()
    expect([await served(fixture, log), log.repair.lostOffsetCount]).toEqual([ALL.slice(3), 6])
  })

  test('that no checkpoint covers ends the log, and the later segments are set aside', async () => {
    const { fixture, log: before } = await written(9, 'synced', 500)
    fixture.kill()
    remove(fixture, before, 1, '')
    expect([(await fixture.log()).logEndOffset, setAsideFiles(fixture).length]).toEqual([6, 1])
  })

  test.each(['', '.txnindex'])('or index (*%s) does not expose aborted records', async (suffix) => {
    const { fixture, log: before } = await written(3, 'synced', 500)
    const producer = { producerId: 7, producerEpoch: 0 }
    const data = batchOf(0, { ...producer, baseSequence: 0, transactional: true })
    const marker = buildEndTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 1, timestamp: 1 })
    const plain = [batchOf(1), batchOf(2), batchOf(3)]
    before.appendAsLeader(data, EPOCH, 'client')
    before.appendAsLeader(marker, EPOCH, 'transaction-marker')
    for (const batch of plain) before.appendAsLeader(batch, EPOCH, 'client')
    await fixture.close()
    remove(fixture, before, 1, suffix)
    const log = await fixture.log()
    await served(fixture, log, replicaWith([data, marker, ...plain]))
    expect(log.abortedTransactions(0 as Offset, log.logEndOffset)).toEqual([{ producerId: 7, firstOffset: 6 }])
  })
})
