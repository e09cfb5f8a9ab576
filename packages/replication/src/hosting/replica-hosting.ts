/**
 * Applies the metadata's replica assignment to this broker. It opens and deletes replicas, sets their roles, and
 * notifies fetchers, streams and listeners.
 */
import { forEachInSlices } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { changedLineages, directoryOf, formerTopicIds, lineageOf, moveKey } from '@kavka/controller'
import type { MetadataChanges, MetadataImage, PartitionRegistration, TopicImage } from '@kavka/controller'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { LogConfig } from '@kavka/storage'
import type { BrokerDirectory } from './broker-directory.ts'
import type { DirectoryAssignments } from '../controller-requests/directory-assignments.ts'
import type { LogReports } from '../controller-requests/log-reports.ts'
import type { FollowerFetchers } from '../streams/follower-fetchers.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { LeaderStreams } from '../streams/leader-streams.ts'
import type { LeadershipListeners } from './leadership-listeners.ts'
import { Partition } from '../partition/partition.ts'
import { DeferredReplicas } from './deferred-replicas.ts'
import type { DeferredReplicasDependencies } from './deferred-replicas.ts'
import { LogRemovals } from './log-removals.ts'
import { missingDirectories } from './missing-directories.ts'
import type { ReassignmentChecks } from './reassignment-checks.ts'
import { retryRecovery } from './recovery-retries.ts'
import { isReassigned, isRebuildRequested } from './replica-departures.ts'
import type { ReplicaChange } from './replica-departures.ts'
import { TopicDeletions } from './topic-deletions.ts'
import type { DeletedTopic } from './topic-deletions.ts'
import { assignedDirectory, isCatchingUp } from '../partition/replica-health.ts'

export interface ReplicaHostingOptions {
  readonly nodeId: NodeId
  /** `replica.lag.time.max.ms` */
  readonly replicaLagTimeMsMax: number
}

export interface ReplicaHostingDependencies extends DeferredReplicasDependencies {
  readonly logger: Logger
  readonly logConfigOf: (topic: string, image: MetadataImage) => LogConfig
  readonly brokers: BrokerDirectory
  readonly fetchers: FollowerFetchers
  readonly streams: LeaderStreams
  readonly listeners: LeadershipListeners
  readonly assignments: DirectoryAssignments
  readonly reports: LogReports
  readonly checks: ReassignmentChecks
}

export class ReplicaHosting {
  readonly #options: ReplicaHostingOptions
  readonly #dependencies: ReplicaHostingDependencies
  readonly #hosted: HostedPartitions
  readonly #fetchers: FollowerFetchers
  readonly #streams: LeaderStreams
  readonly #listeners: LeadershipListeners
  readonly #assignments: DirectoryAssignments
  readonly #deferred: DeferredReplicas
  readonly #deletions: TopicDeletions
  readonly #removals: LogRemovals
  /** The replicas of failed disks whose new logs are not created yet, by `moveKey`. */
  readonly #rebuilds = new Set<string>()
  #isStopped = false
  /** The most recently published image. */
  #image: MetadataImage | null = null

  constructor(options: ReplicaHostingOptions, dependencies: ReplicaHostingDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#hosted = dependencies.hosted
    this.#fetchers = dependencies.fetchers
    this.#streams = dependencies.streams
    this.#listeners = dependencies.listeners
    this.#assignments = dependencies.assignments
    this.#removals = new LogRemovals(dependencies)
    this.#deferred = new DeferredReplicas(
      {
        nodeId: options.nodeId,
        removals: this.#removals,
        image: () => this.#image!,
        hostTopic: (topic) => this.#applyTopic(topic, topic, this.#image!),
        open: (topic, registration) => this.#host(topic, registration, this.#image!),
        apply: (partition, registration) => this.#applyPartition(partition, registration),
      },
      dependencies,
    )
    this.#deletions = new TopicDeletions((topics) => this.#removals.removeTopics(topics, this.#image!), dependencies)
    dependencies.logs.moves?.onMoved((topicPartition) => this.#moved(topicPartition))
    dependencies.logs.space?.onChanged(() => this.#spaceChanged())
  }

  publish(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    if (this.#image === null) {
      this.#warnOfMissingDirectories(image)
      this.#dependencies.keeper?.sweep(image)
    }
    this.#image = image
    this.#dependencies.brokers.update(image)
    const isUnconfirmed = changes.isFromSnapshot === true
    this.#deletions.add(
      Array.from(changes.topicsDeleted.values(), (topic) => ({ ...this.#dropTopic(topic), isUnconfirmed })),
    )
    const reconfigured = new Set<string>()
    for (const { topicId, name, changesRetention } of changedLineages(image, previous)) {
      for (const partition of this.#hosted.ofTopic(topicId)) this.#updateLineage(partition)
      if (changesRetention) reconfigured.add(name)
    }
    this.#reconfigure(image, changes, reconfigured)
    for (const topicId of changes.topicsCreatedOrChanged) {
      const topic = image.topics.byId.get(topicId)
      if (topic !== undefined) this.#applyTopic(topic, previous.topics.byId.get(topicId), image)
    }
    this.#applyBrokers(image, changes, previous)
    const epochIn = ({ brokers }: MetadataImage): number | undefined => brokers.get(this.#options.nodeId)?.epoch
    if (image.epoch !== previous.epoch || epochIn(image) !== epochIn(previous)) this.#dependencies.reports.resendAll()
  }

  stop(): void {
    this.#isStopped = true
    this.#deferred.stop()
    this.#deletions.stop()
  }

  isRemovingLogsOf(topicId: Uuid): boolean {
    return this.#deletions.has(topicId) || this.#dependencies.keeper?.isRestoring(topicId) === true
  }

  /** Marks logs that do not belong to an assigned replica as stray. */
  markStrayLogs(): void {
    this.#removals.markUnassignedStray((log) => this.#hosted.find(log.topicPartition)?.topicId === log.topicId)
  }

  /** Takes a partition offline after its log has failed. */
  failed(partition: Partition, cause: Error): void {
    if (partition.role === 'offline') return
    this.#dependencies.logger.error(
      { event: 'replica-offline', partition: partition.name, cause },
      `The replica of partition ${partition.name} is offline because its log failed: ${cause.message}`,
    )
    this.#fetchers.unfollow(partition)
    const change = partition.takeOffline(ErrorCode.KAFKA_STORAGE_ERROR)
    this.#streams.partitionChanged(partition)
    this.#listeners.tell(partition, change)
    this.#dependencies.reports.review(partition)
  }

  /**
   * Re-evaluates the ISR and directory assignment of all partitions after time has passed or broker states have
   * changed.
   */
  reviewAll(): void {
    void forEachInSlices(this.#dependencies.scheduler, this.#hosted.all(), (partition) => {
      if (this.#isStopped) return
      partition.reviewIsr()
      this.#reviewDirectory(partition)
    })
  }

  /** The broker cannot distinguish a replaced disk from an unmounted one, so it warns the operator. */
  #warnOfMissingDirectories(image: MetadataImage): void {
    for (const [directoryId, { replicas }] of missingDirectories(image, this.#options.nodeId)) {
      const what = `${replicas} replicas of this broker are assigned to a missing log directory`
      this.#dependencies.logger.warn(
        { directoryId, replicas },
        `${what}: they will be re-replicated; partitions without another replica stay offline until the directory is restored`,
      )
    }
  }

  #moved(topicPartition: TopicPartition): void {
    const partition = this.#hosted.find(topicPartition)
    if (partition === null) return
    partition.integrity.movedTo(this.#dependencies.logs.directoryIdOf(topicPartition)!)
    this.#reviewDirectory(partition)
    this.#reportSpace(partition)
  }

  #spaceChanged(): void {
    if (this.#image === null || this.#isStopped) return
    void forEachInSlices(this.#dependencies.scheduler, this.#hosted.all(), (partition) => this.#reportSpace(partition))
    this.#deferred.spaceChanged()
  }

  #reportSpace(partition: Partition): void {
    const { current } = partition
    if (this.#isStopped) return
    if (current.kind === 'follower' && current.state !== null) this.#fetchers.follow(partition, current.state.leaderId)
    else partition.reviewIsr()
  }

  #reviewDirectory(partition: Partition): void {
    this.#dependencies.logs.moves?.confirm(
      partition.topicPartition,
      directoryOf(partition.registration, this.#options.nodeId),
    )
    this.#assignments.review(partition)
    this.#dependencies.reports.review(partition)
  }

  #applyTopic(topic: TopicImage, before: TopicImage | undefined, image: MetadataImage): void {
    for (const id of [...formerTopicIds(image, topic.id), topic.id])
      this.#deletions.makeWayFor({ id, name: topic.name })
    for (const registration of topic.partitions) {
      const isUnchanged = before?.partitions[registration.partition] === registration
      const isAssigned = registration.replicas.includes(this.#options.nodeId)
      if (isUnchanged && !isAssigned) continue
      const known = this.#hosted.findById({ topicId: topic.id, partition: registration.partition })
      if (isUnchanged && known !== null) continue
      if (isAssigned) {
        const kept = known !== null && this.#dropForRebuild(known, registration) ? null : known
        if (kept !== null && this.#deferred.defersRewind(kept, registration)) this.#standBy(kept)
        else if (kept !== null || !this.#deferred.defersOpening(topic, registration))
          this.#applyPartition(kept ?? this.#host(topic, registration, image), registration)
      } else if (known !== null) {
        this.#drop(known)
        if (isReassigned(this.#changeOf(known, registration)))
          this.#removals.delete(known.topicPartition, known.topicId, 'reassignment')
        else if (known.hasLog) this.#dependencies.logs.markStray(known.topicPartition)
      }
    }
  }

  #changeOf({ topicId, registration: before }: Partition, after: PartitionRegistration): ReplicaChange {
    return { image: this.#image!, localId: this.#options.nodeId, topicId, before, after }
  }

  /** Returns true if the replica was on a failed disk and starts again with a new log. */
  #dropForRebuild(partition: Partition, registration: PartitionRegistration): boolean {
    const { logs, logger } = this.#dependencies
    if (partition.role !== 'offline' || !isRebuildRequested(this.#changeOf(partition, registration))) return false
    if (logs.forgetOffline?.(partition.topicPartition) !== true) return false
    logger.info(
      { event: 'replica-rebuild-started', partition: partition.name },
      `Rebuilding the replica of partition ${partition.name} in another log directory because its disk has failed`,
    )
    this.#drop(partition)
    this.#rebuilds.add(moveKey(partition.topicId, partition.partition))
    return true
  }

  /** A replica that waits for its rewind keeps its old registration, and neither leads, follows nor serves reads. */
  #standBy(partition: Partition): void {
    this.#fetchers.unfollow(partition)
    const change = partition.standBy()
    this.#streams.partitionChanged(partition)
    this.#listeners.tell(partition, change)
  }

  #applyPartition(partition: Partition, registration: PartitionRegistration): void {
    if (partition.lineage.access === 'loading') this.#updateLineage(partition)
    if (partition.hasLog && registration.leaderEpoch > partition.leaderEpoch)
      this.#prepareEpoch(partition, registration)
    const stateBefore = partition.current.kind === 'offline' ? null : partition.current.state
    const change = partition.follow(registration)
    const { current } = partition
    if (current.kind === 'follower' && current.state !== null) {
      if (current.state !== stateBefore) this.#fetchers.follow(partition, current.state.leaderId)
      else this.#fetchers.reviewThrottle(partition)
    } else {
      this.#fetchers.unfollow(partition)
    }
    this.#streams.partitionChanged(partition)
    this.#listeners.tell(partition, change)
    this.#reviewDirectory(partition)
    this.#dependencies.checks.review(partition)
  }

  #host(topic: TopicImage, registration: PartitionRegistration, image: MetadataImage): Partition {
    const topicPartition = { topic: topic.name, partition: registration.partition }
    const { nodeId: localId, replicaLagTimeMsMax: lagMsMax } = this.#options
    const isRebuilding = this.#rebuilds.delete(moveKey(topic.id, registration.partition))
    const partition = new Partition(
      { topicPartition, topicId: topic.id, localId, lagMsMax, isRebuilding },
      registration,
      this.#dependencies.partition,
    )
    this.#hosted.add(partition)
    const { logs, logConfigOf, logger } = this.#dependencies
    this.#removals.markPredecessorStray(topicPartition, topic, image)
    const assigned = assignedDirectory(registration, localId)
    const config = logConfigOf(topic.name, image)
    const isNew = logs.get(topicPartition) === null
    const opened = logs.getOrCreate(topicPartition, topic.id, config, assigned, isCatchingUp(registration, localId))
    this.#updateLineage(partition)
    if (opened.ok) {
      // Unclean recovery counts on this replica to have all committed records.
      const isLost = opened.value.logEndOffset === 0 && (isNew || opened.value.corruption !== null)
      if (isLost && registration.lastKnownElr.includes(localId)) opened.value.isReplacement = true
      partition.openLog(
        opened.value,
        logs.checkpointedHighWatermark(topicPartition),
        logs.directoryIdOf(topicPartition),
      )
      this.#prepareEpoch(partition, registration)
      if (opened.value.awaitsRecovery === true) this.#retryRecovery(partition)
    } else {
      const { errorCode, message, movedTo } = opened.error
      if (movedTo !== undefined) partition.integrity.movedTo(movedTo)
      logger.error(
        { event: 'replica-offline', partition: partition.name, error: errorName(errorCode), errorCode },
        `The replica of partition ${partition.name} is offline (${errorName(errorCode)}): ${message}`,
      )
      partition.takeOffline(errorCode)
    }
    return partition
  }

  #retryRecovery(waiting: Partition): void {
    retryRecovery(waiting, {
      ...this.#dependencies,
      isHosted: (partition) => !this.#isStopped && this.#hosted.find(partition.topicPartition) === partition,
      hostAgain: (partition) => {
        const topic = this.#image!.topics.byId.get(partition.topicId)!
        this.#drop(partition)
        this.#applyTopic(topic, topic, this.#image!)
      },
    })
  }

  #updateLineage(partition: Partition): void {
    const { lineage: before, isInIsr, hasLog } = partition
    partition.lineage = lineageOf(this.#image!, partition.topicId, partition.partition)
    if (hasLog) this.#dependencies.partition.lineageRules.prepareLog(partition, { kind: 'changed', before, isInIsr })
  }

  #prepareEpoch(partition: Partition, { replicas }: PartitionRegistration): void {
    this.#dependencies.partition.lineageRules.prepareLog(partition, {
      kind: 'new-epoch',
      replicaCount: replicas.length,
    })
  }

  #dropTopic({ id, name }: TopicImage): DeletedTopic {
    const partitions = this.#hosted.ofTopic(id)
    for (const partition of partitions) this.#drop(partition)
    return { id, name, partitions: partitions.map(({ topicPartition }) => topicPartition) }
  }

  /** Removes a replica from this broker. Its log stays in place. */
  #drop(partition: Partition): void {
    this.#fetchers.unfollow(partition)
    this.#assignments.forget(partition)
    this.#dependencies.reports.forget(partition)
    this.#dependencies.checks.forget(partition)
    this.#hosted.remove(partition)
    const change = partition.takeOffline(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    this.#streams.partitionChanged(partition)
    this.#listeners.tell(partition, change)
  }

  #reconfigure(image: MetadataImage, changes: MetadataChanges, topics: Set<string>): void {
    let allTopics = false
    for (const key of changes.configsChanged) {
      if (key.startsWith('2:')) topics.add(key.slice(2))
      if (key.startsWith('4:')) allTopics = true
    }
    if (!allTopics && topics.size === 0) return
    for (const partition of this.#hosted.all()) {
      const { topic } = partition.topicPartition
      // A replica that is offline due to corruption keeps its log and can lead again later.
      if (!partition.hasLog || !(allTopics || topics.has(topic))) continue
      partition.log.reconfigure(this.#dependencies.logConfigOf(topic, image))
      if (allTopics) continue
      partition.reviewIsr()
      this.#reviewDirectory(partition)
    }
    if (allTopics) this.reviewAll()
  }

  #applyBrokers(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    if (changes.brokersChanged.size === 0 && image.degraded === previous.degraded) return
    for (const id of changes.brokersChanged) {
      this.#streams.brokerChanged(id)
      if (id === this.#options.nodeId) this.#ownRegistrationChanged(image, previous)
      else this.#leaderRegistrationChanged(id, image, previous)
    }
    // Newly eligible brokers can join the ISR, and dead brokers stop holding back the low watermark.
    this.reviewAll()
  }

  #leaderRegistrationChanged(id: NodeId, image: MetadataImage, previous: MetadataImage): void {
    const now = image.brokers.get(id)
    const before = previous.brokers.get(id)
    const isSameProcess = now?.incarnationId === before?.incarnationId && now?.epoch === before?.epoch
    this.#fetchers.leaderChanged(id, isSameProcess ? 'retry' : 'reconnect')
  }

  #ownRegistrationChanged(image: MetadataImage, previous: MetadataImage): void {
    const before = previous.brokers.get(this.#options.nodeId)?.epoch
    if (before !== undefined && before !== image.brokers.get(this.#options.nodeId)?.epoch) this.#fetchers.reconnectAll()
  }
}
