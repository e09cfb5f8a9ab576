/** Without the marker of its bucket, a broker uploads nothing and keeps its local segments. */
import { bucketIdOf } from '@kavka/controller'
import { ApiKey, ConfigResourceType } from '@kavka/protocol'
import type { CheckBucketResponse, NodeId } from '@kavka/protocol'
import { withBackedUpCluster } from '../backup/backed-up-cluster.ts'
import type { BackedUpCluster } from '../backup/backed-up-cluster.ts'
import { verdictsOf } from '../faults/diagnosis.ts'
import { Position, range, TIERED } from './tiered-cluster.ts'

const FIRST = 1 as NodeId
const WITHOUT_BACKUP = { properties: { 'kavka.backup.enable': 'false' } }
const ROUNDS_MS = 5_000

const idOf = ({ hosts }: BackedUpCluster): string | null => bucketIdOf(hosts.image)

async function reasons(cluster: BackedUpCluster): Promise<string[]> {
  return (await verdictsOf(cluster, 'tiering-failed')).map(({ reason }) => reason)
}

function kavka({ commands }: BackedUpCluster, line: string): Promise<unknown> {
  return commands.kavka(line).finally(commands.captureNotes())
}

function empty({ bucket, world }: BackedUpCluster): void {
  for (const store of [bucket, world.mounts.markers]) for (const key of store.keys()) store.remove(key)
}

async function unmount(cluster: BackedUpCluster): Promise<void> {
  cluster.world.mounts.unmounted.add(FIRST)
}

async function rebootUnmounted(cluster: BackedUpCluster): Promise<void> {
  await cluster.hosts.stop(FIRST, 'clean')
  await unmount(cluster)
  cluster.bucket.faults.outage = false
  await cluster.heal()
}

/** Release 0.7.0 leaves neither an ID nor a marker. */
async function upgradeUnmounted(cluster: BackedUpCluster): Promise<void> {
  const { markers } = cluster.world.mounts
  cluster.bucket.faults.outage = true
  const configs = [{ name: 'kavka.bucket.id', configOperation: 1, value: null }]
  const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: '', configs }]
  await cluster.ask(1, ApiKey.IncrementalAlterConfigs, 1, { resources })
  await cluster.until(() => idOf(cluster) === null)
  for (const key of markers.keys()) markers.remove(key)
  await rebootUnmounted(cluster)
}

describe.each([
  ['while the node runs', unmount],
  ['at a reboot', rebootUnmounted],
  ['at an upgrade', upgradeUnmounted],
])('a share that is unmounted %s', (_, lose) => {
  test('gets no tiered records, and they stay on the disk', () =>
    withBackedUpCluster(WITHOUT_BACKUP, async (cluster) => {
      const { mounts } = cluster.world
      await cluster.fill('orders', 4, TIERED)
      await lose(cluster)
      await cluster.sleep(ROUNDS_MS)
      expect(await reasons(cluster)).toEqual(['bucket-marker'])
      await cluster.createTopic('refunds', TIERED)
      await cluster.produce('refunds', 6)
      await cluster.sleep(ROUNDS_MS)
      expect(mounts.mountPoint(FIRST).keys()).toEqual([])
      expect(await cluster.offsetAt('refunds', Position.earliestLocal)).toBe(0)
      // The check must not call the objects lost, and advise a trim.
      const checked = await cluster.ask<CheckBucketResponse>(1, ApiKey.CheckBucket, 0, {})
      expect([checked.faults, checked.errorMessage]).toEqual([[], expect.stringContaining('Mount the share')])
      mounts.unmounted.clear()
      await cluster.untilRemote('refunds')
      expect([await cluster.readAll('orders'), await cluster.readAll('refunds')]).toEqual([range(0, 4), range(0, 6)])
      expect([await reasons(cluster), mounts.markers.keys()]).toEqual([[], [`markers/${idOf(cluster)}.json`]])
    }))

  test('gets no restore point', () =>
    withBackedUpCluster({ properties: { 'kavka.backup.interval.ms': '1000' } }, async (cluster) => {
      await cluster.fill('orders', 2)
      await cluster.createPoint()
      await cluster.sleep(500)
      await lose(cluster)
      await cluster.until(async () => JSON.stringify((await cluster.status()).problems).includes('Mount the share'))
      expect(cluster.world.mounts.mountPoint(FIRST).keys()).toEqual([])
      cluster.world.mounts.unmounted.clear()
      await cluster.createPoint()
    }))
})

test('the bucket is marked before the first segment closes', () =>
  withBackedUpCluster(WITHOUT_BACKUP, async (cluster) => {
    await cluster.createTopic('orders', TIERED)
    await cluster.until(() => idOf(cluster) !== null)
    await rebootUnmounted(cluster)
    await cluster.produce('orders', 4)
    await cluster.sleep(ROUNDS_MS)
    expect(await cluster.offsetAt('orders', Position.earliestLocal)).toBe(0)
  }))

test('an upload that an unmount overtakes is not committed', () =>
  withBackedUpCluster(WITHOUT_BACKUP, async (cluster) => {
    const { mounts } = cluster.world
    await cluster.createTopic('orders', TIERED)
    cluster.world.bucketWatchers.push(() => void unmount(cluster))
    await cluster.produce('orders', 4)
    await cluster.sleep(ROUNDS_MS)
    expect([mounts.unmounted.size, await cluster.offsetAt('orders', Position.earliestLocal)]).toEqual([1, 0])
    cluster.world.bucketWatchers.pop()
    mounts.unmounted.clear()
    await cluster.untilRemote('orders')
    expect(await cluster.readAll('orders')).toEqual(range(0, 4))
  }))

test('a follower without the share keeps its segments', () =>
  withBackedUpCluster({ ...WITHOUT_BACKUP, nodeCount: 2 }, async (cluster) => {
    const localStart = () =>
      cluster.cluster.node(2 as NodeId)!.replicas!.partition({ topic: 'orders', partition: 0 })!.log.logStartOffset
    await cluster.createTopic('orders', TIERED, [1, 2])
    await cluster.until(() => idOf(cluster) !== null)
    cluster.world.mounts.unmounted.add(2)
    await cluster.produce('orders', 4)
    await cluster.untilRemote('orders')
    await cluster.sleep(ROUNDS_MS)
    expect(localStart()).toBe(0)
    expect(await verdictsOf(cluster, 'bucket-unreadable')).toMatchObject([{ reason: 'bucket-marker', nodes: [2] }])
    cluster.world.mounts.unmounted.clear()
    await cluster.until(() => localStart() > 0)
  }))

test('a topic that is purged without the share leaves the bucket when it is back', () =>
  withBackedUpCluster(WITHOUT_BACKUP, async (cluster) => {
    await cluster.fill('orders', 4, TIERED)
    await unmount(cluster)
    await kavka(cluster, 'topic delete orders --yes')
    await kavka(cluster, 'topic purge orders --yes')
    await cluster.sleep(150_000)
    cluster.world.mounts.unmounted.clear()
    await cluster.until(() => cluster.bucket.keys().length === 0)
  }))

test('only `kavka bucket adopt` entrusts tiered records to a new bucket', () =>
  withBackedUpCluster({}, async (cluster) => {
    await cluster.createTopic('orders', TIERED)
    await cluster.createPoint()
    const before = idOf(cluster)
    await kavka(cluster, 'bucket adopt --yes')
    empty(cluster)
    await cluster.sleep(ROUNDS_MS)
    await cluster.produce('orders', 4)
    await cluster.ask(1, ApiKey.CreateRestorePoint, 0, { minSequence: -1, full: true })
    expect([idOf(cluster), cluster.bucket.keys()]).toEqual([before, []])
    await kavka(cluster, 'bucket adopt --yes')
    await cluster.untilRemote('orders')
    await cluster.createPoint(true)
    expect(await cluster.readAll('orders')).toEqual(range(0, 4))
    // A late request of a broker, or a replayed configuration, cannot bring the former bucket back.
    await expect(cluster.configure(null, { 'kavka.bucket.id': before! })).rejects.toThrow('the brokers maintain it')
  }))

test.each([
  ['a bare mount point', unmount],
  ['an emptied bucket', async (cluster: BackedUpCluster) => empty(cluster)],
])('without tiered topics, a full backup does not adopt %s', (_, lose) =>
  withBackedUpCluster({}, async (cluster) => {
    await cluster.fill('orders', 2)
    await cluster.createPoint()
    const before = idOf(cluster)
    await lose(cluster)
    await cluster.sleep(ROUNDS_MS)
    await cluster.ask(1, ApiKey.CreateRestorePoint, 0, { minSequence: -1, full: true })
    await cluster.sleep(ROUNDS_MS)
    expect([idOf(cluster), cluster.world.mounts.mountPoint(FIRST).keys()]).toEqual([before, []])
    expect(JSON.stringify((await cluster.status()).problems)).toContain('kavka bucket adopt')
    await kavka(cluster, 'bucket adopt --yes')
    await cluster.createPoint(true)
    expect(idOf(cluster)).toMatch(/^2-/)
  }),
)

test('a restored cluster has a marker of its own, and a rehearsal has none', () =>
  withBackedUpCluster({}, async (old) => {
    await old.fill('orders', 4, TIERED)
    await old.createPoint()
    const rehearsal = await old.successor(WITHOUT_BACKUP)
    await rehearsal.restore({ readOnly: true })
    expect([await rehearsal.consume('orders'), idOf(rehearsal)]).toEqual([range(0, 4), null])
    const restored = await rehearsal.successor(WITHOUT_BACKUP)
    await restored.restore()
    expect(old.world.mounts.markers.keys()).toEqual(
      [old, restored].map((one) => `markers/${idOf(one)}.json`).toSorted(),
    )
  }))
