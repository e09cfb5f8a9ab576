/**
 * The leader's part of a planned leader change. While the metadata names a successor, `acks=1` waits for the high
 * watermark (`requests/produce-path.ts`). The successor therefore needs only the records from before that.
 */
import type { PartitionRegistration } from '@kavka/controller'
import type { Scheduler } from '@kavka/kernel'
import type { ReadyHandover } from './api.ts'
import type { LeaderState } from './core/leader-state.ts'
import { OncePerTick } from './once-per-tick.ts'
import type { Partition } from './partition/partition.ts'

/** Every node applies the elections of one heartbeat within one event-loop tick. */
const REPORTS_PER_HEARTBEAT_MAX = 500

interface Wait {
  readonly registration: PartitionRegistration
  /** No record from this offset on is acknowledged before it is committed. */
  readonly endOffset: number
}

export class LeaderHandovers {
  readonly #report: OncePerTick
  readonly #waiting = new Map<Partition, Wait>()
  readonly #ready = new Map<Partition, PartitionRegistration>()

  constructor(dependencies: { readonly scheduler: Scheduler; readonly onHandoverReady?: () => void }) {
    this.#report = new OncePerTick(() => dependencies.onHandoverReady?.(), dependencies)
  }

  /** Heartbeats repeat a report until the handover ends. */
  get ready(): ReadyHandover[] {
    return this.#ready
      .entries()
      .take(REPORTS_PER_HEARTBEAT_MAX)
      .map(([{ topicId }, { partition, partitionEpoch }]) => ({ topicId, partitionIndex: partition, partitionEpoch }))
      .toArray()
  }

  /** Call this whenever a leader with a pending handover has new metadata or makes progress, and when it has ended. */
  review(partition: Partition): void {
    const { registration, leaderState: state } = partition
    if (state === null || registration.handover === undefined) {
      this.#waiting.delete(partition)
      // The last heartbeat may have had no room for the other reports.
      if (this.#ready.delete(partition) && this.#ready.size > 0) this.#report.request()
      return
    }
    if (this.#ready.get(partition) === registration) return
    this.#ready.delete(partition)
    if (this.#waiting.get(partition)?.registration !== registration)
      this.#waiting.set(partition, { registration, endOffset: state.logEnd })
    if (!successorHas(state, this.#waiting.get(partition)!)) return
    this.#waiting.delete(partition)
    this.#ready.set(partition, registration)
    this.#report.request()
  }
}

function successorHas(state: LeaderState, { registration, endOffset }: Wait): boolean {
  const { successor } = registration.handover!
  if (state.isr.includes(successor) && state.highWatermark >= endOffset) return true
  return (state.follower(successor)?.durableEnd ?? -1) >= endOffset
}
