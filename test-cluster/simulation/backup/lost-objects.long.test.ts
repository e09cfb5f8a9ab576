/** Scripted scenarios in which the bucket loses objects, on the virtual clock. */
import { ApiKey } from '@kavka/protocol'
import type { CheckBucketResponse, CreateRestorePointResponse } from '@kavka/protocol'
import { Position, range, TASK_INTERVAL_MS, TIERED } from '../tiering/tiered-cluster.ts'
import { recordsIn, withBackedUpCluster } from './backed-up-cluster.ts'
import type { BackedUpCluster } from './backed-up-cluster.ts'
import { healthOf } from './health-of.ts'
import { SUMMARIES } from './stored-point.ts'

const KEPT_LOCALLY = { ...TIERED, 'local.retention.ms': '-2' }
const NO_BACKUP = { properties: { 'kavka.backup.enable': 'false' } }
const SECOND_CHUNK = '00002.log'

/** Two records fill a chunk, and the last record stays in the active segment. */
async function uploadAndKeep(cluster: BackedUpCluster, count: number, replicas = [1]): Promise<void> {
  await cluster.fill('orders', count, KEPT_LOCALLY, replicas)
  await cluster.until(async () => (await cluster.offsetAt('orders', Position.latestTiered)) === count - 2)
}

function lose(cluster: BackedUpCluster, part: string): void {
  const keys = cluster.keysWith(part)
  expect(keys).not.toEqual([])
  for (const key of keys) cluster.bucket.remove(key)
}

async function readFromBucket(cluster: BackedUpCluster): Promise<number[]> {
  await cluster.configure('orders', { 'local.retention.ms': '1' })
  await cluster.untilRemote('orders')
  // The restart empties the broker's cache of manifests.
  await cluster.hosts.stop(cluster.leaderOf('orders'), 'clean')
  await cluster.heal()
  return cluster.readAll('orders')
}

async function faultsOf(cluster: BackedUpCluster): Promise<string[]> {
  const faults: string[] = []
  let from: CheckBucketResponse['next'] = null
  do {
    const page: CheckBucketResponse = await cluster.succeed('CheckBucket', 0, { topic: null, from })
    faults.push(...page.faults.map(({ content }) => content))
    from = page.next
  } while (from !== null)
  return faults
}

async function problemsOf(cluster: BackedUpCluster): Promise<string[]> {
  return (await cluster.status()).problems.map(({ task }) => task)
}

describe('a tier', () => {
  test.each([
    ['a chunk', SECOND_CHUNK, 7],
    ['the manifest', 'manifest.json', 7],
    ['a chunk in a page', SECOND_CHUNK, 69],
    ['a page', '.page1.json', 69],
    ['everything', 'v1/', 69],
  ])('uploads %s again before local retention deletes the last replica of it', (_, lost, count) =>
    withBackedUpCluster(NO_BACKUP, async (cluster) => {
      await uploadAndKeep(cluster, count)
      lose(cluster, lost)
      expect(await readFromBucket(cluster)).toEqual(range(0, count))
    }),
  )

  test.each([SECOND_CHUNK, 'v1/'])('is repaired by a new leader with other segments after the loss of %s', (lost) =>
    withBackedUpCluster({ ...NO_BACKUP, nodeCount: 3, voterCount: 3 }, async (cluster) => {
      await cluster.fill('orders', 1, TIERED, [1, 2])
      await cluster.configure('orders', { 'local.retention.ms': '-2' })
      await cluster.trim('orders', 1)
      await cluster.produce('orders', 6)
      await cluster.until(async () => (await cluster.offsetAt('orders', Position.latestTiered)) >= 4)
      lose(cluster, lost === SECOND_CHUNK ? '00003.log' : lost)
      await cluster.failOver('orders')
      await cluster.heal()
      await cluster.until(() => cluster.keysWith(lost === SECOND_CHUNK ? '00003.log' : 'manifest.json').length > 0)
      expect(await readFromBucket(cluster)).toEqual(range(1, 7))
    }),
  )

  test('reports a loss that no disk can repair, until the records are deleted', () =>
    withBackedUpCluster(NO_BACKUP, async (cluster) => {
      await cluster.fill('orders', 6, TIERED)
      lose(cluster, SECOND_CHUNK)
      await cluster.sleep(61 * TASK_INTERVAL_MS)
      expect(await healthOf(cluster)).toContain('offsets 2 to 3 of partition orders-0')
      await cluster.produce('orders', 2)
      await cluster.untilRemote('orders')
      await cluster.trim('orders', 4)
      await cluster.sleep(2 * TASK_INTERVAL_MS)
      expect(await healthOf(cluster)).not.toContain('orders-0')
    }))

  test('keeps the local records of a lost page whose older records have left the disk', () =>
    withBackedUpCluster(NO_BACKUP, async (cluster) => {
      await cluster.fill('orders', 2, TIERED)
      await cluster.configure('orders', { 'local.retention.ms': '-2' })
      await cluster.produce('orders', 67)
      await cluster.until(async () => (await cluster.offsetAt('orders', Position.latestTiered)) === 67)
      lose(cluster, '.page1.json')
      await cluster.configure('orders', { 'local.retention.ms': '1' })
      await cluster.sleep(6 * TASK_INTERVAL_MS)
      expect(await cluster.offsetAt('orders', Position.earliestLocal)).toBe(2)
      await cluster.trim('orders', 2)
      expect(await readFromBucket(cluster)).toEqual(range(2, 69))
    }))
})

describe('a backup', () => {
  test.each(['.log', 'point.json', SUMMARIES])('replaces a lost %s in the background', (lost) =>
    withBackedUpCluster({ properties: { 'kavka.backup.interval.ms': '2000' } }, async (cluster) => {
      await cluster.fill('orders', 2)
      await cluster.createPoint()
      lose(cluster, lost)
      await cluster.sleep(15_000)
      expect([await problemsOf(cluster), await faultsOf(cluster)]).toEqual([[], []])
      expect(recordsIn(cluster.points.published.at(-1)!, 'orders')).toHaveLength(2)
    }),
  )

  test.each([
    [SECOND_CHUNK, false],
    ['v1/', true],
  ])('has the tiered records that are still on a disk after the loss of %s', (lost, isFull) =>
    withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
      await uploadAndKeep(cluster, 7, [2])
      await cluster.createPoint()
      lose(cluster, lost)
      await cluster.createPoint(isFull)
      const next = await cluster.successor()
      await next.restore()
      expect(await next.consume('orders')).toEqual(range(0, 7))
    }),
  )

  test('is repaired as soon as a bucket check finds the loss', () =>
    withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
      await uploadAndKeep(cluster, 7, [2])
      await cluster.sleep(10 * TASK_INTERVAL_MS)
      await cluster.createPoint()
      lose(cluster, SECOND_CHUNK)
      expect(await faultsOf(cluster)).toContain('records')
      await cluster.sleep(3_000)
      expect(await faultsOf(cluster)).toEqual([])
      expect(recordsIn(cluster.points.published.at(-1)!, 'orders')).toHaveLength(7)
    }))

  test('is not vouched for while it lacks an object that no disk has', () =>
    withBackedUpCluster({}, async (cluster) => {
      await cluster.fill('orders', 6, TIERED)
      await cluster.createPoint()
      lose(cluster, SECOND_CHUNK)
      let response = { errorCode: 0, minSequence: -1, point: null } as CreateRestorePointResponse
      while (response.errorCode === 0 && response.point === null)
        response = await cluster.ask(1, ApiKey.CreateRestorePoint, 0, { ...response, full: true })
      expect(response.errorMessage).toMatch(/is damaged.*offsets 2 to 3 of partition orders-0/)
      expect(await problemsOf(cluster)).toEqual(['objects'])
      expect(await healthOf(cluster)).toContain('backup-damaged')
      await cluster.trim('orders', 4)
      await cluster.createPoint()
      expect(await problemsOf(cluster)).toEqual([])
    }))
})
