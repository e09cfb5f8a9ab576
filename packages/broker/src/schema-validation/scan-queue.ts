/** Limits how long schema validation blocks the event loop. Scans that do not fit in a time slice continue later. */
import { inNextSlice, runInline } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { BatchScan, ScanResult } from './batch-scan.ts'

/** This many scans take turns, so one slow batch does not stop the others. Each holds its decompressed records. */
const ACTIVE_MAX = 4

interface Waiting {
  readonly scan: BatchScan
  readonly resolve: (result: ScanResult) => void
}

export class ScanQueue {
  readonly #scheduler: Scheduler
  /** Invariant: while it has entries, one call of `#continue` waits for a time slice. */
  readonly #waiting: Waiting[] = []

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** The result is immediate if the scan fits in the current time slice. */
  run(scan: BatchScan): ScanResult | Promise<ScanResult> {
    const scheduler = this.#scheduler
    if (this.#waiting.length === 0) {
      const result = runInline(scheduler, (endMs) => scan.step(scheduler, endMs))
      if (result !== null) return result
      inNextSlice(scheduler, this.#continue, 'urgent')
    }
    return new Promise((resolve) => void this.#waiting.push({ scan, resolve }))
  }

  readonly #continue = (endMs: number): void => {
    const scheduler = this.#scheduler
    do {
      const next = this.#waiting.shift()!
      const result = next.scan.step(scheduler, endMs)
      if (result === null) this.#waiting.splice(ACTIVE_MAX - 1, 0, next)
      else next.resolve(result)
    } while (this.#waiting.length > 0 && scheduler.monotonicMs() < endMs)
    if (this.#waiting.length > 0) inNextSlice(scheduler, this.#continue, 'urgent')
  }
}
