import { SessionStore } from '../../state/session-store.ts'
import { statedGraceOf } from './default-grace.ts'
import type { SessionWindows } from '../../types/windows.ts'
import type { Forward, Operator, OperatorContext } from '../operator.ts'
import { withTiming } from '../operator.ts'
import { OperatorTime } from './operator-time.ts'
import { StoreSerdes } from '../store-serdes.ts'
import type { WindowedAggregateOptions } from './windowed-aggregate.ts'

export interface SessionAggregateOptions extends WindowedAggregateOptions<SessionWindows> {
  /** The first call receives the initializer's result as `first`. */
  readonly merger: (key: unknown, first: unknown, second: unknown) => unknown
}

/** Aggregates in session windows. A result has its session's end as its timestamp. */
export function sessionAggregate(options: SessionAggregateOptions): Operator {
  const { store, windows, emit } = options
  // A merge emits tombstones with the timestamps of the old sessions.
  const delayMs = windows.gap + (emit === 'close' ? windows.grace : 0)
  return withTiming<Operator>({ kind: 'windowed', store, delayMs, graceMs: windows.grace }, (context, forward) => {
    const aggregate = new SessionAggregate(options, context, forward)
    return (key, value, timestamp) => aggregate.process(key, value, timestamp)
  })
}

class SessionAggregate {
  readonly #options: SessionAggregateOptions
  readonly #context: OperatorContext
  readonly #forward: Forward
  readonly #store: SessionStore
  readonly #serdes: StoreSerdes
  readonly #time: OperatorTime

  constructor(options: SessionAggregateOptions, context: OperatorContext, forward: Forward) {
    this.#options = options
    this.#context = context
    this.#forward = forward
    this.#store = context.state.store(options.store, SessionStore)
    this.#serdes = new StoreSerdes(context.applicationId, options)
    const emittedAt =
      (context.metadata.get(options.store) ?? -Infinity) + options.windows.gap + statedGraceOf(options.windows)
    this.#time = new OperatorTime(context, {
      store: options.store,
      segments: new Map([[options.store, this.#store.segments]]),
      emittedAt,
      isFinal: options.emit === 'close',
      hasDefaultGrace: options.windows.hasDefaultGrace,
      close:
        options.emit === 'close'
          ? (time) => this.#emitClosed(time - options.windows.gap - options.windows.grace)
          : undefined,
    })
  }

  process(key: unknown, input: unknown, timestamp: number): void {
    if (key === null) return this.#context.dropped('null-key')
    const { windows, emit, initializer, merger, aggregator } = this.#options
    const closeTime = Math.max(this.#time.advance(timestamp) - windows.gap - windows.grace, this.#time.emittedTo)
    // This precedes the write, which can expire the closed sessions. Java writes first, and loses their results.
    if (emit === 'close') this.#emitClosed(closeTime)
    const keyBytes = this.#serdes.keyBytes(key)
    const sessions = this.#store.find(keyBytes, timestamp - windows.gap, timestamp + windows.gap)
    const start = Math.min(timestamp, sessions[0]?.start ?? timestamp)
    const end = Math.max(timestamp, sessions.at(-1)?.end ?? timestamp)
    const lateTime = Math.max(this.#time.lateTimeOf(timestamp) - windows.gap - windows.grace, this.#time.emittedTo)
    const joinsEmitted = emit === 'close' && this.#time.followsWatermark && (sessions[0]?.end ?? Infinity) < closeTime
    if (end < lateTime || end < this.#time.retainedFrom || joinsEmitted) return this.#context.dropped('late')

    let merged = initializer()
    for (const session of sessions) merged = merger(key, merged, this.#serdes.value(session.value))
    const value = aggregator(key, input, merged)
    const bytes = this.#serdes.valueBytes(value)

    // As in Java, a session of a single instant is overwritten without a tombstone.
    for (const session of start === end ? [] : sessions) {
      this.#store.put(keyBytes, session.start, session.end, null, timestamp)
      if (emit === 'close') continue
      const window = { start: session.start, end: session.end }
      this.#forward({ key, window }, null, session.end, this.#serdes.value(session.value))
    }
    this.#store.put(keyBytes, start, end, bytes, timestamp)
    if (emit === 'update') this.#forward({ key, window: { start, end } }, value, end, null)
  }

  /** As in Java, the metadata entry with the store's name is the time before which sessions were emitted. */
  #emitClosed(closeTime: number): void {
    const emittedBefore = this.#context.metadata.get(this.#options.store) ?? 0
    if (closeTime <= emittedBefore) return
    for (const { key, start, end, value } of this.#store.endingBetween(emittedBefore, closeTime - 1)) {
      this.#context.emitResult({ store: this.#options.store, key, value, timestamp: end }, () =>
        this.#forward({ key: this.#serdes.key(key), window: { start, end } }, this.#serdes.value(value), end, null),
      )
    }
    this.#context.metadata.set(this.#options.store, closeTime)
  }
}
