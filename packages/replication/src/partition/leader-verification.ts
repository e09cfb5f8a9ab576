/**
 * Before a corrupt replica discards its log, the leader reads its own log completely and verifies every batch.
 * Otherwise two replicas that are corrupt in different places could lose a record that one of them still had. A leader
 * that finds corruption repairs its log first (`leader-repair.ts`).
 */
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode, offset } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'

export type VerificationState = 'running' | 'intact' | 'corrupt'

export interface LeaderVerificationDependencies {
  readonly scheduler: Scheduler
  /** Returns true if this replica is still the leader in that epoch. */
  readonly isCurrent: (epoch: LeaderEpoch) => boolean
  /** Called when a verification attempt ends. */
  readonly settled: () => void
}

/** Reads are sequential, so the disk load equals that of one consumer reading from the beginning. */
const CHUNK_BYTES = 1024 * 1024
/** The delay after an inconclusive read. */
const RETRY_MS = 1_000

export class LeaderVerification {
  readonly #dependencies: LeaderVerificationDependencies
  #known: { readonly epoch: LeaderEpoch; state: VerificationState } | null = null

  constructor(dependencies: LeaderVerificationDependencies) {
    this.#dependencies = dependencies
  }

  /**
   * Returns the verification state for this leader epoch; the first call starts it. Corruption found later overrides a
   * successful result.
   */
  state(log: PartitionLog, epoch: LeaderEpoch): VerificationState {
    if (this.#known?.epoch === epoch)
      return this.#known.state === 'intact' && log.corruption !== null ? 'corrupt' : this.#known.state
    this.#known = { epoch, state: 'running' }
    void this.#run(log, this.#known)
    return 'running'
  }

  /** Discards the result after the log has been repaired. */
  reset(): void {
    this.#known = null
  }

  async #run(log: PartitionLog, known: { readonly epoch: LeaderEpoch; state: VerificationState }): Promise<void> {
    const outcome = await this.#read(log, known.epoch)
    if (this.#known !== known) return
    if (outcome === 'abandoned') return this.#retryLater(known)
    known.state = outcome
    this.#dependencies.settled()
  }

  /**
   * Waiters start the next attempt as soon as they are notified. Without a delay, that attempt would fail in the same
   * way.
   */
  #retryLater(known: object): void {
    this.#dependencies.scheduler.after(RETRY_MS, () => {
      if (this.#known !== known) return
      this.#known = null
      this.#dependencies.settled()
    })
  }

  async #read(log: PartitionLog, epoch: LeaderEpoch): Promise<'intact' | 'corrupt' | 'abandoned'> {
    const end = log.logEndOffset
    let position: number = log.logStartOffset
    while (position < end) {
      await this.#turn()
      if (!this.#dependencies.isCurrent(epoch)) return 'abandoned'
      const startOffset = offset(Math.max(position, log.logStartOffset))
      if (startOffset >= end) break
      const outcome = await log.read({
        startOffset,
        endOffsetMax: end,
        bytesMax: CHUNK_BYTES,
        minimum: 'at-least-one-batch',
        source: 'files',
      })
      if (outcome.kind === 'read') outcome.memory?.giveBack()
      if (!this.#dependencies.isCurrent(epoch)) return 'abandoned'
      if (outcome.kind === 'failed')
        return outcome.errorCode === ErrorCode.CORRUPT_MESSAGE || log.corruption?.isUnreadable === true
          ? 'corrupt'
          : 'abandoned'
      // Retention has advanced the log start offset. Continue from the new one.
      if (outcome.kind === 'offset-out-of-range') continue
      // Only a compaction gap remains, or the log is temporarily unreadable. The next verification request retries.
      if (outcome.nextOffset <= startOffset) return 'abandoned'
      position = outcome.nextOffset
    }
    return 'intact'
  }

  #turn(): Promise<void> {
    return new Promise((resolve) => {
      this.#dependencies.scheduler.soon(resolve)
    })
  }
}
