/** Deleting a log during in-flight operations must not fail its log directory. */
import { seededRandom } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset, Uuid } from '@kavka/protocol'
import { chosenSeeds } from '@kavka/testkit'
import { DiskAccountant } from '../space/disk-accountant.ts'
import { LogFixture, PARTITION } from '../testing/log-fixture.ts'
import type { DiskLog } from './disk-log.ts'

const EPOCH = 0 as LeaderEpoch
const batch = () => buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(100, 1) }])
const read = {
  startOffset: 0 as Offset,
  endOffsetMax: 1_000 as Offset,
  bytesMax: 1_000_000,
  minimum: 'at-least-one-batch' as const,
}

test('records appended in the tick of a deletion are not written', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  log.appendAsLeader(batch(), EPOCH, 'client')
  fixture.manager.delete(PARTITION, 'purge')
  await fixture.settle()
  expect(fixture.manager.directories).toMatchObject([{ state: 'online' }])
})

test('a pending sync does not report the records of a log in the trash as durable', async () => {
  const fixture = new LogFixture({ config: { flushMessages: 1 } })
  const log = await fixture.log()
  await fixture.settle()
  log.appendAsLeader(batch(), EPOCH, 'client')
  const checkpointed = log.flusher.checkpoint()
  fixture.manager.trash.put(new Set([log.topicId]))
  await fixture.settle()
  await checkpointed
  expect(log.durableEndOffset).toBe(0)
})

test('staged records of a deleted log are not written to a new topic with the same name', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  log.appendAsLeader(batch(), EPOCH, 'client')
  fixture.manager.delete(PARTITION, 'purge')
  const successor = fixture.manager.getOrCreate(PARTITION, 'AAAAAAAAAAAAAAAAAAAABQ' as Uuid, fixture.config)
  await fixture.settle()
  expect(successor.ok && fixture.fs.sizeBytes(`${successor.value.directory}/00000000000000000000.log`)).toBe(0)
})

test('deleting a log during a file read fails only that read', async () => {
  const fixture = new LogFixture({ manager: { tailCacheBytesMax: 0 } })
  const log = await fixture.log()
  log.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  const reading = log.read(read)
  fixture.manager.delete(PARTITION, 'purge')
  expect(await reading).toMatchObject({ kind: 'failed', errorCode: 56 })
  expect(fixture.manager.directories).toMatchObject([{ state: 'online' }])
})

test('an in-flight checkpoint of a deleted log does not write to a new topic with the same name', async () => {
  const fixture = new LogFixture()
  const log = await fixture.log()
  log.assignEpochStart(5 as LeaderEpoch)
  log.appendAsLeader(batch(), 5 as LeaderEpoch, 'client')
  await fixture.settle()
  const checkpointed = log.flusher.checkpoint()
  fixture.manager.delete(PARTITION, 'purge')
  const successor = fixture.manager.getOrCreate(PARTITION, 'AAAAAAAAAAAAAAAAAAAABQ' as Uuid, fixture.config)
  await fixture.settle()
  await checkpointed
  expect(successor.ok && fixture.fs.list(successor.value.directory)).toEqual([
    '00000000000000000000.index',
    '00000000000000000000.log',
    '00000000000000000000.timeindex',
    'partition.metadata',
  ])
})

test.each([
  ['EIO', 'offline'],
  ['ENOENT', 'online'],
] as const)('%s in the checkpoint of a concurrently deleted log leaves the directory %s', async (code, state) => {
  const fixture = new LogFixture({ config: { indexIntervalBytes: 1 } })
  const log = await fixture.log()
  for (let count = 0; count < 3; count++) log.appendAsLeader(batch(), EPOCH, 'client')
  await fixture.settle()
  fixture.fs.inject({ operation: 'sync', code, pathIncludes: '.index' })
  const checkpointed = log.flusher.checkpoint()
  fixture.manager.delete(PARTITION, 'purge')
  await fixture.settle()
  await checkpointed
  expect(fixture.manager.directories).toMatchObject([{ state }])
})

test.each(chosenSeeds(30))(
  'a topic is repeatedly deleted and recreated during reads, checkpoints and retention (seed %i)',
  async (seed) => {
    const random = seededRandom(seed)
    const fixture = new LogFixture({
      config: { segmentBytes: 400, retentionBytes: 800, fileDeleteDelayMs: 3 },
      manager: { tailCacheBytesMax: 0 },
    })
    let incarnation = 1
    let log = await fixture.log()
    const under: Promise<unknown>[] = []
    const readIt = async (): Promise<void> => {
      const own = incarnation
      const outcome = await log.read({
        ...read,
        startOffset: (log.logStartOffset + random.below(log.logEndOffset - log.logStartOffset + 1)) as Offset,
      })
      // Each record value contains the incarnation number of its topic.
      if (outcome.kind === 'read' && outcome.sizeBytes > 0) expect(Buffer.concat(outcome.records).at(-2)).toBe(own)
    }
    const steps: (() => unknown)[] = [
      () =>
        log.appendAsLeader(
          buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(150, incarnation) }]),
          EPOCH,
          'client',
        ),
      () =>
        log.appendAsLeader(
          buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: Buffer.alloc(10, incarnation) }]),
          EPOCH,
          'client',
        ),
      () => under.push(readIt()),
      () => under.push(readIt()),
      () => under.push(log.flusher.checkpoint()),
      () => fixture.scheduler.advance(random.below(4) / 2),
      () => fixture.scheduler.advance(random.below(4) / 2),
      () => {
        log.updateHighWatermark(log.logEndOffset)
        fixture.applyRetention()
      },
      () => {
        if (random.below(2) === 0) fixture.manager.delete(PARTITION, 'purge')
        else fixture.manager.markStray(PARTITION)
        incarnation++
        const made = fixture.manager.getOrCreate(
          PARTITION,
          Buffer.alloc(16, incarnation).toString('base64url') as Uuid,
          fixture.config,
        )
        if (!made.ok) throw new Error(made.error.message)
        log = made.value as DiskLog
      },
    ]
    for (let step = 0; step < 80; step++) await steps[random.below(steps.length)]!()
    await fixture.settle()
    await Promise.all(under)
    expect(fixture.manager.directories).toMatchObject([{ state: 'online' }])
    expect(log.durableEndOffset).toBe(log.logEndOffset)
  },
)

test.each([0, 1])(
  'a log with %i batches enters the trash, and only its bytes cause a search for room',
  async (count) => {
    const fixture = new LogFixture()
    const log = await fixture.log()
    if (count > 0) log.appendAsLeader(batch(), EPOCH, 'client')
    await fixture.settle()
    const { trash } = fixture.manager
    const measure = jest.spyOn(DiskAccountant.prototype, 'measure')
    trash.put(new Set([log.topicId]))
    expect([trash.topicIds.size, measure.mock.calls.length]).toEqual([1, count])
    measure.mockRestore()
  },
)
