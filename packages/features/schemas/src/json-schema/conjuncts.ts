/** What a subschema says about every value that it accepts, including through `$ref` and `allOf`. */
import type { Nested } from './differences.ts'
import { typeOf } from './scalar-rules.ts'
import { JSON_TYPES, type JsonType, type Subschema } from './subschema.ts'

/** The subschemas that a value satisfies if it satisfies the given ones. */
export function conjunctsOf(schemas: readonly Subschema[], nested: Nested): Subschema[] {
  const all = new Set(schemas)
  for (const { ref, dynamicRef, allOf = [], anyOf, oneOf } of all) {
    nested.spend(1 + allOf.length)
    const only = [anyOf, oneOf].map((branches) => (branches?.length === 1 ? branches[0] : undefined))
    for (const part of [ref, dynamicRef?.target, ...allOf, ...only]) if (part !== undefined) all.add(part)
  }
  return [...all]
}

const typesOfValues = new WeakMap<object, ReadonlySet<JsonType>>()

/** The types that a value can have under all conjuncts. Integers count as `number`. */
export function possibleTypes(conjuncts: readonly Subschema[]): JsonType[] {
  const allows = ({ json, types, allowed }: Subschema, type: JsonType): boolean => {
    if (allowed && !typesOfValues.has(allowed)) typesOfValues.set(allowed, new Set([...allowed.values()].map(typeOf)))
    if (json === false || (allowed && !typesOfValues.get(allowed)?.has(type))) return false
    return types === undefined || types.includes(type) || (type === 'number' && types.includes('integer'))
  }
  return JSON_TYPES.filter((type) => type !== 'integer' && conjuncts.every((schema) => allows(schema, type)))
}
