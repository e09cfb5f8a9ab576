/**
 * The leader's part of a planned leader change. While the metadata names a successor, `acks=1` waits for the high
 * watermark (`requests/produce-path.ts`). The successor therefore needs only the records from before that.
 */
import type { PartitionRegistration } from '@kavka/controller'
import type { Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { ReadyHandover } from './api.ts'
import { OncePerTick } from './once-per-tick.ts'
import type { Partition } from './partition/partition.ts'

/** Every node applies the elections of one heartbeat within one event-loop tick. */
const REPORTS_PER_HEARTBEAT_MAX = 500

interface Wait {
  readonly registration: PartitionRegistration
  /** No record from this offset on is acknowledged before it is committed. */
  readonly endOffset: number
  isConfirmed: boolean
}

export class LeaderHandovers {
  readonly #report: OncePerTick
  readonly #waits = new Map<Partition, Wait>()

  constructor(dependencies: { readonly scheduler: Scheduler; readonly onHandoverReady?: () => void }) {
    this.#report = new OncePerTick(() => dependencies.onHandoverReady?.(), dependencies)
  }

  /** Heartbeats repeat a report until the handover ends. Those whose successor has caught up come first. */
  get ready(): ReadyHandover[] {
    return [true, false]
      .values()
      .flatMap((isConfirmed) => this.#waits.entries().filter(([, wait]) => wait.isConfirmed === isConfirmed))
      .map(([partition, wait]) => ({
        topicId: partition.topicId,
        partitionIndex: wait.registration.partition,
        partitionEpoch: wait.registration.partitionEpoch,
        caughtUp: candidatesOf(wait).filter((id) => lagOf(partition, wait, id) === 0),
      }))
      .filter(({ caughtUp }) => caughtUp.length > 0)
      .take(REPORTS_PER_HEARTBEAT_MAX)
      .toArray()
  }

  /**
   * The records that the possible successors lack, or -1 without a handover. It is one sum, because the partitions
   * share their links, so that one may wait while another makes progress.
   */
  get backlog(): number {
    if (this.#waits.size === 0) return -1
    return this.#waits
      .entries()
      .flatMap(([partition, wait]) => candidatesOf(wait).map((id) => lagOf(partition, wait, id)))
      .reduce((sum, lag) => sum + lag, 0)
  }

  /** Call this whenever a leader with a pending handover has new metadata or makes progress, and when it has ended. */
  review(partition: Partition): void {
    const { registration, leaderState: state } = partition
    if (state === null || registration.handover === undefined) {
      // The last heartbeat may have had no room for the other reports.
      if (this.#waits.delete(partition) && this.#waits.size > 0) this.#report.request()
      return
    }
    if (this.#waits.get(partition)?.registration !== registration)
      this.#waits.set(partition, { registration, endOffset: state.logEnd, isConfirmed: false })
    const wait = this.#waits.get(partition)!
    if (wait.isConfirmed || lagOf(partition, wait, registration.handover.successor) > 0) return
    wait.isConfirmed = true
    this.#report.request()
  }
}

/** The successor is outside the ISR if it is an eligible leader replica (ELR). */
function candidatesOf({ registration: { replicas, isr, leader, handover } }: Wait): NodeId[] {
  return replicas.filter((id) => id !== leader && (isr.includes(id) || id === handover!.successor))
}

function lagOf({ leaderState: state }: Partition, { endOffset }: Wait, follower: NodeId): number {
  const committed = state?.isr.includes(follower) === true ? state.highWatermark : -1
  return Math.max(0, endOffset - Math.max(committed, state?.follower(follower)?.durableEnd ?? -1))
}
