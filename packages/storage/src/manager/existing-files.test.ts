import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { silentLogger } from '@kavka/kernel'
import { offsetFileName } from '../files/log-directory-names.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'

const DIRECTORY = `${LOG_DIR}/golden-0`
const segmentAt = (offset: number): string => `${DIRECTORY}/${offsetFileName(offset, '.log')}`

/** Every record starts a new segment. */
const SMALL = { config: { segmentBytes: 200, flushMessages: 1 } }

async function write(fixture: LogFixture, log: DiskLog): Promise<void> {
  const batch = buildBatch([{ timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.alloc(100) }])
  log.appendAsLeader(batch, 0 as LeaderEpoch, 'client')
  await fixture.settle()
}

test.each([
  ['another topic', 'version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAw\n'],
  ['the same topic', `version: 0\ntopic_id: ${TOPIC_ID}\n`],
  ['no topic ID', null],
])('a directory with %s that appears under a running node is kept as a stray log', async (_, metadata) => {
  const warn = jest.fn()
  const fixture = new LogFixture({ logger: { ...silentLogger, warn } })
  const { fs } = fixture
  await fixture.open()
  fs.createDirectory(DIRECTORY)
  fs.writeFile(segmentAt(0), 'archived')
  if (metadata !== null) fs.writeFile(`${DIRECTORY}/partition.metadata`, metadata)
  const log = await fixture.log()
  await write(fixture, log)
  const strays = fs.list(LOG_DIR).flatMap((name) => (name.endsWith('-stray') ? `${LOG_DIR}/${name}` : []))
  expect(strays.map((path) => fs.readFile(`${path}/${offsetFileName(0, '.log')}`).toString())).toEqual(['archived'])
  expect(warn.mock.calls).toMatchObject([[{ event: 'existing-directory-kept', path: strays[0] }, expect.any(String)]])
  expect(log.durableEndOffset).toBe(1)
})

test('an empty directory is used, and a file with the name of a partition fails only that partition', async () => {
  const fixture = new LogFixture()
  const manager = await fixture.open()
  fixture.fs.writeFile(DIRECTORY, 'kept')
  expect(manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config)).toMatchObject({
    error: { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: expect.stringContaining('is not a directory') },
  })
  fixture.fs.removeFile(DIRECTORY)
  fixture.fs.createDirectory(DIRECTORY)
  await fixture.log()
  expect(fixture.fs.list(LOG_DIR).filter((name) => name.startsWith('golden'))).toEqual(['golden-0'])
})

test('a roll does not overwrite a file with the name of the new segment', async () => {
  const fixture = new LogFixture(SMALL)
  const log = await fixture.log()
  await write(fixture, log)
  fixture.fs.writeFile(segmentAt(1), 'archived')
  await write(fixture, log)
  expect(fixture.fs.readFile(segmentAt(1)).toString()).toBe('archived')
  expect(log.durableEndOffset).toBe(1)
  expect(fixture.manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config)).toMatchObject({
    error: { message: expect.stringContaining(segmentAt(1)) },
  })
})

test('an active segment that was removed is not created again by the next append', async () => {
  const fixture = new LogFixture({ config: { flushMessages: 1 } })
  await write(fixture, await fixture.log())
  await fixture.close()
  const log = await fixture.log()
  fixture.fs.removeFile(segmentAt(0))
  await write(fixture, log)
  expect(fixture.fs.exists(segmentAt(0))).toBe(false)
  expect(log.durableEndOffset).toBe(1)
  expect(fixture.manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config)).toMatchObject({
    error: { message: expect.stringContaining(segmentAt(0)) },
  })
})
