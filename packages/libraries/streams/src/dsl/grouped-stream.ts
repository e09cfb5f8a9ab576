import { aggregating, countUp, reducing } from '../operators/aggregates.ts'
import { callbackOf } from './arguments.ts'
import { Grouping, type Table } from './table.ts'
import { WindowedStream } from './windowed-stream.ts'

/** Implements `KGroupedStream`. */
export class GroupedStream extends Grouping {
  count(options: unknown): Table {
    return this.fold('count', countUp, options)
  }

  reduce(reducer: unknown, options: unknown): Table {
    return this.fold('reduce', reducing(callbackOf('reduce', 'reducer', reducer)), options)
  }

  aggregate(initializer: unknown, aggregator: unknown, options: unknown): Table {
    const initial = callbackOf('aggregate', 'initializer', initializer)
    return this.fold('aggregate', aggregating(initial, callbackOf('aggregate', 'aggregator', aggregator)), options)
  }

  windowedBy(windows: unknown, options?: unknown): WindowedStream {
    return new WindowedStream(this.input, windows, options)
  }
}
