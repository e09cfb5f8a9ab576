import { ClusterClient } from '../support/client/cluster-client.ts'
import { arriveLate } from '../compat/transactions/abandoned-transaction.ts'
import type { ConsoleCluster } from './console-cluster.ts'

/** Leaves a hanging transaction in partition 0 of the topic. */
export async function hangTransaction(cluster: ConsoleCluster, topic: string): Promise<void> {
  const client = new ClusterClient(cluster.bootstrap)
  try {
    await arriveLate(client, { topic, partition: 0, transactionalId: 'gone', ...(await client.producerId()) })
  } finally {
    client.close()
  }
}
