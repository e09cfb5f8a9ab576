/** Resolves the type names of a parsed file and checks its declarations. */
import { unsupported } from '../../rejection.ts'
import { charge, isPauseDue, mapAll, sortedBy, type Steps, walkAll } from '../../steps.ts'
import { implyingFields, isMapEntryNode } from '../message-indexes.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import { emptyMessage } from '../syntax/parse-file.ts'
import {
  type Container,
  type EnumNode,
  type FieldNode,
  type FileNode,
  type MessageNode,
  type OptionNode,
  optionText,
  qualified,
} from '../syntax/syntax-tree.ts'
import { checkEnum, checkField, checkMapEntry, checkMessage } from './declaration-rules.ts'
import { checkElementLimit } from './element-limit.ts'
import {
  defaultJsonName,
  type Definitions,
  type EnumType,
  type Field,
  type LinkedFile,
  lookUp,
  mapEntryName,
  type MessageType,
  type NamedType,
  scalarKind,
} from './linked-types.ts'

/** The features of editions that affect the encoding. proto2 and proto3 are fixed sets of them. */
const EDITION_FEATURES = {
  field_presence: 'EXPLICIT',
  enum_type: 'OPEN',
  repeated_field_encoding: 'PACKED',
  utf8_validation: 'VERIFY',
  message_encoding: 'LENGTH_PREFIXED',
}
export type FindImport = (path: string) => LinkedFile | undefined

type Features = typeof EDITION_FEATURES
const PROTO3_FEATURES = { ...EDITION_FEATURES, field_presence: 'IMPLICIT' }
const PROTO2_FEATURES = {
  ...EDITION_FEATURES,
  enum_type: 'CLOSED',
  repeated_field_encoding: 'EXPANDED',
  utf8_validation: 'NONE',
}

/**
 * An import that `findImport` does not know is an error only if the file needs one of its types. Confluent accepts such
 * files, which usually import only the definitions of custom options. `isStored` skips the rules that the codec does
 * not depend on, because other registries accept files that break them. They may accept any file that parses, so every
 * failure here is `Unsupported`.
 */
export function* linkFile(node: FileNode, findImport: FindImport, isStored = false): Steps<LinkedFile> {
  yield* checkElementLimit(node)
  return yield* new Linker(node, findImport, isStored).link()
}

/** The messages that the map and group fields of a file or message declare implicitly. */
export function impliedMessages(container: Container): Steps<MessageNode[]> {
  return mapAll(implyingFields(container), (field) => field.group ?? mapEntryOf(field, field.mapKey ?? ''))
}

/** Returns the same node on every call, because `LinkedFile.fieldOf` is keyed by node. */
const mapEntries = new WeakMap<FieldNode, MessageNode>()

function mapEntryOf(field: FieldNode, keyType: string): MessageNode {
  const known = mapEntries.get(field)
  if (known !== undefined) return known
  const entry = emptyMessage(mapEntryName(field.name))
  const options = field.options.filter(({ path }) => path[0] === 'features')
  const plain = { label: null, mapKey: null, group: null, oneof: null, options }
  entry.options.push({ path: ['map_entry'], value: { kind: 'literal', text: 'true' } })
  entry.fields.push({ ...plain, name: 'key', number: 1, type: keyType })
  entry.fields.push({ ...plain, name: 'value', number: 2, type: field.type })
  mapEntries.set(field, entry)
  return entry
}

function withFeatures(inherited: Features, options: readonly OptionNode[]): Features {
  if (!options.some(({ path }) => path[0] === 'features')) return inherited
  const entries = Object.entries(inherited).map(([name, value]) => [
    name,
    optionText(options, 'features', name) ?? value,
  ])
  return Object.fromEntries(entries) as Features
}

class Linker {
  readonly #node: FileNode
  readonly #isStored: boolean
  readonly #imports = new Map<string, LinkedFile>()
  readonly #own: Definitions = { types: new Map(), extensions: new Map() }
  readonly #visible: Definitions = { types: new Map(), extensions: new Map() }
  readonly #fieldOf = new Map<FieldNode, Field>()
  readonly #names = new Set<string>()
  /** Fields are linked after all types are declared, because a type can be used before its declaration. */
  readonly #pending: Steps<void>[] = []

  constructor(node: FileNode, findImport: FindImport, isStored: boolean) {
    this.#isStored = isStored
    this.#node = node
    for (const { path } of node.imports) {
      if (this.#imports.has(path) && !isStored) unsupported(`"${path}" is imported twice`)
      const file = findImport(path)
      if (file !== undefined) this.#imports.set(path, file)
    }
  }

  *#addImported(): Steps<void> {
    const files = new Set(this.#imports.values())
    for (const file of files) {
      yield* mapAll(file.own.types, ([name, type]) => this.#visible.types.set(name, type))
      yield* mapAll(file.own.extensions, ([name, field]) => this.#visible.extensions.set(name, field))
      for (const { path, kind } of file.node.imports) {
        const exported = kind === 'public' ? file.imports.get(path) : undefined
        if (exported !== undefined) files.add(exported)
      }
    }
  }

  *link(): Steps<LinkedFile> {
    yield* this.#addImported()
    const node = this.#node
    const base = { proto2: PROTO2_FEATURES, proto3: PROTO3_FEATURES, 2023: EDITION_FEATURES, 2024: EDITION_FEATURES }
    const messages = yield* this.#declareAll(
      node,
      node.package,
      withFeatures(base[node.syntax ?? 'proto2'], node.options),
    )
    yield* walkAll(this.#pending, (steps) => steps)
    for (const service of node.services) {
      if (isPauseDue()) yield
      const scope = this.#claim(node.package, service.name)
      for (const { name, input, output } of service.methods) {
        if (isPauseDue()) yield
        const user = `method ${this.#claim(scope, name)}`
        for (const { type } of [input, output]) this.#resolveMessage(type, node.package, user)
      }
    }
    const extensionsOf = new Map<string, Map<number, Field>>()
    for (const field of this.#visible.extensions.values()) {
      if (isPauseDue()) yield
      const extendee = field.extendee ?? ''
      extensionsOf.getOrInsertComputed(extendee, () => new Map()).set(field.number, field)
    }
    const definitions = { own: this.#own, visible: this.#visible, extensionsOf }
    return { node, messages, imports: this.#imports, fieldOf: this.#fieldOf, ...definitions }
  }

  /** Returns the full name, which must be new in this file. */
  #claim(scope: string, name: string): string {
    const fullName = qualified(scope, name)
    const { fullNameCharacters } = PROTOBUF_LIMITS
    if (fullName.length > fullNameCharacters)
      unsupported(`the full name of ${name} exceeds ${fullNameCharacters} characters`)
    if (this.#names.has(fullName)) unsupported(`${fullName} is defined twice`)
    this.#names.add(fullName)
    return fullName
  }

  #define<T extends NamedType>(type: T): T {
    this.#own.types.set(type.fullName, type)
    this.#visible.types.set(type.fullName, type)
    return type
  }

  *#declareAll(container: Container, scope: string, features: Features): Steps<MessageType[]> {
    for (const node of container.enums) yield* this.#declareEnum(node, scope, features)
    yield* mapAll(container.extends, (block) => this.#pending.push(this.#linkExtensions(block, scope, features)))
    const messages = [...container.messages, ...(yield* impliedMessages(container))]
    return yield* walkAll(messages, (node) => this.#declareMessage(node, scope, features))
  }

  *#linkExtensions({ extendee, fields }: Container['extends'][number], scope: string, features: Features): Steps<void> {
    const target = this.#resolveMessage(extendee, scope, 'an extend block').fullName
    yield* mapAll(fields, (node) => {
      const field = this.#linkField(node, scope, features, target)
      this.#own.extensions.set(field.fullName, field)
      this.#visible.extensions.set(field.fullName, field)
    })
  }

  *#declareEnum(node: EnumNode, scope: string, features: Features): Steps<void> {
    const [names, numbers] = [new Map<number, string>(), new Map<string, number>()]
    for (const { name, number } of node.values) {
      // As in C++, the values are siblings of their enum.
      if (!this.#isStored) this.#claim(scope, name)
      names.getOrInsert(number, name)
      numbers.set(name, number)
      if (isPauseDue()) yield
    }
    const type: EnumType = {
      sort: 'enum',
      fullName: this.#claim(scope, node.name),
      isClosed: withFeatures(features, node.options).enum_type === 'CLOSED',
      numbers,
      names,
    }
    this.#define(type)
    if (!this.#isStored) yield* checkEnum(node, type)
  }

  *#declareMessage(node: MessageNode, scope: string, inherited: Features): Steps<MessageType> {
    const fullName = this.#claim(scope, node.name)
    const isMapEntry = isMapEntryNode(node)
    const own = withFeatures(inherited, node.options)
    const features = isMapEntry ? { ...own, message_encoding: 'LENGTH_PREFIXED' } : own
    const type = this.#define<MessageType>({
      sort: 'message',
      fullName,
      package: this.#node.package,
      isMapEntry,
      fields: new Map(),
      fieldsByName: new Map(),
      required: [],
      withoutPresence: [],
      nested: yield* this.#declareAll(node, fullName, features),
    })
    yield* mapAll(node.oneofs, ({ name }) => this.#claim(fullName, name))
    this.#pending.push(this.#linkFields(node, type, features))
    return type
  }

  *#linkFields(node: MessageNode, type: MessageType, features: Features): Steps<void> {
    const { fullName, fields, fieldsByName } = type
    const sorted = yield* sortedBy(node.fields, ({ number }) => number)
    yield* mapAll(sorted, (each) => this.#addField(type, this.#linkField(each, fullName, features, null)))
    yield* mapAll(fields.values(), (field) => {
      fieldsByName.getOrInsert(field.name, field)
    })
    if (type.isMapEntry) checkMapEntry(type)
    if (!this.#isStored) yield* checkMessage(node, type)
  }

  #addField(type: MessageType, field: Field): void {
    const clash = (other: Field, what: string): never =>
      unsupported(`fields ${other.name} and ${field.name} of ${type.fullName} both have ${what}`)
    const [sameNumber, sameJsonName] = [type.fields.get(field.number), type.fieldsByName.get(field.jsonName)]
    if (sameNumber !== undefined) clash(sameNumber, `number ${field.number}`)
    if (sameJsonName !== undefined && this.#node.syntax === 'proto3' && !this.#isStored)
      clash(sameJsonName, `JSON name ${field.jsonName}`)
    type.fields.set(field.number, field)
    type.fieldsByName.set(field.jsonName, field)
    if (field.isRequired) type.required.push(field)
    if (!field.hasPresence) type.withoutPresence.push(field)
  }

  #linkField(node: FieldNode, scope: string, inherited: Features, extendee: string | null): Field {
    const fullName = this.#claim(scope, node.name)
    const features = withFeatures(inherited, node.options)
    const typeName = node.mapKey === null ? node.type : mapEntryName(node.name)
    const scalar = scalarKind(typeName)
    const type = scalar === undefined ? this.#resolve(typeName, scope, `field ${fullName}`) : null
    const message = type?.sort === 'message' ? type : null
    const isDelimited = node.group !== null || (features.message_encoding === 'DELIMITED' && !message?.isMapEntry)
    const kind = scalar ?? (message === null ? 'enum' : isDelimited ? 'group' : 'message')
    const isRepeated = node.label === 'repeated' || node.mapKey !== null
    const packed = optionText(node.options, 'packed') ?? String(features.repeated_field_encoding === 'PACKED')
    const isTracked = node.label !== null || node.oneof !== null || message !== null || extendee !== null
    const field: Field = {
      node,
      name: node.name,
      fullName,
      jsonName: optionText(node.options, 'json_name') ?? defaultJsonName(node.name),
      number: node.number,
      kind,
      message,
      enum: type?.sort === 'enum' ? type : null,
      extendee,
      oneof: node.oneof,
      isRepeated,
      isRequired: node.label === 'required' || features.field_presence === 'LEGACY_REQUIRED',
      isPacked: isRepeated && packed === 'true' && message === null && kind !== 'string' && kind !== 'bytes',
      hasPresence: !isRepeated && (isTracked || features.field_presence !== 'IMPLICIT'),
      checksUtf8: features.utf8_validation === 'VERIFY',
    }
    if (!this.#isStored) checkField(field, this.#node)
    this.#fieldOf.set(node, field)
    return field
  }

  #resolve(name: string, scope: string, user: string): NamedType {
    const type = lookUp(this.#visible.types, name, scope) ?? this.#indirect(name, scope)
    if (type !== undefined) return type
    const missing = this.#node.imports.filter(({ path }) => !this.#imports.has(path)).map(({ path }) => `"${path}"`)
    const remedy =
      missing.length === 0 ? 'define or import it' : `add a reference for ${missing.slice(0, 5).join(', ')}`
    unsupported(`${user} uses the unknown type ${name}; ${remedy}`)
  }

  /** Confluent lets a file use the imports of its imports. */
  #indirect(name: string, scope: string): NamedType | undefined {
    const files = new Set(this.#isStored ? this.#imports.values() : [])
    for (const file of files) {
      charge(1)
      const type = lookUp(file.own.types, name, scope)
      if (type !== undefined) return this.#visible.types.set(type.fullName, type).get(type.fullName)
      for (const imported of file.imports.values()) files.add(imported)
    }
    return undefined
  }

  #resolveMessage(name: string, scope: string, user: string): MessageType {
    const type = this.#resolve(name, scope, user)
    return type.sort === 'message' ? type : unsupported(`${user} needs a message, but ${name} is an enum`)
  }
}
