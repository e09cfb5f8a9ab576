import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { systemScheduler } from '@kavka/kernel'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { PartitionWriter } from '../../support/load/partition-writer.ts'

/** The metadata log is stored separately and survives the disk replacement. */
const places = (cluster: ProcessCluster, nodeId: number) => ({
  KAFKA_METADATA_LOG_DIR: join(cluster.dataDirectory(nodeId), '..', `metadata-${nodeId}`),
})

test('if the last leader returns with an empty disk, a replica with data is elected; if all disks are empty, any replica is', async () => {
  const cluster = await ProcessCluster.create()
  const client = new ClusterClient(cluster.bootstrap)
  const launch = async (nodeId: number): Promise<void> => {
    cluster.node(nodeId).launch(places(cluster, nodeId))
    await cluster.node(nodeId).serving()
  }
  const replaceDisk = (nodeId: number): void => rmSync(cluster.dataDirectory(nodeId), { recursive: true })
  const leads = (what: string, isIt: (nodeId: number) => boolean) =>
    eventually(async () => isIt((await client.partitions('orders'))[0]!.leaderId), { what })
  try {
    await Promise.all(cluster.nodes.map(({ nodeId }) => launch(nodeId)))
    await client.createTopic('orders', { partitions: 1, replicationFactor: 2, configs: { 'min.insync.replicas': '1' } })
    const { leaderId: last, replicaNodes } = (await client.partitions('orders'))[0]!
    const other = replicaNodes.find((nodeId) => nodeId !== last)!
    await new PartitionWriter(client, {
      topic: 'orders',
      partition: 0,
      name: 'w',
      recordsPerBatch: 1,
      valueBytes: 10,
      producer: null,
      nowMs: () => systemScheduler.monotonicMs(),
    }).run(5)
    await cluster.node(other).signal('SIGTERM')
    await cluster.node(last).signal('SIGKILL')
    replaceDisk(last)
    await launch(last)
    await launch(other)
    await leads('the other one leads', (nodeId) => nodeId === other)
    expect(await client.listOffset('orders', 0, -1)).toBe(5)

    await Promise.all(cluster.nodes.map((node) => node.signal('SIGKILL')))
    for (const { nodeId } of cluster.nodes) replaceDisk(nodeId)
    await Promise.all(cluster.nodes.map(({ nodeId }) => launch(nodeId)))
    await leads('a leader is elected', (nodeId) => nodeId > 0)
  } finally {
    client.close()
    await cluster.dispose()
  }
}, 120_000)
