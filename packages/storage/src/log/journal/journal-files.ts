/**
 * The files of one journal. Each is written to its full length before its first use and then reused, so that a sync
 * changes no file metadata. A file starts with the journal ID. The methods throw file system errors.
 *
 *     created ──▶ free ──▶ current ──▶ filled ──▶ free ...
 *
 * A file is in exactly one of these states. A recovery replays the current and the filled files. All other records in
 * the files are stale, and are overwritten with new frames or with zeros.
 */
import { assert, isOutOfSpace, isResourceShortage, replaceFileDurably } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'
import { markAsJournaled } from '../../files/meta-properties.ts'
import { JOURNAL_ID_BYTES } from './journal-frame.ts'
import { formatReplayCheckpoint, NOTHING_TO_REPLAY, REPLAY_CHECKPOINT_FILE } from './replay-checkpoint.ts'
import type { ReplayCheckpoint } from './replay-checkpoint.ts'

/** Larger writes make Linux cache the file in larger pages, which every small sync would have to process. */
const ZEROS = Buffer.alloc(16 * 1024)
const BLOCK_BYTES = 4096
/** A larger sync would delay the acknowledgments on a disk with limited throughput. */
const FILL_STEP_BYTES = 512 * 1024
/** The journal takes at most this share of the space that would be free without it. */
const FREE_SPACE_SHARE = 1 / 8

export interface JournalSize {
  readonly fileBytes: number
  readonly filesMax: number
}

export interface JournalFile {
  readonly file: File
  /** The last frame that was written to it, or -1. */
  lastFrame: number
  /** The first frame of its latest use. */
  firstFrame: number
  /** The oldest frame of which it may still have bytes, also stale ones. `oldestFrame <= firstFrame` */
  oldestFrame: number
  /** The end of the frames of its latest use. It returns to `JOURNAL_ID_BYTES` when they are to be erased. */
  framesEnd: number
  /** The file has only zeros from here on. `JOURNAL_ID_BYTES <= framesEnd <= usedEnd <= fileBytes` */
  usedEnd: number
}

export function journalFileName(index: number): string {
  return `${String(index).padStart(2, '0')}.journal`
}

export function listJournalFiles(fs: FileSystem, directory: string): string[] {
  return fs.list(directory).filter((name) => /^\d+\.journal$/.test(name))
}

/** Call this when the segments hold everything durably. */
export function removeJournal(fs: FileSystem, directory: string, incomplete: ReplayCheckpoint['incomplete']): void {
  const checkpoint = `${directory}/${REPLAY_CHECKPOINT_FILE}`
  const replayed = formatReplayCheckpoint({ ...NOTHING_TO_REPLAY, incomplete })
  const removeFiles = (): void => {
    for (const name of listJournalFiles(fs, directory)) removeAuxiliaryFile(fs, `${directory}/${name}`)
    fs.syncDirectory(directory)
  }
  try {
    replaceFileDurably(fs, checkpoint, replayed)
  } catch (error) {
    if (!isOutOfSpace(error)) throw error
    // On a full disk, the files go first. A crash in between then looks like a missing journal, which is safe.
    removeFiles()
    replaceFileDurably(fs, checkpoint, replayed)
  }
  removeFiles()
  markAsJournaled(fs, directory, false)
  if (incomplete.length === 0) removeAuxiliaryFile(fs, checkpoint)
}

export class JournalFiles {
  readonly #directory: string
  readonly #size: JournalSize
  readonly #fs: FileSystem
  /** In the order of their names. */
  readonly #all: JournalFile[] = []
  /** The last one is used next. Reusing the latest file lets the surplus ones stay erased. */
  readonly #free: JournalFile[] = []
  #current: JournalFile | null = null
  /** Oldest first. Their frames precede those of the current file. */
  #filled: JournalFile[] = []
  /** The size of the next frame, or 0. These bytes fit in the current file. */
  #reservedBytes = 0
  /** The current file takes only the reserved frame. */
  #isLeaving = false
  /** Frames are numbered without gaps, so a recovery notices a missing one. */
  #nextFrame = 0

  constructor(directory: string, size: JournalSize, fs: FileSystem) {
    this.#directory = directory
    this.#size = size
    this.#fs = fs
  }

  get count(): number {
    return this.#all.length
  }

  get nextFrame(): number {
    return this.#nextFrame
  }

  /** No file has bytes of an earlier frame. */
  get oldestFrame(): number {
    const used = this.#all.filter(({ usedEnd }) => usedEnd > JOURNAL_ID_BYTES)
    return used.reduce((oldest, { oldestFrame }) => Math.min(oldest, oldestFrame), this.#nextFrame)
  }

  get sizeBytes(): number {
    return this.count * this.#size.fileBytes
  }

  get freeBytes(): number {
    const { fileBytes } = this.#size
    return this.#free.length * fileBytes + fileBytes - (this.#current?.framesEnd ?? fileBytes)
  }

  get holdsFrames(): boolean {
    return this.#all.some(({ usedEnd }) => usedEnd > JOURNAL_ID_BYTES)
  }

  /** The size that the journal can reach on this disk. */
  capacityBytes(usableBytes: number): number {
    const { fileBytes, filesMax } = this.#size
    const affordable = (usableBytes + this.sizeBytes) * FREE_SPACE_SHARE
    return Math.max(this.count, Math.min(filesMax, Math.floor(affordable / fileBytes))) * fileBytes
  }

  /** Makes room for the next frame, which has grown to `frameBytes`. Returns false if there is none. */
  reserve(frameBytes: number): boolean {
    const { fileBytes } = this.#size
    if (this.#current === null || this.#current.framesEnd + frameBytes > fileBytes) {
      if (this.#free.length === 0 || JOURNAL_ID_BYTES + frameBytes > fileBytes) return false
      this.#leaveCurrent()
      this.#current = this.#free.pop()!
      this.#current.framesEnd = JOURNAL_ID_BYTES
    }
    this.#reservedBytes = frameBytes
    return true
  }

  /** Writes the frame `nextFrame`, for which room has been reserved. Returns the file to sync. */
  write(frame: readonly Buffer[]): File {
    const current = this.#current
    const frameBytes = frame.reduce((sum, { length }) => sum + length, 0)
    assert(current !== null && frameBytes === this.#reservedBytes, 'a frame has the size of its reserved room')
    assert(current.framesEnd + frameBytes <= this.#size.fileBytes, 'a frame never extends its file')
    current.file.writevSync(this.#padded(frame, current.framesEnd, frameBytes), current.framesEnd)
    if (current.framesEnd === JOURNAL_ID_BYTES) current.firstFrame = this.#nextFrame
    current.framesEnd += frameBytes
    setUsedEnd(current, Math.max(current.usedEnd, current.framesEnd))
    current.lastFrame = this.#nextFrame++
    this.#reservedBytes = 0
    if (this.#isLeaving) this.#leaveCurrent()
    return current.file
  }

  /** Stops writing to the current file before it is full, so that it can become free. */
  leaveEarly(): void {
    // A file without a new frame holds nothing to flush. Leaving it would keep its stale frames for another flush.
    if (this.#current?.framesEnd === JOURNAL_ID_BYTES) return
    const reservedBytes = this.#reservedBytes
    if (reservedBytes > 0 && this.#free.length === 0) {
      this.#isLeaving = true
      return
    }
    this.#leaveCurrent()
    if (reservedBytes > 0) this.reserve(reservedBytes)
  }

  /**
   * Frees the files that hold only frames below `firstFrame`, which must be durable in the replay checkpoint. Files
   * that have stayed free since the previous call are surplus, so their frames are to be erased.
   */
  freeBelow(firstFrame: number): void {
    assert(firstFrame <= this.#nextFrame, 'only written frames are given up')
    for (const surplus of this.#free) surplus.framesEnd = JOURNAL_ID_BYTES
    this.#free.push(...this.#filled.filter(({ lastFrame }) => lastFrame < firstFrame))
    this.#filled = this.#filled.filter(({ lastFrame }) => lastFrame >= firstFrame)
  }

  /** Adds a file, which `offer` makes usable. Returns null if disk space or file descriptors are short. */
  async create(journalId: Buffer, hasRoom: () => boolean): Promise<JournalFile | null> {
    const { fileBytes, filesMax } = this.#size
    assert(this.count < filesMax, 'the journal stays within its size')
    const path = `${this.#directory}/${journalFileName(this.count)}`
    let file: File | null = null
    try {
      file = this.#fs.open(path, 'create')
      file.writevSync([journalId], 0)
      for (let start = 0; start < fileBytes; start += FILL_STEP_BYTES) {
        writeZeros(file, Math.max(start, JOURNAL_ID_BYTES), Math.min(start + FILL_STEP_BYTES, fileBytes))
        await file.sync()
        // The rest of the file would use up the reserve.
        if (!hasRoom()) return this.#discard(file)
      }
      await this.#fs.syncDirectoryInBackground(this.#directory)
    } catch (error) {
      if (isResourceShortage(error)) return file && this.#discard(file)
      file?.close()
      throw error
    }
    const created = {
      file,
      firstFrame: 0,
      oldestFrame: 0,
      lastFrame: -1,
      framesEnd: JOURNAL_ID_BYTES,
      usedEnd: JOURNAL_ID_BYTES,
    }
    this.#all.push(created)
    return created
  }

  offer(file: JournalFile): void {
    assert(file.lastFrame < 0 && !this.#free.includes(file), 'a new file is offered once')
    this.#free.unshift(file)
  }

  /** Erases what the latest use of each file has left of earlier uses. Returns the paths to sync. */
  eraseTails(): string[] {
    const reused = this.#all.filter(
      (one) => one !== this.#current && one.framesEnd > JOURNAL_ID_BYTES && one.framesEnd < one.usedEnd,
    )
    for (const one of reused) eraseFrom(one, one.framesEnd)
    return reused.map(({ file }) => file.path)
  }

  /** Erases the next piece of a surplus file. Returns the path to sync, or null if nothing is left. */
  eraseSurplus(): string | null {
    const surplus = this.#free.find(({ framesEnd, usedEnd }) => framesEnd < usedEnd)
    if (surplus === undefined) return null
    eraseFrom(surplus, Math.max(surplus.framesEnd, surplus.usedEnd - FILL_STEP_BYTES))
    return surplus.file.path
  }

  close(): void {
    for (const { file } of this.#all.splice(0)) file.close()
  }

  /**
   * Appends zeros up to the end of a block that the frame enters. A reused file may have left the page cache, and a
   * write to a part of a block would then read that block on the event loop. The zeros replace only stale bytes.
   */
  #padded(frame: readonly Buffer[], start: number, frameBytes: number): readonly Buffer[] {
    const end = start + frameBytes
    const blockEnd = Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES
    if (blockEnd - BLOCK_BYTES < start) return frame
    return [...frame, ZEROS.subarray(0, Math.min(blockEnd, this.#size.fileBytes) - end)]
  }

  #discard(file: File): null {
    file.close()
    removeAuxiliaryFile(this.#fs, file.path)
    return null
  }

  #leaveCurrent(): void {
    if (this.#current !== null) this.#filled.push(this.#current)
    this.#current = null
    this.#isLeaving = false
  }
}

function eraseFrom(one: JournalFile, position: number): void {
  assert(one.framesEnd <= position && position <= one.usedEnd, 'only stale bytes are erased')
  writeZeros(one.file, position, one.usedEnd)
  setUsedEnd(one, position)
}

function setUsedEnd(one: JournalFile, position: number): void {
  one.usedEnd = position
  if (position === one.framesEnd) one.oldestFrame = one.firstFrame
}

function writeZeros(file: File, start: number, end: number): void {
  for (let position = start; position < end;) {
    const length = Math.min(ZEROS.length - (position % ZEROS.length), end - position)
    file.writevSync([ZEROS.subarray(0, length)], position)
    position += length
  }
}
