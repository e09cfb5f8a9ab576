/** A parsed Avro schema. Named types are shared objects, so a recursive schema is a cyclic graph. */
import type { Json, JsonObject } from '../json/json-value.ts'

export const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const
export type PrimitiveKind = (typeof PRIMITIVES)[number]

interface Annotated {
  /** Attributes that Avro does not reserve, such as `logicalType`. */
  readonly properties: JsonObject
}

export interface Name {
  readonly name: string
  /** Empty for the null namespace. */
  readonly namespace: string
  readonly fullName: string
}

export interface NamedAttributes extends Annotated, Name {
  readonly doc: string | undefined
  readonly aliases: readonly Name[]
}

export interface Field extends Annotated {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | undefined
  readonly default: Json | undefined
  readonly order: string
  readonly aliases: readonly string[]
}

export interface RecordType extends NamedAttributes {
  readonly kind: 'record'
  readonly isError: boolean
  readonly fields: Field[]
  readonly fieldsByName: Map<string, Field>
}

export interface EnumType extends NamedAttributes {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly indexes: ReadonlyMap<string, number>
  readonly default: string | undefined
}

export interface FixedType extends NamedAttributes {
  readonly kind: 'fixed'
  readonly size: number
}

export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export interface CollectionType extends Annotated {
  readonly kind: 'array' | 'map'
  /** The items of an array, or the values of a map. */
  readonly element: AvroType
}

export type NamedType = RecordType | EnumType | FixedType
export type AvroType = (Annotated & { readonly kind: PrimitiveKind }) | CollectionType | UnionType | NamedType

export function isNamed(type: AvroType): type is NamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed'
}

export function isPrimitiveName(name: string): name is PrimitiveKind {
  return (PRIMITIVES as readonly string[]).includes(name)
}

/** The name of a type as a branch of a union. */
export function branchName(type: AvroType): string {
  return isNamed(type) ? type.fullName : type.kind
}

const BRANCHES_DESCRIBED_MAX = 8

export function describeType(type: AvroType): string {
  if (isNamed(type)) return `${type.kind} ${type.fullName}`
  if (type.kind === 'array' || type.kind === 'map') return `${type.kind}<${branchName(type.element)}>`
  if (type.kind !== 'union') return type.kind
  const names = type.branches.slice(0, BRANCHES_DESCRIBED_MAX).map(branchName)
  return `union [${names.join(', ')}${type.branches.length > names.length ? ', …' : ''}]`
}
