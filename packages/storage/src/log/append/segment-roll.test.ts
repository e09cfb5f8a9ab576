import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset, Uuid } from '@kavka/protocol'
import { dieAfter } from '../../testing/dying-process.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../../testing/log-fixture.ts'
import type { PartitionLog } from '../../partition-log.ts'

const DIRECTORY = `${LOG_DIR}/golden-0`
const EPOCH = 0 as LeaderEpoch
const RECORD = { timestamp: 1_700_000_400_000, key: Buffer.from('key'), value: Buffer.alloc(100, 1) }

/** Every batch rolls the segment. */
function rollingFixture(flushMessages = 1): LogFixture {
  return new LogFixture({ config: { segmentBytes: 200, flushMessages } })
}

function append(log: PartitionLog, count: number): void {
  for (let index = 0; index < count; index++) log.appendAsLeader(buildBatch([RECORD]), EPOCH, 'client')
}

function replicate(log: PartitionLog, offsets: number[]): void {
  const batches = offsets.map((baseOffset) => buildBatch([RECORD], { baseOffset, partitionLeaderEpoch: EPOCH }))
  log.appendAsFollower(Buffer.concat(batches), EPOCH)
}

/** Each one leaves an empty log at offset 0. */
const HISTORIES: [string, (fixture: LogFixture) => Promise<unknown>][] = [
  ['is new', (fixture) => fixture.log()],
  ['was closed', (fixture) => fixture.log().then(() => fixture.close())],
  ['was killed', (fixture) => fixture.log().then(() => fixture.kill())],
  [
    'was emptied',
    async (fixture) => {
      const log = await fixture.log()
      append(log, 2)
      log.truncateFullyAndStartAt(0 as Offset, 'out-of-range')
    },
  ],
]

describe.each(HISTORIES)('a log that %s', (_, prepare) => {
  async function prepared(flushMessages = 1) {
    const fixture = rollingFixture(flushMessages)
    await prepare(fixture)
    return { fixture, log: await fixture.log() }
  }

  test.each([1, 1_000])('rolls without a blocking sync (flush.messages=%i)', async (flushMessages) => {
    const { fixture, log } = await prepared(flushMessages)
    const blocking = jest.spyOn(fixture.fs, 'syncDirectory')
    append(log, 3)
    await fixture.scheduler.advance(0)
    replicate(log, [3, 4, 5])
    await fixture.settle()
    expect([log.segmentCount, log.durableEndOffset, blocking.mock.calls]).toEqual([6, 6, []])
  })

  test('does not start at its second segment if the first one disappears', async () => {
    const { fixture, log } = await prepared()
    append(log, 2)
    await fixture.scheduler.runUntil(() => log.durableEndOffset === 2)
    fixture.crash()
    fixture.fs.removeFile(`${DIRECTORY}/00000000000000000000.log`)
    expect((await fixture.log()).logStartOffset).toBe(0)
  })
})

test.each([0, 1, 2])('a new log ends before segment %i if a power failure loses only that one', async (lost) => {
  const fixture = rollingFixture()
  const log = await fixture.log()
  append(log, 4)
  log.flusher.settleFiles()
  fixture.kill()
  for (const name of fixture.fs.list(DIRECTORY))
    if (Number.parseInt(name) === lost) fixture.fs.removeFile(`${DIRECTORY}/${name}`)
  const { logStartOffset, logEndOffset, corruption } = await fixture.log()
  expect([logStartOffset, logEndOffset, corruption]).toEqual([0, lost, null])
})

test('after a crash, neither recovery nor the next roll replaces the indexes with a blocking sync', async () => {
  const fixture = new LogFixture({ config: { segmentBytes: 600, indexIntervalBytes: 1, flushMessages: 1 } })
  append(await fixture.log(), 3)
  await fixture.settle()
  fixture.kill()
  const blocking = jest.spyOn(fixture.fs, 'syncDirectory')
  const log = await fixture.log()
  append(log, 1)
  expect(log.segmentCount).toBe(2)
  expect(blocking).not.toHaveBeenCalledWith(DIRECTORY)
})

test('startup syncs what a killed process has left of a restarted log, so that a roll need not', async () => {
  for (let operations = 0, hasDied = true; hasDied; operations++) {
    const fixture = rollingFixture()
    const log = await fixture.log()
    append(log, 2)
    await fixture.settle()
    const revive = dieAfter(fixture.fs, operations)
    log.truncateFullyAndStartAt(0 as Offset, 'out-of-range')
    fixture.kill()
    hasDied = revive()
    await fixture.log()
    const segments = (): string[] => fixture.fs.list(DIRECTORY).filter((name) => name.endsWith('.log'))
    const found = segments()
    fixture.crash()
    expect(segments()).toEqual(found)
  }
})

test('segments that were copied in without their leader epochs keep their start offset after a crash', async () => {
  const fixture = rollingFixture()
  await fixture.open()
  await fixture.close()
  const other = rollingFixture()
  append(await other.log(), 3)
  await other.settle()
  fixture.fs.makeDirectory(DIRECTORY)
  for (const name of ['partition.metadata', '00000000000000000002.log'])
    fixture.fs.writeFile(`${DIRECTORY}/${name}`, other.fs.peek(`${DIRECTORY}/${name}`))
  await fixture.log()
  fixture.kill()
  const log = await fixture.log()
  expect([log.logStartOffset, log.logEndOffset, log.corruption]).toEqual([2, 3, null])
})

describe('while the leader epochs are written in the background', () => {
  async function writingEpochs() {
    const fixture = rollingFixture()
    const log = await fixture.log()
    append(log, 1)
    await fixture.settle()
    log.advanceLogStartOffset(1 as Offset)
    append(log, 1)
    await fixture.settle()
    void log.flusher.checkpoint()
    await fixture.scheduler.runUntil(() => fixture.fs.exists(`${DIRECTORY}/leader-epoch-checkpoint.next.tmp`))
    return { fixture, log }
  }

  test('retention makes them durable before it deletes a segment', async () => {
    const { fixture } = await writingEpochs()
    fixture.applyRetention()
    fixture.crash()
    const log = await fixture.log()
    expect([log.logStartOffset, log.logEndOffset, log.corruption]).toEqual([1, 2, null])
  })

  test('a new log with the same name does not get them', async () => {
    const { fixture } = await writingEpochs()
    fixture.manager.delete(PARTITION, 'purge')
    fixture.manager.getOrCreate(PARTITION, 'BSNFZ4mrze_-3LqYdlQyEA' as Uuid, fixture.config)
    // The new log has begun its own write.
    fixture.fs.writeFile(`${DIRECTORY}/leader-epoch-checkpoint.next.tmp`, '')
    await fixture.settle()
    expect(fixture.fs.exists(`${DIRECTORY}/leader-epoch-checkpoint`)).toBe(false)
    expect(fixture.manager.directories[0]!.state).toBe('online')
  })
})

test('followers that get their first compaction gap in one tick share one checkpoint', async () => {
  const syncsFor = async (count: number): Promise<number> => {
    const fixture = rollingFixture()
    await fixture.open()
    const blocking = jest.spyOn(fixture.fs, 'syncDirectory')
    for (let partition = 0; partition < count; partition++) {
      const created = fixture.manager.getOrCreate({ ...PARTITION, partition }, TOPIC_ID, fixture.config)
      if (created.ok) replicate(created.value, [0, 50])
    }
    await fixture.settle()
    expect([...fixture.manager.logs()].filter((log) => log.durableEndOffset === 51)).toHaveLength(count)
    return blocking.mock.calls.length
  }
  expect(await syncsFor(30)).toBe(await syncsFor(1))
})
