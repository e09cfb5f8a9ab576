import { dirname } from 'node:path/posix'
import type { NodeId } from '@kavka/protocol'
import { filesIn } from '../operator/disk-copies.ts'
import { TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'
import type { TieredCluster } from './tiered-cluster.ts'

const NODE = 1 as NodeId

async function upload(cluster: TieredCluster): Promise<void> {
  await cluster.heal()
  await cluster.produce('orders', 1)
  await cluster.untilRemote('orders')
  await cluster.sleep(4 * TASK_INTERVAL_MS)
  await cluster.hosts.stop(NODE, 'clean')
}

function restoreFiles({ hosts, cluster }: TieredCluster, files: readonly (readonly [string, Buffer])[]): void {
  hosts.eraseHost(NODE)
  const { disk } = cluster.machine(NODE)
  for (const [path, content] of files) {
    disk.makeDirectory(dirname(path))
    disk.writeFile(path, content)
  }
}

test('with a continuous backup, the only upload after a cold backup survives its restore', () =>
  withTieredCluster({ properties: { 'kavka.backup.enable': 'true' } }, async (cluster) => {
    const { hosts, bucket } = cluster
    const machine = cluster.cluster.machine(NODE)
    await cluster.createTopic('orders', TIERED)
    await upload(cluster)
    const metadata = new Map(machine.store.content)
    const files = Array.from(filesIn(machine.disk), (path) => [path, Buffer.from(machine.disk.peek(path))] as const)
    await upload(cluster)
    const chunks = bucket.keys(`v1/${cluster.cluster.clusterId}/`).filter((key) => key.endsWith('.log'))
    expect(chunks).toHaveLength(2)

    restoreFiles(cluster, files)
    hosts.replaceStore(NODE, metadata)
    cluster.cluster.bucket.isRewound = true
    await upload(cluster)
    expect(bucket.keys()).toEqual(expect.arrayContaining(chunks))
  }))

test.each([
  { restored: 'the metadata alone', hasFiles: false },
  { restored: 'all files', hasFiles: true },
])('the first upload survives a restore of $restored from before tiering began', ({ hasFiles }) =>
  withTieredCluster({}, async (cluster) => {
    const { hosts, bucket } = cluster
    const machine = cluster.cluster.machine(NODE)
    bucket.faults.outage = true
    await cluster.createTopic('orders', TIERED)
    await cluster.until(() => hosts.image.tiers.byId.size > 0)
    await hosts.stop(NODE, 'clean')
    bucket.faults.outage = false
    const metadata = new Map(machine.store.content)
    const files = Array.from(filesIn(machine.disk), (path) => [path, Buffer.from(machine.disk.peek(path))] as const)
    await upload(cluster)
    const chunks = bucket.keys(`v1/${cluster.cluster.clusterId}/`).filter((key) => key.endsWith('.log'))
    expect(chunks).toEqual([expect.stringContaining('/000000000001-')])

    if (hasFiles) restoreFiles(cluster, files)
    hosts.replaceStore(NODE, metadata)
    cluster.cluster.bucket.isRewound = true
    await upload(cluster)
    expect(bucket.keys()).toEqual(expect.arrayContaining(chunks))
  }),
)
