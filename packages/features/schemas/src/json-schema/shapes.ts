/**
 * Confluent compares schemas in the model of its Java library, where a subschema has exactly one kind. A list of types
 * is an `anyOf`, and keywords of several kinds form an `allOf`. The verdicts depend on that model.
 */
import { BOUND_KEYWORDS, COMBINERS, type Combiner, type JsonType, type Subschema } from './subschema.ts'

export interface Shape {
  readonly kind: JsonType | Combiner | 'any' | 'never' | 'enum' | 'not' | 'ref'
  readonly schema: Subschema
  /** The alternatives or parts of a combination, or the one operand of `not` and `ref`. */
  readonly members: () => readonly Shape[]
}

/** Without `type`, these keywords imply one. */
const IMPLIED: readonly (readonly [JsonType, readonly (keyof Subschema)[]])[] = [
  ['array', ['items', 'tuple', 'minItems', 'maxItems', 'uniqueItems']],
  [
    'object',
    [
      'properties',
      'required',
      'minProperties',
      'maxProperties',
      'dependentRequired',
      'dependentSchemas',
      'patternProperties',
      'additionalProperties',
    ],
  ],
  ['number', [...BOUND_KEYWORDS, 'multipleOf']],
  ['string', ['minLength', 'maxLength', 'pattern']],
]

const shapes = new WeakMap<Subschema, Shape>()

export function shapeOf(schema: Subschema): Shape {
  return shapes.getOrInsertComputed(schema, () => build(schema))
}

function build(schema: Subschema): Shape {
  const leaf = (kind: Shape['kind']): Shape => ({ kind, schema, members: () => [] })
  const over = (kind: Shape['kind'], operands: readonly Subschema[]): Shape => {
    let members: Shape[] | undefined
    return { kind, schema, members: () => (members ??= operands.map(shapeOf)) }
  }
  const group = (kind: Combiner, members: Shape[]): Shape => ({ kind, schema, members: () => members })
  if (schema.json === false || [schema.types, schema.anyOf, schema.oneOf].some((list) => list?.length === 0))
    return leaf('never')
  const parts: Shape[] = []
  if (schema.allowed) parts.push(leaf('enum'))
  for (const keyword of COMBINERS) if (schema[keyword]?.length) parts.push(over(keyword, schema[keyword]))
  if (schema.not) parts.push(over('not', [schema.not]))
  for (const target of [schema.ref, schema.dynamicRef?.target]) if (target) parts.push(over('ref', [target]))
  if (schema.types)
    parts.push(schema.types.length === 1 ? leaf(schema.types[0] as JsonType) : group('anyOf', schema.types.map(leaf)))
  else for (const [type, keywords] of IMPLIED) if (keywords.some((key) => key in schema)) parts.push(leaf(type))
  return parts.length > 1 ? group('allOf', parts) : (parts[0] ?? leaf('any'))
}

export function family({ kind }: Shape): string {
  return kind === 'integer' ? 'number' : kind
}

export function isCombination({ kind }: Shape): boolean {
  return kind === 'allOf' || kind === 'anyOf' || kind === 'oneOf'
}

export function describeShape(shape: Shape): string {
  if (shape.kind === 'any') return 'any value'
  if (shape.kind === 'never') return 'no value'
  if (!isCombination(shape)) return shape.kind
  const kinds = shape.members().map(({ kind }) => (kind === 'ref' ? '$ref' : kind))
  return `${shape.kind} [${kinds.slice(0, 8).join(', ')}${kinds.length > 8 ? ', …' : ''}]`
}
