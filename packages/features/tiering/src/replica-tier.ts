/** The tier of one replica on this broker. It serves reads in every role, and runs a `TierLeader` while it leads. */
import { expiryTimeMs, failure, Signal, withRetentionGrace } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { MissingBatches, ReplicaBatches, TimestampedOffset } from '@kavka/storage'
import { isLost, isOutage } from './bucket/bucket.ts'
import type { TierError } from './bucket/bucket.ts'
import { partitionPrefix } from './bucket/layout.ts'
import { FollowerDeletion } from './follower-deletion.ts'
import { inheritedLocations, isInheriting, isRehearsed } from './inherited-objects.ts'
import { LogComparison } from './log-comparison.ts'
import { findCheckpoint } from './manifest/manifest-search.ts'
import { StoredPartition } from './manifest/stored-partition.ts'
import { PartitionBlocks } from './read/partition-blocks.ts'
import { errorCodeOf, TierReader } from './read/tier-reader.ts'
import type { TieringContext } from './tiering-context.ts'
import type { StepError } from './upload/leader-ports.ts'
import { commitChange, confirmLeadership } from './upload/tier-commits.ts'
import { TierLeader } from './upload/tier-leader.ts'

/** How long a follower waits for the metadata to show what its leader has done. */
const METADATA_WAIT_MS = 5_000
/** After this long without the upload in its metadata, an empty follower starts without the producer state. */
const CHECKPOINT_WAIT_MS = 60_000
/** A failed read is retried every second, so its log line is repeated only this often. */
const REPORT_INTERVAL_MS = 60_000

export interface TierProblem {
  readonly kind: StepError['kind']
  readonly message: string
  /** Wall time. */
  readonly sinceMs: number
}

export class ReplicaTier {
  readonly tierId: Uuid
  readonly view: PartitionView
  /** A requested check of the objects is `running` until the leader has repaired what it can, or has failed. */
  audit: 'wanted' | 'running' | 'done' = 'done'
  readonly elected: () => void
  readonly followerDeletion: FollowerDeletion
  readonly #context: TieringContext
  readonly #stored: StoredPartition
  readonly reader: TierReader
  readonly comparison = new LogComparison({
    state: () => this.state,
    batchesFrom: (offset) => this.reader.batchesFrom(offset),
    readManifest: () => this.follow(),
  })
  readonly #downloads = new Signal()
  #leader: { readonly epoch: number; readonly work: TierLeader } | null = null
  #problem: TierProblem | null = null
  #isLoadingProducers = false
  #reportedRead: { readonly kind: TierError['kind']; readonly atMs: number } | null = null

  constructor(tierId: Uuid, view: PartitionView, context: TieringContext, elected: (tier: ReplicaTier) => void) {
    this.elected = () => elected(this)
    this.tierId = tierId
    this.view = view
    this.#context = context
    const stored = new StoredPartition(
      context.bucket,
      partitionPrefix(context.clusterId, tierId, view.topicPartition.partition),
      (name) => inheritedLocations(context, { topicId: view.topicId, ...view.topicPartition }, name),
    )
    this.#stored = stored
    this.followerDeletion = new FollowerDeletion({
      view,
      state: () => this.state,
      until: (condition) => this.#until(condition),
      readManifest: () => this.follow(),
    })
    this.reader = new TierReader({
      stored,
      blocks: new PartitionBlocks(stored, context),
      clock: context.scheduler,
      batchWorkers: context.batchWorkers,
      state: () => this.state,
      localStartOffset: () => view.log.logStartOffset,
      downloaded: (error) => this.#downloaded(error),
    })
  }

  /** Why the background work of this replica fails, or null. */
  get problem(): TierProblem | null {
    return this.#context.identity.problem ?? this.#problem
  }

  get state(): TierPartition | null {
    const tier = this.#context.image().tiers.byId.get(this.tierId)
    return tier?.partitions.get(this.view.topicPartition.partition) ?? null
  }

  /** The number of objects that this leader knows to be missing. */
  get missingObjects(): number {
    return this.view.role === 'leader' ? (this.#leader?.work.audit.missing.length ?? 0) : 0
  }

  async nextDownload(timeoutMs: number): Promise<void> {
    const { count } = this.#downloads
    await this.#downloads.until(() => this.#downloads.count > count, this.#context.scheduler, timeoutMs)
  }

  async offsetForTimestamp(timestampMs: number, endOffset: number): Promise<Result<TimestampedOffset | null, number>> {
    const { scheduler, config } = this.#context
    const found = await new Promise<Result<TimestampedOffset | null, TierError> | null>((resolve) => {
      const timer = scheduler.after(config().remoteListOffsetsRequestTimeoutMs, () => resolve(null))
      void this.reader.offsetForTimestamp(timestampMs, endOffset).then((result) => {
        timer.cancel()
        resolve(result)
      })
    })
    if (found === null) return failure(ErrorCode.REQUEST_TIMED_OUT)
    if (found.ok) return found
    this.#reportRead(found.error)
    return failure(isOutage(found.error) ? ErrorCode.REQUEST_TIMED_OUT : errorCodeOf(found.error))
  }

  async raiseStartOffset(startOffset: number, timeoutMs: number): Promise<number> {
    const { scheduler } = this.#context
    const isLeading = this.#leadership()
    const deadlineMs = scheduler.monotonicMs() + timeoutMs
    if (await commitChange(this.#context, this, { startOffset }, { isLeading, deadlineMs })) return ErrorCode.NONE
    return isLeading() ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_LEADER_OR_FOLLOWER
  }

  async batchesFor({ firstOffset }: MissingBatches): Promise<ReplicaBatches> {
    const { state } = this
    if (state === null || firstOffset >= state.endOffset) return { kind: 'none' }
    if (firstOffset < state.startOffset) return { kind: 'none', nextOffset: state.startOffset }
    const read = await this.reader.batchesFrom(firstOffset)
    if (read.ok) return read.value === null ? { kind: 'none' } : { kind: 'batches', records: read.value }
    this.#reportRead(read.error)
    // An object that is not found may be in a directory that is not mounted, so its records do not count as lost.
    return { kind: read.error.kind === 'corrupt' ? 'none' : 'unknown' }
  }

  loadProducers(): void {
    if (this.#isLoadingProducers) return
    this.#isLoadingProducers = true
    void this.#loadProducers().finally(() => (this.#isLoadingProducers = false))
  }

  /** See `RecordStore.awaitsProducers`. Each call retries a failed load. */
  awaitsProducers(): boolean {
    const { log, lineage, role } = this.view
    if (log.tiering?.lacksProducers !== true) return false
    // A restore keeps no producers of its source, and its leader uploads nothing until the followers have the records.
    if (log.logEndOffset <= (lineage.loaded?.endOffset ?? -1)) return false
    // A leader's metadata has every upload from before its election, so it waits only for listed records.
    const { startOffset = 0, endOffset = 0 } = this.state ?? {}
    if (role === 'leader' && (log.logEndOffset <= startOffset || log.logEndOffset > endOffset)) return false
    this.loadProducers()
    return true
  }

  /** Runs one step of the leader's work, and returns whether another one is due. */
  async lead(): Promise<boolean> {
    const isLeading = this.#leadership()
    const { topicId, topicPartition, lineage } = this.view
    if (!isLeading() || lineage.access === 'loading' || isRehearsed(this.#context.image(), topicId)) {
      this.audit = 'done'
      return false
    }
    // The load starts here, so that the first write does not have to be rejected.
    this.awaitsProducers()
    if (this.#leader?.epoch !== this.view.leaderEpoch) {
      const context = this.#context
      const work = new TierLeader({
        ...context,
        view: this.view,
        stored: this.#stored,
        clock: context.calendar,
        config: () =>
          withRetentionGrace(context.topicConfig(this.view.topicPartition.topic), expiryTimeMs(context.calendar)),
        taskIntervalMs: () => context.config().remoteLogManagerTaskIntervalMs,
        state: () => this.state,
        isFromTrash: context.image().tiers.byId.get(this.tierId)!.topicId !== topicId,
        isInheriting: () => isInheriting(context.image(), topicId, topicPartition.partition),
        hasBackup: () => context.image().backup.current?.state === 'active',
        isLeading,
        confirmLeadership: async () => isLeading() && (await confirmLeadership(context, this)),
        commit: (change) => commitChange(context, this, change, { isLeading, deadlineMs: Infinity }),
      })
      this.#leader = { epoch: this.view.leaderEpoch, work }
    }
    const { work } = this.#leader
    if (this.audit === 'wanted') {
      work.audit.request()
      this.audit = 'running'
    }
    const step = await work.step()
    if (this.audit === 'running' && !(step.ok && step.value === 'repaired')) this.audit = 'done'
    if (isLeading()) this.#noteProblem(step.ok ? work.loss : step.error)
    return step.ok && step.value !== 'idle'
  }

  /**
   * A follower deletes its local records when its leader does, so it must reach the same bucket. Returns true if it has
   * read what the leader wrote.
   */
  async follow(): Promise<boolean> {
    const { state } = this
    if (state === null || state.manifestVersion === 0) return false
    // The manifest may be cached, or be in a copy of the bucket.
    const identified = await this.#context.identity.check('read')
    const read = identified.ok ? await this.#stored.manifest(state) : identified
    const isObsolete = (): boolean =>
      this.state?.manifestVersion !== state.manifestVersion || this.view.role !== 'follower'
    if (read.ok) this.#noteProblem(null)
    // The manifest is gone if a newer one has replaced it, and this broker may not know of that one yet.
    else if (!(await this.#until(isObsolete))) this.#noteProblem(read.error)
    return read.ok
  }

  /** Frees the state of an earlier leadership. */
  resigned(): void {
    if (this.#leader === null) return
    this.#leader = null
    this.#problem = null
  }

  #leadership(): () => boolean {
    const { view, tierId } = this
    const { image, stopped } = this.#context
    const epoch = view.leaderEpoch
    return () =>
      stopped.count === 0 &&
      view.role === 'leader' &&
      view.leaderEpoch === epoch &&
      image().tiers.byId.get(tierId)?.isDeleting === false
  }

  /** A start offset from DeleteRecords or retention has no checkpoint. The log then starts without producers. */
  async #loadProducers(): Promise<void> {
    const { log } = this.view
    const { logEndOffset } = log
    await this.#until(() => (this.state?.endOffset ?? 0) >= logEndOffset, CHECKPOINT_WAIT_MS)
    const { state } = this
    const manifest = await this.#stored.manifest(state)
    const found = manifest.ok
      ? await findCheckpoint(manifest.value.nodes, this.#stored.readPage, logEndOffset)
      : manifest
    const chunk = found.ok && found.value?.endOffset === logEndOffset ? found.value : null
    const read = chunk === null ? found : await this.#stored.producers(chunk)
    if (!read.ok) {
      const isReplaced = (): boolean => this.state?.manifestVersion !== state?.manifestVersion
      if (isLost(read.error) && (await this.#until(isReplaced))) return
      this.#reportRead(read.error)
      if (!isLost(read.error)) return
    }
    if (this.#context.stopped.count === 0 && this.view.role !== 'offline')
      log.tiering!.loadProducers(read.ok && Buffer.isBuffer(read.value) ? read.value : null, logEndOffset)
  }

  #until(condition: () => boolean, timeoutMs = METADATA_WAIT_MS): Promise<boolean> {
    const { changes, stopped, scheduler } = this.#context
    return changes.until(() => condition() || stopped.count > 0, scheduler, timeoutMs)
  }

  #downloaded(error: TierError | null): void {
    if (this.#context.stopped.count > 0) return
    // A follower can lack the metadata of a newer manifest.
    if (error !== null && (this.view.role === 'leader' || error.kind !== 'not-found')) this.#reportRead(error)
    this.#downloads.notify()
    this.view.recordsLoaded()
  }

  #reportRead({ kind, message }: TierError): void {
    const nowMs = this.#context.scheduler.monotonicMs()
    const isRepeated = kind === this.#reportedRead?.kind && nowMs < this.#reportedRead.atMs + REPORT_INTERVAL_MS
    if (this.#context.stopped.count > 0 || isRepeated) return
    this.#reportedRead = { kind, atMs: nowMs }
    const partition = topicPartitionName(this.view.topicPartition)
    const advice = kind === 'not-found' || kind === 'corrupt' ? 'Run `kavka bucket check`' : 'The read is retried'
    this.#context.logger.warn(
      { event: 'remote-read-failed', partition, reason: kind },
      `Failed to read partition ${partition} from the bucket: ${message}. ${advice}`,
    )
  }

  #noteProblem(error: StepError | null): void {
    // `BucketIdentity` reports this once for all replicas.
    if (error?.kind === 'unmarked') return
    const { logger, scheduler } = this.#context
    const partition = topicPartitionName(this.view.topicPartition)
    const before = this.#problem
    this.#problem = error && { ...error, sinceMs: before?.sinceMs ?? scheduler.wallMs() }
    if (error === null) {
      if (before !== null)
        logger.info({ event: 'tiering-resumed', partition }, `Tiered storage of partition ${partition} works again`)
    } else if (before?.kind !== error.kind) {
      const effect =
        error.kind === 'not-found'
          ? 'Check that every broker uses the same bucket (kavka.bucket.url), and run `kavka bucket check`'
          : 'Records that are not uploaded stay on the local disks, and the broker retries'
      logger.warn(
        { event: 'tiering-failed', partition, reason: error.kind },
        `Tiered storage of partition ${partition} failed: ${error.message}. ${effect}`,
      )
    }
  }
}
