/** Serializes a file as a FileDescriptorProto. Unknown imports and options are left out, or clients would fail. */
import { charge, mapAll, type Steps, walkAll } from '../../steps.ts'
import { assertPresent } from '@kavka/kernel'
import { writeMessage } from '../codec/binary-writer.ts'
import {
  type Container,
  ENUM_NUMBER_MAX,
  type EnumNode,
  FIELD_NUMBER_MAX,
  type FieldNode,
  isEdition,
  type MessageNode,
  type NumberRange,
  type OptionNode,
  optionText,
  qualified,
  rangeEnd,
  type ServiceNode,
  type Visibility,
} from '../syntax/syntax-tree.ts'
import { escaped } from '../syntax/tokens.ts'
import { descriptorType } from '../types/built-in-files.ts'
import { impliedMessages } from '../types/link-file.ts'
import {
  type Field,
  FIELD_KINDS,
  type LinkedFile,
  lookUp,
  type MessageValue,
  type Value,
} from '../types/linked-types.ts'
import { readLiteral, writeLiteral } from '../types/scalar-literals.ts'
import { interpretOptions, type OptionsOwner } from './option-values.ts'

export const EDITION_NUMBERS = { 2023: 1000, 2024: 1001 } as const
export const VISIBILITIES: readonly Visibility[] = [null, 'local', 'export']
export const LABEL_NUMBERS = { optional: 1, required: 2, repeated: 3 } as const

/** The name that Confluent gives the file. Clients replace it with the import path. */
const FILE_NAME = 'default'

export function* toDescriptor(file: LinkedFile): Steps<Buffer> {
  const { node } = file
  const imports = [...new Map(node.imports.map((each) => [each.path, each])).values()].filter(({ path }) =>
    file.imports.has(path),
  )
  const dependencies = imports.filter(({ kind }) => kind !== 'option')
  const indexes = (kind: string): number[] => dependencies.flatMap((each, index) => (each.kind === kind ? [index] : []))
  const { messages, ...nested } = yield* members(file, node, node.package)
  return build('FileDescriptorProto', {
    name: FILE_NAME,
    package: node.package || undefined,
    dependency: dependencies.map(({ path }) => path),
    public_dependency: indexes('public'),
    weak_dependency: indexes('weak'),
    option_dependency: imports.filter(({ kind }) => kind === 'option').map(({ path }) => path),
    message_type: messages,
    ...nested,
    service: yield* walkAll(node.services, (service) => serviceDescriptor(file, service)),
    options: yield* options(file, node.options, 'File', node.package),
    syntax: isEdition(node) ? 'editions' : node.syntax === 'proto3' ? 'proto3' : undefined,
    edition: node.syntax === '2023' || node.syntax === '2024' ? EDITION_NUMBERS[node.syntax] : undefined,
  })
}

/** Each message is serialized on its own, so that no single step takes long. */
function build(typeName: string, values: Record<string, Value | Value[] | undefined>): Buffer {
  charge(2)
  const { fieldsByName } = descriptorType(typeName)
  const message: MessageValue = new Map()
  for (const [name, value] of Object.entries(values)) {
    if (value !== undefined) message.set(assertPresent(fieldsByName.get(name), 'a field of descriptor.proto'), value)
  }
  return writeMessage(message)
}

function* options(file: LinkedFile, nodes: readonly OptionNode[], owner: OptionsOwner, scope: string) {
  if (nodes.length === 0) return undefined
  const { message } = yield* interpretOptions(nodes, owner, file, scope)
  return message.size === 0 ? undefined : message
}

function fullTypeName(file: LinkedFile, name: string, scope: string): string {
  return `.${lookUp(file.visible.types, name, scope)?.fullName}`
}

function* members(file: LinkedFile, container: Container, scope: string) {
  return {
    messages: yield* walkAll([...container.messages, ...(yield* impliedMessages(container))], (node) =>
      messageDescriptor(file, node, scope),
    ),
    enum_type: yield* walkAll(container.enums, (node) => enumDescriptor(file, node, scope)),
    extension: yield* walkAll(
      container.extends.flatMap(({ fields }) => fields),
      (node) => fieldDescriptor(file, node, scope),
    ),
  }
}

function isProto3Optional(file: LinkedFile, node: FieldNode): boolean {
  return file.node.syntax === 'proto3' && node.label === 'optional'
}

function* messageDescriptor(file: LinkedFile, node: MessageNode, outer: string): Steps<Buffer> {
  const scope = qualified(outer, node.name)
  const oneofs = yield* walkAll(node.oneofs, function* ({ name, options: nodes }) {
    return build('OneofDescriptorProto', { name, options: yield* options(file, nodes, 'Oneof', scope) })
  })
  const oneofIndexes = new Map<string | null, number>(node.oneofs.map(({ name }, index) => [name, index]))
  const names = new Set([...node.fields, ...node.oneofs].map(({ name }) => name))
  const fields = yield* walkAll(node.fields, (field) => {
    if (!isProto3Optional(file, field)) return fieldDescriptor(file, field, scope, oneofIndexes.get(field.oneof))
    // An optional proto3 field is the only member of a synthetic oneof.
    let name = field.name.startsWith('_') ? field.name : `_${field.name}`
    while (names.has(name)) name = `X${name}`
    names.add(name)
    return fieldDescriptor(file, field, scope, oneofs.push(build('OneofDescriptorProto', { name })) - 1)
  })
  const bounds = (range: NumberRange) => ({ start: range.from, end: rangeEnd(range, FIELD_NUMBER_MAX) + 1 })
  const reserved = node.reserved.flat()
  const { messages, ...nested } = yield* members(file, node, scope)
  return build('DescriptorProto', {
    name: node.name,
    field: fields,
    nested_type: messages,
    ...nested,
    oneof_decl: oneofs,
    extension_range: (yield* walkAll(node.extensionRanges, function* ({ ranges, options: nodes }) {
      const shared = yield* options(file, nodes, 'ExtensionRange', scope)
      return yield* mapAll(ranges, (range) =>
        build('DescriptorProto.ExtensionRange', { ...bounds(range), options: shared }),
      )
    })).flat(),
    reserved_range: reserved
      .filter((item) => typeof item !== 'string')
      .map((range) => build('DescriptorProto.ReservedRange', bounds(range))),
    reserved_name: reserved.filter((item) => typeof item === 'string'),
    options: yield* options(file, node.options, 'Message', scope),
    visibility: VISIBILITIES.indexOf(node.visibility) || undefined,
  })
}

function* fieldDescriptor(file: LinkedFile, node: FieldNode, scope: string, oneofIndex?: number): Steps<Buffer> {
  const field = assertPresent(file.fieldOf.get(node), 'every field is linked')
  const type = field.message ?? field.enum
  // Editions express the delimited encoding as a feature.
  const kind = field.kind === 'group' && node.group === null ? 'message' : field.kind
  return build('FieldDescriptorProto', {
    name: node.name,
    number: node.number,
    label: LABEL_NUMBERS[field.isRepeated ? 'repeated' : (node.label ?? 'optional')],
    type: FIELD_KINDS.indexOf(kind) + 1,
    type_name: type === null ? undefined : `.${type.fullName}`,
    extendee: field.extendee === null ? undefined : `.${field.extendee}`,
    default_value: defaultText(field),
    oneof_index: oneofIndex,
    json_name: optionText(node.options, 'json_name'),
    options: yield* options(file, node.options, 'Field', scope),
    proto3_optional: isProto3Optional(file, node) || undefined,
  })
}

/** A field's declared default, in the one spelling that descriptors use. */
export function defaultText(field: Field): string | undefined {
  const written = field.node.options.find(({ path }) => path[0] === 'default')?.value
  const value = written === undefined ? null : readLiteral(field, written)
  if (written === undefined || value === null) return undefined
  if (value instanceof Uint8Array) return escaped(Buffer.from(value), false)
  const literal = writeLiteral(field, value)
  return literal.kind === 'literal' ? literal.text : (value as string)
}

function* enumDescriptor(file: LinkedFile, node: EnumNode, scope: string): Steps<Buffer> {
  const reserved = node.reserved.flat()
  return build('EnumDescriptorProto', {
    name: node.name,
    value: yield* walkAll(node.values, function* ({ name, number, options: nodes }) {
      return build('EnumValueDescriptorProto', {
        name,
        number,
        options: yield* options(file, nodes, 'EnumValue', scope),
      })
    }),
    reserved_range: reserved
      .filter((item) => typeof item !== 'string')
      .map((range) =>
        build('EnumDescriptorProto.EnumReservedRange', { start: range.from, end: rangeEnd(range, ENUM_NUMBER_MAX) }),
      ),
    reserved_name: reserved.filter((item) => typeof item === 'string'),
    options: yield* options(file, node.options, 'Enum', scope),
    visibility: VISIBILITIES.indexOf(node.visibility) || undefined,
  })
}

function* serviceDescriptor(file: LinkedFile, service: ServiceNode): Steps<Buffer> {
  const scope = file.node.package
  const method = yield* walkAll(service.methods, function* ({ name, input, output, options: nodes }) {
    return build('MethodDescriptorProto', {
      name,
      input_type: fullTypeName(file, input.type, scope),
      output_type: fullTypeName(file, output.type, scope),
      options: yield* options(file, nodes, 'Method', scope),
      client_streaming: input.isStream || undefined,
      server_streaming: output.isStream || undefined,
    })
  })
  return build('ServiceDescriptorProto', {
    name: service.name,
    method,
    options: yield* options(file, service.options, 'Service', scope),
  })
}
