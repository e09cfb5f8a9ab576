/**
 * Compatibility of `unevaluatedProperties` and `unevaluatedItems`. They apply to the members that no other keyword has
 * evaluated, in the same subschema or in one that it applies to the same value.
 */
import { describeJson } from '../json/json-value.ts'
import { holdsForAll, holdsForSome, isPauseDue, mapAll, type Steps } from '../steps.ts'
import { difference, isCompatible, type Difference, type Nested } from './differences.ts'
import type { Pattern } from './pattern.ts'
import { areSame } from './same-subschemas.ts'
import type { Subschema } from './subschema.ts'

export type MemberKind = 'PROPERTY' | 'ITEM'

/** A keyword that evaluates members. Without a name and a pattern, it may evaluate any member. */
interface Evaluator {
  readonly schema: Subschema
  readonly name?: string
  readonly pattern?: Pattern
  /** It evaluates all members that the other keywords leave. */
  readonly isRest?: boolean
  readonly isRequired?: boolean
}

/** Subschemas that evaluate members only for some values. */
interface Conditional {
  readonly guard: string
  readonly schemas: readonly (Subschema | undefined)[]
}

const UNKNOWN: Subschema = { json: true, location: 'an unresolved $ref', dynamicAnchors: new Map() }

function* evaluatorsIn(schema: Subschema, kind: MemberKind, withUnevaluated: boolean): Steps<Evaluator[]> {
  const { properties = [], patternProperties = [], tuple = [], required } = schema
  const [rest, unevaluated] =
    kind === 'ITEM'
      ? [schema.items, schema.unevaluatedItems]
      : [schema.additionalProperties, schema.unevaluatedProperties]
  const last = rest ?? (withUnevaluated ? unevaluated : undefined)
  const rests = last === undefined ? [] : [{ schema: last, isRest: true }]
  if (kind === 'ITEM') return [...tuple.map((item, index) => ({ schema: item, name: String(index) })), ...rests]
  return [
    ...(yield* mapAll(properties, ([name, each]) => ({
      schema: each,
      name,
      isRequired: required?.has(name) === true,
    }))),
    ...patternProperties.map(([pattern, each]) => ({ schema: each, pattern })),
    ...rests,
  ]
}

function conditionalsIn(schema: Subschema, kind: MemberKind): Conditional[] {
  const { anyOf = [], oneOf = [], dependentSchemas = [], contains, unresolvedRef } = schema
  const found: Conditional[] = [...anyOf, ...oneOf].map((branch) => ({ guard: 'branch', schemas: [branch] }))
  if (schema.if) found.push({ guard: 'if', schemas: [schema.if, schema.then, schema.else] })
  for (const [name, dependent] of dependentSchemas) found.push({ guard: `dependent ${name}`, schemas: [dependent] })
  if (kind === 'ITEM' && contains && schema.containsEvaluates) found.push({ guard: 'contains', schemas: [contains] })
  if (unresolvedRef !== undefined) found.push({ guard: `$ref ${unresolvedRef}`, schemas: [] })
  return found
}

/** The keywords that apply to every value of the roots. The `unevaluated…` keyword of `excluded` is left out. */
function* collect(roots: readonly Subschema[], kind: MemberKind, nested: Nested, excluded?: Subschema) {
  const schemas = new Set(roots)
  const [evaluators, conditionals] = [[] as Evaluator[][], [] as Conditional[][]]
  for (const schema of schemas) {
    for (const part of [schema.ref, schema.dynamicRef?.target, ...(schema.allOf ?? [])]) if (part) schemas.add(part)
    const [own, conditional] = [yield* evaluatorsIn(schema, kind, schema !== excluded), conditionalsIn(schema, kind)]
    evaluators.push(own)
    conditionals.push(conditional)
    nested.spend(1 + own.length + conditional.length)
    if (isPauseDue()) yield
  }
  return { evaluators: evaluators.flat(), conditionals: conditionals.flat() }
}

/** The evaluators that the conditionals may apply, except for those of a conditional that `known` also has. */
function* possibleEvaluators(
  conditionals: readonly Conditional[],
  known: readonly Conditional[],
  kind: MemberKind,
  nested: Nested,
): Steps<Evaluator[]> {
  const pending = [...conditionals]
  const seen = new Set<Subschema>()
  const found: Evaluator[][] = []
  for (const [index, conditional] of pending.entries()) {
    // Most conditionals keep their position.
    const isKnown = (other: Conditional | undefined): Steps<boolean> => areTwins(conditional, other, nested)
    if ((yield* isKnown(known[index])) || (yield* holdsForSome(known, isKnown))) continue
    const { guard, schemas } = conditional
    if (guard === 'contains' || schemas.length === 0) {
      found.push([{ schema: schemas[0] ?? UNKNOWN }])
      continue
    }
    const fresh = schemas.flatMap((schema) => (schema === undefined || seen.has(schema) ? [] : schema))
    for (const schema of fresh) seen.add(schema)
    const inner = yield* collect(fresh, kind, nested)
    found.push(inner.evaluators)
    for (const each of inner.conditionals) pending.push(each)
  }
  return found.flat()
}

function* areTwins(one: Conditional, other: Conditional | undefined, nested: Nested): Steps<boolean> {
  nested.spend(1)
  if (one.guard !== other?.guard) return false
  return yield* holdsForAll(one.schemas.entries(), function* ([index, schema]) {
    const partner = other.schemas[index]
    return schema && partner ? yield* areSame(schema, partner, nested) : schema === partner
  })
}

/** Returns a test for whether the writer's `unevaluated…` keyword certainly applies to a member with a given name. */
export function* unevaluatedNames(
  writer: Subschema,
  kind: MemberKind,
  nested: Nested,
): Steps<(name: string) => boolean> {
  const { evaluators, conditionals } = yield* collect([writer], kind, nested, writer)
  const all = [...evaluators, ...(yield* possibleEvaluators(conditionals, [], kind, nested))]
  const names = new Set(all.map(({ name }) => name))
  const unnamed = all.filter(({ name }) => name === undefined)
  return (name) =>
    !names.has(name) && unnamed.every(({ pattern }) => pattern && nested.matches(pattern, name) === false)
}

export function* compareUnevaluated(
  kind: MemberKind,
  reader: Subschema,
  writer: Subschema,
  nested: Nested,
): Steps<Difference[]> {
  const rest = kind === 'ITEM' ? reader.unevaluatedItems : reader.unevaluatedProperties
  if (rest === undefined || nested.acceptsAnything(rest)) return []
  const read = yield* collect([reader], kind, nested, reader)
  if (read.evaluators.some(({ isRest }) => isRest)) return []
  const written = yield* collect([writer], kind, nested)
  const plural = kind === 'ITEM' ? 'ITEMS' : 'PROPERTIES'
  const undeclared = difference(
    `ADDITIONAL_${plural}_${rest.json === false ? 'REMOVED' : 'NARROWED'}`,
    reader,
    `The reader ${rest.json === false ? 'rejects' : 'restricts'} unevaluated ${plural.toLowerCase()} that the writer allows.`,
    `Make ${rest.location} as permissive as in the writer.`,
  )
  if (!written.evaluators.some(({ isRest }) => isRest)) return [undeclared]
  const names = new Set(read.evaluators.map(({ name }) => name))
  const patterns = read.evaluators.flatMap(({ pattern }) => pattern ?? [])
  const possible = yield* possibleEvaluators(written.conditionals, read.conditionals, kind, nested)
  const found: Difference[] = []
  for (const { schema, name, pattern, isRequired } of [...written.evaluators, ...possible]) {
    nested.spend(1 + patterns.length)
    if (isPauseDue()) yield
    if (name !== undefined && (names.has(name) || patterns.some((each) => nested.matches(each, name)))) continue
    if (pattern !== undefined && patterns.some(({ source }) => source === pattern.source)) continue
    if ((nested.isLenient && isRequired === false) || isCompatible(yield* nested.compare(rest, schema))) continue
    const label = kind === 'ITEM' ? `item ${name}` : `property ${describeJson(name)}`
    found.push(name === undefined ? undeclared : memberRemoved(kind, label, schema, rest))
  }
  return found
}

export const LENIENT = 'set the subject\'s "compatibilityPolicy" to LENIENT'

export function memberRemoved(kind: MemberKind, label: string, schema: Subschema, rest: Subschema): Difference {
  const model = rest.json === false ? 'FROM_CLOSED' : 'NOT_COVERED_BY_PARTIALLY_OPEN'
  const message = `The reader does not declare the writer's ${label}, and its ${rest.location} rejects it.`
  const remedy = `Keep the ${label} in the reader${kind === 'PROPERTY' ? `. If it is optional, you can instead ${LENIENT}` : ''}.`
  return difference(`${kind}_REMOVED_${model}_CONTENT_MODEL`, schema, message, remedy)
}
