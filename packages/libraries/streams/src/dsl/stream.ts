import { asyncMap } from '../operators/async-map.ts'
import { userProcessor } from '../operators/process.ts'
import { branch, type Callback, passThrough, SIMPLE_OPERATORS, split } from '../operators/stateless.ts'
import type { Processor } from '../types/processor.ts'
import { callbackOf, integerOf, invalid, nameOf, optionsOf } from './arguments.ts'
import { addRoutingSink, addSink, extend, groupInput, repartitioned, serdesOf, withSerdes } from './flow.ts'
import type { Flow } from './graph-builder.ts'
import { GroupedStream } from './grouped-stream.ts'
import { type Join, joinGlobalTable, joinStreams, joinTable } from './stream-joins.ts'
import { materialized } from './table-flow.ts'
import { STORE_OPTIONS, Table } from './table.ts'

const CONCURRENCY_DEFAULT = 16
const NEW_KEY = { key: undefined, isRekeyed: true }
const NEW_VALUE = { value: undefined }
const NEW_RECORD = { ...NEW_KEY, ...NEW_VALUE }

/** Implements `KStream`, which holds the types. */
export class Stream {
  readonly flow: Flow

  constructor(flow: Flow) {
    this.flow = flow
  }

  filter(predicate: unknown): Stream {
    return this.#then('filter', predicate, {})
  }

  map(mapper: unknown): Stream {
    return this.#then('map', mapper, NEW_RECORD)
  }

  mapValues(mapper: unknown): Stream {
    return this.#then('mapValues', mapper, NEW_VALUE)
  }

  flatMap(mapper: unknown): Stream {
    return this.#then('flatMap', mapper, NEW_RECORD)
  }

  flatMapValues(mapper: unknown): Stream {
    return this.#then('flatMapValues', mapper, NEW_VALUE)
  }

  selectKey(mapper: unknown): Stream {
    return this.#then('selectKey', mapper, NEW_KEY)
  }

  peek(action: unknown): Stream {
    return this.#then('peek', action, {})
  }

  mapValuesAsync(mapper: unknown, options?: unknown): Stream {
    const operator = 'mapValuesAsync'
    if (typeof mapper !== 'function') throw invalid(operator, 'mapper', 'a function', mapper)
    const { concurrency = CONCURRENCY_DEFAULT } = optionsOf(operator, options, ['concurrency'])
    const create = asyncMap(mapper as Callback, integerOf(operator, 'concurrency', concurrency, 1))
    return new Stream({ ...extend(this.flow, operator, create, { isAsync: true }), ...NEW_VALUE })
  }

  split(branches: unknown): Record<string, Stream> {
    if (typeof branches !== 'object' || branches === null) throw invalid('split', 'branches', 'an object', branches)
    const names = Object.keys(branches)
    // JavaScript sorts numeric property names, which would change the order of the predicates.
    const reserved = names.find((name) => /^(default|\d+)$/.test(name))
    if (reserved !== undefined) throw invalid('split', 'a branch name', "neither 'default' nor a number", reserved)
    const predicates = Object.entries(branches).map(([name, it]) => callbackOf('split', `branch ${name}`, it))
    const flow = extend(this.flow, 'split', split(predicates))
    const branchOf = (name: string, index: number) => new Stream(extend(flow, `branch ${name}`, branch(index)))
    return Object.fromEntries([...names, 'default'].map((name, index) => [name, branchOf(name, index)]))
  }

  merge(other: unknown): Stream {
    if (!(other instanceof Stream)) throw invalid('merge', 'other', 'a KStream', other)
    const [first, second] = [this.flow, other.flow]
    const { graph } = first
    graph.checkOwns('merge', second)
    return new Stream({
      graph,
      node: graph.add({ label: 'merge', parents: [first.node, second.node], create: passThrough }),
      key: first.key === second.key ? first.key : undefined,
      value: first.value === second.value ? first.value : undefined,
      isRekeyed: first.isRekeyed || second.isRekeyed,
      sources: [...first.sources, ...second.sources],
    })
  }

  repartition(options: unknown): Stream {
    const given = optionsOf('repartition', options, ['name', 'key', 'value'])
    const name = nameOf('repartition', 'name', given.name)
    return new Stream(repartitioned('repartition', withSerdes(this.flow, given), name))
  }

  process(processor: unknown, options?: unknown): Stream {
    const create = callbackOf('process', 'processor', processor) as Processor<unknown, unknown, unknown, unknown>
    const { stores: definitions = [] } = optionsOf('process', options, ['stores'])
    if (!Array.isArray(definitions)) throw invalid('process', 'stores', 'an array', definitions)
    const stores = definitions.map((definition: unknown) => {
      const store = this.flow.graph.definitions.get(definition)
      if (store !== undefined) return store
      throw invalid('process', 'each store', "the result of this builder's store()", definition)
    })
    return new Stream({ ...extend(this.flow, 'process', userProcessor(create, stores), { stores }), ...NEW_RECORD })
  }

  to(topic: unknown, options?: unknown): void {
    if (typeof topic === 'function') return addRoutingSink(this.flow, callbackOf('to', 'topic', topic), options)
    const serdes = serdesOf('to', withSerdes(this.flow, optionsOf('to', options, ['key', 'value'])))
    addSink(this.flow, { ...serdes, topic: nameOf('to', 'topic', topic), isInternal: false })
  }

  toTable(options: unknown): Table {
    const given = optionsOf('toTable', options, STORE_OPTIONS)
    const store = nameOf('toTable', 'store', given.store)
    const flow = withSerdes(this.flow, given)
    return new Table(materialized('toTable', flow.isRekeyed ? repartitioned('toTable', flow, store) : flow, store))
  }

  groupByKey(options?: unknown): GroupedStream {
    return grouped('groupByKey', this.flow, options)
  }

  groupBy(selector: unknown, options: unknown): GroupedStream {
    const select = SIMPLE_OPERATORS.selectKey(callbackOf('groupBy', 'selector', selector))
    return grouped('groupBy', { ...extend(this.flow, 'groupBy', select), ...NEW_KEY }, options)
  }

  join(other: unknown, joiner: unknown, ...rest: unknown[]): Stream {
    return this.#join('join', other, joiner, rest)
  }

  leftJoin(other: unknown, joiner: unknown, ...rest: unknown[]): Stream {
    return this.#join('leftJoin', other, joiner, rest)
  }

  outerJoin(other: unknown, joiner: unknown, ...rest: unknown[]): Stream {
    if (!(other instanceof Stream)) throw invalid('outerJoin', 'the other side of a stream', 'a KStream', other)
    return this.#join('outerJoin', other, joiner, rest)
  }

  #join(operator: Join['operator'], other: unknown, callback: unknown, rest: readonly unknown[]): Stream {
    const globalTable = this.flow.graph.globalTables.get(other)
    if (globalTable !== undefined) {
      const keySelector = callbackOf(operator, 'keySelector', callback)
      const joiner = callbackOf(operator, 'the joiner, which follows keySelector,', rest[0])
      return new Stream(joinGlobalTable(this.flow, globalTable, keySelector, { operator, joiner, options: rest[1] }))
    }
    if (!(other instanceof Stream || other instanceof Table)) {
      throw invalid(operator, 'the other side', 'a KStream or a KTable, or a GlobalKTable of this builder', other)
    }
    this.flow.graph.checkOwns(operator, other.flow)
    const joiner = callbackOf(operator, 'joiner', callback)
    if (other instanceof Table)
      return new Stream(joinTable(this.flow, other.flow, { operator, joiner, options: rest[0] }))
    return new Stream(joinStreams(this.flow, other.flow, rest[0], { operator, joiner, options: rest[1] }))
  }

  #then(operator: keyof typeof SIMPLE_OPERATORS, callback: unknown, changes: Partial<Flow>): Stream {
    const create = SIMPLE_OPERATORS[operator](callbackOf(operator, 'the callback', callback))
    return new Stream({ ...extend(this.flow, operator, create), ...changes })
  }
}

function grouped(operator: string, input: Flow, options: unknown): GroupedStream {
  const given = optionsOf(operator, options, ['name', 'key', 'value'])
  const name = given.name === undefined ? undefined : nameOf(operator, 'name', given.name)
  const flow = withSerdes(input, given)
  if (!flow.isRekeyed) return new GroupedStream(() => flow)
  serdesOf(operator, flow)
  return new GroupedStream(
    groupInput(name, (aggregate, topic) => repartitioned(aggregate, flow, topic, { usesWholeKey: true })),
  )
}
