import { freePorts } from '@kavka/testkit'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

test('the inter-broker listener can be changed in a rolling restart, and all replicas return to the ISR', async () => {
  const cluster = await ProcessCluster.create()
  const client = new ClusterClient(cluster.bootstrap)
  const internalPorts = await freePorts(cluster.nodes.length)
  const launch = async (nodeId: number, interBrokerListener: string): Promise<void> => {
    const { host, client: clientPort, controller } = cluster.ports[nodeId - 1]!
    cluster
      .node(nodeId)
      .launch({
        KAFKA_LISTENERS: `PLAINTEXT://${host}:${clientPort},INTERNAL://${host}:${internalPorts[nodeId - 1]},CONTROLLER://${host}:${controller}`,
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
        KAFKA_INTER_BROKER_LISTENER_NAME: interBrokerListener,
      })
    await cluster.node(nodeId).serving()
  }
  try {
    await Promise.all(cluster.nodes.map(({ nodeId }) => launch(nodeId, 'PLAINTEXT')))
    await client.createTopic('orders', { partitions: 3, replicationFactor: 3 })
    for (const { nodeId } of cluster.nodes) {
      await cluster.node(nodeId).signal('SIGTERM')
      await launch(nodeId, 'INTERNAL')
      const what = `all are in sync after node ${nodeId} changed its listener`
      await eventually(async () => (await client.partitions('orders')).every((one) => one.isrNodes.length === 3), {
        what,
      })
    }
  } finally {
    client.close()
    await cluster.dispose()
  }
}, 120_000)
