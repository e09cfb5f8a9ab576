/**
 * Checks the output topics that callbacks choose. Operators cannot wait for metadata, so the commit checks them.
 * If a topic is missing, the work is repeated, and its records then fail like any other bad record.
 */
import type { Scheduler } from '@kavka/kernel'
import { UncommittedWorkError } from './recoverable.ts'

/** How long a topic counts as missing after a check. */
const MISSING_MS = 10_000

type FindAbsent = (topics: readonly string[]) => Promise<readonly string[]>

export class RoutedTopics {
  readonly #scheduler: Scheduler
  readonly #findAbsent: FindAbsent
  /** The topics that records have chosen since the last `verify`. */
  readonly #chosen = new Set<string>()
  readonly #existing = new Set<string>()
  /** When each topic must be checked again. The time starts after a commit, so that repeated work always advances. */
  readonly #missingUntilMs = new Map<string, number>()

  constructor(scheduler: Scheduler, findAbsent: FindAbsent) {
    this.#scheduler = scheduler
    this.#findAbsent = findAbsent
  }

  /** Call it when uncommitted work is discarded. The cause can be a topic that was deleted after its check. */
  restart(): void {
    this.#chosen.clear()
    this.#existing.clear()
  }

  check(topic: string): void {
    const untilMs = this.#missingUntilMs.get(topic)
    if (untilMs !== undefined && this.#scheduler.monotonicMs() < untilMs)
      throw new RangeError(`Output topic ${topic} does not exist. Create it, or correct the callback of to()`)
    this.#chosen.add(topic)
  }

  /** Rejects if the uncommitted work has a record for a missing topic. */
  async verify(): Promise<void> {
    const unknown = [...this.#chosen].filter((topic) => !this.#existing.has(topic))
    this.#chosen.clear()
    const absent = unknown.length === 0 ? [] : await this.#findAbsent(unknown)
    for (const topic of absent) this.#missingUntilMs.set(topic, Infinity)
    for (const topic of unknown) if (!absent.includes(topic)) this.#existing.add(topic)
    if (absent.length > 0) throw new UncommittedWorkError(`Output topics are missing: ${absent.join(', ')}`)
    for (const [topic, untilMs] of this.#missingUntilMs) {
      const nowMs = this.#scheduler.monotonicMs()
      if (untilMs === Infinity) this.#missingUntilMs.set(topic, nowMs + MISSING_MS)
      else if (untilMs <= nowMs) this.#missingUntilMs.delete(topic)
    }
  }
}
