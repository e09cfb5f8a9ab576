/** Bounds the work of linking, normalizing and serializing a file. */
import { unsupported } from '../../rejection.ts'
import { mapAll, type Steps, walkAll } from '../../steps.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import {
  type Container,
  type FieldNode,
  type FileNode,
  type MessageNode,
  type OptionNode,
  type OptionValue,
  qualified,
} from '../syntax/syntax-tree.ts'

const { elements: ELEMENTS_MAX, charactersPerElement } = PROTOBUF_LIMITS
/** The field, its entry message, the key and the value. */
const MAP_ELEMENTS = 4

export function* checkElementLimit(file: FileNode): Steps<void> {
  const scope = file.package
  let count = (yield* containerElements(file, scope)) + weighted(scope, optionElements(file.options))
  for (const service of file.services)
    count += weighted(qualified(scope, service.name), declarationElements([service, ...service.methods]))
  if (count > ELEMENTS_MAX)
    unsupported(
      `the file has ${count} elements, and the limit is ${ELEMENTS_MAX}. Split it with imports, or shorten the names of its package and messages`,
    )
}

/** A name is searched in every enclosing scope, and each full name repeats its scope. */
function weighted(scope: string, count: number): number {
  return count * (1 + Math.floor(scope.length / charactersPerElement))
}

function sum<Item>(items: Iterable<Item>, countOf: (item: Item) => number): number {
  let count = 0
  for (const item of items) count += countOf(item)
  return count
}

function total(counts: readonly number[]): number {
  return sum(counts, Number)
}

function reservedCount({ reserved }: Pick<MessageNode, 'reserved'>): number {
  return sum(reserved, ({ length }) => length)
}

function* containerElements({ messages, enums, extends: blocks }: Container, scope: string): Steps<number> {
  const enumElements = total(
    yield* mapAll(enums, (node) => declarationElements([node, ...node.values]) + reservedCount(node)),
  )
  return (
    weighted(scope, enumElements + blocks.length) +
    total(yield* walkAll(blocks, ({ fields }) => fieldElements(fields, scope))) +
    total(yield* walkAll(messages, (message) => messageElements(message, scope)))
  )
}

function* messageElements(node: MessageNode, outer: string): Steps<number> {
  const scope = qualified(outer, node.name)
  // A descriptor repeats the options of a statement for each of its ranges.
  const rangeElements = sum(node.extensionRanges, ({ ranges, options }) => {
    return ranges.length * (1 + optionElements(options))
  })
  return (
    weighted(scope, declarationElements([node, ...node.oneofs]) + reservedCount(node) + rangeElements) +
    (yield* fieldElements(node.fields, scope)) +
    (yield* containerElements(node, scope))
  )
}

function* fieldElements(fields: readonly FieldNode[], scope: string): Steps<number> {
  const counts = yield* walkAll(fields, function* ({ mapKey, options, group }) {
    const own = weighted(scope, (mapKey === null ? 1 : MAP_ELEMENTS) + optionElements(options))
    return group === null ? own : own + (yield* messageElements(group, scope))
  })
  return total(counts)
}

function declarationElements(nodes: readonly { readonly options: readonly OptionNode[] }[]): number {
  return sum(nodes, ({ options }) => 1 + optionElements(options))
}

function optionElements(options: readonly OptionNode[]): number {
  return sum(options, ({ path, value }) => path.length - 1 + valueElements(path.join('').length, value))
}

function valueElements(nameLength: number, value: OptionValue): number {
  const textLength = value.kind === 'string' ? value.bytes.length : value.kind === 'literal' ? value.text.length : 0
  const own = 1 + Math.floor((nameLength + textLength) / PROTOBUF_LIMITS.optionCharactersPerElement)
  if (value.kind === 'list') return own + sum(value.items, (item) => valueElements(nameLength, item))
  return value.kind === 'message' ? own + sum(value.entries, ([key, entry]) => valueElements(key.length, entry)) : own
}
