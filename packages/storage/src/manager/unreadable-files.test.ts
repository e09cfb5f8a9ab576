import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const META = `${LOG_DIR}/meta.properties`

async function written() {
  const lines: string[] = []
  const note = (...parts: unknown[]): void => void lines.push(JSON.stringify(parts))
  const logger = { ...silentLogger, warn: note, error: note }
  const fixture = new LogFixture({ config: { segmentBytes: 400, flushMessages: 1 }, logger })
  const log = await fixture.log()
  for (let baseSequence = 0; baseSequence < 9; baseSequence++) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(100) }
    log.appendAsLeader(
      buildBatch([record], { producerId: 7, producerEpoch: 0, baseSequence }),
      3 as LeaderEpoch,
      'client',
    )
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  await fixture.scheduler.advance(62_000)
  return { fixture, lines, directoryId: fixture.manager.directoryIdOf(PARTITION) }
}

function filesOf({ fs }: LogFixture): string[] {
  return [LOG_DIR, `${LOG_DIR}/golden-0`]
    .flatMap((directory) => fs.list(directory).map((name) => `${directory}/${name}`))
    .filter((path) => !fs.isDirectory(path) && fs.sizeBytes(path) > 0)
}

test.each(['closed', 'killed'])('a log that was %s opens whole whichever auxiliary file is unreadable', async (end) => {
  for (let index = 0, count = 1; index < count; index++) {
    const { fixture, directoryId } = await written()
    if (end === 'closed') await fixture.close()
    else fixture.kill()
    const paths = filesOf(fixture).filter((path) => !/\.log$|journal|replay/.test(path))
    count = paths.length
    const path = paths[index]!
    fixture.fs.makeUnreadable(path, 0)
    const log = await fixture.log()
    expect({ path, log, directories: fixture.manager.directories }).toMatchObject({
      path,
      log: {
        topicId: TOPIC_ID,
        logStartOffset: 0,
        logEndOffset: 9,
        latestEpoch: 3,
        corruption: null,
        producerCount: 1,
      },
      directories: [{ directoryId, state: 'online' }],
    })
    await fixture.close()
    expect([path, fixture.fs.exists(`${LOG_DIR}/.kafka_cleanshutdown`)]).toEqual([path, true])
  }
})

test.each([
  'meta.properties',
  'recovery-point-offset-checkpoint',
  'golden-0/partition.metadata',
  'golden-0/leader-epoch-checkpoint',
  'golden-0/segment-checkpoint',
  'golden-0/00000000000000000009.snapshot',
])('an unreadable %s is named in the log and rebuilt', async (name) => {
  const { fixture, lines } = await written()
  const path = `${LOG_DIR}/${name}`
  await fixture.close()
  const content = fixture.fs.readFile(path)
  fixture.fs.makeUnreadable(path, 0)
  await fixture.log()
  await fixture.close()
  expect(lines.join('\n')).toContain(path)
  expect(fixture.fs.readFile(path)).toEqual(content)
})

test('deleted records stay deleted if log-start-offset-checkpoint is unreadable', async () => {
  const { fixture } = await written()
  ;(await fixture.log()).advanceLogStartOffset(1 as Offset)
  await fixture.close()
  fixture.fs.makeUnreadable(`${LOG_DIR}/log-start-offset-checkpoint`, 0)
  expect((await fixture.log()).logStartOffset).toBe(1)
})

test('an unreadable trash manifest is rebuilt', async () => {
  const { fixture, lines } = await written()
  fixture.manager.trash.put(new Set([TOPIC_ID]))
  await fixture.close()
  const path = `${LOG_DIR}/${fixture.fs.list(LOG_DIR).find((name) => name.endsWith('.trash'))}`
  fixture.fs.makeUnreadable(path, 0)
  expect((await fixture.open()).trash.replicasOf(TOPIC_ID)).toMatchObject([PARTITION])
  expect(lines.join('\n')).toContain(path)
})

test('an unreadable checkpoint does not fail a log directory without records', async () => {
  const fixture = new LogFixture()
  await fixture.open()
  await fixture.close()
  fixture.fs.makeUnreadable(`${LOG_DIR}/replication-offset-checkpoint`, 0)
  expect((await fixture.open()).directories).toMatchObject([{ state: 'online' }])
})

test.each(['closed', 'killed'])('the only block of a log directory that was %s can be unreadable', async (end) => {
  const fixture = new LogFixture({ config: { flushMessages: 1 }, manager: { tailCacheBytesMax: 0 } })
  const batch = buildBatch([{ timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(100) }])
  ;(await fixture.log()).appendAsLeader(batch, 3 as LeaderEpoch, 'client')
  await fixture.scheduler.advance(62_000)
  if (end === 'closed') await fixture.close()
  else fixture.kill()
  fixture.fs.makeUnreadable(`${LOG_DIR}/golden-0/00000000000000000000.log`, 70)
  await (await fixture.log()).offsetForTimestamp(0)
  expect(fixture.manager.directories).toMatchObject([{ state: 'online' }])
})

test.each([
  ['closed', '.log'],
  ['killed', '.log'],
  ['killed', '00000000000000000008.log'],
])('a log that was %s stays unchanged while %s is unreadable at startup, and is then recovered', async (end, name) => {
  const { fixture } = await written()
  if (end === 'closed') await fixture.close()
  else fixture.kill()
  const contents = () => filesOf(fixture).flatMap((path) => (path.endsWith('.log') ? fixture.fs.peek(path) : []))
  const before = contents()
  const lift = fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: name })
  expect(await fixture.log()).toMatchObject({ awaitsRecovery: true, corruption: { isUnreadable: true } })
  await fixture.scheduler.advance(62_000)
  await fixture.close()
  expect(await fixture.log()).toMatchObject({ awaitsRecovery: true })
  expect(contents()).toEqual(before)
  lift()
  const retry = fixture.manager.retryRecovery(PARTITION)
  await fixture.scheduler.advance(1_000)
  await retry
  expect(await fixture.log()).toMatchObject({
    awaitsRecovery: false,
    corruption: null,
    logEndOffset: 9,
    producerCount: 1,
  })
})

test('the error for an unreadable meta.properties without a backup names the file', async () => {
  const { fixture } = await written()
  await fixture.close()
  fixture.fs.removeFile(`${META}.backup`)
  fixture.fs.makeUnreadable(META, 0)
  await expect(fixture.open()).rejects.toThrow(`${META} is unreadable`)
})

test.each(['all files', 'all files but meta.properties'])('a disk that cannot read %s is not used', async (which) => {
  const { fixture } = await written()
  await fixture.close()
  const paths = filesOf(fixture).filter((path) => which === 'all files' || path !== META)
  const contents = paths.map((path) => fixture.fs.peek(path))
  for (const path of paths) fixture.fs.makeUnreadable(path, 0)
  expect(await fixture.tryOpen()).toMatchObject({ error: { kind: 'failed', message: expect.stringContaining('EIO') } })
  expect(paths.map((path) => fixture.fs.peek(path))).toEqual(contents)
})
