/**
 * Decides which replicas must wait before they get their role, and resumes them later. A replica waits for a kept log,
 * for disk space, or for its turn to create or rewind its log.
 */
import type { Scheduler } from '@kavka/kernel'
import type { MetadataImage, PartitionRegistration, TopicImage } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { LogKeeper } from '../feature-ports.ts'
import type { LogStore } from '../log-store.ts'
import type { Partition } from '../partition/partition.ts'
import type { PartitionDependencies } from '../partition/partition-dependencies.ts'
import { assignedDirectory } from '../partition/replica-health.ts'
import type { PartitionKey } from '../ports.ts'
import { SlicedQueue } from '../sliced-queue.ts'
import type { HostedPartitions } from './hosted-partitions.ts'
import type { LogRemovals } from './log-removals.ts'

/**
 * Creating a log takes 0.5 ms, or several ms on a busy disk. A queued replica returns the same retriable error as one
 * that is not yet in the broker's metadata.
 */
const CREATIONS_PER_SLICE_MAX = 8
/** A rewind waits for dozens of syncs, and the reversal of a link rewinds all its partitions. */
const REWINDS_PER_SLICE_MAX = 1

export interface DeferredReplicasDependencies {
  readonly logs: LogStore
  readonly keeper?: LogKeeper
  readonly scheduler: Scheduler
  readonly hosted: HostedPartitions
  /** The dependencies passed to each replica. */
  readonly partition: PartitionDependencies<Partition>
  readonly onDeferredReplica?: () => void
}

export interface ReplicaHost {
  readonly nodeId: NodeId
  readonly removals: LogRemovals
  /** The most recently published image. */
  readonly image: () => MetadataImage
  /** Hosts the assigned replicas of a topic that are not hosted yet. */
  readonly hostTopic: (topic: TopicImage) => void
  /** Opens the log of a replica. */
  readonly open: (topic: TopicImage, registration: PartitionRegistration) => Partition
  /** Gives a replica its role. */
  readonly apply: (partition: Partition, registration: PartitionRegistration) => void
}

export class DeferredReplicas {
  readonly #host: ReplicaHost
  readonly #dependencies: DeferredReplicasDependencies
  readonly #creations: SlicedQueue<string, PartitionKey>
  readonly #rewinds: SlicedQueue<string, PartitionKey>
  /** The topics with replicas whose logs are created when a log directory has space again. */
  readonly #awaitingSpace = new Set<Uuid>()
  #isStopped = false

  constructor(host: ReplicaHost, dependencies: DeferredReplicasDependencies) {
    this.#host = host
    this.#dependencies = dependencies
    this.#creations = new SlicedQueue(CREATIONS_PER_SLICE_MAX, (key) => this.#createLate(key), dependencies)
    this.#rewinds = new SlicedQueue(REWINDS_PER_SLICE_MAX, (key) => this.#rewindLate(key), dependencies)
  }

  /** Only the creation of new logs is rate-limited. Logs that were loaded at startup are used immediately. */
  defersOpening(topic: TopicImage, registration: PartitionRegistration): boolean {
    const { partition } = registration
    if (this.#awaitsKeptLog(topic, partition)) return true
    if (this.#dependencies.logs.get({ topic: topic.name, partition }) !== null) return false
    // Measuring the free space is a system call, so a queued replica measures when its turn comes.
    return !admit(this.#creations, { topicId: topic.id, partition }) || this.#awaitsSpace(topic, registration)
  }

  defersRewind(partition: Partition, { leaderEpoch, replicas }: PartitionRegistration): boolean {
    if (!partition.hasLog || leaderEpoch <= partition.leaderEpoch) return false
    if (!this.#dependencies.partition.lineageRules.mustRewind(partition, replicas.length)) return false
    return !admit(this.#rewinds, { topicId: partition.topicId, partition: partition.partition })
  }

  spaceChanged(): void {
    const { byId } = this.#host.image().topics
    const waiting = [...this.#awaitingSpace]
    this.#awaitingSpace.clear()
    if (waiting.length > 0) this.#hostLate(waiting.flatMap((id) => byId.get(id) ?? []))
  }

  stop(): void {
    this.#isStopped = true
    this.#creations.stop()
    this.#rewinds.stop()
  }

  #awaitsSpace({ id, name }: TopicImage, registration: PartitionRegistration): boolean {
    const assigned = assignedDirectory(registration, this.#host.nodeId)
    if (this.#dependencies.logs.space?.hasRoomFor(name, assigned) !== false) return false
    this.#awaitingSpace.add(id)
    return true
  }

  #awaitsKeptLog(topic: TopicImage, partition: number): boolean {
    const { image, removals } = this.#host
    const mustWait = this.#dependencies.keeper?.mustWait(image(), topic, partition, {
      image: () => (this.#isStopped ? null : image()),
      makeWay: (one, index) => removals.markPredecessorStray({ topic: one.name, partition: index }, one, image()),
      host: (topics) => this.#hostLate(topics),
    })
    return mustWait === true
  }

  #hostLate(topics: Iterable<TopicImage>): void {
    for (const topic of topics) this.#host.hostTopic(topic)
    this.#dependencies.onDeferredReplica?.()
  }

  /** Uses the latest metadata, because the topic may have been deleted or the replica reassigned. */
  #createLate(key: PartitionKey): void {
    const topic = this.#host.image().topics.byId.get(key.topicId)
    const registration = topic?.partitions[key.partition]
    if (topic === undefined || registration?.replicas.includes(this.#host.nodeId) !== true) return
    if (this.#dependencies.hosted.findById(key) !== null || this.#awaitsKeptLog(topic, key.partition)) return
    if (this.#awaitsSpace(topic, registration)) return
    this.#host.apply(this.#host.open(topic, registration), registration)
    this.#dependencies.onDeferredReplica?.()
  }

  #rewindLate(key: PartitionKey): void {
    const partition = this.#dependencies.hosted.findById(key)
    if (partition === null) return
    this.#host.apply(partition, this.#host.image().topics.byId.get(key.topicId)!.partitions[key.partition]!)
    this.#dependencies.onDeferredReplica?.()
  }
}

function admit(queue: SlicedQueue<string, PartitionKey>, key: PartitionKey): boolean {
  return queue.admit(`${key.topicId}:${key.partition}`, key)
}
