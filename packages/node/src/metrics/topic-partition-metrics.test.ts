import { createMetrics } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { PartitionView } from '@kavka/replication'
import { registerTopicPartitionMetrics } from './topic-partition-metrics.ts'

/** Broker 1 leads partition 0. Partition 1 is offline, and its last in-sync replica was on broker 3. */
const orders = {
  name: 'orders',
  partitions: [
    { partition: 0, leader: 1, replicas: [1, 2, 3], isr: [1, 2, 3] },
    { partition: 1, leader: null, replicas: [3, 1, 2], isr: [3] },
  ],
} as unknown as TopicImage
const image: MetadataImage = { ...emptyImage, topics: { byId: new Map(), byName: new Map([['orders', orders]]) } }

const led = {
  topicPartition: { topic: 'orders', partition: 0 },
  role: 'leader',
  leaderId: 1,
  replicas: [1, 2, 3],
  isr: [1, 2, 3],
  isUnderReplicated: false,
  highWatermark: 5,
  records: { startOffset: 0 },
} as unknown as PartitionView

async function scrape(node: {
  readonly partitions: readonly PartitionView[]
  readonly isActiveController: boolean
}): Promise<readonly string[]> {
  const metrics = createMetrics()
  registerTopicPartitionMetrics(metrics, {
    partitions: () => node.partitions,
    isActiveController: () => node.isActiveController,
    image: () => image,
    interBrokerListener: 'PLAINTEXT',
  })
  return (await metrics.text()).split('\n').flatMap((line) => /^kafka_(.*)/.exec(line)?.[1] ?? [])
}

const OF_THE_LEADER = [
  'topic_partition_current_offset{topic="orders",partition="0"} 5',
  'topic_partition_oldest_offset{topic="orders",partition="0"} 0',
  'topic_partition_leader{topic="orders",partition="0"} 1',
  'topic_partition_replicas{topic="orders",partition="0"} 3',
  'topic_partition_in_sync_replica{topic="orders",partition="0"} 3',
  'topic_partition_leader_is_preferred{topic="orders",partition="0"} 1',
  'topic_partition_under_replicated_partition{topic="orders",partition="0"} 0',
]

const OF_THE_ACTIVE_CONTROLLER = [
  'topic_partition_replicas{topic="orders",partition="1"} 3',
  'topic_partition_in_sync_replica{topic="orders",partition="1"} 1',
  'topic_partition_leader_is_preferred{topic="orders",partition="1"} 0',
  'topic_partition_under_replicated_partition{topic="orders",partition="1"} 1',
  'brokers 0',
  'topic_partitions{topic="orders"} 2',
]

test('leaders report their partitions, and the active controller reports the cluster and offline partitions', async () => {
  expect(await scrape({ partitions: [led], isActiveController: false })).toEqual(OF_THE_LEADER)
  expect(await scrape({ partitions: [], isActiveController: true })).toEqual(OF_THE_ACTIVE_CONTROLLER)
  const both = await scrape({ partitions: [led], isActiveController: true })
  expect(both.toSorted()).toEqual([...OF_THE_LEADER, ...OF_THE_ACTIVE_CONTROLLER].toSorted())
})
