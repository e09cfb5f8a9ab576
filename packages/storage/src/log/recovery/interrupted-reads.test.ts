/**
 * A truncation, a split and a recovery read some bytes several times. The disk can start to fail between any two of
 * those reads. The next append must never overwrite the records that could not be read.
 */
import { batchesIn, buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import { BatchView } from '../batches/batch-view.ts'
import type { DiskLog } from '../disk-log.ts'

const DIRECTORY = `${LOG_DIR}/golden-0`
const BATCHES = 40
const VALUE_BYTES = 1_000

interface Operation {
  readonly name: string
  readonly segmentBytes?: number
  /** The records from the first offset up to the second must survive. */
  readonly kept: readonly [number, number]
  /** Runs before the reads fail. */
  readonly prepare?: (fixture: LogFixture, log: DiskLog) => Promise<void> | void
  readonly run: (fixture: LogFixture) => Promise<unknown>
}

const truncateTo = (endOffset: number) => async (fixture: LogFixture) =>
  (await fixture.log()).truncateTo(endOffset as Offset)
const recover = (fixture: LogFixture): Promise<unknown> => fixture.open()

const OPERATIONS: readonly Operation[] = [
  { name: 'a truncation of the active segment', kept: [0, 30], run: truncateTo(30) },
  { name: 'a truncation before the first index entry', kept: [0, 2], run: truncateTo(2) },
  { name: 'a truncation of a sealed segment', segmentBytes: 16_000, kept: [0, 25], run: truncateTo(25) },
  {
    name: 'a split',
    kept: [20, BATCHES],
    prepare: (_, log) => void log.advanceLogStartOffset(20 as Offset),
    run: async (fixture) => {
      const splitting = (await fixture.log()).splitAtLogStart(() => false)
      await fixture.scheduler.advance(1_000)
      await splitting
    },
  },
  { name: 'a start after a shutdown', kept: [0, BATCHES], prepare: (fixture) => fixture.close(), run: recover },
  { name: 'a recovery', kept: [0, BATCHES], prepare: (fixture) => fixture.kill(), run: recover },
  { name: 'a recovery of a torn write', kept: [0, BATCHES], prepare: killDuringWrite, run: recover },
]

const batchOf = (fill: number): Buffer =>
  buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(VALUE_BYTES, fill) }])

function killDuringWrite(fixture: LogFixture): void {
  fixture.kill()
  const file = fixture.fs.open(`${DIRECTORY}/00000000000000000000.log`, 'read-write')
  file.writevSync([batchOf(0).subarray(0, 100)], file.sizeBytes())
  file.close()
}

/** Maps each offset in the segment files to the byte that fills its value. */
function storedValues({ fs }: LogFixture): Map<number, number> {
  const values = new Map<number, number>()
  for (const name of fs.list(DIRECTORY).filter((one) => one.endsWith('.log'))) {
    const content = fs.peek(`${DIRECTORY}/${name}`)
    for (const step of batchesIn(content))
      if (step.kind === 'complete')
        values.set(new BatchView(content, step.at).baseOffset, content[step.at + VALUE_BYTES / 2]!)
  }
  return values
}

/** Returns false if the operation needs no more than `spared` reads. */
async function failsAfter(spared: number, { segmentBytes, kept, prepare, run }: Operation): Promise<boolean> {
  const fixture = new LogFixture({
    config: { segmentBytes: segmentBytes ?? 2 ** 20 },
    manager: { reserveUnitBytes: 512 * 1024 },
  })
  const first = await fixture.log()
  for (let offset = 0; offset < BATCHES; offset++) first.appendAsLeader(batchOf(offset), 0 as LeaderEpoch, 'client')
  await fixture.settle()
  first.updateHighWatermark(kept[0] as Offset)
  await prepare?.(fixture, first)

  let reads = 0
  const appliesWhile = (): boolean => reads++ >= spared
  const lift = fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: '.log', appliesWhile })
  await run(fixture)
  lift()

  const log = await fixture.log()
  log.appendAsLeader(batchOf(0xff), 1 as LeaderEpoch, 'client')
  await fixture.settle()
  const values = storedValues(fixture)
  const offsets = Array.from({ length: kept[1] - kept[0] }, (_, index) => kept[0] + index)
  expect({ spared, values: offsets.map((offset) => values.get(offset)) }).toEqual({ spared, values: offsets })
  const storedBytes = values.size * batchOf(0).length
  expect({ spared, isKnown: log.corruption !== null || log.sizeBytes === storedBytes }).toEqual({
    spared,
    isKnown: true,
  })

  fixture.kill()
  const next = await fixture.log()
  expect({ spared, corruption: next.corruption }).toEqual({ spared, corruption: null })
  expect(next.logEndOffset).toBeGreaterThanOrEqual(kept[1])
  return reads > spared
}

test.each(OPERATIONS)('$name keeps all records if the reads start to fail at any point', async (operation) => {
  let spared = 0
  while (await failsAfter(spared, operation)) spared++
  expect(spared).toBeGreaterThan(0)
})
