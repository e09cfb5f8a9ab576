import { type Fold, keyedAggregate } from '../operators/aggregates.ts'
import { materialize, type PreviousDemand, storeReader, type TableReader } from '../operators/tables.ts'
import type { TaskOperator } from '../operators/task-services.ts'
import type { StoreDeclaration } from '../operators/typed-store.ts'
import { extend, serdesOf } from './flow.ts'
import type { Flow } from './graph-builder.ts'

export interface TableFlow extends Flow {
  readonly reader: TableReader
  /** The stores that `reader` uses. */
  readonly stores: readonly StoreDeclaration[]
  /** Makes the table forward the previous value with each update. */
  readonly requirePrevious: () => void
}

type StoreOperator = (store: StoreDeclaration, demand: PreviousDemand) => TaskOperator

function storedTable(
  operator: string,
  flow: Flow,
  name: string,
  create: StoreOperator,
  isTopicTable = false,
): TableFlow {
  const store = flow.graph.declareStore(operator, { kind: 'keyValue', name }, serdesOf(operator, flow))
  const demand = { needsPrevious: false }
  return {
    ...extend(flow, operator, create(store, demand), { stores: [store], keyedBy: flow.sources, isTopicTable }),
    reader: storeReader(store),
    stores: [store],
    requirePrevious: () => void (demand.needsPrevious = true),
  }
}

/** The store has the serdes of `flow`. */
export function materialized(operator: string, flow: Flow, store: string): TableFlow {
  return storedTable(operator, flow, store, materialize, flow.node.source?.isInternal === false)
}

export function aggregated(operator: string, flow: Flow, store: string, fold: Fold): TableFlow {
  return storedTable(operator, flow, store, (declaration, demand) => keyedAggregate(declaration, fold, demand))
}
