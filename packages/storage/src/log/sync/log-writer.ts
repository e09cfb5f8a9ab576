/**
 * Group commit for one log. The appends of an event-loop tick are written together at its end and then synced together.
 * The journal of the log directory syncs them where that pays. Otherwise the log syncs its own files, with at most one
 * sync in flight (see `SyncQueue`); later appends go into the next one.
 */
import { assert } from '@kavka/kernel'
import type { FileSystem, Scheduler } from '@kavka/kernel'
import { INDEX_SUFFIXES } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import { syncFile, syncOpenFile } from './background-sync.ts'
import type { NameSyncs } from './background-sync.ts'
import type { LogDirectory } from '../../log-directory.ts'
import type { Segment } from '../segment/segment.ts'
import type { SyncedLog, SyncQueue } from './sync-queue.ts'
import type { TickEnd } from './tick-end.ts'
import { WriteProgress } from './write-progress.ts'
import { writeRun } from './write-run.ts'
import type { JournaledWriter, LogAddress, StagedRun, WriterJournal } from './writer-journal.ts'

export interface LogWriterOptions {
  /** The log end offset. The log is durable up to `syncedEndOffset`. */
  readonly endOffset: number
  readonly syncedEndOffset: number
}

export interface LogWriterPorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly logDirectory: LogDirectory
  readonly tickEnd: TickEnd
  readonly scheduler: Scheduler
  readonly syncQueue: SyncQueue
  readonly nameSyncs: NameSyncs
  readonly journal: WriterJournal
  /** Called before each write. Throws file system errors. */
  readonly beforeWrite: () => void
}

/** The log that is written. */
export interface WrittenLog extends LogAddress {
  readonly config: { readonly flushMessages: number }
  readonly epochs: { writeInBackground(): Promise<void> }
  /** Called when a write or sync has advanced an end offset. */
  notifyDurable(): void
}

/** What the in-flight sync covers. */
interface SyncInFlight {
  readonly generation: number
  readonly target: number
  /** True if the sync includes indexes, snapshots, epochs or directories. */
  readonly coversNames: boolean
}

const NO_RUNS: readonly StagedRun[] = []

export class LogWriter implements SyncedLog, JournaledWriter {
  #ports: LogWriterPorts
  readonly #log: WrittenLog
  readonly #progress: WriteProgress
  /** Appended but not written. The runs follow the written end offset, and no two neighbors share a segment. */
  #staged = NO_RUNS
  /** True while `tickEnd` holds this writer, which is at least as long as anything is staged. */
  #isWriteScheduled = false
  /** Log files written since the last sync began. */
  #dirtySegments: Segment[] = []
  /** Sealed indexes and snapshots that the next sync must cover. */
  #dirtyPaths: string[] = []
  /** Directories that the next sync must cover. */
  #dirtyDirectories: string[] = []
  /** The next sync must write the leader epochs. */
  #hasDirtyEpochs = false
  /** True from the request of a sync until its end, so the queue holds this writer at most once. */
  #isSyncRequested = false
  /** Another sync was requested after the one in flight began. */
  #syncAgain = false
  /** Set only while `#isSyncRequested`. */
  #syncInFlight: SyncInFlight | null = null
  /** Callbacks for the end of the next sync. */
  #onSyncEnded: (() => void)[] = []
  #lastSyncMs: number
  /** The syncs of an abandoned log cover no files, so they make nothing durable. */
  #isAbandoned = false

  constructor(options: LogWriterOptions, ports: LogWriterPorts, log: WrittenLog) {
    this.#log = log
    this.#progress = new WriteProgress(options.endOffset, options.syncedEndOffset)
    this.#ports = ports
    this.#lastSyncMs = ports.scheduler.monotonicMs()
  }

  /** The log is written to the page cache up to this offset. */
  get writtenEndOffset(): number {
    return this.#progress.writtenEndOffset
  }

  /** Follows the written end, but waits while twice `flush.messages` records are unsynced. */
  get pacedEndOffset(): number {
    return this.#progress.pacedEndOffset
  }

  /** The records below this offset survive a power failure, in their segments or in the journal. */
  get durableEndOffset(): number {
    return this.#progress.durableEndOffset
  }

  get generation(): number {
    return this.#progress.generation
  }

  /** The log's own files are synced up to this offset, including the indexes and snapshots of all earlier segments. */
  get syncedEndOffset(): number {
    return this.#progress.syncedEndOffset
  }

  get hasUnsynced(): boolean {
    const isBehind = this.#staged.length > 0 || this.syncedEndOffset < this.writtenEndOffset
    return isBehind || this.#dirtySegments.length > 0 || this.hasDirtyNames || this.#syncInFlight !== null
  }

  /** Returns true if the directory has changes that no completed sync covers. */
  hasUnsyncedNames(directory: string): boolean {
    return this.#dirtyDirectories.includes(directory) || this.#ports.nameSyncs.isRunning(directory)
  }

  /** True if indexes, snapshots, epochs or directories are waiting for a sync. */
  get hasDirtyNames(): boolean {
    return this.#dirtyPaths.length + this.#dirtyDirectories.length > 0 || this.#hasDirtyEpochs
  }

  get #isSyncDue(): boolean {
    return this.#progress.unjournaledEndOffset - this.#progress.syncedEndOffset >= this.#log.config.flushMessages
  }

  get #awaitsNames(): boolean {
    return this.hasDirtyNames || this.#syncInFlight?.coversNames === true
  }

  /** True if a sync is due for writes that neither the journal nor the in-flight sync covers. */
  get #needsNextSync(): boolean {
    if (!this.#isSyncDue) return false
    const syncing = this.#syncInFlight
    return syncing?.generation !== this.generation || syncing.target < this.#progress.unjournaledEndOffset
  }

  /** How long ago the last sync began. */
  unsyncedMs(): number {
    return this.#ports.scheduler.monotonicMs() - this.#lastSyncMs
  }

  /** Stages `records` for a write at `position` at the end of the tick. The buffer must not change until then. */
  stage(segment: Segment, position: number, records: Buffer, nextOffset: number): void {
    const last = this.#staged.at(-1)
    if (last !== undefined && last.segment === segment) {
      assert(last.position + last.sizeBytes === position, 'staged bytes must be contiguous', { position })
      last.buffers.push(records)
      last.sizeBytes += records.length
      last.endOffset = nextOffset
    } else {
      const run = { segment, position, buffers: [records], sizeBytes: records.length, endOffset: nextOffset }
      // A push would allocate room for 17 runs, and only a roll adds a second one.
      this.#staged = last === undefined ? [run] : [...this.#staged, run]
    }
    this.#ports.logDirectory.space.staged(records.length)
    if (this.#isWriteScheduled) return
    this.#isWriteScheduled = true
    this.#ports.tickEnd.add(this)
  }

  /** Includes the segment's log file in the next sync. */
  coverSegment(segment: Segment): void {
    if (!this.#dirtySegments.includes(segment)) this.#dirtySegments.push(segment)
  }

  coverPath(path: string): void {
    if (!this.#dirtyPaths.includes(path)) this.#dirtyPaths.push(path)
  }

  coverDirectory(path: string): void {
    if (!this.#dirtyDirectories.includes(path)) this.#dirtyDirectories.push(path)
  }

  coverEpochs(): void {
    this.#hasDirtyEpochs = true
  }

  /** Call this before the segment is truncated. Throws file system errors. */
  revokeJournaled(segment: Segment): void {
    this.#ports.journal.revoke(this.#log, segment)
  }

  /** Call this before the segment is deleted or replaced. Throws file system errors. */
  forget(segment: Segment): void {
    this.revokeJournaled(segment)
    this.#dirtySegments = this.#dirtySegments.filter((dirty) => dirty !== segment)
    const gone = INDEX_SUFFIXES.map((suffix) => segment.path(suffix))
    this.#dirtyPaths = this.#dirtyPaths.filter((path) => !gone.includes(path))
  }

  /** For TickEnd. */
  writeAtTickEnd(): void {
    this.#isWriteScheduled = false
    if (this.write() && this.#needsNextSync) this.requestSync()
  }

  /** Writes the staged data immediately. Returns false if the log directory has failed. */
  write(): boolean {
    const { logDirectory } = this.#ports
    if (this.#staged.length === 0) return logDirectory.failure === null
    // Taken even after a failure, because other log directories can share the disk's accountant.
    const staged = this.#takeStaged()
    if (logDirectory.failure !== null) return false
    try {
      this.#ports.beforeWrite()
      for (const run of staged) this.#writeRun(run)
    } catch (error) {
      logDirectory.fail(error)
      return false
    }
    this.#progress.wrote(staged.at(-1)!.endOffset, this.#offerToJournal(staged))
    this.#pace()
    this.#log.notifyDurable()
    return true
  }

  /** Schedules a sync. An error fails the log directory. */
  requestSync(): void {
    if (this.#isSyncRequested) {
      this.#syncAgain = true
      return
    }
    this.#isSyncRequested = true
    const { syncQueue } = this.#ports
    if (this.#log.config.flushMessages <= 1) syncQueue.request(this, this.hasDirtyNames)
    else syncQueue.requestBackground(this)
  }

  /** Resolves when the segments are synced, or with false if the log has failed or is abandoned. */
  async sync(): Promise<boolean> {
    if (!this.write()) return false
    const target = this.#progress.writtenEndOffset
    const { logDirectory } = this.#ports
    const canSync = (): boolean => logDirectory.failure === null && !this.#isAbandoned
    // Wait only for the target offset, because ongoing appends keep segments dirty. A concurrent truncation can lower
    // the target.
    const isBehind = (): boolean => this.#progress.syncedEndOffset < Math.min(target, this.#progress.writtenEndOffset)
    while (canSync() && (isBehind() || this.#awaitsNames)) {
      await new Promise<void>((resolve) => {
        this.#onSyncEnded.push(resolve)
        this.requestSync()
      })
    }
    return canSync()
  }

  /**
   * Called after a truncation, once staged data has been written. `endOffset` can be beyond the old end if the log was
   * restarted.
   */
  truncated(endOffset: number): void {
    assert(this.#staged.length === 0, 'truncated with staged writes')
    this.#progress.truncated(endOffset)
    // An in-flight sync does not count after a truncation, and no further append may arrive to trigger another.
    if (this.#isSyncDue) this.requestSync()
  }

  /** Discards staged writes of a deleted log, because its files are gone or belong to a new log. */
  abandon(): void {
    this.#isAbandoned = true
    this.#discardPending()
  }

  #takeStaged(): readonly StagedRun[] {
    const staged = this.#staged
    this.#staged = NO_RUNS
    for (const { sizeBytes } of staged) this.#ports.logDirectory.space.unstaged(sizeBytes)
    return staged
  }

  #discardPending(): void {
    this.#takeStaged()
    this.#dirtySegments = []
    this.#dirtyPaths = []
    this.#dirtyDirectories = []
    this.#hasDirtyEpochs = false
  }

  /** Continues in another log directory, where everything that has been written is already durable. */
  relocate(ports: LogWriterPorts): void {
    assert(this.#staged.length === 0, 'moved with staged writes')
    this.#discardPending()
    this.#ports = ports
    this.#progress.synced(this.writtenEndOffset, this.generation)
  }

  /** For the journal. */
  journaled(endOffset: number, generation: number): void {
    if (this.#isAbandoned) return
    this.#progress.journaled(endOffset, generation)
    this.#log.notifyDurable()
  }

  /** For SyncQueue. */
  async beginSync(): Promise<void> {
    assert(this.#isSyncRequested && this.#syncInFlight === null, 'a log has one requested sync at a time')
    const { logDirectory } = this.#ports
    // Include this tick's appends, which would otherwise wait for one more sync.
    this.write()
    this.#syncInFlight = {
      generation: this.#progress.generation,
      target: this.#progress.writtenEndOffset,
      coversNames: this.hasDirtyNames,
    }
    this.#syncAgain = false
    this.#lastSyncMs = this.#ports.scheduler.monotonicMs()
    if (logDirectory.failure !== null) return
    try {
      await this.#syncDirty()
    } catch (error) {
      logDirectory.fail(error)
    }
  }

  /** For SyncQueue. */
  endSync(): void {
    assert(this.#syncInFlight !== null, 'only a running sync can end')
    const { generation, target } = this.#syncInFlight
    this.#syncInFlight = null
    this.#isSyncRequested = false
    const isSynced = this.#ports.logDirectory.failure === null && !this.#isAbandoned
    if (isSynced) {
      this.#progress.synced(target, generation)
      this.#pace()
      this.#log.notifyDurable()
      if (this.#syncAgain) this.requestSync()
    }
    for (const resolve of this.#onSyncEnded.splice(0)) resolve()
  }

  /** A replay only writes to existing files, so the log itself syncs a new segment or directory. */
  #offerToJournal(runs: readonly StagedRun[]): boolean {
    if (this.#log.config.flushMessages > 1 || runs.length > 1 || this.#awaitsNames) return false
    // The run cannot be durable before the log's next sync, which also covers it.
    if (this.#needsNextSync) return false
    return this.#ports.journal.append(this.#log, runs[0]!, this)
  }

  #pace(): void {
    this.#progress.pace(2 * this.#log.config.flushMessages)
  }

  /** Syncs everything that is dirty. Later changes are left for the next sync. */
  #syncDirty(): Promise<unknown> {
    const { fs, files, nameSyncs } = this.#ports
    const segments = this.#dirtySegments
    const paths = this.#dirtyPaths
    const directories = this.#dirtyDirectories
    this.#dirtySegments = []
    if (segments.length === 1 && !this.hasDirtyNames) return syncOpenFile(files, fs, segments[0]!.logPath)
    this.#dirtyPaths = []
    this.#dirtyDirectories = []
    const syncs = segments.map((segment) => syncOpenFile(files, fs, segment.logPath))
    for (const path of paths) syncs.push(syncFile(fs, path))
    for (const path of directories) syncs.push(nameSyncs.sync(path))
    if (this.#hasDirtyEpochs) syncs.push(this.#log.epochs.writeInBackground())
    this.#hasDirtyEpochs = false
    return Promise.all(syncs)
  }

  #writeRun(run: StagedRun): void {
    const file = this.#ports.files.file(run.segment.logPath)
    this.coverSegment(run.segment)
    writeRun(file, run)
  }
}
