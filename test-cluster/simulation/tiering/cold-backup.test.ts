import { dirname } from 'node:path/posix'
import type { NodeId } from '@kavka/protocol'
import { filesIn } from '../operator/disk-copies.ts'
import { TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'

const NODE = 1 as NodeId

test('with a continuous backup, the only upload after a cold backup survives its restore', () =>
  withTieredCluster({ properties: { 'kavka.backup.enable': 'true' } }, async (cluster) => {
    const { hosts, bucket } = cluster
    const machine = cluster.cluster.machine(NODE)
    const upload = async (): Promise<void> => {
      await cluster.heal()
      await cluster.produce('orders', 1)
      await cluster.untilRemote('orders')
      await cluster.sleep(4 * TASK_INTERVAL_MS)
      await hosts.stop(NODE, 'clean')
    }
    await cluster.createTopic('orders', TIERED)
    await upload()
    const metadata = new Map(machine.store.content)
    const files = Array.from(filesIn(machine.disk), (path) => [path, Buffer.from(machine.disk.peek(path))] as const)
    await upload()
    const chunks = bucket.keys(`v1/${cluster.cluster.clusterId}/`).filter((key) => key.endsWith('.log'))
    expect(chunks).toHaveLength(2)

    hosts.eraseHost(NODE)
    hosts.replaceStore(NODE, metadata)
    for (const [path, content] of files) {
      machine.disk.makeDirectory(dirname(path))
      machine.disk.writeFile(path, content)
    }
    cluster.cluster.bucket.isRewound = true
    await upload()
    expect(bucket.keys()).toEqual(expect.arrayContaining(chunks))
  }))
