/**
 * Decides when the cleaner of one replica may remove tombstones and transaction markers. A replica that missed a
 * tombstone or marker would keep the deleted key or the aborted records, and would serve them after becoming leader.
 *
 * Followers report how far they have compacted their logs. The leader takes the minimum offset over all assigned
 * replicas, including those outside the ISR. A replica that has not reported counts as 0. Below that offset, no replica
 * holds a record that a tombstone deleted. The offset therefore stays valid for later leaders, and the leader sends it
 * to its followers. If a follower was not counted because it was not assigned at the time, it re-replicates the log.
 */
import type { Logger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { LeaderPartitionFrame } from '../ports.ts'

export class TombstoneGuard {
  readonly #localId: NodeId
  readonly #partition: string
  readonly #logger: Logger
  /** On a leader: the offset that each follower has reported in this leader epoch. */
  readonly #reported = new Map<NodeId, number>()
  #loggedBlockers = ''
  /** On a follower: the leader epoch whose first response has been checked. */
  #checkedEpoch = -1
  #warnedEpoch = -1

  constructor(options: { readonly localId: NodeId; readonly partition: string }, logger: Logger) {
    this.#localId = options.localId
    this.#partition = options.partition
    this.#logger = logger
  }

  /** Called when this broker starts a leader epoch. */
  reset(): void {
    this.#reported.clear()
  }

  /** Returns false if the offset is unchanged. */
  report(follower: NodeId, cleanedEndOffset: number): boolean {
    if (this.#cleanedBy(follower) === cleanedEndOffset) return false
    this.#reported.set(follower, cleanedEndOffset)
    return true
  }

  /** Called on the leader after a report, a compaction or a reassignment. The hold counts as a replica. */
  review(log: PartitionLog, replicas: readonly NodeId[], holdOffset = Infinity): void {
    for (const id of this.#reported.keys()) if (!replicas.includes(id)) this.#reported.delete(id)
    const followers = replicas.filter((id) => id !== this.#localId)
    log.cleaner.allowRemovalBelow(
      Math.min(log.cleaner.cleanedEndOffset ?? 0, holdOffset, ...followers.map((id) => this.#cleanedBy(id))),
    )
    this.#logBlockers(this.blockers(log, replicas))
  }

  /** On a leader: returns the followers that caused the last compaction to keep expired tombstones or markers. */
  blockers({ cleaner }: PartitionLog, replicas: readonly NodeId[]): readonly NodeId[] {
    const { heldOffset } = cleaner
    if (heldOffset === null || !cleaner.isCompacted) return []
    return replicas.filter((id) => id !== this.#localId && this.#cleanedBy(id) <= heldOffset)
  }

  /**
   * A follower calls this before it accepts a frame. Returns true if the leader may have removed tombstones or markers
   * that the follower's log does not have. The offset in the frame is at most the high watermark, so the result is
   * never true for a replica in the ISR.
   */
  mustReplicateAgain({ cleanedByAllOffset = 0, leaderEpoch }: LeaderPartitionFrame, log: PartitionLog): boolean {
    const isNewLeader = this.#checkedEpoch !== leaderEpoch
    this.#checkedEpoch = leaderEpoch
    if (log.logEndOffset >= cleanedByAllOffset || log.logEndOffset === log.logStartOffset) return false
    // A new replica that is still catching up already knows the offset. Such a replica is safe unless it stopped inside
    // a transaction. In that case, its previous leader kept the transaction marker, but another replica may have
    // removed the marker.
    return log.cleaner.cleanedByAllOffset < cleanedByAllOffset || (isNewLeader && log.quietestTransactionMs !== null)
  }

  /** On a follower. It keeps its log, because a corrupt leader may need those batches for its repair. */
  reportLostSuccessors({ logEndOffset, leaderEpoch }: LeaderPartitionFrame, log: PartitionLog): void {
    if (logEndOffset >= log.cleaner.awaitedEndOffset || this.#warnedEpoch === leaderEpoch) return
    this.#warnedEpoch = leaderEpoch
    this.#logger.warn(
      { event: 'replica-may-lack-keys', partition: this.#partition },
      `This replica of ${this.#partition} can lack keys that its leader has, because it was copying a compacted log ` +
        'during an unclean leader election. Remove the replica with a reassignment, and add it again',
    )
  }

  #cleanedBy(follower: NodeId): number {
    return this.#reported.get(follower) ?? 0
  }

  #logBlockers(brokers: readonly NodeId[]): void {
    const names = brokers.join(', ')
    if (names === this.#loggedBlockers) return
    this.#loggedBlockers = names
    if (brokers.length === 0) return
    this.#logger.warn(
      { partition: this.#partition, brokers },
      `Expired tombstones and transaction markers of ${this.#partition} are kept until the replicas on these brokers have ` +
        `compacted past them: ${names}. If a broker is down for good, reassign its replicas`,
    )
  }
}
