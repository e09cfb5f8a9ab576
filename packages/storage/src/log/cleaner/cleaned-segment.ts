/** The output segment of a compaction and its indexes. The files have a `.cleaned` suffix, which startup deletes. */
import { silentLogger } from '@kavka/kernel'
import type { Clock, File, FileSystem } from '@kavka/kernel'
import { BATCH_HEADER_BYTES } from '@kavka/protocol'
import { OpenFiles } from '../../files/open-files.ts'
import { BatchView } from '../batches/batch-view.ts'
import { IndexMemory } from '../index/index-memory.ts'
import type { AbortedTransactionEntry } from '../index/transaction-index.ts'
import { emptiedBatch } from './core/rewritten-batch.ts'
import { Segment } from '../segment/segment.ts'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'

/** Syncs are incremental, because syncing a gigabyte at once would stall other disk users. */
const UNSYNCED_BYTES_MAX = 8 * 1024 * 1024

export interface CleanedSegmentOptions {
  readonly directory: string
  readonly baseOffset: number
  readonly indexIntervalBytes: number
  /** The size of each write. */
  readonly pieceBytes: number
}

export class CleanedSegment {
  readonly #segment: Segment
  readonly #fs: FileSystem
  readonly #files: OpenFiles
  readonly #indexIntervalBytes: number
  readonly #directory: string
  readonly #pieceBytes: number
  #staged: Buffer
  #stagedBytes = 0
  #writtenBytes = 0
  #unsyncedBytes = 0
  readonly #skippedHeader = Buffer.alloc(BATCH_HEADER_BYTES)
  #endsWithGap = false

  constructor(options: CleanedSegmentOptions, dependencies: { readonly fs: FileSystem; readonly clock: Clock }) {
    const { fs, clock } = dependencies
    this.#fs = fs
    this.#files = new OpenFiles({ openFilesMax: 1 }, { fs })
    const ports = {
      fs,
      files: this.#files,
      clock,
      logger: silentLogger,
      indexMemory: new IndexMemory({ bytesMax: Infinity }),
    }
    this.#segment = new Segment({ ...options, sizeBytes: 0, state: '.cleaned' }, ports)
    this.#indexIntervalBytes = options.indexIntervalBytes
    this.#directory = options.directory
    this.#pieceBytes = options.pieceBytes
    this.#staged = Buffer.allocUnsafeSlow(options.pieceBytes)
    this.#removeFiles()
    this.#segment.create()
  }

  get sizeBytes(): number {
    return this.#segment.sizeBytes
  }

  /**
   * Drops a batch. The header of the last batch is kept, because recovery uses it to determine which segments were
   * replaced.
   */
  skip({ buffer, position }: BatchView): void {
    buffer.copy(this.#skippedHeader, 0, position, position + BATCH_HEADER_BYTES)
    this.#endsWithGap = true
  }

  /** Appends a copy of one batch. */
  add(bytes: Buffer): void {
    this.#endsWithGap = false
    this.#segment.note(new BatchView(bytes, 0), bytes.length, this.#indexIntervalBytes)
    if (this.#stagedBytes + bytes.length > this.#staged.length) this.#write()
    if (bytes.length > this.#staged.length) this.#staged = Buffer.allocUnsafeSlow(bytes.length)
    this.#stagedBytes += bytes.copy(this.#staged, this.#stagedBytes)
  }

  addAborted(entry: AbortedTransactionEntry): void {
    this.#segment.noteAborted(entry)
  }

  /** Syncs if enough unsynced data has accumulated. */
  async syncIfDue(): Promise<void> {
    if (this.#unsyncedBytes < UNSYNCED_BYTES_MAX) return
    this.#unsyncedBytes = 0
    await this.#file.sync()
  }

  /**
   * Makes the files and their directory entries durable. `modifiedMs` comes from the source segments and may be the
   * only indication of the records' age.
   */
  async finish(modifiedMs: number): Promise<void> {
    if (this.#endsWithGap) this.add(emptiedBatch(new BatchView(this.#skippedHeader, 0)))
    this.#write()
    for (const path of [this.#segment.logPath, ...this.#sealed()]) {
      const file = this.#fs.open(path, 'read-write')
      try {
        await file.sync()
      } finally {
        file.close()
      }
    }
    this.#files.closeAll()
    this.#fs.setModifiedMs(this.#segment.logPath, modifiedMs)
    await this.#fs.syncDirectoryInBackground(this.#directory)
  }

  /** Leaves the files to the next startup, for a log whose directory may have been renamed. */
  close(): void {
    this.#files.closeAll()
  }

  /** Deletes the files. */
  abandon(): void {
    this.#files.closeAll()
    this.#removeFiles()
  }

  get #file(): File {
    return this.#files.file(this.#segment.logPath)
  }

  #sealed(): readonly string[] {
    this.#segment.seal()
    return this.#segment.indexPaths()
  }

  #write(): void {
    if (this.#stagedBytes === 0) return
    this.#file.writevSync([this.#staged.subarray(0, this.#stagedBytes)], this.#writtenBytes)
    this.#writtenBytes += this.#stagedBytes
    this.#unsyncedBytes += this.#stagedBytes
    this.#stagedBytes = 0
    if (this.#staged.length > this.#pieceBytes) this.#staged = Buffer.allocUnsafeSlow(this.#pieceBytes)
  }

  #removeFiles(): void {
    for (const path of [this.#segment.logPath, ...this.#segment.indexPaths()])
      if (this.#fs.exists(path)) removeAuxiliaryFile(this.#fs, path)
  }
}
