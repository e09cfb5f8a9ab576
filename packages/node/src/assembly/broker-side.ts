/** Assembles the broker role: logs, replicas, coordinators and cluster membership. */
import { scaledStallMs, SUSPECT_STALL_MS } from '@kavka/controller'
import { failure, HEAP_SHARES, isCordonedPath, LONG_MAX, Signal, success } from '@kavka/kernel'
import type { BrokerConfig, Logger, Result } from '@kavka/kernel'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import { lineageRules } from '@kavka/lineage'
import { FetchSessionCache, ReplicaManagerShell } from '@kavka/replication'
import { LogManager, logManagerDefaults } from '@kavka/storage'
import type { BatchWorkers, DiskAccountants, LogCleanerSettings } from '@kavka/storage'
import { BrokerMembership, requestReplicaBatches, TrashedReplicas } from '@kavka/broker'
import type { DynamicConfig, PlacementService } from '@kavka/broker'
import { PeerProbes } from './peer-probes.ts'
import type { NodeTransport } from '../world/node-transport.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { World } from '../world/world.ts'
import { knownDisksOptions } from './node-disks.ts'
import type { DiskWorld } from './node-disks.ts'
import type { NodeSettings, PartDependencies } from './node-settings.ts'
import { createFeatures } from './broker-features.ts'
import type { BrokerFeatures, FeatureDependencies } from './broker-features.ts'
import { withFullDiskPause } from './full-disk-pause.ts'
import { directoryMoveBytesPerSecond, withMoveThrottles } from './move-throttle.ts'
import { createPlacement } from './placement.ts'
import { watchReplication } from './replication-check.ts'
import type { ReplicationCheck } from './replication-check.ts'
import { replicationThrottles } from './replication-throttles.ts'
import type { NodeThrottles } from './replication-throttles.ts'
import { createCoordinatorSide } from './coordinator-side.ts'
import type { CoordinatorSide } from './coordinator-side.ts'

/** The maximum number of requests in each purgatory. */
const PARKED_MAX = 100_000
/** Keeps a frame small enough to fit into one of the follower's receive buffers (slabs). */
const REPLICA_FRAME_BYTES_MAX = 448 * 1024
/** Larger frames save no more CPU time, and a follower can apply all frames in flight in one tick. */
const REPLICA_BACKLOG_FRAME_BYTES_MAX = 2 * 1024 * 1024
/** Kept low, so that a busy follower receives fewer and larger frames. */
const REPLICA_FRAMES_IN_FLIGHT_MAX = 3
const REPLICA_BACKOFF_MS_MIN = 20
const FETCH_SESSION_EVICTION_MS = 120_000
const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
const FLUSH_CHECK_INTERVAL_MS = 1_000

export interface BrokerSide extends Omit<CoordinatorSide, 'stop'>, BrokerFeatures {
  readonly logs: LogManager
  readonly membership: BrokerMembership
  readonly replicas: ReplicaManagerShell
  readonly replicationCheck: ReplicationCheck | null
  readonly throttles: NodeThrottles
  readonly placement: PlacementService
  readonly fetchSessions: FetchSessionCache
  /** The number of new replicas that wait for disk space. */
  readonly pausedReplicas: () => number
  readonly peerProbes: PeerProbes
  /** Stops the replicas and coordinators. The logs stay open. */
  stop(): Promise<void>
}

interface BrokerSideDependencies extends FeatureDependencies {
  readonly logger: Logger
  readonly transport: Pick<NodeTransport, 'replication' | 'probeReplication' | 'hostProbe' | 'probe'>
  /** Reports a fatal error. */
  readonly fail: (cause: Error) => void
}

/** The memory of one producer's state in a partition. */
const PRODUCER_BYTES = 414
/** The memory of one partition in a fetch session. */
const SESSION_PARTITION_BYTES = 350

/** Opens and recovers the logs. The error is a message for the operator. */
export async function openLogs(
  settings: NodeSettings,
  dynamicConfig: DynamicConfig,
  deps: PartDependencies & { readonly batchWorkers: BatchWorkers; readonly accountants: DiskAccountants } & DiskWorld &
    Pick<World, 'calendar' | 'random' | 'process' | 'lockFile' | 'createCleaningRunner'>,
): Promise<Result<LogManager, string>> {
  const { config, layout, clusterId } = settings
  const opened = await LogManager.open(
    {
      ...logManagerDefaults,
      ...knownDisksOptions(layout, deps),
      clusterId,
      nodeId: brandedNodeId(config.nodeId),
      isCordoned: (path) => isCordonedPath(dynamicConfig.current.cordonedLogDirs, path),
      moveBytesPerSecond: () => {
        const limit = dynamicConfig.current.replicaAlterLogDirsIoMaxBytesPerSecond
        return Math.min(limit === LONG_MAX ? Infinity : limit, directoryMoveBytesPerSecond(dynamicConfig))
      },
      // The topic's own settings are unknown until the metadata arrives, so nothing may expire or be compacted before.
      configOf: (topic) => ({ ...dynamicConfig.topicConfig(topic), cleanupPolicy: [] }),
      retentionCheckIntervalMs: config.logRetentionCheckIntervalMs,
      highWatermarkCheckpointIntervalMs: config.replicaHighWatermarkCheckpointIntervalMs,
      recoveryPointCheckpointIntervalMs: Math.max(FLUSH_CHECK_INTERVAL_MS, config.logFlushOffsetCheckpointIntervalMs),
      logStartOffsetCheckpointIntervalMs: Math.max(
        FLUSH_CHECK_INTERVAL_MS,
        config.logFlushStartOffsetCheckpointIntervalMs,
      ),
      recoveriesAtOnceMax: config.numRecoveryThreadsPerDataDir,
      flushCheckIntervalMs: Math.min(FLUSH_CHECK_INTERVAL_MS, config.logFlushSchedulerIntervalMs),
      producerIdExpirationMs: () => dynamicConfig.current.producerIdExpirationMs,
      producerIdExpirationCheckIntervalMs: config.producerIdExpirationCheckIntervalMs,
      producersMax: Math.floor((deps.process.heapBytesMax * HEAP_SHARES.producers) / PRODUCER_BYTES),
      tailCacheBytesMax: config.kavkaTailCacheBytes,
      overwritesReleasedMemory: settings.overwritesReleasedMemory ?? false,
      readCache: { ...logManagerDefaults.readCache, bytesMax: config.kavkaReadCacheBytes },
      journal: {
        ...logManagerDefaults.journal,
        ...settings.journal,
        loopActiveMs: () => deps.process.loopActiveMs?.() ?? 0,
      },
      openFilesMax: config.kavkaOpenFilesMax,
      cleaner: () => cleanerSettings(dynamicConfig.current),
    },
    { ...deps, scheduler: deps.calendar, logger: deps.loggers.get('kafka.log.LogManager') },
  )
  return opened.ok ? success(opened.value) : failure(opened.error.message)
}

function cleanerSettings(config: BrokerConfig): LogCleanerSettings {
  return {
    isEnabled: config.logCleanerEnable,
    backoffMs: config.logCleanerBackoffMs,
    dedupeBufferBytes: config.logCleanerDedupeBufferSize,
    dedupeBufferLoadFactor: config.logCleanerIoBufferLoadFactor,
    ioBufferBytes: config.logCleanerIoBufferSize,
    ioBytesPerSecondMax: config.logCleanerIoMaxBytesPerSecond,
  }
}

export function createBrokerSide(
  settings: NodeSettings,
  metadata: MetadataSide,
  opened: { readonly logs: LogManager; readonly dynamicConfig: DynamicConfig },
  deps: BrokerSideDependencies,
): BrokerSide {
  const { scheduler, random, loggers, incarnation } = deps
  const { logs, dynamicConfig } = opened
  const { loader, channel } = metadata
  const replicationCheck = watchReplication(settings, { ...deps, metadata, changed: () => membership.peersChanged() })
  const membership: BrokerMembership = new BrokerMembership(settings, {
    ...membershipDependencies(metadata, logs, deps),
    peers: () => replicationCheck?.reports ?? null,
    readyHandovers: () => replicas.handovers.ready,
    handoverBacklog: () => replicas.handovers.backlog,
    joined: () => replicas.markStrayLogs(),
  })
  const servingChanges = new Signal()
  metadata.imageChanges.subscribe(() => servingChanges.notify())
  const throttles = replicationThrottles(dynamicConfig, scheduler)
  const logger = loggers.get('kafka.server.ReplicaManager')
  const pausing = withFullDiskPause(withMoveThrottles(throttles, dynamicConfig, scheduler), dynamicConfig, logs, logger)
  const peerProbes = new PeerProbes(settings.layout.interBrokerListener, { ...deps, loader })
  const replicas: ReplicaManagerShell = new ReplicaManagerShell(replicaManagerOptions(settings), {
    logs,
    transport: deps.transport.replication(() => incarnation.brokerEpoch),
    controller: channel,
    scheduler,
    random,
    logger,
    brokerEpoch: () => incarnation.brokerEpoch,
    mayBeFencedEarly: () => membership.mayBeFencedEarly,
    onHandoverReady: () => membership.handoverReady(),
    // The dynamic configuration is updated before the replica manager receives the same image.
    logConfigOf: (topic) => dynamicConfig.topicConfig(topic),
    throttles: pausing,
    roundTripMs: (follower) => peerProbes.roundTripMs(follower),
    lineageRules: lineageRules({ logger, scheduler }),
    keeper: new TrashedReplicas(brandedNodeId(settings.config.nodeId), logs),
    storeOf: (partition) => tiering.storeOf(partition),
    tombstoneHold: (partition) => backup.backedUpOffset(partition),
    onDeferredReplica: () => servingChanges.notify(),
    readReplica: (replica, request) => requestReplicaBatches(coordinators.channels.channel('repair'), replica, request),
  })
  const fetchSessions = createFetchSessions(settings, deps)
  const isCurrentBroker = (): boolean => membership.isCurrentBroker
  const coordinators: CoordinatorSide = createCoordinatorSide(
    settings,
    metadata,
    { logs, replicas, dynamicConfig, isCurrentBroker, servingChanges },
    deps,
  )
  watchDirectories(logs, membership, deps)
  const placement = createPlacement(metadata, { channels: coordinators.channels, dynamicConfig, isCurrentBroker }, deps)
  const { features, tiering, backup } = createFeatures(
    settings,
    metadata,
    { ...opened, ...coordinators, replicas },
    deps,
  )
  const stop = async (): Promise<void> => {
    for (const part of [...features.toReversed(), placement, coordinators, replicationCheck]) part?.stop?.()
    await replicas.stop()
  }
  const parts = { logs, membership, replicas, replicationCheck, throttles, placement, peerProbes, features, tiering }
  return { ...coordinators, ...parts, backup, fetchSessions, pausedReplicas: pausing.pausedCount, stop }
}

function membershipDependencies(
  { loader, channel, quorum, voterLease }: MetadataSide,
  logs: LogManager,
  deps: BrokerSideDependencies,
): Omit<ConstructorParameters<typeof BrokerMembership>[1], 'peers' | 'readyHandovers' | 'handoverBacklog' | 'joined'> {
  const logger = deps.loggers.get('kafka.server.BrokerLifecycleManager')
  const voterIds = () => quorum.state.voterIds
  return { ...deps, logger, logs, loader, channel, known: () => quorum.known, voterLease, voterIds }
}

function createFetchSessions({ config }: NodeSettings, { random, process }: BrokerSideDependencies): FetchSessionCache {
  const partitionsMax = (process.lastingHeapBytesMax * HEAP_SHARES.fetchSessions) / SESSION_PARTITION_BYTES
  const sessionsMax = config.maxIncrementalFetchSessionCacheSlots
  return new FetchSessionCache({ sessionsMax, partitionsMax, evictionMs: FETCH_SESSION_EVICTION_MS }, { random })
}

function watchDirectories(logs: LogManager, membership: BrokerMembership, deps: BrokerSideDependencies): void {
  logs.onDirectoryFailed(({ path }, cause) => {
    deps.logger.fatal({ directory: path, err: cause }, `Log directory ${path} failed and is offline`)
    if (logs.directories.every(({ state }) => state === 'offline')) deps.fail(cause)
    else membership.directoryChanged()
  })
  logs.space.onChanged(() => membership.directoryChanged())
}

/** `replica.fetch.backoff.ms` may be 0. */
function replicaBackoff(configuredMs: number): { readonly delayMsMin: number; readonly delayMsMax: number } {
  const delayMsMax = Math.max(1, configuredMs)
  return { delayMsMin: Math.min(REPLICA_BACKOFF_MS_MIN, delayMsMax), delayMsMax }
}

function replicaManagerOptions({
  config,
  layout,
  clusterId,
}: NodeSettings): ConstructorParameters<typeof ReplicaManagerShell>[0] {
  return {
    nodeId: brandedNodeId(config.nodeId),
    clusterId,
    interBrokerListener: layout.interBrokerListener,
    rack: config.brokerRack,
    replicaLagTimeMsMax: config.replicaLagTimeMaxMs,
    stragglerMs: config.kavkaBrokerDemotionEnable
      ? scaledStallMs(SUSPECT_STALL_MS, config.brokerSessionTimeoutMs)
      : Infinity,
    fetchBytesMax: config.fetchMaxBytes,
    // A batch is never split across frames. Kafka allows the value 0, which here means one batch per frame.
    replicaFrameBytesMax: Math.max(1, Math.min(config.replicaFetchMaxBytes, REPLICA_FRAME_BYTES_MAX)),
    replicaBacklogFrameBytesMax: Math.max(
      1,
      Math.min(2 * config.replicaFetchMaxBytes, REPLICA_BACKLOG_FRAME_BYTES_MAX),
    ),
    replicaFramesInFlightMax: REPLICA_FRAMES_IN_FLIGHT_MAX,
    replicaBackoff: replicaBackoff(config.replicaFetchBackoffMs),
    replicaSelector: config.replicaSelectorClass === RACK_AWARE_SELECTOR ? 'rack-aware' : 'leader',
    controllerRequestTimeoutMs: config.requestTimeoutMs,
    parkedMax: PARKED_MAX,
  }
}
