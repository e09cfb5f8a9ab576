import type { ConsumerRecord } from '@kavka/client'
import type { RecordOutput } from './record-outputs.ts'

export interface PrintedRecordsDependencies {
  readonly output: RecordOutput
  /** Commits the consumer's positions, which follow everything that was passed to `add`. */
  commit(): Promise<void>
  monotonicMs(): number
  pause(delayMs: number): Promise<void>
}

/** Time for a reader such as `head` to exit after it has read enough. */
export const READER_EXIT_MS = 250
/** Kafka's default for `auto.commit.interval.ms`. */
const COMMIT_INTERVAL_MS = 5_000

/**
 * Prints records, and commits their offsets when the reader has taken them. A reader such as `head` takes more from a
 * pipe than it uses, and then exits. With a pipe, the last record is therefore held back until the others are read, and
 * the reader must come back for it. The methods resolve with false if the reader has exited.
 */
export class PrintedRecords {
  readonly #deps: PrintedRecordsDependencies
  #held: ConsumerRecord | null = null
  /** Set while the positions are ahead of the committed offsets. */
  #commitDueMs: number | null = null

  constructor(deps: PrintedRecordsDependencies) {
    this.#deps = deps
  }

  get isHolding(): boolean {
    return this.#held !== null
  }

  /** `records` is empty if a filter has removed all records of a poll. */
  async add(records: readonly ConsumerRecord[]): Promise<boolean> {
    const { output } = this.#deps
    const dueMs = (this.#commitDueMs ??= this.#deps.monotonicMs() + COMMIT_INTERVAL_MS)
    if (records.length > 0) {
      const all = this.#held === null ? records : [this.#held, ...records]
      if (output.drained === undefined || all.length === 1) return this.#printAndCommit(all)
      this.#held = all.at(-1)!
      if (!(await output.write(all.slice(0, -1)))) return false
    }
    return this.#deps.monotonicMs() < dueMs || this.flush()
  }

  async flush(): Promise<boolean> {
    if (this.#held === null) return this.#commitDueMs === null || this.#printAndCommit([])
    if (!(await this.#deps.output.drained!())) return false
    await this.#deps.pause(READER_EXIT_MS)
    return this.#printAndCommit([this.#held])
  }

  async #printAndCommit(records: readonly ConsumerRecord[]): Promise<boolean> {
    const { output } = this.#deps
    if (records.length > 0 && !((await output.write(records)) && (await output.drained?.()) !== false)) return false
    this.#held = null
    this.#commitDueMs = null
    await this.#deps.commit()
    return true
  }
}
