import type { Forward } from '../operators/operator.ts'
import type { GraphNode } from '../topology/graph.ts'
import type { TaskContext } from './task-context.ts'

/** Creates the operators of one task, children first. Returns the input of each source node. */
export function connectOperators(nodes: readonly GraphNode[], context: TaskContext): Map<GraphNode, Forward> {
  const children = new Map(nodes.map((node) => [node, [] as Forward[]]))
  const sources = new Map<GraphNode, Forward>()
  for (const node of nodes.toReversed()) {
    const forward = toAll(children.get(node) ?? [])
    const created = create(node, context, forward)
    if (node.source !== undefined) sources.set(node, forward)
    const inputs = node.parents.map((parent, index) => {
      const input = typeof created === 'function' ? created : index === 0 ? created.left : created.right
      return { parent, input: input === forward ? input : guarded(input, node.label, context) }
    })
    for (const { parent, input } of inputs.toReversed()) children.get(parent)?.unshift(input)
  }
  return sources
}

function create(node: GraphNode, context: TaskContext, forward: Forward): ReturnType<GraphNode['create']> {
  try {
    return node.create(context, forward)
  } catch (error) {
    throw context.stop(error, `the initialization of ${node.label}`)
  }
}

function toAll(inputs: readonly Forward[]): Forward {
  if (inputs.length === 1) return inputs[0] as Forward
  return (key, value, timestamp, previous) => {
    for (const input of inputs) input(key, value, timestamp, previous)
  }
}

/** Names the operator in which an exception began. */
function guarded(input: Forward, label: string, context: TaskContext): Forward {
  return (key, value, timestamp, previous) => {
    try {
      input(key, value, timestamp, previous)
    } catch (error) {
      throw context.fail(error, label)
    }
  }
}
