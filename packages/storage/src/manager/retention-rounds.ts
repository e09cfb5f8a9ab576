/**
 * Applies retention to all logs in time slices. Each deleted segment costs directory syncs on the event loop, and
 * thousands can expire in the same minute.
 */
import { inNextSlice } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { DiskLog } from '../log/disk-log.ts'

/** The pause after a deletion, as a multiple of its time. A deletion can take far longer than a time slice. */
const PAUSE_PER_DELETION = 4

export interface RetentionRoundsDependencies {
  readonly scheduler: Scheduler
  /** Returns the current logs. */
  readonly logs: () => Iterable<DiskLog>
  /** Deletes a few segments of the log. Returns false if there are none to delete. */
  readonly deleteSome: (log: DiskLog) => boolean
}

export class RetentionRounds {
  readonly #dependencies: RetentionRoundsDependencies
  /** The logs that remain in the current round, in order. */
  readonly #left = new Set<DiskLog>()
  #stopped = false

  constructor(dependencies: RetentionRoundsDependencies) {
    this.#dependencies = dependencies
  }

  /** Starts a round of the matching logs, or adds them to the end of the running round. */
  begin(matches: (log: DiskLog) => boolean = () => true): void {
    for (const log of this.#dependencies.logs()) if (matches(log)) this.add(log)
  }

  add(log: DiskLog): void {
    if (this.#left.size === 0) this.#resume()
    this.#left.add(log)
  }

  stop(): void {
    this.#stopped = true
  }

  readonly #resume = (): void => inNextSlice(this.#dependencies.scheduler, (endMs) => this.#continue(endMs))

  #continue(endMs: number): void {
    const { scheduler, deleteSome } = this.#dependencies
    for (const log of this.#left) {
      if (this.#stopped) return
      const startedMs = scheduler.monotonicMs()
      if (deleteSome(log))
        return void scheduler.after((scheduler.monotonicMs() - startedMs) * PAUSE_PER_DELETION, this.#resume)
      this.#left.delete(log)
      if (this.#left.size > 0 && scheduler.monotonicMs() >= endMs) return this.#resume()
    }
  }
}
