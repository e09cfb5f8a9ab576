import type { ConsumerRecord } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'

export const MEBIBYTE = 1_024 * 1_024

/** The records that were consumed in a period. */
export interface Amount {
  readonly records: number
  readonly bytes: number
  readonly startMs: number
  readonly endMs: number
}

/** Formats the MB and the records per second like Java's `%.4f`. */
export function ratesOf({ records, bytes, startMs, endMs }: Amount, timeMs = endMs - startMs): [string, string] {
  return [((1_000 * bytes) / MEBIBYTE / timeMs).toFixed(4), ((1_000 * records) / timeMs).toFixed(4)]
}

/** Counts the records and the size of their keys and values, in total and for each reporting interval. */
export class ConsumptionMeter {
  records = 0
  bytes = 0
  readonly #intervalMs: number
  #reported = { records: 0, bytes: 0, endMs: systemScheduler.wallMs() }

  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  /** Returns the amount of the reporting interval if that has ended, otherwise null. */
  add(consumed: readonly Pick<ConsumerRecord, 'key' | 'value'>[]): Amount | null {
    this.records += consumed.length
    for (const { key, value } of consumed) this.bytes += (key?.length ?? 0) + (value?.length ?? 0)
    const [before, endMs] = [this.#reported, systemScheduler.wallMs()]
    if (endMs - before.endMs < this.#intervalMs) return null
    this.#reported = { records: this.records, bytes: this.bytes, endMs }
    return { records: this.records - before.records, bytes: this.bytes - before.bytes, startMs: before.endMs, endMs }
  }
}
