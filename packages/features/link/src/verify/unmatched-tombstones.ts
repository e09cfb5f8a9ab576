/** The tombstones that one log lacks. Compaction explains that only if the log has lost the deleted values too. */
import type { LogCursor } from './log-cursor.ts'

const KEY_BYTES_MAX = 32 << 20
export const ENTRY_BYTES = 80

export class UnmatchedTombstones {
  readonly #openLog: () => LogCursor
  readonly #offsets = new Map<string, number>()
  #keyBytes = 0

  constructor(openLog: () => LogCursor) {
    this.#openLog = openLog
  }

  get isFull(): boolean {
    return this.#keyBytes > KEY_BYTES_MAX
  }

  add(key: string, offset: number): void {
    if (!this.#offsets.has(key)) this.#keyBytes += key.length + ENTRY_BYTES
    this.#offsets.set(key, offset)
  }

  /** Reads the log again, and forgets the tombstones. Returns the offset of one whose key still has an older value. */
  async findMissed(): Promise<number | undefined> {
    const missed = new Set<number>()
    const cursor = this.#openLog()
    while (this.#offsets.size > 0 && (await cursor.peek()) !== null) {
      cursor.open()
      for (const { key, value, offset } of cursor.records.splice(0).toReversed()) {
        const tombstoneOffset = key === null ? undefined : this.#offsets.get(key.toString('latin1'))
        if (tombstoneOffset === undefined || offset < cursor.startOffset) continue
        if (value !== null && offset < tombstoneOffset) missed.add(tombstoneOffset)
        else missed.delete(tombstoneOffset)
      }
    }
    this.#offsets.clear()
    this.#keyBytes = 0
    return missed.values().next().value
  }
}
