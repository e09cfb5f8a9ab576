/** Share fetch metrics under Kafka's names. Series are removed with their group or partition. */
import type { MetadataImage } from '@kavka/controller'
import type { Clock, Metrics, Summary } from '@kavka/kernel'
import type { ShareFetchObserver, SharePartitionKey } from '@kavka/coordinator'

interface PartitionSeries {
  readonly labels: readonly [group: string, topic: string, partition: string]
  readonly lockTimeMs: Summary
  readonly lockRatio: Summary
  readonly batchRecords: Summary
}

const PER_PARTITION = { labels: ['group', 'topic', 'partition'], isPerPartition: true } as const
const quantiles = [0.5, 0.95, 0.99]

export function shareFetchMetrics(
  metrics: Metrics,
  clock: Pick<Clock, 'monotonicMs'>,
  image: () => MetadataImage,
): ShareFetchObserver {
  const ofPartition = (name: string, help: string) =>
    metrics.summary({ name: `kafka_server_sharepartitionmetrics_${name}`, help, ...PER_PARTITION, quantiles })
  const ofGroup = (name: string, help: string) =>
    metrics.summary({ name: `kafka_server_sharegroupmetrics_${name}`, help, labels: ['group'], quantiles })
  const lockTimes = ofPartition(
    'fetchlocktimems',
    'Time a fetch held the fetch lock of a share partition, in milliseconds.',
  )
  const lockRatios = ofPartition(
    'fetchlockratio',
    'Percentage of time the fetch lock was held since the previous fetch.',
  )
  const batchRecords = ofPartition('inflightbatchmessagecount', 'New records per acquired batch.')
  const acquireTimes = ofGroup(
    'topicpartitionsacquiretimems',
    'Time until a share fetch acquired records, in milliseconds.',
  )
  const fetchRatios = ofGroup(
    'requesttopicpartitionsfetchratio',
    'Percentage of the requested partitions from which a share fetch acquired records.',
  )
  const series = new Map<SharePartitionKey, PartitionSeries>()
  const newSeries = (key: SharePartitionKey): PartitionSeries => {
    const labels = [
      key.groupId,
      image().topics.byId.get(key.topicId)?.name ?? key.topicId,
      String(key.partition),
    ] as const
    return {
      labels,
      lockTimeMs: lockTimes.child(...labels),
      lockRatio: lockRatios.child(...labels),
      batchRecords: batchRecords.child(...labels),
    }
  }
  return {
    lockReleased: (key, heldMs, heldPercent) => {
      const { lockTimeMs, lockRatio } = series.getOrInsertComputed(key, newSeries)
      lockTimeMs.observe(heldMs, clock.monotonicMs())
      lockRatio.observe(heldPercent, clock.monotonicMs())
    },
    acquired: (key, recordCount) =>
      series.getOrInsertComputed(key, newSeries).batchRecords.observe(recordCount, clock.monotonicMs()),
    served: (groupId, elapsedMs, servedPercent) => {
      acquireTimes.child(groupId).observe(elapsedMs, clock.monotonicMs())
      fetchRatios.child(groupId).observe(servedPercent, clock.monotonicMs())
    },
    partitionEnded: (key) => {
      const labels = series.get(key)?.labels
      series.delete(key)
      if (labels !== undefined) for (const family of [lockTimes, lockRatios, batchRecords]) family.remove(...labels)
    },
    groupEnded: (groupId) => {
      for (const family of [acquireTimes, fetchRatios]) family.remove(groupId)
    },
  }
}
