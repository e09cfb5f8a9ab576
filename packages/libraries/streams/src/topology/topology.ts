import type { GlobalTableDeclaration } from '../operators/global-table.ts'
import type { SerdePair } from '../operators/typed-store.ts'
import type { StoreSpec } from '../state/store-spec.ts'
import type { GraphNode, Source } from './graph.ts'

/** A topology with the topic names of one application. `compile` creates it. */
export interface CompiledTopology {
  readonly applicationId: string
  /** The index is the subtopology ID. */
  readonly subtopologies: readonly Subtopology[]
  readonly globalTables: readonly GlobalTableDeclaration[]
  /** Calls `prepare` of every serde. It must finish before a task processes records or a store is queried. */
  prepare(signal?: AbortSignal): Promise<void>
}

export interface InternalTopic {
  readonly name: string
  readonly configs: Readonly<Record<string, string>>
}

/** All topic names are complete, with the application ID. */
export interface Subtopology {
  readonly id: number
  /** Input topics that the user owns. */
  readonly sourceTopics: readonly string[]
  readonly repartitionSourceTopics: readonly InternalTopic[]
  readonly repartitionSinkTopics: readonly string[]
  /** Output topics that the user owns. */
  readonly sinkTopics: readonly string[]
  /** Each group lists source and repartition source topics that need equal partition counts. */
  readonly copartitionGroups: readonly (readonly string[])[]
  readonly stores: readonly StoreSpec[]
  /** By store name. The key serde of a window or session store is that of the inner key. */
  readonly storeSerdes: ReadonlyMap<string, SerdePair>
  readonly applicationId: string
  readonly nodes: readonly GraphNode[]
  readonly sources: readonly SubtopologySource[]
}

export interface SubtopologySource extends Source {
  readonly node: GraphNode
  /** Equal for two sources whose records reach the same asynchronous maps. */
  readonly asyncPath: string
}
