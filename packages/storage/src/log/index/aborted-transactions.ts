/** The aborted transactions whose marker is in one segment, in memory and in the `.txnindex` and `.txncheck` files. */
import type { FileSystem } from '@kavka/kernel'
import { updateFile, readIfExists, readIfReadable, UNKNOWN, writeFileFrom } from './index-files.ts'
import { CHECKSUM_BYTES, checksumsOf, firstWrongEntry } from './transaction-checksums.ts'
import {
  encodeAbortedTransactions,
  readAbortedTransactions,
  TRANSACTION_INDEX_ENTRY_BYTES,
} from './transaction-index.ts'
import type { AbortedTransactionEntry } from './transaction-index.ts'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'

export interface AbortedTransactionsDependencies {
  readonly fs: FileSystem
  /** The segment's file paths, which change during a compaction swap or a move. */
  readonly files: { readonly directory: string; path(suffix: '.txnindex' | '.txncheck'): string }
}

/**
 * The result of reading the file: the valid prefix, whether that prefix is complete, and how many of its entries have a
 * checksum.
 */
interface Found {
  readonly entries: AbortedTransactionEntry[]
  readonly isWhole: boolean
  readonly checked: number
}

export class AbortedTransactions {
  readonly #fs: FileSystem
  readonly #files: AbortedTransactionsDependencies['files']
  readonly #baseOffset: number
  #entries: AbortedTransactionEntry[] | null = null
  /** The length of the valid prefix of the index file. */
  #heldBytes = UNKNOWN
  /** The number of leading entries whose checksums are on disk. */
  #checked = 0
  /** True if the files contain stale entries and must be truncated. */
  #mustCut = false

  constructor(options: { readonly baseOffset: number }, { fs, files }: AbortedTransactionsDependencies) {
    this.#baseOffset = options.baseOffset
    this.#fs = fs
    this.#files = files
  }

  /** Null if the index file is corrupt. `restore` repairs it. */
  get entries(): readonly AbortedTransactionEntry[] | null {
    if (this.#entries === null) this.#load()
    return this.#entries
  }

  /** Initializes the empty index of a new segment. */
  clear(): void {
    this.restore([])
  }

  add(entry: AbortedTransactionEntry): void {
    if (this.entries === null) this.restore([])
    this.#entries!.push(entry)
  }

  restore(entries: readonly AbortedTransactionEntry[]): void {
    this.#entries = [...entries]
    this.#heldBytes = UNKNOWN
    this.#checked = 0
  }

  /**
   * After a crash, keeps the synced entries below `offset`. Replay finds the remaining entries. If the valid part of
   * the file ends before `offset`, entries may be missing, so the index is treated as corrupt.
   */
  keepBelow(offset: number): void {
    const found = offset > this.#baseOffset ? this.#read() : nothingFound()
    if (!found.isWhole && (found.entries.at(-1)?.lastOffset ?? -1) < offset) return
    this.#accept(found)
    this.dropFrom(offset)
    this.#mustCut = true
  }

  /**
   * Drops entries whose marker is at or above `offset`. A corrupt index stays corrupt and is rebuilt from the remaining
   * batches.
   */
  dropFrom(offset: number): void {
    const { entries } = this
    if (entries === null) return
    this.#entries = entries.filter((entry) => entry.lastOffset < offset)
    this.#heldBytes = Math.min(this.#heldBytes, this.#entries.length * TRANSACTION_INDEX_ENTRY_BYTES)
    this.#checked = Math.min(this.#checked, this.#entries.length)
    this.#mustCut ||= this.#entries.length < entries.length
  }

  /** Writes the in-memory entries and returns the written paths. An empty index has no files. */
  write(): string[] {
    if (this.#entries === null) return []
    const sizeBytes = this.#entries.length * TRANSACTION_INDEX_ENTRY_BYTES
    if (this.#heldBytes === sizeBytes && !this.#mustCut) return []
    const written = sizeBytes > 0 ? this.#updateFiles(encodeAbortedTransactions(this.#entries)) : this.#remove()
    this.#heldBytes = sizeBytes
    this.#checked = this.#entries.length
    this.#mustCut = false
    return written
  }

  /** Removes the files of an index that recovery has emptied. */
  removeIfEmpty(): void {
    if (this.#entries?.length === 0) this.write()
  }

  #updateFiles(index: Buffer): string[] {
    const [indexPath, checksumsPath] = [this.#files.path('.txnindex'), this.#files.path('.txncheck')]
    updateFile(this.#fs, indexPath, index, this.#heldBytes)
    writeFileFrom(this.#fs, checksumsPath, checksumsOf(index, this.#checked), this.#checked * CHECKSUM_BYTES)
    return [indexPath, checksumsPath]
  }

  /**
   * The removal is synced. Otherwise a stale index could reappear below the recovery point, and recovery would trust
   * it.
   */
  #remove(): string[] {
    const paths = [this.#files.path('.txnindex'), this.#files.path('.txncheck')].filter((path) => this.#fs.exists(path))
    if (paths.length === 0) return []
    for (const path of paths) removeAuxiliaryFile(this.#fs, path)
    this.#fs.syncDirectory(this.#files.directory)
    return []
  }

  #load(): void {
    const found = this.#read()
    if (found.isWhole) this.#accept(found)
  }

  #accept({ entries, checked }: Found): void {
    this.#entries = entries
    this.#heldBytes = entries.length * TRANSACTION_INDEX_ENTRY_BYTES
    this.#checked = checked
  }

  #read(): Found {
    // If only the index is missing, its checksums show that it had entries.
    const index = readIfReadable(this.#fs, this.#files.path('.txnindex'), readOrEmpty)
    const checksums = readIfReadable(this.#fs, this.#files.path('.txncheck'), readOrEmpty)
    if (index === null || checksums === null) return { ...nothingFound(), isWhole: false }
    const wrong = firstWrongEntry(index, checksums)
    const sound = wrong === null ? index : index.subarray(0, wrong * TRANSACTION_INDEX_ENTRY_BYTES)
    const { entries, isWhole } = readAbortedTransactions(sound, this.#baseOffset)
    return {
      entries,
      isWhole: isWhole && wrong === null,
      checked: Math.min(entries.length, Math.floor(checksums.length / CHECKSUM_BYTES)),
    }
  }
}

function readOrEmpty(fs: FileSystem, path: string): Buffer {
  return readIfExists(fs, path) ?? Buffer.alloc(0)
}

function nothingFound(): Found {
  return { entries: [], isWhole: true, checked: 0 }
}
