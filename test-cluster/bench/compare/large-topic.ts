import { throwUnlessNone } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { allInSync } from './clusters/whole-cluster.ts'
import type { Bench } from './measurement.ts'
import { onEveryDisk } from './settled.ts'

export const CREATE_MS_MAX = 600_000
/** Kafka's controller writes at most 10,000 metadata records for one request, and the topic itself needs one. */
const PARTITIONS_PER_REQUEST = 5000

/** Creates a topic with thousands of partitions, and waits until all replicas are in sync. */
export async function createLargeTopic({ cluster, client }: Bench, topic: string, partitions: number): Promise<void> {
  let count = Math.min(partitions, PARTITIONS_PER_REQUEST)
  await client.createTopic(topic, {
    partitions: count,
    replicationFactor: 3,
    configs: { 'min.insync.replicas': '2' },
    withinMs: CREATE_MS_MAX,
  })
  await onEveryDisk(cluster, topic, count, CREATE_MS_MAX)
  while (count < partitions) {
    count = Math.min(partitions, count + PARTITIONS_PER_REQUEST)
    await growTopic(client, topic, count)
    await onEveryDisk(cluster, topic, count, CREATE_MS_MAX)
  }
  await allInSync(client, [topic], CREATE_MS_MAX)
}

async function growTopic(client: Bench['client'], topic: string, count: number): Promise<void> {
  await eventually(
    async () => {
      if ((await client.partitions(topic)).length === count) return true
      const connection = await client.anyConnection()
      const { results } = await connection.requestInVersion('CreatePartitions', 3, {
        topics: [{ name: topic, count, assignments: null }],
        timeoutMs: 10_000,
      })
      throwUnlessNone(results[0]!.errorCode, results[0]!.errorMessage)
      return true
    },
    { what: `${topic} has ${count} partitions`, withinMs: CREATE_MS_MAX, everyMs: 1000 },
  )
}
