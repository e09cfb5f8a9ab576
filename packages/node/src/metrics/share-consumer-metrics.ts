/** Share consumer metrics: sessions, in-flight records, acknowledgments and dead-letter records. */
import type { Clock, Metrics } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import type { DeadLetterWriter, ShareConsumption, ShareLosses, SharePartition } from '@kavka/coordinator'

export interface ShareConsumerMetricsSource {
  readonly consumption: ShareConsumption
  readonly deadLetters: Pick<DeadLetterWriter, 'written' | 'failures' | 'blocked'>
  readonly losses: Pick<ShareLosses, 'deletedTotal'>
  readonly image: () => MetadataImage
}

const QUANTILES = [0.5, 0.95, 0.99]
const PARTITION_LABELS = ['group', 'topic', 'partition']

export function registerShareConsumerMetrics(
  metrics: Metrics,
  { consumption, deadLetters, losses, image }: ShareConsumerMetricsSource,
): void {
  const { sessions, partitions } = consumption
  metrics.gauge({
    name: 'kafka_server_sharesessioncache_sharesessionscount',
    help: 'Open share sessions.',
    collect: () => [[sessions.size]],
  })
  metrics.gauge({
    name: 'kafka_server_sharesessioncache_sharepartitionscount',
    help: 'Partitions in the open share sessions.',
    collect: () => [[sessions.partitionCount]],
  })
  metrics.observedCounter({
    name: 'kafka_server_sharesessioncache_sharesessionevictions_total',
    help: 'Share sessions evicted because their connection closed.',
    collect: () => [[sessions.evictionsTotal]],
  })
  metrics.observedCounter({
    name: 'kafka_server_sharegroupmetrics_recordacknowledgements_total',
    help: 'Records acknowledged, by acknowledgment type.',
    labels: ['ackType', 'ack_type'],
    collect: () => Array.from(consumption.acknowledgments, ([type, count]) => [count, type, type]),
  })
  metrics.observedCounter({
    name: 'kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total',
    help: 'Dead-letter records written.',
    collect: () => [[deadLetters.written]],
  })
  metrics.observedCounter({
    name: 'kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequests_total',
    help: 'Failed writes to a dead-letter queue.',
    collect: () => [[deadLetters.failures]],
  })
  metrics.gauge({
    name: 'kavka_share_dlq_blocked_partitions',
    help: 'Share partitions whose dead-letter records cannot be written.',
    collect: () => [[deadLetters.blocked.all().length]],
  })
  metrics.observedCounter({
    name: 'kavka_share_undelivered_records_deleted_total',
    help: 'Records deleted before a share group received them.',
    collect: () => [[losses.deletedTotal]],
  })
  registerSharePartitions(metrics, partitions, image)
}

export function sharePartitionLoadMeter(metrics: Metrics, clock: Clock): (elapsedMs: number) => void {
  const loadTimes = metrics
    .summary({
      name: 'kafka_server_sharegroupmetrics_partitionloadtimems',
      help: 'Time to load a share partition, in milliseconds.',
      quantiles: QUANTILES,
    })
    .child()
  return (elapsedMs) => loadTimes.observe(elapsedMs, clock.monotonicMs())
}

function registerSharePartitions(
  metrics: Metrics,
  partitions: ShareConsumption['partitions'],
  image: () => MetadataImage,
): void {
  const ofPartitions = (valueOf: (partition: SharePartition) => number) => (): [number, ...string[]][] => {
    const { byId } = image().topics
    return Array.from(partitions.all(), (one) => [
      valueOf(one),
      one.key.groupId,
      byId.get(one.key.topicId)?.name ?? one.key.topicId,
      String(one.key.partition),
    ])
  }
  metrics.gauge({
    name: 'kafka_server_sharepartitionmetrics_inflightmessagecount',
    help: 'In-flight records of a share partition.',
    labels: PARTITION_LABELS,
    isPerPartition: true,
    collect: ofPartitions(({ core }) => core.unsettled),
  })
  metrics.gauge({
    name: 'kafka_server_sharepartitionmetrics_inflightbatchcount',
    help: 'In-flight batches of a share partition: runs of adjacent records in the same state.',
    labels: PARTITION_LABELS,
    isPerPartition: true,
    collect: ofPartitions(({ core }) => core.runCount),
  })
  metrics.observedCounter({
    name: 'kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total',
    help: 'Records whose acquisition lock timed out.',
    labels: PARTITION_LABELS,
    isPerPartition: true,
    collect: ofPartitions(({ core }) => core.lockTimeouts),
  })
}
