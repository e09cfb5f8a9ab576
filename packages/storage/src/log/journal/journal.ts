/**
 * The journal of one log directory. It makes the small appends of many logs durable with one write and one sync. An
 * entry repeats bytes that are already written to a segment file, and only a recovery reads it.
 *
 * A frame is written only after the previous one is synced. A recovery therefore knows that only the last can be torn.
 */
import { assert } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import type { Segment } from '../segment/segment.ts'
import type { JournaledWriter, LogAddress, StagedRun, WriterJournal } from '../sync/writer-journal.ts'
import { syncFileNow } from '../sync/background-sync.ts'
import { SyncQueue } from '../sync/sync-queue.ts'
import type { SyncedLog } from '../sync/sync-queue.ts'
import type { TickEnd } from '../sync/tick-end.ts'
import type { JournalSize } from './journal-files.ts'
import { entryBytes, FrameBuilder, logKey } from './journal-frame.ts'
import { JournalSpace } from './journal-space.ts'
import type { JournalSpacePorts } from './journal-space.ts'
import { SlowDiskDetector } from './slow-disk.ts'
import type { SlowDiskLimits } from './slow-disk.ts'

export interface JournalOptions extends JournalSize {
  /** A larger write costs less with a sync of its own than with a second copy. */
  readonly writeBytesMax: number
  readonly slowDisk: SlowDiskLimits
  /** The total busy time of the event loop. A busy node notices the end of a sync late, even on a fast disk. */
  readonly loopActiveMs: () => number
  /** After this many consecutive writes, a log is the only busy one and cannot share a sync. */
  readonly soleWritesMax: number
}

export interface JournalPorts extends JournalSpacePorts {
  readonly tickEnd: TickEnd
}

export interface JournalStatistics {
  readonly sizeBytes: number
  readonly writtenBytes: number
  /** The writes that had to sync their own segment because the journal had no room. */
  readonly overflows: number
  /** The writes that synced their own segment because the disk was slow. */
  readonly slowDiskBypasses: number
  /** The logs that a corrupt journal had left incomplete at startup. */
  readonly incompleteAtStartup: number
}

interface Waiter {
  readonly writer: JournaledWriter
  readonly generation: number
  readonly endOffset: number
}

/** The journal counts as idle after one to two such intervals without a frame. */
const IDLE_MS = 100

/**
 * The state of the frames. An entry moves from `#waiting` to `#syncing` when its frame is written.
 *
 *     idle ──▶ requested ──▶ syncing ──▶ idle, or requested if entries are waiting
 */
type SyncState = 'idle' | 'requested' | 'syncing'

export class Journal implements WriterJournal, SyncedLog {
  /** Its own queue, so that a frame does not wait behind the syncs of segments. */
  readonly syncQueue: SyncQueue
  readonly #options: JournalOptions
  readonly #ports: JournalPorts
  readonly #space: JournalSpace
  readonly #disk: SlowDiskDetector
  /** The next frame. It has one entry for each of `#waiting`, and the files have reserved room for it. */
  readonly #frame = new FrameBuilder()
  #state: SyncState = 'idle'
  /** Empty while idle. */
  #waiting: Waiter[] = []
  /** The entries of the frame that is being synced. Empty in the other states. */
  #syncing: Waiter[] = []
  /** The size of that frame, or 0. */
  #syncingBytes = 0
  /** Runs while the last frame has entries. See `#confirmWhenIdle`. */
  #confirmation: TimerHandle | null = null
  /** Set while `close` waits for the last sync. */
  #onIdle: (() => void) | null = null
  /** The last writer, and how often it has written since another one did. The first writer counts as the only one. */
  #lastWriter: JournaledWriter | null = null
  #consecutiveWrites = Number.MAX_SAFE_INTEGER
  readonly #counts = { writtenBytes: 0, overflows: 0, slowDiskBypasses: 0, incompleteAtStartup: 0 }

  constructor(options: JournalOptions, ports: JournalPorts) {
    this.#options = options
    this.#ports = ports
    this.#space = new JournalSpace(options, ports)
    this.#disk = new SlowDiskDetector(options.slowDisk)
    this.syncQueue = new SyncQueue({ logsAtOnceMax: 1 }, ports)
  }

  get statistics(): JournalStatistics {
    return { sizeBytes: this.#space.files.sizeBytes, ...this.#counts }
  }

  /** The files may have bytes of the frames from `oldest` to before `next`. */
  get frames(): { readonly oldest: number; readonly next: number } {
    return { oldest: this.#space.files.oldestFrame, next: this.#space.files.nextFrame }
  }

  append(log: LogAddress, run: StagedRun, writer: JournaledWriter): boolean {
    const space = this.#space
    if (this.#isSoleWriter(writer) || run.sizeBytes > this.#options.writeBytesMax) return false
    if (run.sizeBytes > this.#writeBytesMaxOnSlowDisk() && this.#disk.isSlow(this.#ports.scheduler.monotonicMs())) {
      this.#counts.slowDiskBypasses++
      return false
    }
    if (!space.isActive || (this.#frame.isEmpty && !this.#prepareFrame())) return false
    const segment = space.segments.obtain(log, run.segment)
    if (!space.reserve(this.#frame.sizeBytes, entryBytes(segment.address, run))) {
      if (this.#counts.writtenBytes > 0) this.#counts.overflows++
      return false
    }
    this.#frame.add(segment.id, segment.address, run)
    this.#counts.writtenBytes += run.sizeBytes
    segment.lastFrame = space.files.nextFrame
    segment.unflushedBytes += run.sizeBytes
    this.#waiting.push({ writer, generation: writer.generation, endOffset: run.endOffset })
    if (this.#state === 'idle') this.#requestSync()
    return true
  }

  /** Without `segment`, it revokes the whole log. That must precede any other use of its files or of its address. */
  revoke(log: LogAddress, segment?: Segment): void {
    const { fs, logDirectory } = this.#ports
    const { segments } = this.#space
    const revoked = segments.find(log).filter(({ source }) => segment === undefined || source === segment)
    if (revoked.length === 0) return
    // After a failed sync, the journal may have the only durable copy, and a second sync would report success.
    if (logDirectory.failure !== null) throw logDirectory.failure
    try {
      for (const { path } of revoked) if (fs.exists(path)) syncFileNow(fs, path)
      segments.revoke(log, revoked)
      this.#space.record()
    } catch (error) {
      logDirectory.fail(error)
      throw error
    }
  }

  /** The log has moved into the trash, where a recovery also finds it. Deleting a topic thus waits for no sync. */
  trashed(log: LogAddress, directory: string): void {
    this.#space.segments.renamed(log, directory)
  }

  /** Takes over the result of the replay at startup. */
  setIncomplete(incomplete: ReadonlyMap<string, number>): void {
    this.#counts.incompleteAtStartup = incomplete.size
    for (const [key, endOffset] of incomplete) this.#space.incomplete.set(key, endOffset)
  }

  /** Returns an offset that the log had reached if it may lack records of a corrupt journal, or else null. */
  incompleteEndOffset(log: LogAddress): number | null {
    return this.#space.incomplete.get(logKey(log)) ?? null
  }

  /** Durably forgets the incomplete logs that `unrepaired` does not return. Throws file system errors. */
  forgetRepaired(unrepaired: () => readonly LogAddress[]): void {
    const { incomplete } = this.#space
    if (incomplete.size === 0) return
    const kept = new Set(unrepaired().map(logKey))
    const repaired = [...incomplete.keys()].filter((key) => !kept.has(key))
    for (const key of repaired) incomplete.delete(key)
    if (repaired.length > 0) this.#space.record()
  }

  /** Removes the journal. Call it after closing the logs, which has synced the segments in `closedDirectories`. */
  async close(closedDirectories: ReadonlySet<string>): Promise<void> {
    this.#confirmation?.cancel()
    await this.#space.stop()
    if (this.#state !== 'idle')
      await new Promise<void>((resolve) => {
        this.#onIdle = resolve
      })
    await this.#space
      .remove((path) => closedDirectories.has(path.slice(0, path.lastIndexOf('/'))))
      .catch((error: unknown) => this.#ports.logDirectory.fail(error))
  }

  /** For SyncQueue. */
  async beginSync(): Promise<void> {
    const { logDirectory, scheduler, tickEnd } = this.#ports
    const space = this.#space
    assert(this.#state === 'requested', 'a frame is written only after the previous one is synced')
    // Include this tick's appends, which would otherwise wait for one more sync.
    tickEnd.writeNow()
    this.#state = 'syncing'
    this.#syncing = this.#waiting
    this.#syncingBytes = this.#frame.sizeBytes
    this.#waiting = []
    if (logDirectory.failure !== null) return
    assert(this.#frame.isEmpty === (this.#syncing.length === 0), 'the frame has the entries of the waiting writers')
    try {
      const synced = space.files.write(this.#frame.finish(space.journalId, space.files.nextFrame)).sync()
      const idleBeforeMs = this.#loopIdleMs()
      space.startFlushing()
      await synced
      this.#disk.synced(this.#loopIdleMs() - idleBeforeMs, scheduler.monotonicMs())
    } catch (error) {
      logDirectory.fail(error)
    }
    if (logDirectory.failure !== null) return
    // Before the end of the tick, so that the acknowledgments leave in this tick and ahead of the next frame's write.
    for (const { writer, generation, endOffset } of this.#syncing) writer.journaled(endOffset, generation)
  }

  /** For SyncQueue. */
  endSync(): void {
    assert(this.#state === 'syncing', 'only a running sync can end')
    const synced = this.#syncing
    this.#syncing = []
    this.#syncingBytes = 0
    this.#state = 'idle'
    if (this.#waiting.length > 0) this.#requestSync()
    else this.#onIdle?.()
    if (this.#ports.logDirectory.failure !== null) return
    if (synced.length > 0 && this.#confirmation === null) this.#confirmWhenIdle()
  }

  #loopIdleMs(): number {
    return this.#ports.scheduler.monotonicMs() - this.#options.loopActiveMs()
  }

  #writeBytesMaxOnSlowDisk(): number {
    const { writeBytesMax, backlogBytes, backloggedWriteBytesMax } = this.#options.slowDisk
    return this.#syncingBytes + this.#frame.sizeBytes < backlogBytes ? writeBytesMax : backloggedWriteBytesMax
  }

  /** Makes the checks that hold for all entries of a frame. Returns false if the journal cannot take one. */
  #prepareFrame(): boolean {
    this.#space.growIfShort()
    return this.#space.files.count > 0
  }

  #requestSync(): void {
    assert(this.#state === 'idle', 'the journal has one requested sync at a time')
    this.#state = 'requested'
    this.syncQueue.request(this)
  }

  /** Follows the last frame with an empty one, so that a recovery cannot mistake its corruption for a torn write. */
  #confirmWhenIdle(): void {
    const space = this.#space
    const { nextFrame } = space.files
    this.#confirmation = null
    if (!space.isActive) return
    this.#confirmation = this.#ports.scheduler.after(IDLE_MS, () => {
      const isIdle = space.isActive && this.#state === 'idle' && space.files.nextFrame === nextFrame
      if (!isIdle || !space.reserve(this.#frame.sizeBytes, 0)) return this.#confirmWhenIdle()
      this.#confirmation = null
      this.#requestSync()
    })
  }

  #isSoleWriter(writer: JournaledWriter): boolean {
    this.#consecutiveWrites = writer === (this.#lastWriter ?? writer) ? this.#consecutiveWrites + 1 : 0
    this.#lastWriter = writer
    return this.#consecutiveWrites >= this.#options.soleWritesMax
  }
}
