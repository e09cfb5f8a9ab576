/** The keywords that apply other subschemas to the same value. */
import { type Datum, describeJson } from '../json/json-value.ts'
import { reject } from '../rejection.ts'
import {
  both,
  CHARACTERS_PER_STEP,
  type Evaluated,
  type Evaluation,
  isViolation,
  type Outcome,
  violated,
  type Violation,
} from './evaluation.ts'
import type { Subschema } from './subschema.ts'

export function hasApplicators(schema: Subschema): boolean {
  const { unresolvedRef, ref, dynamicRef, allOf, anyOf, oneOf, not } = schema
  return (unresolvedRef ?? ref ?? dynamicRef ?? allOf ?? anyOf ?? oneOf ?? not ?? schema.if) !== undefined
}

export function applicators(run: Evaluation, schema: Subschema, value: Datum, evaluated: Evaluated): Outcome {
  if (schema.unresolvedRef !== undefined)
    reject(`The JSON Schema has the unresolved $ref ${describeJson(schema.unresolvedRef)}`)
  let outcome = schema.ref ? run.evaluate(schema.ref, value, evaluated) : 'valid'
  if (schema.dynamicRef) {
    const { anchor, target } = schema.dynamicRef
    run.spend(run.scopes.length / CHARACTERS_PER_STEP)
    const outermost = anchor === null ? undefined : run.scopes.find((scope) => scope.has(anchor))?.get(anchor)
    outcome = both(outcome, run.evaluate(outermost ?? target, value, evaluated))
  }
  for (const part of schema.allOf ?? []) {
    if (!isViolation(outcome)) outcome = both(outcome, run.evaluate(part, value, evaluated))
  }
  if (isViolation(outcome)) return outcome
  if (schema.anyOf) outcome = both(outcome, alternativesOf(run, schema.anyOf, 'anyOf', value, evaluated))
  if (schema.oneOf) outcome = both(outcome, alternativesOf(run, schema.oneOf, 'oneOf', value, evaluated))
  if (schema.not) {
    const inner = run.evaluate(schema.not, value, null)
    if (!isViolation(inner)) outcome = both(outcome, inner === 'valid' ? violated('the value matches "not"') : inner)
  }
  if (schema.if) {
    const condition = run.evaluate(schema.if, value, evaluated)
    if (condition === 'unknown') return both(outcome, condition)
    const branch = condition === 'valid' ? schema.then : schema.else
    if (branch) outcome = both(outcome, run.evaluate(branch, value, evaluated))
  }
  return outcome
}

function alternativesOf(
  run: Evaluation,
  alternatives: readonly Subschema[],
  keyword: string,
  value: Datum,
  evaluated: Evaluated,
): Outcome {
  let matches = 0
  let isUnknown = false
  let closest: Violation | undefined
  for (const alternative of alternatives) {
    const outcome = run.evaluate(alternative, value, evaluated)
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
