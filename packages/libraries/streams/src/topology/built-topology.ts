import type { GlobalTableDeclaration } from '../operators/global-table.ts'
import type { Topology } from '../types/topology.ts'
import { connectedGroups, type GraphNode } from './graph.ts'

export class BuiltTopology implements Topology {
  /** The nodes of each subtopology, parents first. Java also numbers subtopologies by their first node. */
  readonly groups: readonly (readonly GraphNode[])[]
  readonly globalTables: readonly GlobalTableDeclaration[]

  constructor(nodes: readonly GraphNode[], globalTables: readonly GlobalTableDeclaration[]) {
    this.globalTables = globalTables
    this.groups = connectedGroups(nodes, (node) => [...node.parents, ...(node.stores ?? [])])
  }

  describe(): string {
    const lines = this.groups.flatMap((nodes, id) => [
      `Subtopology ${id}`,
      ...nodes.map((node) => describeNode(node, nodes)),
    ])
    for (const { spec, topic } of this.globalTables) lines.push(`Global table ${spec.name} <- ${topic}`)
    return lines.join('\n')
  }
}

function describeNode(node: GraphNode, nodes: readonly GraphNode[]): string {
  const parts = [`  ${nodes.indexOf(node)}: ${node.label}`]
  if (node.stores?.length) parts.push(`(stores: ${node.stores.map(({ spec }) => spec.name).join(', ')})`)
  if (node.parents.length > 0) parts.push(`<- ${node.parents.map((parent) => nodes.indexOf(parent)).join(', ')}`)
  return parts.join(' ')
}
