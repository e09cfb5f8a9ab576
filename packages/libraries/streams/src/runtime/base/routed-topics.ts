/**
 * Checks the output topics that callbacks choose. Operators cannot wait for metadata, so the commit checks them.
 * If a topic is missing, the work is repeated, and its records then fail like any other bad record.
 * The work is also repeated if records have failed for a topic that exists by the time of the commit.
 */
import type { Scheduler } from '@kavka/kernel'
import { UncommittedWorkError } from './recoverable.ts'

/** How long a topic counts as missing after a check. */
const MISSING_MS = 10_000

type FindAbsent = (topics: readonly string[], waitMs?: number) => Promise<readonly string[]>

export class RoutedTopics {
  readonly #scheduler: Scheduler
  readonly #findAbsent: FindAbsent
  /** The topics that records have chosen since the last `verify`. */
  readonly #chosen = new Set<string>()
  /** The topics for which records have failed since the last `verify`. */
  readonly #rejected = new Set<string>()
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
    this.#rejected.clear()
    this.#existing.clear()
  }

  check(topic: string): void {
    const untilMs = this.#missingUntilMs.get(topic)
    if (untilMs !== undefined && this.#scheduler.monotonicMs() < untilMs) {
      this.#rejected.add(topic)
      throw new RangeError(`Output topic ${topic} does not exist. Create it, or correct the callback of to()`)
    }
    this.#chosen.add(topic)
  }

  /** Rejects if the uncommitted work has a record for a missing topic, or has failed one for an existing topic. */
  async verify(): Promise<void> {
    await this.#recheckRejected()
    const unknown = [...this.#chosen.difference(this.#existing)]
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

  async #recheckRejected(): Promise<void> {
    if (this.#rejected.size === 0) return
    const rejected = [...this.#rejected]
    this.#rejected.clear()
    // Waiting for new metadata would delay every commit while a topic is missing.
    const absent = await this.#findAbsent(rejected, 0)
    for (const topic of absent) this.#missingUntilMs.set(topic, Infinity)
    const created = rejected.filter((topic) => !absent.includes(topic))
    for (const topic of created) this.#missingUntilMs.delete(topic)
    if (created.length > 0) throw new UncommittedWorkError(`Missing output topics exist now: ${created.join(', ')}`)
  }
}
