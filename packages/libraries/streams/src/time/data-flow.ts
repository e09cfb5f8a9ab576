import type { Timing } from '../operators/operator.ts'
import { type GraphNode, topicNameOf } from '../topology/graph.ts'
import type { CompiledTopology } from '../topology/topology.ts'

/** The input topics from which records reach a node, with the event time by which operators can delay them. */
export type Delays = ReadonlyMap<string, number>

export function timingOf({ create }: GraphNode): Timing | undefined {
  return (create as { readonly timing?: Timing }).timing
}

export function delayOf(node: GraphNode): number {
  const timing = timingOf(node)
  return timing?.kind === 'windowed' ? timing.delayMs : 0
}

/** The graph of all subtopologies, connected by their repartition topics. Unlike the subtopologies, it has no cycle. */
export class DataFlow {
  /** Within a subtopology, parents come first. */
  readonly nodes: readonly GraphNode[]
  readonly #applicationId: string
  readonly #delays = new Map<GraphNode, Delays>()

  constructor({ applicationId, subtopologies }: CompiledTopology) {
    this.nodes = subtopologies.flatMap(({ nodes }) => nodes)
    this.#applicationId = applicationId
    for (const node of this.nodes) {
      const delays = new Map(this.topicsOf([node]).map((topic) => [topic, 0]))
      for (const parent of node.parents) {
        for (const [topic, ms] of this.delaysOf(parent))
          delays.set(topic, Math.max(ms + delayOf(parent), delays.get(topic) ?? 0))
      }
      this.#delays.set(node, delays)
    }
  }

  /** Has only the inputs of the node's own task, and excludes the node's own delay. */
  delaysOf(node: GraphNode): Delays {
    return this.#delays.get(node) ?? new Map()
  }

  /** The topics of the source nodes among `nodes`. */
  topicsOf(nodes: readonly GraphNode[]): string[] {
    return nodes.flatMap(({ source }) => (source ? [topicNameOf(source, this.#applicationId)] : []))
  }

  /** Returns the node that writes a repartition topic, or undefined for any other topic. */
  sinkOf(topic: string): GraphNode | undefined {
    return this.nodes.find(({ sink }) => sink?.isInternal && topicNameOf(sink, this.#applicationId) === topic)
  }

  /** Includes `nodes`. With `includesTables`, also includes the tables in which those nodes look up rows. */
  ancestorsOf(nodes: readonly GraphNode[], { includesTables = false } = {}): GraphNode[] {
    const found = new Set(nodes)
    for (const node of found) {
      const sinks = this.topicsOf([node]).flatMap((topic) => this.sinkOf(topic) ?? [])
      const tables = includesTables ? (node.copartitioned ?? []) : []
      for (const ancestor of [...node.parents, ...sinks, ...tables]) found.add(ancestor)
    }
    return [...found]
  }
}
