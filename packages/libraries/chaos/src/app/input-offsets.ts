import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The sandbox skips offsets with one empty batch, whose offset delta has 32 bits. */
const OFFSET_MAX = 2 ** 31 - 1

/**
 * The next offset of each input partition. The program's database outlives the temporary clusters and may store
 * offsets, so no experiment reuses an offset of an earlier experiment or run.
 */
export class InputOffsets {
  readonly file: string
  /** By partition: the log start offset in this experiment. */
  readonly start: readonly number[]
  /** Also has the further partitions of earlier runs. */
  readonly #next: number[]

  constructor(directory: string, partitions: number) {
    this.file = join(directory, 'input-offsets.txt')
    const words = existsSync(this.file) ? (readFileSync(this.file, 'utf8').match(/\S+/g) ?? []) : []
    if (words.some((word) => !/^\d+$/.test(word) || Number(word) > OFFSET_MAX))
      throw new Error(`${this.file} must contain only offsets from 0 to ${OFFSET_MAX}. Correct or delete the file.`)
    this.#next = Array.from({ length: Math.max(partitions, words.length) }, (_, index) => Number(words[index] ?? 0))
    this.start = this.#next.slice(0, partitions)
  }

  /** Call this before the records are written, so that an interrupted run does not reuse their offsets either. */
  reserve(records: readonly { readonly partition: number }[]): void {
    for (const { partition } of records) this.#next[partition]!++
    writeFileSync(this.file, `${this.#next.join('\n')}\n`)
  }
}
