import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { isDiskReadable } from '../files/bad-block-file.ts'
import { formatOffsetRanges } from '../files/checkpoint-text.ts'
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
    .filter((directory) => fs.exists(directory))
    .flatMap((directory) => fs.list(directory).map((name) => `${directory}/${name}`))
    .filter((path) => !fs.isDirectory(path) && fs.sizeBytes(path) > 0)
}

test.each(['closed', 'killed'])('a log that was %s opens whole whichever derived file is unreadable', async (end) => {
  for (let index = 0, count = 1; index < count; index++) {
    const { fixture, directoryId } = await written()
    if (end === 'closed') await fixture.close()
    else fixture.kill()
    const irreplaceable = end === 'closed' ? /log-start/ : /log-start|partition\.metadata/
    const paths = filesOf(fixture).filter((path) => !/\.log$|journal|replay/.test(path) && !irreplaceable.test(path))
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

describe('an unreadable file that cannot be rebuilt', () => {
  const FIRST_SNAPSHOT = 'golden-0/00000000000000000004.snapshot'

  /** The first segment starts at offset 4, and the records at offset 5. */
  async function trimmed(end: string): Promise<LogFixture> {
    const { fixture } = await written()
    ;(await fixture.log()).advanceLogStartOffset(5 as Offset)
    await fixture.scheduler.advance(400_000)
    if (end === 'closed') await fixture.close()
    else fixture.kill()
    return fixture
  }

  /** Fails the reads of the `patterns` during one start, which must name `name` and change none of these files. */
  async function expectRefusal(fixture: LogFixture, name: string, patterns = [name]): Promise<void> {
    const paths = filesOf(fixture).filter((path) => patterns.some((pattern) => path.includes(pattern)))
    const contents = paths.map((path) => fixture.fs.peek(path))
    const lifts = paths.map((path) => fixture.fs.makeUnreadable(path, 0))
    const message = expect.stringContaining(`\`truncate -s 0 ${LOG_DIR}/${name}\``) as unknown
    expect(await fixture.tryOpen()).toMatchObject({ error: { kind: 'failed', message } })
    expect(paths.map((path) => fixture.fs.peek(path))).toEqual(contents)
    for (const lift of lifts) lift()
  }

  test.each([
    ['killed', 'log-start-offset-checkpoint', undefined],
    ['closed', 'log-start-offset-checkpoint', ['-checkpoint']],
    ['killed', 'golden-0/partition.metadata', undefined],
    ['closed', 'golden-0/partition.metadata', ['partition.metadata', 'topic-id-checkpoint']],
    ['killed', FIRST_SNAPSHOT, ['.snapshot']],
    ['closed', FIRST_SNAPSHOT, ['.snapshot']],
  ])('stops the start of a log that was %s: %s', async (end, name, patterns) => {
    const fixture = await trimmed(end)
    await expectRefusal(fixture, name, patterns)
    expect(await fixture.log()).toMatchObject({
      topicId: TOPIC_ID,
      logStartOffset: 5,
      logEndOffset: 9,
      producerCount: 1,
    })
  })

  test.each([
    ['golden-0/lost-offsets-checkpoint', formatOffsetRanges([{ firstOffset: 6, endOffset: 7 }])],
    ['replaced-offset-checkpoint', '0\n1\ngolden 0 7\n'],
    ['inherited-offset-checkpoint', '0\n1\ngolden 0 7\n'],
    ['.pending-rename-0', 'golden-0\ngolden-0.moving'],
  ])('stops the start: %s', async (name, text) => {
    const fixture = await trimmed('closed')
    fixture.fs.writeFile(`${LOG_DIR}/${name}`, text)
    await expectRefusal(fixture, name)
    expect((await fixture.log()).logEndOffset).toBe(9)
  })

  test('stops the start: the backup of a missing meta.properties', async () => {
    const { fixture, directoryId } = await written()
    await fixture.close()
    fixture.fs.removeFile(META)
    await expectRefusal(fixture, 'meta.properties.backup')
    expect((await fixture.open()).directories).toMatchObject([{ directoryId }])
  })

  test('stops the start: a trash manifest', async () => {
    const { fixture } = await written()
    fixture.manager.trash.put(new Set([TOPIC_ID]))
    await fixture.close()
    await expectRefusal(
      fixture,
      fixture.fs.list(LOG_DIR).find((name) => name.endsWith('.trash'))!,
    )
    expect((await fixture.open()).trash.replicasOf(TOPIC_ID)).toMatchObject([PARTITION])
  })

  test.each(['log-start-offset-checkpoint', 'golden-0/partition.metadata'])('can be given up: %s', async (name) => {
    const fixture = await trimmed('killed')
    await expectRefusal(fixture, name)
    fixture.fs.writeFile(`${LOG_DIR}/${name}`, '')
    expect(await fixture.log()).toMatchObject({ topicId: TOPIC_ID, logEndOffset: 9 })
  })
})

test('a stray log with unreadable leader epochs does not count as outdated', async () => {
  const { fixture } = await written()
  await fixture.close()
  const stray = `${LOG_DIR}/golden-0.${'0'.repeat(32)}-stray`
  fixture.fs.rename(`${LOG_DIR}/golden-0`, stray)
  fixture.fs.makeUnreadable(`${stray}/leader-epoch-checkpoint`, 0)
  expect((await fixture.open()).trash.strayLogs()).toMatchObject([{ topicId: TOPIC_ID, latestEpoch: Infinity }])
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

test.each([
  ['partitions', (index: number) => `-topic-${index}`, 'directory'],
  ['stray logs', (index: number) => `-topic-${index}.${'0'.repeat(32)}-stray`, 'directory'],
  ['reserved inodes', (index: number) => `.space-reserve.${index}`, 'file'],
])('the probe of a disk after a read error does not visit all %s', async (_, nameOf, kind) => {
  const { fs } = (await written()).fixture
  for (let index = 0; index < 500; index++) {
    if (kind === 'file') fs.writeFile(`${LOG_DIR}/${nameOf(index)}`, '')
    else fs.makeDirectory(`${LOG_DIR}/${nameOf(index)}`)
  }
  const exists = jest.spyOn(fs, 'exists')
  expect(isDiskReadable(fs, `${LOG_DIR}/golden-0/${'0'.repeat(20)}.log`)).toBe(true)
  expect(exists.mock.calls.length).toBeLessThan(10)
})
