/** Tells the controller which replicas this broker's trash contains, and verifies them when a restore begins. */
import { formerTopicIds, isRestoredEmpty } from '@kavka/controller'
import type { MetadataImage, TrashEntry } from '@kavka/controller'
import type { BrokerConfig, Logger, Scheduler } from '@kavka/kernel'
import type { NodeId, TrashNote, TrashReportRecord, Uuid } from '@kavka/protocol'
import type { LogManager, TrashedReplica, VerifiedReplica } from '@kavka/storage'
import type { SendTrashNotes } from './trash-notes.ts'
import { UnknownRestores } from './unknown-restores.ts'
import { unverifiedReplica, verifiedReplica } from './verify-replica.ts'
import type { ReportedReplica } from './verify-replica.ts'

/** The time that a coordinator gets to abort a transaction after its timeout. */
const ABORT_MS_MAX = 60_000
const REPLICAS_PER_REQUEST_MAX = 10_000
/** Each report makes every broker review its whole trash. Many deleted topics must not cause one report per tick. */
const REMOVAL_REPORT_INTERVAL_MS = 1_000

export interface TrashReportsDependencies {
  readonly logs: Pick<LogManager, 'trash' | 'logs' | 'directories'>
  readonly logger: Logger
  readonly scheduler: Scheduler
  readonly send: SendTrashNotes
  config(): Pick<BrokerConfig, 'transactionMaxTimeoutMs'>
  brokerEpoch(): number
  /** True while the logs of a deleted topic are still on their way into the trash. */
  isRemovingLogsOf(topicId: Uuid): boolean
}

interface Verified {
  readonly entry: TrashEntry
  /** Null while the verification runs. */
  replicas: readonly VerifiedReplica[] | null
}

export class TrashReports {
  readonly #nodeId: NodeId
  readonly #deps: TrashReportsDependencies
  readonly #onProgress: (since: MetadataImage | null) => void
  readonly #verified = new Map<Uuid, Verified>()
  readonly #unknownRestores: UnknownRestores
  #isReporting = false
  /** The time of the last report, if logs were still being removed then. */
  #reportedMs = -Infinity

  /** `onProgress` is called with null after a verification, and with the reported image after a report. */
  constructor(nodeId: NodeId, deps: TrashReportsDependencies, onProgress: (since: MetadataImage | null) => void) {
    this.#nodeId = nodeId
    this.#deps = deps
    this.#onProgress = onProgress
    this.#unknownRestores = new UnknownRestores(deps)
  }

  sendDue(image: MetadataImage): void {
    this.#unknownRestores.observe(image)
    for (const [topicId, { entry }] of this.#verified)
      if (!isSameAttempt(image.trash.get(topicId), entry)) this.#verified.delete(topicId)
    const notes: TrashNote[] = []
    let replicaCount = 0
    let isRemoving = false
    for (const entry of image.trash.values()) {
      const { topicId } = entry.topic
      if (!entry.brokerIds.includes(this.#nodeId) || image.topics.byId.has(topicId)) continue
      const topicIds = [...formerTopicIds(image, topicId), topicId]
      if (topicIds.some((id) => this.#deps.isRemovingLogsOf(id))) {
        isRemoving = true
        continue
      }
      const report = this.#dueReport(image, entry, topicIds)
      if (report === null || replicaCount >= REPLICAS_PER_REQUEST_MAX) continue
      notes.push({ kind: 'trash-report', ...report })
      replicaCount += report.replicas.length
    }
    if (notes.length === 0 || this.#isReporting) return
    const nowMs = this.#deps.scheduler.monotonicMs()
    if (isRemoving && nowMs - this.#reportedMs < REMOVAL_REPORT_INTERVAL_MS) return
    this.#reportedMs = isRemoving ? nowMs : -Infinity
    this.#isReporting = true
    // A lost report is still due at the next check.
    void this.#deps.send(notes).then((isSent) => {
      this.#isReporting = false
      if (isSent) this.#onProgress(image)
    })
  }

  /** Returns null if the controller's view is current, or while the replicas are being verified. */
  #dueReport(image: MetadataImage, entry: TrashEntry, topicIds: readonly Uuid[]): TrashReportRecord | null {
    const { logs } = this.#deps
    const known = entry.reports.get(this.#nodeId)
    const { topicId } = entry.topic
    const header = { topicId, brokerId: this.#nodeId, brokerEpoch: this.#deps.brokerEpoch(), lostReplicas: [] }
    if (entry.state !== 'restoring') {
      const all = topicIds.flatMap((id) => logs.trash.replicasOf(id))
      const held = entry.state === 'purged' ? all : this.#usable(image, entry, all)
      // The controller forgets a purged topic after the last report. A disk that returns later would keep its records.
      if (entry.state === 'purged' && logs.directories.some(({ state }) => state === 'offline')) return null
      if (known?.replicas.length === held.length) return null
      if (all.length === 0 && this.#unknownRestores.isSuspected(image, entry)) return null
      return { ...header, attempt: 0, replicas: held.map(unverifiedReplica) }
    }
    const replicas = this.#verifiedReplicas(image, entry, topicIds)
    if (replicas === null) return null
    const isCurrent = known?.attempt === entry.attempt && known.brokerEpoch === header.brokerEpoch
    if (isCurrent && openTransactionsIn(known.replicas) === openTransactionsIn(replicas)) return null
    return { ...header, attempt: entry.attempt, replicas }
  }

  /** A log with a former ID counts only if it was about to become the replica when the topic was deleted again. */
  #usable<Replica extends TrashedReplica>(image: MetadataImage, entry: TrashEntry, replicas: Replica[]): Replica[] {
    const { topicId, partitions } = entry.topic
    const previous = image.restoredTopics.byId.get(topicId)?.partitions ?? []
    // The replicas of later IDs come later.
    const newestIds = new Map(replicas.map((replica) => [replica.partition, replica.topicId]))
    return replicas.filter(({ topicId: id, partition, directoryId }) => {
      if (id === topicId) return true
      const trashed = partitions[partition]
      const restored = previous[partition]
      if (id !== newestIds.get(partition) || restored === undefined || isRestoredEmpty(restored)) return false
      return trashed?.directories[trashed.replicas.indexOf(this.#nodeId)] === directoryId
    })
  }

  /** Reads the logs once per attempt. */
  #verifiedReplicas(image: MetadataImage, entry: TrashEntry, topicIds: readonly Uuid[]): ReportedReplica[] | null {
    const { logs, scheduler } = this.#deps
    const { topicId, deletedAtMs } = entry.topic
    const replicas = this.#verified.get(topicId)?.replicas
    if (replicas === null) return null
    if (replicas === undefined) {
      const verified: Verified = { entry, replicas: null }
      this.#verified.set(topicId, verified)
      void Promise.all(topicIds.map((id) => logs.trash.verify(id))).then((results) => {
        verified.replicas = this.#usable(image, entry, results.flat())
        this.#onProgress(null)
      })
      return null
    }
    const verification = {
      brokerId: this.#nodeId,
      entry,
      previous: image.restoredTopics.byId.get(topicId)?.partitions ?? [],
      isOverdue: scheduler.wallMs() > deletedAtMs + this.#deps.config().transactionMaxTimeoutMs + ABORT_MS_MAX,
      isCopy: image.links.topics.get(topicId)?.state === 'discarded',
    }
    return replicas.map((replica) => verifiedReplica(verification, replica))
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
