/**
 * Owns the offsets whose records one log has lost, and their file. It is an index of the log's loss batches, which a
 * cluster link needs without a scan. A log that never had a loss has no file.
 */
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, Logger } from '@kavka/kernel'
import { readIrreplaceable } from '../../files/bad-block-file.ts'
import { formatOffsetRanges, parseOffsetRanges } from '../../files/checkpoint-text.ts'
import type { OffsetRange } from '../../partition-log.ts'

export const LOST_OFFSETS_FILE = 'lost-offsets-checkpoint'
export const LOST_OFFSETS_LOSS = 'earlier losses of records are then not reported'

/** Changes are durable when a method returns. The methods throw file system errors. */
export class LostOffsets {
  readonly #fs: FileSystem
  #directory: string
  #ranges: readonly OffsetRange[] = []
  /** Stored as the file's modification time, because earlier releases would reject a further field. */
  #lastLossMs = 0

  /** `names` are the files in the directory. */
  constructor(directory: string, names: readonly string[], ports: { fs: FileSystem; logger: Logger }) {
    this.#fs = ports.fs
    this.#directory = directory
    if (!names.includes(LOST_OFFSETS_FILE)) return
    const path = this.#path
    this.#lastLossMs = ports.fs.modifiedMs(path)
    const parsed = parseOffsetRanges(readIrreplaceable(ports.fs, path, LOST_OFFSETS_LOSS).toString())
    if (parsed.ok) this.#ranges = parsed.value
    else ports.logger.error({ path }, `Ignoring the list of lost offsets in ${path}: ${parsed.error}`)
  }

  /** Ascending, and neither overlapping nor adjacent. */
  get ranges(): readonly OffsetRange[] {
    return this.#ranges
  }

  /** The wall-clock time of the newest loss. Meaningless if there are no ranges. */
  get lastLossMs(): number {
    return this.#lastLossMs
  }

  /** Call it before the loss batch is written, so that a crash cannot hide the loss. */
  add(firstOffset: number, endOffset: number, lostMs: number): void {
    this.#lastLossMs = Math.max(this.#lastLossMs, lostMs)
    const before = this.#ranges.filter((range) => range.endOffset < firstOffset)
    const after = this.#ranges.filter((range) => range.firstOffset > endOffset)
    const touched = this.#ranges.slice(before.length, this.#ranges.length - after.length)
    const merged = {
      firstOffset: Math.min(firstOffset, touched[0]?.firstOffset ?? Infinity),
      endOffset: Math.max(endOffset, touched.at(-1)?.endOffset ?? 0),
    }
    this.#store([...before, merged, ...after])
  }

  /** The offsets from `offset` on will get other batches. */
  dropFrom(offset: number): void {
    if ((this.#ranges.at(-1)?.endOffset ?? 0) <= offset) return
    this.#store(
      this.#ranges
        .filter(({ firstOffset }) => firstOffset < offset)
        .map(({ firstOffset, endOffset }) => ({ firstOffset, endOffset: Math.min(endOffset, offset) })),
    )
  }

  relocate(directory: string): void {
    this.#directory = directory
  }

  get #path(): string {
    return `${this.#directory}/${LOST_OFFSETS_FILE}`
  }

  #store(ranges: readonly OffsetRange[]): void {
    replaceFileDurably(this.#fs, this.#path, formatOffsetRanges(ranges))
    this.#ranges = ranges
    this.#fs.setModifiedMs(this.#path, this.#lastLossMs)
  }
}
