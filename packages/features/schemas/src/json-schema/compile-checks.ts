/** Compiles a subschema into a closure that checks only the keywords that the subschema has. */
import {
  type Datum,
  type DatumObject,
  describeJson,
  entriesOf,
  exactNumber,
  isNumber,
  isObject,
  type JsonNumber,
  memberOf,
  ownMember,
} from '../json/json-value.ts'
import { excerpt, reject } from '../rejection.ts'
import { applicators, hasApplicators } from './applicators.ts'
import {
  both,
  CHARACTERS_PER_STEP,
  type Check,
  type Evaluated,
  Evaluation,
  isViolation,
  type Outcome,
  violated,
} from './evaluation.ts'
import { codePointCount, countViolation, numberViolation, typeOf, typeViolation } from './scalar-rules.ts'
import { BOUND_KEYWORDS, pointerToken, type Subschema } from './subschema.ts'

const checks = new WeakMap<Subschema, Check>()

/** Throws a `Rejection` if the value is invalid, or if the evaluation exceeds its budget. */
export function checkValue(schema: Subschema, value: Datum, textLength: number): void {
  const outcome = new Evaluation(checkOf, textLength).evaluate(schema, value, null)
  if (!isViolation(outcome)) return
  const pointer = outcome.path.map((step) => `/${pointerToken(excerpt(String(step)))}`).join('')
  reject(`The value does not match the JSON Schema at #${excerpt(pointer, 200)}: ${outcome.reason}`)
}

/** A subschema is compiled in constant time when a value first reaches it, so the budget bounds the compilation. */
function checkOf(schema: Subschema): Check {
  return checks.get(schema) ?? checks.getOrInsert(schema, compile(schema))
}

function compile(schema: Subschema): Check {
  if (schema.json === false) return () => violated('the schema allows no value here')
  const { types, allowed, dynamicAnchors } = schema
  const [string, number, array, object] = [
    stringCheck(schema),
    numberCheck(schema),
    arrayCheck(schema),
    objectCheck(schema),
  ]
  const [hasScope, applies] = [dynamicAnchors.size > 0, hasApplicators(schema)]
  const hasUnevaluated = (schema.unevaluatedItems ?? schema.unevaluatedProperties) !== undefined
  const usualType = types?.[0]
  return (run, value, outer) => {
    const type = typeOf(value)
    const wrongType = types === undefined || type === usualType ? null : typeViolation(schema, value)
    if (wrongType !== null) return violated(wrongType)
    run.enter()
    if (hasScope) run.scopes.push(dynamicAnchors)
    const evaluated = outer !== null || hasUnevaluated ? new Set<string | number>() : null
    let outcome: Outcome = 'valid'
    if (allowed && !allowed.has(run.keyOf(value))) outcome = violated('the value is not in "enum" or "const"')
    else if (typeof value === 'string') outcome = string?.(run, value, null) ?? 'valid'
    else if (type === 'object') outcome = object(run, value as DatumObject, evaluated)
    else if (Array.isArray(value)) outcome = array(run, value, evaluated)
    else if (isNumber(value)) {
      if (typeof value === 'object') run.spend(value.text.length / CHARACTERS_PER_STEP)
      outcome = number?.(run, exactNumber(value), null) ?? 'valid'
    }
    if (applies && !isViolation(outcome)) outcome = both(outcome, applicators(run, schema, value, evaluated))
    if (evaluated !== null && outcome === 'valid') outcome = unevaluated(run, schema, value, evaluated)
    if (evaluated !== null && outer !== null && !isViolation(outcome)) {
      run.spend(evaluated.size)
      for (const key of evaluated) outer.add(key)
    }
    if (hasScope) run.scopes.pop()
    run.leave()
    return outcome
  }
}

function numberCheck(schema: Subschema): Check<JsonNumber> | null {
  const bounds = [...BOUND_KEYWORDS, 'multipleOf' as const].flatMap((keyword) => schema[keyword] ?? [])
  if (bounds.length === 0) return null
  return (run, value) => {
    for (const bound of bounds) run.spend(1 + (value.text.length + bound.text.length) / 4)
    return violated(numberViolation(schema, value))
  }
}

function stringCheck({ minLength, maxLength, pattern }: Subschema): Check<string> | null {
  if ((minLength ?? maxLength ?? pattern) === undefined) return null
  return (run, text) => {
    if (minLength !== undefined || maxLength !== undefined) {
      run.spend(text.length / CHARACTERS_PER_STEP)
      const reason = countViolation(codePointCount(text), 'characters', minLength, maxLength)
      if (reason !== null) return violated(reason)
    }
    if (pattern === undefined) return 'valid'
    const matches = run.matches(pattern, text)
    if (matches === null) return 'unknown'
    return matches ? 'valid' : violated(`the string does not match the pattern ${describeJson(pattern.source)}`)
  }
}

function arrayCheck(schema: Subschema): Check<Datum[]> {
  const { minItems, maxItems, tuple, items: rest, uniqueItems, contains } = schema
  let restCheck: Check | undefined
  return (run, items, evaluated) => {
    let outcome = violated(countViolation(items.length, 'items', minItems, maxItems))
    for (let index = 0; index < items.length && !isViolation(outcome); index++) {
      const listed = tuple?.[index]
      const check = listed ? checkOf(listed) : rest && (restCheck ??= checkOf(rest))
      if (check === undefined) break
      outcome = both(outcome, member(run, check, items[index]!, index, evaluated))
    }
    if (isViolation(outcome)) return outcome
    if (uniqueItems && !areUnique(run, items)) return violated('the items are not unique')
    return contains === undefined ? outcome : both(outcome, containsOutcome(run, schema, items, evaluated))
  }
}

function areUnique(run: Evaluation, items: readonly Datum[]): boolean {
  return new Set(items.map((item) => run.keyOf(item))).size === items.length
}

function containsOutcome(run: Evaluation, schema: Subschema, items: readonly Datum[], evaluated: Evaluated): Outcome {
  let [certain, possible] = [0, 0]
  for (const [index, item] of items.entries()) {
    const match = run.evaluate(schema.contains!, item, null)
    if (isViolation(match)) continue
    possible++
    if (match === 'valid') certain++
    if (schema.containsEvaluates) evaluated?.add(index)
  }
  const unit = 'items that match "contains"'
  const reason =
    countViolation(possible, unit, schema.minContains ?? 1) ?? countViolation(certain, unit, 0, schema.maxContains)
  return both(violated(reason), certain === possible ? 'valid' : 'unknown')
}

function objectCheck(schema: Subschema): Check<DatumObject> {
  const { minProperties, maxProperties, required, dependentRequired, dependentSchemas } = schema
  const property = propertyCheck(schema)
  return (run, object, evaluated) => {
    const keys = run.keysOf(object)
    let outcome = violated(countViolation(keys.length, 'properties', minProperties, maxProperties))
    if (required !== undefined) outcome = both(outcome, presence(run, required, object))
    for (let index = 0; index < keys.length && !isViolation(outcome); index++) {
      const key = keys[index]!
      outcome = both(outcome, property(run, key, ownMember(object, key), evaluated))
      const names = dependentRequired?.get(key)
      if (names !== undefined) outcome = both(outcome, presence(run, names, object))
      const dependent = dependentSchemas?.get(key)
      if (dependent !== undefined) outcome = both(outcome, run.evaluate(dependent, object, evaluated))
    }
    return outcome
  }
}

function presence(run: Evaluation, names: ReadonlySet<string>, object: DatumObject): Outcome {
  for (const name of names) {
    run.spend(1)
    if (memberOf(object, name) === undefined) return violated(`the required property ${describeJson(name)} is missing`)
  }
  return 'valid'
}

function propertyCheck({ properties, patternProperties = [], additionalProperties, propertyNames }: Subschema) {
  const compiled = new Map<string, Check>()
  const compileProperty = (key: string): Check | undefined => {
    const schema = properties?.get(key)
    // A key that was cut from a payload would keep all of its text alive.
    return schema && compiled.getOrInsert(structuredClone(key), checkOf(schema))
  }
  return (run: Evaluation, key: string, value: Datum, evaluated: Evaluated): Outcome => {
    run.spend(1)
    const declared = compiled.get(key) ?? compileProperty(key)
    let isCovered = declared !== undefined
    let outcome = declared === undefined ? 'valid' : member(run, declared, value, key, evaluated)
    for (const [pattern, subschema] of patternProperties) {
      const matches = run.matches(pattern, key)
      if (matches === false) continue
      isCovered = true
      outcome = both(outcome, matches === null ? 'unknown' : member(run, checkOf(subschema), value, key, evaluated))
    }
    if (!isCovered && additionalProperties) {
      outcome = both(outcome, member(run, checkOf(additionalProperties), value, key, evaluated))
    }
    const name = propertyNames ? run.evaluate(propertyNames, key, null) : 'valid'
    return both(outcome, isViolation(name) ? { path: [key], reason: `the name is invalid: ${name.reason}` } : name)
  }
}

function member(run: Evaluation, check: Check, value: Datum, key: string | number, evaluated: Evaluated): Outcome {
  evaluated?.add(key)
  run.spend(1)
  const outcome = check(run, value, null)
  if (!isViolation(outcome)) return outcome
  run.spend(outcome.path.length / CHARACTERS_PER_STEP)
  return { path: [key, ...outcome.path], reason: outcome.reason }
}

function unevaluated(run: Evaluation, schema: Subschema, value: Datum, evaluated: Set<string | number>): Outcome {
  const rest = isObject(value) ? schema.unevaluatedProperties : schema.unevaluatedItems
  let outcome: Outcome = 'valid'
  if (rest === undefined || !(isObject(value) || Array.isArray(value))) return outcome
  for (const [key, item] of Array.isArray(value) ? value.entries() : entriesOf(value)) {
    if (!evaluated.has(key)) outcome = both(outcome, member(run, checkOf(rest), item, key, evaluated))
  }
  return outcome
}
