/** A task's join counts and dead-letter records. They are reported at the commit, so repeated work counts once. */
import { countsOf } from '../../operators/operator.ts'
import type { JoinCounts } from '../../operators/operator.ts'
import type { Environment } from '../base/environment.ts'

export class UncommittedCounts {
  readonly #environment: Environment
  /** Operators keep these objects, so `report` resets them in place. */
  readonly #joins = new Map<string, JoinCounts>()
  readonly #deadLetterCauses: string[] = []

  constructor(environment: Environment) {
    this.#environment = environment
  }

  ofJoin(join: string): JoinCounts {
    // The metrics show zero before the first commit.
    countsOf(this.#environment.counters.joins, join)
    return countsOf(this.#joins, join)
  }

  addDeadLetter({ message }: Error): void {
    this.#deadLetterCauses.push(message)
  }

  report(): void {
    const { counters, logger, settings } = this.#environment
    for (const [join, counts] of this.#joins) {
      const total = countsOf(counters.joins, join)
      total.matches += counts.matches
      total.misses += counts.misses
      counts.matches = 0
      counts.misses = 0
    }
    counters.deadLetters += this.#deadLetterCauses.length
    for (const cause of this.#deadLetterCauses.splice(0))
      logger.warn(`Sending a record to dead-letter topic ${settings.deadLetterTopic}: ${cause}`)
  }
}
