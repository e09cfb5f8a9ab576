/** The state of one share partition: the record locks of the members and the delivery state of each offset. */
import { ErrorCode } from '@kavka/protocol'
import type { FailingRecords } from '@kavka/protocol'
import type { StoredShareState } from '../../state/share-state-store.ts'
import { AcknowledgeType, alike } from './acknowledge-type.ts'
import type { AcknowledgedRange, SameAcknowledgment } from './acknowledge-type.ts'
import { acknowledgmentError } from './acknowledgment-error.ts'
import { Acquisition } from './acquisition.ts'
import type { AcquiredRange, AcquireRequest } from './acquisition.ts'
import { Delays } from './delays.ts'
import { DeliveryRuns, DeliveryState, lengthOf } from './delivery-runs.ts'
import type { DeliveryRun, RecordLock } from './delivery-runs.ts'
import { FetchOrder } from './fetch-order.ts'
import { backoffEndMs, failingRecords } from './redelivery.ts'
import type { ShareSettings } from './share-settings.ts'
import { UnstoredChanges } from './unstored-changes.ts'
import type { StateUpdate } from './unstored-changes.ts'

/**
 * Records that will not be delivered again. They are written to the dead-letter queue (DLQ), if any, and then archived.
 */
export interface UndeliverableRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  readonly reason: 'rejected' | 'delivered-too-often'
}

export interface Backoff extends Readonly<AcquiredRange> {
  readonly dueMs: number
}

interface InitialState extends Pick<StoredShareState, 'batches'> {
  /** -1 when none is stored. */
  readonly storedStart: number
  readonly startOffset: number
}

export interface AcknowledgeOutcome {
  readonly errorCode: number
  readonly errorMessage: string | null
  /** Rejected records that wait for their DLQ write. */
  readonly undeliverable: readonly UndeliverableRange[]
}

const NO_UNDELIVERABLE: readonly UndeliverableRange[] = []

export class SharePartitionCore {
  readonly #runs: DeliveryRuns
  readonly #changes: UnstoredChanges
  readonly #locks = new Set<RecordLock>()
  readonly #delays = new Delays()
  /** Separate from the delivery delays, which end when the topic's setting changes. */
  readonly #backoffs = new Delays()
  readonly #order: FetchOrder
  /** The number of records whose lock timed out. */
  lockTimeouts = 0

  constructor({ storedStart, startOffset, batches }: InitialState) {
    this.#runs = new DeliveryRuns(startOffset)
    this.#order = new FetchOrder(this.#runs)
    this.#changes = new UnstoredChanges(storedStart)
    for (const batch of batches) this.#restore(batch)
  }

  get startOffset(): number {
    return this.#runs.startOffset
  }

  get endOffset(): number {
    return this.#runs.endOffset
  }

  /** The number of offsets that are neither acknowledged nor archived. */
  get unsettled(): number {
    return this.#runs.unsettled
  }

  /** The number of delayed offsets. */
  get delayed(): number {
    return this.#runs.delayed
  }

  /** The number of runs, including settled ones between unsettled ones. */
  get runCount(): number {
    return this.#runs.runCount
  }

  get runs(): readonly DeliveryRun[] {
    return this.#runs.all()
  }

  /** Returns the offset for the next fetch, or null while the in-flight limit is reached. */
  nextOffset(settings: ShareSettings, readableEnd = Infinity): number | null {
    return this.#order.nextOffset(settings, readableEnd)
  }

  failing(settings: ShareSettings): FailingRecords | null {
    return failingRecords(this.#runs, settings)
  }

  /** The records that wait for a redelivery. The stored state has only their delivery counts. */
  backoffs(): readonly Backoff[] {
    return this.#runs.all().flatMap(({ firstOffset, lastOffset, deliveryCount, state, lock }) => {
      const isWaiting = state === DeliveryState.delayed && this.#backoffs.has(lock!)
      return isWaiting ? [{ firstOffset, lastOffset, deliveryCount, dueMs: lock!.deadlineMs }] : []
    })
  }

  /** Continues the backoffs of an earlier load, for the records that are unchanged since then. */
  resumeBackoffs(backoffs: readonly Backoff[]): void {
    for (const { firstOffset, lastOffset, deliveryCount, dueMs } of backoffs) {
      for (const run of [...this.#runs.within(firstOffset, lastOffset)])
        if (run.state === DeliveryState.available && run.deliveryCount === deliveryCount) this.#backOff(run, dueMs)
    }
  }

  acquire(request: AcquireRequest, settings: ShareSettings, nowMs: number): readonly AcquiredRange[] {
    const lock: RecordLock = {
      memberId: request.memberId,
      deadlineMs: nowMs + settings.lockDurationMs,
      held: 0,
      isOver: false,
    }
    const ranges = new Acquisition(this.#runs, request, settings, lock, this.#delays).run()
    if (lock.held > 0) this.#locks.add(lock)
    this.#order.noteAcquired(ranges, settings)
    return ranges
  }

  /** Returns the parts of `ranges` that the member still holds from the same delivery. */
  stillHeld(memberId: string, ranges: readonly AcquiredRange[]): readonly AcquiredRange[] {
    return ranges.flatMap(({ firstOffset, lastOffset, deliveryCount }) => {
      const runs = [...this.#runs.within(Math.max(firstOffset, this.startOffset), lastOffset)]
      const held = runs.filter(
        (run) =>
          run.state === DeliveryState.acquired &&
          run.lock?.memberId === memberId &&
          run.deliveryCount === deliveryCount,
      )
      return held.map((run) => ({ firstOffset: run.firstOffset, lastOffset: run.lastOffset, deliveryCount }))
    })
  }

  /** Rolls back an acquisition whose response was never sent. It does not count as a delivery. */
  rollback(memberId: string, ranges: readonly AcquiredRange[]): void {
    for (const { firstOffset, lastOffset } of this.stillHeld(memberId, ranges)) {
      for (const run of [...this.#runs.within(firstOffset, lastOffset)]) {
        this.#letGo(run.lock!, lengthOf(run))
        this.#runs.set(run.firstOffset, run.lastOffset, {
          state: DeliveryState.available,
          deliveryCount: run.deliveryCount - 1,
          lock: null,
        })
      }
    }
    this.#order.noteAvailable()
  }

  /** Applies the acknowledgments atomically. If `hasDlq` is set, rejected records wait for their DLQ write. */
  acknowledge(
    memberId: string,
    ranges: readonly AcknowledgedRange[],
    settings: ShareSettings,
    nowMs: number,
    hasDlq: boolean,
  ): AcknowledgeOutcome {
    const error = acknowledgmentError(this.#runs, memberId, ranges)
    if (error !== null) return { ...error, undeliverable: NO_UNDELIVERABLE }
    const undeliverable: UndeliverableRange[] = []
    const renewed: RecordLock = { memberId, deadlineMs: nowMs + settings.lockDurationMs, held: 0, isOver: false }
    for (const range of ranges) {
      for (const part of alike(range, this.startOffset)) {
        for (const run of [...this.#runs.within(part.firstOffset, part.lastOffset)])
          this.#acknowledge(run, part, settings, { renewed, undeliverable, hasDlq, nowMs })
      }
    }
    if (renewed.held > 0) this.#locks.add(renewed)
    return { errorCode: ErrorCode.NONE, errorMessage: null, undeliverable }
  }

  /** Releases the locks of a departed member. Returns the records that reached the delivery limit. */
  release(memberId: string, settings: ShareSettings, nowMs: number): readonly UndeliverableRange[] {
    this.#changes.release(memberId)
    return this.#releaseLocks((lock) => lock.memberId === memberId, settings, nowMs)
  }

  /** Releases expired locks and makes due delayed records available. */
  expire(nowMs: number, settings: ShareSettings): readonly UndeliverableRange[] {
    if ([this.#delays.comeDue(nowMs), this.#backoffs.comeDue(nowMs)].includes(true)) this.#endDelays()
    for (const { deadlineMs, held } of this.#locks) if (deadlineMs <= nowMs) this.lockTimeouts += held
    return this.#releaseLocks((lock) => lock.deadlineMs <= nowMs, settings, nowMs)
  }

  /**
   * Finds available records that have reached the delivery limit. A previous leader or a failed write left these
   * records unarchived.
   */
  archiveOverdue({ deliveryCountMax }: ShareSettings): readonly UndeliverableRange[] {
    const undeliverable: UndeliverableRange[] = []
    for (const run of [...this.#runs.all()]) {
      if (run.state === DeliveryState.available && run.deliveryCount >= deliveryCountMax)
        this.#giveUp(run, 'delivered-too-often', undeliverable)
    }
    return undeliverable
  }

  nextExpiryMs(): number | null {
    let nextMs = Math.min(this.#delays.nextMs ?? Infinity, this.#backoffs.nextMs ?? Infinity)
    for (const { deadlineMs } of this.#locks) nextMs = Math.min(nextMs, deadlineMs)
    return nextMs === Infinity ? null : nextMs
  }

  /** Archives records after their DLQ write, or directly if the group has no DLQ. `available` cancels that. */
  archive(
    { firstOffset, lastOffset }: Pick<UndeliverableRange, 'firstOffset' | 'lastOffset'>,
    outcome: 'archived' | 'available' = 'archived',
  ): void {
    if (outcome === 'available') this.#order.noteAvailable()
    for (const run of [...this.#runs.within(firstOffset, lastOffset)]) {
      if (run.state !== DeliveryState.archiving) continue
      this.#runs.set(run.firstOffset, run.lastOffset, {
        state: DeliveryState[outcome],
        deliveryCount: run.deliveryCount,
        lock: null,
      })
      this.#changes.note(run.firstOffset, run.lastOffset, null)
    }
  }

  /** Drops the offsets below the log start offset. Returns how many of them were still waiting for delivery. */
  advanceStart(logStartOffset: number): number {
    if (logStartOffset <= this.startOffset) return 0
    let undelivered = Math.max(0, logStartOffset - this.endOffset)
    for (const run of this.#runs.within(this.startOffset, logStartOffset - 1)) {
      if (run.state === DeliveryState.available || run.state === DeliveryState.delayed) undelivered += lengthOf(run)
    }
    for (const run of this.#runs.all()) if (run.lock !== null) run.lock.held -= heldBefore(run, logStartOffset)
    this.#runs.dropBefore(logStartOffset)
    this.#dropEmptyLocks()
    return undelivered
  }

  /**
   * Returns the next state update. Returns null if there is no update or if an update is already in flight. Call
   * `stored` or `refused` after each update.
   */
  takeUpdate(): StateUpdate | null {
    return this.#changes.take(this.#runs)
  }

  stored(): void {
    this.#changes.stored(this.#runs)
    this.#runs.coalesceSettled()
  }

  /** Rolls back a failed update. Returns the records that were released and have reached the delivery limit. */
  refused(settings: ShareSettings): readonly UndeliverableRange[] {
    this.#changes.refused(this.#runs)
    for (const run of this.#runs.all())
      if (run.lock !== null && run.state === DeliveryState.acquired) this.#locks.add(run.lock)
    this.#order.noteAvailable()
    return this.archiveOverdue(settings)
  }

  #restore({ firstOffset, lastOffset, deliveryState, deliveryCount }: StoredShareState['batches'][number]): void {
    if (lastOffset < this.endOffset) return
    // Offsets in a gap of the stored state are unacknowledged, with an unknown delivery count.
    if (firstOffset > this.endOffset)
      this.#runs.append(firstOffset - 1, { state: DeliveryState.available, deliveryCount: 0, lock: null })
    this.#runs.append(lastOffset, { state: deliveryState, deliveryCount, lock: null })
  }

  #acknowledge(
    run: DeliveryRun,
    { type }: SameAcknowledgment,
    settings: ShareSettings,
    into: AcknowledgmentInto,
  ): void {
    const { firstOffset, lastOffset, deliveryCount } = run
    const lock = run.lock!
    this.#letGo(lock, lengthOf(run))
    if (type === AcknowledgeType.renew) {
      into.renewed.held += lengthOf(run)
      return this.#runs.set(firstOffset, lastOffset, {
        state: DeliveryState.acquired,
        deliveryCount,
        lock: into.renewed,
      })
    }
    if (type === AcknowledgeType.release) return this.#comeBack(run, settings, into.nowMs, into.undeliverable)
    if (type === AcknowledgeType.reject && into.hasDlq) return this.#giveUp(run, 'rejected', into.undeliverable)
    const state = type === AcknowledgeType.accept ? DeliveryState.acknowledged : DeliveryState.archived
    this.#runs.set(firstOffset, lastOffset, { state, deliveryCount, lock: null })
    this.#changes.note(firstOffset, lastOffset, { lock, deliveryCount })
  }

  #releaseLocks(
    isOver: (lock: RecordLock) => boolean,
    settings: ShareSettings,
    nowMs: number,
  ): readonly UndeliverableRange[] {
    let any = false
    for (const lock of this.#locks) {
      if (!isOver(lock)) continue
      lock.isOver = true
      this.#locks.delete(lock)
      any = true
    }
    if (!any) return NO_UNDELIVERABLE
    const undeliverable: UndeliverableRange[] = []
    for (const run of [...this.#runs.all()])
      if (run.lock?.isOver === true) this.#comeBack(run, settings, nowMs, undeliverable)
    return undeliverable
  }

  /** Called when the topic's delivery delay changes, so that each delayed record is evaluated again. */
  forgetDelays(): void {
    this.#delays.endAll()
    this.#endDelays()
  }

  #endDelays(): void {
    for (const run of [...this.#runs.all()]) {
      if (run.state !== DeliveryState.delayed || run.lock?.isOver !== true) continue
      this.#runs.set(run.firstOffset, run.lastOffset, {
        state: DeliveryState.available,
        deliveryCount: run.deliveryCount,
        lock: null,
      })
    }
    this.#order.noteAvailable()
  }

  /** Makes the records available again, at once or after a backoff, unless they have reached the delivery limit. */
  #comeBack(run: DeliveryRun, settings: ShareSettings, nowMs: number, undeliverable: UndeliverableRange[]): void {
    const { firstOffset, lastOffset, deliveryCount } = run
    if (deliveryCount >= settings.deliveryCountMax) return this.#giveUp(run, 'delivered-too-often', undeliverable)
    this.#changes.note(firstOffset, lastOffset, null)
    const dueMs = backoffEndMs(deliveryCount, settings, nowMs)
    if (dueMs !== null) return this.#backOff(run, dueMs)
    this.#runs.set(firstOffset, lastOffset, { state: DeliveryState.available, deliveryCount, lock: null })
    this.#order.noteAvailable()
  }

  #backOff({ firstOffset, lastOffset, deliveryCount }: DeliveryRun, dueMs: number): void {
    const lock = this.#backoffs.lockUntil(dueMs)
    this.#runs.set(firstOffset, lastOffset, { state: DeliveryState.delayed, deliveryCount, lock })
  }

  #giveUp(
    { firstOffset, lastOffset, deliveryCount }: DeliveryRun,
    reason: UndeliverableRange['reason'],
    undeliverable: UndeliverableRange[],
  ): void {
    this.#runs.set(firstOffset, lastOffset, { state: DeliveryState.archiving, deliveryCount, lock: null })
    this.#changes.note(firstOffset, lastOffset, null)
    undeliverable.push({ firstOffset, lastOffset, deliveryCount, reason })
  }

  #letGo(lock: RecordLock, count: number): void {
    lock.held -= count
    if (lock.held === 0) this.#locks.delete(lock)
  }

  #dropEmptyLocks(): void {
    for (const lock of this.#locks) if (lock.held === 0) this.#locks.delete(lock)
  }
}

interface AcknowledgmentInto {
  readonly renewed: RecordLock
  readonly undeliverable: UndeliverableRange[]
  readonly hasDlq: boolean
  readonly nowMs: number
}

function heldBefore({ firstOffset, lastOffset }: DeliveryRun, offset: number): number {
  return Math.max(0, Math.min(lastOffset + 1, offset) - firstOffset)
}
