/** Wraps the real log manager and reports every append, truncation and high watermark change to the checkers. */
import { ZERO_UUID } from '@kavka/protocol'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { LogManager, PartitionLog } from '@kavka/storage'
import type { MemoryFileSystem } from '@kavka/testkit'
import { batchesOnDisk, firstReturned, ShadowLog, shadowBatchesOf, validBatchesOf } from './shadow-log.ts'
import type { ShadowBatch } from './shadow-log.ts'

export interface ObservedReplica {
  readonly nodeId: NodeId
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  readonly log: PartitionLog
  readonly shadow: ShadowLog
}

export interface ReplicaObserver {
  /** A log was requested. `errorCode` is null if it existed or was created. */
  given(nodeId: NodeId, topicPartition: TopicPartition, errorCode: number | null): void
  opened(replica: ObservedReplica): void
  /** Replaces all other calls for a log that is compared by content. */
  cleanedLog?(nodeId: NodeId, log: PartitionLog): void
  /** A log that had lost its topic ID was assigned the ID from the metadata. */
  named(replica: ObservedReplica): void
  /** Batches from a client or coordinator are about to be appended. */
  appending(replica: ObservedReplica, records: Buffer): void
  appended(replica: ObservedReplica, from: number, by: 'leader' | 'follower'): void
  duplicate(replica: ObservedReplica): void
  /** The log is deleted or marked as stray. */
  forgotten(replica: ObservedReplica): void
  truncating(replica: ObservedReplica, endOffset: number, kind: 'cut' | 'start-over'): void
  /** The log was truncated and its state was rebuilt from the remaining data. */
  truncated(replica: ObservedReplica): void
  /** A truncation reduced the log end offset. The auxiliary files on disk reflect the truncation. */
  shortened(replica: ObservedReplica): void
  highWatermark(replica: ObservedReplica, highWatermark: number): void
  logStart(replica: ObservedReplica, logStart: number): void
  /** Retention advanced the log start offset from `fromOffset`. */
  expired?(replica: ObservedReplica, fromOffset: number): void
  /** Retention deleted the oldest segments. */
  segmentsDeleted(replica: ObservedReplica): void
}

/** The log manager's operations, which the replication interface hides. */
interface ManagedLog extends PartitionLog {
  applyRetention(): readonly string[]
  close(): Promise<boolean>
}

/** The corruption injected into this host's files. */
export interface Rot {
  isIn(directory: string): boolean
  /** True if any file was corrupted or lost writes. Journal damage leaves holes in segments that no fault touched. */
  isOnHost(): boolean
  /** Returns the batches of a partition at the time the last process stopped. */
  before(topicPartition: TopicPartition): readonly ShadowBatch[]
}

export class ObservedLogs {
  readonly #nodeId: NodeId
  readonly #manager: LogManager
  readonly #disk: MemoryFileSystem
  readonly #observer: ReplicaObserver
  readonly #rot: Rot
  readonly #isCleaned: (topic: string) => boolean
  readonly #replicas = new Map<PartitionLog, ObservedReplica>()
  readonly #closed = new Set<PartitionLog>()

  /** `isCleaned` selects topics that are compared by content (`cleaned-logs.ts`), not batch by batch. */
  constructor(
    options: { readonly nodeId: NodeId; readonly isCleaned: (topic: string) => boolean },
    dependencies: { manager: LogManager; disk: MemoryFileSystem; observer: ReplicaObserver; rot: Rot },
  ) {
    this.#nodeId = options.nodeId
    this.#isCleaned = options.isCleaned
    this.#manager = dependencies.manager
    this.#disk = dependencies.disk
    this.#observer = dependencies.observer
    this.#rot = dependencies.rot
    for (const log of this.#manager.logs()) this.#observe(log)
    this.#watch(this.#manager)
  }

  get replicas(): Iterable<ObservedReplica> {
    return this.#replicas.values()
  }

  /** True if all logs were closed cleanly. A log that has moved to the trash is no longer a replica. */
  get areClosed(): boolean {
    return [...this.#replicas.keys()].every(
      (log) => this.#closed.has(log) || (!this.#hasFailed && this.get(log.topicPartition) !== log),
    )
  }

  replica(topicPartition: TopicPartition): ObservedReplica | null {
    const log = this.#manager.get(topicPartition)
    return log === null ? null : (this.#replicas.get(log) ?? null)
  }

  /** Returns all logs, including unobserved ones. */
  logs(): Iterable<PartitionLog> {
    return this.#manager.logs()
  }

  get(topicPartition: TopicPartition): PartitionLog | null {
    return this.#manager.get(topicPartition)
  }

  /** Patches the methods in place, so that calls through any existing reference are observed. */
  #watch(manager: LogManager): void {
    const { getOrCreate, delete: deleteLog, markStray } = manager
    const observed: Pick<LogManager, 'getOrCreate' | 'delete' | 'markStray'> = {
      getOrCreate: (...asked) => {
        const hasLostId = manager.get(asked[0])?.topicId === ZERO_UUID
        const opened = getOrCreate.apply(manager, asked)
        this.#observer.given(this.#nodeId, asked[0], opened.ok ? null : opened.error.errorCode)
        if (opened.ok && !this.#replicas.has(opened.value)) this.#observe(opened.value)
        else if (opened.ok && hasLostId && !this.#isCleaned(asked[0].topic))
          this.#observer.named(this.#replicas.get(opened.value)!)
        return opened
      },
      delete: (topicPartition, reason) => {
        this.#forget(topicPartition)
        deleteLog.call(manager, topicPartition, reason)
      },
      markStray: (topicPartition) => {
        this.#forget(topicPartition)
        markStray.call(manager, topicPartition)
      },
    }
    Object.assign(manager, observed)
  }

  #forget(topicPartition: TopicPartition): void {
    const log = this.#manager.get(topicPartition)
    const replica = log === null ? undefined : this.#replicas.get(log)
    if (replica === undefined) return
    this.#replicas.delete(replica.log)
    this.#observer.forgotten(replica)
  }

  #observe(log: PartitionLog): void {
    if (this.#isCleaned(log.topicPartition.topic)) return this.#observer.cleanedLog?.(this.#nodeId, log)
    const shadow = new ShadowLog()
    const { topicPartition } = log
    const replica: ObservedReplica = {
      nodeId: this.#nodeId,
      topicPartition,
      log,
      shadow,
      // If a log has lost its partition.metadata file, it gets its topic ID when the partition appears in the metadata.
      get topicId() {
        return log.topicId
      },
    }
    for (const batch of this.#batchesOf(log)) {
      if (batch.last >= log.logStartOffset) shadow.append(batch)
      else shadow.belowStart.push(batch)
    }
    // Such a log does not know its end, but its files must keep all batches.
    if (log.awaitsRecovery !== true) shadow.truncate(log.logEndOffset)
    shadow.foundEnd = log.logEndOffset
    if (this.#rot.isIn(log.directory))
      shadow.returnedFrom = firstReturned(shadow.batches, this.#rot.before(log.topicPartition))
    for (const replaced of this.#replicas.keys())
      if (replaced.awaitsRecovery === true && replaced.directory === log.directory) this.#replicas.delete(replaced)
    this.#replicas.set(log, replica)
    this.#wrap(replica)
    this.#observer.opened(replica)
  }

  /**
   * Corrupted files may be unreadable, so use the previous content up to the reported log end offset. The disk may
   * instead have lost a truncation and the later writes. In that case, the disk holds an older valid log, which is used
   * unchanged.
   */
  #batchesOf(log: PartitionLog): readonly ShadowBatch[] {
    const isDamaged = this.#rot.isIn(log.directory) || (log.corruption !== null && this.#rot.isOnHost())
    if (!isDamaged) return batchesOnDisk(this.#disk, log.directory, shadowBatchesOf)
    const sound = batchesOnDisk(this.#disk, log.directory, validBatchesOf)
    return sound.at(-1)?.last === log.logEndOffset - 1 ? sound : this.#rot.before(log.topicPartition)
  }

  /** Patches the methods in place, so that calls through any existing reference are observed. */
  #wrap(replica: ObservedReplica): void {
    Object.assign(replica.log, {
      ...this.#appends(replica),
      ...this.#truncations(replica),
      ...this.#advances(replica),
      ...this.#close(replica),
    })
  }

  #appends(replica: ObservedReplica): Pick<PartitionLog, 'appendAsLeader' | 'appendAsFollower'> {
    const { log, shadow } = replica
    const observer = this.#observer
    const { appendAsLeader, appendAsFollower } = log
    const appended = (records: Buffer, by: 'leader' | 'follower'): void => {
      const from = shadow.batches.length
      for (const batch of shadowBatchesOf(records))
        if (batch.base >= shadow.end && batch.last < log.logEndOffset) shadow.append(batch)
      observer.appended(replica, from, by)
    }
    return {
      appendAsLeader: (...args) => {
        observer.appending(replica, args[0])
        const outcome = appendAsLeader.apply(log, args)
        if (outcome.kind === 'appended') appended(args[0], 'leader')
        if (outcome.kind === 'duplicate') observer.duplicate(replica)
        return outcome
      },
      appendAsFollower: (...args) => {
        const outcome = appendAsFollower.apply(log, args)
        if (outcome.kind === 'appended') appended(args[0], 'follower')
        return outcome
      },
    }
  }

  #truncations(replica: ObservedReplica): Pick<PartitionLog, 'truncateTo' | 'truncateFullyAndStartAt'> {
    const { log, shadow } = replica
    const observer = this.#observer
    const { truncateTo, truncateFullyAndStartAt } = log
    return {
      truncateTo: (endOffset) => {
        observer.truncating(replica, endOffset, 'cut')
        const { logEndOffset } = log
        if (!this.#cut(shadow, endOffset, () => truncateTo.call(log, endOffset))) return
        shadow.truncate(log.logEndOffset)
        observer.truncated(replica)
        if (log.logEndOffset < logEndOffset) observer.shortened(replica)
      },
      truncateFullyAndStartAt: (startOffset, reason, keptOffset) => {
        observer.truncating(replica, startOffset, 'start-over')
        if (this.#cut(shadow, 0, () => truncateFullyAndStartAt.call(log, startOffset, reason, keptOffset)))
          shadow.clear()
      },
    }
  }

  /**
   * Returns false if the disk failed. The log is then offline, and it is unknown how much of the truncated data
   * remains.
   */
  #cut(shadow: ShadowLog, from: number, cut: () => void): boolean {
    // No truncation happens on a disk that has already failed.
    if (!this.#hasFailed) shadow.cutFrom = from
    cut()
    if (this.#hasFailed) return false
    shadow.cutFrom = Infinity
    return true
  }

  get #hasFailed(): boolean {
    return this.#manager.directories.some(({ state }) => state !== 'online')
  }

  #close({ log }: ObservedReplica): Pick<ManagedLog, 'close'> {
    const { close } = log as ManagedLog
    return {
      close: async () => {
        const isClean = await close.call(log)
        if (isClean) this.#closed.add(log)
        return isClean
      },
    }
  }

  #advances(
    replica: ObservedReplica,
  ): Pick<ManagedLog, 'updateHighWatermark' | 'advanceLogStartOffset' | 'applyRetention'> {
    const log = replica.log as ManagedLog
    const observer = this.#observer
    const { updateHighWatermark, advanceLogStartOffset, applyRetention } = log
    const tiering = log.tiering!
    const { setAsideBefore } = tiering
    tiering.setAsideBefore = (startOffset, keptOffset) => {
      setAsideBefore.call(tiering, startOffset, keptOffset)
      observer.logStart(replica, log.logStartOffset)
    }
    return {
      updateHighWatermark: (highWatermark) => {
        updateHighWatermark.call(log, highWatermark)
        observer.highWatermark(replica, highWatermark)
      },
      advanceLogStartOffset: (startOffset) => {
        const moved = advanceLogStartOffset.call(log, startOffset)
        observer.logStart(replica, log.logStartOffset)
        return moved
      },
      applyRetention: () => {
        const before = log.logStartOffset
        const files = applyRetention.call(log)
        if (log.logStartOffset > before) observer.expired?.(replica, before)
        if (log.logStartOffset > before || files.length > 0) observer.segmentsDeleted(replica)
        return files
      },
    }
  }
}
