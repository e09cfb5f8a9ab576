/** Registers a node's metrics. Values are read from its components on each scrape. */
import { brokerStateNumber, EndOffsets } from '@kavka/broker'
import type { BrokerReporter, DynamicConfig } from '@kavka/broker'
import type { MetadataImage } from '@kavka/controller'
import { offsetGapsOf } from '@kavka/controller'
import { inSlices } from '@kavka/kernel'
import type { Logger, Metrics } from '@kavka/kernel'
import type { Listener } from '@kavka/network'
import { diagnoseCluster } from '@kavka/operations'
import type { ClusterDiagnosis } from '@kavka/operations'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { BrokerSelfReport, GroupReport, NodeId, TopicPartition } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { Scrape } from '../http/metrics-route.ts'
import { registerClusterVerdictMetrics } from '../metrics/cluster-verdict-metrics.ts'
import { registerControllerMetrics } from '../metrics/controller-metrics.ts'
import { registerSpace, registerSyncTimes } from '../metrics/disk-metrics.ts'
import { registerGroupMetrics } from '../metrics/group-metrics.ts'
import { NO_OFFSETS, snapshotOffsets } from '../metrics/offset-snapshot.ts'
import { registerLagDiagnosisMetrics } from '../metrics/lag-diagnosis-metrics.ts'
import { registerLogDirectoryMetrics } from '../metrics/log-directory-metrics.ts'
import { registerLogCleanerMetrics } from '../metrics/log-cleaner-metrics.ts'
import { registerNetworkMetrics } from '../metrics/network-metrics.ts'
import { registerPartitionMetrics } from '../metrics/partition-metrics.ts'
import { registerRaftMetrics } from '../metrics/raft-metrics.ts'
import { EndOffsetCache } from '../metrics/end-offset-cache.ts'
import type { PartitionEnds } from '../metrics/end-offset-cache.ts'
import { registerPlacementMetrics } from '../metrics/placement-metrics.ts'
import { registerReplicationMetrics } from '../metrics/replication-metrics.ts'
import { registerShareConsumerMetrics } from '../metrics/share-consumer-metrics.ts'
import { registerCoordinatorMetrics } from '../metrics/coordinator-metrics.ts'
import { registerShareMetrics } from '../metrics/share-metrics.ts'
import { registerTopicPartitionMetrics } from '../metrics/topic-partition-metrics.ts'
import { registerTransactionMetrics } from '../metrics/transaction-metrics.ts'
import type { BrokerSide } from './broker-side.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { NodeSettings } from './node-settings.ts'
import type { NodeDependencies } from './node-parts.ts'

type BrokerMetricsDependencies = Pick<NodeDependencies, 'metrics' | 'scheduler' | 'fs' | 'process'> & {
  readonly reporter: BrokerReporter
  readonly logger: Logger
}

/** A scrape has per-partition series for one committed offset per this many bytes of heap. */
const HEAP_BYTES_PER_OFFSET = 1_024

export function registerNodeMetrics(
  settings: NodeSettings,
  deps: Pick<NodeDependencies, 'metrics' | 'scheduler' | 'version' | 'commit' | 'process'> & {
    readonly dynamicConfig: DynamicConfig
    readonly keptMetadataLogs: () => readonly string[]
  },
  metadata: MetadataSide,
  listeners: readonly Listener[],
): void {
  const { metrics, version, scheduler } = deps
  const nodeId = brandedNodeId(settings.config.nodeId)
  metrics.exposePerPartition(() => deps.dynamicConfig.current.kavkaMetricsPerPartitionEnable)
  deps.process.describe(metrics)
  registerNetworkMetrics(metrics, listeners)
  registerRaftMetrics(metrics, {
    nodeId,
    clock: scheduler,
    state: () => metadata.quorumState(),
    committed: () => metadata.quorum.committed,
    traffic: () => metadata.quorumTraffic(),
  })
  if (metadata.controller !== null) registerControllerMetrics(metrics, () => metadata.controller!.metrics)
  if (!settings.layout.isBroker) registerPartitions(settings, metrics, metadata, () => [])
  metrics.gauge({
    name: 'kavka_metadata_corrupt_logs',
    help: 'Corrupt metadata logs that this node has replaced, and keeps until you remove them.',
    labels: ['directory'],
    collect: () => [[deps.keptMetadataLogs().length, settings.layout.metadataDirectory]],
  })
  metrics.gauge({
    name: 'kavka_build_info',
    help: 'Version and commit of this node.',
    labels: ['version', 'node_id', 'commit'],
    collect: () => [[1, version, String(nodeId), deps.commit ?? 'unknown']],
  })
}

export function registerBrokerMetrics(
  settings: NodeSettings,
  deps: BrokerMetricsDependencies,
  metadata: MetadataSide,
  broker: BrokerSide,
): Scrape {
  const { metrics } = deps
  const image = (): MetadataImage => metadata.loader.publishedImage
  registerPartitionMetrics(metrics, {
    partitions: () => broker.replicas.partitions(),
    offlineLogDirectories: () => broker.logs.directories.filter(({ state }) => state === 'offline').length,
    reassigning: () => broker.replicas.metrics.reassigningCount,
  })
  registerReplicationMetrics(
    metrics,
    () => broker.replicas.metrics,
    broker.throttles,
    () => broker.share.consumption.fetches.purgatory.size,
  )
  registerShareConsumerMetrics(metrics, { ...broker.share, image })
  registerTransactionMetrics(metrics, deps.scheduler, {
    partitions: () => broker.replicas.partitions(),
    timeoutMsMax: settings.config.transactionMaxTimeoutMs,
    transactions: () => broker.transactions.coordinator.transactions(),
    endsWithoutMarkers: () => broker.transactions.markers.unfinished,
    markersWithoutLeader: () => broker.transactions.markers.withoutLeader,
    completionsToWriteAgain: () => broker.transactions.coordinator.completionsToWriteAgain,
  })
  registerPlacementMetrics(metrics, settings.config.nodeId, () => broker.placement.localStatus)
  registerShareMetrics(metrics, broker.coordinators.share)
  registerCoordinatorMetrics(metrics, broker.coordinators)
  registerSpace(metrics, deps.scheduler, deps.fs, settings.layout.dataDirectories)
  registerSyncTimes(metrics, deps.scheduler, broker.logs)
  registerLogCleanerMetrics(metrics, broker.logs)
  registerLogDirectoryMetrics(metrics, broker.logs)
  registerPartitions(settings, metrics, metadata, () => broker.replicas.partitions())
  registerBrokerState(metrics, broker, metadata)
  const startedSeconds = deps.scheduler.wallMs() / 1_000
  const hasCrashed = !metadata.isNew && broker.logs.previousBrokerEpoch < 0
  metrics.gauge({
    name: 'kavka_unclean_start_time_seconds',
    help: 'Start time of this broker, if its previous run did not end with a clean shutdown.',
    collect: () => (hasCrashed ? [[startedSeconds]] : []),
  })
  return registerLag(settings, deps, image, broker)
}

/** Registered on every node, because the active controller reports some of these metrics and may not be a broker. */
function registerPartitions(
  { layout }: NodeSettings,
  metrics: Metrics,
  metadata: MetadataSide,
  partitions: () => Iterable<PartitionView>,
): void {
  registerTopicPartitionMetrics(metrics, {
    partitions,
    image: () => metadata.loader.publishedImage,
    isActiveController: () => metadata.controller?.isActive ?? false,
    interBrokerListener: layout.interBrokerListener,
  })
}

function registerBrokerState(metrics: Metrics, broker: BrokerSide, metadata: MetadataSide): void {
  metrics.gauge({
    name: 'kafka_server_kafkaserver_brokerstate',
    help: 'Broker state: 1 starting, 3 running, 6 pending controlled shutdown, 7 shutting down.',
    collect: () => [[brokerStateNumber(broker.membership.state)]],
  })
  metrics.gauge({
    name: 'kafka_server_fetchsessioncache_numincrementalfetchsessions',
    help: 'Cached incremental fetch sessions.',
    collect: () => [[broker.fetchSessions.size]],
  })
  metrics.gauge({
    name: 'kafka_server_fetchsessioncache_numincrementalfetchpartitionscached',
    help: 'Partitions in the cached incremental fetch sessions.',
    collect: () => [[broker.fetchSessions.partitionsCached]],
  })
  metrics.observedCounter({
    name: 'kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total',
    help: 'Incremental fetch sessions evicted from the cache.',
    collect: () => [[broker.fetchSessions.evictionsTotal]],
  })
  metrics.gauge({
    name: 'kafka_server_brokermetadatametrics_last_applied_record_offset',
    help: 'Offset of the last metadata record that this broker has applied.',
    collect: () => [[metadata.loader.publishedImage.offset]],
  })
}

/** Consumer lag combines the committed offsets on this coordinator with the end offsets from the partition leaders. */
function registerLag(
  settings: NodeSettings,
  deps: BrokerMetricsDependencies,
  image: () => MetadataImage,
  broker: BrokerSide,
): Scrape {
  const nodeId: NodeId = brandedNodeId(settings.config.nodeId)
  const { scheduler } = deps
  const endOffsets = new EndOffsets({
    nodeId,
    scheduler,
    brokers: broker.channels.channel('metrics'),
    replicas: broker.replicas,
    image,
  })
  const cache = new EndOffsetCache({
    nodeId,
    scheduler,
    endOffsets,
    image,
    localEndOffset: (topicPartition) => localEndOffset(broker, topicPartition),
    offsetGaps: (topicPartition) => offsetGapsOf(image(), topicPartition),
  })
  let snapshot = NO_OFFSETS
  let ends: PartitionEnds = new Map()
  const offsetsMax = Math.floor(deps.process.lastingHeapBytesMax / HEAP_BYTES_PER_OFFSET)
  const omitsPartitions = (): boolean => snapshot.offsetCount > offsetsMax
  const readOffsets = async (): Promise<void> => {
    const next = await inSlices(scheduler, snapshotOffsets(broker.groups))
    ends = await cache.of(next.partitions)
    if (next.offsetCount > offsetsMax && !omitsPartitions())
      deps.logger.warn(
        { offsets: next.offsetCount, offsetsMax },
        'Scrapes omit the per-partition offsets and lag of groups, because this broker has too many committed offsets; use the _sum metrics, delete unused groups or increase the heap',
      )
    snapshot = next
  }
  registerGroupMetrics(deps.metrics, {
    groups: () => broker.groups.groups(),
    snapshot: () => snapshot,
    omitsPartitions,
    ends: () => ends,
    memory: () => broker.groups.memory,
  })
  let reports: readonly GroupReport[] = []
  registerLagDiagnosisMetrics(
    deps.metrics,
    () => reports,
    () => deps.reporter.lag.skippedCount,
  )
  let diagnosis: ClusterDiagnosis | null = null
  let self: BrokerSelfReport | null = null
  for (const feature of broker.features) feature.registerMetrics(deps.metrics, () => self)
  const unusedVerdicts = () => broker.features.flatMap((feature) => feature.unusedVerdicts?.(self) ?? [])
  registerClusterVerdictMetrics(deps.metrics, () => diagnosis, unusedVerdicts)
  return {
    contentType: deps.metrics.contentType,
    async *chunks() {
      const [groups, evidence] = await Promise.all([
        deps.reporter.lag.measured(),
        deps.reporter.request(nodeId, 'health', 'quick'),
        readOffsets(),
      ])
      reports = groups
      diagnosis = evidence && diagnoseCluster(evidence)
      self = evidence?.brokers.find(({ id }) => id === nodeId)?.self ?? null
      yield* deps.metrics.chunks()
    },
  }
}

function localEndOffset(broker: BrokerSide, topicPartition: TopicPartition): number | null {
  const view = broker.replicas.partition(topicPartition)
  return view?.role === 'leader' ? view.highWatermark : null
}
