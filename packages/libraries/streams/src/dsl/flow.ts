import { routingSink } from '../operators/routing-sink.ts'
import { type Callback, dropNullKeys, passThrough } from '../operators/stateless.ts'
import { sink } from '../operators/sink.ts'
import type { TaskOperator } from '../operators/task-services.ts'
import type { SerdePair } from '../operators/typed-store.ts'
import { type GraphNode, topicNameOf, type TopicUse } from '../topology/graph.ts'
import { invalid, nameOf, optionsOf, serdeOf } from './arguments.ts'
import type { Flow, KnownSerdes } from './graph-builder.ts'

export function extend(flow: Flow, label: string, create: TaskOperator, details?: Partial<GraphNode>): Flow {
  return { ...flow, node: flow.graph.add({ label, parents: [flow.node], create, ...details }) }
}

export function withSerdes<F extends KnownSerdes>(flow: F, given: KnownSerdes): F {
  return { ...flow, key: given.key ?? flow.key, value: given.value ?? flow.value }
}

export function serdesOf(operator: string, known: KnownSerdes): SerdePair {
  return { key: serdeOf(operator, 'key', known.key), value: serdeOf(operator, 'value', known.value) }
}

export function addSink(flow: Flow, use: TopicUse): void {
  const create: TaskOperator = (context) =>
    sink(context, topicNameOf(use, context.applicationId), use, use.usesWholeKey ?? false)
  extend(flow, `sink ${use.topic}`, create, { sink: use })
}

export function addRoutingSink(flow: Flow, choose: Callback, options: unknown): void {
  const { topics, ...given } = optionsOf('to', options, ['key', 'value', 'topics'])
  const serdes = serdesOf('to', withSerdes(flow, given))
  if (topics !== undefined && !Array.isArray(topics)) throw invalid('to', 'topics', 'an array', topics)
  const listed = topics?.map((topic: unknown) => nameOf('to', 'each topic', topic))
  const routes = (listed ?? []).map((topic) => ({ ...serdes, topic, isInternal: false }))
  extend(flow, 'sink with a topic callback', routingSink(choose, serdes, listed), { routes })
}

export function repartitionTopicOf(name: string): string {
  return `${name}-repartition`
}

/** Sends the records through a repartition topic. It drops null keys, unless `keepNullKeys` is called later. */
export function repartitioned(operator: string, flow: Flow, name: string, { usesWholeKey = false } = {}): Flow {
  const use = { ...serdesOf(operator, flow), topic: repartitionTopicOf(name), isInternal: true, usesWholeKey }
  flow.graph.claim(operator, `repartition topic ${use.topic}`)
  const repartition = { input: flow, keepsNullKeys: false }
  const filter: TaskOperator = (context, forward) =>
    repartition.keepsNullKeys ? forward : dropNullKeys(context, forward)
  addSink(extend(flow, 'drop null keys', filter), use)
  const node = flow.graph.add({ label: `source ${use.topic}`, parents: [], source: use, create: passThrough })
  flow.graph.repartitions.set(node, repartition)
  return { ...flow, node, isRekeyed: false, sources: [node] }
}

/** A left join emits records with a null key, so every repartition before it must keep them, as in Java. */
export function keepNullKeys({ graph, sources }: Flow): void {
  for (const repartition of sources.flatMap((source) => graph.repartitions.get(source) ?? [])) {
    repartition.keepsNullKeys = true
    keepNullKeys(repartition.input)
  }
}

/** Returns the input of each aggregate of one grouping. They share the repartition topic if the grouping has a name. */
export function groupInput(
  name: string | undefined,
  repartition: (operator: string, name: string) => Flow,
): (operator: string, store: string) => Flow {
  let shared: Flow | undefined
  return (operator, store) =>
    name === undefined ? repartition(operator, store) : (shared ??= repartition(operator, name))
}
