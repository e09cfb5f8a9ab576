import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { chosenSeeds } from '@kavka/testkit'
import type { DiskLog } from '../../log/disk-log.ts'
import { play } from '../../testing/cleaned-log-story.ts'
import { LogFixture, PARTITION, TOPIC_ID } from '../../testing/log-fixture.ts'
import { DISKS, MovedLogStory } from '../../testing/moved-log-story.ts'

const [A, B, C] = DISKS

test.each(chosenSeeds(12))('seed %i: a log keeps its records through moves, crashes and disk failures', (seed) =>
  play(new MovedLogStory(seed)),
)

/** The steps are divided among several cases, so that each is short. */
const STRIDE = 8

describe.each([
  ['the process dies', ''],
  ['the source disk fails', A],
  ['the target disk fails', B],
])('no acknowledged record is lost if %s during a move', (_, disk) => {
  test.each([...Array(STRIDE).keys()])(`at step %i and every ${STRIDE}th step after it`, async (first) => {
    for (let operations = first, hasFailed = true; hasFailed; operations += STRIDE) {
      const story = new MovedLogStory(3 * operations)
      story.log = await story.fixture.log()
      story.append()
      await story.fixture.settle()
      hasFailed = await story.dieDuringMove(B, operations, disk)
      await story.reopen()
      await story.check()
      expect(directories(story.fixture).filter((name) => name.endsWith('-stray'))).toEqual([])
    }
  })
})

async function start(): Promise<{ fixture: LogFixture; log: DiskLog; limit: { bytesPerSecond: number } }> {
  const limit = { bytesPerSecond: 10_000 }
  const fixture = new LogFixture({
    config: { segmentBytes: 5_000, retentionMs: -1 },
    manager: { logDirs: DISKS, moveBytesPerSecond: () => limit.bytesPerSecond, tailCacheBytesMax: 0 },
  })
  const log = await fixture.log()
  append(log, 20, 1)
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  await request(fixture, B)
  return { fixture, log, limit }
}

function append(log: DiskLog, count: number, epoch: number): void {
  const record = { timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(1_000, epoch) }
  for (let i = 0; i < count; i++) log.appendAsLeader(buildBatch([record]), epoch as LeaderEpoch, 'client')
}

async function request(fixture: LogFixture, disk: string): Promise<unknown> {
  const requested = fixture.manager.moves.request(PARTITION, disk)
  await fixture.settle()
  return requested
}

async function finish({ scheduler, manager }: LogFixture): Promise<void> {
  expect(await scheduler.runUntil(() => manager.moves.futures.length === 0)).toBe(true)
  await scheduler.advance(20)
}

/** The partition directories, without their unique IDs. */
function directories({ fs }: LogFixture): string[] {
  return DISKS.flatMap((disk) =>
    fs.list(disk).flatMap((name) => (name.startsWith('golden') ? `${disk}/${name.replace(/\.\w+/, '')}` : [])),
  )
}

function segmentsIn({ fs }: LogFixture, disk: string): Buffer[] {
  const directory = `${disk}/${fs.list(disk).find((name) => name.startsWith('golden') && !name.endsWith('-aside'))}`
  return fs.list(directory).flatMap((name) => (name.endsWith('.log') ? [fs.peek(`${directory}/${name}`)] : []))
}

test('a move follows the throttle, and the old directory stays until the controller has recorded it', async () => {
  const { fixture, log } = await start()
  await fixture.scheduler.advance(1_000)
  const [future] = fixture.manager.moves.futures
  expect(future).toMatchObject({ target: B, offsetLag: expect.closeTo(9, -0.7) })
  expect(future!.copiedBytes).toBeLessThan(13_000)
  await finish(fixture)
  expect(log.directory).toBe(`${B}/golden-0`)
  expect(directories(fixture)).toEqual([`${A}/golden-0-moved`, `${B}/golden-0`])
  fixture.manager.moves.confirm(PARTITION, fixture.manager.directoryIdOf(PARTITION)!)
  await fixture.settle()
  expect(directories(fixture)).toEqual([`${B}/golden-0`])
})

test.each([
  ['truncation', (log: DiskLog) => log.truncateTo(6 as Offset)],
  ['full truncation', (log: DiskLog) => log.truncateFullyAndStartAt(0 as Offset, 'out-of-range')],
  ['retention', (log: DiskLog) => log.advanceLogStartOffset(10 as Offset) && log.applyRetention()],
])('the copy follows a %s of records that were already copied', async (_, change) => {
  const { fixture, log } = await start()
  await fixture.scheduler.advance(1_500)
  change(log)
  append(log, 20, 2)
  const { logStartOffset, logEndOffset } = log
  await finish(fixture)
  expect(segmentsIn(fixture, B)).toEqual(segmentsIn(fixture, A))
  fixture.crash()
  expect(await fixture.log()).toMatchObject({
    directory: `${B}/golden-0`,
    logStartOffset,
    logEndOffset,
    latestEpoch: 2,
  })
})

test('naming the current directory cancels a move for good, and naming another one redirects it', async () => {
  const { fixture } = await start()
  await request(fixture, C)
  expect(directories(fixture)).toEqual([`${A}/golden-0`, `${C}/golden-0-future`])
  await request(fixture, A)
  expect(directories(fixture)).toEqual([`${A}/golden-0`])
  fixture.crash()
  await fixture.log()
  expect(fixture.manager.moves.futures).toEqual([])
})

test('a paused move continues after a power failure', async () => {
  const { fixture, limit } = await start()
  limit.bytesPerSecond = 0
  await fixture.scheduler.advance(10_000)
  fixture.crash()
  const log = await fixture.log()
  expect(log.directory).toBe(`${A}/golden-0`)
  limit.bytesPerSecond = Infinity
  await finish(fixture)
  expect(log).toMatchObject({ directory: `${B}/golden-0`, logEndOffset: 20 })
})

test('deleting the log ends its move', async () => {
  const { fixture } = await start()
  fixture.manager.delete(PARTITION, 'purge')
  await fixture.scheduler.advance(70_000)
  expect(directories(fixture)).toEqual([])
  expect(fixture.manager.directories.map(({ state }) => state)).toEqual(['online', 'online', 'online'])
})

test.each([
  ['EIO', 'offline'],
  ['ENOSPC', 'online'],
] as const)('%s on the target disk ends the move and leaves that disk %s', async (code, state) => {
  const { fixture, log } = await start()
  fixture.fs.inject({ operation: 'write', code, pathIncludes: '-future' })
  await finish(fixture)
  append(log, 1, 1)
  await fixture.settle()
  expect(log).toMatchObject({ directory: `${A}/golden-0`, durableEndOffset: 21 })
  expect(fixture.manager.directories.map((one) => one.state)).toEqual(['online', state, 'online'])
})

test('a move is rejected if the target disk lacks space', async () => {
  const { fixture } = await start()
  fixture.fs.space = () => ({ totalBytes: 1_000_000, usableBytes: 25_000 })
  expect(await request(fixture, C)).toMatchObject({ ok: false, error: expect.stringContaining('25000 bytes free') })
})

test('a replica is not created empty while the target disk of an unrecorded move is missing', async () => {
  const { fixture } = await start()
  const source = fixture.manager.directoryIdOf(PARTITION)
  await finish(fixture)
  const movedTo = fixture.manager.directoryIdOf(PARTITION)
  fixture.kill()
  fixture.fs.rename(B, '/unmounted')
  const manager = await fixture.open()
  expect(manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config, source)).toMatchObject({ error: { movedTo } })
})

test('a directory that was named before the replica existed is used for it', async () => {
  const fixture = new LogFixture({ manager: { logDirs: DISKS } })
  await fixture.open()
  expect(await request(fixture, C)).toEqual({ ok: true, value: 'no-log' })
  expect((await fixture.log()).directory).toBe(`${C}/golden-0`)
})

/** Ends the process between the two renames of the switch, when the move is already committed. */
async function diedInSwitch(): Promise<LogFixture> {
  const { fixture } = await start()
  const lift = fixture.fs.inject({
    operation: 'rename',
    code: 'EIO',
    pathIncludes: '-future',
    appliesWhile: () => directories(fixture).includes(`${A}/golden-0-moved`),
  })
  await finish(fixture)
  fixture.kill()
  lift()
  expect(directories(fixture)).toEqual([`${A}/golden-0-moved`, `${B}/golden-0-future`])
  return fixture
}

test.each([
  [A, 'move-target.json'],
  [B, 'move-checkpoint.json'],
])('a committed move is completed although %s has an unreadable %s', async (disk, file) => {
  const fixture = await diedInSwitch()
  const name = fixture.fs.list(disk).find((one) => one.startsWith('golden'))!
  fixture.fs.makeUnreadable(`${disk}/${name}/${file}`, 0)
  expect(await fixture.log()).toMatchObject({ directory: `${B}/golden-0`, logEndOffset: 20, corruption: null })
})

test('a complete copy with an unreadable move-checkpoint.json is kept if its source is gone', async () => {
  const fixture = await diedInSwitch()
  const named = (disk: string): string => `${disk}/${fixture.fs.list(disk).find((one) => one.startsWith('golden'))}`
  fixture.fs.removeDirectory(named(A))
  fixture.fs.makeUnreadable(`${named(B)}/move-checkpoint.json`, 0)
  await fixture.open()
  expect(directories(fixture)).toEqual([`${B}/golden-0-future`])
})

test.each(['partition.metadata', '00000000000000000012.snapshot'])(
  'a move does not copy an unreadable %s',
  async (name) => {
    const { fixture, log } = await start()
    fixture.fs.makeUnreadable(`${A}/golden-0/${name}`, 0)
    await finish(fixture)
    expect([log.directory, fixture.fs.exists(`${A}/golden-0/${name}`)]).toEqual([`${A}/golden-0`, true])
  },
)

test('a move copies the list of segments, and continues past an unreadable index', async () => {
  const { fixture, log } = await start()
  fixture.fs.makeUnreadable(`${A}/golden-0/00000000000000000012.timeindex`, 0)
  await finish(fixture)
  expect(log.directory).toBe(`${B}/golden-0`)
  expect(fixture.fs.peek(`${B}/golden-0/segment-checkpoint`).toString()).toContain('\n4 8\n')
  fixture.kill()
  expect(await fixture.log()).toMatchObject({ logEndOffset: 20, corruption: null })
})

describe.each([
  ['source', A, `${B}/golden-0-future`],
  ['target', B, `${A}/golden-0-moved`],
])('the half of a move whose %s disk has failed', (_, failed, half) => {
  async function stranded(): Promise<LogFixture> {
    const fixture = await diedInSwitch()
    fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: failed })
    await fixture.open()
    expect(directories(fixture)).toContain(half)
    return fixture
  }

  test('is erased when its topic is purged', async () => {
    const fixture = await stranded()
    fixture.manager.trash.eraseInactive(['stray', 'aside'], ({ topicId }) => topicId === TOPIC_ID)
    await fixture.settle()
    expect(directories(fixture).filter((name) => !name.startsWith(failed))).toEqual([])
  })

  test('stays, and is reported', async () => {
    const fixture = await stranded()
    await fixture.scheduler.advance(950_000)
    expect(directories(fixture)).toContain(half)
    expect(fixture.manager.strayPaths().flatMap(([, paths]) => paths)).toHaveLength(1)
  })
})
