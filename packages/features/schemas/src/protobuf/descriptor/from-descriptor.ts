/**
 * Turns a serialized FileDescriptorProto into a syntax tree. Map entries stay nested messages, as in Confluent's
 * canonical text, so the message indexes that the sender uses stay valid.
 */
import { reject, unsupported } from '../../rejection.ts'
import { mapAll, type Steps } from '../../steps.ts'
import { implyingFields, placeholderOf } from '../message-indexes.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import {
  type Container,
  ENUM_NUMBER_MAX,
  type EnumNode,
  FIELD_NUMBER_MAX,
  type FieldNode,
  type FileNode,
  type MessageNode,
  type NumberRange,
  type OptionValue,
  type Reserved,
  type ServiceNode,
} from '../syntax/syntax-tree.ts'
import { unescaped } from '../syntax/tokens.ts'
import { descriptorType } from '../types/built-in-files.ts'
import { defaultJsonName, FIELD_KINDS, type LinkedFile } from '../types/linked-types.ts'
import { Descriptor } from './descriptor-message.ts'
import { EDITION_NUMBERS, LABEL_NUMBERS, VISIBILITIES } from './to-descriptor.ts'

type Syntax = FileNode['syntax']

/** Custom options that are not among `extensionsOf` are dropped. */
export function* fromDescriptor(bytes: Uint8Array, extensionsOf: LinkedFile['extensionsOf']): Steps<FileNode> {
  const file = new Descriptor(descriptorType('FileDescriptorProto'), bytes, extensionsOf)
  const syntax = syntaxOf(file)
  const [publics, weaks] = [new Set(file.list('public_dependency')), new Set(file.list('weak_dependency'))]
  const imports: FileNode['imports'] = file
    .list('dependency')
    .map((path, index) => ({
      path: path as string,
      kind: publics.has(index) ? 'public' : weaks.has(index) ? 'weak' : '',
    }))
  for (const path of file.list('option_dependency')) imports.push({ path: path as string, kind: 'option' })
  const { fields: _fields, ...container } = yield* members(file, 'message_type', syntax, [])
  return {
    syntax,
    package: file.text('package') === '' ? '' : file.token('package'),
    imports,
    options: yield* file.options(),
    services: yield* file.children('service', serviceNode),
    ...container,
  }
}

function syntaxOf(file: Descriptor): Syntax {
  const syntax = file.text('syntax')
  if (syntax === '') return null
  if (syntax === 'proto2' || syntax === 'proto3') return syntax
  const edition = (['2023', '2024'] as const).find((each) => EDITION_NUMBERS[each] === file.number('edition'))
  return edition ?? reject('the descriptor must use proto2, proto3, edition 2023 or edition 2024')
}

function* members(
  owner: Descriptor,
  messagesField: string,
  syntax: Syntax,
  oneofs: MessageNode['oneofs'],
): Steps<Container & Pick<MessageNode, 'fields'>> {
  const nodes = yield* owner.children(messagesField, (each) => messageNode(each, syntax))
  const declared = new Map<string, MessageNode>()
  yield* mapAll(nodes, (node) => declared.set(node.name, node))
  if (declared.size < nodes.length) reject('the descriptor defines a message twice')
  const fields = yield* owner.children('field', (each) => fieldNode(each, syntax, oneofs, declared))
  const blocks = new Map<string, FieldNode[]>()
  yield* owner.children('extension', function* (each) {
    const block = blocks.get(each.token('extendee')) ?? []
    block.push(yield* fieldNode(each, syntax, [], declared))
    blocks.set(each.token('extendee'), block)
  })
  const content = {
    fields,
    messages: [...declared.values()],
    enums: yield* owner.children('enum_type', enumNode),
    extends: [...blocks].map(([extendee, block]) => ({ extendee, fields: block })),
  }
  const inText = [...content.messages, ...implyingFields({ ...content, oneofs }).map(({ group }) => group)]
  if (nodes.every((node, index) => node === inText[index])) return content
  return { ...content, messages: nodes.map((node) => (declared.has(node.name) ? node : placeholderOf(node.name))) }
}

function* messageNode(message: Descriptor, syntax: Syntax): Steps<MessageNode> {
  if (message.depth > PROTOBUF_LIMITS.schemaDepth) {
    unsupported(`messages are nested more than ${PROTOBUF_LIMITS.schemaDepth} levels deep`)
  }
  const oneofs = yield* message.children('oneof_decl', declaration)
  const content = yield* members(message, 'nested_type', syntax, oneofs)
  const used = new Set(content.fields.map(({ oneof }) => oneof))
  const range = (each: Descriptor): NumberRange =>
    rangeOf(each.number('start'), each.number('end') - 1, FIELD_NUMBER_MAX)
  return {
    ...(yield* declaration(message)),
    ...content,
    oneofs: oneofs.filter(({ name }) => used.has(name)),
    reserved: yield* reservedOf(message, range),
    extensionRanges: yield* message.children('extension_range', function* (each) {
      return { ranges: [range(each)], options: yield* each.options() }
    }),
  }
}

/** A group takes its message out of `siblings`. */
function* fieldNode(
  field: Descriptor,
  syntax: Syntax,
  oneofs: MessageNode['oneofs'],
  siblings: Map<string, MessageNode>,
): Steps<FieldNode> {
  const name = field.token('name')
  const kind = FIELD_KINDS[field.number('type') - 1]
  const isNamed = kind === undefined || kind === 'message' || kind === 'enum' || kind === 'group'
  const type = isNamed ? field.token('type_name') : kind
  const isOptional = field.number('proto3_optional') === 1
  const oneof = field.has('oneof_index') && !isOptional ? (oneofs[field.number('oneof_index')]?.name ?? null) : null
  const isProto2 = syntax === null || syntax === 'proto2'
  const group = kind === 'group' && isProto2 ? (siblings.get(type.slice(type.lastIndexOf('.') + 1)) ?? null) : null
  if (group !== null) siblings.delete(group.name)
  else if (kind === 'group' && isProto2) reject(`the descriptor lacks the message of the group ${name}`)
  const options = yield* field.options()
  if (field.has('default_value')) options.push({ path: ['default'], value: defaultValue(field, kind) })
  if (field.has('json_name')) {
    const text = field.text('json_name')
    const isRedundant = text === defaultJsonName(name)
    // Confluent's parser accepts no options on a group.
    if (!isRedundant || group === null)
      options.push({ path: ['json_name'], value: { kind: 'string', bytes: Buffer.from(text) }, isRedundant })
  }
  let label: FieldNode['label'] = isOptional || (isProto2 && oneof === null) ? 'optional' : null
  if (field.number('label') === LABEL_NUMBERS.repeated) label = 'repeated'
  if (field.number('label') === LABEL_NUMBERS.required && isProto2) label = 'required'
  return { name, number: field.number('number'), label, type: group?.name ?? type, mapKey: null, group, oneof, options }
}

function defaultValue(field: Descriptor, kind: string | undefined): OptionValue {
  const text = field.text('default_value')
  if (kind === 'string') return { kind: 'string', bytes: Buffer.from(text) }
  if (kind !== 'bytes') return { kind: 'literal', text: field.token('default_value') }
  return {
    kind: 'string',
    bytes: unescaped(text) ?? reject(`the default of ${field.token('name')} has an invalid escape`),
  }
}

function* declaration(descriptor: Descriptor) {
  const visibility = VISIBILITIES[descriptor.number('visibility')] ?? null
  return { name: descriptor.token('name'), options: yield* descriptor.options(), visibility }
}

export function rangeOf(from: number, to: number, max: number): NumberRange {
  return { from, to: to === from ? null : to >= max ? 'max' : to }
}

function* reservedOf(owner: Descriptor, range: (each: Descriptor) => NumberRange): Steps<Reserved[]> {
  const ranges = yield* owner.children('reserved_range', (each) => mapAll([each], range))
  return [...ranges, ...(owner.list('reserved_name') as string[]).map((name) => [name])]
}

function* enumNode(descriptor: Descriptor): Steps<EnumNode> {
  return {
    ...(yield* declaration(descriptor)),
    values: yield* descriptor.children('value', function* (each) {
      return { ...(yield* declaration(each)), number: each.number('number') }
    }),
    reserved: yield* reservedOf(descriptor, (each) =>
      rangeOf(each.number('start'), each.number('end'), ENUM_NUMBER_MAX),
    ),
  }
}

function* serviceNode(service: Descriptor): Steps<ServiceNode> {
  const methods = yield* service.children('method', function* (method) {
    return {
      ...(yield* declaration(method)),
      input: { type: method.token('input_type'), isStream: method.number('client_streaming') === 1 },
      output: { type: method.token('output_type'), isStream: method.number('server_streaming') === 1 },
    }
  })
  return { ...(yield* declaration(service)), methods }
}
