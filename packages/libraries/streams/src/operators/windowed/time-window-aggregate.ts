import { WindowStore } from '../../state/window-store.ts'
import { statedGraceOf } from './default-grace.ts'
import { TopologyError } from '../../types/errors.ts'
import type { TimeWindows } from '../../types/windows.ts'
import type { Forward, Operator, OperatorContext } from '../operator.ts'
import { withTiming } from '../operator.ts'
import { OperatorTime } from './operator-time.ts'
import { StoreSerdes } from '../store-serdes.ts'
import type { WindowedAggregateOptions } from './windowed-aggregate.ts'

type Options = WindowedAggregateOptions<TimeWindows>

interface Update {
  readonly start: number
  readonly value: unknown
  readonly bytes: string | null
  readonly previous: unknown
  readonly timestamp: number
}

/** Aggregates in tumbling or hopping windows. */
export function timeWindowAggregate(options: Options): Operator {
  const { store, windows, emit } = options
  const delayMs = emit === 'close' ? windows.size + windows.grace : 0
  return withTiming<Operator>({ kind: 'windowed', store, delayMs, graceMs: windows.grace }, (context, forward) => {
    const aggregate = new TimeWindowAggregate(options, context, forward)
    return (key, value, timestamp) => aggregate.process(key, value, timestamp)
  })
}

class TimeWindowAggregate {
  readonly #options: Options
  readonly #context: OperatorContext
  readonly #forward: Forward
  readonly #store: WindowStore
  readonly #serdes: StoreSerdes
  readonly #time: OperatorTime

  constructor(options: Options, context: OperatorContext, forward: Forward) {
    this.#options = options
    this.#context = context
    this.#forward = forward
    this.#store = context.state.store(options.store, WindowStore)
    this.#serdes = new StoreSerdes(context.applicationId, options)
    this.#checkWindowSize()
    const emittedAt = (context.metadata.get(options.store) ?? -Infinity) + statedGraceOf(options.windows)
    this.#time = new OperatorTime(context, {
      store: options.store,
      segments: new Map([[options.store, this.#store.segments]]),
      emittedAt,
      isFinal: options.emit === 'close',
      hasDefaultGrace: options.windows.hasDefaultGrace,
      close: options.emit === 'close' ? (time) => this.#emitClosed(time - options.windows.grace) : undefined,
    })
  }

  process(key: unknown, value: unknown, timestamp: number): void {
    if (key === null) return this.#context.dropped('null-key')
    const { size, advance, grace } = this.#options.windows
    const closeTime = this.#time.advance(timestamp) - grace
    // This precedes the write, which can expire the closed windows. Java writes first, and loses their results.
    if (this.#options.emit === 'close') this.#emitClosed(closeTime)
    const lateTime = Math.max(this.#time.lateTimeOf(timestamp) - grace, this.#time.emittedTo)
    const keyBytes = this.#serdes.keyBytes(key)
    // An exception in one window must leave all of the record's windows unchanged.
    const updates: Update[] = []
    const first = Math.floor(Math.max(0, timestamp - size + advance) / advance) * advance
    for (let start = first; start <= timestamp; start += advance) {
      const isRetained = start + size > closeTime || start >= this.#time.retainedFrom
      if (start + size > lateTime && isRetained) updates.push(this.#update(key, keyBytes, value, timestamp, start))
      else this.#context.dropped('late')
    }
    for (const update of updates) {
      this.#store.put(keyBytes, update.start, update.bytes, update.bytes === null ? timestamp : update.timestamp)
      if (this.#options.emit === 'close') continue
      const window = { start: update.start, end: update.start + size }
      this.#forward({ key, window }, update.value, update.timestamp, update.previous)
    }
  }

  /** The store has only the start of a window, so it would add the windows of another size to the new ones. */
  #checkWindowSize(): void {
    const { store, windows } = this.#options
    const entry = `${store}:size`
    const committed = this.#context.metadata.get(entry) ?? windows.size
    if (committed !== windows.size && this.#store.segments.storeTime >= 0) {
      throw new TopologyError(
        `Store ${store} has windows of ${committed} ms, but the topology now uses ${windows.size} ms. ` +
          'Reset the application (kavka streams reset), or give the store a new name and list it in emptyStores',
      )
    }
    this.#context.metadata.set(entry, windows.size)
  }

  #update(key: unknown, keyBytes: string, input: unknown, timestamp: number, start: number): Update {
    const stored = this.#store.get(keyBytes, start)
    let previous = stored === undefined ? null : this.#serdes.value(stored.value)
    const value = this.#options.aggregator(key, input, previous ?? this.#options.initializer())
    // An aggregator that returns the object it received may have changed it.
    if (stored !== undefined && value === previous) previous = this.#serdes.value(stored.value)
    const bytes = this.#serdes.valueBytes(value)
    return { start, value, bytes, previous, timestamp: Math.max(timestamp, stored?.timestamp ?? timestamp) }
  }

  /** As in Java, the metadata entry with the store's name is the close time up to which windows were emitted. */
  #emitClosed(closeTime: number): void {
    const { store, windows } = this.#options
    const emittedTo = this.#context.metadata.get(store) ?? windows.size - 1
    if (closeTime <= emittedTo) return
    for (const entry of this.#store.startingBetween(emittedTo - windows.size + 1, closeTime - windows.size)) {
      const { key, value, start, timestamp } = entry
      const window = { start, end: start + windows.size }
      this.#context.emitResult({ store, key, value, timestamp }, () =>
        this.#forward({ key: this.#serdes.key(key), window }, this.#serdes.value(value), timestamp, null),
      )
    }
    this.#context.metadata.set(store, closeTime)
  }
}
