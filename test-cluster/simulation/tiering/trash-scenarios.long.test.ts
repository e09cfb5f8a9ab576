/** Scripted scenarios of a tiered topic that is restored from the trash. */
import { dirname } from 'node:path/posix'
import type { NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import { Commands } from '../operator/commands.ts'
import { filesIn } from '../operator/disk-copies.ts'
import { TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'
import type { TieredCluster } from './tiered-cluster.ts'

const NODE = 1 as NodeId
const RETENTION_MS = 20_000
const OPTIONS = { properties: { 'kavka.topic.trash.retention.ms': String(RETENTION_MS) } }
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

/** Returns a function that starts the nodes with a backup of the metadata in which the topic is in the trash. */
async function deleteAndBackUp(cluster: TieredCluster, count: number): Promise<() => Promise<void>> {
  const { hosts } = cluster
  await cluster.createTopic('orders', TIERED, hosts.members.slice(-1))
  await cluster.until(() => hosts.image.tiers.byId.size > 0)
  await upload(cluster, count)
  await kavka(cluster, 'topic delete orders --yes')
  const stopAll = async (): Promise<void> => {
    for (const id of hosts.members.toReversed()) await hosts.stop(id, 'clean')
  }
  await stopAll()
  const backups = hosts.members.map((id) => [id, new Map(cluster.cluster.machine(id).store.content)] as const)
  await cluster.heal()
  return async () => {
    await cluster.sleep(SEVERAL_ROUNDS_MS)
    await stopAll()
    for (const [id, backup] of backups) hosts.replaceStore(id, backup)
    cluster.cluster.bucket.isRewound = true
    hosts.startAll()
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

test.each([
  { replicas: 'the erasing broker', nodeCount: 1 },
  { replicas: 'another broker', nodeCount: 2 },
])('older metadata keeps a tier that was restored during a bucket outage, on $replicas', ({ nodeCount }) =>
  withTieredCluster({ ...OPTIONS, nodeCount }, async (cluster) => {
    const expireInBackup = await deleteAndBackUp(cluster, 1)
    cluster.bucket.faults.outage = true
    await kavka(cluster, 'topic restore orders --as archive')
    await expireInBackup()
    cluster.bucket.faults.outage = false
    await cluster.sleep(RETENTION_MS)
    expect(cluster.chunkOffsets()).toEqual([0])

    const { disk } = cluster.cluster.machine(nodeCount as NodeId)
    const strays = [...filesIn(disk)].filter((path) => path.endsWith('-stray/partition.metadata'))
    for (const path of strays) disk.removeDirectory(dirname(path))
    await cluster.until(() => cluster.bucket.keys().length === 0)
  }),
)

test.each([
  ['a bad block', (disk, path) => disk.makeUnreadable(path, 0)],
  ['read errors', (disk, path) => disk.inject({ operation: 'read', code: 'EIO', pathIncludes: path })],
  [
    'a failed disk',
    (disk, path) => disk.inject({ operation: 'read', code: 'EIO', pathIncludes: `${dirname(dirname(path))}/` }),
  ],
] satisfies [string, (disk: MemoryFileSystem, path: string) => unknown][])(
  'older metadata keeps a restored tier if the topic ID of its stray log is hidden by %s',
  (_, hide) =>
    withTieredCluster(OPTIONS, async (cluster) => {
      const expireInBackup = await deleteAndBackUp(cluster, 1)
      cluster.bucket.faults.outage = true
      await kavka(cluster, 'topic restore orders --as archive')
      await expireInBackup()
      const { disk } = cluster.cluster.machine(NODE)
      for (const path of filesIn(disk)) if (path.endsWith('-stray/partition.metadata')) hide(disk, path)
      cluster.bucket.faults.outage = false
      await cluster.sleep(RETENTION_MS)
      expect(cluster.chunkOffsets()).toEqual([0])
    }),
)

test('a tier is erased when its trash entry expires', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await deleteAndBackUp(cluster, 1)
    expect(cluster.chunkOffsets()).toEqual([0])
    await cluster.until(() => cluster.bucket.keys().length === 0)
  }))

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

test.each([1, 2, 3])('a purge deletes all objects after %i first uploads that were never committed', (attempts) =>
  withTieredCluster(OPTIONS, async (cluster) => {
    const { hosts, bucket } = cluster
    const manifests = (): string[] => bucket.keys().filter((key) => key.endsWith('manifest.json'))
    bucket.faults.latencyMs = 2_000
    await cluster.createTopic('orders', TIERED)
    await cluster.produce('orders', 1)
    for (let attempt = 1; attempt <= attempts; attempt++) {
      await cluster.heal()
      await cluster.until(() => manifests().length === attempt)
      await hosts.stop(NODE, 'kill')
    }
    bucket.faults.outage = true
    await cluster.heal()
    await kavka(cluster, 'topic delete orders --yes --purge')
    bucket.faults.outage = false
    await cluster.until(() => bucket.keys().length === 0)
  }),
)
