import { seededRandom } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'
import { dieAfter } from '../../testing/dying-process.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../../testing/log-fixture.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import type { DiskLog } from '../disk-log.ts'
import { eraseMarked } from './deletion-gate.ts'

/** Six records in three segments. */
async function filledLog(highWatermark: number) {
  const fixture = new LogFixture({ config: { segmentBytes: 700 } })
  const log = await fixture.log()
  for (let at = 0; at < 6; at++) {
    const batch = buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(200, at) }])
    log.appendAsLeader(batch, 0 as LeaderEpoch, 'client')
  }
  await fixture.settle()
  log.updateHighWatermark(highWatermark as Offset)
  return { fixture, log }
}

function asideDirectories({ fs }: LogFixture): string[] {
  return fs.list(LOG_DIR).flatMap((name) => (/^golden-0\.[0-9a-f]{32}-aside$/.test(name) ? `${LOG_DIR}/${name}` : []))
}

function offsetsIn({ fs }: LogFixture, directory: string): number[] {
  const offsets: number[] = []
  for (const name of fs.list(directory).filter((one) => one.endsWith('.log'))) {
    const file = fs.open(`${directory}/${name}`, 'read')
    const end = walkBatches(file, { start: 0, end: file.sizeBytes() }, ({ baseOffset }) => {
      offsets.push(baseOffset)
      return null
    })
    expect(end.kind).toBe('end')
    file.close()
  }
  return offsets
}

function setAside(fixture: LogFixture): number[] {
  return asideDirectories(fixture).flatMap((directory) => offsetsIn(fixture, directory))
}

const at = (offset: number): Offset => offset as Offset

test.each<[string, number, (log: DiskLog) => unknown, number[]]>([
  ['uncommitted records', 3, (log) => log.truncateTo(at(3)), []],
  ['a part of a segment and whole segments', 4, (log) => log.truncateTo(at(1)), [1, 2, 3, 4, 5]],
  ['whole segments', 6, (log) => log.truncateTo(at(2)), [2, 3, 4, 5]],
  ['the whole log', 6, (log) => log.truncateTo(at(0)), [0, 1, 2, 3, 4, 5]],
  ['a log that is out of range', 6, (log) => log.truncateFullyAndStartAt(at(0), 'out-of-range'), [0, 1, 2, 3, 4, 5]],
  ['records that the leader has deleted', 6, (log) => log.truncateFullyAndStartAt(at(9), 'out-of-range'), []],
  ['a compacted log', 6, (log) => log.truncateFullyAndStartAt(at(3), 'compacted-log-reset'), [3, 4, 5]],
  ['a log that differs from the tier', 6, (log) => log.truncateFullyAndStartAt(at(9), 'tier-divergence', 3), [3, 4, 5]],
  ['the first segments', 6, (log) => log.tiering.setAsideBefore(4, 1), [1, 2, 3]],
  ['a part of the first segment', 6, (log) => log.tiering.setAsideBefore(1, 0), [0, 1]],
  ['a repaired log', 6, (log) => log.truncateFullyAndStartAt(at(0), 'repair'), []],
  [
    'a log after DeleteRecords',
    6,
    (log) => log.advanceLogStartOffset(at(5)) && log.truncateFullyAndStartAt(at(0), 'out-of-range'),
    [5],
  ],
])('dropping %s sets aside exactly what the leader may lack', async (_, highWatermark, drop, expected) => {
  const { fixture, log } = await filledLog(highWatermark)
  drop(log)
  fixture.crash()
  expect(setAside(fixture)).toEqual(expected)
  expect(asideDirectories(fixture).map((path) => fixture.fs.readFile(`${path}/partition.metadata`).toString())).toEqual(
    expected.length === 0 ? [] : [`version: 0\ntopic_id: ${TOPIC_ID}`],
  )
})

test('the checkpointed high watermark protects records after a restart', async () => {
  const { fixture } = await filledLog(6)
  await fixture.close()
  const log = await fixture.log()
  log.truncateTo(at(5))
  expect(setAside(fixture)).toEqual([5])
})

test('records that replace truncated ones do not count as committed', async () => {
  const { fixture, log } = await filledLog(6)
  log.truncateTo(at(5))
  log.appendAsLeader(buildBatch([{ timestamp: 1, key: null, value: null }]), 1 as LeaderEpoch, 'client')
  log.truncateTo(at(5))
  expect(asideDirectories(fixture)).toHaveLength(1)
})

test.each<[string, (log: DiskLog) => void]>([
  ['truncation', (log) => log.truncateTo(at(1))],
  ['truncation of the whole log', (log) => log.truncateTo(at(0))],
  ['restart after the tier', (log) => log.truncateFullyAndStartAt(at(9), 'tier-divergence', 1)],
  ['removal of the first segments', (log) => log.tiering.setAsideBefore(5, 1)],
  ['reset', (log) => log.truncateFullyAndStartAt(at(1), 'compacted-log-reset')],
])('a power failure at any step of a %s loses no committed record', async (_, drop) => {
  for (let operations = 0, isInterrupted = true; isInterrupted; operations++) {
    const { fixture, log } = await filledLog(6)
    const revive = dieAfter(fixture.fs, operations)
    drop(log)
    isInterrupted = revive()
    fixture.crash(seededRandom(operations))
    const { directory, corruption } = await fixture.log()
    expect(corruption).toBeNull()
    expect([...offsetsIn(fixture, directory), ...setAside(fixture)]).toEqual(expect.arrayContaining([1, 2, 3, 4, 5]))
  }
})

test('a full disk stops a truncation before it drops a committed record', async () => {
  const { fixture, log } = await filledLog(6)
  fixture.fs.inject({ operation: 'write', code: 'ENOSPC', pathIncludes: '.log.tmp' })
  log.truncateTo(at(5))
  expect(offsetsIn(fixture, log.directory)).toContain(5)
})

test.each<[string, (log: DiskLog) => void, number]>([
  ['a truncation', (log) => log.truncateTo(at(1)), 2],
  ['a restart after retention', (log) => log.truncateFullyAndStartAt(at(9), 'out-of-range'), 3],
  ['a repair', (log) => log.truncateFullyAndStartAt(at(0), 'repair'), 3],
])('%s frees the space of its segments in the background', async (_, drop, segments) => {
  const { fixture, log } = await filledLog(0)
  const marked = () => fixture.fs.list(log.directory).filter((name) => name.endsWith('.log.deleted'))
  drop(log)
  expect(marked()).toHaveLength(segments)
  await fixture.settle()
  expect(marked()).toEqual([])
})

test('setting the whole log aside needs no room for a copy', async () => {
  const { fixture, log } = await filledLog(6)
  fixture.fs.inject({ operation: 'write', code: 'ENOSPC', pathIncludes: '.log.tmp' })
  log.truncateTo(at(0))
  expect([log.logEndOffset, setAside(fixture)]).toEqual([0, [0, 1, 2, 3, 4, 5]])
})

test('the size of set-aside records survives a restart, until the operator removes them', async () => {
  const { fixture, log } = await filledLog(6)
  const { sizeBytes } = log
  log.truncateTo(at(3))
  const [directory] = asideDirectories(fixture)
  fixture.fs.writeFile(`${directory}/00000000000000000001.log.tmp`, 'an interrupted copy')
  fixture.kill()
  const manager = await fixture.open()
  expect(manager.setAsideSizes()).toEqual([[LOG_DIR, sizeBytes / 2]])
  expect(fixture.fs.list(directory!).filter((name) => name.endsWith('.tmp'))).toEqual([])
  fixture.fs.removeDirectory(directory!)
  expect(manager.setAsideSizes()).toEqual([[LOG_DIR, 0]])
})

test('a live segment or log cannot be removed without the gate', async () => {
  const { fixture, log } = await filledLog(6)
  const segment = `${log.directory}/00000000000000000000.log`
  expect(() => removeAuxiliaryFile(fixture.fs, segment)).toThrow('only the deletion gate')
  expect(() => eraseMarked(fixture.fs, segment)).toThrow('has marked')
  expect(() => eraseMarked(fixture.fs, fixture.manager.get(PARTITION)!.directory)).toThrow('has marked')
})
