/** A corrupt transaction index is rebuilt from the batches, so read_committed consumers never see aborted records. */
import { buildBatch, buildEndTransactionMarker, ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { INDEX_SUFFIXES } from '../../files/log-directory-names.ts'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'
import { CHECKSUM_BYTES, checksumsOf } from './transaction-checksums.ts'
import { TRANSACTION_INDEX_ENTRY_BYTES } from './transaction-index.ts'

const CHECKPOINTED_MS = 61_000
const EPOCH = 0 as LeaderEpoch
const INDEX = `${LOG_DIR}/golden-0/00000000000000000000.txnindex`
const CHECKSUMS = `${LOG_DIR}/golden-0/00000000000000000000.txncheck`

/** Appends a record and an abort marker (two offsets). */
function abort(log: DiskLog, producerId: number): void {
  const producer = { producerId, producerEpoch: 0 }
  const records = [{ timestamp: 1_700_000_400_000, key: null, value: Buffer.from('x') }]
  log.appendAsLeader(buildBatch(records, { ...producer, baseSequence: 0, transactional: true }), EPOCH, 'client')
  log.appendAsLeader(
    buildEndTransactionMarker({ outcome: 'abort', ...producer, coordinatorEpoch: 1, timestamp: 1_700_000_400_000 }),
    EPOCH,
    'transaction-marker',
  )
}

const aborted = (log: DiskLog) =>
  log.abortedTransactions(0 as Offset, log.logEndOffset)?.map(({ producerId }) => producerId)

/** Aborts one transaction each for producers 1 to 3, then stops. */
async function stopped(fixture: LogFixture, end: 'killed' | 'closed'): Promise<void> {
  const log = await fixture.log()
  for (const producerId of [1, 2, 3]) abort(log, producerId)
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  if (end === 'closed') await fixture.close()
  else fixture.kill()
}

/** Corrupts the second index entry. */
async function corrupted(fixture: LogFixture, end: 'killed' | 'closed'): Promise<DiskLog> {
  await stopped(fixture, end)
  fixture.fs.corrupt(INDEX, TRANSACTION_INDEX_ENTRY_BYTES, Buffer.of(1))
  return fixture.log()
}

test('recovery replaces a rebuilt index, so that no later append has to sync it', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  for (const producerId of [1, 2, 3]) abort(log, producerId)
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  const intact = fixture.fs.readFile(INDEX)
  log.appendAsLeader(buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: null }]), EPOCH, 'client')
  await fixture.settle()
  fixture.kill()
  fixture.fs.corrupt(INDEX, TRANSACTION_INDEX_ENTRY_BYTES, Buffer.of(1))
  await fixture.log()
  expect(fixture.fs.readFile(INDEX)).toEqual(intact)
})

describe.each(['killed', 'closed'] as const)('after the process was %s', (end) => {
  test('all aborted transactions are recovered', async () => {
    const fixture = new LogFixture()
    const log = await corrupted(fixture, end)
    expect(aborted(log)).toEqual([1, 2, 3])
    abort(log, 4)
    expect(aborted(log)).toEqual([1, 2, 3, 4])
  })

  const flips = Object.entries({ [INDEX]: TRANSACTION_INDEX_ENTRY_BYTES, [CHECKSUMS]: CHECKSUM_BYTES }).flatMap(
    ([path, entryBytes]) => Array.from({ length: 2 * entryBytes }, (_, index) => [path, entryBytes + index] as const),
  )

  test.each(flips)('detects a bit flip in %s at byte %d', async (path, position) => {
    const whole = [1, 2, 3].map((producerId) => ({ producerId, firstOffset: 2 * producerId - 2 }))
    const fixture = new LogFixture()
    await stopped(fixture, end)
    fixture.fs.corrupt(path, position, Buffer.of(fixture.fs.readFile(path)[position]! ^ 1))
    const log = await fixture.log()
    const found = whole.map(({ firstOffset }) =>
      log.abortedTransactions(firstOffset as Offset, (firstOffset + 2) as Offset),
    )
    expect(found).toEqual(whole.map((one) => [one]))
  })

  test('detects entries missing from the end of the file', async () => {
    const fixture = new LogFixture()
    await stopped(fixture, end)
    fixture.fs.writeFile(INDEX, fixture.fs.readFile(INDEX).subarray(0, TRANSACTION_INDEX_ENTRY_BYTES))
    expect(aborted(await fixture.log())).toEqual([1, 2, 3])
  })

  test.each([0, 1])(
    'a segment without index files keeps its aborted transactions after %d more restarts',
    async (restarts) => {
      const fixture = new LogFixture()
      await stopped(fixture, end)
      for (const suffix of INDEX_SUFFIXES) fixture.fs.removeFile(INDEX.replace('.txnindex', suffix))
      if (restarts > 0) await fixture.log().then(() => fixture.close())
      const log = await fixture.log()
      abort(log, 4)
      expect(aborted(log)).toEqual([1, 2, 3, 4])
    },
  )

  test('an index written by Kafka gets checksums on the next append', async () => {
    const fixture = new LogFixture()
    await stopped(fixture, end)
    fixture.fs.removeFile(CHECKSUMS)
    const log = await fixture.log()
    abort(log, 4)
    expect(aborted(log)).toEqual([1, 2, 3, 4])
    await fixture.close()
    expect(fixture.fs.readFile(CHECKSUMS)).toEqual(checksumsOf(fixture.fs.readFile(INDEX), 0))
    expect(fixture.fs.readFile(CHECKSUMS)).toHaveLength(4 * CHECKSUM_BYTES)
  })

  test('entries below a truncation point are recovered', async () => {
    const fixture = new LogFixture()
    const log = await corrupted(fixture, end)
    log.truncateTo(4 as Offset)
    expect(aborted(log)).toEqual([1, 2])
  })
})

test('recovers entries on both sides of the recovery point', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  for (const producerId of [1, 2]) abort(log, producerId)
  await fixture.scheduler.advance(CHECKPOINTED_MS)
  abort(log, 3)
  await fixture.settle()
  fixture.kill()
  fixture.fs.corrupt(INDEX, 0, Buffer.of(1))
  expect(aborted(await fixture.log())).toEqual([1, 2, 3])
})

describe('a read_committed read', () => {
  const readFirst = (log: DiskLog) => {
    const range = { startOffset: 0 as Offset, endOffsetMax: 1 as Offset, bytesMax: 1_000 }
    return Promise.resolve(log.read({ ...range, minimum: 'at-least-one-batch', isolation: 'read_committed' }))
  }

  test('returns the aborted transactions with the records', async () => {
    const log = await corrupted(new LogFixture(), 'closed')
    expect(await readFirst(log)).toMatchObject({ kind: 'read', aborted: [{ producerId: 1, firstOffset: 0 }] })
  })

  test('rebuilds an unreadable index', async () => {
    const fixture = new LogFixture()
    await stopped(fixture, 'closed')
    const log = await fixture.log()
    fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: '.txnindex' })
    expect(await readFirst(log)).toMatchObject({ kind: 'read', aborted: [{ producerId: 1, firstOffset: 0 }] })
  })

  test('fails if the index cannot be accessed', async () => {
    const fixture = new LogFixture()
    await stopped(fixture, 'closed')
    const log = await fixture.log()
    fixture.fs.inject({ operation: 'read', code: 'EACCES', pathIncludes: '.txnindex' })
    expect(await readFirst(log)).toMatchObject({ kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR })
  })

  test('fails if both the index and the abort marker are corrupt', async () => {
    const fixture = new LogFixture()
    const log = await corrupted(fixture, 'closed')
    const first = await log.read({
      startOffset: 0 as Offset,
      endOffsetMax: 2 as Offset,
      bytesMax: 999,
      minimum: 'none',
    })
    const markerEnd = first.kind === 'read' ? first.sizeBytes : 0
    fixture.fs.corrupt(`${log.directory}/00000000000000000000.log`, markerEnd - 1, Buffer.of(0xff))
    expect(await readFirst(log)).toMatchObject({ kind: 'failed', errorCode: ErrorCode.CORRUPT_MESSAGE })
  })
})
