/**
 * The replica manager applies metadata, serves clients and coordinators, and replicates between brokers. This file
 * wires together the rules in `core/` and the request paths in `requests/`.
 */
import { every } from '@kavka/kernel'
import type { Logger, Random, Scheduler, TimerHandle } from '@kavka/kernel'
import { minIsrCap } from '@kavka/controller'
import type { ControllerChannel, MetadataChanges, MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { LogConfig, ReplicaBatches } from '@kavka/storage'
import type {
  AppendRequest,
  AppendResult,
  CurrentLeader,
  FetchParameters,
  FetchPartitionResult,
  LeaderEpochAnswer,
  LeaderEpochQuery,
  LeadershipListener,
  OffsetAnswer,
  OffsetQuery,
  PartitionView,
  PartitionWatch,
  ReplicaManager,
} from './api.ts'
import { BrokerDirectory } from './hosting/broker-directory.ts'
import { preferredReplica } from './core/preferred-replica.ts'
import type { ReadableReplica } from './core/preferred-replica.ts'
import { DeleteRecordsPath } from './requests/delete-records-path.ts'
import type { DeleteRecordsEntry, DeleteRecordsResult } from './requests/delete-records-path.ts'
import { DirectoryAssignments } from './controller-requests/directory-assignments.ts'
import { LogReports } from './controller-requests/log-reports.ts'
import { FetchPath } from './requests/fetch-path.ts'
import { FollowerFetchers } from './streams/follower-fetchers.ts'
import { HostedPartitions } from './hosting/hosted-partitions.ts'
import { IsrUpdates } from './controller-requests/isr-updates.ts'
import { LeaderStreams } from './streams/leader-streams.ts'
import { LeadershipListeners } from './hosting/leadership-listeners.ts'
import { LeaderHandovers } from './leader-handovers.ts'
import type { LogStore } from './log-store.ts'
import { readMetrics } from './metrics-view.ts'
import type { ReplicationMetricsView } from './metrics-view.ts'
import { listOffset, offsetForLeaderEpoch } from './requests/offset-queries.ts'
import type { Partition } from './partition/partition.ts'
import type { PartitionDependencies } from './partition/partition-dependencies.ts'
import { NO_LINEAGE_RULES } from './feature-ports.ts'
import type { LineageRules, LogKeeper } from './feature-ports.ts'
import type { RecordStore } from './record-store.ts'
import type { PartitionDirectory } from './requests/partition-lookup.ts'
import type { ReadReplica, ReplicaBatchesRequest, ReplicationTransport } from './ports.ts'
import { NOT_THROTTLED } from './streams/replication-throttle.ts'
import type { ReplicationThrottles } from './streams/replication-throttle.ts'
import { ProducePath } from './requests/produce-path.ts'
import { readReplicaBatches } from './requests/replica-batches.ts'
import { ReassignmentChecks } from './hosting/reassignment-checks.ts'
import type { VerifyReplica } from './hosting/reassignment-checks.ts'
import { ReplicaHosting } from './hosting/replica-hosting.ts'
import { createReplicationCounters } from './replication-counters.ts'
import { DelaySampler } from './delay-sampler.ts'

export interface ReplicaManagerOptions {
  readonly nodeId: NodeId
  readonly clusterId: string
  /** `inter.broker.listener.name`: the listener that followers try first. */
  readonly interBrokerListener: string
  /** `broker.rack`. */
  readonly rack: string | null
  /** `replica.lag.time.max.ms` (30,000). */
  readonly replicaLagTimeMsMax: number
  /** A follower that alone is this late leaves each ISR that can spare it. Never by default. */
  readonly stragglerMs?: number
  /** `fetch.max.bytes` (55 MiB): the maximum size of a fetch response. */
  readonly fetchBytesMax: number
  /** `replica.fetch.max.bytes` (1 MiB): the target size of a frame to a follower. */
  readonly replicaFrameBytesMax: number
  /** The same for a stream that carries only a backlog. */
  readonly replicaBacklogFrameBytesMax: number
  /** The credits, in data frames, that a follower grants to a new stream (2 to 4). */
  readonly replicaFramesInFlightMax: number
  /** The backoff after a stream fails or is rejected: 20 ms to 1 s, capped by `replica.fetch.backoff.ms`. */
  readonly replicaBackoff: { readonly delayMsMin: number; readonly delayMsMax: number }
  /** `replica.selector.class`: `rack-aware` sends consumers to a follower in their rack (KIP-392). */
  readonly replicaSelector: 'leader' | 'rack-aware'
  /** The timeout of an AlterPartition request. */
  readonly controllerRequestTimeoutMs: number
  /** The maximum number of requests in each purgatory. */
  readonly parkedMax: number
}

export interface ReplicaManagerDependencies {
  readonly logs: LogStore
  readonly transport: ReplicationTransport
  readonly controller: ControllerChannel
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** This broker's current epoch. It changes when the broker re-registers. */
  readonly brokerEpoch: () => number
  /** While this is true, `acks=1` waits for the ISR. False by default. */
  readonly mayBeFencedEarly?: () => boolean
  /** Called when `handovers.ready` has news for the controller. */
  readonly onHandoverReady?: () => void
  /** The network's round trip to a follower that seems late. 0 by default. */
  readonly roundTripMs?: (follower: NodeId) => number
  /** Returns the effective settings of a topic in that metadata image. */
  readonly logConfigOf: (topic: string, image: MetadataImage) => LogConfig
  /** Throttles for replicas that are catching up. Unthrottled by default. */
  readonly throttles?: ReplicationThrottles
  /** Called for a replica whose creation was deferred, and which therefore appears after `publish` has returned. */
  readonly onDeferredReplica?: () => void
  /** Calls `readBatches` on another broker. By default, no broker responds. */
  readonly readReplica?: ReadReplica
  readonly lineageRules?: LineageRules
  /** By default, the logs of deleted topics are deleted. */
  readonly keeper?: LogKeeper
  /** Returns null for a replica that has only its local log, which is the default. */
  readonly storeOf?: (partition: PartitionView) => RecordStore | null
  /** Compaction keeps the tombstones and markers from this offset on. Infinity by default. */
  readonly tombstoneHold?: (partition: PartitionView) => number
}

export class ReplicaManagerShell implements ReplicaManager {
  readonly delays: DelaySampler
  readonly handovers: LeaderHandovers
  readonly #options: ReplicaManagerOptions
  readonly #brokers: BrokerDirectory
  readonly #hosted = new HostedPartitions()
  readonly #listeners = new LeadershipListeners()
  readonly #counters = createReplicationCounters()
  readonly #produce: ProducePath
  readonly #fetch: FetchPath
  readonly #deletions: DeleteRecordsPath
  readonly #isrUpdates: IsrUpdates
  readonly #assignments: DirectoryAssignments
  readonly #reports: LogReports
  readonly #checks: ReassignmentChecks
  readonly #streams: LeaderStreams
  readonly #fetchers: FollowerFetchers
  readonly #hosting: ReplicaHosting
  readonly #isrReview: TimerHandle
  readonly #directory: PartitionDirectory
  readonly #lineageRules: LineageRules
  #stopped = false

  constructor(options: ReplicaManagerOptions, dependencies: ReplicaManagerDependencies) {
    this.#options = options
    const { scheduler, transport, lineageRules = NO_LINEAGE_RULES } = dependencies
    this.#lineageRules = lineageRules
    this.handovers = new LeaderHandovers(dependencies)
    this.#brokers = new BrokerDirectory({ listener: options.interBrokerListener })
    const directory: PartitionDirectory = {
      find: (topicPartition) => this.#hosted.find(topicPartition),
      leaderOf: (topicPartition) => this.#leaderOf(topicPartition),
    }
    this.#directory = directory
    const { parkedMax, fetchBytesMax: bytesMax } = options
    this.#produce = new ProducePath({
      ...dependencies,
      directory,
      duplicateError: (...duplicate) => lineageRules.duplicateError(this.#brokers.image, ...duplicate),
    })
    this.#deletions = new DeleteRecordsPath({ parkedMax }, { directory, scheduler })
    this.#fetch = new FetchPath(
      { bytesMax, parkedMax },
      {
        directory,
        scheduler,
        lineageRules,
        isAvoided: () => this.#brokers.isAvoided(options.nodeId),
        preferredReadReplica: (partition, rack, at) => this.#preferredReplica(partition, rack, at),
      },
    )
    const asked = { localId: options.nodeId, requestTimeoutMs: options.controllerRequestTimeoutMs }
    this.#isrUpdates = new IsrUpdates(asked, { ...dependencies, counters: this.#counters })
    this.#assignments = new DirectoryAssignments(asked, dependencies)
    this.#reports = new LogReports(asked, dependencies)
    this.#checks = new ReassignmentChecks(options.nodeId, {
      ...dependencies,
      verified: (partition) => this.#assignments.review(partition),
    })
    this.#streams = this.#createStreams(dependencies)
    this.#fetchers = this.#createFetchers(dependencies)
    const measured = { brokers: this.#brokers, streams: this.#streams, fetchers: this.#fetchers }
    this.delays = new DelaySampler(options, { ...dependencies, ...measured })
    this.#hosting = new ReplicaHosting(options, {
      ...dependencies,
      partition: this.#partitionDependencies(dependencies),
      brokers: this.#brokers,
      hosted: this.#hosted,
      fetchers: this.#fetchers,
      streams: this.#streams,
      listeners: this.#listeners,
      assignments: this.#assignments,
      reports: this.#reports,
      checks: this.#checks,
    })
    transport.onFollower((hello, stream) => this.#streams.accept(hello, stream))
    // Checks twice per `replica.lag.time.max.ms`, as Kafka does.
    this.#isrReview = every(scheduler, options.replicaLagTimeMsMax / 2, () => this.#hosting.reviewAll())
  }

  /** Computes the current metric values. */
  get metrics(): ReplicationMetricsView {
    return readMetrics({
      partitions: () => this.#hosted.all(),
      counters: this.#counters,
      produce: this.#produce,
      fetch: this.#fetch,
      deletions: this.#deletions,
      fetchers: this.#fetchers,
    })
  }

  /** Sets the function that verifies a replica before a reassignment removes others. */
  useVerifier(verify: VerifyReplica): void {
    this.#checks.verify = verify
  }

  append(request: AppendRequest): Promise<readonly AppendResult[]> {
    return this.#produce.append(request)
  }

  fetch(request: FetchParameters): Promise<readonly FetchPartitionResult[]> {
    return this.#fetch.fetch(request)
  }

  listOffset(query: OffsetQuery): OffsetAnswer | Promise<OffsetAnswer> {
    return listOffset(this.#directory, query)
  }

  offsetForLeaderEpoch(query: LeaderEpochQuery): LeaderEpochAnswer {
    return offsetForLeaderEpoch(this.#directory, this.#lineageRules, query)
  }

  deleteRecords(partitions: readonly DeleteRecordsEntry[], timeoutMs: number): Promise<readonly DeleteRecordsResult[]> {
    return this.#deletions.delete(partitions, timeoutMs)
  }

  /** Serves a leader that repairs its log. */
  readBatches(request: ReplicaBatchesRequest): Promise<ReplicaBatches> {
    const partition = this.#hosted.findById(request)
    const isReadable = partition !== null && partition.role !== 'offline' && !partition.isStandingBy
    return readReplicaBatches(isReadable ? partition.log : null, request)
  }

  /** Includes offline replicas whose log was opened. */
  *partitions(): Iterable<PartitionView> {
    for (const partition of this.#hosted.all()) if (partition.hasLog) yield partition
  }

  partition(topicPartition: TopicPartition): PartitionView | null {
    const partition = this.#hosted.find(topicPartition)
    return partition?.hasLog === true ? partition : null
  }

  onLeadership(topic: string, listener: LeadershipListener): void {
    this.#listeners.add(topic, listener)
    for (const partition of this.#hosted.all()) {
      if (partition.topicPartition.topic === topic && partition.leaderState !== null) {
        listener.elected(partition.partition, partition.leaderEpoch)
      }
    }
  }

  watch(topicPartition: TopicPartition, watch: PartitionWatch): () => void {
    const fetches = this.#hosted.find(topicPartition)?.waiters.fetches
    fetches?.add(watch)
    return () => fetches?.delete(watch)
  }

  publish(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    if (!this.#stopped) this.#hosting.publish(image, changes, previous)
  }

  /**
   * Marks unassigned logs as stray. Call it once, after the metadata has caught up at startup. Before that, an assigned
   * log can appear unassigned.
   */
  markStrayLogs(): void {
    this.#hosting.markStrayLogs()
  }

  /** True while the logs of a deleted topic wait to be deleted or given to the `LogKeeper`. */
  isRemovingLogsOf(topicId: Uuid): boolean {
    return this.#hosting.isRemovingLogsOf(topicId)
  }

  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    this.#isrReview.cancel()
    this.delays.stop()
    this.#hosting.stop()
    this.#isrUpdates.stop()
    this.#assignments.stop()
    this.#reports.stop()
    this.#checks.stop()
    this.#fetchers.stop()
    this.#streams.stop()
    for (const partition of this.#hosted.all()) {
      this.#listeners.tell(partition, partition.takeOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    }
    this.#produce.stop()
    this.#deletions.stop()
    this.#fetch.stop()
  }

  /** Creates the leader side of replication. */
  #createStreams({ scheduler, logger, throttles = NOT_THROTTLED }: ReplicaManagerDependencies): LeaderStreams {
    const { clusterId, nodeId: localId, replicaFrameBytesMax: frameBytesMax } = this.#options
    return new LeaderStreams(
      { clusterId, localId, frameBytesMax, backlogFrameBytesMax: this.#options.replicaBacklogFrameBytesMax },
      {
        scheduler,
        logger,
        counters: this.#counters,
        find: (key) => this.#hosted.findById(key),
        throttle: throttles.leader,
        brokerEpochOf: (id) => this.#brokers.brokerEpochOf(id),
      },
    )
  }

  /** Creates the follower side of replication. */
  #createFetchers({
    transport,
    scheduler,
    random,
    logger,
    brokerEpoch,
    throttles = NOT_THROTTLED,
  }: ReplicaManagerDependencies): FollowerFetchers {
    const {
      clusterId,
      nodeId: localId,
      replicaFramesInFlightMax: framesInFlightMax,
      replicaBackoff: backoff,
    } = this.#options
    return new FollowerFetchers(
      { clusterId, localId, framesInFlightMax, backoff },
      {
        transport,
        scheduler,
        random,
        logger,
        brokerEpoch,
        counters: this.#counters,
        throttle: throttles.follower,
        addressOf: (id) => this.#brokers.addressOf(id),
      },
    )
  }

  /** The broker metadata and event handlers for each replica. */
  #partitionDependencies(dependencies: ReplicaManagerDependencies): PartitionDependencies<Partition> {
    const { scheduler, logger, brokerEpoch, readReplica = () => Promise.resolve({ kind: 'unknown' }) } = dependencies
    const brokers = this.#brokers
    return {
      scheduler,
      logger,
      readReplica,
      lineageRules: this.#lineageRules,
      storeOf: dependencies.storeOf,
      tombstoneHold: dependencies.tombstoneHold,
      isEligible: (id, brokerEpoch) => brokers.isEligible(id, brokerEpoch),
      isDemoted: (id) => brokers.isDemoted(id),
      isRegistered: (id) => brokers.isRegistered(id),
      isAlive: (id) => brokers.isAlive(id),
      hasOnlineDirectory: (id, directory) => brokers.hasOnlineDirectory(id, directory),
      minIsrCap: (topicId, registration) => minIsrCap(brokers.image, topicId, registration),
      brokerEpochOf: (id) => (id === this.#options.nodeId ? brokerEpoch() : brokers.brokerEpochOf(id)),
      events: {
        appended: (partition) => this.delays.appended(partition),
        receivedBacklog: (partition) => this.delays.catchingUp.add(partition),
        proposed: (partition, proposal) => this.#isrUpdates.propose(partition, proposal),
        acknowledge: (partition) => this.#fetchers.acknowledge(partition),
        failed: (failed, cause) => this.#hosting.failed(failed, cause),
        corruptionChanged: (partition) => {
          this.#assignments.review(partition)
          this.#reports.review(partition)
        },
        emptied: (partition) => this.#assignments.review(partition),
        verified: (partition) => this.#streams.partitionChanged(partition),
        handoverChanged: (partition) => this.handovers.review(partition),
      },
    }
  }

  #leaderOf({ topic, partition }: TopicPartition): CurrentLeader | null {
    const registration = this.#brokers.image.topics.byName.get(topic)?.partitions[partition]
    if (registration === undefined) return null
    return { leaderId: registration.leader, leaderEpoch: registration.leaderEpoch }
  }

  #preferredReplica(partition: Partition, rack: string, fetchOffset: number): NodeId | null {
    if (this.#options.replicaSelector !== 'rack-aware' || rack === '') return null
    return preferredReplica(rack, { rack: this.#options.rack }, this.#readableFollowers(partition, fetchOffset))
  }

  *#readableFollowers(partition: Partition, fetchOffset: number): Iterable<ReadableReplica> {
    const state = partition.leaderState
    for (const follower of state?.followers() ?? []) {
      const hasOffset = follower.durableEnd >= fetchOffset && follower.logStart <= fetchOffset
      if (!hasOffset || !this.#brokers.isAlive(follower.id) || !partition.isr.includes(follower.id)) continue
      if (this.#brokers.isAvoided(follower.id)) continue
      const { id, durableEnd: logEndOffset, caughtUpMs } = follower
      yield { id, rack: this.#brokers.rackOf(id), logEndOffset, caughtUpMs }
    }
  }
}
