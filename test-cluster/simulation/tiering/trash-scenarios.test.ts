/** Scripted scenarios of a tiered topic that is restored from the trash. */
import type { NodeId } from '@kavka/protocol'
import { Commands } from '../operator/commands.ts'
import { TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'
import type { TieredCluster } from './tiered-cluster.ts'

const NODE = 1 as NodeId
const OPTIONS = { properties: { 'kavka.topic.trash.retention.ms': '20000' } }
const SEVERAL_ROUNDS_MS = 4 * TASK_INTERVAL_MS

async function kavka({ client, cluster }: TieredCluster, line: string): Promise<void> {
  const commands = new Commands(client.address, client.process, cluster)
  const release = commands.captureNotes()
  expect(await commands.kavka(line).finally(release)).not.toBeNull()
}

async function upload(cluster: TieredCluster, count: number): Promise<void> {
  await cluster.produce('orders', count)
  await cluster.untilRemote('orders')
}

/** Returns a function that starts the node with a backup of the metadata in which the topic is in the trash. */
async function deleteAndBackUp(cluster: TieredCluster, count: number): Promise<() => Promise<void>> {
  const { hosts } = cluster
  await cluster.createTopic('orders', TIERED)
  await cluster.until(() => hosts.image.tiers.byId.size > 0)
  await upload(cluster, count)
  await kavka(cluster, 'topic delete orders --yes')
  await hosts.stop(NODE, 'clean')
  const backup = new Map(cluster.cluster.machine(NODE).store.content)
  await cluster.heal()
  return async () => {
    await cluster.sleep(SEVERAL_ROUNDS_MS)
    await hosts.stop(NODE, 'clean')
    hosts.replaceStore(NODE, backup)
    cluster.cluster.bucket.isRewound = true
    hosts.start(NODE)
    const tiers = () => [...(cluster.cluster.node(NODE)?.loader?.publishedImage.tiers.byId.values() ?? [])]
    await cluster.until(() => tiers().some(({ isDeleting }) => isDeleting))
    await cluster.sleep(SEVERAL_ROUNDS_MS)
  }
}

test.each([
  { before: 1, after: 0, chunks: [0] },
  { before: 0, after: 1, chunks: [0] },
  { before: 1, after: 1, chunks: [0, 1] },
])(
  'older metadata keeps the objects of $before uploads before a restore and $after after it',
  ({ before, after, chunks }) =>
    withTieredCluster(OPTIONS, async (cluster) => {
      const expireInBackup = await deleteAndBackUp(cluster, before)
      await kavka(cluster, 'topic restore orders')
      await upload(cluster, after)
      await expireInBackup()
      expect(cluster.chunkOffsets()).toEqual(chunks)
    }),
)

test('a restarted leader finishes recording the restore', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    const expireInBackup = await deleteAndBackUp(cluster, 1)
    // The leader deletes the old manifest after it has committed the first new one.
    cluster.world.bucketWatchers.push((operation) => void (cluster.bucket.faults.outage ||= operation !== 'put'))
    await kavka(cluster, 'topic restore orders')
    await cluster.sleep(SEVERAL_ROUNDS_MS)
    await cluster.hosts.stop(NODE, 'kill')
    expect(cluster.bucket.keys().filter((key) => key.endsWith('manifest.json'))).toEqual([
      expect.stringContaining('/000000000002-'),
    ])
    cluster.world.bucketWatchers.pop()
    cluster.bucket.faults.outage = false
    await cluster.heal()
    await expireInBackup()
    expect(cluster.chunkOffsets()).toEqual([0])
  }))

test('a purge deletes all objects of a restored topic, also with a manifest in flight', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await deleteAndBackUp(cluster, 1)
    cluster.bucket.faults.latencyMs = 1_000
    const { put } = cluster.bucket.requests
    await kavka(cluster, 'topic restore orders')
    await cluster.until(() => cluster.bucket.requests.put > put)
    await kavka(cluster, 'topic delete orders --yes --purge')
    await cluster.until(() => cluster.bucket.keys().length === 0)
  }))
