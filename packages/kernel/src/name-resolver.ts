/**
 * Resolves host names so that a slow or dead name server delays no connection to a known host. Every use of a name
 * looks it up again, at a limited rate, and falls back to the last good addresses if the result does not come quickly.
 */
import { failure, success } from './result.ts'
import type { Result } from './result.ts'
import type { Scheduler } from './time.ts'

export interface HostAddress {
  readonly address: string
  readonly family: number
}

export interface Resolution {
  /** Not empty. */
  readonly addresses: readonly HostAddress[]
  /** The time since the start of the lookup that returned the addresses. */
  readonly ageMs: number
}

export type LookupError = Error & { readonly code?: string }

export interface NameResolverDependencies {
  readonly scheduler: Scheduler
  lookUp(name: string): Promise<Result<readonly HostAddress[], LookupError>>
}

/** How long a result or an error is reused without a new lookup. */
export const REUSE_MS = 1_000
/** How long a lookup may take before the last good addresses are used. */
export const LOOKUP_WAIT_MS = 250
/** A lookup blocks a thread of the pool that also syncs the disks. Only the first lookup of a name exceeds this. */
export const REFRESHES_MAX = 4
const NAMES_MAX = 4_096

interface Entry {
  /** The last good addresses. Null before the first success, and after the name was reported not to exist. */
  good: { readonly addresses: readonly HostAddress[]; readonly askedMs: number } | null
  /** The error of the last lookup. After a lookup, `good` and `error` are not both null. */
  error: LookupError | null
  completedMs: number
  /** `waited` settles with `completed`, or after `LOOKUP_WAIT_MS`. */
  inFlight: { readonly completed: Promise<void>; readonly waited: Promise<void> } | null
}

export class NameResolver {
  readonly #deps: NameResolverDependencies
  /** The least recently used name comes first. */
  readonly #entries = new Map<string, Entry>()
  readonly #queuedRefreshes: (() => void)[] = []
  #refreshes = 0

  constructor(deps: NameResolverDependencies) {
    this.#deps = deps
  }

  async resolve(name: string): Promise<Result<Resolution, LookupError>> {
    const { scheduler } = this.#deps
    const entry = this.#entryOf(name)
    if (scheduler.monotonicMs() - entry.completedMs >= REUSE_MS) entry.inFlight ??= this.#start(name, entry)
    await (entry.good === null ? entry.inFlight?.completed : entry.inFlight?.waited)
    const { good, error } = entry
    if (good === null) return failure(error!)
    return success({ addresses: good.addresses, ageMs: scheduler.monotonicMs() - good.askedMs })
  }

  #entryOf(name: string): Entry {
    const entry = this.#entries.get(name) ?? { good: null, error: null, completedMs: -Infinity, inFlight: null }
    this.#entries.delete(name)
    this.#entries.set(name, entry)
    if (this.#entries.size > NAMES_MAX) this.#entries.delete(this.#entries.keys().next().value!)
    return entry
  }

  #start(name: string, entry: Entry): Entry['inFlight'] {
    const { promise: waited, resolve } = Promise.withResolvers<void>()
    const timer = this.#deps.scheduler.after(LOOKUP_WAIT_MS, resolve)
    const lookup = entry.completedMs === -Infinity ? this.#lookUp(name, entry) : this.#refresh(name, entry)
    const completed = lookup.finally(() => {
      entry.inFlight = null
      timer.cancel()
      resolve()
    })
    return { completed, waited }
  }

  async #refresh(name: string, entry: Entry): Promise<void> {
    if (this.#refreshes < REFRESHES_MAX) this.#refreshes++
    else await new Promise<void>((resolve) => this.#queuedRefreshes.push(resolve))
    await this.#lookUp(name, entry)
    const next = this.#queuedRefreshes.shift()
    if (next === undefined) this.#refreshes--
    else next()
  }

  async #lookUp(name: string, entry: Entry): Promise<void> {
    const { scheduler } = this.#deps
    const askedMs = scheduler.monotonicMs()
    const result = await this.#deps.lookUp(name)
    entry.completedMs = scheduler.monotonicMs()
    entry.error = result.ok ? null : result.error
    if (result.ok) entry.good = { addresses: result.value, askedMs }
    // The address of a removed name may belong to another host by now.
    else if (result.error.code === 'ENOTFOUND') entry.good = null
  }
}
