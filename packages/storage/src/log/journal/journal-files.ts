/**
 * The files of one journal. Each is written to its full length before its first use and then reused, so that a sync
 * changes no file metadata. A file starts with the journal ID. The methods throw file system errors.
 */
import { assert, isDiskError, replaceFileDurably } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'
import { markAsJournaled } from '../../files/meta-properties.ts'
import { JOURNAL_ID_BYTES } from './journal-frame.ts'
import { formatReplayCheckpoint, NOTHING_TO_REPLAY, REPLAY_CHECKPOINT_FILE } from './replay-checkpoint.ts'
import type { ReplayCheckpoint } from './replay-checkpoint.ts'

/** Larger writes make Linux cache the file in larger pages, which every small sync would have to process. */
const ZEROS = Buffer.alloc(16 * 1024)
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
  /** The file may hold records of a log that has left the log directory. */
  mustBeErased: boolean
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
  replaceFileDurably(fs, checkpoint, formatReplayCheckpoint({ ...NOTHING_TO_REPLAY, incomplete }))
  for (const name of listJournalFiles(fs, directory)) removeAuxiliaryFile(fs, `${directory}/${name}`)
  fs.syncDirectory(directory)
  markAsJournaled(fs, directory, false)
  if (incomplete.length === 0) removeAuxiliaryFile(fs, checkpoint)
}

export class JournalFiles {
  readonly #directory: string
  readonly #size: JournalSize
  readonly #fs: FileSystem
  readonly #all: JournalFile[] = []
  #free: JournalFile[] = []
  /** Files with frames that a recovery would replay, oldest first. */
  #filled: JournalFile[] = []
  #current: JournalFile | null = null
  #position = 0
  #eraseThroughFrame = -1

  constructor(directory: string, size: JournalSize, fs: FileSystem) {
    this.#directory = directory
    this.#size = size
    this.#fs = fs
  }

  get count(): number {
    return this.#all.length
  }

  get sizeBytes(): number {
    return this.count * this.#size.fileBytes
  }

  get freeBytes(): number {
    const { fileBytes } = this.#size
    return this.#free.length * fileBytes + (this.#current?.mustBeErased === false ? fileBytes - this.#position : 0)
  }

  get needsErasure(): boolean {
    return this.#all.some(({ mustBeErased }) => mustBeErased)
  }

  /** The size that the journal can reach on this disk. */
  capacityBytes(): number {
    const { fileBytes, filesMax } = this.#size
    const affordable = (this.#fs.space(this.#directory).usableBytes + this.sizeBytes) * FREE_SPACE_SHARE
    return Math.max(this.count, Math.min(filesMax, Math.floor(affordable / fileBytes))) * fileBytes
  }

  /** Makes room for the next frame. Returns false if there is none. */
  reserve(frameBytes: number): boolean {
    const { fileBytes } = this.#size
    const fits = this.#current !== null && this.#position + frameBytes <= fileBytes
    if (fits) return true
    if (this.#free.length === 0 || JOURNAL_ID_BYTES + frameBytes > fileBytes) return false
    this.#leaveCurrent()
    this.#current = this.#free.pop()!
    this.#position = JOURNAL_ID_BYTES
    return true
  }

  /** Writes the frame for which room has been reserved. Returns the file to sync. */
  write(frame: readonly Buffer[], frameNumber: number): File {
    const current = this.#current
    assert(current !== null, 'a frame needs reserved room')
    current.file.writevSync(frame, this.#position)
    for (const { length } of frame) this.#position += length
    current.lastFrame = frameNumber
    if (frameNumber <= this.#eraseThroughFrame) current.mustBeErased = true
    return current.file
  }

  /** Frees the files that hold only frames below `firstFrame`. */
  freeBelow(firstFrame: number): void {
    this.#free.unshift(...this.#filled.filter(({ lastFrame }) => lastFrame < firstFrame))
    this.#filled = this.#filled.filter(({ lastFrame }) => lastFrame >= firstFrame)
  }

  /** Adds a file, which `offer` makes usable. Returns null if disk space or file descriptors are short. */
  async create(journalId: Buffer): Promise<JournalFile | null> {
    const path = `${this.#directory}/${journalFileName(this.count)}`
    let file: File | null = null
    try {
      file = this.#fs.open(path, 'create')
      file.writevSync([journalId], 0)
      await this.#fill(file)
      await this.#fs.syncDirectoryInBackground(this.#directory)
    } catch (error) {
      file?.close()
      if (!isDiskError(error) || !['ENOSPC', 'EDQUOT', 'EMFILE', 'ENFILE'].includes(error.code!)) throw error
      if (file !== null) removeAuxiliaryFile(this.#fs, path)
      return null
    }
    const created = { file, lastFrame: -1, mustBeErased: false }
    this.#all.push(created)
    return created
  }

  offer(file: JournalFile): void {
    this.#free.push(file)
  }

  /** Marks the files that hold, or will hold, the frames up to `frameNumber`. They stay usable meanwhile. */
  markForErasure(frameNumber: number): void {
    this.#eraseThroughFrame = frameNumber
    for (const file of this.#all) file.mustBeErased ||= file.lastFrame >= 0
  }

  /** Stops writing to a file that must be erased. No room may be reserved. */
  leaveMarkedFile(): void {
    if (this.#current?.mustBeErased === true) this.#leaveCurrent()
  }

  /** Overwrites one free file that is marked. Returns false if there is none. */
  async eraseOne(): Promise<boolean> {
    const marked = this.#free.find(({ mustBeErased }) => mustBeErased)
    if (marked === undefined) return false
    this.#free = this.#free.filter((file) => file !== marked)
    await this.#fill(marked.file)
    marked.lastFrame = -1
    marked.mustBeErased = false
    this.offer(marked)
    return true
  }

  close(): void {
    for (const { file } of this.#all.splice(0)) file.close()
  }

  #leaveCurrent(): void {
    if (this.#current !== null) this.#filled.push(this.#current)
    this.#current = null
  }

  async #fill(file: File): Promise<void> {
    const { fileBytes } = this.#size
    for (let position = JOURNAL_ID_BYTES; position < fileBytes;) {
      const length = Math.min(ZEROS.length - (position % ZEROS.length), fileBytes - position)
      file.writevSync([ZEROS.subarray(0, length)], position)
      position += length
      if (position % FILL_STEP_BYTES === 0 || position === fileBytes) await file.sync()
    }
  }
}
