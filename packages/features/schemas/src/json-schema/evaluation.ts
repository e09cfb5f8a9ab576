/** The state of evaluating one value against a JSON Schema, within a budget of steps. */
import { type Datum, type DatumObject, keysOf } from '../json/json-value.ts'
import { reject } from '../rejection.ts'
import { equalityKey } from './decimal.ts'
import type { Pattern } from './pattern.ts'
import type { Subschema } from './subschema.ts'

/** Nested `anyOf` and `$ref` can take exponential time, so the budget follows the size of the payload. */
const STEPS_BASE = 20_000
const STEPS_PER_CHARACTER = 100
const STEPS_MAX = 5_000_000
/** Work on this many characters counts as one step. */
export const CHARACTERS_PER_STEP = 16
const DEPTH_MAX = 600
const FEW_KEYS = 32

export interface Violation {
  readonly path: readonly (string | number)[]
  readonly reason: string
}

/**
 * `unknown` means that the outcome depends on a pattern that is not enforced. It is a third value, because treating
 * such a pattern as a match would make `not` and `oneOf` reject valid data.
 */
export type Outcome = 'valid' | 'unknown' | Violation

/** The keys or indexes of the current value that a subschema has evaluated. Null if no keyword needs them. */
export type Evaluated = Set<string | number> | null

export type Check<Value = Datum> = (run: Evaluation, value: Value, evaluated: Evaluated) => Outcome

export function isViolation(outcome: Outcome): outcome is Violation {
  return typeof outcome !== 'string'
}

export function violated(reason: string | null): Outcome {
  return reason === null ? 'valid' : { path: [], reason }
}

export function both(first: Outcome, second: Outcome): Outcome {
  return isViolation(first) || second === 'valid' ? first : second
}

export class Evaluation {
  /** The dynamic anchors of the resources on the evaluation path, outermost first. */
  readonly scopes: Subschema['dynamicAnchors'][] = []
  readonly #checkOf: (schema: Subschema) => Check
  readonly #steps: number
  #stepsTaken = 0
  #depth = 0
  #manyKeys: Map<DatumObject, readonly string[]> | null = null

  constructor(checkOf: (schema: Subschema) => Check, textLength: number) {
    this.#checkOf = checkOf
    this.#steps = Math.min(STEPS_BASE + STEPS_PER_CHARACTER * textLength, STEPS_MAX)
  }

  evaluate(schema: Subschema, value: Datum, outer: Evaluated): Outcome {
    this.spend(1)
    return this.#checkOf(schema)(this, value, outer)
  }

  enter(): void {
    if (++this.#depth > DEPTH_MAX) reject(`The evaluation of the JSON Schema exceeds ${DEPTH_MAX} nested subschemas`)
  }

  leave(): void {
    this.#depth--
  }

  /** The keys of a large object are listed once, because the budget counts only the keys that are checked. */
  keysOf(object: DatumObject): readonly string[] {
    const keys = this.#manyKeys?.get(object) ?? keysOf(object)
    if (keys.length > FEW_KEYS) (this.#manyKeys ??= new Map()).set(object, keys)
    return keys
  }

  matches(pattern: Pattern, text: string): boolean | null {
    this.spend(1 + (text.length * pattern.size) / CHARACTERS_PER_STEP)
    return pattern.matches(text)
  }

  keyOf(value: Datum): string {
    const key = equalityKey(value)
    this.spend(1 + key.length / (typeof value === 'string' ? CHARACTERS_PER_STEP : 1))
    return key
  }

  spend(steps: number): void {
    this.#stepsTaken += steps
    if (this.#stepsTaken > this.#steps) reject(`The evaluation of the JSON Schema exceeds ${this.#steps} steps`)
  }
}
