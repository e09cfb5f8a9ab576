/**
 * A broker has one fetch in flight, which may wait for records of idle partitions. These rules keep that wait from
 * delaying a partition that the fetch does not include.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import type { AssignedPartition } from './assigned-partition.ts'

const WAIT_MIN_MS = 10
/** A shorter wait costs less than a new connection. */
const INTERRUPTED_WAIT_MIN_MS = 500
/** A fetch that has records to return usually completes within this time. */
const INTERRUPT_DELAY_MS = 50

/** A partition that has been left out for a short time will probably need its next fetch soon. */
export function waitMsWithout(leftOut: readonly AssignedPartition[], nowMs: number): number {
  const lastMs = leftOut.reduce((latestMs, { fetchedMs }) => Math.max(latestMs, fetchedMs), -Infinity)
  return Math.max(WAIT_MIN_MS, Math.ceil((nowMs - lastMs) / 2))
}

/** A fetch in flight. */
export class LongPoll {
  /** Set only if no other requests use the connection. */
  connection: BrokerConnection | null = null
  isInterrupted = false
  readonly #scheduler: Scheduler
  readonly #endMs: number
  #timer: TimerHandle | null = null

  constructor(scheduler: Scheduler, waitMs: number) {
    this.#scheduler = scheduler
    this.#endMs = scheduler.monotonicMs() + waitMs
  }

  /** The protocol cannot cancel a request, so this closes the connection. */
  interrupt(): void {
    if (this.#timer !== null || this.#endMs - this.#scheduler.monotonicMs() < INTERRUPTED_WAIT_MIN_MS) return
    this.#timer = this.#scheduler.after(INTERRUPT_DELAY_MS, () => {
      this.#timer = null
      // A new connection would bypass the throttle time.
      if (this.connection === null || this.connection.isThrottled) return this.interrupt()
      this.isInterrupted = true
      this.connection.close()
    })
  }

  end(): void {
    this.#timer?.cancel()
  }
}
