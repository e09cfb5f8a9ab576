import type { Segments } from '../../state/segments.ts'
import { storeTagOf } from '../../state/store-tag.ts'
import type { OperatorContext, WatermarkFollower, Watermarks } from '../operator.ts'

interface Windows {
  readonly store: string
  /** The segments of each of the operator's stores, by store name. */
  readonly segments: ReadonlyMap<string, Segments>
  /** The time at which results were last emitted, if the committed metadata has it. */
  readonly emittedAt?: number
  /** Whether a closed window takes no more records, because its only result has been emitted. */
  readonly isFinal: boolean
  /** If true, and the result is not final, a record is late only if its window is no longer stored. */
  readonly hasDefaultGrace: boolean | undefined
  /** Emits the results of the windows that are closed at this time. */
  readonly close: ((time: number) => void) | undefined
}

/**
 * The time that closes the windows of one operator: the watermark of its input. In the test driver and beside a Java
 * member, it is the highest timestamp that reached the operator. It is committed with the processor metadata.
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
    const { store } = windows
    const { watermarks } = context
    const plan = watermarks?.register(store, this)
    this.store = store
    this.#context = context
    this.#windows = windows
    this.#segments = [...windows.segments.values()]
    // No store can have these names, because a topic name has no colon.
    this.#entry = `${store}:time`
    this.#newestEntry = plan?.isLimitedToNewest ? `${storeTagOf(store)}:n` : undefined
    this.followsWatermark = plan !== undefined || this.#segments.some(({ watermark }) => watermark !== undefined)
    if (watermarks !== undefined) this.#setStoreWatermark(-1)
    const emittedAt = watermarks === undefined ? (windows.emittedAt ?? -1) : this.#returnToPresent(watermarks)
    const timeReached = Math.max(emittedAt, ...this.#segments.map(({ expiryTime }) => expiryTime))
    // A Java instance leaves the entry missing or stale, but it does commit the task's stream time.
    if ((context.metadata.get(this.#entry) ?? -Infinity) >= timeReached) return
    context.metadata.set(this.#entry, this.followsWatermark ? timeReached : Math.max(context.streamTime, timeReached))
  }

  get current(): number {
    return this.#context.metadata.get(this.#entry) ?? -1
  }

  /** The close time of the emitted final results. It is ahead of the operator after the grace period was raised. */
  get emittedTo(): number {
    return this.#windows.isFinal ? (this.#context.metadata.get(this.store) ?? -Infinity) : -Infinity
  }

  /** The oldest window start, session end or join timestamp that a record can still update. */
  get retainedFrom(): number {
    if (!this.followsWatermark) return -Infinity
    let time = -Infinity
    for (const { retainedFrom } of this.#segments) time = Math.max(time, retainedFrom)
    return time
  }

  /** Returns the time at which a record with this timestamp is processed. */
  advance(timestamp: number): number {
    if (!this.followsWatermark) return this.#raise(this.#entry, timestamp)
    if (this.#newestEntry !== undefined && !this.#context.watermarks!.isFuture(timestamp))
      this.#raise(this.#newestEntry, timestamp)
    return this.current
  }

  /** The current record is late for the windows that are closed at the returned time. Call it after `advance`. */
  lateTimeOf(timestamp: number): number {
    const { watermarks } = this.#context
    if (!this.followsWatermark || watermarks === undefined) return this.current
    if (this.#windows.hasDefaultGrace === true && !this.#windows.isFinal) return -Infinity
    // A watermark can be a guess, so an updating result depends only on the record's own partition.
    const sourceTime = Math.min(watermarks.sourceTimeOf(timestamp), watermarks.presentMs)
    return this.#windows.isFinal ? Math.max(sourceTime, this.current) : sourceTime
  }

  follow(watermark: number, readersWatermark: number): boolean {
    if (watermark === Infinity) return true
    this.followsWatermark = true
    const limit = this.#newestEntry === undefined ? Infinity : (this.#context.metadata.get(this.#newestEntry) ?? -1)
    const isDone = this.#stepTo(Math.min(watermark, limit))
    this.#setStoreWatermark(Math.min(this.current, readersWatermark) - this.#context.watermarks!.closedRetentionMs)
    return isDone
  }

  unfollow(): boolean {
    if (!this.followsWatermark) return true
    const isDone = this.#stepTo(Math.max(...this.#segments.map(({ storeTime }) => storeTime)))
    this.#setStoreWatermark(isDone ? undefined : this.current)
    this.followsWatermark = !isDone
    return isDone
  }

  /** Releases before 0.7.0 followed timestamps from the future. Returns the time at which results were last emitted. */
  #returnToPresent(watermarks: Watermarks): number {
    const { presentMs, closedRetentionMs } = watermarks
    const { metadata, state } = this.#context
    const { store, segments, emittedAt = -1 } = this.#windows
    for (const [name, { watermark = -1, expiryTime }] of segments) {
      if (watermarks.isImplausible(watermark))
        state.rewind(name, expiryTime > presentMs ? presentMs - closedRetentionMs : expiryTime)
    }
    for (const entry of [this.#entry, this.#newestEntry ?? this.#entry])
      if (watermarks.isImplausible(metadata.get(entry) ?? -1)) metadata.set(entry, presentMs)
    if (!watermarks.isImplausible(emittedAt)) return emittedAt
    metadata.set(store, metadata.get(store)! - (emittedAt - presentMs))
    return presentMs
  }

  /** Emits at most one segment, because the watermark can jump over a whole backlog. */
  #stepTo(target: number): boolean {
    const { current } = this
    if (target <= current) return true
    const { close } = this.#windows
    const time = close ? Math.min(target, ...this.#segments.map((one) => one.nextStartAfter(current))) : target
    this.#raise(this.#entry, time)
    close?.(time)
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
