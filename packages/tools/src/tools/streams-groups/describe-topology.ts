/** `--describe --topology`: prints the processor graph in the format of Kafka Streams' `Topology.describe()`. */
import { describeStreamsGroup } from '@kavka/client'
import type { ResponseOf } from '@kavka/client'
import { printError } from '../../groups/group-tool.ts'
import { Exit } from '../../tool.ts'
import type { Context } from './checks.ts'
import { groupIdsOf } from './list-groups.ts'

type Description = NonNullable<ResponseOf<'StreamsGroupDescribe'>['groups'][number]['topologyDescription']>
type TopologyNode = Description['subtopologies'][number]['nodes'][number]

const Status = { NOT_STORED: 1, ERROR: 2 } as const
const NodeType = { SOURCE: 1, PROCESSOR: 2, SINK: 3 } as const

/** Exits with code 1 if a group has no description. */
export async function describeTopologies(context: Context): Promise<void> {
  const { client, terminal, timeoutMs } = context
  let isComplete = true
  for (const groupId of await groupIdsOf(context)) {
    const group = await describeStreamsGroup(client, groupId, { timeoutMs, includeTopologyDescription: true })
    if (group.topologyDescription === null) {
      printError(terminal, missingText(groupId, group.topologyDescriptionStatus))
      isComplete = false
    } else terminal.out(`${topologyText(group.topologyDescription)}\n`)
  }
  if (!isComplete) throw new Exit(1, '')
}

function missingText(groupId: string, status: number): string {
  if (status === Status.NOT_STORED) return `No topology description is stored for streams group '${groupId}'.`
  if (status === Status.ERROR)
    return `The broker failed to fetch the topology description for streams group '${groupId}'. See the broker logs for details.`
  return `No topology description is available for streams group '${groupId}' (status: NOT_REQUESTED).`
}

export function topologyText({ subtopologies, globalStores }: Description): string {
  return [
    'Topologies:\n',
    ...subtopologies.map(({ subtopologyId, nodes }) => sectionText(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, index) =>
      sectionText(`${subtopologies.length + index} for global store (will not generate tasks)`, [source, processor]),
    ),
  ].join('')
}

function sectionText(title: string, nodes: readonly TopologyNode[]): string {
  return `   Sub-topology: ${title}\n${nodes.map((node) => `    ${nodeText(node, nodes)}\n`).join('')}\n`
}

function nodeText(node: TopologyNode, nodes: readonly TopologyNode[]): string {
  const { name, nodeType, sourceTopics, sinkTopic, stores, successors } = node
  const predecessors = nodes.filter((other) => other.successors.includes(name)).map((other) => other.name)
  const outgoing = `\n      --> ${listed(successors) || 'none'}`
  const incoming = `\n      <-- ${listed(predecessors) || 'none'}`
  if (nodeType === NodeType.SOURCE) return `Source: ${name} (topics: [${listed(sourceTopics)}])${outgoing}`
  if (nodeType === NodeType.PROCESSOR) return `Processor: ${name} (stores: [${listed(stores)}])${outgoing}${incoming}`
  if (nodeType === NodeType.SINK) return `Sink: ${name} (topic: ${sinkTopic})${incoming}`
  throw new Error(`Unknown topology node type: ${nodeType}`)
}

function listed(names: readonly string[]): string {
  return names.toSorted().join(', ')
}
