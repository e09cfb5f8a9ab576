/**
 * The metrics of kafka_exporter. Exactly one node reports each series, so that sums over nodes are correct: the leader
 * reports a partition, and the active controller reports the cluster and offline partitions.
 */
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { isLed, samplesOf } from './partition-metrics.ts'

export interface TopicPartitionMetricsSource {
  /** This node's replicas. Empty without the broker role. */
  partitions(): Iterable<PartitionView>
  image(): MetadataImage
  isActiveController(): boolean
  readonly interBrokerListener: string
}

/** The part of a partition's state that is known even when the partition has no leader. */
interface Placement {
  readonly topic: string
  readonly partition: number
  readonly leader: NodeId | null
  readonly replicas: readonly NodeId[]
  readonly isr: readonly NodeId[]
  readonly isUnderReplicated: boolean
}

const LABELS = ['topic', 'partition'] as const

export function registerTopicPartitionMetrics(metrics: Metrics, source: TopicPartitionMetricsSource): void {
  registerLogs(metrics, source)
  registerPlacements(metrics, source)
  registerCluster(metrics, source)
}

/** Only leaders know these values, so the series are absent while a partition is offline. */
function registerLogs(metrics: Metrics, source: TopicPartitionMetricsSource): void {
  const gauge = (name: string, help: string, valueOf: (view: PartitionView) => number): void => {
    metrics.gauge({
      name: `kafka_topic_partition_${name}`,
      help,
      labels: LABELS,
      isPerPartition: true,
      collect: () => samplesOf(source.partitions(), isLed, valueOf),
    })
  }
  gauge(
    'current_offset',
    'High watermark: offset after the last record that consumers may read.',
    (view) => view.highWatermark,
  )
  gauge('oldest_offset', 'Log start offset.', (view) => view.records.startOffset)
  gauge('leader', 'Node id of the leader.', (view) => view.leaderId ?? -1)
}

/** These series continue while a partition is offline, so that alerts do not resolve when the problem gets worse. */
function registerPlacements(metrics: Metrics, source: TopicPartitionMetricsSource): void {
  const gauge = (name: string, help: string, valueOf: (placement: Placement) => number): void => {
    metrics.gauge({
      name: `kafka_topic_partition_${name}`,
      help,
      labels: LABELS,
      isPerPartition: true,
      collect: function* (): Iterable<GaugeSample> {
        for (const placement of placementsOf(source))
          yield [valueOf(placement), placement.topic, String(placement.partition)]
      },
    })
  }
  gauge('replicas', 'Replicas of the partition.', ({ replicas }) => replicas.length)
  gauge('in_sync_replica', 'In-sync replicas.', ({ isr }) => isr.length)
  gauge('leader_is_preferred', '1 if the leader is the preferred replica.', ({ replicas, leader }) =>
    Number(replicas[0] === leader),
  )
  gauge('under_replicated_partition', '1 when replicas are missing from the ISR.', ({ isUnderReplicated }) =>
    Number(isUnderReplicated),
  )
}

function* placementsOf(source: TopicPartitionMetricsSource): Iterable<Placement> {
  for (const view of source.partitions()) {
    if (!isLed(view)) continue
    const { topicPartition, leaderId: leader, replicas, isr, isUnderReplicated } = view
    yield { topic: topicPartition.topic, partition: topicPartition.partition, leader, replicas, isr, isUnderReplicated }
  }
  if (source.isActiveController()) yield* leaderlessIn(source.image())
}

function* leaderlessIn({ topics }: MetadataImage): Iterable<Placement> {
  for (const { name: topic, partitions } of topics.byName.values()) {
    for (const { partition, leader, replicas, isr } of partitions) {
      if (leader === null)
        yield { topic, partition, leader, replicas, isr, isUnderReplicated: isr.length < replicas.length }
    }
  }
}

function registerCluster(metrics: Metrics, source: TopicPartitionMetricsSource): void {
  const whenActive = (collect: (image: MetadataImage) => Iterable<GaugeSample>) => (): Iterable<GaugeSample> =>
    source.isActiveController() ? collect(source.image()) : []
  metrics.gauge({
    name: 'kafka_brokers',
    help: 'Unfenced brokers.',
    collect: whenActive((image) => [[[...image.brokers.values()].filter(({ fenced }) => !fenced).length]]),
  })
  metrics.gauge({
    name: 'kafka_broker_info',
    help: '1 for each registered broker, with its address as a label.',
    labels: ['id', 'address'],
    collect: whenActive((image) => brokerInfos(image, source.interBrokerListener)),
  })
  metrics.gauge({
    name: 'kafka_topic_partitions',
    help: 'Partitions of a topic.',
    labels: ['topic'],
    collect: whenActive((image) =>
      Array.from(image.topics.byName.values(), ({ name, partitions }) => [partitions.length, name]),
    ),
  })
}

function brokerInfos(image: MetadataImage, listener: string): GaugeSample[] {
  return Array.from(image.brokers.values(), ({ id, endpoints }) => {
    const endpoint = endpoints.find((one) => one.listener === listener) ?? endpoints[0]
    return [1, String(id), endpoint === undefined ? '' : `${endpoint.host}:${endpoint.port}`]
  })
}
