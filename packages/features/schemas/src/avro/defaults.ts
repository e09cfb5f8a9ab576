/** Checks field defaults as Apache Avro does. The default of a union may fit any branch. */
import { type Datum, describeJson, JsonNumber, type Json } from '../json/json-value.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { holdsForAll, holdsForSome, isPauseDue, type Steps } from '../steps.ts'
import { describeType, type AvroType, type NamedType } from './avro-type.ts'

/** Unions of records make the check backtrack, and a default can expand to the defaults of other records. */
const STEPS_MAX = 2_000_000

/** JSON has no literal for these floating-point values, so Avro writes them as strings. */
export function isNonFinite(value: Datum | undefined): value is string {
  return value === 'NaN' || value === 'Infinity' || value === '-Infinity'
}

export function fitsInteger(value: Json | undefined, kind: 'int' | 'long'): value is JsonNumber {
  if (!(value instanceof JsonNumber) || !value.isIntegerLiteral || value.text.length > 20) return false
  const integer = BigInt(value.text)
  return BigInt.asIntN(kind === 'int' ? 32 : 64, integer) === integer
}

export function* checkDefaults(
  types: Iterable<NamedType>,
  invalid: (path: string, reason: string) => never,
): Steps<void> {
  let steps = 0
  let path = ''

  function* fits(type: AvroType, value: Json | undefined, depth: number): Steps<boolean> {
    if (++steps > STEPS_MAX || depth > SCHEMA_LIMITS.nesting) invalid(path, 'the default is recursive or too complex')
    if (value === undefined) return false
    const fitsAll = (element: AvroType, items: Iterable<Json>): Steps<boolean> =>
      holdsForAll(items, (item) => fits(element, item, depth + 1))
    switch (type.kind) {
      case 'null':
        return value === null
      case 'boolean':
        return typeof value === 'boolean'
      case 'int':
      case 'long':
        return fitsInteger(value, type.kind)
      case 'float':
      case 'double':
        return value instanceof JsonNumber || isNonFinite(value)
      case 'string':
      case 'bytes':
      case 'enum':
      case 'fixed':
        return typeof value === 'string'
      case 'array':
        return Array.isArray(value) && (yield* fitsAll(type.element, value))
      case 'map':
        return value instanceof Map && (yield* fitsAll(type.element, value.values()))
      case 'union':
        return yield* holdsForSome(type.branches, (branch) => fits(branch, value, depth + 1))
      case 'record':
        return (
          value instanceof Map &&
          (yield* holdsForAll(type.fields, ({ name, type, default: fallback }) =>
            fits(type, value.has(name) ? value.get(name) : fallback, depth + 1),
          ))
        )
    }
  }

  for (const type of types) {
    if (type.kind !== 'record') continue
    for (const field of type.fields) {
      if (isPauseDue()) yield
      path = `${type.name}.${field.name}`
      if (field.default === undefined || (yield* fits(field.type, field.default, 0))) continue
      const hint = field.default === null ? '. For an optional field, use a union with "null"' : ''
      invalid(path, `the default (${describeJson(field.default)}) is not a valid ${describeType(field.type)}${hint}`)
    }
  }
}
