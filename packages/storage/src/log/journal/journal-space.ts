/**
 * Keeps room in the journal, and owns the replay checkpoint. It adds files up to the journal's size, flushes the
 * segments so that files can be reused, and erases the records of departed logs. An idle journal has no work.
 */
import type { FileSystem, Random, Scheduler } from '@kavka/kernel'
import { markAsJournaled } from '../../files/meta-properties.ts'
import { ReplacedFile } from '../../files/replaced-file.ts'
import type { LogDirectory } from '../../log-directory.ts'
import { syncFile } from '../sync/background-sync.ts'
import { dueShare } from './flush-plan.ts'
import { JournalFiles, removeJournal } from './journal-files.ts'
import type { JournalSize } from './journal-files.ts'
import { JOURNAL_ID_BYTES } from './journal-frame.ts'
import { JournaledSegments } from './journaled-segments.ts'
import type { JournaledSegment } from './journaled-segments.ts'
import { formatReplayCheckpoint, REPLAY_CHECKPOINT_FILE } from './replay-checkpoint.ts'

const FLUSH_STEP_MS = 100
/** Concurrent syncs share one commit of the file system. Half of the thread pool stays free. */
const SYNCS_AT_ONCE = 8
/** The journal grows while less than this share of it is free. */
const FREE_SHARE_MIN = 1 / 4
const GROWTH_RETRY_MS = 10_000

export interface JournalSpacePorts {
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logDirectory: LogDirectory
}

/** The writing side of the journal. */
export interface FrameSource {
  /** The number of the frame that takes new entries. */
  readonly nextFrame: number
  readonly offeredBytes: number
  /** Runs `action` as soon as no entry is waiting to be written. */
  betweenFrames(action: () => void): void
  /** Called in each step of a flush. */
  confirmIfIdle(): void
}

export class JournalSpace {
  readonly files: JournalFiles
  readonly segments = new JournaledSegments()
  /** See `ReplayCheckpoint`. */
  readonly incomplete = new Map<string, number>()
  readonly #size: JournalSize
  readonly #ports: JournalSpacePorts
  readonly #frames: FrameSource
  readonly #checkpoint: ReplacedFile
  #checkpointWrite: Promise<void> = Promise.resolve()
  #journalId: Buffer | null = null
  #firstFrame = 0
  readonly #running = new Map<'growth' | 'flush' | 'erasure', Promise<void>>()
  #growthDueMs = 0
  #endPause: () => void = () => {}
  #isClosing = false

  constructor(size: JournalSize, frames: FrameSource, ports: JournalSpacePorts) {
    const { fs, logDirectory } = ports
    this.#size = size
    this.#frames = frames
    this.#ports = ports
    this.files = new JournalFiles(logDirectory.path, size, fs)
    this.#checkpoint = new ReplacedFile(`${logDirectory.path}/${REPLAY_CHECKPOINT_FILE}`, { fs })
  }

  get journalId(): Buffer {
    return (this.#journalId ??= Buffer.from(this.#ports.random.bytes(JOURNAL_ID_BYTES)))
  }

  get isActive(): boolean {
    return !this.#isClosing && this.#ports.logDirectory.failure === null
  }

  growIfShort(): void {
    if (this.#isShort && this.#ports.scheduler.monotonicMs() >= this.#growthDueMs)
      this.#run('growth', () => this.#grow())
  }

  startFlushing(): void {
    this.#run('flush', async () => {
      do await this.#flush()
      while (this.isActive && (this.#firstFrame < this.#frames.nextFrame || this.files.needsErasure))
    })
  }

  /** Durably writes the replay checkpoint. Throws file system errors. */
  record(): void {
    this.#checkpoint.replace(this.#checkpointText())
  }

  /** Ends the background work. */
  async stop(): Promise<void> {
    this.#isClosing = true
    this.#endPause()
    await Promise.all(this.#running.values())
  }

  /** Removes the journal, after syncing the segments that closing the logs has not synced. */
  async remove(isSynced: (path: string) => boolean): Promise<void> {
    const { fs, logDirectory } = this.#ports
    this.files.close()
    if (logDirectory.failure !== null || !fs.exists(this.#checkpoint.path)) return
    const left = this.segments.all.filter(({ path }) => !isSynced(path))
    while (left.length > 0) await this.#sync(left.splice(0, SYNCS_AT_ONCE))
    removeJournal(fs, logDirectory.path, [...this.incomplete])
  }

  get #isShort(): boolean {
    const { count, freeBytes, sizeBytes } = this.files
    const { filesMax, fileBytes } = this.#size
    return count < filesMax && freeBytes < Math.max(fileBytes / 2, sizeBytes * FREE_SHARE_MIN)
  }

  #run(job: 'growth' | 'flush' | 'erasure', work: () => Promise<void>): void {
    if (this.#running.has(job) || !this.isActive) return
    const done = work().catch((error: unknown) => this.#ports.logDirectory.fail(error))
    this.#running.set(
      job,
      done.finally(() => this.#running.delete(job)),
    )
  }

  async #grow(): Promise<void> {
    const { files } = this
    const fits = files.sizeBytes < files.capacityBytes()
    if (fits && files.count === 0) {
      await this.#recordInBackground()
      markAsJournaled(this.#ports.fs, this.#ports.logDirectory.path, true)
    }
    const file = fits && this.isActive ? await files.create(this.journalId) : null
    if (file === null) {
      this.#growthDueMs = this.#ports.scheduler.monotonicMs() + GROWTH_RETRY_MS
      return
    }
    await this.#recordInBackground()
    files.offer(file)
  }

  async #flush(): Promise<void> {
    const { scheduler } = this.#ports
    const { files, segments } = this
    const frames = this.#frames
    frames.betweenFrames(() => files.leaveMarkedFile())
    const { nextFrame, offeredBytes: offeredBefore } = frames
    const left = segments.all
    const facts = { segmentCount: left.length, capacityBytes: files.capacityBytes() }
    const startMs = scheduler.monotonicMs()
    for (let share = 0; share < 1;) {
      await this.#pause()
      if (this.isActive) frames.confirmIfIdle()
      const elapsedMs = scheduler.monotonicMs() - startMs
      share = dueShare({ ...facts, elapsedMs, offeredBytes: frames.offeredBytes - offeredBefore })
      while (this.isActive && left.length > facts.segmentCount * (1 - share))
        await this.#sync(left.splice(0, SYNCS_AT_ONCE))
      if (!this.isActive) return
    }
    this.#firstFrame = nextFrame
    await this.#recordInBackground()
    segments.forgetBelow(nextFrame)
    files.freeBelow(nextFrame)
    this.#run('erasure', async () => {
      while (this.isActive && (await files.eraseOne()));
    })
  }

  /** Uses its own descriptors. Linux reports a failed write once per descriptor, and the log must see it too. */
  #sync(segments: readonly JournaledSegment[]): Promise<unknown> {
    return Promise.all(segments.map(({ path }) => syncFile(this.#ports.fs, path)))
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#ports.scheduler.after(FLUSH_STEP_MS, resolve)
      this.#endPause = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  #recordInBackground(): Promise<void> {
    this.#checkpointWrite = this.#checkpointWrite.then(() =>
      this.#checkpoint.replaceInBackground(this.#checkpointText()),
    )
    return this.#checkpointWrite
  }

  #checkpointText(): string {
    return formatReplayCheckpoint({
      journalId: this.journalId.toString('hex'),
      fileCount: this.files.count,
      fileBytes: this.#size.fileBytes,
      firstFrame: this.#firstFrame,
      revoked: this.segments.revokedIds,
      incomplete: [...this.incomplete],
    })
  }
}
