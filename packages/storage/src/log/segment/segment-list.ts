/** The segments of a log in offset order. Each ends where the next begins. */
import { assert } from '@kavka/kernel'
import type { Segment } from './segment.ts'

export class SegmentList {
  #segments: Segment[]
  /** The last of `#segments`. Each append needs it several times. */
  #active: Segment

  constructor(segments: readonly Segment[]) {
    assert(segments.length > 0, 'a log has at least one segment')
    this.#segments = [...segments]
    this.#active = segments.at(-1)!
  }

  get all(): readonly Segment[] {
    return this.#segments
  }

  get count(): number {
    return this.#segments.length
  }

  get active(): Segment {
    return this.#active
  }

  get first(): Segment {
    return this.#segments[0]!
  }

  get sizeBytes(): number {
    let sum = 0
    for (const segment of this.#segments) sum += segment.sizeBytes
    return sum
  }

  /** Returns the index of the segment that contains `offset`, or 0 for an earlier offset. */
  indexFor(offset: number): number {
    let low = 0
    let high = this.#segments.length - 1
    while (low < high) {
      const middle = (low + high + 1) >>> 1
      if (this.#segments[middle]!.baseOffset <= offset) low = middle
      else high = middle - 1
    }
    return low
  }

  /** Returns false if the segment has been removed or replaced. */
  has(segment: Segment): boolean {
    return this.#segments[this.indexFor(segment.baseOffset)] === segment
  }

  add(segment: Segment): void {
    assert(segment.baseOffset > this.active.baseOffset, 'segments must ascend', { baseOffset: segment.baseOffset })
    this.#segments.push(segment)
    this.#active = segment
  }

  /** Removes and returns the oldest `count` segments. At least one must remain. */
  takeFirst(count: number): Segment[] {
    assert(count < this.#segments.length, 'the active segment must stay')
    return this.#segments.splice(0, count)
  }

  /** Replaces adjacent sealed segments with one segment that has the same base offset. */
  replace(replaced: readonly Segment[], segment: Segment): void {
    const index = this.#segments.indexOf(replaced[0]!)
    assert(
      index >= 0 && replaced.every((old, distance) => this.#segments[index + distance] === old),
      'only neighbors are replaced',
    )
    assert(index + replaced.length < this.#segments.length, 'the active segment must stay')
    assert(segment.baseOffset === replaced[0]!.baseOffset, 'a segment must begin where those before it did')
    this.#segments.splice(index, replaced.length, segment)
  }

  /** Adds the segment that was split from the end of the first one. */
  insertSecond(segment: Segment): void {
    const [first, next] = this.#segments
    assert(first!.baseOffset < segment.baseOffset && segment.baseOffset < next!.baseOffset, 'segments must ascend')
    this.#segments.splice(1, 0, segment)
  }

  takeLast(): Segment {
    assert(this.#segments.length > 1, 'the first segment must stay')
    this.#active = this.#segments.at(-2)!
    return this.#segments.pop()!
  }

  replaceAll(segment: Segment): void {
    this.#segments = [segment]
    this.#active = segment
  }
}
