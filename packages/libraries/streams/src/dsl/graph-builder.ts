import type { GlobalTableDeclaration } from '../operators/global-table.ts'
import type { SerdePair, StoreDeclaration } from '../operators/typed-store.ts'
import type { StoreSpec } from '../state/store-spec.ts'
import type { GraphNode } from '../topology/graph.ts'
import { TopologyError } from '../types/errors.ts'

/** The serdes that the user gave, which are checked where they are used. */
export interface KnownSerdes {
  readonly key?: unknown
  readonly value?: unknown
}

/** The output of one node, with what the next operator inherits. */
export interface Flow extends KnownSerdes {
  readonly graph: GraphBuilder
  readonly node: GraphNode
  /** Whether the key may have changed since the records were partitioned. */
  readonly isRekeyed: boolean
  /** The source nodes that the records come from. */
  readonly sources: readonly GraphNode[]
}

/** The nodes and names of one `StreamsBuilder`. */
export class GraphBuilder {
  readonly nodes: GraphNode[] = []
  /** The stores that `StreamsBuilder.store()` has declared, by the definition that it returned. */
  readonly definitions = new Map<unknown, StoreDeclaration>()
  /** By the result of `StreamsBuilder.globalTable()`. */
  readonly globalTables = new Map<unknown, GlobalTableDeclaration>()
  /** By the source node of the repartition topic. */
  readonly repartitions = new Map<GraphNode, { readonly input: Flow; keepsNullKeys: boolean }>()
  /** Streams create tables and tables create streams. This injection avoids an import cycle. */
  readonly streamOf: (flow: Flow) => unknown
  readonly #claimed = new Set<string>()

  constructor(streamOf: (flow: Flow) => unknown) {
    this.streamOf = streamOf
  }

  add(node: GraphNode): GraphNode {
    this.nodes.push(node)
    return node
  }

  claim(operator: string, resource: string): void {
    if (this.#claimed.has(resource)) {
      throw new TopologyError(`${operator}(): ${resource} is already used in this topology; choose another name`)
    }
    this.#claimed.add(resource)
  }

  declareStore(operator: string, spec: StoreSpec, { key, value }: SerdePair): StoreDeclaration {
    this.claim(operator, `store ${spec.name}`)
    return { spec, key, value }
  }

  /** A join without a name is named after the stores that it reads. */
  defaultJoinName(stores: readonly StoreDeclaration[]): string {
    const base = stores.map(({ spec }) => spec.name).join('+')
    let name = base
    for (let number = 2; this.#claimed.has(`join ${name}`); number++) name = `${base}#${number}`
    this.#claimed.add(`join ${name}`)
    return name
  }

  checkOwns(operator: string, other: Flow): void {
    if (other.graph !== this)
      throw new TopologyError(`${operator}(): both sides must come from the same StreamsBuilder`)
  }
}
