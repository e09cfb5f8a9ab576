import type { Forward } from '../operators/operator.ts'
import type { SerdePair, StoreDeclaration } from '../operators/typed-store.ts'
import type { TaskServices } from '../operators/task-services.ts'
import type { SourceOptions } from '../types/options.ts'

/** The name of an internal topic lacks the application ID until the topology is compiled. */
export interface TopicUse extends SerdePair {
  readonly topic: string
  readonly isInternal: boolean
  /** Java partitions the input of an aggregate by the whole key, even if the key is windowed. */
  readonly usesWholeKey?: boolean
}

export type Source = TopicUse & SourceOptions<unknown, unknown>

export interface GraphNode {
  /** Names the operator in errors and in `describe()`. */
  readonly label: string
  readonly parents: readonly GraphNode[]
  readonly source?: Source
  readonly sink?: TopicUse
  /** The listed topics of a sink whose callback chooses the topic. */
  readonly routes?: readonly TopicUse[]
  /** The stores that the operator reads or writes. Operators that share a store run in the same task. */
  readonly stores?: readonly StoreDeclaration[]
  /** The source nodes whose topics need equal partition counts. */
  readonly copartitioned?: readonly GraphNode[]
  /** The source nodes of a table or an aggregate. Their topics must have each key in one partition. */
  readonly keyedBy?: readonly GraphNode[]
  /** Whether the operator's store has the latest value of each key of its parent, which is an input topic. */
  readonly isTopicTable?: boolean
  /** The stores of a grouped table. Its aggregates subtract the previous value of a row, which comes from them. */
  readonly subtractedStores?: readonly StoreDeclaration[]
  /** The node whose table a stream joins. */
  readonly table?: GraphNode
  readonly isAsync?: boolean
  /** A join has two parents, and returns one input for each. */
  readonly create: (context: TaskServices, forward: Forward) => Forward | { left: Forward; right: Forward }
}

export function topicNameOf({ topic, isInternal }: TopicUse, applicationId: string): string {
  return isInternal ? `${applicationId}-${topic}` : topic
}

/** Groups the items that have a link in common. Groups and their items keep the order of `items`. */
export function connectedGroups<T>(items: readonly T[], linksOf: (item: T) => readonly unknown[]): T[][] {
  const merged = new Map<unknown, unknown>()
  const rootOf = (link: unknown): unknown => (merged.has(link) ? rootOf(merged.get(link)) : link)
  for (const item of items) {
    for (const link of linksOf(item)) if (rootOf(link) !== rootOf(item)) merged.set(rootOf(item), rootOf(link))
  }
  return [...Map.groupBy(items, rootOf).values()]
}

export function storesOf(nodes: readonly GraphNode[]): StoreDeclaration[] {
  return [...new Set(nodes.flatMap((node) => node.stores ?? []))]
}

/**
 * The tables that can be filled from their topic. A fill reaches no other operator, so an aggregate would later
 * subtract other rows than it has added.
 */
export function fillableTablesOf(nodes: readonly GraphNode[]): GraphNode[] {
  const subtracted = new Set(nodes.flatMap(({ subtractedStores = [] }) => subtractedStores))
  return nodes.filter(({ isTopicTable, stores }) => isTopicTable === true && !subtracted.has(stores![0]!))
}

export function sinksOf(nodes: readonly GraphNode[]): TopicUse[] {
  return nodes.flatMap((node) => node.sink ?? node.routes ?? [])
}
