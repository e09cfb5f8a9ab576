/** A checkpoint file with one value per partition. It is read once at startup and replaced atomically. */
import { failure, success } from '@kavka/kernel'
import type { FileSystem, Logger, Result } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import {
  correctRepeatedEntries,
  formatPartitionValues,
  hasChecksumEntry,
  parsePartitionValues,
} from './checkpoint-text.ts'
import { readSmallFile, unreadableFileError } from './bad-block-file.ts'
import type { ParseValue, PartitionValue } from './checkpoint-text.ts'
import { ReplacedFile } from './replaced-file.ts'

/** No other file has these values, so this one lists its entries twice. Earlier releases use the last of each. */
export const LOG_START_OFFSET_FILE = 'log-start-offset-checkpoint'

export class PartitionCheckpointFile<T extends string | number> {
  readonly #fs: FileSystem
  readonly #file: ReplacedFile
  readonly #parseValue: ParseValue<T>
  readonly #repeatsEntries: boolean
  #hadChecksum = false
  #wasLost = false

  constructor(path: string, parseValue: ParseValue<T>, dependencies: { readonly fs: FileSystem }) {
    this.#fs = dependencies.fs
    this.#file = new ReplacedFile(path, dependencies)
    this.#parseValue = parseValue
    this.#repeatsEntries = path.endsWith(`/${LOG_START_OFFSET_FILE}`)
  }

  /** Also true while the file is being written. */
  get exists(): boolean {
    return this.#file.wasReplaced || this.#fs.exists(this.#file.path)
  }

  /** Whether `readOrEmpty` has found a checksum entry, which Kafka and release 0.3.0 do not write, or no entry. */
  get hadChecksum(): boolean {
    return this.#hadChecksum
  }

  /** Whether `readOrEmpty` has found the file empty or corrupt. */
  get wasLost(): boolean {
    return this.#wasLost
  }

  #decode(content: Buffer): Result<ReadonlyMap<string, T>, string> {
    const text = content.toString('utf8')
    this.#hadChecksum = hasChecksumEntry(text) || text === this.#format([])
    return this.#parse(text)
  }

  #parse(text: string): Result<ReadonlyMap<string, T>, string> {
    const parsed = parsePartitionValues(text, this.#parseValue)
    if (!parsed.ok) return failure(`${this.#file.path} is corrupt: ${parsed.error}`)
    return success(
      new Map(parsed.value.map(({ topicPartition, value }) => [topicPartitionName(topicPartition), value])),
    )
  }

  /**
   * A checkpoint that cannot be corrected is treated as empty, which makes recovery check more data. If that is not
   * harmless, pass the `loss` that it causes. An unreadable file then throws.
   */
  readOrEmpty(logger: Logger, loss?: string): Map<string, T> {
    const { path } = this.#file
    if (!this.#fs.exists(path)) return new Map()
    const { content, isUnreadable } = readSmallFile(this.#fs, path)
    const read = this.#decode(content)
    this.#wasLost = content.length === 0
    if (read.ok) return new Map(read.value)
    const text = this.#repeatsEntries ? correctRepeatedEntries(content) : null
    const corrected = text === null ? read : this.#parse(text)
    if (corrected.ok) {
      logger.warn({}, `${read.error}. Using the intact half of its entries; check the disk`)
      return new Map(corrected.value)
    }
    if (isUnreadable && loss !== undefined) throw unreadableFileError(path, loss)
    logger.error({}, read.error)
    this.#wasLost = true
    return new Map()
  }

  /** The file is durable when this returns. */
  replace(entries: readonly PartitionValue<T>[]): void {
    this.#file.replace(this.#format(entries))
  }

  /** Does not block the event loop. Unchanged content is not rewritten. */
  replaceInBackground(entries: readonly PartitionValue<T>[]): Promise<void> {
    return this.#file.replaceInBackground(this.#format(entries))
  }

  #format(entries: readonly PartitionValue<T>[]): string {
    return formatPartitionValues(this.#repeatsEntries ? [...entries, ...entries] : entries)
  }
}
