import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { LeaderEpoch, Offset, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '../partition-log.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const NEW_ID = 'BSNFZ4mrze_-3LqYdlQyEA' as Uuid
const RENAMED = { topic: 'renamed', partition: 0 }

/** Trashes a log with several segments, ten records and the log start offset 1. */
async function trashed(): Promise<LogFixture> {
  const fixture = new LogFixture({ config: { segmentBytes: 400 } })
  const log = await fixture.log()
  for (let index = 0; index < 10; index++) {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(100) }
    log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
    await fixture.settle()
  }
  log.updateHighWatermark(9 as Offset)
  log.advanceLogStartOffset(1 as Offset)
  fixture.manager.trash.put(new Set([TOPIC_ID]))
  return fixture
}

function namesEndingIn(fixture: LogFixture, suffix: string): string[] {
  return fixture.fs.list(LOG_DIR).filter((name) => name.endsWith(suffix))
}

function trashedPath(fixture: LogFixture, suffix = '-trash'): string {
  return `${LOG_DIR}/${namesEndingIn(fixture, suffix)[0]}`
}

function filesOf({ fs }: LogFixture, directory: string): Record<string, string> {
  return Object.fromEntries(
    fs.list(directory).map((name) => [name, fs.readFile(`${directory}/${name}`).toString('hex')]),
  )
}

async function restore(fixture: LogFixture): Promise<void> {
  let isDone = false
  const { trash } = fixture.manager
  const wanted = trash.find([NEW_ID, TOPIC_ID], 0, null)
  trash.restore({ id: NEW_ID, name: RENAMED.topic }, wanted === null ? [] : [wanted], () => (isDone = true))
  await fixture.scheduler.runUntil(() => isDone)
}

async function verifiedEnds(fixture: LogFixture): Promise<(number | null)[]> {
  const ends = fixture.manager.trash.verify(TOPIC_ID)
  await fixture.scheduler.advance(200)
  return (await ends).map(({ log }) => (log?.problem === null ? log.endOffset : null))
}

function expectWhole(fixture: LogFixture, topicPartition = RENAMED): void {
  const topicId = topicPartition === RENAMED ? NEW_ID : TOPIC_ID
  expect(fixture.manager.get(topicPartition)).toMatchObject({ topicId, logStartOffset: 1, logEndOffset: 10 })
  expect(fixture.manager.checkpointedHighWatermark(topicPartition)).toBe(9)
  expect(namesEndingIn(fixture, 'trash')).toEqual([])
}

test('a trashed log frees its name, survives a restart, and is restored with its offsets under another name and ID', async () => {
  const fixture = await trashed()
  expect((await fixture.log()).logEndOffset).toBe(0)
  fixture.manager.delete(PARTITION, 'purge')
  await fixture.close()
  await fixture.open()
  expect(await verifiedEnds(fixture)).toEqual([10])
  await restore(fixture)
  expectWhole(fixture)
  fixture.crash()
  await fixture.open()
  expectWhole(fixture)
})

test('a power failure that undoes the move into the trash leaves the live log intact', async () => {
  const fixture = await trashed()
  fixture.crash()
  await fixture.open()
  expectWhole(fixture, PARTITION)
})

test('a topic can move into the trash in parts, with a kill between them', async () => {
  const fixture = new LogFixture()
  const { config } = await fixture.log()
  const second = { ...PARTITION, partition: 1 }
  fixture.manager.getOrCreate(second, TOPIC_ID, config)
  const trashedPartitions = (): number[] => fixture.manager.trash.replicasOf(TOPIC_ID).map(({ partition }) => partition)
  fixture.manager.trash.put(new Set([TOPIC_ID]), new Set([0]))
  fixture.kill()
  await fixture.open()
  expect([trashedPartitions(), fixture.manager.get(second)?.topicId]).toEqual([[0], TOPIC_ID])
  fixture.manager.trash.put(new Set([TOPIC_ID]))
  expect([trashedPartitions(), fixture.manager.get(second)]).toEqual([[0, 1], null])
})

test.each(['before', 'after'])('a kill just %s the move out of the trash keeps the log start offset', async (when) => {
  const fixture = await trashed()
  const rename = fixture.fs.rename.bind(fixture.fs)
  let isKilled = false
  const spy = jest.spyOn(fixture.fs, 'rename').mockImplementation((from, to, existing) => {
    isKilled = from.endsWith('-trash')
    if (!isKilled || when === 'after') rename(from, to, existing)
    if (isKilled) throw Object.assign(new Error('killed'), { code: 'EIO' })
  })
  await restore(fixture)
  spy.mockRestore()
  fixture.kill()
  await fixture.open()
  if (when === 'before') await restore(fixture)
  expectWhole(fixture)
})

test.each([
  ['a torn tail', (bytes: Buffer) => Buffer.concat([bytes, bytes.subarray(0, 30)]), 10],
  ['a flipped byte', (bytes: Buffer) => bytes.with(100, bytes[100]! ^ 1), null],
])('verification finds %s and changes no file', async (_, change, end) => {
  const fixture = await trashed()
  const directory = trashedPath(fixture)
  const path = `${directory}/${fixture.fs.list(directory).findLast((name) => name.endsWith('.log'))}`
  fixture.fs.writeFile(path, change(fixture.fs.readFile(path)))
  const before = filesOf(fixture, directory)
  expect(await verifiedEnds(fixture)).toEqual([end])
  expect(filesOf(fixture, directory)).toEqual(before)
})

test.each([0, -1])(
  'verification predicts the end of a log whose segment %i has a corrupt last batch',
  async (index) => {
    const fixture = await trashed()
    const directory = trashedPath(fixture)
    const path = `${directory}/${fixture.fs
      .list(directory)
      .filter((name) => name.endsWith('.log'))
      .at(index)}`
    const bytes = fixture.fs.readFile(path)
    fixture.fs.writeFile(path, bytes.with(bytes.length - 2, 1))
    const verified = fixture.manager.trash.verify(TOPIC_ID)
    await fixture.scheduler.advance(200)
    expect((await verified)[0]!.log).toMatchObject({ endOffset: 10, lastEpoch: 0, problem: expect.any(String) })
    await restore(fixture)
    expect(fixture.manager.get(RENAMED)).toMatchObject({ logEndOffset: 10, latestEpoch: 0 })
  },
)

test.each([
  ['a changed digit', (text: string) => text.replace('"logStartOffset":1', '"logStartOffset":9')],
  ['invalid JSON', (text: string) => text.slice(1)],
  ['no file', () => null],
])('a manifest with %s is rebuilt from the logs', async (_, change) => {
  const fixture = await trashed()
  await fixture.close()
  const path = trashedPath(fixture, '.trash')
  const text = change(fixture.fs.readFile(path).toString())
  if (text === null) fixture.fs.removeFile(path)
  else fixture.fs.writeFile(path, text)
  await fixture.open()
  expect(await verifiedEnds(fixture)).toEqual([10])
  await restore(fixture)
  expect(fixture.manager.get(RENAMED)).toMatchObject({ logStartOffset: 0, logEndOffset: 10 })
})

test('a manifest of version 0.3.0 has no checksum', async () => {
  const fixture = await trashed()
  await fixture.close()
  const path = trashedPath(fixture, '.trash')
  fixture.fs.writeFile(
    path,
    fixture.fs
      .readFile(path)
      .toString()
      .replace(/,"checksum":\d+/, ''),
  )
  await fixture.open()
  await restore(fixture)
  expectWhole(fixture)
})

test.each([1, -1])('a log that lacks segment %i fails verification and is not restored', async (index) => {
  const fixture = await trashed()
  const directory = `${LOG_DIR}/${namesEndingIn(fixture, '-trash')[0]}`
  const segments = fixture.fs.list(directory).filter((name) => name.endsWith('.log'))
  fixture.fs.removeFile(`${directory}/${segments.at(index)}`)
  expect(await verifiedEnds(fixture)).toEqual([null])
  await restore(fixture)
  expect(fixture.manager.get(RENAMED)).toBeNull()
  fixture.manager.trash.markStray(TOPIC_ID, new Set([0]))
  expect(fixture.fs.list(trashedPath(fixture, '-stray')).filter((name) => name.endsWith('.log'))).toHaveLength(
    segments.length - 1,
  )
})

test('eviction erases a topic only when the disk is too full, without the deletion delay', async () => {
  const fixture = await trashed()
  const { evictor } = fixture.manager.trash
  const evicted = jest.fn()
  evictor.onEvicted(evicted)
  jest.spyOn(fixture.fs, 'space').mockReturnValue({ totalBytes: 10_000, usableBytes: 999 })
  evictor.evict(10)
  evictor.allowEviction([TOPIC_ID])
  evictor.evict(9)
  expect(evicted).not.toHaveBeenCalled()
  expect(evictor.reclaimableBytes(LOG_DIR)).toBeGreaterThan(1_000)
  evictor.evict(10)
  expect(evicted.mock.calls).toMatchObject([[{ topicId: TOPIC_ID, directory: LOG_DIR, isUrgent: false }]])
  await fixture.scheduler.advance(500)
  expect([...namesEndingIn(fixture, 'trash'), ...namesEndingIn(fixture, '-delete')]).toEqual([])
})

test.each(['writes', 'another process'])(
  'the trash yields before a write fails when %s fill the disk',
  async (filler) => {
    const fixture = new LogFixture({ capacityBytes: 1_000_000 })
    const write = async (log: PartitionLog, count: number): Promise<void> => {
      for (let index = 0; index < count; index++) {
        const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(100_000) }
        log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
        await fixture.settle()
      }
    }
    await write(await fixture.log(), 3)
    fixture.manager.trash.put(new Set([TOPIC_ID]))
    fixture.manager.trash.evictor.allowEviction([TOPIC_ID])
    fixture.manager.trash.evictor.evict(0)
    const log = await fixture.log()
    if (filler === 'another process') fixture.fs.writeFile('/other', Buffer.alloc(600_000))
    const count = filler === 'writes' ? 9 : 3
    await write(log, count)
    expect([log.durableEndOffset, fixture.manager.directories[0]!.state]).toEqual([count, 'online'])
  },
)

test('a trashed log without records gives back its inodes when the disk has no others', async () => {
  const fixture = new LogFixture()
  await fixture.log()
  fixture.manager.trash.put(new Set([TOPIC_ID]))
  fixture.manager.trash.evictor.allowEviction([TOPIC_ID])
  fixture.manager.trash.evictor.evict(100)
  expect(namesEndingIn(fixture, '-trash')).toHaveLength(1)
  fixture.fs.otherProgram.takeAll('inodes')
  await fixture.scheduler.advance(1_500)
  expect([...namesEndingIn(fixture, 'trash'), ...namesEndingIn(fixture, '-delete')]).toEqual([])
})

test('a purge erases the stray logs of its topic only', async () => {
  const fixture = new LogFixture()
  const { config } = await fixture.log()
  fixture.manager.getOrCreate(RENAMED, NEW_ID, config)
  for (const partition of [PARTITION, RENAMED]) fixture.manager.markStray(partition)
  fixture.manager.trash.eraseInactive(['stray'], ({ topicId }) => topicId === TOPIC_ID)
  await fixture.scheduler.advance(500)
  expect(namesEndingIn(fixture, '-stray').map((name) => name.split('.')[0])).toEqual(['renamed-0'])
  expect(namesEndingIn(fixture, '-delete')).toEqual([])
})

test('a restored log has no producer sequences, also after a restart or a truncation', async () => {
  const fixture = new LogFixture()
  let log: PartitionLog = await fixture.log()
  const append = (producerId: number, transactional = false): string => {
    const record = { timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(1) }
    const batch = buildBatch([record], { producerId, producerEpoch: 0, baseSequence: 0, transactional })
    return log.appendAsLeader(batch, 0 as LeaderEpoch, 'client').kind
  }
  const producers = (): number[] => log.activeProducers.map(({ producerId }) => producerId)
  log.forgetProducersBelow(4 as Offset)
  for (const producerId of [1, 2, 3]) append(producerId, producerId === 3)
  const marker = { outcome: 'abort', producerId: 3, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1 } as const
  log.appendAsLeader(buildEndTransactionMarker(marker), 0 as LeaderEpoch, 'transaction-marker')
  expect(producers()).toEqual([])
  expect([append(1), append(1), append(4)]).toEqual(['appended', 'duplicate', 'appended'])
  await fixture.settle()
  fixture.crash()
  log = await fixture.log()
  log.forgetProducersBelow(4 as Offset)
  expect([append(1), append(2)]).toEqual(['duplicate', 'appended'])
  await fixture.settle()
  log.truncateTo(4 as Offset)
  expect([producers(), append(1)]).toEqual([[], 'appended'])
})
