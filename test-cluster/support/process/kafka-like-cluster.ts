import { alterConfigs, KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { ProcessCluster } from './process-cluster.ts'
import type { ProcessClusterOptions } from './process-cluster.ts'

/**
 * Starts a cluster with Kafka's default of `min.insync.replicas`, for comparisons with Kafka. The value is set at run
 * time, because DescribeConfigs would list a value from the file as one more synonym.
 */
export async function startKafkaLikeCluster(options: ProcessClusterOptions = {}): Promise<ProcessCluster> {
  const properties = { 'min.insync.replicas': '', ...options.properties }
  const cluster = await ProcessCluster.start({ ...options, properties })
  if (cluster.nodes.length < 3 || properties['min.insync.replicas'] !== '') return cluster
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  try {
    await alterConfigs(client, { type: ConfigResourceType.BROKER, name: '' }, [['min.insync.replicas', '1']])
    return cluster
  } catch (error) {
    await cluster.dispose()
    throw error
  } finally {
    client.close()
  }
}
