import type { DeleteRecordsPath } from './requests/delete-records-path.ts'
import type { FetchPath } from './requests/fetch-path.ts'
import type { FollowerFetchers } from './streams/follower-fetchers.ts'
import type { Partition } from './partition/partition.ts'
import type { ProducePath } from './requests/produce-path.ts'
import type { ReplicationCounters } from './replication-counters.ts'

/** The replication values for `/metrics`. Gauges are computed on each read. */
export interface ReplicationMetricsView {
  readonly counters: Readonly<ReplicationCounters>
  /** The number of replicas on this broker, leaders and followers. */
  readonly partitionCount: number
  readonly leaderCount: number
  readonly underReplicatedCount: number
  readonly underMinIsrCount: number
  readonly atMinIsrCount: number
  readonly offlineReplicaCount: number
  readonly reassigningCount: number
  /** The largest follower lag, in records, across the partitions that this broker leads. */
  readonly lagRecordsMax: number
  readonly producePurgatorySize: number
  readonly fetchPurgatorySize: number
  readonly deleteRecordsPurgatorySize: number
  /** The number of partitions that fetchers keep retrying. */
  readonly troubledPartitionCount: number
  /**
   * For each broker ID, the number of partitions that keep expired tombstones or markers because of that broker's
   * replica. Only partitions that this broker leads are counted.
   */
  readonly tombstoneBlockers: ReadonlyMap<number, number>
}

export interface MetricsSources {
  readonly partitions: () => Iterable<Partition>
  readonly counters: ReplicationCounters
  readonly produce: ProducePath
  readonly fetch: FetchPath
  readonly deletions: DeleteRecordsPath
  readonly fetchers: FollowerFetchers
}

/** Only the gauges that the caller reads visit the partitions. */
export function readMetrics(sources: MetricsSources): ReplicationMetricsView {
  const count = (matches: (partition: Partition) => boolean): number => {
    let found = 0
    for (const partition of sources.partitions()) if (matches(partition)) found++
    return found
  }
  return {
    get partitionCount() {
      return count(() => true)
    },
    get leaderCount() {
      return count((one) => one.leaderState !== null)
    },
    get offlineReplicaCount() {
      return count((one) => one.role === 'offline')
    },
    get reassigningCount() {
      return count((one) => one.leaderState !== null && one.isReassigning)
    },
    get underReplicatedCount() {
      return count((one) => one.leaderState !== null && one.isUnderReplicated)
    },
    get underMinIsrCount() {
      return count((one) => one.leaderState?.isUnderMinIsr === true)
    },
    get atMinIsrCount() {
      return count((one) => one.leaderState?.isAtMinIsr === true)
    },
    get lagRecordsMax() {
      let max = 0
      for (const { leaderState } of sources.partitions()) max = Math.max(max, leaderState?.lagRecordsMax ?? 0)
      return max
    },
    get tombstoneBlockers() {
      const counts = new Map<number, number>()
      for (const one of sources.partitions())
        if (one.leaderState !== null) for (const id of one.tombstoneBlockers) counts.set(id, (counts.get(id) ?? 0) + 1)
      return counts
    },
    counters: sources.counters,
    producePurgatorySize: sources.produce.purgatory.size,
    fetchPurgatorySize: sources.fetch.purgatory.size,
    deleteRecordsPurgatorySize: sources.deletions.purgatory.size,
    troubledPartitionCount: sources.fetchers.troubledPartitions,
  }
}
