/** Verifies single replicas on request, one at a time, before a reassignment removes other replicas. */
import type { DiskLog } from '../../log/disk-log.ts'
import type { ScrubberDependencies } from './directory-scrubber.ts'
import { ScrubThrottle, urgentLimits } from './scrub-throttle.ts'

/** A check ends if the caller stops polling for this long, as after a cancelled operation. */
const ABANDONED_MS = 60_000

export type ReplicaVerdict = 'running' | 'intact' | 'corrupt' | 'offline'

export interface CheckRequest {
  /** A result is valid only for the ID with which it was requested. */
  readonly operationId: number
  readonly bytesPerSecond: number
}

interface Check {
  request: CheckRequest
  polledMs: number
  isComplete: boolean
}

export class ReplicaChecks {
  readonly #deps: ScrubberDependencies
  readonly #checks = new WeakMap<DiskLog, Check>()
  readonly #throttle: ScrubThrottle
  #current: Check | null = null
  #queue = Promise.resolve()

  constructor(deps: ScrubberDependencies) {
    this.#deps = deps
    this.#throttle = new ScrubThrottle(deps.scheduler, () =>
      urgentLimits(Math.max(this.#current!.request.bytesPerSecond, deps.settings().bytesPerSecond)),
    )
  }

  /** The first call starts the check. */
  poll(log: DiskLog, request: CheckRequest): ReplicaVerdict {
    if (log.corruption !== null) {
      this.#checks.delete(log)
      return 'corrupt'
    }
    const polledMs = this.#deps.scheduler.monotonicMs()
    const known = this.#checks.get(log)
    if (known?.request.operationId === request.operationId && this.#isWanted(log, known)) {
      Object.assign(known, { request, polledMs })
      return known.isComplete ? 'intact' : 'running'
    }
    const check = { request, polledMs, isComplete: false }
    this.#checks.set(log, check)
    this.#queue = this.#queue.then(() => this.#run(log, check))
    return 'running'
  }

  stop(): void {
    this.#throttle.stop()
  }

  #isWanted(log: DiskLog, check: Check): boolean {
    return this.#checks.get(log) === check && this.#deps.scheduler.monotonicMs() - check.polledMs < ABANDONED_MS
  }

  async #run(log: DiskLog, check: Check): Promise<void> {
    if (!this.#isWanted(log, check)) return
    this.#current = check
    for await (const { corruption } of log.scrub(0, this.#throttle)) {
      // The repair may empty the log, so the check starts over afterward.
      if (corruption !== null) this.#checks.delete(log)
      if (!this.#isWanted(log, check)) return
    }
    check.isComplete = !this.#throttle.isStopped
  }
}
