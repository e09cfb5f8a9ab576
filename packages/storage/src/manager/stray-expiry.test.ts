import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const RETENTION_MS = 20_000
const CHECK_MS = 1_000
const SECRET = 'a deleted record'

async function written() {
  const events: unknown[] = []
  const settings = { retentionMs: RETENTION_MS }
  const logger = { ...silentLogger, warn: (fields: { event?: unknown }) => void events.push(fields.event) }
  const manager = { retentionCheckIntervalMs: CHECK_MS, strayRetentionMs: () => settings.retentionMs }
  const fixture = new LogFixture({ config: { segmentBytes: 100, flushMessages: 1_000 }, manager, logger })
  const log = await fixture.log()
  for (const value of [SECRET, 'another']) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.from(value) }
    log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return { fixture, log, events, settings }
}

function hasSecret(fixture: LogFixture, path = LOG_DIR): boolean {
  const { fs } = fixture
  if (!fs.isDirectory(path)) return !path.endsWith('.journal') && fs.peek(path).includes(SECRET)
  return fs.list(path).some((name) => hasSecret(fixture, `${path}/${name}`))
}

async function withStray(): ReturnType<typeof written> {
  const story = await written()
  story.fixture.manager.markStray(PARTITION)
  await story.fixture.scheduler.advance(CHECK_MS)
  return story
}

test.each(['stray log', 'set-aside log', 'corrupt file'])(
  'a %s is deleted after a warning and its retention',
  async (kind) => {
    const { fixture, log, events } = await written()
    if (kind === 'stray log') fixture.manager.markStray(PARTITION)
    else log.truncateFullyAndStartAt(0 as Offset, kind === 'set-aside log' ? 'out-of-range' : 'repair')
    if (kind === 'corrupt file') fixture.fs.writeFile(`${LOG_DIR}/00.journal.0123abcd.corrupt`, SECRET)
    await fixture.scheduler.advance(RETENTION_MS)
    expect([hasSecret(fixture), events.at(-1)]).toEqual([true, 'stray-log-kept'])
    expect(fixture.manager.strayCounts()).toEqual([[LOG_DIR, kind === 'set-aside log' ? 0 : 1]])
    await fixture.scheduler.advance(2 * CHECK_MS)
    expect([hasSecret(fixture), events.at(-1)]).toEqual([false, 'stray-log-deleted'])
  },
)

test('a restart does not extend the retention, but leaves an hour after a new warning', async () => {
  const { fixture, settings, events } = await withStray()
  settings.retentionMs = 86_400_000
  fixture.crash()
  await fixture.scheduler.advance(settings.retentionMs)
  events.length = 0
  await fixture.open()
  await fixture.scheduler.advance(3_590_000)
  expect([hasSecret(fixture), events]).toEqual([true, ['stray-log-kept']])
  await fixture.scheduler.advance(20_000)
  expect(hasSecret(fixture)).toBe(false)
})

test('a jump of the clock does not shorten the retention', async () => {
  const { fixture } = await withStray()
  const wallMs = fixture.scheduler.wallMs()
  jest.spyOn(fixture.scheduler, 'wallMs').mockReturnValue(wallMs + 100 * RETENTION_MS)
  await fixture.scheduler.advance(RETENTION_MS / 2)
  expect(hasSecret(fixture)).toBe(true)
})

test('a retention of -1 keeps a stray log', async () => {
  const { fixture, settings } = await withStray()
  settings.retentionMs = -1
  await fixture.scheduler.advance(3 * RETENTION_MS)
  expect(hasSecret(fixture)).toBe(true)
})

test('a stray log expires on a full disk', async () => {
  const { fixture } = await written()
  fixture.manager.markStray(PARTITION)
  fixture.fs.inject({ operation: 'write', code: 'ENOSPC', pathIncludes: 'stray-checkpoint' })
  await fixture.scheduler.advance(RETENTION_MS + 2 * CHECK_MS)
  expect([hasSecret(fixture), fixture.manager.directories[0]!.state]).toEqual([false, 'online'])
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
