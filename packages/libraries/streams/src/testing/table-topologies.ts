import type { StreamsBuilder } from '../dsl/streams-builder.ts'
import type { KGroupedTable } from '../types/dsl.ts'
import {
  type Definitions,
  append,
  both,
  emit,
  GROUP,
  isOdd,
  rekeyed,
  STORE,
  stream,
  STRINGS,
  table,
  type Text,
} from './oracle-parts.ts'

function regrouped(builder: StreamsBuilder): KGroupedTable<string, string> {
  return table(builder).groupBy((_, value) => [value === '4' ? null : String(isOdd(value)), value], GROUP)
}

const evenOnly = (value: string, key: string): Text => (isOdd(value) ? null : both(key, value))
const add = (_: string, value: string, all: string): Text => append(all, value)
const addOrDelete = (_: string, value: string, all: string): Text => (value === '4' ? null : append(all, value))
const subtractOrDelete = (_: string, value: string, all: string): Text =>
  value === '1' ? null : append(all, `x${value}`)

export const tableTopologies: Definitions = {
  table: (builder) => emit(table(builder)),
  'table-filter': (builder) => emit(table(builder).filter((_, value) => isOdd(value))),
  'table-filter-stored': (builder) => emit(table(builder).filter((_, value) => isOdd(value), { store: 's' })),
  'table-mapValues': (builder) => emit(table(builder).mapValues(evenOnly)),
  'table-mapValues-stored': (builder) => emit(table(builder).mapValues(evenOnly, STORE)),
  toTable: (builder) => emit(stream(builder).toTable({ store: 's' })),
  'toTable-rekeyed'(builder) {
    const swapped = stream(builder).map((key, value) => [value, key])
    emit(swapped.toTable(STORE))
  },
  count: (builder) => emit(stream(builder).groupByKey().count({ store: 's' })),
  reduce: (builder) => emit(stream(builder).groupByKey().reduce(append, { store: 's' })),
  aggregate(builder) {
    const grouped = stream(builder).groupByKey()
    emit(grouped.aggregate<Text>(() => 'i', addOrDelete, STORE))
  },
  groupBy(builder) {
    const grouped = stream(builder).groupBy((_, value) => value, GROUP)
    emit(grouped.count({ store: 's' }))
  },
  'groupByKey-rekeyed': (builder) => emit(rekeyed(builder).groupByKey(STRINGS).count({ store: 's' })),
  'merge-rekeyed': (builder) =>
    emit(stream(builder).merge(rekeyed(builder, 'b')).groupByKey(STRINGS).count({ store: 's' })),
  'two-aggregates'(builder) {
    const grouped = stream(builder).groupBy((_, value) => value, GROUP)
    emit(grouped.count({ store: 's' }))
    emit(grouped.reduce(append, { store: 'u' }))
  },
  'regroup-count': (builder) => emit(regrouped(builder).count({ store: 's' })),
  'regroup-reduce': (builder) =>
    emit(regrouped(builder).reduce(append, (all, value) => append(all, `x${value}`), STORE)),
  'regroup-aggregate': (builder) => emit(regrouped(builder).aggregate<Text>(() => 'i', add, subtractOrDelete, STORE)),
  'filter-regroup'(builder) {
    const derived = table(builder)
      .filter((_, value) => value !== '1')
      .mapValues((value) => String(isOdd(value)))
    emit(derived.groupBy((key, value) => [value, key], GROUP).count({ store: 's' }))
  },
  'cached-count-filter'(builder) {
    const counts = stream(builder).groupByKey().count({ store: 'u' })
    emit(counts.filter((_, count) => count % 3 === 0))
  },
  'cached-count-regroup'(builder) {
    const counts = stream(builder).groupByKey().count({ store: 'u' })
    emit(counts.groupBy((key, count) => [String(count % 3), key], GROUP).count({ store: 's' }))
  },
}
