import { silentLogger } from '@kavka/kernel'
import { batchBaseOffset, buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { ReplicaBatches } from '../partition-log.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const RETENTION_MS = 20_000
const CHECK_MS = 1_000
const FIRST_SEGMENT = '00000000000000000000.log'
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

/** Makes the log a stray. The leader has the same batches, which a test can change. */
async function withStray() {
  const story = await written()
  const { fixture, log } = story
  const { fs, manager } = fixture
  const segments = fs.list(log.directory).filter((name) => name.endsWith('.log'))
  const batches = segments.toSorted().map((name) => Buffer.from(fs.peek(`${log.directory}/${name}`)))
  expect(batches).toHaveLength(2)
  const leader = { batches, isUp: true }
  manager.compareStraysWith(async ({ topicId, partition }, { firstOffset }) => {
    if (!leader.isUp || topicId !== TOPIC_ID || partition !== PARTITION.partition) return { kind: 'unknown' }
    const records = Buffer.concat(leader.batches.filter((batch) => batchBaseOffset(batch, 0) >= firstOffset))
    return records.length === 0 ? { kind: 'none' } : { kind: 'batches', records }
  })
  manager.markStray(PARTITION)
  await fixture.scheduler.advance(CHECK_MS)
  return { ...story, leader, path: pathsOf(fixture)[0]! }
}

type Story = Awaited<ReturnType<typeof withStray>>

function pathsOf({ manager }: LogFixture): string[] {
  return manager.strayPaths().flatMap(([, paths]) => paths)
}

test('a stray log expires after its retention if the leader has its records', async () => {
  const { fixture, events } = await withStray()
  await fixture.scheduler.advance(RETENTION_MS - CHECK_MS)
  expect([hasSecret(fixture), events.at(-1)]).toEqual([true, 'stray-log-kept'])
  await fixture.scheduler.advance(2 * CHECK_MS)
  expect([hasSecret(fixture), events.at(-1), pathsOf(fixture)]).toEqual([false, 'stray-log-deleted', []])
})

test.each<[string, (story: Story) => unknown]>([
  ['no leader responds', ({ leader }) => (leader.isUp = false)],
  ["it is longer than the leader's log", ({ leader }) => leader.batches.pop()],
  ['the leader has deleted its first record', ({ leader }) => leader.batches.shift()],
  ['the leader has another record at the same offset and epoch', ({ leader }) => leader.batches[1]!.write('x', 70)],
  ['it has lost its topic ID', ({ fixture, path }) => fixture.fs.removeFile(`${path}/partition.metadata`)],
  ['it is corrupt', ({ fixture, path }) => fixture.fs.corrupt(`${path}/${FIRST_SEGMENT}`, 0, Buffer.alloc(30, 0xff))],
  ['a block is unreadable', ({ fixture, path }) => fixture.fs.makeUnreadable(`${path}/${FIRST_SEGMENT}`, 0)],
  ['it has a swap file', ({ fixture, path }) => fixture.fs.writeFile(`${path}/${FIRST_SEGMENT}.swap`, SECRET)],
  ['it has a subdirectory', ({ fixture, path }) => fixture.fs.makeDirectory(`${path}/saved`)],
  ['the retention is -1', ({ settings }) => (settings.retentionMs = -1)],
])('a stray log stays if %s', async (_, change) => {
  const story = await withStray()
  change(story)
  await story.fixture.scheduler.advance(5 * RETENTION_MS)
  expect(pathsOf(story.fixture)).toEqual([story.path])
  expect(story.fixture.manager.directories[0]!.state).toBe('online')
})

test('a comparison is repeated until the leader responds', async () => {
  const { fixture, leader } = await withStray()
  leader.isUp = false
  await fixture.scheduler.advance(2 * RETENTION_MS)
  leader.isUp = true
  await fixture.scheduler.advance(RETENTION_MS + CHECK_MS)
  expect(hasSecret(fixture)).toBe(false)
})

test('a shutdown ends a comparison, and deletes nothing', async () => {
  const { fixture, leader } = await withStray()
  const requests: ((response: ReplicaBatches) => void)[] = []
  fixture.manager.compareStraysWith(() => new Promise((respond) => requests.push(respond)))
  await fixture.scheduler.advance(2 * RETENTION_MS)
  await fixture.close()
  requests[0]!({ kind: 'batches', records: leader.batches[0]! })
  await fixture.scheduler.advance(CHECK_MS)
  expect([hasSecret(fixture), requests.length]).toEqual([true, 1])
})

test('a stray log without records expires without a leader', async () => {
  const { fixture, leader, path } = await withStray()
  leader.isUp = false
  for (const name of fixture.fs.list(path)) if (name.endsWith('.log')) fixture.fs.writeFile(`${path}/${name}`, '')
  await fixture.scheduler.advance(RETENTION_MS + CHECK_MS)
  expect(pathsOf(fixture)).toEqual([])
})

test.each(['stray log', 'set-aside log', 'corrupt file'])(
  'a %s is reported until the operator removes it',
  async (kind) => {
    const { fixture, log, events } = await written()
    if (kind === 'stray log') fixture.manager.markStray(PARTITION)
    else log.truncateFullyAndStartAt(0 as Offset, kind === 'set-aside log' ? 'out-of-range' : 'repair')
    if (kind === 'corrupt file') fixture.fs.writeFile(`${LOG_DIR}/00.journal.0123abcd.corrupt`, SECRET)
    const [path] = pathsOf(fixture)
    await fixture.scheduler.advance(5 * RETENTION_MS)
    expect([hasSecret(fixture, path), events.at(-1), pathsOf(fixture)]).toEqual([true, 'stray-log-kept', [path]])
    if (kind === 'corrupt file') fixture.fs.removeFile(path!)
    else fixture.fs.removeDirectory(path!)
    await fixture.scheduler.advance(CHECK_MS)
    expect(pathsOf(fixture)).toEqual([])
  },
)

test('the times that 0.6.0 has stored are removed, so that a rollback starts its retention again', async () => {
  const { fixture } = await withStray()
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
