import type { OperatorContext } from '../operator.ts'

/**
 * The highest timestamp that reached one operator, which closes its windows. It can be behind the task's stream time,
 * for example after a filter. Java forgets it at a restart. Here it is committed with the processor metadata.
 */
export class OperatorTime {
  readonly #metadata: Map<string, number>
  readonly #entry: string

  /** `timeReached` is a lower bound that the restored state proves. */
  constructor(context: OperatorContext, store: string, timeReached: number) {
    this.#metadata = context.metadata
    // No store can have this name, because a topic name has no colon.
    this.#entry = `${store}:time`
    const committed = context.metadata.get(this.#entry)
    // A Java instance leaves the entry missing or stale, but it does commit the task's stream time.
    const isStale = committed === undefined || committed < timeReached
    if (isStale) this.#metadata.set(this.#entry, Math.max(context.streamTime, timeReached))
  }

  /** Returns the new time. */
  advance(timestamp: number): number {
    const time = this.#metadata.get(this.#entry) ?? -1
    if (timestamp <= time) return time
    this.#metadata.set(this.#entry, timestamp)
    return timestamp
  }
}
