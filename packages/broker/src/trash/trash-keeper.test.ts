import { emptyImage } from '@kavka/controller'
import type { MetadataChanges, MetadataImage } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, Uuid } from '@kavka/protocol'
import { LogFixture } from '@kavka/storage/testing'
import { TrashKeeper } from './trash-keeper.ts'

const NO_CHANGES = { topicsDeleted: new Map() } as unknown as MetadataChanges

/** A broker with one log that is no longer live. `publish` returns the suffixes of that log's directories. */
async function setUp(place: 'stray' | 'trash', leaderEpoch = 0, retentionMs: number | null = null) {
  const fixture = new LogFixture()
  const { scheduler, fs } = fixture
  const log = await fixture.log()
  const { topicId, topicPartition } = log
  const logs = fixture.manager
  const record = { timestamp: scheduler.wallMs(), key: null, value: Buffer.alloc(1) }
  log.appendAsLeader(buildBatch([record]), leaderEpoch as LeaderEpoch, 'client')
  await fixture.settle()
  if (place === 'stray') logs.markStray(topicPartition)
  else logs.trash.put(new Set([topicId]))
  let skippedMs = 0
  const keeper = new TrashKeeper(1 as NodeId, {
    logs,
    scheduler: {
      wallMs: () => scheduler.wallMs(),
      monotonicMs: () => scheduler.monotonicMs() + skippedMs,
      after: (delayMs, run) => scheduler.after(delayMs, run),
      soon: (run) => scheduler.soon(run),
    },
    logger: silentLogger,
    send: async () => true,
    config: () => ({
      kavkaTopicTrashMinFreeDiskPercent: 10,
      kavkaTopicTrashRetentionMs: retentionMs,
      transactionMaxTimeoutMs: 1,
    }),
    brokerEpoch: () => 1,
    isRemovingLogsOf: () => false,
  })
  const publish = async (image: MetadataImage, changes = NO_CHANGES): Promise<string[]> => {
    keeper.publish(image, changes, emptyImage)
    await scheduler.advance(2_000)
    const names = fs.list(logs.directories[0]!.path).filter((name) => name.startsWith(topicPartition.topic))
    return names.map((name) => name.split('-').at(-1)!)
  }
  return { fixture, topicId, publish, skipHours: (hours: number) => void (skippedMs += hours * 3_600_000) }
}

/** The deleted topic had its only replica on another broker. */
function imageWith(topicId: Uuid, state: 'kept' | 'purged'): MetadataImage {
  const entry = { state, brokerIds: [2], topic: { topicId, partitions: [{ replicas: [2], leaderEpoch: 0 }] } }
  return { ...emptyImage, trash: emptyImage.trash.set(topicId, entry as never) }
}

test.each(['stray', 'trash'] as const)(
  'a %s directory is erased when its topic is purged, and no sooner',
  async (place) => {
    const { topicId, publish } = await setUp(place)
    expect(await publish(emptyImage)).toEqual([place])
    expect(await publish(imageWith(topicId, 'kept'))).toEqual([place])
    expect(await publish(imageWith(topicId, 'purged'))).toEqual([])
  },
)

test('a purge keeps a stray directory whose topic ID is unreadable', async () => {
  const { fixture, topicId, publish } = await setUp('stray')
  fixture.fs.makeUnreadable(`${fixture.manager.trash.strayLogs()[0]!.path}/partition.metadata`, 0)
  expect(fixture.manager.trash.strayLogs()).toMatchObject([{ topicId: null }])
  expect(await publish(imageWith(topicId, 'purged'))).toEqual(['stray'])
})

test('without the trash, a deletion erases a stray directory, but a snapshot that lacks the topic does not', async () => {
  const { topicId, publish } = await setUp('stray')
  const deletion = { ...NO_CHANGES, topicsDeleted: new Map([[topicId, {} as never]]) }
  expect(await publish(emptyImage, { ...deletion, isFromSnapshot: true })).toEqual(['stray'])
  expect(await publish(emptyImage, deletion)).toEqual([])
})

test('an older metadata backup does not purge a log that was written after a restore with the same ID', async () => {
  const { topicId, publish } = await setUp('stray', 2)
  expect(await publish(imageWith(topicId, 'purged'))).toEqual(['stray'])
})

test.each([
  [null, 24],
  [0, 24],
  [72 * 3_600_000, 72],
])('with a trash retention of %s, the log of an unknown topic becomes stray after %i h', async (retentionMs, hours) => {
  const { publish, skipHours } = await setUp('trash', 0, retentionMs)
  await publish(emptyImage)
  skipHours(hours - 1)
  expect(await publish(emptyImage)).toEqual(['trash'])
  skipHours(1)
  expect(await publish(emptyImage)).toEqual(['stray'])
})

test('a log stays in the trash if the metadata learns of its topic', async () => {
  const { topicId, publish, skipHours } = await setUp('trash')
  await publish(emptyImage)
  await publish(imageWith(topicId, 'kept'))
  skipHours(48)
  expect(await publish(imageWith(topicId, 'kept'))).toEqual(['trash'])
  expect(await publish(emptyImage)).toEqual(['trash'])
})
