/** Appends the batches of one Produce request in order, each as soon as its records have been checked. */
import type { AppendEntry, AppendResult } from '@kavka/replication'
import type { CheckedOnThread, RecordChecks } from './record-checks.ts'

type Results = Promise<readonly AppendResult[]>

export interface CheckedAppendDependencies {
  readonly checks: RecordChecks
  readonly connectionId: string
  /** Starts to append the entries before it returns. */
  append(entries: readonly AppendEntry[]): Results
}

/** Wraps the promise, so that waiting for the start of the append does not wait for its results. */
export interface StartedAppend {
  readonly results: Results
}

export class CheckedAppend {
  readonly #deps: CheckedAppendDependencies
  #early: Map<AppendEntry, Promise<CheckedOnThread> | undefined> | null = null
  /** The time that threads have spent on the request. */
  threadMs = 0

  constructor(deps: CheckedAppendDependencies) {
    this.#deps = deps
  }

  /** Lets threads check these entries in parallel with the connection's earlier batches. */
  checkEarly(entries: readonly AppendEntry[]): void {
    const { checks, connectionId } = this.#deps
    this.#early ??= new Map(entries.map((entry) => [entry, checks.checkEarly(entry, connectionId)]))
  }

  /** Returns a promise only if an entry waits for a thread. */
  start(entries: readonly AppendEntry[]): StartedAppend | Promise<StartedAppend> {
    const ready: AppendEntry[] = []
    const checking = this.#takeReady(entries, 0, ready)
    return checking === null ? { results: this.#deps.append(ready) } : this.#startInParts(entries, ready, checking)
  }

  async #startInParts(
    entries: readonly AppendEntry[],
    ready: AppendEntry[],
    first: Promise<CheckedOnThread>,
  ): Promise<StartedAppend> {
    const parts: Results[] = []
    let next = ready.length
    this.checkEarly(entries.slice(next + 1))
    for (let checking: Promise<CheckedOnThread> | null = first; checking !== null;) {
      if (ready.length > 0) parts.push(this.#deps.append(ready.splice(0)))
      const { checked, busyMs } = await checking
      this.threadMs += busyMs
      ready.push({ ...entries[next]!, checked })
      checking = this.#takeReady(entries, next + 1, ready)
      next += ready.length
    }
    parts.push(this.#deps.append(ready))
    return { results: Promise.all(parts).then((results) => results.flat()) }
  }

  /** Adds entries to `ready` until one has to wait. Returns the check of that entry, or null if there is none. */
  #takeReady(entries: readonly AppendEntry[], from: number, ready: AppendEntry[]): Promise<CheckedOnThread> | null {
    const { checks, connectionId } = this.#deps
    for (let index = from; index < entries.length; index++) {
      const entry = entries[index]!
      const checked = this.#early?.get(entry) ?? checks.check(entry, connectionId)
      if (checked instanceof Promise) return checked
      ready.push(checked === undefined ? entry : { ...entry, checked })
    }
    return null
  }
}
