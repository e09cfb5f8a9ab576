import { KafkaClient } from '@kavka/client'
import { streamsClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'
import { CountingApplication } from './application.ts'

const NUMBERS = 4_000
const PARTITIONS = 6
/** A small acceptable recovery lag, so that every stateful task needs a warm-up. */
const settings = {
  'group.streams.acceptable.recovery.lag': '10',
  'group.streams.heartbeat.interval.ms': '1000',
  'group.streams.min.heartbeat.interval.ms': '1000',
  'group.streams.task.offset.interval.ms': '2000',
}

/** Kafka Streams 4.4 clients report their state restoration progress. */
export const warmupsSuite: CompatSuite = {
  name: 'streams groups, warm-up tasks',
  pace: 'long',
  hasOwnClusters: true,
  install: () => Promise.resolve(void streamsClasspath()),
  checks: [
    {
      name: 'a second instance of Kafka Streams 4.4 restores state before tasks move to it',
      run: () => scaleOut(NUMBERS),
    },
    { name: 'it gets its share as well where most tasks have no state yet', run: () => scaleOut(1) },
  ],
}

async function scaleOut(numbers: number): Promise<void> {
  const cluster = await ProcessCluster.start({ nodes: 1, properties: settings })
  const client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  const application = new CountingApplication(cluster.bootstrap, {
    'group.protocol': 'streams',
    'replication.factor': '1',
  })
  try {
    const topics = ['numbers', 'collected'].map((name) => ({ name, numPartitions: PARTITIONS, replicationFactor: 1 }))
    await client.toController('CreateTopics', { topics, timeoutMs: 30_000 })
    await application.scaleTo(1)
    await application.write(0, numbers)
    await eventually(async () => (await application.collected()).length === numbers, {
      what: 'the state has all numbers',
    })
    const scaled = application.scaleTo(2)
    if (numbers === NUMBERS)
      await eventually(async () => (await countsOf(client, 'warmupTasks')).some((count) => count > 0), {
        what: 'state is restored for a task that is to move',
      })
    await scaled
    await eventually(async () => String(await countsOf(client, 'activeTasks')) === `${PARTITIONS},${PARTITIONS}`, {
      what: 'both instances have as many tasks',
    })
    same(await countsOf(client, 'warmupTasks'), [0, 0], 'tasks that are still restored for a move')
    const { groups } = await client.toCoordinator({ type: 'group', key: 'counting' }, 'StreamsGroupDescribe', {
      groupIds: ['counting'],
      includeTopologyDescription: true,
    })
    const nodes = groups[0]!.topologyDescription?.subtopologies.flatMap((subtopology) => subtopology.nodes)
    same(
      nodes?.some(({ sourceTopics }) => sourceTopics.includes('numbers')),
      true,
      'the topology description has the source',
    )
  } finally {
    application.dispose()
    client.close()
    await cluster.dispose()
  }
}

/** Returns the number of tasks of each member. */
async function countsOf(client: KafkaClient, role: 'activeTasks' | 'warmupTasks'): Promise<number[]> {
  const { groups } = await client.toCoordinator({ type: 'group', key: 'counting' }, 'StreamsGroupDescribe', {
    groupIds: ['counting'],
  })
  return groups[0]!.members.map(({ assignment }) =>
    assignment[role].reduce((sum, { partitions }) => sum + partitions.length, 0),
  )
}
