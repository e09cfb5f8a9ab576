/** Converts between options as written and the `*Options` messages of descriptor.proto. */
import type { OptionNode, OptionValue } from '../syntax/syntax-tree.ts'
import { isPauseDue, type Steps, walkAll } from '../../steps.ts'
import { descriptorType } from '../types/built-in-files.ts'
import {
  type Field,
  type LinkedFile,
  lookUp,
  type MessageType,
  type MessageValue,
  type Value,
} from '../types/linked-types.ts'
import { readLiteral, writeLiteral } from '../types/scalar-literals.ts'

export type OptionsOwner =
  | 'File'
  | 'Message'
  | 'Field'
  | 'Oneof'
  | 'Enum'
  | 'EnumValue'
  | 'Service'
  | 'Method'
  | 'ExtensionRange'

export interface InterpretedOptions {
  readonly message: MessageValue
  /** Options that the schema and its imports do not define, or whose values do not fit their definitions. */
  readonly unknown: OptionNode[]
}

export function* interpretOptions(
  options: readonly OptionNode[],
  owner: OptionsOwner,
  file: LinkedFile,
  scope: string,
): Steps<InterpretedOptions> {
  const result: InterpretedOptions = { message: new Map(), unknown: [] }
  for (const option of options) {
    // `(a).b = 1` means `{ [a]: { b: 1 } }`.
    const value = option.path.reduceRight<OptionValue>(
      (inner, part) => ({ kind: 'message', entries: new Map([[part.replace(/^\((.*)\)$/, '[$1]'), inner]]) }),
      option.value,
    )
    const message = yield* interpret(descriptorType(`${owner}Options`), value, file, scope)
    if (message === null) result.unknown.push(option)
    else merge(result.message, message)
    if (isPauseDue()) yield
  }
  return result
}

function* interpret(
  type: MessageType,
  value: OptionValue,
  file: LinkedFile,
  scope: string,
): Steps<MessageValue | null> {
  if (value.kind !== 'message') return null
  const message: MessageValue = new Map()
  for (const [key, entry] of value.entries) {
    const isExtension = key.startsWith('[')
    const field = isExtension ? lookUp(file.visible.extensions, key.slice(1, -1), scope) : type.fieldsByName.get(key)
    if (field === undefined || (isExtension && field.extendee !== type.fullName)) return null
    const values: Value[] = []
    for (const item of entry.kind === 'list' && field.isRepeated ? entry.items : [entry]) {
      const read =
        field.message === null ? readLiteral(field, item) : yield* interpret(field.message, item, file, scope)
      if (read === null) return null
      if (isPauseDue()) yield
      values.push(read)
    }
    if (values[0] !== undefined) message.set(field, field.isRepeated ? values : values[0])
  }
  return message
}

function merge(target: MessageValue, source: MessageValue): void {
  for (const [field, value] of source) {
    const earlier = target.get(field)
    if (Array.isArray(earlier) && Array.isArray(value)) for (const item of value) earlier.push(item)
    else if (earlier instanceof Map && value instanceof Map) merge(earlier, value)
    else target.set(field, value)
  }
}

export function* optionNodes(message: MessageValue): Steps<OptionNode[]> {
  const nodes: OptionNode[] = []
  for (const [field, value] of message) {
    const name = field.extendee === null ? field.name : `(${field.fullName})`
    // protoc accepts a repeated option only as repeated statements.
    for (const item of Array.isArray(value) ? value : [value])
      nodes.push({ path: [name], value: yield* optionValue(field, item) })
  }
  return nodes
}

function* optionValue(field: Field, value: Value | Value[]): Steps<OptionValue> {
  if (isPauseDue()) yield
  if (Array.isArray(value)) return { kind: 'list', items: yield* walkAll(value, (item) => optionValue(field, item)) }
  if (!(value instanceof Map)) return writeLiteral(field, value)
  const entries = new Map<string, OptionValue>()
  for (const [inner, item] of value) {
    entries.set(inner.extendee === null ? inner.name : `[${inner.fullName}]`, yield* optionValue(inner, item))
  }
  return { kind: 'message', entries }
}
