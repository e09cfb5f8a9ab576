import { JoinStore } from '../../state/join-store.ts'
import type { StoreSpec } from '../../state/store-spec.ts'
import { UnmatchedStore } from '../../state/unmatched-store.ts'
import { defaultGraceOf, statedGraceOf } from './default-grace.ts'
import type { Serde } from '../../types/serde.ts'
import type { JoinWindows } from '../../types/windows.ts'
import type { Forward, JoinCounts, JoinOperator, OperatorContext } from '../operator.ts'
import { withTiming } from '../operator.ts'
import { OperatorTime } from './operator-time.ts'
import { StoreSerdes } from '../store-serdes.ts'

export interface StreamJoinOptions {
  readonly name: string
  readonly windows: JoinWindows
  /** Whether left records without a match are emitted. */
  readonly isLeft: boolean
  /** Whether right records without a match are also emitted. Implies `isLeft`. */
  readonly isOuter?: boolean
  readonly key: Serde<unknown>
  readonly leftValue: Serde<unknown>
  readonly rightValue: Serde<unknown>
}

interface Side {
  readonly store: JoinStore
  readonly serdes: StoreSerdes
  /** A record of this side matches records from this long before it to this long after it. */
  readonly before: number
  readonly after: number
  readonly emitsUnmatched: boolean
}

/** The stores have Java's names. An inner join lacks `unmatched`, whose values have the serde of their side. */
export function joinStoreSpecs({ name, windows, isLeft, isOuter }: StreamJoinOptions): {
  left: StoreSpec
  right: StoreSpec
  unmatched: StoreSpec | undefined
} {
  const retentionMs = windows.before + windows.after + statedGraceOf(windows)
  const retention = { retentionMs, extraRetentionMs: defaultGraceOf(windows) }
  return {
    left: { kind: 'join', name: `${name}${isOuter ? '-outer' : ''}-this-join-store`, ...retention },
    right: { kind: 'join', name: `${name}${isLeft ? '-outer' : ''}-other-join-store`, ...retention },
    unmatched: isLeft
      ? { kind: 'unmatched', name: `${name}-${isOuter ? 'outer' : 'left'}-shared-join-store` }
      : undefined,
  }
}

/** Joins two streams in a window, and forwards `[left, right]` as the value. The joiner is the next operator. */
export function streamJoin(options: StreamJoinOptions): JoinOperator {
  const { before, after, grace } = options.windows
  const delayMs = options.isLeft ? Math.max(after, options.isOuter ? before : 0) + grace : 0
  const store = joinStoreSpecs(options).left.name
  return withTiming<JoinOperator>({ kind: 'windowed', store, delayMs, graceMs: grace }, (context, forward) => {
    const join = new StreamJoin(options, context, forward)
    return {
      left: (key, value, timestamp) => join.process(true, key, value, timestamp),
      right: (key, value, timestamp) => join.process(false, key, value, timestamp),
    }
  })
}

function unmatchedPair(isLeftSide: boolean, value: unknown): unknown[] {
  return isLeftSide ? [value, null] : [null, value]
}

class StreamJoin {
  readonly #context: OperatorContext
  readonly #forward: Forward
  readonly #counts: JoinCounts
  readonly #grace: number
  readonly #left: Side
  readonly #right: Side
  readonly #unmatched: UnmatchedStore | undefined
  readonly #time: OperatorTime
  /** Names the timestamp that the next scan waits for. It is committed, so that a restart changes no result. */
  readonly #awaitedEntry: string

  constructor(options: StreamJoinOptions, context: OperatorContext, forward: Forward) {
    const { before, after, grace } = options.windows
    const { left, right, unmatched } = joinStoreSpecs(options)
    const open = (store: string, value: Serde<unknown>): Pick<Side, 'store' | 'serdes'> => ({
      store: context.state.store(store, JoinStore),
      serdes: new StoreSerdes(context.applicationId, { store, key: options.key, value }),
    })
    this.#context = context
    this.#forward = forward
    this.#grace = grace
    this.#awaitedEntry = `${left.name}:awaited`
    this.#left = { ...open(left.name, options.leftValue), before, after, emitsUnmatched: options.isLeft }
    this.#right = {
      ...open(right.name, options.rightValue),
      before: after,
      after: before,
      emitsUnmatched: options.isOuter === true,
    }
    this.#counts = context.joinCounts(options.name)
    this.#unmatched = unmatched && context.state.store(unmatched.name, UnmatchedStore)
    this.#time = new OperatorTime(context, {
      store: left.name,
      segments: new Map([
        [left.name, this.#left.store.segments],
        [right.name, this.#right.store.segments],
      ]),
      isFinal: false,
      hasDefaultGrace: options.windows.hasDefaultGrace,
      close: unmatched && ((time) => this.#emitUnmatched(time)),
    })
  }

  process(isLeftSide: boolean, key: unknown, value: unknown, timestamp: number): void {
    const time = this.#time.advance(timestamp)
    const side = isLeftSide ? this.#left : this.#right
    if (key === null) {
      if (side.emitsUnmatched && value !== null) return this.#forward(null, unmatchedPair(isLeftSide, value), timestamp)
      return this.#context.dropped('null-key')
    }
    const keyBytes = side.serdes.keyBytes(key)
    const bytes = side.serdes.valueBytes(value)
    if (bytes === null) {
      side.store.add(keyBytes, null, timestamp)
      return this.#context.dropped('null-value')
    }
    const { followsWatermark } = this.#time
    if (followsWatermark && this.#isLate(side, timestamp, time)) return this.#context.dropped('late')
    if (timestamp === time && !followsWatermark) this.#scanIfDue(side, time)
    const isMatched = this.#emitMatches(isLeftSide, key, keyBytes, value, timestamp)
    if (isMatched) this.#counts.matches++
    else this.#counts.misses++
    if (side.emitsUnmatched && !isMatched && this.#unmatched) {
      // Java does not wait for the grace period if the window has ended, although a match can still arrive.
      const grace = this.#context.watermarks === undefined ? 0 : this.#grace
      if (timestamp + side.after + grace < time) this.#forward(key, unmatchedPair(isLeftSide, value), timestamp)
      else {
        this.#unmatched.add(keyBytes, bytes, timestamp, isLeftSide)
        const { metadata } = this.#context
        metadata.set(this.#awaitedEntry, Math.min(metadata.get(this.#awaitedEntry) ?? timestamp, timestamp))
      }
    }
    side.store.add(keyBytes, bytes, timestamp)
    // Such a record has joined those that the other store still has, but no later record will find it.
    if (!followsWatermark && timestamp < side.store.segments.retainedFrom) this.#context.dropped('late')
  }

  #isLate({ before, after }: Side, timestamp: number, time: number): boolean {
    const closeTime = timestamp + before + after + this.#grace
    if (closeTime < this.#time.lateTimeOf(timestamp)) return true
    return closeTime < time && timestamp < this.#time.retainedFrom
  }

  /** Whether a record of the other side has already been emitted without a match. */
  #wasEmittedUnmatched(own: Side, other: Side, keyBytes: string, timestamp: number): boolean {
    if (!this.#time.followsWatermark || timestamp + other.after + this.#grace >= this.#time.current) return false
    return own.store.fetch(keyBytes, timestamp - other.before, timestamp + other.after).next().done === true
  }

  #emitMatches(isLeftSide: boolean, key: unknown, keyBytes: string, value: unknown, timestamp: number): boolean {
    const own = isLeftSide ? this.#left : this.#right
    const other = isLeftSide ? this.#right : this.#left
    let isMatched = false
    let isAfterResult = false
    for (const match of other.store.fetch(keyBytes, timestamp - own.before, timestamp + own.after)) {
      isMatched = true
      if (other.emitsUnmatched) {
        this.#unmatched?.remove(keyBytes, match.timestamp, timestamp, !isLeftSide)
        isAfterResult ||= this.#wasEmittedUnmatched(own, other, keyBytes, match.timestamp)
      }
      const otherValue = other.serdes.value(match.value)
      this.#forward(key, isLeftSide ? [value, otherValue] : [otherValue, value], Math.max(timestamp, match.timestamp))
    }
    if (isAfterResult) this.#context.dropped('late')
    return isMatched
  }

  /**
   * Java scans only when the window of one timestamp has closed, judged by the bound of the triggering side. That
   * timestamp is the newest that the previous scan saw, or that of an older record added since. Results can therefore
   * be delayed by one more window. The same rule is used here, so that both give the same results.
   */
  #scanIfDue(trigger: Side, time: number): void {
    const { metadata } = this.#context
    const awaited = metadata.get(this.#awaitedEntry) ?? -Infinity
    if (!this.#unmatched || awaited + trigger.after + this.#grace >= time) return
    const isOuter = this.#right.emitsUnmatched
    const [leftFrom, rightFrom] = this.#openFrom(time)
    const newest = isOuter ? this.#unmatched.timestampAfterOpen(leftFrom, rightFrom) : this.#unmatched.newestTimestamp
    if (newest === undefined) metadata.delete(this.#awaitedEntry)
    else metadata.set(this.#awaitedEntry, newest)
    this.#emitUnmatched(time)
  }

  /** The oldest timestamp of each side whose window is open. */
  #openFrom(time: number): [left: number, right: number] {
    const left = time - this.#left.after - this.#grace
    return [left, this.#right.emitsUnmatched ? time - this.#right.after - this.#grace : left]
  }

  #emitUnmatched(time: number): void {
    if (!this.#unmatched) return
    const [leftFrom, rightFrom] = this.#openFrom(time)
    for (const { key, value, timestamp, isLeft } of this.#unmatched.takeBefore(leftFrom, time, rightFrom)) {
      const { serdes } = isLeft ? this.#left : this.#right
      this.#context.emitResult({ store: this.#unmatched.name, key, value, timestamp }, () =>
        this.#forward(serdes.key(key), unmatchedPair(isLeft, serdes.value(value)), timestamp),
      )
    }
  }
}
