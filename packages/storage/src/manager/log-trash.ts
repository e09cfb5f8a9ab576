/**
 * The logs of deleted topics on this node. A log in the trash is closed, so retention and compaction do not change it.
 * A disk error takes the log directory offline.
 */
import { replaceFileDurably, TimeSlicer } from '@kavka/kernel'
import type { FileSystem, Logger, Scheduler } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { offsetFileName } from '../files/log-directory-names.ts'
import { formatPartitionMetadata, PARTITION_METADATA_FILE } from '../files/partition-metadata.ts'
import { segmentsIn } from '../files/trash-manifest.ts'
import type { TrashedLog } from '../files/trash-manifest.ts'
import type { ReplicaDeletionReason } from '../log/deletion/deletion-reasons.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { inspectLog } from '../log/recovery/log-inspection.ts'
import type { InspectedLog } from '../log/recovery/log-inspection.ts'
import type { HeldLog } from './held-logs.ts'
import { inactiveLogs } from './inactive-logs.ts'
import type { InactiveLog, UnidentifiedLog } from './inactive-logs.ts'
import type { PartitionLogs } from './partition-logs.ts'
import type { TrashBin } from './trash-bin.ts'
import { TrashEvictor } from './trash-evictor.ts'

/** Identifies one log in the trash. */
export interface WantedLog {
  /** The ID of the deleted topic. */
  readonly topicId: Uuid
  readonly partition: number
  readonly directoryId: Uuid
}

export interface TrashedReplica extends WantedLog {
  readonly topic: string
  readonly sizeBytes: number
  readonly logStartOffset: number
  readonly endOffset: number
  readonly isCorrupt: boolean
  /** The log was found after an unclean shutdown, so it may have lost unsynced records. */
  readonly isRecovered: boolean
}

export interface VerifiedReplica extends TrashedReplica {
  /** Null if a segment file is missing. */
  readonly log: InspectedLog | null
}

export interface LogTrashDependencies {
  readonly logs: PartitionLogs
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly logger: Logger
}

interface RestoredTopic {
  readonly id: Uuid
  readonly name: string
}

export class LogTrash {
  readonly evictor: TrashEvictor
  readonly #bins: readonly TrashBin[]
  readonly #deps: LogTrashDependencies
  /** The last queued verification or restore of each topic. */
  readonly #busy = new Map<Uuid, Promise<unknown>>()
  /** The paths of logs whose new directory name is taken. The attempt to create such a log reports the conflict. */
  readonly #blocked = new Set<string>()
  #isClosed = false

  constructor(bins: readonly TrashBin[], deps: LogTrashDependencies) {
    this.#bins = bins
    this.#deps = deps
    this.evictor = new TrashEvictor(bins, (topicId) => this.#busy.has(topicId))
  }

  get topicIds(): ReadonlySet<Uuid> {
    return new Set(this.#onlineBins().flatMap((bin) => [...bin.topicIds]))
  }

  /** Sorted by partition. */
  replicasOf(topicId: Uuid): TrashedReplica[] {
    return this.#onlineBins()
      .flatMap((bin) => bin.logsOf(topicId).map((log) => replicaOf(bin, topicId, log)))
      .toSorted((one, other) => one.partition - other.partition)
  }

  /** The size of the trash of each online log directory. */
  sizes(): (readonly [directory: string, sizeBytes: number])[] {
    return this.#onlineBins().map((bin) => [bin.path, [...bin.topicIds].reduce((sum, id) => sum + bin.sizeOf(id), 0)])
  }

  /**
   * Returns the longest usable log of the partition with the first of the IDs that has one. If `assigned` is given, the
   * log must be in that log directory.
   */
  find(topicIds: readonly Uuid[], partition: number, assigned: Uuid | null): WantedLog | null {
    const bins = this.#onlineBins().filter(({ store }) => assigned === null || store.directory.directoryId === assigned)
    for (const topicId of topicIds) {
      const found = bins.flatMap((bin) =>
        bin
          .logsOf(topicId)
          .filter((log) => log.partition === partition && !this.#blocked.has(bin.pathOf(topicId, log)))
          .filter((log) => bin.guarded(() => bin.missingSegment(topicId, log) === null))
          .map((log) => replicaOf(bin, topicId, log)),
      )
      if (found.length > 0) return found.reduce((best, next) => (next.endOffset > best.endOffset ? next : best))
    }
    return null
  }

  /**
   * Closes the logs of the topics and moves them into the trash. Their partition names are free on return. If
   * `partitions` is given, the other logs stay in place.
   */
  put(topicIds: ReadonlySet<Uuid>, partitions?: ReadonlySet<number>): void {
    const { logs } = this.#deps
    for (const topicId of topicIds) {
      const ofTopic = logs.ofTopic(topicId).filter(({ log }) => partitions?.has(log.topicPartition.partition) !== false)
      for (const bin of this.#bins) {
        // Startup can find two logs of one partition. Each log directory keeps its longest one in the trash.
        const own = ofTopic.filter(({ store }) => store === bin.store)
        const sorted = own.toSorted((one, other) => one.log.logEndOffset - other.log.logEndOffset)
        const kept = new Map(sorted.map((one) => [one.log.topicPartition.partition, one]))
        for (const one of own) if (kept.get(one.log.topicPartition.partition) !== one) logs.markHeldStray(one)
        const entries = new Map(Array.from(kept.values(), (one) => [one.log.directory, closedEntryOf(one)]))
        for (const one of kept.values()) logs.release(one)
        if (kept.size > 0) bin.guarded(() => this.#moveIn(bin, topicId, entries))
      }
    }
    // A measurement can visit the whole trash, and empty logs give it nothing more to reclaim.
    for (const bin of this.#bins)
      if (topicIds.values().some((id) => bin.sizeOf(id) > 0)) bin.store.directory.space.measure()
  }

  /** `entries` is keyed by the directory of each log. */
  #moveIn(bin: TrashBin, topicId: Uuid, entries: ReadonlyMap<string, Omit<TrashedLog, 'segments'>>): void {
    const { fs } = this.#deps
    const logs = Array.from(entries, ([directory, entry]) => {
      return { ...entry, segments: segmentsIn(fs, directory).filter((base) => base < entry.endOffset) }
    })
    const partitions = new Set(logs.map(({ partition }) => partition))
    bin.markStray(topicId, ({ partition }) => partitions.has(partition))
    bin.add(topicId, logs)
    for (const [directory, entry] of entries) {
      bin.moveIn(directory, topicId, entry)
      bin.store.journal.trashed({ topicId, name: topicPartitionName(entry) }, bin.pathOf(topicId, entry))
    }
  }

  /** Reads each log of the topic in the trash. Verification never changes a log. */
  verify(topicId: Uuid): Promise<VerifiedReplica[]> {
    return this.#exclusively([topicId], async () => {
      const results: VerifiedReplica[] = []
      for (const bin of this.#bins) {
        const ofBin: VerifiedReplica[] = []
        await this.#forEachLog(bin, bin.logsOf(topicId), async (entry) => {
          ofBin.push({ ...replicaOf(bin, topicId, entry), log: await this.#inspect(bin, topicId, entry) })
        })
        if (bin.store.directory.state === 'online') results.push(...ofBin)
      }
      return results
    })
  }

  async #inspect(bin: TrashBin, topicId: Uuid, entry: TrashedLog): Promise<InspectedLog | null> {
    const path = bin.pathOf(topicId, entry)
    const ports = { ...this.#deps, isCancelled: () => this.#isClosed }
    const missing = bin.missingSegment(topicId, entry)
    const log = missing === null ? await inspectLog(path, entry, ports) : null
    if (this.#isClosed) return null
    const lastName = offsetFileName(entry.segments.at(-1) ?? 0, '.log')
    const shortfall =
      log !== null && log.endOffset < entry.endOffset ? `${path}/${lastName} ends at offset ${log.endOffset}` : null
    const problem = log === null ? `${missing} is missing` : (log.problem ?? shortfall)
    if (problem !== null)
      this.#deps.logger.warn(
        { event: 'trash-replica-incomplete', path, topicId },
        `The replica ${path} in the trash lacks records below offset ${entry.endOffset}: ${problem}`,
      )
    return log
  }

  /**
   * Makes the logs live with the topic's name and ID. No log of this name or ID may be created until `done` is called,
   * which happens as soon as the logs are visible.
   */
  restore(topic: RestoredTopic, wanted: readonly WantedLog[], done: () => void): void {
    const topicIds = [...new Set(wanted.map(({ topicId }) => topicId))]
    void this.#exclusively(topicIds, async () => {
      const restored: (HeldLog & { readonly highWatermark: number })[] = []
      for (const bin of this.#bins) {
        for (const topicId of topicIds) {
          const own = wanted.filter(
            (one) => one.topicId === topicId && one.directoryId === bin.store.directory.directoryId,
          )
          const partitions = new Set(own.map(({ partition }) => partition))
          if (partitions.size === 0) continue
          bin.guarded(() => bin.announceRestore(topicId, partitions, topic.id))
          const entries = bin.logsOf(topicId).filter(({ partition }) => partitions.has(partition))
          await this.#forEachLog(bin, entries, async (entry) => {
            const log = await this.#moveOut(bin, topicId, entry, topic)
            if (log !== null) restored.push({ log, store: bin.store, highWatermark: entry.highWatermark })
          })
        }
      }
      for (const { log, store, highWatermark } of restored) this.#deps.logs.hold({ log, store }, highWatermark)
      for (const bin of this.#bins) for (const topicId of topicIds) bin.guarded(() => bin.forgetMoved(topicId))
      if (!this.#isClosed) done()
    })
  }

  async #moveOut(bin: TrashBin, topicId: Uuid, entry: TrashedLog, topic: RestoredTopic): Promise<DiskLog | null> {
    const { fs, logs } = this.#deps
    const name = topicPartitionName({ topic: topic.name, partition: entry.partition })
    const [from, to] = [bin.pathOf(topicId, entry), `${bin.path}/${name}`]
    if (fs.exists(to)) {
      this.#blocked.add(from)
      return null
    }
    bin.store.forgetDeparted(name)
    bin.store.journal.revoke({ topicId, name: topicPartitionName(entry) })
    bin.store.journal.revoke({ topicId: topic.id, name })
    // In the trash, the directory name has the topic ID. The file matters only after the rename.
    replaceFileDurably(fs, `${from}/${PARTITION_METADATA_FILE}`, formatPartitionMetadata(topic.id))
    fs.rename(from, to)
    return logs.factory.load(bin.store, topic.id, { ...entry, topic: topic.name }, to)
  }

  /** Does nothing while the topic is being verified or restored. */
  erase(topicId: Uuid, partitions: ReadonlySet<number>, reason: ReplicaDeletionReason): void {
    this.#unlessBusy(topicId, (bin) => bin.erase(topicId, ({ partition }) => partitions.has(partition), reason))
  }

  /** Does nothing while the topic is being verified or restored. */
  markStray(topicId: Uuid, partitions: ReadonlySet<number>): void {
    this.#unlessBusy(topicId, (bin) => bin.markStray(topicId, ({ partition }) => partitions.has(partition)))
  }

  /** Erases the directories of purged topics that are neither live nor in the trash. */
  eraseInactive(kinds: readonly InactiveLog['kind'][], isMeant: (log: InactiveLog) => boolean): void {
    for (const bin of this.#bins) bin.guarded(() => bin.eraseInactive(kinds, isMeant))
  }

  strayLogs(): (InactiveLog | UnidentifiedLog)[] {
    return this.#bins.flatMap((bin) => bin.guarded(() => inactiveLogs(this.#deps.fs, bin.path, ['stray'])) ?? [])
  }

  /** Resolves when no log is being verified or restored. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#busy.values())
  }

  #unlessBusy(topicId: Uuid, work: (bin: TrashBin) => void): void {
    if (!this.#busy.has(topicId)) for (const bin of this.#bins) bin.guarded(() => work(bin))
  }

  #exclusively<Result>(topicIds: readonly Uuid[], work: () => Promise<Result>): Promise<Result> {
    const earlier = Promise.all(topicIds.flatMap((topicId) => this.#busy.get(topicId) ?? []))
    const result: Promise<Result> = earlier.then(work).finally(() => {
      for (const topicId of topicIds) if (this.#busy.get(topicId) === result) this.#busy.delete(topicId)
    })
    for (const topicId of topicIds) this.#busy.set(topicId, result)
    return result
  }

  async #forEachLog(
    bin: TrashBin,
    logs: readonly TrashedLog[],
    work: (log: TrashedLog) => Promise<void>,
  ): Promise<void> {
    const { directory } = bin.store
    const slicer = new TimeSlicer(this.#deps.scheduler)
    for (const log of logs) {
      if (this.#isClosed || directory.state !== 'online') return
      await work(log).catch((error: unknown) => directory.fail(error))
      await slicer.yieldIfExpired()
    }
  }

  #onlineBins(): TrashBin[] {
    return this.#bins.filter(({ store }) => store.directory.state === 'online')
  }
}

/** Writes the pending batches and returns the log's state. */
function closedEntryOf({ log, store }: HeldLog): Omit<TrashedLog, 'segments'> {
  log.flusher.settleFiles()
  const isReplicated = log.isHighWatermarkKnown
  return {
    topic: log.topicPartition.topic,
    partition: log.topicPartition.partition,
    sizeBytes: log.sizeBytes,
    endOffset: isReplicated ? log.durableEndOffset : log.logEndOffset,
    isCorrupt: log.corruption !== null,
    isRecovered: !isReplicated && store.shutdown === 'unclean',
    ...store.currentCheckpoints(log),
  }
}

function replicaOf({ store }: TrashBin, topicId: Uuid, log: TrashedLog): TrashedReplica {
  const { topic, partition, sizeBytes, logStartOffset, endOffset, isCorrupt, isRecovered } = log
  const { directoryId } = store.directory
  return { topicId, topic, partition, directoryId, sizeBytes, logStartOffset, endOffset, isCorrupt, isRecovered }
}
