/**
 * The delivery state of each offset of a share partition, from the start offset to the end offset. Adjacent offsets
 * with the same state share a run, so memory grows with the in-flight records and not with the offset range.
 */
import { assert } from '@kavka/kernel'
import { BACKOFF_FROM_COUNT } from '@kavka/protocol'

/**
 * Persisted states use Kafka's numbers. A record in the `archiving` state waits for its write to the dead-letter queue
 * (DLQ). A record in the `delayed` state waits for the deadline of its lock.
 */
export const DeliveryState = {
  available: 0,
  acquired: 1,
  acknowledged: 2,
  archiving: 3,
  archived: 4,
  delayed: 5,
} as const
export type DeliveryState = (typeof DeliveryState)[keyof typeof DeliveryState]

/**
 * The acquisition lock on records that were delivered together. The lock lasts until the member acknowledges the
 * records, leaves or times out.
 */
export interface RecordLock {
  readonly memberId: string
  readonly deadlineMs: number
  /** How many records it still holds. */
  held: number
  /** Set when the member has left or timed out. Records rolled back to this lock then become available. */
  isOver: boolean
}

export interface Delivery {
  readonly state: DeliveryState
  /** How many times the records were delivered. */
  readonly deliveryCount: number
  /** Set while acquired or delayed. */
  readonly lock: RecordLock | null
}

export interface DeliveryRun extends Delivery {
  readonly firstOffset: number
  /** Inclusive. */
  readonly lastOffset: number
}

/** Adjacent acknowledged and archived runs are not merged as long as there are at most this many runs. */
const EXACT_RUNS_MAX = 1_000

/** Runs are contiguous, and adjacent runs differ. */
export class DeliveryRuns {
  readonly #runs: DeliveryRun[] = []
  #startOffset: number
  #unsettled = 0
  #delayed = 0
  #dueRetries = 0
  #coalesceAbove = EXACT_RUNS_MAX

  constructor(startOffset: number) {
    this.#startOffset = startOffset
  }

  get startOffset(): number {
    return this.#startOffset
  }

  /** The offset after the last tracked one. */
  get endOffset(): number {
    return this.#runs.length === 0 ? this.#startOffset : this.#runs.at(-1)!.lastOffset + 1
  }

  /** The number of offsets that are neither acknowledged nor archived. */
  get unsettled(): number {
    return this.#unsettled
  }

  /** The number of unsettled offsets that are delayed. */
  get delayed(): number {
    return this.#delayed
  }

  /** The number of available offsets that have failed often enough for a backoff. */
  get dueRetries(): number {
    return this.#dueRetries
  }

  get runCount(): number {
    return this.#runs.length
  }

  /** The first offset that is neither acknowledged nor archived, or the end offset if there is none. */
  get firstUnsettled(): number {
    for (const run of this.#runs) if (!isSettled(run)) return run.firstOffset
    return this.endOffset
  }

  /** Tracks the offsets from the end offset through `lastOffset`. */
  append(lastOffset: number, delivery: Delivery): void {
    const firstOffset = this.endOffset
    assert(lastOffset >= firstOffset, 'nothing to append', { firstOffset, lastOffset })
    this.#count(lastOffset - firstOffset + 1, delivery)
    const last = this.#runs.pop()
    if (last !== undefined && isAlike(last, delivery))
      this.#runs.push(runOf(last.firstOffset, lastOffset, together(last, delivery)))
    else if (last !== undefined) this.#runs.push(last, runOf(firstOffset, lastOffset, delivery))
    else this.#runs.push(runOf(firstOffset, lastOffset, delivery))
  }

  /** Yields the runs that overlap the range, clipped to it. */
  *within(firstOffset: number, lastOffset: number): Iterable<DeliveryRun> {
    for (let index = this.#indexOf(firstOffset); index < this.#runs.length; index++) {
      const run = this.#runs[index]!
      if (run.firstOffset > lastOffset) return
      const isWhole = run.firstOffset >= firstOffset && run.lastOffset <= lastOffset
      yield isWhole ? run : runOf(Math.max(run.firstOffset, firstOffset), Math.min(run.lastOffset, lastOffset), run)
    }
  }

  all(): readonly DeliveryRun[] {
    return this.#runs
  }

  /** Sets the state of all offsets in the range, which must be tracked. */
  set(firstOffset: number, lastOffset: number, delivery: Delivery): void {
    assert(
      firstOffset >= this.#startOffset && lastOffset < this.endOffset && firstOffset <= lastOffset,
      'not in the window',
      { firstOffset, lastOffset },
    )
    let from = this.#indexOf(firstOffset)
    let to = from
    while (this.#runs[to]!.lastOffset < lastOffset) to++
    for (const run of this.within(firstOffset, lastOffset)) this.#count(run.firstOffset - run.lastOffset - 1, run)
    this.#count(lastOffset - firstOffset + 1, delivery)
    const first = this.#runs[from]!
    const last = this.#runs[to]!
    let start = firstOffset
    let end = lastOffset
    let outcome = delivery
    // Merge with a neighbor in the same state, which may be the remainder of a split run.
    const before = first.firstOffset < firstOffset ? first : this.#runs[--from]
    const after = last.lastOffset > lastOffset ? last : this.#runs[++to]
    const replaced: DeliveryRun[] = []
    if (before !== undefined && isAlike(before, delivery)) {
      start = before.firstOffset
      outcome = together(before, outcome)
    } else if (before !== undefined)
      replaced.push(before.lastOffset < firstOffset ? before : runOf(before.firstOffset, firstOffset - 1, before))
    if (after !== undefined && isAlike(after, delivery)) {
      end = after.lastOffset
      outcome = together(after, outcome)
    }
    replaced.push(runOf(start, end, outcome))
    if (after !== undefined && end === lastOffset)
      replaced.push(after.firstOffset > lastOffset ? after : runOf(lastOffset + 1, after.lastOffset, after))
    const begin = Math.max(0, from)
    this.#runs.splice(begin, Math.min(to, this.#runs.length - 1) - begin + 1, ...replaced)
  }

  /** Drops all state below `offset`, which may be beyond the end offset. */
  dropBefore(offset: number): void {
    if (offset <= this.#startOffset) return
    let whole = 0
    while (whole < this.#runs.length && this.#runs[whole]!.lastOffset < offset) {
      const run = this.#runs[whole++]!
      this.#count(run.firstOffset - run.lastOffset - 1, run)
    }
    this.#runs.splice(0, whole)
    const first = this.#runs[0]
    if (first !== undefined && first.firstOffset < offset) {
      this.#count(first.firstOffset - offset, first)
      this.#runs[0] = runOf(offset, first.lastOffset, first)
    }
    this.#startOffset = offset
  }

  /**
   * Merges adjacent acknowledged and archived runs once there are many runs. While a single record keeps the start
   * offset from advancing, the number of runs then depends only on the unsettled records.
   */
  coalesceSettled(): void {
    if (this.#runs.length <= this.#coalesceAbove) return
    let count = 0
    for (const run of this.#runs) {
      const last = this.#runs[count - 1]
      if (last === undefined || !isSettled(last) || !isSettled(run)) this.#runs[count++] = run
      else
        this.#runs[count - 1] = runOf(last.firstOffset, run.lastOffset, {
          ...together(last, run),
          state: DeliveryState.archived,
        })
    }
    this.#runs.length = count
    this.#coalesceAbove = count + EXACT_RUNS_MAX
  }

  /**
   * Returns the index of the run that contains the offset. Returns the number of runs if the offset is beyond the end.
   */
  #indexOf(offset: number): number {
    let low = 0
    let high = this.#runs.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#runs[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  #count(offsets: number, delivery: Delivery): void {
    if (!isSettled(delivery)) this.#unsettled += offsets
    if (delivery.state === DeliveryState.delayed) this.#delayed += offsets
    if (delivery.state === DeliveryState.available && delivery.deliveryCount >= BACKOFF_FROM_COUNT)
      this.#dueRetries += offsets
  }
}

export function isSettled({ state }: Delivery): boolean {
  return state === DeliveryState.acknowledged || state === DeliveryState.archived
}

export function lengthOf({ firstOffset, lastOffset }: Pick<DeliveryRun, 'firstOffset' | 'lastOffset'>): number {
  return lastOffset - firstOffset + 1
}

/**
 * Merged runs keep the higher delivery count, because the share coordinator treats a higher count as the newer state.
 */
function together(one: Delivery, other: Delivery): Delivery {
  return one.deliveryCount > other.deliveryCount ? one : other
}

function isAlike(one: Delivery, other: Delivery): boolean {
  if (one.state !== other.state || one.lock !== other.lock) return false
  return isSettled(one) || one.deliveryCount === other.deliveryCount
}

function runOf(firstOffset: number, lastOffset: number, { state, deliveryCount, lock }: Delivery): DeliveryRun {
  return { firstOffset, lastOffset, state, deliveryCount, lock }
}
