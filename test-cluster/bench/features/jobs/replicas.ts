/** Copying a log between brokers. Neither side has a replication throttle by default, and these jobs set none. */
import { readdirSync, statSync } from 'node:fs'
import { throwUnlessNone } from '@kavka/client'
import { ClusterClient } from '../../../support/client/cluster-client.ts'
import { eventually } from '../../../support/process/eventually.ts'
import { addressOf } from '../../compare/clusters/compared-cluster.ts'
import { isWhole } from '../../compare/clusters/whole-cluster.ts'
import { segmentsOf } from '../../compare/page-cache.ts'
import { scaled } from '../feature.ts'
import type { ClusterFeature, Cost, FeatureBench, Timing } from '../feature.ts'
import { fill, logShapes, readAll, until, untilEnd } from '../filled-log.ts'
import type { LogShape } from '../filled-log.ts'
import { timed } from '../stopwatch.ts'

/** In a shorter log, the metadata changes would take longer than the copy. */
const RECORDS_MIN = 120_000
/** Each of the three brokers sends and receives the log twice. */
const WARM_UP_MOVES = 6
const MEASURED_MOVES = 6

const shapes = logShapes.map((shape): LogShape => ({
  ...shape,
  batches: Math.max(shape.batches, Math.ceil(RECORDS_MIN / shape.recordsPerBatch)),
}))

const move: ClusterFeature = {
  name: 'move',
  title: 'Reassign the only replica of a partition, until its new broker leads it',
  async measure(bench) {
    const timings: Timing[] = []
    for (const shape of shapes) {
      const topic = await createTopic(bench, `move-${shape.name}`, 1)
      const records = await fill(bench, topic, shape)
      await untilEnd(bench.client, topic, records)
      for (let left = scaled(bench, WARM_UP_MOVES); left > 0; left--) await moveToNextBroker(bench, topic)
      const costs: Required<Cost>[] = []
      for (let left = scaled(bench, MEASURED_MOVES); left > 0; left--) {
        await untilOneDirectory(bench, topic)
        costs.push(await timed(bench, () => moveToNextBroker(bench, topic).then(() => records)))
      }
      await untilEnd(bench.client, topic, records)
      await readAll(bench, topic, records)
      const mean = (key: keyof Cost): number => costs.reduce((sum, cost) => sum + cost[key], 0) / costs.length
      timings.push({
        job: `Move a replica with ${shape.title}, per record`,
        timeUs: mean('timeUs'),
        cpuUs: mean('cpuUs'),
      })
    }
    return timings
  },
}

/** The follower's code is cold on both sides, as after every restart. Its startup has other rows. */
const catchUp: ClusterFeature = {
  name: 'catch-up',
  title: 'A restarted follower copies its backlog, from its first write until it is in the ISR',
  async measure(bench) {
    const timings: Timing[] = []
    for (const shape of shapes)
      timings.push({ job: `Catch up on ${shape.title}, per record`, ...(await timeCatchUp(bench, shape)) })
    return timings
  },
}

/** The catch-up leaves a cold broker behind, so it is the last feature of the shared cluster. */
export const replicaFeatures = [move, catchUp]

async function createTopic(bench: FeatureBench, topic: string, replicationFactor: number): Promise<string> {
  bench.topics.push(topic)
  await bench.client.createTopic(topic, { partitions: 1, replicationFactor, configs: { 'min.insync.replicas': '1' } })
  return topic
}

async function moveToNextBroker({ client, cluster: { nodeIds } }: FeatureBench, topic: string): Promise<void> {
  const { connection, nodeId } = (await client.leader(topic, 0))!
  const target = nodeIds[(nodeIds.indexOf(nodeId) + 1) % nodeIds.length]!
  const { errorCode, errorMessage, responses } = await connection.requestInVersion('AlterPartitionReassignments', 0, {
    timeoutMs: 30_000,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0, replicas: [target] }] }],
  })
  throwUnlessNone(errorCode, errorMessage)
  for (const partition of responses[0]!.partitions) throwUnlessNone(partition.errorCode, partition.errorMessage)
  await until(`${topic} is only on broker ${target}`, async () => {
    const { leaderId, replicaNodes } = (await client.partitions(topic))[0]!
    return leaderId === target && replicaNodes.length === 1
  })
}

/** Both sides delete a removed replica after a delay, which would fall into the next move. */
async function untilOneDirectory({ cluster }: FeatureBench, topic: string): Promise<void> {
  const names = (): string[] => cluster.nodeIds.flatMap((nodeId) => readdirSync(cluster.dataDirectory(nodeId)))
  await until(
    `the removed replicas of ${topic} are deleted`,
    () => names().filter((name) => name.startsWith(`${topic}-0`)).length === 1,
  )
}

async function timeCatchUp(bench: FeatureBench, shape: LogShape): Promise<Cost> {
  const { cluster } = bench
  const topic = await createTopic(bench, `catch-up-${shape.name}`, 2)
  const { leaderId, replicaNodes } = (await bench.client.partitions(topic))[0]!
  const follower = replicaNodes.find((nodeId) => nodeId !== leaderId)!
  // The follower's metadata is stale while it starts.
  const client = new ClusterClient(addressOf(cluster, leaderId))
  const isInSync = async (): Promise<boolean> => isWhole((await client.partitions(topic))[0]!)
  try {
    await cluster.end(follower, 'SIGTERM')
    await until(`broker ${follower} has left the ISR`, async () => !(await isInSync()))
    const records = await fill({ ...bench, client }, topic, shape)
    await untilEnd(client, topic, records)
    cluster.launch(follower)
    await eventually(() => segmentsOf(cluster.dataDirectory(follower), topic).some((file) => statSync(file).size > 0), {
      what: `broker ${follower} copies ${topic}`,
      withinMs: 120_000,
      everyMs: 2,
    })
    return await timed(bench, () => until(`broker ${follower} is in the ISR`, isInSync).then(() => records))
  } finally {
    client.close()
  }
}
