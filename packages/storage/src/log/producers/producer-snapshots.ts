/** Manages the `.snapshot` files of one log. */
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, Logger } from '@kavka/kernel'
import { readSmallFileIfExists, unreadableFileError } from '../../files/bad-block-file.ts'
import { offsetFileName, parseSegmentFile } from '../../files/log-directory-names.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts'
import type { SnapshotBatches } from './producer-snapshot.ts'
import type { ProducerState } from './producer-state.ts'
import type { ProducerEntry } from './producer-entry.ts'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'

export const SNAPSHOT_LOSS = 'retries of idempotent producers can then be written twice'

export class ProducerSnapshots {
  #directory: string
  readonly #fs: FileSystem
  readonly #logger: Logger
  /** Ascending. */
  #offsets: number[]

  constructor(
    directory: string,
    names: readonly string[],
    dependencies: { readonly fs: FileSystem; readonly logger: Logger },
  ) {
    this.#directory = directory
    this.#fs = dependencies.fs
    this.#logger = dependencies.logger
    const files = names
      .map(parseSegmentFile)
      .filter((file) => file !== null && file.suffix === '.snapshot' && file.state === '')
    this.#offsets = files.map((file) => file!.offset).toSorted((a, b) => a - b)
  }

  /** Uses the files with the same names in another directory. */
  relocate(directory: string): void {
    this.#directory = directory
  }

  has(offset: number): boolean {
    return this.#offsets.includes(offset)
  }

  path(offset: number): string {
    return `${this.#directory}/${offsetFileName(offset, '.snapshot')}`
  }

  /**
   * Writes a snapshot without syncing it and returns its path. Does nothing if a snapshot already exists at this
   * offset. A state with a gap is not written, because the next startup would trust the snapshot and miss the
   * corruption.
   */
  take(state: ProducerState, kept: SnapshotBatches): string | null {
    const offset = state.endOffset
    if (state.hasGap || this.#offsets.includes(offset)) return null
    const path = this.path(offset)
    this.#fs.writeFile(path, encodeProducerSnapshot(state.entries, kept))
    this.#offsets = [...this.#offsets, offset].toSorted((a, b) => a - b)
    return path
  }

  /** Durably writes the snapshot at the start of a log. No replay could rebuild this state. */
  store(entries: readonly ProducerEntry[], offset: number): void {
    replaceFileDurably(this.#fs, this.path(offset), encodeProducerSnapshot(entries, 'all'))
    if (!this.has(offset)) this.#offsets = [...this.#offsets, offset].toSorted((a, b) => a - b)
  }

  /**
   * Loads the newest valid snapshot at or below `offsetMax`, or else an empty state at `offsetMin`, where the first
   * segment starts. Invalid snapshots are deleted. Throws if no replay can rebuild an unreadable one.
   */
  load(state: ProducerState, offsetMin: number, offsetMax: number): void {
    this.removeAbove(offsetMax)
    const candidates = this.#offsets.filter((offset) => offset >= offsetMin)
    const { isLoaded, invalid } = this.#loadNewest(state, candidates, offsetMin)
    if (!isLoaded) state.load([], offsetMin)
    for (const [offset, problem] of invalid) {
      const path = this.path(offset)
      // `take` does not sync, so a power cut ordinarily leaves an empty file in every busy partition.
      if (problem === null) this.#logger.debug({ path }, `Removing the empty producer snapshot ${path}`)
      else this.#logger.warn({ path }, `Removing a producer snapshot: ${path} is ${problem}`)
    }
    this.#remove((offset) => invalid.has(offset))
  }

  /**
   * Loads the newest valid snapshot at or below `offsetMax` into a separate state. Returns false if there is none, and
   * the caller must replay from `firstOffset`. Throws like `load`.
   */
  peek(state: ProducerState, offsetMax: number, firstOffset: number): boolean {
    const candidates = this.#offsets.filter((offset) => offset <= offsetMax)
    return this.#loadNewest(state, candidates, firstOffset).isLoaded
  }

  /** `invalid` has the problem of each skipped snapshot, or null if it is empty or missing. */
  #loadNewest(
    state: ProducerState,
    offsets: readonly number[],
    firstOffset: number,
  ): { isLoaded: boolean; invalid: ReadonlyMap<number, string | null> } {
    const invalid = new Map<number, string | null>()
    let unreadablePath: string | null = null
    for (const offset of offsets.toReversed()) {
      const path = this.path(offset)
      const file = readSmallFileIfExists(this.#fs, path)
      if (file === null || file.content.length === 0) {
        invalid.set(offset, null)
        continue
      }
      const decoded = decodeProducerSnapshot(file.content)
      if (decoded.ok) {
        state.load(decoded.value, offset)
        return { isLoaded: true, invalid }
      }
      if (file.isUnreadable) unreadablePath = path
      invalid.set(offset, file.isUnreadable ? 'unreadable' : `corrupt: ${decoded.error}`)
    }
    // Only a snapshot has the producers of deleted segments.
    if (unreadablePath !== null && firstOffset > 0) throw unreadableFileError(unreadablePath, SNAPSHOT_LOSS)
    return { isLoaded: false, invalid }
  }

  removeAbove(offset: number): void {
    this.#remove((candidate) => candidate > offset)
  }

  removeBelow(offset: number): void {
    this.#remove((candidate) => candidate < offset)
  }

  /** Deletes the snapshots below `offset` if a newer one exists. */
  removeReplacedBelow(offset: number): void {
    if (this.#offsets.some((candidate) => candidate >= offset)) this.removeBelow(offset)
  }

  /** Keeps the snapshots at segment base offsets, for truncation, and the newest one, for the next startup. */
  removeStrays(baseOffsets: ReadonlySet<number>): void {
    const newest = this.#offsets.at(-1)
    this.#remove((candidate) => candidate !== newest && !baseOffsets.has(candidate))
  }

  #remove(goes: (offset: number) => boolean): void {
    const gone = this.#offsets.filter(goes)
    if (gone.length === 0) return
    for (const offset of gone) removeAuxiliaryFile(this.#fs, this.path(offset))
    this.#offsets = this.#offsets.filter((offset) => !gone.includes(offset))
  }
}
