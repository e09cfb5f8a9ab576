/** The limits that a reader of a log's earlier state puts on retention and compaction. See `PinnedLog`. */

/** A backup that is slower than the producers must not fill the disk. */
const RETENTION_DELAY_MS_MAX = 600_000

export interface Pin {
  /** The reader needs the segments from this offset on. */
  neededOffset: number
  /** Records from this offset on may not replace earlier ones. */
  readonly stableOffset: number
  /** Tombstones and markers from this offset on stay. */
  readonly cleanedByAllOffset: number
}

export class LogPins {
  #pins: readonly Pin[] = []
  #delayedSinceMs: number | null = null

  add(pin: Pin): void {
    this.#pins = [...this.#pins, pin]
  }

  remove(pin: Pin): void {
    this.#pins = this.#pins.filter((other) => other !== pin)
  }

  /** Infinity without a pin. */
  lowest(offset: keyof Pin): number {
    return Math.min(...this.#pins.map((pin) => pin[offset]))
  }

  /** Returns how many of the expired segments, given by their end offsets, retention may delete now. */
  deletable(endOffsets: readonly number[], nowMs: number): number {
    const needed = this.lowest('neededOffset')
    const { length: count } = endOffsets.filter((endOffset) => endOffset <= needed)
    this.#delayedSinceMs = count === endOffsets.length ? null : (this.#delayedSinceMs ?? nowMs)
    return nowMs - (this.#delayedSinceMs ?? nowMs) < RETENTION_DELAY_MS_MAX ? count : endOffsets.length
  }
}
