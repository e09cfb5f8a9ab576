import { topicNameProblem } from '@kavka/protocol'

import type { GlobalTableDeclaration } from '../operators/global-table.ts'
import { changelogTopicOf } from '../operators/store-serdes.ts'
import type { SerdePair } from '../operators/typed-store.ts'
import { TopologyError } from '../types/errors.ts'
import type { SerdeUse } from '../types/serde.ts'
import type { Topology } from '../types/topology.ts'
import { BuiltTopology } from './built-topology.ts'
import { connectedGroups, type GraphNode, sinksOf, storesOf, topicNameOf } from './graph.ts'
import type { CompiledTopology, Subtopology, SubtopologySource } from './topology.ts'

/** Java's settings. The application deletes the records that it has processed, so they never expire. */
const REPARTITION_CONFIGS = {
  'cleanup.policy': 'delete',
  'message.timestamp.type': 'CreateTime',
  'retention.ms': '-1',
  'segment.bytes': '52428800',
}

export function compile(topology: Topology, applicationId: string): CompiledTopology {
  if (!(topology instanceof BuiltTopology)) {
    throw new TopologyError('The topology must be the result of StreamsBuilder.build()')
  }
  const subtopologies = topology.groups.map((nodes, id) => subtopologyOf(id, nodes, applicationId))
  checkInternalTopics(subtopologies, applicationId)
  const { globalTables } = topology
  const prepare = async (signal?: AbortSignal): Promise<void> => {
    await prepareSerdes(subtopologies, signal)
    for (const table of globalTables) await prepareGlobalTable(table, applicationId, signal)
  }
  return { applicationId, subtopologies, globalTables, prepare }
}

function subtopologyOf(id: number, nodes: readonly GraphNode[], applicationId: string): Subtopology {
  const sources = nodes.flatMap((node): SubtopologySource[] => {
    if (node.source === undefined) return []
    return [
      { ...node.source, topic: topicNameOf(node.source, applicationId), node, asyncPath: asyncPathOf(node, nodes) },
    ]
  })
  const sinks = sinksOf(nodes).map((sink) => ({ ...sink, topic: topicNameOf(sink, applicationId) }))
  const topicsOf = (uses: typeof sinks, isInternal: boolean): string[] => [
    ...new Set(uses.filter((use) => use.isInternal === isInternal).map(({ topic }) => topic)),
  ]
  const joins = nodes.filter((node) => node.copartitioned !== undefined)
  const stores = storesOf(nodes)
  return {
    id,
    applicationId,
    nodes,
    sources,
    sourceTopics: topicsOf(sources, false),
    repartitionSourceTopics: topicsOf(sources, true).map((name) => ({ name, configs: REPARTITION_CONFIGS })),
    sinkTopics: topicsOf(sinks, false),
    repartitionSinkTopics: topicsOf(sinks, true),
    copartitionGroups: connectedGroups(joins, (join) => join.copartitioned ?? []).map((group) =>
      sources.filter(({ node }) => group.some((join) => join.copartitioned?.includes(node))).map(({ topic }) => topic),
    ),
    stores: stores.map(({ spec }) => spec),
    storeSerdes: new Map(stores.map((store) => [store.spec.name, store])),
  }
}

function asyncPathOf(source: GraphNode, nodes: readonly GraphNode[]): string {
  const reached = new Set([source])
  for (const node of nodes) if (node.parents.some((parent) => reached.has(parent))) reached.add(node)
  return nodes.flatMap((node, index) => (node.isAsync && reached.has(node) ? [index] : [])).join()
}

function checkInternalTopics(subtopologies: readonly Subtopology[], applicationId: string): void {
  const read = subtopologies.flatMap(({ sourceTopics }) => sourceTopics)
  const written = subtopologies.flatMap(({ sinkTopics }) => sinkTopics)
  for (const { repartitionSourceTopics, stores } of subtopologies) {
    const repartitions = repartitionSourceTopics.map(({ name }) => name)
    for (const topic of [...repartitions, ...stores.map(({ name }) => changelogTopicOf(applicationId, name))]) {
      const problem = topicNameProblem(topic)
      if (problem !== null) throw new TopologyError(`Application ${applicationId} cannot name its topics. ${problem}`)
      if (written.includes(topic) || (repartitions.includes(topic) && read.includes(topic))) {
        throw new TopologyError(`Topic ${topic} is an internal topic of application ${applicationId}; use another name`)
      }
    }
  }
}

async function prepareSerdes(subtopologies: readonly Subtopology[], signal?: AbortSignal): Promise<void> {
  // Writers come first, because they register the schemas that readers of the same topic look up.
  for (const subtopology of subtopologies) {
    for (const sink of sinksOf(subtopology.nodes)) {
      await preparePair(sink, { topic: topicNameOf(sink, subtopology.applicationId), isWritten: true, signal })
    }
    await prepareStores(subtopology, signal)
  }
  for (const source of subtopologies.flatMap(({ sources }) => sources)) {
    await preparePair(source, { topic: source.topic, isWritten: false, signal })
  }
}

/** Lets the serdes load what they need to read the stores, such as a schema that another instance has registered. */
export async function prepareStores({ storeSerdes, applicationId }: Subtopology, signal?: AbortSignal): Promise<void> {
  for (const [name, serdes] of storeSerdes) {
    await preparePair(serdes, { topic: changelogTopicOf(applicationId, name), isWritten: true, isStored: true, signal })
  }
}

async function prepareGlobalTable(
  table: GlobalTableDeclaration,
  applicationId: string,
  signal?: AbortSignal,
): Promise<void> {
  const storeTopic = changelogTopicOf(applicationId, table.spec.name)
  await table.key.prepare?.({ topic: storeTopic, part: 'key', isWritten: true, isStored: true, signal })
  await preparePair(table, { topic: table.topic, isWritten: false, signal })
}

async function preparePair(serdes: SerdePair, use: Omit<SerdeUse, 'part'>): Promise<void> {
  for (const part of ['key', 'value'] as const) await serdes[part].prepare?.({ ...use, part })
}
