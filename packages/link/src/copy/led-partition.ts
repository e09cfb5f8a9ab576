/** A linked partition during one leader epoch of this broker: its metadata, its place in the source, and its errors. */
import { tierOf, topicOverrides } from '@kavka/controller'
import type { LinkedTopic, PartitionUpdate } from '@kavka/controller'
import { exponentialBackoffMs } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkedPartitionRecord, LinkPartitionProgress, LinkStopReason, Uuid } from '@kavka/protocol'
import { openTransactionsOf } from '@kavka/lineage'
import type { PartitionView } from '@kavka/replication'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { LagTracker } from './lag-tracker.ts'
import type { PartitionUpdates } from './partition-updates.ts'

/** The partition's leader in the source. Any error discards the route, and with it the results of its checks. */
export interface Route {
  readonly brokerId: number
  readonly followerIds: readonly number[]
  /** The leader epoch in the source's metadata. Requests can use a higher one. */
  readonly listedEpoch: number
  leaderEpoch: number
  readonly topicId: Uuid
  check: 'epoch' | 'successors' | 'overlap' | 'passed'
  /** The source has reported the end of the log's last leader epoch. */
  hasEpochEnd: boolean
  /** Fetches by topic name have paused since the last comparison, so the source may have recreated the topic. */
  wasInterrupted: boolean
  /** The source's checksum of the last copied batch. */
  lastCrc: number | null
  /** This leader has reported that it compacts the topic. It is asked only about a gap. */
  isCompacted: boolean
  /** On the monotonic clock: when the source last reported its `delete.retention.ms`. It is asked only about a gap. */
  retentionReadMs: number
  /** Since this time, the source has returned nothing between the position and its high watermark. */
  emptySinceMs: number | null
  /** The source has only offsets without records from the position up to here. */
  emptyEnd: number | null
}

export interface SourceLeader {
  readonly topicId: Uuid
  readonly brokerId: number
  readonly epoch: number
}

/** Values of `tombstonesBrokerId`. */
export const ANY_REPLICA = -1
export const SEVERAL_REPLICAS = -2

const BACKOFF_MS_MIN = 50
const BACKOFF_MS_MAX = 2_000
/** A partition without lag in records has none in time either, as long as its last fetch is this recent. */
const CURRENT_MS = 2_000

export class LedPartition {
  readonly ports: LinkPorts
  readonly view: PartitionView
  readonly name: string
  readonly leaderEpoch: number
  readonly lag = new LagTracker()
  route: Route | null = null
  /** The leader in the source's last fresh metadata, and the time just before that was read. */
  confirmedLeader: (SourceLeader & { readonly timeMs: number }) | null = null
  problem: string | null = null
  /** A replica's nearly full log directory. Fetches then only follow the log start offset, which frees space. */
  fullDirectory: string | null = null
  /** On the monotonic clock: when the last successful fetch was sent. */
  fetchedMs: number | null = null
  /** On the monotonic clock: the end of the source's last throttle time. */
  throttledUntilMs = -Infinity
  /** The next fetch waits until the ISR has the records below `offset`, so that the followers keep up. */
  lastAppend = { offset: 0, timeMs: -Infinity, timestampMs: -1 }
  /** When the log was last empty. It had no record then that an earlier tombstone deletes. */
  emptyMs = -1
  /** When the log last had no open transaction. The source's leader still had the records of all later ones then. */
  transactionFreeMs = -1
  /** The source has returned a gap that only compaction explains, whatever the cleanup policy is now. */
  hasSeenCompaction = false
  /** The source broker of the last response. */
  sourceBrokerId = -1
  /** The source's `delete.retention.ms` after an interruption, until the runner has copied it. */
  sourceRetention = { valueMs: Infinity, localMs: -1 }
  /** On the monotonic clock: since when the bucket has failed to return the records for a comparison. */
  uncomparedSinceMs: number | null = null
  readonly #updates: PartitionUpdates
  #isBusy = false
  #failures = 0
  #retryMs = -Infinity
  #suspicion: { readonly reason: LinkStopReason; readonly sinceMs: number } | null = null

  constructor(ports: LinkPorts, view: PartitionView, updates: PartitionUpdates) {
    this.ports = ports
    this.view = view
    this.name = topicPartitionName(view.topicPartition)
    this.leaderEpoch = view.leaderEpoch
    this.#updates = updates
  }

  /** The other members need this to be true. */
  get isLeading(): boolean {
    const { view, ports } = this
    return (
      view.role === 'leader' &&
      view.leaderEpoch === this.leaderEpoch &&
      view.lineage.access === 'read-only' &&
      ports.stopped.count === 0
    )
  }

  get topic(): LinkedTopic {
    return this.ports.image().links.topics.get(this.view.topicId)!
  }

  get record(): LinkedPartitionRecord {
    return this.topic.partitions.get(this.view.topicPartition.partition)!
  }

  /** Check it again after each `await`. */
  get isCopying(): boolean {
    if (!this.isLeading || this.topic.state !== 'linked' || this.record.stopReason !== '') return false
    return this.ports.image().links.byId.get(this.topic.linkId)?.state === 'active'
  }

  get isIdle(): boolean {
    return !this.#isBusy && this.ports.scheduler.monotonicMs() >= this.#retryMs
  }

  get position(): number {
    return this.view.log.logEndOffset
  }

  /** The start of the copied records, including those that only the bucket has. */
  get startOffset(): number {
    const { view, record } = this
    return Math.min(view.log.logStartOffset, Math.max(view.records.startOffset, record.startOffset))
  }

  /** True while the log has gaps whose replacing records may not have arrived, or is below a rewind. */
  get awaitsSuccessors(): boolean {
    const { position, record } = this
    return position < record.successorEnd && (position > this.startOffset || position < record.rewindOffset)
  }

  /** True until the partition copies its first record, or the operator rewinds or skips it. */
  get isUnstarted(): boolean {
    const { rewindEpoch, hasChosenStart, startOffset, sourceEpochs } = this.record
    return rewindEpoch < 0 && !hasChosenStart && this.position === startOffset && sourceEpochs.length === 0
  }

  get hasOpenTransaction(): boolean {
    return this.view.log.quietestTransactionMs !== null
  }

  /** The source has failed to return the batch at the position, and the partition stops if that persists. */
  get suspectsNextBatch(): boolean {
    return this.#suspicion?.reason === 'gap' || this.#suspicion?.reason === 'unreadable'
  }

  get fetchOffset(): number {
    return this.route?.check === 'overlap' && this.position > this.startOffset ? this.position - 1 : this.position
  }

  /** The lowest value that the source has had since `tombstonesMs`. */
  get deleteRetentionMs(): number {
    const localMs = this.view.log.config.deleteRetentionMs
    if (localMs !== this.sourceRetention.localMs) this.sourceRetention = { valueMs: Infinity, localMs }
    const { raisedAtMs, formerRetentionMs } = this.topic
    const formerMs = this.tombstonesMs < raisedAtMs ? formerRetentionMs : Infinity
    return Math.min(localMs, this.sourceRetention.valueMs, formerMs)
  }

  lowerRetention(valueMs: number): void {
    const localMs = this.view.log.config.deleteRetentionMs
    const earlierMs = localMs === this.sourceRetention.localMs ? this.sourceRetention.valueMs : Infinity
    this.sourceRetention = { valueMs: Math.min(valueMs, earlierMs), localMs }
  }

  /** The log lacks no tombstone that was written before this time. -1 after it has lost or rewound copied records. */
  get tombstonesMs(): number {
    return Math.max(this.storedTombstonesMs, this.#observedMs)
  }

  /** Whether this leader has seen the log complete since it was last empty. */
  get hasBeenComplete(): boolean {
    return this.lag.completeMs !== null && this.lag.completeMs >= this.emptyMs
  }

  /** The next leader would get this time. The record's own time can be later, if another clock has set it. */
  get storedTombstonesMs(): number {
    const { record, position, view } = this
    const mayBeCompacted = view.log.cleaner.isCompacted || this.hasSeenCompaction
    return position < record.tombstonesOffset && mayBeCompacted ? -1 : record.tombstonesMs
  }

  /** The fields that pass this leader's knowledge on, if it is newer than the stored one. */
  get tombstonesUpdate(): PartitionUpdate['fields'] {
    const tombstonesMs = this.#observedMs
    if (tombstonesMs <= this.storedTombstonesMs) return {}
    return {
      tombstonesMs,
      tombstonesOffset: this.view.highWatermark,
      ...(this.hasBeenComplete && { tombstonesBrokerId: ANY_REPLICA }),
    }
  }

  /** Records that are both on the disk and in the bucket count twice. */
  get #isOverSizeLimit(): boolean {
    const { log, topicId, topicPartition } = this.view
    // The effective settings of a linked topic have no retention.
    const retentionBytes = Number(topicOverrides(this.ports.image(), topicPartition.topic).get('retention.bytes') ?? -1)
    if (retentionBytes < 0 || !log.config.cleanupPolicy.includes('delete')) return false
    const tier = tierOf(this.ports.image(), topicId)?.partitions.get(topicPartition.partition)
    return log.sizeBytes + (tier?.sizeBytes ?? 0) > retentionBytes
  }

  get #observedMs(): number {
    // The time of a complete log must hold for every replica of the source.
    return Math.floor(Math.max(this.hasBeenComplete ? -1 : this.emptyMs, this.lag.confirmedMs))
  }

  /** Runs one step at a time, so that two updates never have the same version. A step that finds another is dropped. */
  run(step: () => Promise<unknown>): void {
    if (this.#isBusy) return
    this.#isBusy = true
    void attempt(step).then((result) => {
      this.#isBusy = false
      if (!result.ok) this.fail(result.error.message)
    })
  }

  /** Returns true if the record now has these values, and this broker still leads the read-only partition. */
  async update(fields: PartitionUpdate['fields']): Promise<boolean> {
    const { topicId, partition, version } = this.record
    await this.#updates.send({ topicId, partition, version, leaderEpoch: this.leaderEpoch, fields })
    if (!this.isLeading) return false
    const { record } = this
    const isStored = JSON.stringify({ ...record, ...fields }) === JSON.stringify(record)
    if (!isStored) this.fail('The active controller has not confirmed the progress of the partition')
    return isStored
  }

  succeed(sentMs: number): void {
    this.fetchedMs = sentMs
    this.problem = null
    this.#failures = 0
    this.#suspicion = null
  }

  fail(message: string): void {
    this.route = null
    this.problem = message
    this.#retryMs =
      this.ports.scheduler.monotonicMs() + exponentialBackoffMs(this.#failures++, BACKOFF_MS_MIN, BACKOFF_MS_MAX)
  }

  /** For evidence that stale metadata or one bad replica can explain: the partition stops only if it persists. */
  async suspect(reason: LinkStopReason, message: string, patienceMs: number, offset = -1): Promise<void> {
    const nowMs = this.ports.scheduler.monotonicMs()
    if (this.#suspicion?.reason !== reason) this.#suspicion = { reason, sinceMs: nowMs }
    if (nowMs - this.#suspicion.sinceMs >= patienceMs) return this.stop(reason, message, offset)
    this.fail(message)
  }

  async stop(
    reason: LinkStopReason,
    message: string,
    offset = -1,
    fields: PartitionUpdate['fields'] = {},
  ): Promise<void> {
    this.fail(message)
    if (!(await this.update({ ...fields, stopReason: reason, stopMessage: message, stopOffset: offset }))) return
    this.problem = null
    const link = this.ports.image().links.byId.get(this.topic.linkId)?.name
    this.ports.logger.error(
      { event: 'link-partition-stopped', link, partition: this.name, reason },
      `Cluster link ${link} has stopped copying partition ${this.name}. ${message}. Run \`kavka link status ${link}\` for the choices`,
    )
  }

  progress(): LinkPartitionProgress {
    const { view, lag, ports, route } = this
    const endOffset = view.highWatermark
    lag.advance(endOffset)
    // After other stops, that response can describe other records.
    const uncheckedEnd = ['', 'unreadable'].includes(this.record.stopReason) ? lag.uncheckedEnd : null
    const sourceEndOffset = uncheckedEnd ?? lag.latest?.endOffset ?? null
    const emptyOffsets = Math.max(0, (route?.emptyEnd ?? 0) - this.position)
    const lagRecords = sourceEndOffset === null ? null : Math.max(0, sourceEndOffset - endOffset - emptyOffsets)
    const lastFetchAgeMs = this.fetchedMs === null ? null : Math.ceil(ports.scheduler.monotonicMs() - this.fetchedMs)
    const nowMs = ports.calendar.wallMs()
    const isCurrent =
      lag.isLatestConfirmed && lagRecords === 0 && lastFetchAgeMs !== null && lastFetchAgeMs < CURRENT_MS
    // Before the partition first catches up, only the timestamps of its records show how far it is.
    const completeMs = lag.reportedMs ?? this.lastAppend.timestampMs
    // Timestamps can be in the future.
    const lagMs = Math.max(lastFetchAgeMs ?? 0, Math.round(nowMs - completeMs))
    const { confirmedMs } = isCurrent ? lag.latest! : lag
    const corruption = view.store.knownCorruption()
    return {
      ...view.topicPartition,
      topicId: view.topicId,
      leaderEpoch: this.leaderEpoch,
      endOffset,
      sourceEndOffset,
      lagRecords,
      lagMs: isCurrent ? 0 : completeMs < 0 ? null : lagMs,
      lastFetchAgeMs,
      catchUpPerSecond: route === null || lagRecords === 0 ? 0 : lag.catchUpPerSecond,
      openTransactions: this.hasOpenTransaction ? openTransactionsOf(view.log).length : 0,
      problem: this.problem,
      ...(confirmedMs >= 0 && { confirmedLagMs: Math.ceil(nowMs - confirmedMs) }),
      ...(corruption === null ? {} : { corruption }),
      ...(ports.scheduler.monotonicMs() < this.throttledUntilMs + CURRENT_MS && { isThrottledBySource: true }),
      ...(endOffset < this.position && { awaitsReplication: true }),
      ...(this.#isOverSizeLimit && { isOverSizeLimit: true }),
      ...(this.record.deletedOffsets > 0 && { deletedOffsets: this.record.deletedOffsets }),
      ...(emptyOffsets > 0 && { emptyEndOffsets: emptyOffsets }),
      ...(this.record.lacksEpochCheck && { lacksEpochCheck: true }),
      ...(this.record.unverifiedVersion >= 0 && { hasUnverifiedGaps: true }),
      ...(this.record.replicaStarts.some(({ startOffset }) => startOffset >= 0) && { hasLaterReplica: true }),
      ...(this.record.difference !== '' && { difference: this.record.difference }),
    }
  }
}
