import type { Callback } from '../operators/stateless.ts'
import { userAggregate, userResult } from '../operators/user-result.ts'
import { sessionAggregate } from '../operators/windowed/session-aggregate.ts'
import { timeWindowAggregate } from '../operators/windowed/time-window-aggregate.ts'
import { windowReader } from '../operators/windowed/window-reader.ts'
import { windowedStoreSpec } from '../operators/windowed/windowed-aggregate.ts'
import { WindowedSerdes } from '../serdes/windowed-serde.ts'
import { statedGraceOf } from '../operators/windowed/default-grace.ts'
import type { SessionWindows, TimeWindows } from '../types/windows.ts'
import { callbackOf, integerOf, invalid, nameOf, optionsOf } from './arguments.ts'
import { extend, serdesOf } from './flow.ts'
import { aggregateSerdes, type Grouping, STORE_OPTIONS, Table } from './table.ts'
import { aggregateWindowsOf } from './windows.ts'

interface Callbacks {
  readonly initializer: Callback
  readonly aggregator: Callback
  /** Only sessions merge. */
  readonly merger: Callback
}

const COUNT: Callbacks = {
  initializer: () => 0,
  aggregator: (_key, _value, count) => (count as number) + 1,
  merger: (_key, first, second) => (first as number) + (second as number),
}

/** Implements `TimeWindowedKStream` and `SessionWindowedKStream`. */
export class WindowedStream {
  readonly #input: Grouping['input']
  readonly #windows: TimeWindows | SessionWindows
  readonly #emit: 'update' | 'close'

  constructor(input: Grouping['input'], windows: unknown, options: unknown) {
    const { emit = 'update' } = optionsOf('windowedBy', options, ['emit'])
    if (emit !== 'update' && emit !== 'close') throw invalid('windowedBy', 'emit', "'update' or 'close'", emit)
    this.#input = input
    this.#windows = aggregateWindowsOf('windowedBy', windows)
    this.#emit = emit
  }

  count(options: unknown): Table {
    return this.#table('count', COUNT, options)
  }

  reduce(reducer: unknown, options: unknown): Table {
    const reduce = userCallback('reduce', 'reducer', reducer)
    const merger: Callback = (_, aggregate, value) => (aggregate === null ? value : reduce(aggregate, value))
    const aggregator: Callback = (key, value, aggregate) => merger(key, aggregate, value)
    return this.#table('reduce', { initializer: () => null, aggregator, merger }, options)
  }

  aggregate(initializer: unknown, aggregator: unknown, ...rest: unknown[]): Table {
    const hasMerger = this.#windows.kind === 'session'
    const callbacks = {
      initializer: userCallback('aggregate', 'initializer', initializer, userResult),
      aggregator: userCallback('aggregate', 'aggregator', aggregator),
      merger: hasMerger ? userCallback('aggregate', 'merger', rest[0]) : () => null,
    }
    return this.#table('aggregate', callbacks, rest[hasMerger ? 1 : 0])
  }

  #table(operator: string, callbacks: Callbacks, options: unknown): Table {
    const given = optionsOf(operator, options, [...STORE_OPTIONS, 'retention'])
    const windows = this.#windows
    const name = nameOf(operator, 'store', given.store)
    const retentionMin = (windows.kind === 'time' ? windows.size : windows.gap) + statedGraceOf(windows)
    const retention = integerOf(operator, 'retention', given.retention ?? retentionMin, retentionMin)
    const flow = aggregateSerdes(operator, this.#input(operator, name), given)
    const serdes = serdesOf(operator, flow)
    const common = { ...serdes, ...callbacks, store: name, emit: this.#emit, retention }
    const store = flow.graph.declareStore(operator, windowedStoreSpec({ ...common, windows }), serdes)
    const isTime = windows.kind === 'time'
    const create = isTime ? timeWindowAggregate({ ...common, windows }) : sessionAggregate({ ...common, windows })
    return new Table({
      ...extend(flow, `windowed ${operator}`, create, { stores: [store], keyedBy: flow.sources }),
      key: isTime ? WindowedSerdes.time(serdes.key, windows.size) : WindowedSerdes.session(serdes.key),
      reader: windowReader(store),
      stores: [store],
      // Windowed aggregates always forward the previous value.
      requirePrevious: () => {},
    })
  }
}

function userCallback(operator: string, argument: string, given: unknown, check = userAggregate): Callback {
  const callback = callbackOf(operator, argument, given)
  return (first, second, third) => check(callback(first, second, third))
}
