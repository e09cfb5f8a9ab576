/**
 * Keeps room in the journal, and owns the replay checkpoint. It adds files up to the journal's size, and flushes the
 * segments so that files can be reused. An idle journal has no work.
 *
 * The flushes also bound the life of a record in the journal. Its file is left when the next flush starts, and is free
 * when that flush ends. One flush later, the file has either been reused or is being erased.
 */
import { assert } from '@kavka/kernel'
import type { FileSystem, Random, Scheduler } from '@kavka/kernel'
import { markAsJournaled } from '../../files/meta-properties.ts'
import { ReplacedFile } from '../../files/replaced-file.ts'
import type { LogDirectory } from '../../log-directory.ts'
import { syncFile } from '../sync/background-sync.ts'
import { dueShare, takeSyncGroup } from './flush-plan.ts'
import { JournalFiles, removeJournal } from './journal-files.ts'
import type { JournalFile, JournalSize } from './journal-files.ts'
import { JOURNAL_ID_BYTES } from './journal-frame.ts'
import { JournaledSegments } from './journaled-segments.ts'
import type { JournaledSegment } from './journaled-segments.ts'
import { formatReplayCheckpoint, REPLAY_CHECKPOINT_FILE } from './replay-checkpoint.ts'

const FLUSH_STEP_MS = 100
/** The journal grows while less than this share of it is free. */
const FREE_SHARE_MIN = 1 / 4
const GROWTH_RETRY_MS = 10_000
/** One file takes new frames while the other is flushed. */
const FILES_MIN = 2
/** Leaving a file early wastes its rest. Under load, flushes are shorter than this, and the files fill up anyway. */
const LEAVE_INTERVAL_MS = 1_000

type Job = 'growth' | 'flush'

export interface JournalSpacePorts {
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logDirectory: LogDirectory
}

export class JournalSpace {
  readonly files: JournalFiles
  readonly segments = new JournaledSegments()
  /** See `ReplayCheckpoint`. */
  readonly incomplete = new Map<string, number>()
  readonly #size: JournalSize
  readonly #ports: JournalSpacePorts
  readonly #checkpoint: ReplacedFile
  #checkpointWrite: Promise<void> = Promise.resolve()
  #journalId: Buffer | null = null
  /** The segments hold the records of all earlier frames durably. It only rises, and never passes `files.nextFrame`. */
  #firstFrame = 0
  /** The bytes that logs have offered since the running flush began, including those that found no room. */
  #offeredBytes = 0
  /** At most one job of each kind runs. */
  readonly #running = new Map<Job, Promise<void>>()
  #growthDueMs = 0
  #leaveDueMs = 0
  #endPause: () => void = () => {}
  #isClosing = false

  constructor(size: JournalSize, ports: JournalSpacePorts) {
    const { fs, logDirectory } = ports
    this.#size = size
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

  /** Makes room for an entry of `entryBytes` in the next frame, which has `frameBytes` without it. */
  reserve(frameBytes: number, entryBytes: number): boolean {
    this.#offeredBytes += entryBytes
    return this.files.reserve(frameBytes + entryBytes)
  }

  startFlushing(): void {
    this.#run('flush', async () => {
      do await this.#flush()
      while (this.isActive && this.files.holdsFrames)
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
    while (left.length > 0) await this.#sync(takeSyncGroup(left))
    removeJournal(fs, logDirectory.path, [...this.incomplete])
  }

  get #isShort(): boolean {
    const { count, freeBytes, sizeBytes } = this.files
    const { filesMax, fileBytes } = this.#size
    return count < filesMax && freeBytes < Math.max(fileBytes / 2, sizeBytes * FREE_SHARE_MIN)
  }

  #run(job: Job, work: () => Promise<void>): void {
    if (this.#running.has(job) || !this.isActive) return
    const done = work().catch((error: unknown) => this.#ports.logDirectory.fail(error))
    this.#running.set(
      job,
      done.finally(() => this.#running.delete(job)),
    )
  }

  async #grow(): Promise<void> {
    const { files } = this
    const { fs, logDirectory, scheduler } = this.#ports
    const hasRoom = (): boolean => logDirectory.space.state === 'available'
    const created: JournalFile[] = []
    while (created.length === 0 || files.count < FILES_MIN) {
      const fits = hasRoom() && files.sizeBytes < files.capacityBytes(logDirectory.space.usableBytes())
      if (fits && files.count === 0) {
        await this.#recordInBackground()
        markAsJournaled(fs, logDirectory.path, true)
      }
      const file = fits && this.isActive ? await files.create(this.journalId, hasRoom) : null
      if (file === null) {
        this.#growthDueMs = scheduler.monotonicMs() + GROWTH_RETRY_MS
        break
      }
      created.push(file)
    }
    // A recovery reads only the files that the checkpoint counts.
    if (created.length > 0) await this.#recordInBackground()
    for (const file of created) files.offer(file)
  }

  async #flush(): Promise<void> {
    const { scheduler, fs } = this.#ports
    const { files, segments } = this
    const startMs = scheduler.monotonicMs()
    if (startMs >= this.#leaveDueMs) {
      this.#leaveDueMs = startMs + LEAVE_INTERVAL_MS
      files.leaveEarly()
    }
    this.#offeredBytes = 0
    const { nextFrame } = files
    const left = segments.all
    const facts = {
      segmentCount: left.length,
      capacityBytes: files.capacityBytes(this.#ports.logDirectory.space.usableBytes()),
    }
    for (const path of files.eraseTails()) await syncFile(fs, path)
    for (let share = 0; share < 1;) {
      await this.#pause()
      const erased = this.isActive ? files.eraseSurplus() : null
      if (erased !== null) await syncFile(fs, erased)
      share = dueShare({ ...facts, elapsedMs: scheduler.monotonicMs() - startMs, offeredBytes: this.#offeredBytes })
      while (this.isActive && left.length > facts.segmentCount * (1 - share)) await this.#sync(takeSyncGroup(left))
      if (!this.isActive) return
    }
    assert(left.length === 0, 'frames are given up only after all their segments are synced')
    assert(nextFrame >= this.#firstFrame, 'the first frame only rises')
    this.#firstFrame = nextFrame
    await this.#recordInBackground()
    segments.forgetBelow(nextFrame)
    files.freeBelow(nextFrame)
  }

  /** Uses its own descriptors. Linux reports a failed write once per descriptor, and the log must see it too. */
  #sync(segments: readonly JournaledSegment[]): Promise<unknown> {
    for (const segment of segments) segment.unflushedBytes = 0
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
