import type { ClusterClient } from '../../support/client/cluster-client.ts'

export interface Leader {
  readonly host: string
  readonly port: number
  readonly partitions: readonly number[]
}

/** Returns the brokers that lead partitions of the topic. */
export async function leadersOf(client: ClusterClient, topic: string): Promise<Leader[]> {
  const { topics, brokers } = await client.metadata([topic])
  const all = topics[0]!.partitions.toSorted((one, other) => one.partitionIndex - other.partitionIndex)
  if (all.some(({ leaderId }) => leaderId < 0)) throw new Error(`A partition of ${topic} has no leader`)
  return brokers.flatMap(({ nodeId, host, port }) => {
    const partitions = all.filter(({ leaderId }) => leaderId === nodeId).map(({ partitionIndex }) => partitionIndex)
    return partitions.length === 0 ? [] : [{ host, port, partitions }]
  })
}
