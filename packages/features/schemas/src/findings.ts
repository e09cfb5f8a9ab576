/** Collects the result of one compatibility check, and bounds its work. */
import { SCHEMA_LIMITS } from './limits.ts'
import { attemptInSteps, excerpt, reject } from './rejection.ts'
import type { Compatibility, Finding } from './schema.ts'
import { charge, type Steps } from './steps.ts'

const DEPTH_MAX = 400
const TEXT_LENGTH_MAX = 500

export class Findings {
  readonly #incompatibilities: Finding[] = []
  readonly #warnings: Finding[] = []
  #comparisons = 0;

  /** A check that exceeds a limit is incompatible, because nothing has shown that it is safe. */
  static *of(root: string, check: (findings: Findings) => Steps<void>): Steps<Compatibility> {
    const findings = new Findings()
    const outcome = yield* attemptInSteps(check(findings))
    if (!outcome.ok) {
      findings.incompatible({
        rule: 'SCHEMA_TOO_COMPLEX',
        path: root,
        message: outcome.error,
        remedy: 'Simplify the schema, or set the compatibility level of the subject to NONE.',
      })
    }
    return { incompatibilities: findings.#incompatibilities, warnings: findings.#warnings }
  }

  /** Accounts for comparisons at the given depth of recursion. */
  spend(depth: number, comparisons = 1): void {
    if (depth > DEPTH_MAX) reject(`The compatibility check exceeds ${DEPTH_MAX} levels of nested types.`)
    charge(comparisons)
    this.#comparisons += comparisons
    if (this.#comparisons > SCHEMA_LIMITS.comparisons) {
      reject(`The compatibility check exceeds ${SCHEMA_LIMITS.comparisons} comparisons.`)
    }
  }

  incompatible(finding: Finding): void {
    add(this.#incompatibilities, finding)
  }

  warn(finding: Finding): void {
    add(this.#warnings, finding)
  }
}

function add(list: Finding[], { rule, path, message, remedy }: Finding): void {
  if (list.length >= SCHEMA_LIMITS.findings) return
  const short = (text: string): string => excerpt(text, TEXT_LENGTH_MAX)
  list.push({ rule, path: short(path), message: short(message), remedy: short(remedy) })
}
