/**
 * Applies retention to all logs in time slices. Each deleted segment costs directory syncs on the event loop, and
 * thousands can expire in the same minute.
 */
import type { Scheduler } from '@kavka/kernel'
import type { DiskLog } from '../log/disk-log.ts'

/** After this much of a time slice has passed, no more deletions start in that slice. */
const SLICE_MS_MAX = 2
/** The length of the pause, as a multiple of the time slice. Retention therefore uses at most one fifth of the time. */
const PAUSE_PER_SLICE = 4

export interface RetentionRoundsDependencies {
  readonly scheduler: Scheduler
  /** Returns the current logs. */
  readonly logs: () => Iterable<DiskLog>
  /** Deletes a few segments of the log. Returns false if there are none to delete. */
  readonly deleteSome: (log: DiskLog) => boolean
}

export class RetentionRounds {
  readonly #dependencies: RetentionRoundsDependencies
  /** The logs that remain in the current round. The last one is next. */
  #left: DiskLog[] = []
  #stopped = false

  constructor(dependencies: RetentionRoundsDependencies) {
    this.#dependencies = dependencies
  }

  /** Starts a round of the matching logs, or adds them to the end of the running round. */
  begin(matches: (log: DiskLog) => boolean = () => true): void {
    const running = new Set(this.#left)
    const added: DiskLog[] = []
    for (const log of this.#dependencies.logs()) if (matches(log) && !running.has(log)) added.push(log)
    this.#left = [...added.toReversed(), ...this.#left]
    if (running.size === 0) this.#continue()
  }

  stop(): void {
    this.#stopped = true
  }

  #continue(): void {
    const { scheduler, deleteSome } = this.#dependencies
    const startedMs = scheduler.monotonicMs()
    for (let log = this.#left.at(-1); log !== undefined && !this.#stopped; log = this.#left.at(-1)) {
      if (!deleteSome(log)) this.#left.pop()
      const tookMs = scheduler.monotonicMs() - startedMs
      if (this.#left.length === 0 || tookMs < SLICE_MS_MAX) continue
      scheduler.after(tookMs * PAUSE_PER_SLICE, () => this.#continue())
      return
    }
  }
}
