/** Scripted scenarios of restores from a point that has lost objects. */
import { ApiKey } from '@kavka/protocol'
import type { InitProducerIdResponse, RestoreBackupResponse } from '@kavka/protocol'
import { range, TIERED } from '../tiering/tiered-cluster.ts'
import { withBackedUpCluster } from './backed-up-cluster.ts'
import type { BackedUpCluster } from './backed-up-cluster.ts'

const LOSSY = { allowDataLoss: true, offsetGap: 0 }

/** Each point adds a chunk with two records. */
async function fillInPoints(cluster: BackedUpCluster, points: number): Promise<void> {
  await cluster.createTopic('orders', {})
  for (let count = 0; count < points; count++) {
    await cluster.produce('orders', 2, { valueBytes: 10 })
    await cluster.createPoint()
  }
}

const chunkAt = (cluster: BackedUpCluster, offset: number): string =>
  cluster.keysWith(`/${String(offset).padStart(20, '0')}.log`).at(-1)!

async function lossesOf(cluster: BackedUpCluster): Promise<number[][]> {
  return (await cluster.status()).restores[0]!.losses.map(({ startOffset, endOffset }) => [startOffset, endOffset])
}

test.each([
  ['chunk', 3, (old: BackedUpCluster) => chunkAt(old, 2), [2, 4]],
  ['manifest', 3, (old: BackedUpCluster) => old.keysWith('manifest.json').at(-1)!, [4, 6]],
  ['page', 33, (old: BackedUpCluster) => old.keysWith('.page1.json')[0]!, [0, 64]],
])('a missing %s fails the restore and its dry run, unless data loss is allowed', (_, points, keyIn, [start, end]) =>
  withBackedUpCluster({}, async (old) => {
    await fillInPoints(old, points)
    old.hosts.crashAll('power')
    const key = keyIn(old)
    old.bucket.remove(key)
    const cluster = await old.successor()
    for (const validateOnly of [true, false]) {
      const request = cluster.restorer.newRequest({ validateOnly })
      expect((await cluster.ask<RestoreBackupResponse>(1, ApiKey.RestoreBackup, 0, request)).errorMessage).toContain(
        key,
      )
    }
    expect(cluster.hosts.image.topics.byId.size).toBe(0)
    await cluster.restore(LOSSY)
    expect(await cluster.consume('orders')).toEqual([...range(0, start!), ...range(end!, 2 * points)])
    expect(await lossesOf(cluster)).toEqual([[start, end]])
  }),
)

test('a restore that stalls at a corrupt chunk continues when it is repeated with the permission', () =>
  withBackedUpCluster({}, async (old) => {
    await fillInPoints(old, 3)
    old.hosts.crashAll('power')
    old.bucket.corrupt(chunkAt(old, 2))
    const cluster = await old.successor()
    await cluster.beginRestore({ offsetGap: 0 })
    await cluster.until(async () =>
      (await cluster.status()).problems.some(({ message }) => message.includes('--allow-data-loss')),
    )
    await cluster.restore(LOSSY)
    expect([await cluster.consume('orders'), await lossesOf(cluster)]).toEqual([[0, 1, 4, 5], [[2, 4]]])
  }))

test.each(['remove', 'corrupt'] as const)(
  'a restored tier skips a lost chunk, and gets whole points again (%s)',
  (lose) =>
    withBackedUpCluster({}, async (old) => {
      await old.fill('orders', 6, TIERED)
      await old.createPoint()
      old.hosts.crashAll('power')
      const offsets = old
        .keysWith('.log')
        .filter((key) => !key.includes('kavka.backups'))
        .map((key) => Number(key.slice(-24, -4)))
      const [start, end] = [offsets[1]!, offsets[2]!]
      old.bucket[lose](
        old.keysWith(`${String(start).padStart(20, '0')}.log`).find((key) => !key.includes('kavka.backups'))!,
      )
      const cluster = await old.successor()
      await cluster.restore(LOSSY)
      await cluster.produce('orders', 2)
      await cluster.untilRemote('orders')
      const intact = [...range(0, start), ...range(end, 8)]
      expect([await cluster.consume('orders'), await lossesOf(cluster)]).toEqual([intact, [[start, end]]])
      await cluster.createPoint()
      await cluster.restore({ topics: [{ name: 'orders', newName: 'copy' }] })
      expect(await cluster.consume('copy')).toEqual(intact)
    }),
)

test('a lost abort marker does not let a later commit expose the aborted records', () =>
  withBackedUpCluster({}, async (old) => {
    await old.createTopic('orders', {})
    await old.succeed('FindCoordinator', 3, { key: 'app', keyType: 1 })
    const body = { transactionalId: 'app', transactionTimeoutMs: 60_000 }
    const { producerId, producerEpoch: firstEpoch } = await old.succeed<InitProducerIdResponse>(
      'InitProducerId',
      4,
      body,
    )
    for (const [index, committed] of [false, true].entries()) {
      const producer = { producerId, producerEpoch: firstEpoch + index, transactionalId: 'app' }
      await old.produce('orders', 1, { ...producer, transactional: true, baseSequence: 0 })
      await old.createPoint()
      await old.succeed('EndTxn', 5, { ...producer, committed })
      await old.sleep(200)
      await old.createPoint()
    }
    old.hosts.crashAll('power')
    old.bucket.remove(chunkAt(old, 1))
    const cluster = await old.successor()
    await cluster.restore(LOSSY)
    expect(await cluster.consume('orders')).toEqual([2])
  }))

test('a group returns to an earlier offset if the chunk with its last commit is lost', () =>
  withBackedUpCluster({}, async (old) => {
    await old.fill('orders', 3)
    await old.succeed('FindCoordinator', 3, { key: 'group', keyType: 0 })
    for (const committedOffset of [1, 3]) {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }]
      await old.succeed('OffsetCommit', 8, { groupId: 'group', topics })
      await old.createPoint()
    }
    const { id } = old.hosts.image.topics.byName.get('__consumer_offsets')!
    old.hosts.crashAll('power')
    old.bucket.remove(old.keysWith(id).findLast((key) => key.endsWith('.log'))!)
    const cluster = await old.successor()
    await cluster.restore(LOSSY)
    expect(await cluster.restorer.committedOffset('group', { topic: 'orders', partition: 0 })).toBe(1)
  }))
