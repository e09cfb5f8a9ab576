/** After a power failure, segments deleted by retention either stay deleted or reappear without a gap. */
import { seededRandom } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { dieAfter } from '../../testing/dying-process.ts'
import { LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 0 as LeaderEpoch
const BATCHES = 6
const RETENTION_MS = 10_000

test.each(Array.from({ length: 40 }, (_, seed) => seed))(
  'survives a power failure after two retention rounds without a sync (seed %i)',
  async (seed) => {
    const fixture = new LogFixture({
      config: { segmentBytes: 400, retentionMs: RETENTION_MS, fileDeleteDelayMs: 10 * RETENTION_MS },
    })
    const log = await fixture.log()
    const startMs = fixture.scheduler.wallMs()
    for (let at = 0; at < BATCHES; at++) {
      // The recovery point stays below all records, because it is checkpointed only once a minute.
      log.appendAsLeader(
        buildBatch([{ timestamp: startMs + at * 1_000, key: null, value: Buffer.alloc(200, at) }]),
        EPOCH,
        'client',
      )
      await fixture.settle()
    }
    log.updateHighWatermark(BATCHES as Offset)
    expect([log.durableEndOffset, log.segmentCount]).toEqual([BATCHES, BATCHES])
    for (let round = 1; round <= 3; round++) {
      await fixture.scheduler.advance(startMs + RETENTION_MS + (round - 1) * 1_000 + 500 - fixture.scheduler.wallMs())
      fixture.applyRetention()
      expect(log.logStartOffset).toBe(round)
    }
    fixture.crash(seededRandom(seed))
    const reopened = await fixture.log()
    expect(reopened.logEndOffset).toBe(BATCHES)
    for (let offset = reopened.logStartOffset; offset < BATCHES; offset++) {
      const outcome = await reopened.read({
        startOffset: offset,
        endOffsetMax: BATCHES as Offset,
        bytesMax: 1,
        minimum: 'at-least-one-batch',
      })
      expect(outcome).toMatchObject({ kind: 'read', nextOffset: offset + 1 })
    }
  },
)

function applyRetentionUntil(operations: number, { fs }: LogFixture, log: DiskLog): void {
  const revive = dieAfter(fs, operations)
  log.applyRetention()
  revive()
}

describe('segments that expire together', () => {
  /** Writes segments of one record each, all below the recovery point. */
  async function recorded(segments: number) {
    const fixture = new LogFixture({ config: { segmentBytes: 400, retentionBytes: 800, fileDeleteDelayMs: 1_000_000 } })
    const log = await fixture.log()
    for (let at = 0; at < segments; at++) {
      log.appendAsLeader(
        buildBatch([{ timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(200, at) }]),
        EPOCH,
        'client',
      )
      await fixture.settle()
    }
    log.updateHighWatermark(segments as Offset)
    await fixture.scheduler.advance(61_000)
    expect([log.segmentCount, log.flusher.recordedPoint]).toEqual([segments, segments])
    return { fixture, log }
  }

  test.each(Array.from({ length: 40 }, (_, seed) => seed))(
    'leave no gap after a power failure (seed %i)',
    async (seed) => {
      const { fixture, log } = await recorded(8)
      fixture.applyRetention()
      expect(log.segmentCount).toBe(3)
      fixture.crash(seededRandom(seed))
      const reopened = await fixture.log()
      expect([reopened.corruption, reopened.logStartOffset, reopened.logEndOffset]).toEqual([null, 5, 8])
    },
  )

  test.each(Array.from({ length: 30 }, (_, step) => ({ killedAfter: step % 6, cutAfter: Math.floor(step / 6) })))(
    'leave no gap after a kill and a later power failure (after $killedAfter and $cutAfter operations)',
    async ({ killedAfter, cutAfter }) => {
      for (let seed = 0; seed < 6; seed++) {
        const { fixture, log } = await recorded(8)
        const segmentBytes = log.sizeBytes / log.segmentCount
        applyRetentionUntil(killedAfter, fixture, log)
        fixture.kill()
        const next = await fixture.log()
        next.updateHighWatermark(8 as Offset)
        applyRetentionUntil(cutAfter, fixture, next)
        fixture.crash(seededRandom(seed))
        const last = await fixture.log()
        expect([seed, last.sizeBytes]).toEqual([seed, (8 - last.logStartOffset) * segmentBytes])
      }
    },
  )

  test('are deleted a few at a time, each with a directory sync', async () => {
    const { fixture, log } = await recorded(12)
    const syncs = jest.spyOn(fixture.fs, 'syncDirectory')
    const counts: number[] = []
    for (let files = log.applyRetention(); files.length > 0; files = log.applyRetention()) counts.push(log.segmentCount)
    expect(counts).toEqual([8, 4, 3])
    // Each pass also writes the leader epochs.
    expect(syncs.mock.calls.filter(([path]) => path === log.directory)).toHaveLength(9 + 2 + counts.length)
  })

  test('are all deleted by the periodic retention check', async () => {
    const { fixture, log } = await recorded(12)
    await fixture.scheduler.advance(300_000)
    expect(log.segmentCount).toBe(3)
  })

  test('are the only segments whose timestamps are read', async () => {
    const fixture = new LogFixture({ config: { segmentBytes: 400, retentionMs: RETENTION_MS } })
    const before = await fixture.log()
    for (let at = 0; at < 12; at++) {
      before.appendAsLeader(
        buildBatch([{ timestamp: 1_000 + at, key: null, value: Buffer.alloc(200, at) }]),
        EPOCH,
        'client',
      )
      await fixture.settle()
    }
    await fixture.close()
    const log = await fixture.log()
    log.updateHighWatermark(12 as Offset)
    const looks = [jest.spyOn(fixture.fs, 'open'), jest.spyOn(fixture.fs, 'readFile')]
    log.applyRetention()
    const paths = looks.flatMap(({ mock }) => mock.calls.map(([path]) => path))
    const asked = new Set(paths.filter((path) => path.endsWith('.timeindex')))
    expect([log.segmentCount, asked.size]).toEqual([8, 4])
  })
})
