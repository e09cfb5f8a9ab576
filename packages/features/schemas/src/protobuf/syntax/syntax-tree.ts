/** A .proto file as written, without comments. Type names are not resolved. */

export type OptionValue =
  /** Protobuf strings are byte strings. */
  | { readonly kind: 'string'; readonly bytes: Buffer }
  /** A number, a Boolean or an enum value, as written. */
  | { readonly kind: 'literal'; readonly text: string }
  | { readonly kind: 'list'; readonly items: OptionValue[] }
  /** The key of an extension is in square brackets. */
  | { readonly kind: 'message'; readonly entries: Map<string, OptionValue> }

export interface OptionNode {
  /** The parts of the name. The name of an extension is in parentheses: `['(confluent.field_meta)', 'tags']`. */
  readonly path: readonly string[]
  readonly value: OptionValue
  /** A descriptor's `json_name` that only repeats the default. */
  readonly isRedundant?: boolean
}

/** Both ends are inclusive. `to` is null for a single number. */
export interface NumberRange {
  readonly from: number
  readonly to: number | 'max' | null
}

/** One `reserved` statement. */
export type Reserved = readonly (NumberRange | string)[]

export type Label = 'optional' | 'required' | 'repeated'

export interface FieldNode {
  readonly label: Label | null
  /** For a map, the type of the values. For a group, the group's name. */
  readonly type: string
  readonly mapKey: string | null
  readonly group: MessageNode | null
  readonly name: string
  readonly number: number
  readonly oneof: string | null
  /** Includes `default` and `json_name`. */
  readonly options: readonly OptionNode[]
}

interface Declaration {
  readonly name: string
  readonly options: OptionNode[]
}

export type Visibility = 'export' | 'local' | null

/** The declarations that both files and messages contain. */
export interface Container {
  readonly messages: MessageNode[]
  readonly enums: EnumNode[]
  readonly extends: { readonly extendee: string; readonly fields: FieldNode[] }[]
}

export interface MessageNode extends Declaration, Container {
  readonly visibility: Visibility
  /** Includes the fields of oneofs. */
  readonly fields: FieldNode[]
  readonly oneofs: Declaration[]
  readonly reserved: Reserved[]
  readonly extensionRanges: { readonly ranges: readonly NumberRange[]; readonly options: readonly OptionNode[] }[]
}

export interface EnumNode extends Declaration {
  readonly visibility: Visibility
  readonly values: (Declaration & { readonly number: number })[]
  readonly reserved: Reserved[]
}

export interface MethodNode extends Declaration {
  readonly input: { readonly type: string; readonly isStream: boolean }
  readonly output: { readonly type: string; readonly isStream: boolean }
}

export interface ServiceNode extends Declaration {
  readonly methods: MethodNode[]
}

/** In the order of the canonical text. */
export const IMPORT_KINDS = ['', 'public', 'weak', 'option'] as const

export interface FileNode extends Container {
  /** Null if the file has no `syntax` or `edition` statement, which means proto2. */
  syntax: 'proto2' | 'proto3' | '2023' | '2024' | null
  package: string
  readonly imports: { readonly path: string; readonly kind: (typeof IMPORT_KINDS)[number] }[]
  readonly options: OptionNode[]
  readonly services: ServiceNode[]
}

export const FIELD_NUMBER_MAX = 2 ** 29 - 1
export const ENUM_NUMBER_MAX = 2 ** 31 - 1

export function isEdition(file: FileNode): boolean {
  return file.syntax === '2023' || file.syntax === '2024'
}

export function rangeEnd(range: NumberRange, max: number): number {
  return range.to === 'max' ? max : (range.to ?? range.from)
}

/** The text of a scalar option such as `packed` or `features.field_presence`. */
export function optionText(options: readonly OptionNode[], name: string, member?: string): string | undefined {
  for (const { path, value } of options) {
    if (path[0] !== name) continue
    const isAggregate = member !== undefined && path.length === 1 && value.kind === 'message'
    const found = isAggregate ? value.entries.get(member) : path[1] === member ? value : undefined
    if (found?.kind === 'literal') return found.text
    if (found?.kind === 'string') return found.bytes.toString()
  }
  return undefined
}

/** Adds an entry to a message value. The values of a repeated key form one list. */
export function addEntry(entries: Map<string, OptionValue>, key: string, value: OptionValue): void {
  const earlier = entries.get(key)
  if (earlier === undefined) return void entries.set(key, value)
  const items = earlier.kind === 'list' ? earlier.items : [earlier]
  for (const item of value.kind === 'list' ? value.items : [value]) items.push(item)
  entries.set(key, { kind: 'list', items })
}

export function qualified(scope: string, name: string): string {
  return scope === '' ? name : `${scope}.${name}`
}
