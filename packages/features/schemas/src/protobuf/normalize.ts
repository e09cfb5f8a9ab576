/**
 * Rewrites a file so that equivalent files, and a file and its descriptor, print the same text.
 * Messages keep their order. Map entries are folded into their fields and groups are sorted, which can change message
 * indexes, so `keepsIndexes` turns both off.
 */
import { assertPresent } from '@kavka/kernel'
import { isPauseDue, mapAll, sortedBy, type Steps, walkAll } from '../steps.ts'
import { rangeOf } from './descriptor/from-descriptor.ts'
import { interpretOptions, optionNodes, type OptionsOwner } from './descriptor/option-values.ts'
import {
  type Container,
  ENUM_NUMBER_MAX,
  type EnumNode,
  FIELD_NUMBER_MAX,
  type FieldNode,
  type FileNode,
  type MessageNode,
  type NumberRange,
  type OptionNode,
  type OptionValue,
  qualified,
  rangeEnd,
  type Reserved,
  type ServiceNode,
} from './syntax/syntax-tree.ts'
import { defaultJsonName, type Field, isMap, type LinkedFile, lookUp, mapEntryName } from './types/linked-types.ts'
import { readFloat, readLiteral, writeLiteral } from './types/scalar-literals.ts'

export function normalize(file: LinkedFile, keepsIndexes: boolean): Steps<FileNode> {
  return new Normalizer(file, keepsIndexes).file()
}

class Normalizer {
  readonly #file: LinkedFile
  readonly #keepsIndexes: boolean

  constructor(file: LinkedFile, keepsIndexes: boolean) {
    this.#file = file
    this.#keepsIndexes = keepsIndexes
  }

  *file(): Steps<FileNode> {
    const { node } = this.#file
    return {
      // A descriptor does not record whether a proto2 file has a syntax statement.
      syntax: node.syntax === 'proto2' ? null : node.syntax,
      package: node.package,
      imports: yield* sortedBy(node.imports, ({ path }) => path),
      options: yield* this.#options(node.options, 'File', node.package),
      services: yield* walkAll(node.services, (service) => this.#service(service, node.package)),
      ...(yield* this.#members(node, node.package)),
    }
  }

  *#service({ name, options, methods }: ServiceNode, scope: string): Steps<ServiceNode> {
    const qualifiedMethods = yield* mapAll(methods, (method) => ({
      ...method,
      input: { ...method.input, type: this.#fullName(method.input.type, scope) },
      output: { ...method.output, type: this.#fullName(method.output.type, scope) },
    }))
    return {
      name,
      options: yield* this.#options(options, 'Service', scope),
      methods: yield* this.#withOptions(qualifiedMethods, 'Method', scope),
    }
  }

  #fullName(name: string, scope: string): string {
    return `.${lookUp(this.#file.visible.types, name, scope)?.fullName}`
  }

  *#members(container: Container, scope: string): Steps<Container> {
    const byExtendee = new Map<string, FieldNode[]>()
    for (const block of container.extends) {
      const extendee = this.#fullName(block.extendee, scope)
      const fields = byExtendee.get(extendee) ?? []
      yield* mapAll(block.fields, (field) => fields.push(field))
      if (fields.length > 0) byExtendee.set(extendee, fields)
      if (isPauseDue()) yield
    }
    const blocks: Container['extends'] = []
    for (const [extendee, fields] of byExtendee) blocks.push({ extendee, fields: yield* this.#fields(fields, scope) })
    return {
      messages: yield* walkAll(container.messages, (message) => this.#message(message, scope)),
      enums: yield* walkAll(container.enums, (node) => this.#enum(node, scope)),
      extends: blocks,
    }
  }

  *#message(node: MessageNode, outer: string): Steps<MessageNode> {
    const scope = qualified(outer, node.name)
    const fields = yield* this.#fields(node.fields, scope)
    const entries = new Set(yield* mapAll(fields, ({ mapKey, name }) => mapKey && mapEntryName(name)))
    const firstNumbers = new Map(fields.toReversed().map(({ oneof, number }) => [oneof, number]))
    const keepsOneofs = this.#keepsIndexes && fields.some(({ group }) => group !== null)
    const oneofs = yield* sortedBy(node.oneofs, ({ name }) => (keepsOneofs ? 0 : (firstNumbers.get(name) ?? 0)))
    const extensionRanges = (yield* this.#withOptions(node.extensionRanges, 'ExtensionRange', scope)).flatMap(
      ({ ranges, options }) => ranges.map((range) => ({ ranges: [normalRange(range, FIELD_NUMBER_MAX)], options })),
    )
    return {
      ...node,
      ...(yield* this.#members({ ...node, messages: node.messages.filter(({ name }) => !entries.has(name)) }, scope)),
      fields,
      oneofs: yield* this.#withOptions(oneofs, 'Oneof', scope),
      reserved: yield* normalReserved(node.reserved, FIELD_NUMBER_MAX),
      extensionRanges: yield* sortedBy(extensionRanges, ({ ranges }) => ranges[0]?.from ?? 0),
      options: yield* this.#options(node.options, 'Message', scope),
    }
  }

  *#fields(nodes: readonly FieldNode[], scope: string): Steps<FieldNode[]> {
    const sorted = yield* sortedBy(nodes, ({ number, group }) => (group && this.#keepsIndexes ? Infinity : number))
    return yield* walkAll(sorted, (node) => this.#field(node, scope))
  }

  *#field(node: FieldNode, scope: string): Steps<FieldNode> {
    const field = assertPresent(this.#file.fieldOf.get(node), 'every field is linked')
    const isDefault = ({ path }: OptionNode): boolean => path[0] === 'default'
    const isRedundant = ({ path }: OptionNode): boolean =>
      path[0] === 'json_name' && field.jsonName === defaultJsonName(node.name)
    const others = node.options.filter((each) => !isDefault(each) && !isRedundant(each))
    const options = yield* this.#options(others, 'Field', scope)
    for (const { path, value } of node.options.filter(isDefault)) {
      const read = readLiteral(field, value)
      options.push({ path, value: read === null ? value : writeLiteral(field, read) })
    }
    const isFolded = node.mapKey !== null || !this.#keepsIndexes
    if (isFolded && isMap(field) && field.message?.fullName === qualified(scope, mapEntryName(node.name))) {
      const [key, value] = [...field.message.fields.values()] as [Field, Field]
      return { ...node, label: null, mapKey: key.kind, type: typeName(value), options }
    }
    const isProto2 = this.#file.node.syntax === null || this.#file.node.syntax === 'proto2'
    const label = node.label ?? (isProto2 && node.oneof === null ? 'optional' : null)
    if (node.group !== null) return { ...node, label, options, group: yield* this.#message(node.group, scope) }
    return { ...node, label, options, type: typeName(field) }
  }

  *#enum(node: EnumNode, scope: string): Steps<EnumNode> {
    // The first value is the default, so it stays first even if others are smaller.
    const values = [...node.values.slice(0, 1), ...(yield* sortedBy(node.values.slice(1), ({ number }) => number))]
    return {
      ...node,
      values: yield* this.#withOptions(values, 'EnumValue', scope),
      reserved: yield* normalReserved(node.reserved, ENUM_NUMBER_MAX),
      options: yield* this.#options(node.options, 'Enum', scope),
    }
  }

  *#withOptions<Node extends { readonly options: readonly OptionNode[] }>(
    nodes: readonly Node[],
    owner: OptionsOwner,
    scope: string,
  ): Steps<Node[]> {
    const options = yield* walkAll(nodes, (node) => this.#options(node.options, owner, scope))
    return yield* mapAll(nodes, (node, index) => ({ ...node, options: options[index] }))
  }

  *#options(nodes: readonly OptionNode[], owner: OptionsOwner, scope: string): Steps<OptionNode[]> {
    if (nodes.length === 0) return []
    const { message, unknown } = yield* interpretOptions(nodes, owner, this.#file, scope)
    const options = yield* walkAll([...(yield* optionNodes(message)), ...unknown], function* ({ path, value }) {
      return { key: path.join('.').replace(/[()]/g, ''), option: { path, value: yield* normalValue(value) } }
    })
    return (yield* sortedBy(options, ({ key }) => key)).map(({ option }) => option)
  }
}

function typeName(field: Field): string {
  const type = field.message ?? field.enum
  return type === null ? field.kind : `.${type.fullName}`
}

function normalRange(range: NumberRange, max: number): NumberRange {
  return rangeOf(range.from, rangeEnd(range, max), max)
}

function* normalReserved(reserved: readonly Reserved[], max: number): Steps<Reserved[]> {
  if (reserved.length === 0) return []
  const items = reserved.flat()
  const ranges = items.filter((item) => typeof item !== 'string').map((range) => normalRange(range, max))
  const names = items.filter((item) => typeof item === 'string')
  return [...(yield* sortedBy(ranges, ({ from }) => from)), ...(yield* sortedBy(names, String))].map((item) => [item])
}

function* normalValue(value: OptionValue): Steps<OptionValue> {
  if (value.kind === 'string') return value
  if (value.kind === 'literal') {
    const number = /^-?[\d.]+f$|^-?\d*\.\d*$/.test(value.text) ? readFloat(value.text) : null
    return number === null || !Number.isFinite(number) ? value : { kind: 'literal', text: String(number) }
  }
  if (value.kind === 'list') {
    const items = yield* walkAll(value.items, normalValue)
    return items.length === 1 && items[0] !== undefined ? items[0] : { kind: 'list', items }
  }
  const entries = yield* walkAll(yield* sortedBy([...value.entries], ([key]) => key), function* ([key, entry]) {
    return [key, yield* normalValue(entry)] as const
  })
  return { kind: 'message', entries: new Map(entries) }
}
