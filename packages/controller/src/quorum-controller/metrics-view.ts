/** Values for the controller metrics. Most come from the image, and are the same on all controllers. */
import type { MetadataLoader } from '../loader/metadata-loader.ts'

export type ControllerMetricsView = ReturnType<typeof metricsView>

/** The totals count from process start. */
export function newCounters() {
  return {
    uncleanLeaderElectionsTotal: 0,
    /** Unclean elections whose leader may lack acknowledged records. */
    riskyLeaderElectionsTotal: 0,
    newActiveControllersTotal: 0,
    /** Brokers fenced because their session timed out. */
    timedOutBrokerHeartbeatTotal: 0,
    /** Brokers fenced because a majority of the voters found their host silent. */
    silentBrokersFencedTotal: 0,
  }
}

export function metricsView(loader: MetadataLoader, counters: ReturnType<typeof newCounters>, isActive: boolean) {
  const { brokers, degraded, topics, index } = loader.image
  const fencedBrokerCount = [...brokers.values()].filter(({ fenced }) => fenced).length
  return {
    ...counters,
    activeControllerCount: Number(isActive),
    activeBrokerCount: brokers.size - fencedBrokerCount,
    fencedBrokerCount,
    /** Empty on a standby, whose metadata may be stale. A fenced broker is reported as down instead. */
    degradedBrokers: new Map(isActive ? [...degraded].filter(([id]) => brokers.get(id)?.fenced === false) : []),
    globalTopicCount: topics.byId.size,
    globalPartitionCount: index.partitionCount,
    offlinePartitionsCount: index.leaderless.size,
    /** Includes the leaderless partitions. */
    preferredReplicaImbalanceCount: index.imbalanced.size,
    /** Publishers on this node that failed to apply metadata. */
    metadataErrorCount: loader.publisherErrors,
  }
}
