import type { StreamsBuilder } from '../dsl/streams-builder.ts'
import { JoinWindows } from '../dsl/windows.ts'
import {
  both,
  type Definitions,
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

const outerJoin = (windows: JoinWindows) => (builder: StreamsBuilder) =>
  out(stream(builder).outerJoin(stream(builder, 'b'), both, windows, { name: 'j', ...STRINGS }))
const outerTables = (builder: StreamsBuilder) => table(builder).outerJoin(table(builder, 'b'), both)
const globalTable = (builder: StreamsBuilder) => builder.globalTable('b', { store: 'tb', ...STRINGS })
const rowKey = (key: Text, value: Text): Text => (isOdd(value) ? 'k' : key)

export const outerAndGlobalTopologies: Definitions = {
  'stream-stream-outer': outerJoin(JoinWindows.of(10, { grace: 5 })),
  'stream-stream-outer-no-grace': outerJoin(JoinWindows.of(5, { grace: 0 })),
  'stream-stream-outer-skewed': outerJoin(JoinWindows.of(10, { grace: 5, before: 1 })),
  'table-table-outer': (builder) => emit(outerTables(builder)),
  'table-table-outer-stored': (builder) => emit(table(builder).outerJoin(table(builder, 'b'), both, STORE)),
  'three-tables-outer': (builder) => emit(outerTables(builder).outerJoin(table(builder, 'c'), both)),
  'outer-regroup': (builder) =>
    emit(
      outerTables(builder)
        .groupBy((key, value) => [value, key], GROUP)
        .count({ store: 's' }),
    ),
  'stream-global': (builder) => out(stream(builder).join(globalTable(builder), rowKey, both)),
  'stream-global-left': (builder) => out(stream(builder).leftJoin(globalTable(builder), rowKey, both)),
  'topic-callback': (builder) => stream(builder).to((_, value) => (isOdd(value) ? 'odd' : 'even')),
}
