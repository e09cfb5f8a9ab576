/** Parses the text of a .proto file: proto2, proto3, or edition 2023 or 2024. */
import { isPauseDue, type Steps } from '../../steps.ts'
import { PROTOBUF_LIMITS } from './limits.ts'
import { parseOptionList, parseOptionStatement } from './parse-options.ts'
import {
  type Container,
  type EnumNode,
  type FieldNode,
  type FileNode,
  IMPORT_KINDS,
  type MessageNode,
  type MethodNode,
  type NumberRange,
  type OptionNode,
  type Reserved,
  type ServiceNode,
  type Visibility,
} from './syntax-tree.ts'
import { Tokens } from './tokens.ts'

const LABELS = ['optional', 'required', 'repeated'] as const
const SYNTAXES = { syntax: ['proto2', 'proto3'], edition: ['2023', '2024'] } as const

export function* parseFile(text: string, isStored = false): Steps<FileNode> {
  const tokens = new Tokens(text, isStored)
  const file: FileNode = { syntax: null, package: '', imports: [], options: [], services: [], ...emptyContainer() }
  if (tokens.is('end')) tokens.fail('the schema is empty')
  if (tokens.text === 'syntax' || tokens.text === 'edition') file.syntax = parseSyntax(tokens, tokens.text)
  while (!tokens.is('end')) {
    if (isPauseDue()) yield
    if (tokens.accept(';') || (yield* parseNested(tokens, file, 0))) continue
    if (tokens.accept('option')) file.options.push(yield* parseOptionStatement(tokens))
    else if (tokens.accept('service')) file.services.push(yield* parseService(tokens))
    else if (tokens.accept('import')) {
      const kind = IMPORT_KINDS.find((each) => each !== '' && tokens.accept(each)) ?? ''
      file.imports.push({ kind, path: tokens.string('the path of the import').toString() })
      if (file.imports.length > PROTOBUF_LIMITS.imports) tokens.exceed(`more than ${PROTOBUF_LIMITS.imports} imports`)
      tokens.expect(';')
    } else if (tokens.text === 'package') {
      if (file.package !== '') tokens.fail('the package is declared twice')
      tokens.next()
      if (!tokens.is('word')) tokens.expected('a package name')
      file.package = tokens.dottedName('a package name')
      tokens.expect(';')
    } else tokens.expected('message, enum, service, extend, import, package or option')
  }
  return file
}

function emptyContainer(): Container {
  return { messages: [], enums: [], extends: [] }
}

export function emptyMessage(name: string, visibility: Visibility = null): MessageNode {
  const members = { fields: [], oneofs: [], reserved: [], extensionRanges: [], options: [] }
  return { name, visibility, ...members, ...emptyContainer() }
}

function parseSyntax(tokens: Tokens, keyword: keyof typeof SYNTAXES): FileNode['syntax'] {
  tokens.next()
  tokens.expect('=')
  const name = tokens.string(`the ${keyword}`).toString()
  const known = SYNTAXES[keyword].find((each) => each === name)
  if (known === undefined) tokens.fail(`the ${keyword} must be "${SYNTAXES[keyword].join('" or "')}"`)
  tokens.expect(';')
  return known
}

/** Moves to the next statement of a block, or past its end. It parses options itself if `options` collects them. */
function* hasStatement(tokens: Tokens, options: OptionNode[] | null): Steps<boolean> {
  while (!tokens.accept('}')) {
    if (isPauseDue()) yield
    if (tokens.is('end')) tokens.expected('"}"')
    if (tokens.accept(';')) continue
    if (options === null || !tokens.accept('option')) return true
    options.push(yield* parseOptionStatement(tokens))
  }
  return false
}

/** Parses a message, an enum or an `extend` block, if one is next. */
function* parseNested(tokens: Tokens, container: Container, depth: number): Steps<boolean> {
  const hasVisibility = (tokens.text === 'export' || tokens.text === 'local') && /^(message|enum)$/.test(tokens.peek())
  const visibility = hasVisibility ? (tokens.next() as Visibility) : null
  if (tokens.accept('message')) {
    container.messages.push(
      yield* parseMessage(tokens, emptyMessage(tokens.word('a message name'), visibility), depth + 1),
    )
  } else if (tokens.accept('enum')) container.enums.push(yield* parseEnum(tokens, visibility))
  else if (tokens.accept('extend')) {
    const block = { extendee: tokens.dottedName('a message name'), fields: [] as FieldNode[] }
    tokens.expect('{')
    while (yield* hasStatement(tokens, null)) block.fields.push(yield* parseField(tokens, null, depth))
    container.extends.push(block)
  } else return false
  return true
}

function* parseMessage(tokens: Tokens, message: MessageNode, depth: number): Steps<MessageNode> {
  if (depth > PROTOBUF_LIMITS.schemaDepth) {
    tokens.exceed(`messages are nested more than ${PROTOBUF_LIMITS.schemaDepth} levels deep`)
  }
  tokens.expect('{')
  while (yield* hasStatement(tokens, message.options)) {
    if (yield* parseNested(tokens, message, depth)) continue
    if (tokens.accept('reserved')) message.reserved.push(yield* parseReserved(tokens))
    else if (tokens.accept('extensions')) {
      const ranges = [parseRange(tokens)]
      while (tokens.accept(',')) {
        ranges.push(parseRange(tokens))
        if (isPauseDue()) yield
      }
      message.extensionRanges.push({ ranges, options: yield* parseOptionList(tokens) })
      tokens.expect(';')
    } else if (tokens.accept('oneof')) {
      const oneof = { name: tokens.word('a oneof name'), options: [] }
      const fieldsBefore = message.fields.length
      tokens.expect('{')
      while (yield* hasStatement(tokens, oneof.options))
        message.fields.push(yield* parseField(tokens, oneof.name, depth))
      if (message.fields.length > fieldsBefore) message.oneofs.push(oneof)
      else if (!tokens.isStored) tokens.fail(`oneof ${oneof.name} has no fields`)
    } else message.fields.push(yield* parseField(tokens, null, depth))
  }
  return message
}

function* parseField(tokens: Tokens, oneof: string | null, depth: number): Steps<FieldNode> {
  const label = LABELS.find((each) => tokens.accept(each)) ?? null
  if (label !== null && oneof !== null) tokens.fail(`a field in a oneof cannot be ${label}`)
  let type = tokens.dottedName('a field type')
  let mapKey: string | null = null
  if (type === 'map' && tokens.accept('<')) {
    if (label !== null || oneof !== null) tokens.fail('a map field cannot have a label or be in a oneof')
    mapKey = tokens.dottedName('a key type')
    tokens.expect(',')
    type = tokens.dottedName('a value type')
    tokens.expect('>')
  }
  const name = tokens.word('a field name')
  tokens.expect('=')
  const field = {
    label,
    oneof,
    mapKey,
    number: tokens.integer('a field number'),
    options: yield* parseOptionList(tokens),
  }
  if (type === 'group' && mapKey === null && tokens.text === '{') {
    const group = yield* parseMessage(tokens, emptyMessage(name), depth + 1)
    return { ...field, type: name, name: name.toLowerCase(), group }
  }
  tokens.expect(';')
  return { ...field, type, name, group: null }
}

function parseRange(tokens: Tokens): NumberRange {
  const from = tokens.integer('a number')
  if (!tokens.accept('to')) return { from, to: null }
  return { from, to: tokens.accept('max') ? 'max' : tokens.integer('a number or max') }
}

function* parseReserved(tokens: Tokens): Steps<Reserved> {
  const items: (NumberRange | string)[] = []
  do {
    if (isPauseDue()) yield
    if (tokens.is('string')) items.push(tokens.string('a name').toString())
    else items.push(tokens.is('word') ? tokens.next() : parseRange(tokens))
  } while (tokens.accept(','))
  tokens.expect(';')
  return items
}

function* parseEnum(tokens: Tokens, visibility: Visibility): Steps<EnumNode> {
  const node: EnumNode = { name: tokens.word('an enum name'), visibility, options: [], values: [], reserved: [] }
  tokens.expect('{')
  while (yield* hasStatement(tokens, node.options)) {
    if (tokens.accept('reserved')) {
      node.reserved.push(yield* parseReserved(tokens))
      continue
    }
    const name = tokens.word('the name of an enum value')
    tokens.expect('=')
    node.values.push({ name, number: tokens.integer('a number'), options: yield* parseOptionList(tokens) })
    tokens.expect(';')
  }
  return node
}

function* parseService(tokens: Tokens): Steps<ServiceNode> {
  const service: ServiceNode = { name: tokens.word('a service name'), options: [], methods: [] }
  const parameter = (): MethodNode['input'] => {
    tokens.expect('(')
    const parsed = { isStream: tokens.accept('stream'), type: tokens.dottedName('a message name') }
    tokens.expect(')')
    return parsed
  }
  tokens.expect('{')
  while (yield* hasStatement(tokens, service.options)) {
    tokens.expect('rpc')
    const [name, input] = [tokens.word('a method name'), parameter()]
    tokens.expect('returns')
    const method: MethodNode = { name, input, output: parameter(), options: [] }
    if (!tokens.accept(';')) {
      tokens.expect('{')
      if (yield* hasStatement(tokens, method.options)) tokens.expected('an option')
    }
    service.methods.push(method)
  }
  return service
}
