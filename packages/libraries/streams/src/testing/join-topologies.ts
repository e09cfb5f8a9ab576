import type { StreamsBuilder } from '../dsl/streams-builder.ts'
import { JoinWindows } from '../dsl/windows.ts'
import type { KStream } from '../types/dsl.ts'
import {
  type Definitions,
  allRekeyed,
  both,
  emit,
  GROUP,
  isOdd,
  out,
  STORE,
  stream,
  STRINGS,
  table,
  type Text,
} from './oracle-parts.ts'

const WINDOWS = JoinWindows.of(10, { grace: 5 })
const NO_GRACE = JoinWindows.of(5, { grace: 0 })
const SKEWED = JoinWindows.of(10, { grace: 5, before: 1 })
const NAMED = { name: 'j', ...STRINGS }

const joiner = (left: string, right: Text): Text => (left === right ? null : both(left, right))

function partlyRekeyed(builder: StreamsBuilder): KStream<Text, Text> {
  return stream(builder).selectKey((key, value) => (isOdd(value) ? 'k' : key))
}

function streamJoins(suffix: string, windows: JoinWindows): Definitions {
  return {
    [`stream-stream${suffix}`]: (builder) => out(stream(builder).join(stream(builder, 'b'), joiner, windows, NAMED)),
    [`stream-stream-left${suffix}`]: (builder) =>
      out(stream(builder).leftJoin(stream(builder, 'b'), joiner, windows, NAMED)),
  }
}

export const joinTopologies: Definitions = {
  'stream-table': (builder) => out(stream(builder).join(table(builder, 'b'), joiner)),
  'stream-table-left': (builder) => out(stream(builder).leftJoin(table(builder, 'b'), joiner)),
  'stream-table-rekeyed': (builder) => out(partlyRekeyed(builder).join(table(builder, 'b'), joiner, NAMED)),
  'stream-table-left-rekeyed': (builder) => out(partlyRekeyed(builder).leftJoin(table(builder, 'b'), joiner, NAMED)),
  'stream-derived-table'(builder) {
    const left = stream(builder)
    const right = table(builder, 'b')
      .filter((_, value) => isOdd(value))
      .mapValues((value) => `m${value}`)
    out(left.leftJoin(right, joiner))
  },
  'table-table': (builder) => emit(table(builder).join(table(builder, 'b'), joiner)),
  'table-table-left': (builder) => emit(table(builder).leftJoin(table(builder, 'b'), joiner)),
  'table-table-stored': (builder) => emit(table(builder).join(table(builder, 'b'), joiner, STORE)),
  'table-table-left-stored': (builder) => emit(table(builder).leftJoin(table(builder, 'b'), joiner, STORE)),
  'three-tables': (builder) =>
    emit(table(builder).leftJoin(table(builder, 'b'), joiner).join(table(builder, 'c'), joiner)),
  'filter-join'(builder) {
    const left = table(builder).filter((_, value) => isOdd(value))
    const right = table(builder, 'b').mapValues((value) => (isOdd(value) ? null : value))
    emit(left.leftJoin(right, joiner))
  },
  'count-join': (builder) => emit(stream(builder).groupByKey().count({ store: 's' }).join(table(builder, 'b'), both)),
  'join-regroup'(builder) {
    const joined = table(builder).leftJoin(table(builder, 'b'), joiner)
    emit(joined.groupBy((key, value) => [value, key], GROUP).count({ store: 's' }))
  },
  'regroup-join'(builder) {
    const grouped = table(builder).groupBy((_, value): [string, string] => [isOdd(value) ? 'k' : 'l', value], GROUP)
    emit(grouped.count({ store: 's' }).leftJoin(table(builder, 'b'), both))
  },
  ...streamJoins('', WINDOWS),
  ...streamJoins('-no-grace', NO_GRACE),
  ...streamJoins('-skewed', SKEWED),
  'stream-stream-rekeyed': (builder) =>
    out(allRekeyed(builder).leftJoin(allRekeyed(builder, 'b'), both, WINDOWS, NAMED)),
  'join-count'(builder) {
    const joined = stream(builder).leftJoin(stream(builder, 'b'), both, WINDOWS, NAMED)
    emit(joined.groupByKey(STRINGS).count({ store: 's' }))
  },
  'self-join'(builder) {
    const source = stream(builder)
    out(source.join(source, joiner, NO_GRACE, NAMED))
  },
}
