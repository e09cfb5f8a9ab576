import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const CHECK_MS = 1_000
const SECRET = 'a deleted record'

async function written() {
  const events: unknown[] = []
  const logger = { ...silentLogger, warn: (fields: { event?: unknown }) => void events.push(fields.event) }
  const manager = { retentionCheckIntervalMs: CHECK_MS }
  const fixture = new LogFixture({ config: { segmentBytes: 100, flushMessages: 1_000 }, manager, logger })
  const log = await fixture.log()
  for (const value of [SECRET, 'another']) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.from(value) }
    log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return { fixture, log, events }
}

function hasSecret(fixture: LogFixture, path = LOG_DIR): boolean {
  const { fs } = fixture
  if (!fs.isDirectory(path)) return !path.endsWith('.journal') && fs.peek(path).includes(SECRET)
  return fs.list(path).some((name) => hasSecret(fixture, `${path}/${name}`))
}

function pathsOf({ manager }: LogFixture): string[] {
  return manager.strayPaths().flatMap(([, paths]) => paths)
}

test.each(['stray log', 'set-aside log', 'corrupt file'])(
  'a %s is reported until the operator removes it',
  async (kind) => {
    const { fixture, log, events } = await written()
    if (kind === 'stray log') fixture.manager.markStray(PARTITION)
    else log.truncateFullyAndStartAt(0 as Offset, kind === 'set-aside log' ? 'out-of-range' : 'repair')
    if (kind === 'corrupt file') fixture.fs.writeFile(`${LOG_DIR}/00.journal.0123abcd.corrupt`, SECRET)
    const [path] = pathsOf(fixture)
    await fixture.scheduler.advance(100 * CHECK_MS)
    expect([hasSecret(fixture, path), pathsOf(fixture)]).toEqual([true, [path]])
    expect(events.filter((event) => event === 'stray-log-kept')).toHaveLength(1)
    if (kind === 'corrupt file') fixture.fs.removeFile(path!)
    else fixture.fs.removeDirectory(path!)
    await fixture.scheduler.advance(CHECK_MS)
    expect(pathsOf(fixture)).toEqual([])
  },
)

test('the times that 0.6.0 has stored are removed, so that a rollback starts its retention again', async () => {
  const { fixture } = await written()
  fixture.fs.writeFile(`${LOG_DIR}/stray-checkpoint`, '0\n0\n')
  await fixture.scheduler.advance(CHECK_MS)
  expect(fixture.fs.exists(`${LOG_DIR}/stray-checkpoint`)).toBe(false)
})

test.each(['the trash', 'a stray log'])('deleted segments do not stay in %s', async (place) => {
  const { fixture, log } = await written()
  log.advanceLogStartOffset(1 as Offset)
  await fixture.scheduler.advance(CHECK_MS)
  expect(hasSecret(fixture)).toBe(true)
  if (place === 'the trash') fixture.manager.trash.put(new Set([TOPIC_ID]))
  else fixture.manager.markStray(PARTITION)
  await fixture.settle()
  expect(hasSecret(fixture)).toBe(false)
})
