/**
 * Chooses where the next fetch reads. Released records come first, in offset order. Without a delivery limit, the
 * lowest offsets could then occupy the members for ever, so retries rotate and alternate with new records.
 */
import { BACKOFF_FROM_COUNT } from '@kavka/protocol'
import type { AcquiredRange } from './acquisition.ts'
import { DeliveryState } from './delivery-runs.ts'
import type { DeliveryRuns } from './delivery-runs.ts'
import { isUnlimited, roomForNew } from './redelivery.ts'
import type { ShareSettings } from './share-settings.ts'

export class FetchOrder {
  readonly #runs: DeliveryRuns
  /** False if no tracked record is available, which saves a scan. */
  #mayHaveAvailable = true
  #prefersNew = false
  /** The offset after the latest retry. */
  #resumeOffset = 0

  constructor(runs: DeliveryRuns) {
    this.#runs = runs
  }

  noteAvailable(): void {
    this.#mayHaveAvailable = true
  }

  noteAcquired(ranges: readonly AcquiredRange[], settings: ShareSettings): void {
    const retry = ranges.findLast(({ deliveryCount }) => deliveryCount > BACKOFF_FROM_COUNT)
    this.#prefersNew = retry !== undefined && isUnlimited(settings)
    if (this.#prefersNew) this.#resumeOffset = retry!.lastOffset + 1
  }

  /** `readableEnd` is the offset after the last record that the group may read. */
  nextOffset(settings: ShareSettings, readableEnd: number): number | null {
    const newOffset = roomForNew(this.#runs, settings) > 0 ? this.#runs.endOffset : null
    if (!this.#mayHaveAvailable || (this.#prefersNew && newOffset !== null && newOffset < readableEnd)) return newOffset
    const resumed = this.#resumeOffset > 0 ? this.#firstAvailable(this.#resumeOffset) : null
    if (resumed !== null && resumed < readableEnd) return resumed
    this.#resumeOffset = 0
    const first = this.#firstAvailable(0)
    this.#mayHaveAvailable = first !== null
    return first ?? newOffset
  }

  #firstAvailable(fromOffset: number): number | null {
    for (const run of this.#runs.within(fromOffset, Infinity))
      if (run.state === DeliveryState.available) return run.firstOffset
    return null
  }
}
