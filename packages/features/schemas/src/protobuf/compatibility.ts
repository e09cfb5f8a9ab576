/**
 * Confluent's compatibility rules for Protobuf. A change of meaning is incompatible too, and a change that only affects
 * values that the reader cannot represent is a warning.
 */
import { Findings } from '../findings.ts'
import type { Compatibility } from '../schema.ts'
import { charge, isPauseDue, type Steps } from '../steps.ts'
import { defaultText } from './descriptor/to-descriptor.ts'
import { groupOfPlaceholder } from './message-indexes.ts'
import { oneofChanges } from './oneof-rules.ts'
import { type EnumType, type Field, isMap, type LinkedFile, type MessageType } from './types/linked-types.ts'

/** The types in a group have the same encoding. */
const SCALAR_GROUPS: readonly (readonly string[])[] = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['float'],
  ['double'],
]

/** For each type, the other types that hold all of its values. */
const WIDER_TYPES: Readonly<Record<string, readonly string[]>> = {
  bool: ['int32', 'int64', 'uint32', 'uint64', 'enum'],
  enum: ['int32', 'int64'],
  int32: ['int64', 'enum'],
  uint32: ['int64', 'uint64'],
  sint32: ['sint64'],
  string: ['bytes'],
}

const NEW_NUMBER = 'add a field with a new number and reserve the old number'

export function checkProtobufReads(reader: LinkedFile, writer: LinkedFile): Steps<Compatibility> {
  return Findings.of(reader.messages[0]?.fullName ?? '', (findings) => new Comparison(findings, reader, writer).files())
}

function shape(field: Field): 'map' | 'group' | 'message' | 'scalar' {
  return isMap(field) ? 'map' : field.kind === 'group' || field.kind === 'message' ? field.kind : 'scalar'
}

/** Karapace stores the map of a descriptor as a repeated entry message, which has the same encoding. */
function spellsOutMap(field: Field, map: Field): boolean {
  if (!isMap(map) || shape(field) !== 'message' || !field.isRepeated) return false
  const { fullName, fields } = field.message!
  return fullName === map.message!.fullName && fields.size === 2 && fields.has(1) && fields.has(2)
}

function typeText(field: Field): string {
  if (!isMap(field)) return (field.message ?? field.enum)?.fullName ?? field.kind
  // A stored entry can contain itself, so its fields are not expanded.
  const parts = [...(field.message?.fields.values() ?? [])].map(
    (part) => (part.message ?? part.enum)?.fullName ?? part.kind,
  )
  return `map<${parts.join(', ')}>`
}

/** The package is not part of the encoding, so an imported message may move to another one. */
function localName(type: MessageType): string {
  return type.package === '' ? type.fullName : type.fullName.slice(type.package.length + 1)
}

/** Without a declared default, an absent enum field has the first value, which need not be zero in proto2. */
function absentValueOf(field: Field, other: Field): string | undefined {
  const [[name, number] = []] = field.isRepeated || field.isRequired ? [] : (field.enum?.numbers ?? [])
  const [otherNumber] = other.enum?.numbers.values() ?? [0]
  const isSame = number === otherNumber && defaultText(other) === undefined
  return defaultText(field) ?? (isSame ? undefined : name)
}

function extensionsOf(file: LinkedFile, type: MessageType): ReadonlyMap<number, Field> {
  return file.extensionsOf.get(type.fullName) ?? new Map()
}

class Comparison {
  readonly #findings: Findings
  readonly #reader: LinkedFile
  readonly #writer: LinkedFile
  /** The messages to compare. Imported messages are added when a field uses them. */
  readonly #pairs: [read: MessageType, written: MessageType][] = []
  readonly #readersOf = new Map<MessageType, Set<MessageType>>()
  readonly #comparedEnums = new Set<EnumType>()

  constructor(findings: Findings, reader: LinkedFile, writer: LinkedFile) {
    this.#reader = reader
    this.#writer = writer
    this.#findings = findings
  }

  *files(): Steps<void> {
    const [reader, writer] = [this.#reader, this.#writer]
    const [now, before] = [reader.node.package, writer.node.package]
    if (now !== before) {
      const message = `The reader's package is "${now}", but the writer's is "${before}".`
      return this.#fail(
        'PACKAGE_CHANGED',
        now,
        message,
        'Keep the package, or register the schema under a new subject.',
      )
    }
    for (const [name, written] of writer.own.types) {
      if (isPauseDue()) yield
      if (written.sort !== 'message' || written.isMapEntry) continue
      const read = reader.visible.types.get(name)
      if (read?.sort === 'message') this.#pair(read, written)
      else if (groupOfPlaceholder(name) === null) {
        const remedy = 'Keep the message in both schemas. It can be marked with option deprecated = true.'
        this.#fail('MESSAGE_REMOVED', name, `The writer defines the message ${name}, but the reader does not.`, remedy)
      }
    }
    for (const [read, written] of this.#pairs) yield* this.#messages(read, written)
  }

  #pair(read: MessageType, written: MessageType): void {
    const readers = this.#readersOf.get(written) ?? new Set()
    if (read !== written && !readers.has(read)) this.#pairs.push([read, written])
    this.#readersOf.set(written, readers.add(read))
  }

  *#messages(reader: MessageType, writer: MessageType): Steps<void> {
    const readerExtensions = extensionsOf(this.#reader, reader)
    const writtenFields = [...writer.fields.values(), ...extensionsOf(this.#writer, writer).values()]
    this.#findings.spend(0, 1 + reader.fields.size + writtenFields.length)
    if (isPauseDue()) yield
    for (const written of writtenFields) {
      if (isPauseDue()) yield
      const read = reader.fields.get(written.number) ?? readerExtensions.get(written.number)
      if (read !== undefined) this.#fields(read, written)
      else if (written.isRequired) {
        const message = `The writer's required field ${written.name} = ${written.number} is missing in the reader.`
        this.#fail('REQUIRED_FIELD_REMOVED', written.fullName, message, 'Keep required fields in both schemas.')
      }
      const namesake = reader.fieldsByName.get(written.name)
      if (written.extendee === null && namesake?.name === written.name && namesake.number !== written.number) {
        const message = `The field has number ${written.number} in the writer and ${namesake.number} in the reader, so its values are lost.`
        this.#fail('FIELD_NUMBER_CHANGED', written.fullName, message, 'Keep the field number.')
      }
    }
    for (const read of reader.required) {
      if (writer.fields.has(read.number)) continue
      const message = `The reader requires the field ${read.name} = ${read.number}, which the writer does not have.`
      this.#fail('REQUIRED_FIELD_ADDED', read.fullName, message, 'Make the field optional.')
    }
    for (const finding of yield* oneofChanges(reader, writer)) this.#findings.incompatible(finding)
  }

  #fields(read: Field, written: Field): void {
    if (this.#types(read, written, read.fullName) && !isMap(read) && !isMap(written)) this.#labels(read, written)
    const [now, before] = [absentValueOf(read, written), absentValueOf(written, read)]
    if (now === before) return
    const message = `An absent value means ${before ?? 'zero'} to the writer, but ${now ?? 'zero'} to the reader.`
    this.#fail('FIELD_DEFAULT_CHANGED', read.fullName, message, 'Keep the default value.')
  }

  /** Returns false if it reported an incompatibility. */
  #types(read: Field, written: Field, path: string, isInMap = false): boolean {
    const message = `The field is ${typeText(written)} in the writer, but ${typeText(read)} in the reader.`
    const fail = (rule: string, alternatives: readonly string[] = [typeText(written)]): false => {
      this.#fail(rule, path, message, `Use ${alternatives.join(' or ')} in both schemas, or ${NEW_NUMBER}.`)
      return false
    }
    if (spellsOutMap(written, read))
      this.#warn('FIELD_LABEL_CHANGED', path, `${message} The reader sees one value for each key.`, 'Use unique keys.')
    else if (shape(read) !== shape(written) && !spellsOutMap(read, written)) return fail('FIELD_KIND_CHANGED')
    if (read.message !== null && written.message !== null) {
      const { fields } = read.message
      if (shape(read) === 'map' && !isInMap) {
        const parts = [...written.message.fields.values()]
        return parts.every((part) => this.#types(fields.get(part.number) as Field, part, `${path}.${part.name}`, true))
      }
      if (localName(read.message) !== localName(written.message)) return fail('FIELD_NAMED_TYPE_CHANGED')
      this.#pair(read.message, written.message)
      return true
    }
    const group = SCALAR_GROUPS.find((kinds) => kinds.includes(written.kind)) ?? []
    if (!group.includes(read.kind)) return fail('FIELD_SCALAR_KIND_CHANGED', group)
    if (read.enum !== null && written.enum !== null) this.#enums(read.enum, written.enum)
    if (read.kind !== written.kind && !WIDER_TYPES[written.kind]?.includes(read.kind)) {
      const effect =
        read.kind === 'string' ? 'Values that are not UTF-8 cannot be read.' : 'Values out of range change.'
      this.#warn('FIELD_TYPE_NARROWED', path, `${message} ${effect}`, `Keep the type, or ${NEW_NUMBER}.`)
    }
    return true
  }

  #labels(read: Field, written: Field): void {
    const label = (field: Field): string => (field.isRequired ? 'required' : (field.node.label ?? 'singular'))
    const [now, before] = [label(read), label(written)]
    if (now === before) return
    const message = `The field is ${before} in the writer, but ${now} in the reader.`
    const remedy = `Keep the label, or ${NEW_NUMBER}.`
    const isNumeric = read.message === null && read.kind !== 'string' && read.kind !== 'bytes'
    if (isNumeric && now !== 'singular' && before !== 'singular') {
      this.#fail('FIELD_NUMERIC_LABEL_CHANGED', read.fullName, message, remedy)
    } else if (written.isPacked) {
      this.#fail(
        'FIELD_NUMERIC_LABEL_CHANGED',
        read.fullName,
        `${message} The reader cannot read packed values.`,
        remedy,
      )
    } else if (read.isRequired) {
      this.#fail('REQUIRED_FIELD_ADDED', read.fullName, `${message} Records without it cannot be read.`, remedy)
    } else if (written.isRepeated) {
      this.#warn('FIELD_LABEL_CHANGED', read.fullName, `${message} The reader sees only one value.`, remedy)
    }
  }

  #enums(reader: EnumType, writer: EnumType): void {
    if (this.#comparedEnums.has(writer)) return
    this.#comparedEnums.add(writer)
    charge(writer.numbers.size)
    for (const [name, before] of writer.numbers) {
      if (reader.isClosed && !reader.names.has(before) && !reader.numbers.has(name)) {
        const message = `The reader's enum is closed and lacks ${name} = ${before}, so it reads that value as absent.`
        this.#warn('ENUM_CONST_REMOVED', `${reader.fullName}.${name}`, message, 'Keep the value, and deprecate it.')
      }
      const now = reader.numbers.get(name) ?? before
      if (now === before) continue
      const message = `${name} is ${before} in the writer, but ${now} in the reader, so stored values change their meaning.`
      this.#fail('ENUM_CONST_CHANGED', `${reader.fullName}.${name}`, message, 'Keep the numbers of enum values.')
    }
  }

  #fail(rule: string, path: string, message: string, remedy: string): void {
    this.#findings.incompatible({ rule, path, message, remedy })
  }

  #warn(rule: string, path: string, message: string, remedy: string): void {
    this.#findings.warn({ rule, path, message, remedy })
  }
}
