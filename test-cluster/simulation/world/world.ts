/**
 * The state of one simulation: the clock, the event queue, random streams by purpose, the event log, and the first
 * violation.
 */
import { setImmediate } from 'node:timers'
import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { MemoryObjectStore, VirtualScheduler } from '@kavka/testkit'
import type { Universe } from '@kavka/testkit'
import type { ExemptionName } from '../invariants/exemptions.ts'
import { ILLEGAL_STATE } from '../invariants/predicates.ts'
import type { PredicateName } from '../invariants/predicates.ts'
import { BucketMounts } from './bucket-mounts.ts'
import { EventHash, hashOf } from './event-hash.ts'
import { Probes } from './probes.ts'

type Details = Readonly<Record<string, unknown>>

export interface Violation {
  /** The name of the violated invariant. */
  readonly name: string
  readonly message: string
  readonly atMs: number
}

const LOG_LINES_MAX = 400

export class World implements Universe {
  readonly scheduler = new VirtualScheduler()
  readonly hash = new EventHash()
  readonly probes = new Probes()
  /** The bucket that all nodes share. It survives the loss of every node and disk. */
  readonly bucket: MemoryObjectStore
  /** Called just before a write to the bucket takes effect. */
  readonly bucketWatchers: NonNullable<MemoryObjectStore['onWrite']>[] = []
  readonly mounts: BucketMounts
  readonly #seed: number
  readonly #only: string | null
  /** True after an ignored illegal state, which makes the rest of the run meaningless. */
  #isAbandoned = false
  /** Formatted only when it is read. */
  readonly #log: { readonly atMs: number; readonly text: string }[] = []
  /** How many times each invariant was evaluated. An invariant that is never evaluated is untested. */
  readonly #judged = new Map<PredicateName, { count: number }>()
  /** How many failed checks each exemption has excused. */
  readonly exempted = new Map<ExemptionName, number>()
  violation: Violation | null = null
  events = 0
  /** False for the invariants that assume more than this run guarantees. */
  applies: (predicate: PredicateName) => boolean = () => true

  /** `only` restricts checking to one invariant, to show which bugs that invariant finds by itself. */
  constructor(options: { readonly seed: number; readonly only?: string }) {
    this.#seed = options.seed
    this.#only = options.only ?? null
    this.bucket = new MemoryObjectStore({}, { scheduler: this.scheduler, random: this.random('bucket') })
    this.bucket.onWrite = (operation, key) => this.bucketWatchers.forEach((watch) => watch(operation, key))
    this.mounts = new BucketMounts(this)
  }

  get nowMs(): number {
    return this.scheduler.monotonicMs()
  }

  get log(): readonly string[] {
    return this.#log.slice(-LOG_LINES_MAX).map(({ atMs, text }) => `${atMs.toFixed(3).padStart(10)} ${text}`)
  }

  /** Returns an independent stream per purpose, so that removing a fault does not change other random choices. */
  random(purpose: string): Random {
    let mixed = this.#seed ^ 0x9e3779b9
    for (let i = 0; i < purpose.length; i++) mixed = Math.imul(mixed ^ purpose.charCodeAt(i), 0x01000193)
    return seededRandom(mixed)
  }

  note(text: string): void {
    this.#log.push({ atMs: this.nowMs, text })
    if (this.#log.length > 2 * LOG_LINES_MAX) this.#log.splice(0, LOG_LINES_MAX)
    this.hash.text(text)
  }

  get judged(): ReadonlyMap<PredicateName, number> {
    return new Map([...this.#judged].map(([predicate, { count }]) => [predicate, count]))
  }

  /** On hot paths, pass `details` as a function, because building the details would cost more than the check. */
  judge(predicate: PredicateName, holds: boolean, details: Details | (() => Details)): void {
    if (!this.applies(predicate)) return
    const known = this.#judged.get(predicate)
    if (known === undefined) this.#judged.set(predicate, { count: 1 })
    else known.count++
    if (!holds) this.#violate(predicate, JSON.stringify(typeof details === 'function' ? details() : details))
  }

  /** Counts a use of the exemption, if there is one. Call it only for a failed check: `holds || world.exempts(…)`. */
  exempts(name: ExemptionName | null): boolean {
    if (name !== null) this.exempted.set(name, (this.exempted.get(name) ?? 0) + 1)
    return name !== null
  }

  /** Like `judge`, but counts a failed check as a use of the exemption, if there is one. */
  judgeUnless(
    exemption: ExemptionName | null,
    predicate: PredicateName,
    holds: boolean,
    details: Details | (() => Details),
  ): void {
    if (this.applies(predicate)) this.judge(predicate, holds || this.exempts(exemption), details)
  }

  /** Adds the results of a world that has continued this run. */
  absorb(other: World, title: string): void {
    for (const line of other.log) this.note(`${title}: ${line}`)
    this.hash.word(other.hash.value)
    this.events += other.events
    for (const [predicate, count] of other.judged)
      this.#judged.set(predicate, { count: count + (this.#judged.get(predicate)?.count ?? 0) })
    for (const [name, count] of other.exempted) this.exempted.set(name, count + (this.exempted.get(name) ?? 0))
    if (other.violation !== null) this.#violate(other.violation.name, `${title}: ${other.violation.message}`)
  }

  /** Reports an uncaught exception, which would crash the process in production. */
  fail(error: unknown, where: string): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
    this.#violate(ILLEGAL_STATE, `${where}: ${text}`)
  }

  watch(process: string): () => void {
    const hash = hashOf(process)
    return () => this.hash.word(hash)
  }

  spoilt(how: 'dropped' | 'duplicated'): void {
    this.probes.hit(`raft message ${how}`)
  }

  /** Records the first violation. The run ends after the current event. */
  #violate(name: string, message: string): void {
    if (this.violation !== null || this.#isAbandoned) return
    if (this.#only !== null && name !== this.#only) {
      this.#isAbandoned = name === ILLEGAL_STATE
      return
    }
    this.violation = { name, message, atMs: this.nowMs }
    this.note(`VIOLATION ${name} ${message.split('\n', 1)[0]}`)
  }

  /**
   * Reports unhandled rejections as violations. The returned function waits for pending promises and stops watching.
   */
  watchRejections(): () => Promise<void> {
    const rejected = (error: unknown): void => this.fail(error, 'unhandled rejection')
    process.on('unhandledRejection', rejected)
    return async () => {
      await settled()
      process.off('unhandledRejection', rejected)
    }
  }

  /**
   * Runs until `isDone` returns true, a violation occurs, or `untilMs` is reached. Returns true if it finished.
   * Promises settle after each event.
   */
  async run(isDone: () => boolean, untilMs: number): Promise<boolean> {
    await settled()
    if (runMicrotasks === null) {
      while (this.#shouldContinue(isDone, untilMs)) {
        if (!this.#step()) break
        await settled()
      }
    } else {
      // Use a new macrotask, because microtasks cannot be drained from inside a microtask.
      await new Promise<void>((resolve) => {
        setImmediate(() => {
          while (this.#shouldContinue(isDone, untilMs) && this.#step()) runMicrotasks()
          resolve()
        })
      })
    }
    return this.violation === null && isDone()
  }

  #shouldContinue(isDone: () => boolean, untilMs: number): boolean {
    return this.violation === null && !this.#isAbandoned && this.nowMs < untilMs && !isDone()
  }

  /** Runs one event. Returns false if there is none. */
  #step(): boolean {
    try {
      if (!this.scheduler.runNextSync()) return false
    } catch (error) {
      this.fail(error, 'an event')
    }
    this.events++
    this.hash.number(this.nowMs)
    return true
  }
}

/**
 * Drains the microtask queue synchronously. Running one event-loop iteration for each of a million events would take
 * longer than the events themselves. If Node.js does not provide this legacy function, the simulation falls back to
 * event-loop iterations.
 */
const runMicrotasks = (process as { _tickCallback?: () => void })._tickCallback ?? null

/** Resolves when no promise callback is left to run. */
function settled(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve)
  })
}
