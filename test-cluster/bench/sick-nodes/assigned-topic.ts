import { throwUnlessNone } from '@kavka/client'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { allInSync } from '../compare/clusters/whole-cluster.ts'

/** Creates a topic with the given replicas for each partition. Resolves when its leaders serve. */
export async function createAssignedTopic(
  client: ClusterClient,
  topic: string,
  replicas: readonly (readonly number[])[],
  settings: Readonly<Record<string, string>> = {},
): Promise<void> {
  const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds: [...brokerIds] }))
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value }))
  const connection = await client.anyConnection()
  const { topics } = await connection.requestInVersion('CreateTopics', 7, {
    topics: [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs }],
    timeoutMs: 30_000,
  })
  throwUnlessNone(topics[0]!.errorCode, topics[0]!.errorMessage)
  await allInSync(client, [topic], 30_000)
  for (const partition of replicas.keys()) await client.listOffset(topic, partition, -1)
}
