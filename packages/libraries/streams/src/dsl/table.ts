import { aggregating, countDown, countUp, type Fold, reducing } from '../operators/aggregates.ts'
import { changeFold, changeSerde, regroup } from '../operators/regroup.ts'
import { joinedReader, tableTableJoin } from '../operators/table-joins.ts'
import { filteredRow, mappedReader, mappedRow, tableFilter, tableMap } from '../operators/tables.ts'
import { Serdes } from '../serdes/serdes.ts'
import { callbackOf, invalid, nameOf, optionsOf } from './arguments.ts'
import { extend, groupInput, repartitioned, repartitionTopicOf, serdesOf, withSerdes } from './flow.ts'
import type { Flow } from './graph-builder.ts'
import { aggregated, materialized, type TableFlow } from './table-flow.ts'

export const STORE_OPTIONS = ['store', 'key', 'value'] as const

/** Implements `KTable`, which holds the types. */
export class Table {
  readonly flow: TableFlow

  constructor(flow: TableFlow) {
    this.flow = flow
  }

  toStream(): unknown {
    return this.flow.graph.streamOf(this.flow)
  }

  filter(predicate: unknown, options?: unknown): Table {
    const row = filteredRow(callbackOf('filter', 'predicate', predicate))
    const { flow } = this
    flow.requirePrevious()
    const filtered = { ...flow, ...extend(flow, 'filter', tableFilter(row)), reader: mappedReader(flow.reader, row) }
    return derived('filter', filtered, options)
  }

  mapValues(mapper: unknown, options?: unknown): Table {
    const row = mappedRow(callbackOf('mapValues', 'mapper', mapper))
    const { flow } = this
    const demand = { needsPrevious: false }
    const mapped = {
      ...extend(flow, 'mapValues', tableMap(row, demand)),
      value: undefined,
      reader: mappedReader(flow.reader, row),
      stores: flow.stores,
      requirePrevious: () => {
        demand.needsPrevious = true
        flow.requirePrevious()
      },
    }
    return derived('mapValues', mapped, options)
  }

  groupBy(selector: unknown, options: unknown): GroupedTable {
    const select = callbackOf('groupBy', 'selector', selector)
    const given = optionsOf('groupBy', options, ['name', 'key', 'value'])
    const { key, value } = serdesOf('groupBy', given)
    const name = given.name === undefined ? undefined : nameOf('groupBy', 'name', given.name)
    this.flow.requirePrevious()
    const input = groupInput(name, (operator, topic) => {
      const changes = extend(this.flow, 'groupBy', regroup(select, key, repartitionTopicOf(topic)), {
        subtractedStores: this.flow.stores,
      })
      const encoded = { ...changes, key, value: changeSerde(value) }
      return { ...repartitioned(operator, encoded, topic, { usesWholeKey: true }), value }
    })
    return new GroupedTable(input)
  }

  join(other: unknown, joiner: unknown, options?: unknown): Table {
    return this.#join('join', other, joiner, options)
  }

  leftJoin(other: unknown, joiner: unknown, options?: unknown): Table {
    return this.#join('leftJoin', other, joiner, options)
  }

  outerJoin(other: unknown, joiner: unknown, options?: unknown): Table {
    return this.#join('outerJoin', other, joiner, options)
  }

  #join(operator: string, other: unknown, joiner: unknown, options: unknown): Table {
    if (!(other instanceof Table)) throw invalid(operator, 'the other side of a table', 'a KTable', other)
    const { flow: left } = this
    const { flow: right } = other
    left.graph.checkOwns(operator, right)
    const isLeft = operator !== 'join'
    const isOuter = operator === 'outerJoin'
    if (isLeft) left.requirePrevious()
    if (isOuter) right.requirePrevious()
    const stores = [...new Set([...left.stores, ...right.stores])]
    const join = {
      name: left.graph.defaultJoinName(stores),
      left: left.reader,
      right: right.reader,
      joiner: callbackOf(operator, 'joiner', joiner),
      isLeft,
      isOuter,
    }
    const demand = { needsPrevious: false }
    const sources = [...left.sources, ...right.sources]
    const create = tableTableJoin(join, demand)
    const parents = [left.node, right.node]
    const node = left.graph.add({ label: operator, parents, stores, copartitioned: sources, create })
    const requirePrevious = (): void => {
      demand.needsPrevious = true
      left.requirePrevious()
      right.requirePrevious()
    }
    const joined = { ...left, node, sources, value: undefined, reader: joinedReader(join), stores, requirePrevious }
    return derived(operator, joined, options)
  }
}

function derived(operator: string, flow: TableFlow, options: unknown): Table {
  const given = optionsOf(operator, options, STORE_OPTIONS)
  const typed = withSerdes(flow, given)
  if (given.store === undefined) return new Table(typed)
  return new Table(materialized(operator, typed, nameOf(operator, 'store', given.store)))
}

/** The aggregates of a grouped stream or table. */
export class Grouping {
  readonly input: (operator: string, store: string) => Flow

  constructor(input: Grouping['input']) {
    this.input = input
  }

  protected fold(operator: string, fold: Fold, options: unknown): Table {
    const given = optionsOf(operator, options, STORE_OPTIONS)
    const store = nameOf(operator, 'store', given.store)
    return new Table(aggregated(operator, aggregateSerdes(operator, this.input(operator, store), given), store, fold))
  }
}

/** Only `reduce` keeps the type of the values. */
export function aggregateSerdes(operator: string, input: Flow, given: { key?: unknown; value?: unknown }): Flow {
  const value = operator === 'count' ? Serdes.long : operator === 'reduce' ? input.value : undefined
  return withSerdes({ ...input, value }, given)
}

/** Implements `KGroupedTable`. */
class GroupedTable extends Grouping {
  count(options: unknown): Table {
    return this.fold('count', changeFold(countUp, countDown), options)
  }

  reduce(adder: unknown, subtractor: unknown, options: unknown): Table {
    const add = reducing(callbackOf('reduce', 'adder', adder))
    return this.fold('reduce', changeFold(add, reducing(callbackOf('reduce', 'subtractor', subtractor))), options)
  }

  aggregate(initializer: unknown, adder: unknown, subtractor: unknown, options: unknown): Table {
    const initial = callbackOf('aggregate', 'initializer', initializer)
    const add = aggregating(initial, callbackOf('aggregate', 'adder', adder))
    const subtract = aggregating(initial, callbackOf('aggregate', 'subtractor', subtractor))
    return this.fold('aggregate', changeFold(add, subtract), options)
  }
}
