/** If a node has several logs for one partition, the right one is selected and none is deleted. */
import { buildBatch, topicPartitionName } from '@kavka/protocol'
import type { LeaderEpoch, Uuid } from '@kavka/protocol'
import { LogFixture, PARTITION } from '../testing/log-fixture.ts'

const [OLD, NEW, NEWEST] = ['ASNFZ4mrze_-3LqYdlQyEA', 'BSNFZ4mrze_-3LqYdlQyEA', 'CSNFZ4mrze_-3LqYdlQyEA'] as Uuid[] as [
  Uuid,
  Uuid,
  Uuid,
]
const NAME = topicPartitionName(PARTITION)

/** Gets or creates the topic's log and appends `records` records. */
async function logOf(
  fixture: LogFixture,
  topicId: Uuid,
  records = 0,
): Promise<{ readonly directory: string; readonly logEndOffset: number }> {
  const made = fixture.manager.getOrCreate(PARTITION, topicId, fixture.config)
  if (!made.ok) throw new Error(made.error.message)
  const record = { timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(10) }
  for (let count = 0; count < records; count++)
    made.value.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
  await fixture.settle()
  return made.value
}

/** Lists the partition's directories, including stray ones. */
function found({ fs }: LogFixture): string[] {
  const names = ['/a', '/b'].flatMap((directory) => fs.list(directory).map((name) => `${directory}/${name}`))
  return names.filter((path) => path.includes(NAME)).map((path) => path.replace(/\.[0-9a-f]{32}/, ''))
}

/**
 * The topic was deleted and recreated while the disk with its old log (one record) was missing. The new log has two
 * records.
 */
async function withBoth(oldDirectory: string, newDirectory: string): Promise<LogFixture> {
  const manager = { logDirs: [oldDirectory] }
  const fixture = new LogFixture({ manager })
  await fixture.open()
  await logOf(fixture, OLD, 1)
  await fixture.close()
  manager.logDirs = [newDirectory]
  await fixture.open()
  await logOf(fixture, NEW, 2)
  await fixture.close()
  manager.logDirs = ['/a', '/b']
  return fixture
}

describe.each([
  ['/a', '/b'],
  ['/b', '/a'],
] as const)('a disk with the log of a deleted topic returns as %s', (oldDirectory, newDirectory) => {
  test.each([
    ['the new topic', NEW, 2, [oldDirectory, newDirectory]],
    ['the old topic', OLD, 1, [newDirectory, oldDirectory]],
  ])(
    'if the metadata has %s, its log is used and the other is marked as stray',
    async (_topic, topicId, records, [aside, taken]) => {
      const fixture = await withBoth(oldDirectory, newDirectory)
      await fixture.open()
      expect(await logOf(fixture, topicId)).toMatchObject({ directory: `${taken}/${NAME}`, logEndOffset: records })
      expect(found(fixture)).toEqual([`${aside}/${NAME}-stray`, `${taken}/${NAME}`].toSorted())
      await fixture.close()
      await fixture.open()
      expect(fixture.manager.get(PARTITION)).toMatchObject({ topicId, logEndOffset: records })
    },
  )

  test('if the metadata has a third topic ID, both logs are marked as stray', async () => {
    const fixture = await withBoth(oldDirectory, newDirectory)
    await fixture.open()
    fixture.manager.markStray(PARTITION)
    expect(await logOf(fixture, NEWEST)).toMatchObject({ logEndOffset: 0 })
    expect(found(fixture).filter((path) => path.endsWith('-stray'))).toEqual([`/a/${NAME}-stray`, `/b/${NAME}-stray`])
  })

  test('if the partition is not assigned to this node, both logs are marked as stray', async () => {
    const fixture = await withBoth(oldDirectory, newDirectory)
    await fixture.open()
    for (const { topicPartition } of fixture.manager.logs()) fixture.manager.markStray(topicPartition)
    expect(found(fixture)).toEqual([`/a/${NAME}-stray`, `/b/${NAME}-stray`])
  })

  test('if the node stops before it has metadata, both logs are closed cleanly and kept', async () => {
    const fixture = await withBoth(oldDirectory, newDirectory)
    await fixture.open()
    await fixture.close(42)
    expect((await fixture.open()).previousBrokerEpoch).toBe(42)
    expect(found(fixture)).toEqual([`/a/${NAME}`, `/b/${NAME}`])
    expect(await logOf(fixture, NEW)).toMatchObject({ logEndOffset: 2 })
  })
})

test('selects the new log after a power failure undoes the deletion of the old one', async () => {
  const fixture = new LogFixture({ manager: { logDirs: ['/a', '/b'] } })
  await fixture.open()
  await logOf(fixture, OLD, 1)
  // The power fails before the rename is synced.
  const sync = fixture.fs.syncDirectoryInBackground.bind(fixture.fs)
  fixture.fs.syncDirectoryInBackground = (path) => (path === '/a' ? Promise.resolve() : sync(path))
  fixture.manager.delete(PARTITION, 'purge')
  fixture.manager.getOrCreate({ topic: 'other', partition: 0 }, NEWEST, fixture.config)
  expect(await logOf(fixture, NEW, 2)).toMatchObject({ directory: `/b/${NAME}` })
  fixture.crash()
  await fixture.open()
  expect(found(fixture)).toEqual([`/a/${NAME}`, `/b/${NAME}`])
  expect(await logOf(fixture, NEW)).toMatchObject({ directory: `/b/${NAME}`, logEndOffset: 2 })
})

describe('two logs of one topic', () => {
  async function withCopy(): Promise<LogFixture> {
    const fixture = new LogFixture({ manager: { logDirs: ['/a', '/b'] } })
    await fixture.open()
    const { directory } = await logOf(fixture, OLD, 1)
    await fixture.close()
    fixture.fs.makeDirectory(`/b/${NAME}`)
    for (const name of fixture.fs.list(directory))
      fixture.fs.writeFile(`/b/${NAME}/${name}`, fixture.fs.readFile(`${directory}/${name}`))
    await fixture.open()
    return fixture
  }

  test.each([0, 1])('uses the log in the assigned directory (%i) and marks the other as stray', async (index) => {
    const fixture = await withCopy()
    const { path, directoryId } = fixture.manager.directories[index]!
    const taken = fixture.manager.getOrCreate(PARTITION, OLD, fixture.config, directoryId)
    expect(taken).toMatchObject({ ok: true, value: { directory: `${path}/${NAME}`, logEndOffset: 1 } })
    expect(found(fixture).filter((name) => name.endsWith('-stray'))).toEqual([
      `${path === '/a' ? '/b' : '/a'}/${NAME}-stray`,
    ])
  })

  test.each([
    [true, '/a', 3],
    [false, '/b', 1],
  ])(
    'prefers the longer log of a returned disk only while catching up: %s',
    async (isCatchingUp, taken, logEndOffset) => {
      const manager = { logDirs: ['/a'] }
      const fixture = new LogFixture({ manager })
      for (const [path, records] of [
        ['/a', 3],
        ['/b', 1],
      ] as const) {
        manager.logDirs = [path]
        await fixture.open()
        await logOf(fixture, OLD, records)
        await fixture.close()
      }
      manager.logDirs = ['/a', '/b']
      const { directoryId } = (await fixture.open()).directories[1]!
      expect(fixture.manager.getOrCreate(PARTITION, OLD, fixture.config, directoryId, isCatchingUp)).toMatchObject({
        value: { directory: `${taken}/${NAME}`, logEndOffset },
      })
      expect(found(fixture).filter((name) => name.endsWith('-stray'))).toHaveLength(1)
    },
  )

  test('keeps the replica offline if the metadata assigns neither directory', async () => {
    const fixture = await withCopy()
    const message = `${NAME} exists in several log directories (/a/${NAME}, /b/${NAME}), and the metadata assigns none of them: keep the one with the newest segments in place, and move the others away without deleting them`
    for (let attempt = 0; attempt < 2; attempt++) {
      expect(fixture.manager.getOrCreate(PARTITION, OLD, fixture.config)).toMatchObject({
        ok: false,
        error: { message },
      })
    }
  })

  test('discards an empty log that was created while the other disk was missing', async () => {
    const manager = { logDirs: ['/a'] }
    const fixture = new LogFixture({ manager })
    await fixture.open()
    const { directoryId } = fixture.manager.directories[0]!
    await logOf(fixture, OLD, 1)
    await fixture.close()
    manager.logDirs = ['/b']
    await fixture.open()
    await logOf(fixture, OLD)
    await fixture.close()
    manager.logDirs = ['/b', '/a']
    await fixture.open()
    expect(fixture.manager.getOrCreate(PARTITION, OLD, fixture.config, directoryId)).toMatchObject({
      value: { logEndOffset: 1 },
    })
    expect(found(fixture)).toEqual([`/a/${NAME}`, `/b/${NAME}-delete`])
  })
})
