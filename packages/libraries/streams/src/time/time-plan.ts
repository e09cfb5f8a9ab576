/** Finds the operators whose input can be out of order although every input partition is in order. */
import { connectedGroups, type GraphNode } from '../topology/graph.ts'
import type { CompiledTopology } from '../topology/topology.ts'
import { DataFlow, delayOf, type Delays, timingOf } from './data-flow.ts'

export interface OperatorPlan {
  readonly inputs: Delays
  /** The inputs of the joins that look up the operator's windows, which must not expire before those arrive. */
  readonly readers: readonly Delays[]
  /**
   * Whether the time must not pass the operator's newest record. A custom processor can forward older timestamps, and
   * the partitions of inputs that are not repartitioned need no common time.
   */
  readonly isLimitedToNewest: boolean
}

export interface TimePlan {
  /** The windowed operators that follow watermarks, by store. */
  readonly operators: ReadonlyMap<string, OperatorPlan>
  /** The inputs of the custom processors whose stream-time timers follow watermarks. */
  readonly processors: readonly Delays[]
  /** The topics that have watermarks. */
  readonly topics: ReadonlySet<string>
  /** The inputs of the tasks that write each repartition topic. */
  readonly upstream: ReadonlyMap<string, Delays>
  /** Groups of source topics whose records meet. An idle partition follows the newest watermark of its group. */
  readonly peers: readonly (readonly string[])[]
  /** The inputs of custom processors whose timers can send records to a window. */
  readonly timerTopics: ReadonlySet<string>
  /** The repartition topics of the tables that streams join. */
  readonly tableTopics: ReadonlySet<string>
  /** The inputs that wait until their task has processed the backlog of its `tableTopics`. */
  readonly waitingTopics: ReadonlySet<string>
}

export function timePlanOf(topology: CompiledTopology): TimePlan {
  const flow = new DataFlow(topology)
  const disordered = disorderedOf(flow)
  const hasSeveralInputs = (node: GraphNode): boolean =>
    timingOf(node)?.kind === 'windowed' && [node, ...readersOf(flow, node)].some((one) => hasRacingInputs(flow, one))
  const followers = flow.nodes.filter((node) => disordered.includes(node) || hasSeveralInputs(node))
  const operators = new Map<string, OperatorPlan>()
  const timerTopics = new Set<string>()
  for (const node of followers) {
    const timing = timingOf(node)
    if (timing?.kind !== 'windowed') continue
    const processors = flow.ancestorsOf([node]).filter(isProcessor)
    for (const processor of processors) for (const topic of flow.delaysOf(processor).keys()) timerTopics.add(topic)
    const readers = readersOf(flow, node).map((reader) => flow.delaysOf(reader))
    const isLimitedToNewest = processors.length > 0 || !disordered.includes(node)
    operators.set(timing.store, { inputs: flow.delaysOf(node), readers, isLimitedToNewest })
  }
  const topicLists = followers.map((node) => flow.topicsOf(flow.ancestorsOf([node, ...readersOf(flow, node)])))
  const upstream = new Map<string, Delays>()
  for (const topic of flow.topicsOf(flow.nodes)) {
    const sink = flow.sinkOf(topic)
    if (sink !== undefined) upstream.set(topic, flow.delaysOf(sink))
  }
  const peers = connectedGroups(topicLists, (topics) => topics).map((lists) =>
    [...new Set(lists.flat())].filter((topic) => !upstream.has(topic)),
  )
  const processors = followers.filter(isProcessor).map((node) => flow.delaysOf(node))
  return {
    operators,
    processors,
    topics: new Set(topicLists.flat()),
    upstream,
    peers,
    timerTopics,
    ...tablePlanOf(topology, flow),
  }
}

function isProcessor(node: GraphNode): boolean {
  return timingOf(node)?.kind === 'processor'
}

function readersOf(flow: DataFlow, node: GraphNode): GraphNode[] {
  if (isProcessor(node)) return []
  return flow.nodes.filter((other) => other !== node && other.stores?.some((store) => node.stores?.includes(store)))
}

/** One input can be fetched later than another, wait for a table, or wait in an asynchronous map. */
function hasRacingInputs(flow: DataFlow, node: GraphNode): boolean {
  if (flow.delaysOf(node).size > 1) return true
  const ancestors = flow.ancestorsOf([node])
  return ancestors.some(({ isAsync }) => isAsync) && ancestors.some(({ parents }) => parents.length > 1)
}

function disorderedOf(flow: DataFlow): GraphNode[] {
  const isDisordered = (node: GraphNode): boolean =>
    [...flow.delaysOf(node)].some(
      ([topic, delayMs]) => flow.sinkOf(topic) !== undefined || (delayMs > 0 && !isProcessor(node)),
    )
  const disordered = flow.nodes.filter((node) => timingOf(node) && [node, ...readersOf(flow, node)].some(isDisordered))
  // An operator's delay has a bound only if its windows also close while it receives no records.
  return flow.ancestorsOf(disordered).filter((node) => disordered.includes(node) || delayOf(node) > 0)
}

function tablePlanOf(
  { subtopologies }: CompiledTopology,
  flow: DataFlow,
): Pick<TimePlan, 'tableTopics' | 'waitingTopics'> {
  const tables = flow.nodes
    .filter(({ parents }) => parents.length === 1)
    .flatMap((join) =>
      (join.copartitioned ?? []).filter((node) => node.source?.isInternal && !flow.ancestorsOf([join]).includes(node)),
    )
  // An input from which a table is computed never waits, so no two inputs wait for each other.
  const feeding = flow.ancestorsOf(tables, { includesTables: true })
  const waiting = subtopologies
    .filter(({ nodes }) => nodes.some((node) => tables.includes(node)))
    .flatMap(({ nodes }) => nodes.filter((node) => !feeding.includes(node)))
  return { tableTopics: new Set(flow.topicsOf(tables)), waitingTopics: new Set(flow.topicsOf(waiting)) }
}
