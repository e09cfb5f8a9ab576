/**
 * `kafka_server_replicamanager_*`, `kafka_cluster_partition_*` and `kafka_log_*`: this broker's replicas, read on each
 * scrape.
 */
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { PartitionView } from '@kavka/replication'

export interface PartitionMetricsSource {
  partitions(): Iterable<PartitionView>
  offlineLogDirectories(): number
  /** The number of partitions that this broker leads and that are being reassigned. */
  reassigning(): number
}

const PARTITION_LABELS = ['topic', 'partition'] as const

export function registerPartitionMetrics(metrics: Metrics, source: PartitionMetricsSource): void {
  registerCounts(metrics, source)
  registerLeaderViews(metrics, source)
  registerLogs(metrics, source)
}

function registerCounts(metrics: Metrics, source: PartitionMetricsSource): void {
  const count = (name: string, help: string, matches: (view: PartitionView) => boolean): void => {
    metrics.gauge({
      name: `kafka_server_replicamanager_${name}`,
      help,
      collect: () => [[countOf(source.partitions(), matches)]],
    })
  }
  count('partitioncount', 'Replicas on this broker.', () => true)
  count('leadercount', 'Partitions led by this broker.', isLed)
  count(
    'underreplicatedpartitions',
    'Under-replicated partitions led by this broker.',
    (view) => isLed(view) && view.isUnderReplicated,
  )
  count(
    'underminisrpartitioncount',
    'Partitions led by this broker with fewer in-sync replicas than min.insync.replicas.',
    (view) => isLed(view) && view.isUnderMinIsr,
  )
  count(
    'atminisrpartitioncount',
    'Partitions led by this broker whose ISR size equals min.insync.replicas.',
    (view) => isLed(view) && view.isAtMinIsr,
  )
  count('offlinereplicacount', 'Replicas whose log directory failed.', ({ role }) => role === 'offline')
  metrics.gauge({
    name: 'kafka_server_replicamanager_reassigningpartitions',
    help: 'Partitions led by this broker that are being reassigned.',
    collect: () => [[source.reassigning()]],
  })
  metrics.gauge({
    name: 'kafka_log_logmanager_offlinelogdirectorycount',
    help: 'Log directories that failed.',
    collect: () => [[source.offlineLogDirectories()]],
  })
}

function registerLeaderViews(metrics: Metrics, source: PartitionMetricsSource): void {
  const gauge = (name: string, help: string, valueOf: (view: PartitionView) => number): void => {
    metrics.gauge({
      name: `kafka_cluster_partition_${name}`,
      help,
      labels: PARTITION_LABELS,
      isPerPartition: true,
      collect: () => samplesOf(source.partitions(), isLed, valueOf),
    })
  }
  gauge('underreplicated', '1 when replicas are missing from the ISR.', (view) => Number(view.isUnderReplicated))
  gauge('underminisr', '1 when fewer replicas are in sync than min.insync.replicas.', (view) =>
    Number(view.isUnderMinIsr),
  )
  gauge('atminisr', '1 when exactly min.insync.replicas are in sync.', (view) => Number(view.isAtMinIsr))
  gauge('replicascount', 'Replicas of a partition led by this broker.', (view) => view.replicas.length)
  gauge('insyncreplicascount', 'In-sync replicas of a partition led by this broker.', (view) => view.isr.length)
  gauge(
    'laststableoffsetlag',
    'High watermark minus last stable offset.',
    (view) => view.highWatermark - view.log.lastStableOffset,
  )
}

function registerLogs(metrics: Metrics, source: PartitionMetricsSource): void {
  const gauge = (name: string, help: string, valueOf: (view: PartitionView) => number): void => {
    metrics.gauge({
      name: `kafka_log_log_${name}`,
      help,
      labels: PARTITION_LABELS,
      isPerPartition: true,
      collect: () => samplesOf(source.partitions(), ({ role }) => role !== 'offline', valueOf),
    })
  }
  gauge('size', 'Size of the log on disk, in bytes.', ({ log }) => log.sizeBytes)
  gauge('numlogsegments', 'Number of log segments.', ({ log }) => log.segmentCount)
  gauge('logstartoffset', 'Log start offset.', ({ records }) => records.startOffset)
  gauge('logendoffset', 'Log end offset: the offset of the next record.', ({ log }) => log.logEndOffset)
}

export function isLed({ role }: PartitionView): boolean {
  return role === 'leader'
}

export function countOf<View>(views: Iterable<View>, matches: (view: View) => boolean = () => true): number {
  let count = 0
  for (const view of views) if (matches(view)) count++
  return count
}

export function* samplesOf(
  views: Iterable<PartitionView>,
  matches: (view: PartitionView) => boolean,
  valueOf: (view: PartitionView) => number,
): Iterable<GaugeSample> {
  for (const view of views) {
    const { topic, partition } = view.topicPartition
    if (matches(view)) yield [valueOf(view), topic, String(partition)]
  }
}
