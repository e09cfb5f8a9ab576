/** Limits the memory of unsettled `sendAll` calls, including those that wait for `buffer.memory`. */
import type { Scheduler } from '@kavka/kernel'
import { ClientError } from '../errors.ts'

/** Estimates of the objects that a pending call and each of its records keep alive. */
const CALL_BYTES = 2_200
const RECORD_BYTES = 200

export interface PendingLimits {
  readonly bytesMax: number
  /** Applies until the end of the event-loop tick that reaches `bytesMax`. No call can complete during a burst. */
  readonly burstBytesMax: number
}

export class PendingMemory {
  readonly #limits: PendingLimits
  readonly #scheduler: Pick<Scheduler, 'soon'>
  #bytes = 0
  #isInBurst = false

  constructor(
    scheduler: Pick<Scheduler, 'soon'>,
    limits: PendingLimits = { bytesMax: Infinity, burstBytesMax: Infinity },
  ) {
    this.#scheduler = scheduler
    this.#limits = limits
  }

  /** Returns the bytes to release later, or the error of the call. */
  reserve(recordCount: number, dataBytes: number): number | ClientError {
    const bytesMax = this.#isInBurst ? this.#limits.burstBytesMax : this.#limits.bytesMax
    if (this.#bytes >= bytesMax)
      return new ClientError(
        `Queue full: pending sends use more than ${bytesMax} bytes, so these records were not sent. Await earlier sends, or increase maxPendingBytes.`,
      )
    const bytes = CALL_BYTES + recordCount * RECORD_BYTES + dataBytes
    this.#bytes += bytes
    if (this.#bytes >= bytesMax && !this.#isInBurst) {
      this.#isInBurst = true
      this.#scheduler.soon(() => (this.#isInBurst = false))
    }
    return bytes
  }

  release(bytes: number): void {
    this.#bytes -= bytes
  }
}
