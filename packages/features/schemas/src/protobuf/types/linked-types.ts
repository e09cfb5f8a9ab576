/** A file whose type names are resolved, and the values of its messages. */
import type { FieldNode, FileNode } from '../syntax/syntax-tree.ts'

/** The index of a kind, plus 1, is its number in FieldDescriptorProto. */
export const FIELD_KINDS = [
  'double',
  'float',
  'int64',
  'uint64',
  'int32',
  'fixed64',
  'fixed32',
  'bool',
  'string',
  'group',
  'message',
  'bytes',
  'uint32',
  'enum',
  'sfixed32',
  'sfixed64',
  'sint32',
  'sint64',
] as const

export type FieldKind = (typeof FIELD_KINDS)[number]

export interface Field {
  readonly node: FieldNode
  readonly name: string
  readonly fullName: string
  readonly jsonName: string
  readonly number: number
  /** `group` also stands for the delimited encoding of editions. */
  readonly kind: FieldKind
  readonly message: MessageType | null
  readonly enum: EnumType | null
  /** The full name of the extended message, if the field is an extension. */
  readonly extendee: string | null
  readonly oneof: string | null
  readonly isRepeated: boolean
  readonly isRequired: boolean
  readonly isPacked: boolean
  /** False if the default value cannot be told from an absent one. */
  readonly hasPresence: boolean
  readonly checksUtf8: boolean
}

export interface MessageType {
  readonly sort: 'message'
  readonly fullName: string
  readonly package: string
  readonly isMapEntry: boolean
  /** By number, in ascending order. */
  readonly fields: Map<number, Field>
  /** By name and by JSON name. */
  readonly fieldsByName: Map<string, Field>
  readonly required: Field[]
  readonly withoutPresence: Field[]
  /** The declared messages, followed by those that maps and groups imply. Message indexes refer to this order. */
  readonly nested: MessageType[]
}

export interface EnumType {
  readonly sort: 'enum'
  readonly fullName: string
  readonly isClosed: boolean
  readonly numbers: ReadonlyMap<string, number>
  /** The first name of each number. */
  readonly names: ReadonlyMap<number, string>
}

export type NamedType = MessageType | EnumType

/** Types and extensions, by full name. */
export interface Definitions {
  readonly types: Map<string, NamedType>
  readonly extensions: Map<string, Field>
}

export interface LinkedFile {
  readonly node: FileNode
  readonly messages: readonly MessageType[]
  /** The imports that were found, by path. */
  readonly imports: ReadonlyMap<string, LinkedFile>
  readonly own: Definitions
  /** The definitions of this file, of its imports, and of their public imports. */
  readonly visible: Definitions
  /** The visible extensions, by the full name of the extended message and the field number. */
  readonly extensionsOf: ReadonlyMap<string, ReadonlyMap<number, Field>>
  readonly fieldOf: ReadonlyMap<FieldNode, Field>
}

/** 64-bit integers are bigints, but the writer also takes safe integers. Other numbers and enum values are numbers. */
export type Value = number | bigint | boolean | string | Uint8Array | MessageValue

/** The value of a repeated field is an array. A map is a repeated field of entries. */
export type MessageValue = Map<Field, Value | Value[]>

/** Finds a name as written in `scope`, from the innermost scope outwards. */
export function lookUp<T>(definitions: ReadonlyMap<string, T>, name: string, scope: string): T | undefined {
  if (name.startsWith('.')) return definitions.get(name.slice(1))
  for (let end = scope.length; end > 0; end = scope.lastIndexOf('.', end - 1)) {
    const found = definitions.get(`${scope.slice(0, end)}.${name}`)
    if (found !== undefined) return found
  }
  return definitions.get(name)
}

export function scalarKind(typeName: string): FieldKind | undefined {
  if (typeName === 'group' || typeName === 'message' || typeName === 'enum') return undefined
  return FIELD_KINDS.find((kind) => kind === typeName)
}

export function defaultJsonName(name: string): string {
  return name.replace(/_+(.?)/g, (_all, letter: string) => letter.toUpperCase())
}

export function mapEntryName(fieldName: string): string {
  return `${defaultJsonName(`_${fieldName}`)}Entry`
}

export function isMap(field: Field): boolean {
  return field.isRepeated && field.message?.isMapEntry === true
}

/** The fields that are set, in the order of their numbers. */
export function sortedFields(message: MessageValue): Field[] {
  const fields: Field[] = []
  let last = 0
  let isSorted = true
  for (const field of message.keys()) {
    isSorted &&= last <= field.number
    last = field.number
    fields.push(field)
  }
  return isSorted ? fields : fields.sort((a, b) => a.number - b.number)
}

/** The value of an absent field that has no declared default. */
export function zeroValue(field: Field): Value {
  if (field.message !== null) return new Map()
  if (field.enum !== null) return field.enum.names.keys().next().value ?? 0
  if (field.kind === 'string') return ''
  if (field.kind === 'bytes') return new Uint8Array(0)
  if (field.kind === 'bool') return false
  return field.kind.endsWith('64') ? 0n : 0
}

/** Converts an integer to the field's representation. Returns null if it is out of range. */
export function integerValue(kind: FieldKind, integer: bigint): number | bigint | null {
  const bits = kind.endsWith('64') ? 64 : 32
  const isUnsigned = kind.startsWith('uint') || kind.startsWith('fixed')
  if ((isUnsigned ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer)) !== integer) return null
  return bits === 64 ? integer : Number(integer)
}

/** The shortest decimal text that reads back as the same finite float or double. */
export function floatText(kind: FieldKind, value: number): string {
  if (Object.is(value, -0)) return '-0'
  if (kind !== 'float') return String(value)
  for (let digits = 6; digits <= 9; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return String(short)
  }
  return String(value)
}
