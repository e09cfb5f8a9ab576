/**
 * Repairs the corrupt log of a leader that cannot fail over, because it is the only member of the ISR. The leader asks
 * the other replicas and its store for the missing batches, so replicas that are corrupt in different places lose
 * nothing. Records count as lost only when all of them have responded without the batches.
 */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { MissingBatches, PartitionLog, ReplicaBatches } from '@kavka/storage'

const RETRY_MS = 2_000

export interface LeaderRepairDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Returns the log while this replica leads without another ISR member, or else null. */
  readonly soleLog: () => PartitionLog | null
  /** The other replicas whose brokers are registered. */
  readonly otherReplicas: () => readonly NodeId[]
  readonly readReplica: (replica: NodeId, missing: MissingBatches) => Promise<ReplicaBatches>
  readonly readStore: (missing: MissingBatches) => Promise<ReplicaBatches>
  readonly repaired: () => void
}

export class LeaderRepair {
  readonly #partition: string
  readonly #dependencies: LeaderRepairDependencies
  #isRunning = false
  #reportedAbsent = ''

  constructor(partition: string, dependencies: LeaderRepairDependencies) {
    this.#partition = partition
    this.#dependencies = dependencies
  }

  /** Starts a repair if one is due. */
  review(): void {
    const log = this.#dependencies.soleLog()
    if (this.#isRunning || log?.repair === undefined || log.corruption === null) return
    this.#isRunning = true
    void log.repair
      .replaceCorruptBatches((missing) => this.#ask(missing))
      .then((outcome) => {
        if (outcome === 'repaired') this.#dependencies.repaired()
        this.#dependencies.scheduler.after(outcome === 'repaired' ? 0 : RETRY_MS, () => {
          this.#isRunning = false
          this.review()
        })
      })
  }

  async #ask(missing: MissingBatches): Promise<ReplicaBatches> {
    const absent: NodeId[] = []
    let nextOffset = missing.endOffset
    for (const replica of this.#dependencies.otherReplicas()) {
      const response = await this.#dependencies.readReplica(replica, missing)
      if (response.kind === 'batches') return response
      if (response.kind === 'unknown') absent.push(replica)
      else nextOffset = Math.min(nextOffset, response.nextOffset ?? Infinity)
    }
    const stored = await this.#dependencies.readStore(missing)
    if (stored.kind !== 'none') return stored
    nextOffset = Math.min(nextOffset, stored.nextOffset ?? Infinity)
    if (absent.length > 0) this.#reportWaiting(absent, missing)
    // A former leader must not decide that records are lost.
    if (absent.length > 0 || this.#dependencies.soleLog() === null) return { kind: 'unknown' }
    return { kind: 'none', nextOffset }
  }

  #reportWaiting(replicas: readonly NodeId[], { firstOffset, endOffset }: MissingBatches): void {
    const brokers = replicas.join(', ')
    if (brokers === this.#reportedAbsent) return
    this.#reportedAbsent = brokers
    const partition = this.#partition
    this.#dependencies.logger.warn(
      { event: 'log-repair-waiting', partition, firstOffset, lastOffset: endOffset - 1, replicas },
      `Offsets ${firstOffset} to ${endOffset - 1} of partition ${partition} are corrupt on its leader, and the replicas ` +
        `on brokers ${brokers} do not respond. Start these brokers. If they are lost for good, unregister them with ` +
        '`kafka-cluster unregister`, and the leader skips these offsets',
    )
  }
}
