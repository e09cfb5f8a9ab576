import type { UndoLog } from '../state/undo-log.ts'
import type { Timer } from '../types/processor.ts'

interface Entry {
  dueMs: number
  readonly intervalMs: number
  readonly callback: (time: number) => unknown
}

/** The timers of one task on one clock. */
export class Timers {
  readonly #entries = new Set<Entry>()
  readonly #undo: UndoLog
  #first: Entry | undefined
  /** Infinity if no timer is scheduled. */
  nextMs = Infinity

  constructor(undo: UndoLog) {
    this.#undo = undo
  }

  add(firstMs: number, intervalMs: number, callback: Entry['callback']): Timer {
    const entry = { dueMs: firstMs, intervalMs, callback }
    this.#insert(entry)
    this.#undo.onRollback(() => this.#remove(entry))
    return {
      cancel: () => {
        if (this.#entries.has(entry)) this.#undo.onRollback(() => this.#insert(entry))
        this.#remove(entry)
      },
    }
  }

  /** Calls the timer that is due first, and moves it to its first interval after `timeMs`. */
  fireFirst(timeMs: number): unknown {
    const entry = this.#first as Entry
    entry.dueMs += (Math.floor((timeMs - entry.dueMs) / entry.intervalMs) + 1) * entry.intervalMs
    this.#findFirst()
    return entry.callback(timeMs)
  }

  #insert(entry: Entry): void {
    this.#entries.add(entry)
    this.#consider(entry)
  }

  #remove(entry: Entry): void {
    this.#entries.delete(entry)
    this.#findFirst()
  }

  #findFirst(): void {
    this.#first = undefined
    this.nextMs = Infinity
    for (const entry of this.#entries) this.#consider(entry)
  }

  #consider(entry: Entry): void {
    if (entry.dueMs >= this.nextMs) return
    this.#first = entry
    this.nextMs = entry.dueMs
  }
}
