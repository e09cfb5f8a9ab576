/** The vocabulary that the compatibility rules of JSON Schema share. */
import type { Finding } from '../schema.ts'
import type { Steps } from '../steps.ts'
import type { Pattern } from './pattern.ts'
import type { Subschema } from './subschema.ts'

export interface Difference extends Finding {
  readonly isWarning?: true
}

/** Lets the rules for objects and arrays compare the subschemas that they contain. */
export interface Nested {
  readonly isLenient: boolean
  /** Whether a reader fills in the `default` of a missing property. */
  readonly fillsDefaults: boolean
  compare(reader: Subschema, writer: Subschema): Steps<readonly Difference[]>
  /** Whether `outer` accepts every value of `inner`, without the allowances for defaults and for LENIENT. */
  includes(outer: Subschema, inner: Subschema): Steps<boolean>
  /** Returns null for a pattern that is not enforced. */
  matches(pattern: Pattern, name: string): boolean | null
  acceptsAnything(schema: Subschema): boolean
  spend(comparisons: number): void
}

export function difference(rule: string, at: Subschema, message: string, remedy: string): Difference {
  return { rule, path: at.location, message, remedy }
}

export function isCompatible(differences: readonly Difference[]): boolean {
  return differences.every(({ isWarning }) => isWarning)
}
