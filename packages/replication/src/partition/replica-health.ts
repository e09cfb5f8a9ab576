/**
 * Tracks corruption of one replica: what to report to the controller (KIP-858), and when the log can be truncated and
 * re-replicated.
 *
 *   intact ──checksum mismatch──▶ corrupt ──controller marks the replica LOST──▶ awaiting resync
 *     ▲                                                                            │ the leader has verified its log
 *     └────────────────── assigned to its directory ─────────── truncated ◀────────┘
 *
 * A replica that awaits resync keeps its records but acknowledges none of them. The LOST marker survives
 * restarts: a replica that starts with it counts as corrupt, even if its log was already truncated.
 */
import { directoryOf, isReservedDirectory, LOST_DIRECTORY, UNASSIGNED_DIRECTORY } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import { assert } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'

export class ReplicaHealth {
  readonly #localId: NodeId
  #log: PartitionLog | null = null
  #directory: Uuid | null = null
  /** The replica was marked as lost before this process started. */
  #isLost: boolean
  /** The leader epoch in which the replica awaits resync. */
  #awaitingResyncIn: LeaderEpoch | null = null
  #isRebuilding: boolean
  #isInIsr = false

  constructor(localId: NodeId, registration: PartitionRegistration, isRebuilding = false) {
    this.#localId = localId
    this.#isRebuilding = isRebuilding
    this.#isLost = directoryOf(registration, localId) === LOST_DIRECTORY
  }

  /** `directory` is the ID of the log directory that holds the log. */
  opened(log: PartitionLog, directory: Uuid | null): void {
    this.#log = log
    this.#directory = directory
  }

  /** The log is now in another log directory. It may be unavailable there. */
  moved(directory: Uuid): void {
    this.#directory = directory
  }

  get directory(): Uuid | null {
    return this.#directory
  }

  /** True while the log replaces the one of a failed disk and has not been in sync, so that disk may have more. */
  get isRebuilding(): boolean {
    return this.#isRebuilding
  }

  /** A log that only ends too early is not re-replicated. It catches up like any other follower. */
  get isCorrupt(): boolean {
    const found = this.#log?.corruption?.found
    return this.#isLost || (found !== undefined && found !== 'missing-tail')
  }

  /**
   * False if the log has lost synced records, so that an election must not count it as complete. Without a sync per
   * record, a power failure normally shortens a log, and the controller expects that.
   */
  get isIntact(): boolean {
    const log = this.#log
    return !this.isCorrupt && (log === null || log.corruption === null || log.config.flushMessages > 1)
  }

  /**
   * Returns the directory to report to the controller, or null if there is nothing to report. `followed` is the leader
   * epoch in which this replica has announced its position.
   */
  claim(registration: PartitionRegistration, followed: LeaderEpoch | null): Uuid | null {
    const registered = directoryOf(registration, this.#localId)
    if (this.isCorrupt) {
      // Without a leader, this may be the most complete replica.
      if (registration.leader === null) return null
      // Corruption during re-replication requires a new marker (see `isResyncDue`).
      const isAnnounced = followed === registration.leaderEpoch && this.#awaitingResyncIn === null
      return registered === LOST_DIRECTORY && !isAnnounced ? null : LOST_DIRECTORY
    }
    // The log could not be created, and the controller has no directory on record for it.
    if (this.#log === null && this.#directory === null)
      return registered === UNASSIGNED_DIRECTORY ? LOST_DIRECTORY : null
    return this.#directory === registered ? null : this.#directory
  }

  /** Decides whether the replica awaits resync. Call it before the role changes. The parameters are as in `claim`. */
  follow(registration: PartitionRegistration, followed: LeaderEpoch | null): void {
    if (this.#isRebuilding) this.#isRebuilding = isCatchingUp(registration, this.#localId)
    const isInIsr = registration.isr.includes(this.#localId)
    // A member of the ISR is complete, whatever happened to its earlier files.
    if (isInIsr && !this.#isInIsr && this.#log?.logEndOffset === 0) this.#log.isReplacement = false
    this.#isInIsr = isInIsr
    if (this.#isResyncDue(registration, followed)) this.#awaitingResyncIn = registration.leaderEpoch
    else if (this.#awaitingResyncIn !== registration.leaderEpoch) this.#awaitingResyncIn = null
  }

  get isAwaitingResync(): boolean {
    return this.#awaitingResyncIn !== null
  }

  /** Truncates the whole log. Returns false on failure. */
  empty(reason: 'repair' | 'divergence'): boolean {
    const log = this.#log
    assert(log !== null && this.isAwaitingResync, 'only a replica that awaits resync is truncated')
    log.truncateFullyAndStartAt(log.logStartOffset, reason)
    if (log.corruption !== null) return false
    this.#isLost = false
    this.#awaitingResyncIn = null
    return true
  }

  /**
   * The replica must be outside the ISR and ELR, because otherwise it may hold the last copy of committed records. The
   * marker must also come from a leader epoch in which the replica has not announced its position. Otherwise the leader
   * could propose the truncated replica for the ISR based on an earlier acknowledgment in the same epoch.
   */
  #isResyncDue(registration: PartitionRegistration, followed: LeaderEpoch | null): boolean {
    const { leader, leaderEpoch, isr, elr } = registration
    if (this.#log === null || !this.isCorrupt || leader === null || leader === this.#localId) return false
    if (isr.includes(this.#localId) || elr.includes(this.#localId)) return false
    return directoryOf(registration, this.#localId) === LOST_DIRECTORY && followed !== leaderEpoch
  }
}

/** Whether the controller does not count on the replica to have any records. */
export function isCatchingUp({ isr, elr, lastKnownElr }: PartitionRegistration, localId: NodeId): boolean {
  return ![...isr, ...elr, ...lastKnownElr].includes(localId)
}

/** Returns the replica's directory from the metadata, or null if none is assigned. */
export function assignedDirectory(registration: PartitionRegistration, localId: NodeId): Uuid | null {
  const directory = directoryOf(registration, localId)
  return isReservedDirectory(directory) ? null : directory
}
