/**
 * The on-disk implementation of `PartitionLog`: a facade over `LogState` and the operations on it. `LogWriter` writes
 * the files, and `log-file-reads.ts` reads them.
 */
import { assert, expiryTimeMs } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, Offset, TopicPartition, Uuid } from '@kavka/protocol'
import type { CheckedRecords } from './batches/record-check.ts'
import { hasReplacementMarker, setReplacementMarker } from '../files/replacement-marker.ts'
import type { LogConfig } from '../log-config.ts'
import type {
  AbortedTransaction,
  AppendOrigin,
  EpochEndOffset,
  FollowerAppendOutcome,
  LeaderAppendOutcome,
  LogCorruption,
  LogReadOutcome,
  LogReadRequest,
  LogReplica,
  PartitionLog,
  ProducerStateView,
  SpaceState,
  TimestampedOffset,
} from '../partition-log.ts'
import type { LoadedLog } from './recovery/loaded-log.ts'
import { CleanedLog } from './cleaner/cleaned-log.ts'
import { LogRepairer } from './repair/log-repairer.ts'
import { LogAppender } from './append/log-appender.ts'
import { closeCleanly } from './sync/log-checkpoint.ts'
import { LogFlusher } from './sync/log-flusher.ts'
import { emptyRead, isOutOfRange, readStored } from './read/log-file-reads.ts'
import { abortedBetween } from './read/aborted-lookup.ts'
import { findMaxTimestamp, findTimestamp } from './read/timestamp-lookup.ts'
import { deleteOldSegments } from './retention/log-retention.ts'
import { bytesToSplit, SegmentSplit } from './retention/segment-split.ts'
import { hasBatch } from './producers/stored-batch.ts'
import { LogState } from './log-state.ts'
import type { DiskLogOptions, DiskLogPorts } from './log-state.ts'
import { LogTruncation } from './recovery/log-truncation.ts'
import { LogCopier } from './copy/log-copier.ts'
import { readFromTail } from './read/tail-read.ts'
import type { TruncationReason } from './deletion/deletion-reasons.ts'
import { scrubLog } from './scrub/scrub-log.ts'
import type { ScrubPace } from './scrub/segment-scrub.ts'
import { TieredLog } from './tiering/tiered-log.ts'
import { readCommitted } from './read/committed-read.ts'

export class DiskLog implements PartitionLog {
  readonly topicPartition: TopicPartition
  readonly #state: LogState
  /** The cleaner's view of this log. */
  readonly cleaner: CleanedLog
  readonly repair: LogRepairer
  readonly tiering: TieredLog
  readonly flusher: LogFlusher
  readonly #appender: LogAppender
  readonly #truncation: LogTruncation
  #unsubscribe: () => void
  #failedListener: (cause: Error) => void = () => {}

  constructor(options: DiskLogOptions, loaded: LoadedLog, ports: DiskLogPorts) {
    this.topicPartition = options.topicPartition
    this.#state = new LogState(options, loaded, ports)
    this.#truncation = new LogTruncation(this.#state)
    this.cleaner = new CleanedLog(this.#state)
    this.#appender = new LogAppender(this.#state, this.#truncation)
    this.repair = new LogRepairer(this.#state, this.#appender)
    this.tiering = new TieredLog(this.#state)
    this.flusher = new LogFlusher(this.#state)
    if (loaded.hasUnsyncedNames) this.#state.coverNames()
    if (loaded.hasUnsyncedCut) this.#state.coverSegment(this.#state.segments.active)
    if (loaded.isRecovered && !this.awaitsRecovery) this.flusher.syncRecovered(loaded.recoveryPoint)
    this.#unsubscribe = ports.logDirectory.onFailed((cause) => this.#failedListener(cause))
  }

  get directory(): string {
    return this.#state.directory
  }

  /** `topic-partition` */
  get name(): string {
    return this.#state.name
  }

  get topicId(): Uuid {
    return this.#state.topicId
  }

  get config(): LogConfig {
    return this.#state.config
  }

  get logStartOffset(): Offset {
    return this.#state.logStartOffset as Offset
  }

  get logEndOffset(): Offset {
    return this.#state.logEndOffset as Offset
  }

  get durableEndOffset(): Offset {
    return this.#state.durableEndOffset as Offset
  }

  get latestEpoch(): LeaderEpoch | null {
    return this.#state.epochs.latest
  }

  get highWatermark(): Offset {
    return this.#state.highWatermark as Offset
  }

  /** See `LogBounds`. */
  get isHighWatermarkKnown(): boolean {
    return this.#state.bounds.isHighWatermarkKnown
  }

  /** See `LogIntegrity`. */
  get needsRecovery(): boolean {
    return this.#state.integrity.needsRecovery
  }

  get isClosed(): boolean {
    return this.#state.isClosed
  }

  get awaitsRecovery(): boolean {
    return this.#state.integrity.awaitsRecovery
  }

  get hasMissingTail(): boolean {
    return this.#state.integrity.missingEndOffset !== null
  }

  get lastStableOffset(): Offset {
    return this.#state.lastStableOffset as Offset
  }

  get sizeBytes(): number {
    return this.#state.segments.sizeBytes
  }

  get segmentCount(): number {
    return this.#state.segments.count
  }

  get activeProducers(): readonly ProducerStateView[] {
    return this.#state.producers.views()
  }

  get producerCount(): number {
    return this.#state.producers.count
  }

  knowsProducer(producerId: number): boolean {
    return this.#state.producers.knows(producerId)
  }

  hasBatch(baseOffset: Offset, batch: Buffer): boolean {
    return this.#state.guarded(() => hasBatch(this.#state, baseOffset, batch)) === true
  }

  forgetProducersBelow(offset: Offset): void {
    this.#state.producers.forgetBelow(offset)
  }

  hasOpenTransaction(producerId: number, producerEpoch: number): boolean {
    return this.#state.producers.hasOpenTransaction(producerId, producerEpoch)
  }

  get quietestTransactionMs(): number | null {
    return this.#state.producers.quietestTransactionMs
  }

  get space(): SpaceState {
    return this.#state.ports.logDirectory.space.state
  }

  get spaceShortage(): string | null {
    const { space, path } = this.#state.ports.logDirectory
    return space.shortageOf(path)
  }

  /** See `LogState`. */
  get needsSpace(): boolean {
    return this.#state.needsSpace
  }

  /** The bytes that `splitAtLogStart` would copy, or null if no split is due. */
  get splitBytes(): number | null {
    return this.#state.guarded(() => bytesToSplit(this.#state))
  }

  /** See `SegmentSplit`. */
  splitAtLogStart(isStopped: () => boolean): Promise<boolean> {
    return new SegmentSplit(this.#state, isStopped).run()
  }

  get hasProducerGap(): boolean {
    return this.#state.producers.hasGap
  }

  get isReplacement(): boolean {
    return this.#state.guarded(() => hasReplacementMarker(this.#state.ports.fs, this.directory)) ?? true
  }

  set isReplacement(isSet: boolean) {
    this.#state.guarded(() => setReplacementMarker(this.#state.ports.fs, this.directory, isSet))
  }

  get corruption(): LogCorruption | null {
    return this.#state.corruption
  }

  /**
   * The base offset of the first segment. Any other log start offset must be stored in `log-start-offset-checkpoint`.
   */
  get firstSegmentOffset(): Offset {
    return this.#state.segments.first.baseOffset as Offset
  }

  updateHighWatermark(highWatermark: Offset): void {
    this.#state.moveHighWatermark(highWatermark)
  }

  appendAsLeader(
    records: Buffer,
    leaderEpoch: LeaderEpoch,
    origin: AppendOrigin,
    transactionVersion = 0,
    checked?: CheckedRecords,
  ): LeaderAppendOutcome {
    if (this.hasMissingTail) this.repair.skipMissingTail(leaderEpoch)
    return this.#appender.asLeader(records, leaderEpoch, origin, transactionVersion, checked)
  }

  appendAsFollower(records: Buffer, leaderEpochMax: LeaderEpoch, caching?: 'cached'): FollowerAppendOutcome {
    if (this.hasMissingTail) this.repair.forgetMissingTail()
    return this.#appender.asFollower(records, leaderEpochMax, caching)
  }

  read(request: LogReadRequest): LogReadOutcome | Promise<LogReadOutcome> {
    if (request.isolation !== 'read_committed') return this.#readRecords(request)
    return readCommitted(this.#state, request, () => this.#readRecords(request))
  }

  #readRecords(request: LogReadRequest): LogReadOutcome | Promise<LogReadOutcome> {
    const log = this.#state
    const { startOffset } = request
    const unavailable = log.unavailable()
    if (unavailable !== null) return { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message: unavailable }
    if (isOutOfRange(log, request)) return { kind: 'offset-out-of-range' }
    if (startOffset >= log.logEndOffset || startOffset >= request.endOffsetMax) return emptyRead(startOffset)
    const runs = request.source === 'files' ? null : log.tail.from(startOffset, request.bytesMax)
    return runs === null ? readStored(log, request) : readFromTail(runs, request, log.ports.tailCache.slabs.mayLend)
  }

  assignEpochStart(epoch: LeaderEpoch): void {
    const log = this.#state
    log.epochs.assign(epoch, log.logEndOffset)
    // An unclean election may choose a replica that has copied only a part of the log.
    log.guarded(() => log.compaction.lowerCleanedByAll(log.logEndOffset))
  }

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEndOffset | null {
    return this.#state.epochs.endOffsetFor(epoch, this.logEndOffset)
  }

  epochAt(offset: number): number {
    return this.#state.epochs.epochAt(offset)
  }

  offsetForTimestamp(timestampMs: number, offsetMin = 0): Promise<TimestampedOffset | 'corrupt' | null> {
    return findTimestamp(this.#state, timestampMs, offsetMin)
  }

  offsetOfMaxTimestamp(): Promise<TimestampedOffset | 'corrupt' | null> {
    return findMaxTimestamp(this.#state)
  }

  /** Returns the aborted transactions that overlap [start, end), or null if they cannot be determined. */
  abortedTransactions(start: Offset, end: Offset): readonly AbortedTransaction[] | null {
    return this.#state.guarded(() => abortedBetween(this.#state, start, end))
  }

  truncateTo(endOffset: Offset, reason: TruncationReason = 'divergence'): void {
    const { logStartOffset, name } = this.#state
    assert(endOffset >= logStartOffset, 'truncation below the log start', { endOffset, logStartOffset, log: name })
    if (this.#state.unavailable() === null) this.#truncation.truncateTo(endOffset, reason)
  }

  truncateFullyAndStartAt(startOffset: Offset, reason: TruncationReason, keptOffset?: number): void {
    if (this.#state.ports.logDirectory.failure !== null || this.#state.isClosed) return
    this.#truncation.startAt(startOffset, startOffset, reason, keptOffset)
  }

  advanceLogStartOffset(startOffset: Offset): boolean {
    return this.#state.advanceLogStart(startOffset)
  }

  get durableLogStartOffset(): Offset {
    const { logStartOffset, checkpointedLogStart } = this.#state.bounds
    return Math.min(logStartOffset, Math.max(checkpointedLogStart, this.firstSegmentOffset)) as Offset
  }

  async syncLogStartOffset(): Promise<boolean> {
    const log = this.#state
    const { logStartOffset } = log
    if (this.durableLogStartOffset === logStartOffset) return true
    if (!(await log.ports.syncLogStartOffsets())) return false
    log.bounds.logStartCheckpointed(logStartOffset)
    return true
  }

  onDurable(listener: () => void): void {
    this.#state.onDurable(listener)
  }

  onFailed(listener: (cause: Error) => void): void {
    this.#failedListener = listener
  }

  onCorrupt(listener: () => void): void {
    this.#state.integrity.onCorrupt(listener)
  }

  reconfigure(config: LogConfig): void {
    const log = this.#state
    log.reconfigure(config)
    // With per-record durability only synced records count. Sync without waiting for an append, or the replica would
    // fall out of the ISR.
    if (log.isSyncedByRecord && log.durableEndOffset < log.logEndOffset) log.writer.requestSync()
    log.notifyDurable()
  }

  /**
   * Deletes a few of the oldest expired segments. Returns the files to remove after `file.delete.delay.ms`, or none if
   * retention is complete.
   */
  applyRetention(): readonly string[] {
    const log = this.#state
    if (log.unavailable() !== null || !log.access.canApplyRetention) return []
    const { logStartOffset } = log
    const files = log.guarded(() => deleteOldSegments(log)) ?? []
    if (files.length > 0 || log.logStartOffset > logStartOffset) log.replica?.onRetention()
    return files
  }

  attachReplica(replica: LogReplica): void {
    this.#state.replica = replica
  }

  removeExpiredProducers(): void {
    const { producers, ports, options } = this.#state
    producers.removeExpired(expiryTimeMs(ports.scheduler), options.producerIdExpirationMs())
  }

  /** See ProducerState. */
  keepProducers(count: number): void {
    this.#state.producers.keep(count)
  }

  /** Sets the topic ID of a directory that has lost its `partition.metadata` file. */
  adoptTopicId(topicId: Uuid): void {
    this.#state.adoptTopicId(topicId)
  }

  /** Syncs all data, seals the indexes and takes a snapshot. Returns false if the log directory has failed. */
  async close(): Promise<boolean> {
    if (this.#state.isClosed) return true
    this.#state.close()
    this.#unsubscribe()
    return closeCleanly(this.#state)
  }

  scrub(fromOffset: number, pace: ScrubPace): ReturnType<typeof scrubLog> {
    return scrubLog(this.#state, fromOffset, pace)
  }

  /** Starts to copy the log into the new directory `path`, which is on another disk. */
  copierTo(path: string): LogCopier {
    return new LogCopier(this.#state, path)
  }

  /** Switches to a finished copy, which has been renamed to `directory`. */
  relocate(directory: string, ports: DiskLogPorts): void {
    this.#unsubscribe()
    this.#state.relocate(directory, ports)
    const { failure } = ports.logDirectory
    this.#unsubscribe = ports.logDirectory.onFailed((cause) => this.#failedListener(cause))
    if (failure === null) this.#state.notifyDurable()
    else this.#failedListener(failure)
  }

  /** Closes without writing, for a log that is deleted or set aside. */
  abandon(): void {
    this.#state.close()
    this.#unsubscribe()
    this.#state.access.invalidateReads()
    this.#state.tail.clear()
    this.#state.writer.abandon()
    this.#state.epochs.abandon()
    this.#state.forgetFiles()
  }
}
