/**
 * Writes with acks=1 that wait for the ISR because their leader is handing over or may have been fenced early. Once
 * new writes need only the local sync again, so do these. Otherwise a stalled follower would block their connections
 * until the request timeout.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Partition } from '../partition/partition.ts'
import type { PartitionWaiter } from '../partition/partition-waiters.ts'

/** The condition is polled, because it also ends with the passing of time. */
const CHECK_MS = 20

export class HeldWrites {
  readonly #scheduler: Scheduler
  readonly #mustHold: (partition: Partition) => boolean
  readonly #held: { readonly partition: Partition; readonly waiter: PartitionWaiter }[] = []
  #check: TimerHandle | null = null

  constructor(dependencies: { readonly scheduler: Scheduler; readonly mustHold: (partition: Partition) => boolean }) {
    this.#scheduler = dependencies.scheduler
    this.#mustHold = dependencies.mustHold
  }

  /** The write also completes when it is committed, and fails when the partition gets another leader. */
  add(partition: Partition, waiter: PartitionWaiter): void {
    partition.waiters.committed.add(waiter)
    this.#held.push({ partition, waiter })
    this.#checkLater()
  }

  stop(): void {
    this.#check?.cancel()
  }

  #checkLater(): void {
    this.#check ??= this.#scheduler.after(CHECK_MS, () => {
      this.#check = null
      this.#release()
      if (this.#held.length > 0) this.#checkLater()
    })
  }

  #release(): void {
    for (const { partition, waiter } of this.#held.splice(0)) {
      if (waiter.isDone) continue
      if (this.#mustHold(partition)) this.#held.push({ partition, waiter })
      else if (partition.log.durableEndOffset >= waiter.requiredOffset) waiter.finish(ErrorCode.NONE, null)
      else partition.waiters.durable.add(waiter)
    }
  }
}
