/** Evaluates a value against a JSON Schema within a budget of steps. */
import { describeJson, JsonNumber, type Json, type JsonObject } from '../json/json-value.ts'
import { excerpt, reject } from '../rejection.ts'
import { equalityKey } from './decimal.ts'
import type { Pattern } from './pattern.ts'
import { codePointCount, countViolation, numberViolation, typeViolation } from './scalar-rules.ts'
import { pointerToken, type Subschema } from './subschema.ts'

/** Nested `anyOf` and `$ref` can take exponential time, so the budget follows the size of the payload. */
const STEPS_BASE = 20_000
const STEPS_PER_CHARACTER = 100
const STEPS_MAX = 5_000_000
/** Work on this many characters counts as one step. */
const CHARACTERS_PER_STEP = 16
const DEPTH_MAX = 600

interface Violation {
  readonly path: readonly (string | number)[]
  readonly reason: string
}

/**
 * `unknown` means that the outcome depends on a pattern that is not enforced. It is a third value, because treating
 * such a pattern as a match would make `not` and `oneOf` reject valid data.
 */
type Outcome = 'valid' | 'unknown' | Violation

/** The keys or indexes of the current value that a subschema has evaluated. Null if no keyword needs them. */
type Evaluated = Set<string | number> | null

/** Throws a `Rejection` if the value is invalid, or if the evaluation exceeds its budget. */
export function checkValue(schema: Subschema, value: Json, textLength: number): void {
  const steps = Math.min(STEPS_BASE + STEPS_PER_CHARACTER * textLength, STEPS_MAX)
  const outcome = new Evaluation(steps).evaluate(schema, value, null)
  if (!isViolation(outcome)) return
  const pointer = outcome.path.map((step) => `/${pointerToken(excerpt(String(step)))}`).join('')
  reject(`The value does not match the JSON Schema at #${excerpt(pointer, 200)}: ${outcome.reason}`)
}

function isViolation(outcome: Outcome): outcome is Violation {
  return typeof outcome !== 'string'
}

function violated(reason: string | null): Outcome {
  return reason === null ? 'valid' : { path: [], reason }
}

function both(first: Outcome, second: Outcome): Outcome {
  return isViolation(first) || second === 'valid' ? first : second
}

class Evaluation {
  readonly #steps: number
  #stepsTaken = 0
  #depth = 0
  /** The dynamic anchors of the resources on the evaluation path, outermost first. */
  readonly #scopes: Subschema['dynamicAnchors'][] = []

  constructor(steps: number) {
    this.#steps = steps
  }

  evaluate(schema: Subschema, value: Json, outer: Evaluated): Outcome {
    this.#spend(1)
    if (schema.json === false) return violated('the schema allows no value here')
    const wrongType = typeViolation(schema, value)
    if (wrongType !== null) return violated(wrongType)
    if (++this.#depth > DEPTH_MAX) reject(`The evaluation of the JSON Schema exceeds ${DEPTH_MAX} nested subschemas`)
    const hasScope = schema.dynamicAnchors.size > 0
    if (hasScope) this.#scopes.push(schema.dynamicAnchors)
    const evaluated =
      outer || schema.unevaluatedItems || schema.unevaluatedProperties ? new Set<string | number>() : null
    let outcome = this.#ownKeywords(schema, value, evaluated)
    if (!isViolation(outcome)) outcome = both(outcome, this.#applicators(schema, value, evaluated))
    if (evaluated !== null && outcome === 'valid') outcome = this.#unevaluated(schema, value, evaluated)
    if (evaluated !== null && outer !== null && !isViolation(outcome)) {
      this.#spend(evaluated.size)
      for (const key of evaluated) outer.add(key)
    }
    if (hasScope) this.#scopes.pop()
    this.#depth--
    return outcome
  }

  #ownKeywords(schema: Subschema, value: Json, evaluated: Evaluated): Outcome {
    if (schema.allowed && !schema.allowed.has(this.#keyOf(value)))
      return violated('the value is not in "enum" or "const"')
    if (typeof value === 'string') return this.#string(schema, value)
    if (value instanceof Map) return this.#object(schema, value, evaluated)
    if (Array.isArray(value)) return this.#array(schema, value, evaluated)
    if (!(value instanceof JsonNumber)) return 'valid'
    for (const bound of [
      schema.minimum,
      schema.maximum,
      schema.exclusiveMinimum,
      schema.exclusiveMaximum,
      schema.multipleOf,
    ]) {
      if (bound !== undefined) this.#spend(1 + (value.text.length + bound.text.length) / 4)
    }
    this.#spend(value.text.length / CHARACTERS_PER_STEP)
    return violated(numberViolation(schema, value))
  }

  #string({ minLength, maxLength, pattern }: Subschema, text: string): Outcome {
    if (minLength !== undefined || maxLength !== undefined) {
      this.#spend(text.length / CHARACTERS_PER_STEP)
      const reason = countViolation(codePointCount(text), 'characters', minLength, maxLength)
      if (reason !== null) return violated(reason)
    }
    if (pattern === undefined) return 'valid'
    const matches = this.#matches(pattern, text)
    if (matches === null) return 'unknown'
    return matches ? 'valid' : violated(`the string does not match the pattern ${describeJson(pattern.source)}`)
  }

  #array(schema: Subschema, items: Json[], evaluated: Evaluated): Outcome {
    let outcome = violated(countViolation(items.length, 'items', schema.minItems, schema.maxItems))
    for (let index = 0; index < items.length && !isViolation(outcome); index++) {
      const itemSchema = schema.tuple?.[index] ?? schema.items
      if (itemSchema === undefined) break
      outcome = both(outcome, this.#member(itemSchema, items[index] as Json, index, evaluated))
    }
    if (isViolation(outcome)) return outcome
    if (schema.uniqueItems && new Set(items.map((item) => this.#keyOf(item))).size < items.length) {
      return violated('the items are not unique')
    }
    if (schema.contains === undefined) return outcome
    let [certain, possible] = [0, 0]
    for (const [index, item] of items.entries()) {
      const match = this.evaluate(schema.contains, item, null)
      if (isViolation(match)) continue
      possible++
      if (match === 'valid') certain++
      if (schema.containsEvaluates) evaluated?.add(index)
    }
    const unit = 'items that match "contains"'
    const reason =
      countViolation(possible, unit, schema.minContains ?? 1) ?? countViolation(certain, unit, 0, schema.maxContains)
    return both(both(outcome, violated(reason)), certain === possible ? 'valid' : 'unknown')
  }

  #object(schema: Subschema, object: JsonObject, evaluated: Evaluated): Outcome {
    const { required, dependentRequired, dependentSchemas } = schema
    let outcome = both(
      violated(countViolation(object.size, 'properties', schema.minProperties, schema.maxProperties)),
      this.#required(required, object),
    )
    for (const [key, value] of object) {
      if (isViolation(outcome)) break
      outcome = both(outcome, this.#property(schema, key, value, evaluated))
      outcome = both(outcome, this.#required(dependentRequired?.get(key), object))
      const dependent = dependentSchemas?.get(key)
      if (dependent !== undefined) outcome = both(outcome, this.evaluate(dependent, object, evaluated))
    }
    return outcome
  }

  #required(names: ReadonlySet<string> | undefined, object: JsonObject): Outcome {
    if (names === undefined) return 'valid'
    for (const name of names) {
      this.#spend(1)
      if (!object.has(name)) return violated(`the required property ${describeJson(name)} is missing`)
    }
    return 'valid'
  }

  #property(schema: Subschema, key: string, value: Json, evaluated: Evaluated): Outcome {
    this.#spend(1)
    const declared = schema.properties?.get(key)
    let isCovered = declared !== undefined
    let outcome = declared === undefined ? 'valid' : this.#member(declared, value, key, evaluated)
    for (const [pattern, subschema] of schema.patternProperties ?? []) {
      const matches = this.#matches(pattern, key)
      if (matches === false) continue
      isCovered = true
      outcome = both(outcome, matches === null ? 'unknown' : this.#member(subschema, value, key, evaluated))
    }
    if (!isCovered && schema.additionalProperties) {
      outcome = both(outcome, this.#member(schema.additionalProperties, value, key, evaluated))
    }
    const name = schema.propertyNames ? this.evaluate(schema.propertyNames, key, null) : 'valid'
    return both(outcome, isViolation(name) ? { path: [key], reason: `the name is invalid: ${name.reason}` } : name)
  }

  #member(schema: Subschema, value: Json, key: string | number, evaluated: Evaluated): Outcome {
    evaluated?.add(key)
    const outcome = this.evaluate(schema, value, null)
    if (!isViolation(outcome)) return outcome
    this.#spend(outcome.path.length / CHARACTERS_PER_STEP)
    return { path: [key, ...outcome.path], reason: outcome.reason }
  }

  #unevaluated(schema: Subschema, value: Json, evaluated: Set<string | number>): Outcome {
    const rest = value instanceof Map ? schema.unevaluatedProperties : schema.unevaluatedItems
    let outcome: Outcome = 'valid'
    if (rest === undefined || !(value instanceof Map || Array.isArray(value))) return outcome
    for (const [key, item] of value.entries()) {
      if (!evaluated.has(key)) outcome = both(outcome, this.#member(rest, item, key, evaluated))
    }
    return outcome
  }

  /** The keywords that apply other subschemas to the same value. */
  #applicators(schema: Subschema, value: Json, evaluated: Evaluated): Outcome {
    if (schema.unresolvedRef !== undefined)
      reject(`The JSON Schema has the unresolved $ref ${describeJson(schema.unresolvedRef)}`)
    let outcome = schema.ref ? this.evaluate(schema.ref, value, evaluated) : 'valid'
    if (schema.dynamicRef) {
      const { anchor, target } = schema.dynamicRef
      this.#spend(this.#scopes.length / CHARACTERS_PER_STEP)
      const outermost = anchor === null ? undefined : this.#scopes.find((scope) => scope.has(anchor))?.get(anchor)
      outcome = both(outcome, this.evaluate(outermost ?? target, value, evaluated))
    }
    for (const part of schema.allOf ?? []) {
      if (!isViolation(outcome)) outcome = both(outcome, this.evaluate(part, value, evaluated))
    }
    if (isViolation(outcome)) return outcome
    if (schema.anyOf) outcome = both(outcome, this.#alternatives(schema.anyOf, 'anyOf', value, evaluated))
    if (schema.oneOf) outcome = both(outcome, this.#alternatives(schema.oneOf, 'oneOf', value, evaluated))
    if (schema.not) {
      const inner = this.evaluate(schema.not, value, null)
      if (!isViolation(inner)) outcome = both(outcome, inner === 'valid' ? violated('the value matches "not"') : inner)
    }
    if (schema.if) {
      const condition = this.evaluate(schema.if, value, evaluated)
      if (condition === 'unknown') return both(outcome, condition)
      const branch = condition === 'valid' ? schema.then : schema.else
      if (branch) outcome = both(outcome, this.evaluate(branch, value, evaluated))
    }
    return outcome
  }

  #alternatives(alternatives: readonly Subschema[], keyword: string, value: Json, evaluated: Evaluated): Outcome {
    let matches = 0
    let isUnknown = false
    let closest: Violation | undefined
    for (const alternative of alternatives) {
      const outcome = this.evaluate(alternative, value, evaluated)
      if (outcome === 'valid') matches++
      else if (outcome === 'unknown') isUnknown = true
      else if (outcome.path.length > (closest?.path.length ?? 0)) closest = outcome
      if (matches > 0 && keyword === 'anyOf' && evaluated === null) break
    }
    if (matches > 1 && keyword === 'oneOf') return violated('the value matches more than one schema of "oneOf"')
    if (matches > 0 && keyword === 'anyOf') return 'valid'
    if (isUnknown) return 'unknown'
    // The alternative that matched furthest explains the failure best.
    return matches === 1 ? 'valid' : (closest ?? violated(`the value matches no schema of "${keyword}"`))
  }

  #matches(pattern: Pattern, text: string): boolean | null {
    this.#spend(1 + (text.length * pattern.size) / CHARACTERS_PER_STEP)
    return pattern.matches(text)
  }

  #keyOf(value: Json): string {
    const key = equalityKey(value)
    this.#spend(1 + key.length / (typeof value === 'string' ? CHARACTERS_PER_STEP : 1))
    return key
  }

  #spend(steps: number): void {
    this.#stepsTaken += steps
    if (this.#stepsTaken > this.#steps) reject(`The evaluation of the JSON Schema exceeds ${this.#steps} steps`)
  }
}
