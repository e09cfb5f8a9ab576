import { ErrorCode } from '@kavka/protocol'
import { coordinatorErrorOf } from './append-errors.ts'
import type { CoordinatorRecord, Correlation, EffectOutbox, Now } from './coordinator-core.ts'

/** A write batch takes no more steps beyond this size, so that it usually fits into one record batch. */
const WRITE_BATCH_BYTES_MAX = 256 * 1024

/** An operation that reads or changes a group within a write batch. */
export interface Step {
  run(batch: WriteBatch, now: Now): void
  /** Called if the write failed or timed out. May be called more than once. */
  refuse(errorCode: number, now: Now): void
}

/**
 * Serializes each group's changes into write batches. A batch is applied in memory immediately, so each step sees the
 * earlier ones, and its records are appended together. Responses are sent only after the commit. Steps that arrive
 * meanwhile join the next batch. A failed batch is rolled back.
 */
export class GroupWriteQueue {
  readonly #outbox: EffectOutbox
  readonly #storing = new Map<string, Storing>()

  constructor(outbox: EffectOutbox) {
    this.#outbox = outbox
  }

  /** Whether the group has a write batch in flight. */
  isWriting(groupId: string): boolean {
    return this.#storing.has(groupId)
  }

  enter(groupId: string, step: Step, now: Now): void {
    const storing = this.#storing.get(groupId)
    if (storing === undefined) this.#work(groupId, [step], now)
    else if (storing.isLate) step.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, now)
    else storing.waiting.push(step)
  }

  #work(groupId: string, steps: readonly Step[], now: Now): void {
    const batch = new WriteBatch()
    let taken = 0
    while (taken < steps.length && batch.sizeBytes < WRITE_BATCH_BYTES_MAX && !batch.isLast)
      steps[taken++]!.run(batch, now)
    if (batch.records.length === 0) batch.finish(this.#outbox, now)
    else this.#store(groupId, batch, { taken: steps.slice(0, taken), waiting: steps.slice(taken), isLate: false })
  }

  #store(groupId: string, batch: WriteBatch, storing: Storing): void {
    this.#storing.set(groupId, storing)
    const runWaitingSteps = (now: Now): void => {
      this.#storing.delete(groupId)
      if (storing.waiting.length > 0) this.#work(groupId, storing.waiting, now)
    }
    this.#outbox.append({
      payload: { kind: 'records', records: batch.records },
      committed: (now, firstOffset) => {
        batch.finish(this.#outbox, now, firstOffset)
        runWaitingSteps(now)
      },
      failed: (errorCode, now) => {
        batch.rollback(now)
        for (const step of storing.taken) step.refuse(coordinatorErrorOf(errorCode), now)
        runWaitingSteps(now)
      },
      timedOut: (now) => {
        storing.isLate = true
        batch.hasTimedOut = true
        const late = [...storing.taken, ...storing.waiting.splice(0)]
        for (const step of late) step.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, now)
      },
    })
  }
}

/** The offset of a write batch without records. */
const NO_OFFSET = -1

interface Storing {
  readonly taken: readonly Step[]
  readonly waiting: Step[]
  /** Set after the write timed out. New steps are then rejected. */
  isLate: boolean
}

export class WriteBatch {
  readonly records: CoordinatorRecord[] = []
  sizeBytes = 0
  /** Set if another group replaces this one on commit. Later steps must wait and see the new group. */
  isLast = false
  /** Set if the batch's steps were rejected after a timeout. The batch may still be committed. */
  hasTimedOut = false
  /** The insert position of the next epoch record. See `writeEpoch`. */
  #epochAt = 0
  readonly #undo: ((now: Now) => void)[] = []
  readonly #whenStored: ((outbox: EffectOutbox, now: Now, firstOffset: number) => void)[] = []

  /** Adds the record of an applied change, with its undo function. Returns the record's index in the batch. */
  write(record: CoordinatorRecord, undo: () => void = () => {}): number {
    this.writeChange(record, undo)
    this.#epochAt = this.records.length
    return this.records.length - 1
  }

  /**
   * Like `write`, for a change that belongs to a group epoch. If an epoch record is written later, it is inserted
   * before this change.
   */
  writeChange(record: CoordinatorRecord, undo: () => void): void {
    this.#insert(this.records.length, record, undo)
  }

  /**
   * Inserts an epoch record before the changes that belong to the epoch. A large write is split, and a new leader may
   * have only its first part. The new leader then sees either no change, or a new epoch that triggers an assignment.
   */
  writeEpoch(record: CoordinatorRecord, undo: () => void): void {
    this.#insert(this.#epochAt++, record, undo)
  }

  #insert(at: number, record: CoordinatorRecord, undo: () => void): void {
    this.sizeBytes += record.key.length + (record.value?.length ?? 0)
    this.#undo.push(undo)
    this.records.splice(at, 0, record)
  }

  /** Registers an action for a failed write. Actions run in reverse order. */
  onRollback(undo: (now: Now) => void): void {
    this.#undo.push(undo)
  }

  reply<Answer>(correlation: Correlation<Answer>, answer: Answer): void {
    this.#whenStored.push((outbox) => outbox.reply(correlation, answer))
  }

  /** Registers an action for the commit. `firstOffset` is the offset of the batch's first record. */
  onCommit(action: (now: Now, firstOffset: number) => void): void {
    this.#whenStored.push((_outbox, now, firstOffset) => action(now, firstOffset))
  }

  finish(outbox: EffectOutbox, now: Now, firstOffset: number = NO_OFFSET): void {
    for (const action of this.#whenStored) action(outbox, now, firstOffset)
  }

  rollback(now: Now): void {
    for (const undo of this.#undo.toReversed()) undo(now)
  }
}
