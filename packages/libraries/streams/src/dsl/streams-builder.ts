import { passThrough } from '../operators/stateless.ts'
import { BuiltTopology } from '../topology/built-topology.ts'
import type { Source } from '../topology/graph.ts'
import type { GlobalKTable, KStream, KTable } from '../types/dsl.ts'
import { TopologyError } from '../types/errors.ts'
import type { GlobalTableOptions, SourceOptions, TableOptions } from '../types/options.ts'
import type { StoreDefinition } from '../types/processor.ts'
import type { Serde } from '../types/serde.ts'
import type { Topology } from '../types/topology.ts'
import { callbackOf, invalid, nameOf, optionsOf } from './arguments.ts'
import { serdesOf } from './flow.ts'
import { type Flow, GraphBuilder } from './graph-builder.ts'
import { Stream } from './stream.ts'
import { materialized } from './table-flow.ts'
import { Table } from './table.ts'

const SOURCE_OPTIONS = ['key', 'value', 'timestamp'] as const

/** Defines a topology. A wrong argument throws a `TopologyError` at once. */
export class StreamsBuilder {
  readonly #graph = new GraphBuilder((flow) => new Stream(flow))

  /** Any record of a topic can have a null key or a null value. */
  stream<K, V>(topics: string | readonly string[], options: SourceOptions<K, V>): KStream<K | null, V | null> {
    const given = optionsOf('stream', options, SOURCE_OPTIONS)
    const names = new Set<unknown>(Array.isArray(topics) ? topics : [topics])
    if (names.size === 0) throw invalid('stream', 'topics', 'at least one topic', topics)
    const streams = [...names].map((topic) => new Stream(this.#source('stream', topic, given)))
    return streams.reduce((merged, stream) => merged.merge(stream)) as unknown as KStream<K | null, V | null>
  }

  /** The latest value of each key. A null value deletes the key, and records with a null key are dropped. */
  table<K, V>(topic: string, options: TableOptions<K, V>): KTable<K, V | null> {
    const given = optionsOf('table', options, ['store', ...SOURCE_OPTIONS])
    const store = nameOf('table', 'store', given.store)
    return new Table(materialized('table', this.#source('table', topic, given), store)) as unknown as KTable<
      K,
      V | null
    >
  }

  /** A table with all partitions of the topic on every instance. It is loaded before any record is processed. */
  globalTable<K, V>(topic: string, options: GlobalTableOptions<K, V>): GlobalKTable<K, V> {
    const operator = 'globalTable'
    const given = optionsOf(operator, options, ['store', 'key', 'value'])
    const name = nameOf(operator, 'store', given.store)
    const store = this.#graph.declareStore(operator, { kind: 'keyValue', name }, serdesOf(operator, given))
    const table = { topic: nameOf(operator, 'topic', topic), store: name, key: options.key, value: options.value }
    this.#graph.globalTables.set(table, { ...store, topic })
    return table
  }

  /** Declares a key-value store for `process`. */
  store<K, V>(name: string, serdes: { readonly key: Serde<K>; readonly value: Serde<V> }): StoreDefinition<K, V> {
    const pair = serdesOf('store', optionsOf('store', serdes, ['key', 'value']))
    const store = this.#graph.declareStore('store', { kind: 'keyValue', name: nameOf('store', 'name', name) }, pair)
    const definition = { name, key: serdes.key, value: serdes.value }
    this.#graph.definitions.set(definition, store)
    return definition
  }

  build(): Topology {
    const { nodes, definitions, globalTables } = this.#graph
    if (nodes.length === 0 && globalTables.size > 0)
      throw new TopologyError('build(): the topology has only global tables; also call stream() or table()')
    if (nodes.length === 0) throw new TopologyError('build(): the topology reads no topic; call stream() or table()')
    for (const store of definitions.values()) {
      if (nodes.some((node) => node.stores?.includes(store))) continue
      throw new TopologyError(`build(): store ${store.spec.name} is not listed in the stores option of any process()`)
    }
    return new BuiltTopology(nodes, [...globalTables.values()])
  }

  /** One task reads each partition of a topic, so all readers of a topic share its source node. */
  #source(operator: string, name: unknown, given: Partial<Record<(typeof SOURCE_OPTIONS)[number], unknown>>): Flow {
    const topic = nameOf(operator, 'topic', name)
    const serdes = serdesOf(operator, given)
    if (given.timestamp !== undefined) callbackOf(operator, 'timestamp', given.timestamp)
    const source = { ...serdes, timestamp: given.timestamp, topic, isInternal: false } as Source
    const node =
      this.#graph.nodes.find((it) => it.source?.topic === topic && !it.source.isInternal) ??
      this.#graph.add({ label: `source ${topic}`, parents: [], source, create: passThrough })
    const conflict = SOURCE_OPTIONS.find((option) => node.source?.[option] !== source[option])
    if (conflict !== undefined) {
      throw new TopologyError(
        `${operator}(): topic ${topic} is already read with another ${conflict} option; pass the same object to both`,
      )
    }
    return { ...serdes, graph: this.#graph, node, isRekeyed: false, sources: [node] }
  }
}
