import type { Segments } from '../../state/segments.ts'
import { storeTagOf } from '../../state/store-tag.ts'
import type { OperatorContext, WatermarkFollower } from '../operator.ts'

interface Windows {
  readonly store: string
  /** The segments of each of the operator's stores, by store name. */
  readonly segments: ReadonlyMap<string, Segments>
  /** The time at which results were last emitted, if the committed metadata has it. */
  readonly emittedAt?: number
  /** Emits the results of the windows that are closed at this time. */
  readonly close: (time: number) => void
}

/**
 * The time that closes the windows of one operator. It is either the watermark of the operator's input, or the highest
 * timestamp that reached the operator. Java forgets it at a restart. Here it is committed with the processor metadata.
 */
export class OperatorTime implements WatermarkFollower {
  readonly store: string
  followsWatermark: boolean
  readonly #context: OperatorContext
  readonly #windows: Windows
  readonly #segments: readonly Segments[]
  readonly #entry: string
  /** Names the highest timestamp that reached the operator, if that limits its time. */
  readonly #newestEntry: string | undefined

  constructor(context: OperatorContext, windows: Windows) {
    const { store, emittedAt = -1 } = windows
    const plan = context.watermarks?.register(store, this)
    this.store = store
    this.#context = context
    this.#windows = windows
    this.#segments = [...windows.segments.values()]
    // No store can have these names, because a topic name has no colon.
    this.#entry = `${store}:time`
    this.#newestEntry = plan?.isLimitedToNewest ? `${storeTagOf(store)}:n` : undefined
    this.followsWatermark = plan !== undefined || this.#segments.some(({ watermark }) => watermark !== undefined)
    if (plan !== undefined) this.#setStoreWatermark(-1)
    const timeReached = Math.max(emittedAt, ...this.#segments.map(({ expiryTime }) => expiryTime))
    // A Java instance leaves the entry missing or stale, but it does commit the task's stream time.
    if ((context.metadata.get(this.#entry) ?? -Infinity) >= timeReached) return
    context.metadata.set(this.#entry, this.followsWatermark ? timeReached : Math.max(context.streamTime, timeReached))
  }

  get current(): number {
    return this.#context.metadata.get(this.#entry) ?? -1
  }

  /** Returns the time at which a record with this timestamp is processed. */
  advance(timestamp: number): number {
    if (!this.followsWatermark) return this.#raise(this.#entry, timestamp)
    if (this.#newestEntry !== undefined) this.#raise(this.#newestEntry, timestamp)
    return this.current
  }

  follow(watermark: number, readersWatermark: number): boolean {
    if (watermark === Infinity) return true
    this.followsWatermark = true
    const limit = this.#newestEntry === undefined ? Infinity : (this.#context.metadata.get(this.#newestEntry) ?? -1)
    const isDone = this.#stepTo(Math.min(watermark, limit))
    this.#setStoreWatermark(Math.min(this.current, readersWatermark))
    return isDone
  }

  unfollow(): boolean {
    if (!this.followsWatermark) return true
    const isDone = this.#stepTo(Math.max(...this.#segments.map(({ storeTime }) => storeTime)))
    this.#setStoreWatermark(isDone ? undefined : this.current)
    this.followsWatermark = !isDone
    return isDone
  }

  /** Passes at most one segment, because the watermark can jump over a whole backlog. */
  #stepTo(target: number): boolean {
    const { current } = this
    if (target <= current) return true
    const time = Math.min(target, ...this.#segments.map((segments) => segments.nextStartAfter(current)))
    this.#raise(this.#entry, time)
    this.#windows.close(time)
    return time === target
  }

  #setStoreWatermark(time: number | undefined): void {
    for (const store of this.#windows.segments.keys()) this.#context.state.setWatermark(store, time)
  }

  #raise(entry: string, timestamp: number): number {
    const time = this.#context.metadata.get(entry) ?? -1
    if (timestamp <= time) return time
    this.#context.metadata.set(entry, timestamp)
    return timestamp
  }
}
