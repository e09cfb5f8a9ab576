/** The records from `offset` on are not older than `time`, apart from the disorder within the source partitions. */
export interface Watermark {
  readonly offset: number
  readonly time: number
}

const PENDING_MAX = 1024

/** The name under which the metadata of a committed offset has the partition's watermark. */
export function watermarkEntryOf(topic: string): string {
  return `${topic}:watermark`
}

/** The watermark of one input partition. It never decreases. */
export class InputWatermark {
  /** The time to which the task advances its operators. */
  target: number
  /** At most `target`. All results up to this time have been sent, so downstream tasks can rely on it. */
  reached: number
  /** The watermarks whose offsets the task has not reached, in ascending order of time. */
  #pending: Watermark[] = []

  constructor(committed: number) {
    this.target = committed
    this.reached = committed
  }

  add(watermark: Watermark): void {
    if (watermark.time <= (this.#pending.at(-1)?.time ?? this.target)) return
    // Omitting a watermark only closes windows later.
    if (this.#pending.length >= PENDING_MAX) this.#pending = this.#pending.filter((_, index) => index % 2 === 0)
    this.#pending.push(watermark)
  }

  raise(time: number): void {
    this.target = Math.max(this.target, time)
  }

  /** All records before `offset` have been processed. */
  passOffset(offset: number): void {
    for (let [next] = this.#pending; next !== undefined && next.offset <= offset; [next] = this.#pending) {
      this.raise(next.time)
      this.#pending.shift()
    }
  }
}
