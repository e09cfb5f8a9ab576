/** Proves that no value of the writer matches a subschema. A branch of `oneOf` must not catch the values of another. */
import { JsonNumber } from '../json/json-value.ts'
import { holdsForAll, holdsForSome, isPauseDue, type Steps } from '../steps.ts'
import { conjunctsOf, possibleTypes } from './conjuncts.ts'
import { compareNumbers } from './decimal.ts'
import type { Nested } from './differences.ts'
import { codePointCount, countViolation, numberViolation, typeOf, typeViolation } from './scalar-rules.ts'
import { type JsonType, restOf, type Subschema } from './subschema.ts'

type Conjuncts = readonly Subschema[]

const DEPTH_MAX = 6
/** A lower and an upper bound, and whether they exclude each other when they are equal. */
const OPPOSED_BOUNDS = {
  number: [
    ['minimum', 'maximum', false],
    ['minimum', 'exclusiveMaximum', true],
    ['exclusiveMinimum', 'maximum', true],
    ['exclusiveMinimum', 'exclusiveMaximum', true],
  ],
  string: [['minLength', 'maxLength', false]],
  array: [['minItems', 'maxItems', false]],
  object: [['minProperties', 'maxProperties', false]],
  integer: [],
  boolean: [],
  null: [],
} as const

/** The writer's values satisfy all of `written`. False means only that no proof was found. */
export function* areDisjoint(read: Conjuncts, written: Conjuncts, nested: Nested, depth = 0): Steps<boolean> {
  if (isPauseDue()) yield
  if (depth > DEPTH_MAX) return false
  const [reader, writer] = [conjunctsOf(read, nested), conjunctsOf(written, nested)]
  const all = [...reader, ...writer]
  const excludes = function* (type: JsonType): Steps<boolean> {
    if (hasOpposedBounds(all, type, nested) || (yield* hasNoCommonValue(all, type, nested))) return true
    return type === 'object' && (yield* differInProperty(reader, writer, nested, depth))
  }
  if (yield* holdsForAll(possibleTypes(all), excludes)) return true
  const forEachBranch = (side: Conjuncts, test: (branch: Subschema) => Steps<boolean>): Steps<boolean> =>
    holdsForSome(
      side.flatMap(({ anyOf, oneOf }) => [anyOf, oneOf].filter((branches) => branches !== undefined)),
      (branches) => holdsForAll(branches, test),
    )
  // The writer's first conjunct is the branch in question. The others only add context, and may list that branch again.
  return (
    (yield* forEachBranch(reader, (branch) => areDisjoint([branch], written, nested, depth + 1))) ||
    (yield* forEachBranch(conjunctsOf(written.slice(0, 1), nested), (branch) =>
      areDisjoint(read, [branch, ...written.slice(1)], nested, depth + 1),
    ))
  )
}

function hasOpposedBounds(all: Conjuncts, type: JsonType, nested: Nested): boolean {
  return OPPOSED_BOUNDS[type].some(([lower, upper, isExclusive]) => {
    const [lows, highs] = [lower, upper].map((keyword) =>
      all
        .flatMap((schema) => schema[keyword] ?? [])
        .map((bound) => (typeof bound === 'number' ? new JsonNumber(String(bound)) : bound)),
    ) as [JsonNumber[], JsonNumber[]]
    nested.spend(lows.length * highs.length)
    return lows.some((low) => highs.some((high) => Math.sign(compareNumbers(low, high)) >= (isExclusive ? 0 : 1)))
  })
}

/** Whether an `enum` or `const` lists only values that some conjunct rejects. */
function* hasNoCommonValue(all: Conjuncts, type: JsonType, nested: Nested): Steps<boolean> {
  const listed = all.find(({ allowed }) => allowed !== undefined)?.allowed
  if (listed === undefined) return false
  for (const [key, value] of listed) {
    nested.spend(all.length * (1 + key.length / 256))
    if (isPauseDue()) yield
    const rejects = (schema: Subschema): boolean => {
      if (schema.allowed?.has(key) === false) return true
      // Draft 4 tells 1 from 1.0, but `enum` does not.
      if (!schema.needsIntegerLiteral && typeViolation(schema, value) !== null) return true
      if (value instanceof JsonNumber) return numberViolation(schema, value) !== null
      if (typeof value !== 'string') return false
      if (countViolation(codePointCount(value), '', schema.minLength, schema.maxLength) !== null) return true
      nested.spend((value.length * (schema.pattern?.size ?? 0)) / 256)
      return schema.pattern?.matches(value) === false
    }
    if (typeOf(value) === type && !all.some(rejects)) return false
  }
  return true
}

/** Whether one side requires a property that the other side forbids, or for which it allows only other values. */
function* differInProperty(reader: Conjuncts, writer: Conjuncts, nested: Nested, depth: number): Steps<boolean> {
  const schemasOf = (side: Conjuncts, name: string): Subschema[] =>
    side.flatMap((schema) => schema.properties?.get(name) ?? (schema.patternProperties ? [] : (restOf(schema) ?? [])))
  const required = new Set([...reader, ...writer].flatMap((schema) => [...(schema.required ?? [])]))
  nested.spend(required.size)
  return yield* holdsForSome(required, function* (name) {
    nested.spend(reader.length + writer.length)
    const [read, written] = [schemasOf(reader, name), schemasOf(writer, name)]
    // LENIENT assumes that a writer writes only the properties that it declares.
    if (nested.isLenient && written.length === 0 && writer.every((schema) => omits(schema, name))) return true
    return read.length + written.length > 0 && (yield* areDisjoint(read, written, nested, depth + 1))
  })
}

function omits({ required, patternProperties }: Subschema, name: string): boolean {
  return !required?.has(name) && patternProperties === undefined
}
