import { silentLogger } from '@kavka/kernel'
import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, Offset, Uuid } from '@kavka/protocol'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'
import { LogManager } from './log-manager.ts'

const EPOCH = 0 as LeaderEpoch
const batch = (timestamp = 1_700_000_400_000) => buildBatch([{ timestamp, key: null, value: Buffer.alloc(100, 1) }])

test('rejects a directory of another cluster or node and names the file and both IDs', async () => {
  const fixture = new LogFixture()
  await fixture.open()
  await fixture.close()
  const meta = `${LOG_DIR}/meta.properties`
  const own = fixture.fs.readFile(meta).toString()
  fixture.fs.writeFile(meta, own.replace('test-cluster', 'elsewhere'))
  expect(await fixture.tryOpen()).toMatchObject({
    ok: false,
    error: {
      message: expect.stringContaining(
        `${meta} belongs to cluster elsewhere, but this node is in cluster test-cluster. Compare`,
      ),
    },
  })
  fixture.fs.writeFile(meta, own.replace('node.id=1', 'node.id=2'))
  expect(await fixture.tryOpen()).toMatchObject({
    ok: false,
    error: { message: `${meta} belongs to node 2, this node is 1` },
  })
})

test('a start with a wrong cluster ID does not format a newly added directory', async () => {
  const before = new LogFixture()
  await before.open()
  await before.close()
  const options = { ...before.managerOptions, logDirs: ['/added', LOG_DIR] }
  const start = (clusterId: string): ReturnType<typeof LogManager.open> => {
    const { fs, scheduler, random } = before
    return LogManager.open({ ...options, clusterId }, { fs, scheduler, random, logger: silentLogger })
  }
  expect(await start('mistaken')).toMatchObject({ ok: false })
  const started = await start(options.clusterId)
  expect(started.ok && started.value.directories.map(({ path }) => path)).toEqual(['/added', LOG_DIR])
})

test('rejects two log directories with the same directory.id', async () => {
  const fixture = new LogFixture({ manager: { logDirs: [LOG_DIR, '/copy'] } })
  const { fs } = fixture
  fs.makeDirectory(LOG_DIR)
  fs.makeDirectory('/copy')
  const meta = 'version=1\ncluster.id=test-cluster\nnode.id=1\ndirectory.id=AAAAAAAAAAAAAAAAAAABAQ\n'
  for (const directory of [LOG_DIR, '/copy']) fs.writeFile(`${directory}/meta.properties`, meta)
  const message = expect.stringContaining('/data and /copy have the same directory.id')
  expect(await fixture.tryOpen()).toMatchObject({ ok: false, error: { kind: 'locked-or-foreign', message } })
  expect([LOG_DIR, '/copy'].map((directory) => fs.exists(`${directory}/.lock`))).toEqual([false, false])
})

test('a nested node directory with a partition-like name is not loaded as a log', async () => {
  const fixture = new LogFixture()
  const { fs } = fixture
  for (const dir of ['metadata-1/__cluster_metadata-0', 'broker-2', 'orders-0']) fs.makeDirectory(`${LOG_DIR}/${dir}`)
  fs.writeFile(`${LOG_DIR}/broker-2/meta.properties`, '')
  const manager = await fixture.open()
  expect(Array.from(manager.logs(), ({ directory }) => directory)).toEqual([`${LOG_DIR}/orders-0`])
  expect([fs.list(`${LOG_DIR}/metadata-1`), fs.list(`${LOG_DIR}/broker-2`)]).toEqual([
    ['__cluster_metadata-0'],
    ['meta.properties'],
  ])
  expect(manager.getOrCreate({ topic: 'broker', partition: 2 }, TOPIC_ID, fixture.config)).toMatchObject({
    ok: false,
    error: { errorCode: ErrorCode.KAFKA_STORAGE_ERROR },
  })
  expect([manager.directories[0]!.state, fs.list(`${LOG_DIR}/broker-2`)]).toEqual(['online', ['meta.properties']])
})

test('a directory is locked by one process, and a stale lock is ignored', async () => {
  const fixture = new LogFixture()
  await fixture.open()
  const second = await fixture.tryOpen()
  expect(second.ok).toBe(false)
  fixture.fs.syncDirectory(LOG_DIR)
  fixture.crash()
  await expect(fixture.open()).resolves.toBeDefined()
})

test('a clean shutdown reports its broker epoch to the next startup only', async () => {
  const fixture = new LogFixture()
  expect((await fixture.open()).previousBrokerEpoch).toBe(-1)
  await fixture.close(42)
  expect((await fixture.open()).previousBrokerEpoch).toBe(42)
  fixture.crash()
  expect((await fixture.open()).previousBrokerEpoch).toBe(-1)
})

test('reloads a log with its topic ID and high watermark, and rejects a different ID', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  log.appendAsLeader(batch(), EPOCH, 'client')
  log.updateHighWatermark(1 as Offset)
  await fixture.settle()
  await fixture.close()
  const manager = await fixture.open()
  expect(manager.checkpointedHighWatermark(PARTITION)).toBe(1)
  expect(manager.get(PARTITION)?.topicId).toBe(TOPIC_ID)
  const other = manager.getOrCreate(PARTITION, 'AAAAAAAAAAAAAAAAAAAABQ' as Uuid, fixture.config)
  expect(other).toMatchObject({ ok: false, error: { errorCode: 103 } })
  expect(manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config)).toEqual({ ok: true, value: manager.get(PARTITION) })
})

test.each([
  [
    'a log of a killed process survives a power failure once it is synced again',
    (fixture: LogFixture) => fixture.kill(),
  ],
  [
    'a file whose directory entry was lost is recreated and survives the next power failure',
    (fixture: LogFixture) => {
      fixture.fs.syncDirectory(LOG_DIR)
      fixture.crash()
    },
  ],
])('%s', async (_name, end) => {
  const fixture = new LogFixture()
  await fixture.log()
  end(fixture)
  const log = await fixture.log()
  log.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  expect(log.durableEndOffset).toBe(1)
  fixture.crash()
  expect((await fixture.log()).logEndOffset).toBe(1)
})

test('a deleted log is renamed immediately and removed after the delay, and a stray log is kept', async () => {
  const fixture = new LogFixture({ config: { fileDeleteDelayMs: 1_000 } })
  await fixture.log()
  fixture.manager.getOrCreate({ topic: 'stray', partition: 3 }, TOPIC_ID, fixture.config)
  fixture.manager.delete(PARTITION, 'purge')
  fixture.manager.markStray({ topic: 'stray', partition: 3 })
  const leaving = () => fixture.fs.list(LOG_DIR).filter((name) => /\.[0-9a-f]{32}-(delete|stray)$/.test(name))
  expect([fixture.manager.get(PARTITION), leaving()]).toMatchObject([
    null,
    [expect.stringMatching(/^golden-0\./), expect.stringMatching(/^stray-3\./)],
  ])
  await fixture.scheduler.advance(1_001)
  expect(leaving()).toMatchObject([expect.stringMatching(/^stray-3\./)])
})

describe('a log that lost its topic ID in a power failure', () => {
  const NEXT_ID = 'AAAAAAAAAAAAAAAAAAAABQ' as Uuid

  /** Simulates a crash in which the records reached the disk but `partition.metadata` did not. */
  async function loseTopicId(fixture: LogFixture): Promise<void> {
    const file = fixture.fs.open(`${(await fixture.log()).directory}/partition.metadata`, 'read-write')
    file.truncateSync(0)
    file.syncSync()
    fixture.crash()
    await fixture.open()
  }

  async function written(records: number): Promise<LogFixture> {
    const fixture = new LogFixture()
    const log = await fixture.log()
    for (let count = 0; count < records; count++) log.appendAsLeader(batch(), EPOCH, 'client')
    await fixture.settle()
    return fixture
  }

  const endOfNext = (fixture: LogFixture): unknown => {
    const made = fixture.manager.getOrCreate(PARTITION, NEXT_ID, fixture.config)
    return made.ok ? [made.value.topicId, made.value.logEndOffset] : made.error
  }
  const strays = ({ fs }: LogFixture): number => fs.list(LOG_DIR).filter((name) => name.endsWith('-stray')).length

  test('is marked as stray if it has records, because the topic may have been recreated', async () => {
    const fixture = await written(3)
    await loseTopicId(fixture)
    expect([endOfNext(fixture), strays(fixture)]).toEqual([[NEXT_ID, 0], 1])
  })

  test('is reused if it is empty', async () => {
    const fixture = await written(0)
    fixture.fs.syncDirectory(LOG_DIR)
    await loseTopicId(fixture)
    expect([endOfNext(fixture), strays(fixture)]).toEqual([[NEXT_ID, 0], 0])
  })

  test('recovers the ID from the checkpoint and rejects a different topic', async () => {
    const fixture = await written(3)
    await fixture.scheduler.advance(61_000)
    await loseTopicId(fixture)
    expect(endOfNext(fixture)).toMatchObject({ errorCode: ErrorCode.INCONSISTENT_TOPIC_ID })
    const log = await fixture.log()
    expect([log.topicId, log.logEndOffset, strays(fixture)]).toEqual([TOPIC_ID, 3, 0])
    expect(fixture.fs.peek(`${log.directory}/partition.metadata`).toString()).toContain(TOPIC_ID)
  })
})

test('retention by size deletes whole segments below the high watermark, files later', async () => {
  const fixture = new LogFixture({ config: { segmentBytes: 400, retentionBytes: 500, fileDeleteDelayMs: 1_000 } })
  const log = await fixture.log()
  for (let i = 0; i < 10; i++) log.appendAsLeader(batch(), EPOCH, 'client')
  const { retentionCheckIntervalMs } = fixture.managerOptions
  await fixture.scheduler.advance(retentionCheckIntervalMs)
  expect(log.logStartOffset).toBe(0)
  log.updateHighWatermark(log.logEndOffset)
  await fixture.scheduler.advance(retentionCheckIntervalMs)
  expect(log.logStartOffset).toBeGreaterThan(0)
  expect(log.sizeBytes).toBeGreaterThanOrEqual(500)
  expect(fixture.fs.list(log.directory).some((name) => name.endsWith('.deleted'))).toBe(true)
  await fixture.scheduler.advance(1_001)
  expect(fixture.fs.list(log.directory).some((name) => name.endsWith('.deleted'))).toBe(false)
})

test('retention by time rolls and empties an expired log without losing its end', async () => {
  const fixture = new LogFixture({ config: { retentionMs: 1_000 } })
  const log = await fixture.log()
  for (let i = 0; i < 3; i++) log.appendAsLeader(batch(), EPOCH, 'client')
  log.updateHighWatermark(3 as Offset)
  await fixture.settle()
  fixture.applyRetention()
  expect([log.logStartOffset, log.logEndOffset, log.sizeBytes]).toEqual([3, 3, 0])
  fixture.crash()
  // A power failure can undo the renames, as in Kafka, but must not lose the log end offset.
  expect((await fixture.log()).logEndOffset).toBe(3)
})

test('opens many partitions with few descriptors', async () => {
  const fixture = new LogFixture({ manager: { openFilesMax: 8, nodeId: 1 as NodeId } })
  await fixture.open()
  for (let partition = 0; partition < 50; partition++) {
    const created = fixture.manager.getOrCreate({ topic: 'many', partition }, TOPIC_ID, fixture.config)
    if (created.ok) created.value.appendAsLeader(batch(), EPOCH, 'client')
  }
  await fixture.settle()
  expect([...fixture.manager.logs()].map((log) => log.durableEndOffset)).toEqual(Array.from({ length: 50 }, () => 1))
  await fixture.close()
  await fixture.open()
  expect([...fixture.manager.logs()].map((log) => log.logEndOffset)).toEqual(Array.from({ length: 50 }, () => 1))
})

test('checkpoints of a deleted log do not apply to a new log with the same name', async () => {
  const fixture = new LogFixture()
  const first = await fixture.log()
  for (let count = 0; count < 6; count++) first.appendAsLeader(batch(), EPOCH, 'client')
  first.updateHighWatermark(6 as Offset)
  await fixture.settle()
  await fixture.close()
  const second = await fixture.open()
  expect(second.checkpointedHighWatermark(PARTITION)).toBe(6)
  second.delete(PARTITION, 'purge')
  const successor = second.getOrCreate(PARTITION, 'AAAAAAAAAAAAAAAAAAAABQ' as Uuid, fixture.config)
  if (!successor.ok) throw new Error(successor.error.message)
  expect(second.checkpointedHighWatermark(PARTITION)).toBe(0)
  successor.value.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  fixture.crash()
  expect((await fixture.open()).checkpointedHighWatermark(PARTITION)).toBe(0)
})

describe('several directories', () => {
  const twoDirs = { manager: { logDirs: [LOG_DIR, '/other'] } }

  test('a directory that fails at startup goes offline, and startup fails if none is left', async () => {
    const fixture = new LogFixture(twoDirs)
    const lift = fixture.fs.inject({ operation: 'write', code: 'EIO', pathIncludes: '/other' })
    const manager = await fixture.open()
    expect(manager.directories).toMatchObject([
      { path: LOG_DIR, state: 'online' },
      { path: '/other', state: 'offline' },
    ])
    lift()
    const hopeless = new LogFixture(twoDirs)
    hopeless.fs.inject({ operation: 'write', code: 'EIO' })
    expect((await hopeless.tryOpen()).ok).toBe(false)
  })

  test('a read-only directory keeps its lock file at shutdown, and the others close cleanly', async () => {
    const fixture = new LogFixture(twoDirs)
    await fixture.log()
    for (const operation of ['open', 'write', 'sync', 'rename', 'remove'] as const)
      fixture.fs.inject({ operation, code: 'EROFS', pathIncludes: `${LOG_DIR}/` })
    await fixture.close()
    const marks = (directory: string): string[] =>
      fixture.fs.list(directory).filter((name) => /^\.(?!space-reserve)/.test(name))
    expect([marks(LOG_DIR), marks('/other')]).toEqual([['.lock'], ['.kafka_cleanshutdown']])
  })

  test('creates a log in its assigned directory, and not elsewhere while that directory may be offline', async () => {
    const fixture = new LogFixture(twoDirs)
    const manager = await fixture.open()
    const [first, other] = manager.directories
    const made = manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config, other!.directoryId)
    expect([made.ok, manager.directoryIdOf(PARTITION)]).toEqual([true, other!.directoryId])
    await fixture.close()
    fixture.fs.inject({ operation: 'write', code: 'EIO', pathIncludes: '/other' })
    fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: '/other' })
    const reopened = await fixture.open()
    expect(reopened.directories).toMatchObject([{ state: 'online' }, { state: 'offline' }])
    expect(reopened.getOrCreate(PARTITION, TOPIC_ID, fixture.config, other!.directoryId)).toMatchObject({
      ok: false,
      error: { errorCode: 56 },
    })
    expect(reopened.getOrCreate({ topic: 'new', partition: 0 }, TOPIC_ID, fixture.config).ok).toBe(true)
    expect(reopened.directoryIdOf({ topic: 'new', partition: 0 })).toBe(first!.directoryId)
  })
})

test('a segment recreated after a clean shutdown survives a power failure once synced', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  for (let count = 0; count < 3; count++) log.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  await fixture.close()
  for (const name of fixture.fs.list(log.directory))
    if (name.startsWith('0')) fixture.fs.removeFile(`${log.directory}/${name}`)
  fixture.fs.syncDirectory(log.directory)
  const again = await fixture.log()
  again.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  expect(again.durableEndOffset).toBe(again.logEndOffset)
  fixture.crash()
  expect((await fixture.log()).logEndOffset).toBe(again.logEndOffset)
})

test.each([
  ['is killed', (fixture: LogFixture) => Promise.resolve(fixture.kill())],
  ['stops', (fixture: LogFixture) => fixture.close()],
])('a node that %s before it receives metadata keeps its high watermarks', async (_name, end) => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  log.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  log.updateHighWatermark(1 as Offset)
  await fixture.close()
  await fixture.open()
  await fixture.scheduler.advance(60_000)
  await end(fixture)
  expect((await fixture.open()).checkpointedHighWatermark(PARTITION)).toBe(1)
})
