/**
 * Keeps this broker's trash in line with the metadata. It erases purged topics, evicts topics under disk pressure,
 * verifies the replicas of a topic that is being restored, and reports to the controller what the trash contains.
 */
import { restorableTopic } from '@kavka/controller'
import type { MetadataImage, TrashEntry } from '@kavka/controller'
import type { BrokerConfig, Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId, TrashNote, TrashReportRecord, Uuid } from '@kavka/protocol'
import type { LogManager } from '@kavka/storage'
import type { SendTrashNotes } from './trash-notes.ts'
import { unverifiedReplica, verifiedReplica } from './verify-replica.ts'
import type { ReportedReplica } from './verify-replica.ts'

const CHECK_INTERVAL_MS = 1_000
/** The time that a coordinator gets to abort a transaction after its timeout. */
const ABORT_MS_MAX = 60_000
/** Each erasure syncs a directory on the event loop. */
const ERASURES_PER_TICK_MAX = 4
/** Each log needs a rename, so a large topic is erased over several ticks. */
const LOGS_PER_ERASURE_MAX = 128
const REPLICAS_PER_REQUEST_MAX = 10_000

export interface TrashKeeperDependencies {
  readonly logs: Pick<LogManager, 'trash' | 'get'>
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly send: SendTrashNotes
  config(): Pick<BrokerConfig, 'kavkaTopicTrashMinFreeDiskPercent' | 'transactionMaxTimeoutMs'>
  brokerEpoch(): number
  /** True while the logs of a deleted topic are still on their way into the trash. */
  isRemovingLogsOf(topicId: Uuid): boolean
}

interface Verified {
  readonly entry: TrashEntry
  readonly isOverdue: boolean
  /** Null while the verification runs. */
  replicas: readonly ReportedReplica[] | null
}

export class TrashKeeper {
  readonly #nodeId: NodeId
  readonly #deps: TrashKeeperDependencies
  readonly #verified = new Map<Uuid, Verified>()
  #image: MetadataImage | null = null
  #timer: TimerHandle | null = null
  #isReporting = false
  #isStopped = false
  evictedBytesTotal = 0

  constructor(nodeId: NodeId, deps: TrashKeeperDependencies) {
    this.#nodeId = nodeId
    this.#deps = deps
  }

  /** Call it after the replica manager has applied the image, so that it knows the deleted topics. */
  publish(image: MetadataImage, hasDeletedTopics: boolean): void {
    const isChanged = image.trash !== this.#image?.trash || hasDeletedTopics
    this.#image = image
    if (isChanged) this.#review()
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #review(): void {
    if (this.#isStopped) return
    const image = this.#image!
    const { logs } = this.#deps
    for (const [topicId, { entry }] of this.#verified)
      if (!isSameAttempt(image.trash.get(topicId), entry)) this.#verified.delete(topicId)
    let erasures = 0
    for (const topicId of logs.trash.topicIds) {
      const logCount = this.#eraseObsolete(image, topicId)
      if (logCount === 0 || (++erasures < ERASURES_PER_TICK_MAX && logCount < LOGS_PER_ERASURE_MAX)) continue
      // Eviction and reports wait until no obsolete log is left.
      this.#timer?.cancel()
      this.#timer = null
      return this.#reviewAfter(0)
    }
    if (image.trash.size === 0 && logs.trash.topicIds.size === 0) return
    this.#evict(image)
    this.#report(image)
    this.#reviewAfter(CHECK_INTERVAL_MS)
  }

  #reviewAfter(delayMs: number): void {
    this.#timer ??= this.#deps.scheduler.after(delayMs, () => {
      this.#timer = null
      this.#review()
    })
  }

  /**
   * Returns the number of erased logs. A restored topic needs the logs that are assigned to this broker and are not
   * live yet.
   */
  #eraseObsolete(image: MetadataImage, topicId: Uuid): number {
    if (restorableTopic(image, topicId) !== null) return 0
    const { logs } = this.#deps
    const topic = image.topics.byId.get(topicId)
    const held = logs.trash.replicasOf(topicId).map(({ partition }) => partition)
    const obsolete = held.filter(
      (partition) =>
        topic?.partitions[partition]?.replicas.includes(this.#nodeId) !== true ||
        logs.get({ topic: topic.name, partition })?.topicId === topicId,
    )
    const erased = new Set(obsolete.slice(0, LOGS_PER_ERASURE_MAX))
    logs.trash.erase(topicId, (partition) => erased.has(partition))
    return held.length - logs.trash.replicasOf(topicId).length
  }

  /** A topic that is being restored is never evicted, because the controller relies on this broker's report. */
  #evict(image: MetadataImage): void {
    const { logs, logger } = this.#deps
    const oldestFirst = [...logs.trash.topicIds]
      .flatMap((topicId) => restorableTopic(image, topicId) ?? [])
      .filter(({ state }) => state === 'kept')
      .toSorted((one, other) => one.topic.deletedAtMs - other.topic.deletedAtMs)
      .map(({ topic }) => topic.topicId)
    const percent = this.#deps.config().kavkaTopicTrashMinFreeDiskPercent
    for (const { topicId, directory, sizeBytes } of logs.trash.evict(oldestFirst, percent)) {
      const topic = image.trash.get(topicId)!.topic.name
      this.evictedBytesTotal += sizeBytes
      logger.warn(
        { event: 'trash-evicted', topic, topicId, directory, sizeBytes },
        `Erased deleted topic ${topic} from the trash of ${directory} because less than ${percent}% of the disk is free (kavka.topic.trash.min.free.disk.percent)`,
      )
    }
  }

  #report(image: MetadataImage): void {
    const notes: TrashNote[] = []
    let replicaCount = 0
    for (const entry of image.trash.values()) {
      if (!entry.brokerIds.includes(this.#nodeId) || image.topics.byId.has(entry.topic.topicId)) continue
      if (this.#deps.isRemovingLogsOf(entry.topic.topicId)) continue
      const report = this.#dueReport(entry)
      if (report === null || replicaCount >= REPLICAS_PER_REQUEST_MAX) continue
      notes.push({ kind: 'trash-report', ...report })
      replicaCount += report.replicas.length
    }
    if (notes.length === 0 || this.#isReporting) return
    this.#isReporting = true
    // A lost report is still due at the next check.
    void this.#deps.send(notes).then((isSent) => {
      this.#isReporting = false
      if (isSent && this.#image!.trash !== image.trash) this.#review()
    })
  }

  /** Returns null if the controller's view is current, or while the replicas are being verified. */
  #dueReport(entry: TrashEntry): TrashReportRecord | null {
    const { topicId } = entry.topic
    const known = entry.reports.get(this.#nodeId)
    const header = { topicId, brokerId: this.#nodeId, brokerEpoch: this.#deps.brokerEpoch() }
    if (entry.state !== 'restoring') {
      const held = this.#deps.logs.trash.replicasOf(topicId)
      if (known?.replicas.length === held.length) return null
      return { ...header, attempt: 0, replicas: held.map(unverifiedReplica) }
    }
    const replicas = this.#verifiedReplicas(entry)
    if (replicas === null) return null
    const isCurrent = known?.attempt === entry.attempt && known.brokerEpoch === header.brokerEpoch
    if (isCurrent && openTransactionsIn(known.replicas) === openTransactionsIn(replicas)) return null
    return { ...header, attempt: entry.attempt, replicas }
  }

  /** Verifies the replicas once per attempt, and again if an open transaction may have ended. */
  #verifiedReplicas(entry: TrashEntry): readonly ReportedReplica[] | null {
    const { logs, scheduler } = this.#deps
    const { topicId, deletedAtMs } = entry.topic
    const nowMs = scheduler.wallMs()
    const isOverdue = nowMs > deletedAtMs + this.#deps.config().transactionMaxTimeoutMs + ABORT_MS_MAX
    const last = this.#verified.get(topicId)
    if (last !== undefined) {
      const hasNews = last.entry.outcomes !== entry.outcomes || last.isOverdue !== isOverdue
      if (last.replicas === null || !hasNews || openTransactionsIn(last.replicas) === 0) return last.replicas
    }
    const verified: Verified = { entry, isOverdue, replicas: null }
    this.#verified.set(topicId, verified)
    const verification = { brokerId: this.#nodeId, entry, nowMs, isOverdue }
    void logs.trash
      .verify(topicId, (replica, log) => verifiedReplica(verification, replica, log))
      .then((replicas) => {
        verified.replicas = replicas
        this.#review()
      })
    return null
  }
}

function isSameAttempt(now: TrashEntry | undefined, before: TrashEntry): boolean {
  return (
    now?.state === 'restoring' && now.attempt === before.attempt && now.topic.deletedAtMs === before.topic.deletedAtMs
  )
}

function openTransactionsIn(replicas: readonly ReportedReplica[]): number {
  return replicas.reduce((sum, { openTransactions }) => sum + openTransactions, 0)
}
