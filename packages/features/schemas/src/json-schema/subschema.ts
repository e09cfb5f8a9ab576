/** A compiled JSON Schema, in one vocabulary for all drafts. `$ref` makes it a cyclic graph. */
import type { Json, JsonNumber } from '../json/json-value.ts'
import type { Pattern } from './pattern.ts'

export const JSON_TYPES = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'] as const
export type JsonType = (typeof JSON_TYPES)[number]

export const COUNT_KEYWORDS = [
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'minContains',
  'maxContains',
  'minProperties',
  'maxProperties',
] as const
export const BOUND_KEYWORDS = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'] as const
export const COMBINERS = ['allOf', 'anyOf', 'oneOf'] as const

export type CountKeyword = (typeof COUNT_KEYWORDS)[number]
export type BoundKeyword = (typeof BOUND_KEYWORDS)[number]
export type Combiner = (typeof COMBINERS)[number]
export type SchemaKeyword =
  | 'additionalProperties'
  | 'contains'
  | 'else'
  | 'if'
  | 'not'
  | 'propertyNames'
  | 'then'
  | 'unevaluatedItems'
  | 'unevaluatedProperties'

export interface Subschema
  extends
    Partial<Record<CountKeyword, number>>,
    Partial<Record<BoundKeyword | 'multipleOf', JsonNumber>>,
    Partial<Record<Combiner, readonly Subschema[]>>,
    Partial<Record<SchemaKeyword, Subschema>> {
  /** `false` matches nothing. */
  readonly json: Json
  /** A JSON pointer such as `#/properties/id`, or the `$ref` through which the subschema was first reached. */
  readonly location: string
  /** The dynamic anchors of the resource that the subschema belongs to. */
  readonly dynamicAnchors: ReadonlyMap<string, Subschema>
  ref?: Subschema
  /** `target` applies unless a resource on the evaluation path defines `anchor`. */
  dynamicRef?: { readonly target: Subschema; readonly anchor: string | null }
  /** A `$ref` in a stored schema that another registry resolved over the network. */
  unresolvedRef?: string
  types?: readonly JsonType[]
  /** In draft 4, 1.0 is not an integer. */
  needsIntegerLiteral?: boolean
  /** The values that `enum` and `const` allow, by their equality keys. */
  allowed?: ReadonlyMap<string, Json>
  pattern?: Pattern
  /** Kavka does not enforce it, but the validators of some clients do. */
  format?: string
  /** `contentEncoding` and `contentMediaType`, which reject no value. */
  content?: readonly (string | undefined)[]
  /** `prefixItems`, or the array form of `items`. */
  tuple?: readonly Subschema[]
  /** The items after the tuple: `items` or `additionalItems`. */
  items?: Subschema
  uniqueItems?: boolean
  /** From draft 2020-12, the items that `contains` matches count as evaluated. */
  containsEvaluates?: boolean
  properties?: ReadonlyMap<string, Subschema>
  patternProperties?: readonly (readonly [Pattern, Subschema])[]
  required?: ReadonlySet<string>
  dependentRequired?: ReadonlyMap<string, ReadonlySet<string>>
  dependentSchemas?: ReadonlyMap<string, Subschema>
}

/** Whether a subschema has a keyword that `further-keywords.ts` compares. */
export function hasFurtherKeywords(schema: Subschema): boolean {
  const { format, content, unresolvedRef, propertyNames, contains, unevaluatedItems, unevaluatedProperties } = schema
  const found = format ?? content ?? unresolvedRef ?? propertyNames ?? contains ?? schema.if
  return (found ?? unevaluatedItems ?? unevaluatedProperties) !== undefined
}

/** The subschema for the properties that no name or pattern selects, or for the items after the tuple. */
export function restOf(schema: Subschema, kind: 'PROPERTY' | 'ITEM' = 'PROPERTY'): Subschema | undefined {
  const { ref, dynamicRef, unresolvedRef, allOf, anyOf, oneOf, dependentSchemas } = schema
  const isAlone =
    (ref ?? dynamicRef ?? unresolvedRef ?? allOf ?? anyOf ?? oneOf ?? schema.if ?? dependentSchemas) === undefined
  if (kind === 'PROPERTY') return schema.additionalProperties ?? (isAlone ? schema.unevaluatedProperties : undefined)
  return schema.items ?? (isAlone && schema.contains === undefined ? schema.unevaluatedItems : undefined)
}

export function pointerToken(key: string): string {
  return key.replaceAll('~', '~0').replaceAll('/', '~1')
}
