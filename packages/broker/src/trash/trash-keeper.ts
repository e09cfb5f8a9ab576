/**
 * Keeps this broker's trash in line with the metadata. It erases purged topics, selects the topics that can be evicted
 * under disk pressure, and clears away the logs that a restore did not use.
 */
import { currentTopicId, formerTopicIds, isWrittenAfterDeletion, lostTopicIds } from '@kavka/controller'
import type { MetadataChanges, MetadataImage, TopicImage } from '@kavka/controller'
import { formatDuration, SlicedJob } from '@kavka/kernel'
import type { BrokerConfig, TimerHandle } from '@kavka/kernel'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { LogManager, TrashEviction } from '@kavka/storage'
import { TrashReports } from './trash-reports.ts'
import type { TrashReportsDependencies } from './trash-reports.ts'

const CHECK_INTERVAL_MS = 1_000
/** Each log needs a rename, so a large topic is erased in several steps. */
const LOGS_PER_ERASURE_MAX = 128
/** The default retention of the trash. Metadata that lacks a topic may also lack the retention that applied to it. */
const UNKNOWN_RETENTION_MS_MIN = 86_400_000

export interface TrashKeeperDependencies extends TrashReportsDependencies {
  readonly logs: Pick<LogManager, 'trash' | 'get' | 'logs' | 'directories'>
  config(): Pick<
    BrokerConfig,
    'kavkaTopicTrashMinFreeDiskPercent' | 'kavkaTopicTrashRetentionMs' | 'transactionMaxTimeoutMs'
  >
}

export class TrashKeeper {
  readonly #nodeId: NodeId
  readonly #deps: TrashKeeperDependencies
  readonly #reports: TrashReports
  /** The topics whose purge this process has seen and whose logs may still be in the trash. */
  readonly #purged = new Set<Uuid>()
  /** The monotonic time since which the metadata has not known a topic in the trash. */
  readonly #unknownSinceMs = new Map<Uuid, number>()
  #image: MetadataImage | null = null
  /** Each step is one erasure, which syncs a directory on the event loop. */
  readonly #reviewing: SlicedJob
  #timer: TimerHandle | null = null
  #isStopped = false
  evictedBytesTotal = 0

  constructor(nodeId: NodeId, deps: TrashKeeperDependencies) {
    this.#nodeId = nodeId
    this.#deps = deps
    this.#reviewing = new SlicedJob(deps.scheduler, { priority: 'background', stepsMax: 4 })
    this.#reports = new TrashReports(nodeId, deps, (since) => {
      if (since?.trash !== this.#image!.trash) this.#review()
    })
    deps.logs.trash.evictor.onEvicted((eviction) => this.#evicted(eviction))
  }

  /** Call it after the replica manager has applied the image, so that it knows the deleted topics. */
  publish(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    const before = this.#image
    this.#image = image
    if (image.trash === before?.trash && changes.topicsDeleted.size === 0) return
    const purged = [...image.trash.values()]
      .filter(({ state, topic }) => state === 'purged' && before?.trash.get(topic.topicId)?.state !== 'purged')
      .flatMap(({ topic }) => [...formerTopicIds(image, topic.topicId), topic.topicId])
    const lost = changes.isFromSnapshot === true ? [] : lostTopicIds(image, changes, previous)
    this.#eraseCopies(new Set([...lost, ...purged]), image, previous)
    this.#review()
  }

  stop(): void {
    this.#isStopped = true
    this.#reviewing.cancel()
    this.#timer?.cancel()
  }

  /** Erases the stray and set-aside logs of purged topics. This broker need not have had a replica at the deletion. */
  #eraseCopies(topicIds: ReadonlySet<Uuid>, image: MetadataImage, previous: MetadataImage): void {
    if (topicIds.size === 0) return
    for (const topicId of topicIds) this.#purged.add(topicId)
    // Without the trash, a deleted log waits for `file.delete.delay.ms`.
    const hadTrash = [...topicIds].some((id) => image.trash.has(id) || previous.trash.has(id))
    this.#deps.logs.trash.eraseInactive(
      hadTrash ? ['stray', 'aside', 'delete'] : ['stray', 'aside'],
      (log) => topicIds.has(log.topicId) && ![image, previous].some((one) => isWrittenAfterDeletion(one, log)),
    )
  }

  #review(): void {
    if (!this.#isStopped) this.#reviewing.start(this.#reviewSteps())
  }

  *#reviewSteps(): Generator<void> {
    const { trash } = this.#deps.logs
    trash.evictor.allowEviction(this.#evictionOrder(this.#image!))
    // Eviction and reports wait until no obsolete log is left. More can arrive during a pause.
    for (let hasCleared = true; hasCleared;) {
      hasCleared = false
      for (const topicId of trash.topicIds) {
        while (this.#clearObsolete(this.#image!, topicId) > 0) {
          hasCleared = true
          yield
        }
      }
    }
    const image = this.#image!
    const held = trash.topicIds
    for (const id of this.#purged) if (!held.has(id) && !this.#deps.isRemovingLogsOf(id)) this.#purged.delete(id)
    // The controller learns where a log ended before it is evicted.
    this.#reports.sendDue(image)
    trash.evictor.evict(this.#deps.config().kavkaTopicTrashMinFreeDiskPercent)
    if (image.trash.size + held.size + this.#purged.size > 0) this.#reviewLater()
  }

  #reviewLater(): void {
    this.#timer ??= this.#deps.scheduler.after(CHECK_INTERVAL_MS, () => {
      this.#timer = null
      if (!this.#reviewing.isPending) this.#review()
    })
  }

  /** Returns the number of logs that have left the trash. */
  #clearObsolete(image: MetadataImage, topicId: Uuid): number {
    const { trash } = this.#deps.logs
    const id = currentTopicId(image, topicId)
    const topic = image.topics.byId.get(id)
    const state = image.trash.get(id)?.state
    const isKept = topic === undefined && state !== 'purged' && !this.#purged.has(topicId)
    const isUnknown = isKept && state === undefined
    if (!isUnknown) this.#unknownSinceMs.delete(topicId)
    if (isKept && !(isUnknown && this.#hasUnknownExpired(topicId))) return 0
    const held = trash.replicasOf(topicId).map(({ partition }) => partition)
    const some = (partitions: readonly number[]): Set<number> => new Set(partitions.slice(0, LOGS_PER_ERASURE_MAX))
    if (isUnknown) trash.markStray(topicId, some(held))
    else if (topic === undefined) trash.erase(topicId, some(held), 'purge')
    else {
      const withFate = (fate: Fate): Set<number> => some(held.filter((one) => this.#fateOf(image, topic, one) === fate))
      trash.erase(topicId, withFate('erase'), 'reassignment')
      trash.markStray(topicId, withFate('stray'))
    }
    return held.length - trash.replicasOf(topicId).length
  }

  /** Decides on a log of a live topic that is still in the trash. */
  #fateOf(image: MetadataImage, topic: TopicImage, partition: number): Fate {
    const registration = topic.partitions[partition]
    if (registration === undefined) return 'stray'
    const { replicas, isr } = registration
    if (replicas.includes(this.#nodeId))
      return this.#deps.logs.get({ topic: topic.name, partition })?.topicId === topic.id ? 'stray' : 'keep'
    if (image.restoredTopics.byId.get(topic.id)?.partitions[partition]?.isComplete !== true) return 'stray'
    return isr.length === replicas.length ? 'erase' : 'keep'
  }

  /**
   * Returns the deleted topics, oldest first, and then the topics that the metadata does not know. A topic that is
   * being restored is never evicted, because the controller relies on this broker's report.
   */
  #evictionOrder(image: MetadataImage): Uuid[] {
    const deleted = [...image.trash.values()]
      .filter(({ state, topic }) => state !== 'restoring' && !image.topics.byId.has(topic.topicId))
      .toSorted(
        (one, other) =>
          Number(one.state === 'kept') - Number(other.state === 'kept') ||
          one.topic.deletedAtMs - other.topic.deletedAtMs,
      )
      .flatMap(({ topic }) => [...formerTopicIds(image, topic.topicId), topic.topicId])
    const unknown = [...this.#deps.logs.trash.topicIds].filter((topicId) => {
      const id = currentTopicId(image, topicId)
      return !image.trash.has(id) && !image.topics.byId.has(id)
    })
    return [...deleted, ...unknown]
  }

  /** The topic can be restored if the right metadata log returns, so its logs stay for a whole trash retention. */
  #hasUnknownExpired(topicId: Uuid): boolean {
    const nowMs = this.#deps.scheduler.monotonicMs()
    const retentionMs = Math.max(this.#deps.config().kavkaTopicTrashRetentionMs ?? 0, UNKNOWN_RETENTION_MS_MIN)
    const sinceMs = this.#unknownSinceMs.get(topicId)
    if (sinceMs !== undefined) return nowMs - sinceMs >= retentionMs
    const topic = this.#deps.logs.trash.replicasOf(topicId)[0]?.topic
    // The logs were evicted while the review paused.
    if (topic === undefined) return false
    this.#unknownSinceMs.set(topicId, nowMs)
    this.#deps.logger.warn(
      { event: 'trash-unknown', topic, topicId },
      `The trash has logs of topic ${topic} (ID ${topicId}), which the metadata does not know. They become stray logs in ${formatDuration(retentionMs)}, unless the disk space is needed first; see docs/operate/backup.md to read or remove them`,
    )
    return false
  }

  #evicted({ isUrgent, ...fields }: TrashEviction): void {
    this.evictedBytesTotal += fields.sizeBytes
    const percent = this.#deps.config().kavkaTopicTrashMinFreeDiskPercent
    const cause = isUrgent
      ? 'the disk is nearly full and writes need the space'
      : `less than ${percent}% of the disk is free (kavka.topic.trash.min.free.disk.percent)`
    this.#deps.logger.warn(
      { event: 'trash-evicted', ...fields },
      `Erased deleted topic ${fields.topic} from the trash of ${fields.directory} because ${cause}`,
    )
  }
}

/** `keep` leaves the log in the trash for now. */
type Fate = 'keep' | 'erase' | 'stray'
