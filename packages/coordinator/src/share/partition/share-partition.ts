/**
 * A loaded share partition: its in-memory state, its lock timer, and its writes to the share coordinator, one at a
 * time.
 */
import { DeadlineTimer, sleep } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { FailingRecords } from '@kavka/protocol'
import type { AcknowledgedRange } from './core/acknowledge-type.ts'
import type { AcquiredRange, AcquireRequest } from './core/acquisition.ts'
import { isUnlimited } from './core/redelivery.ts'
import type { Backoff, UndeliverableRange, SharePartitionCore } from './core/share-partition-core.ts'
import type { DeadLetters } from './dead-letters/dead-letters.ts'
import { FetchLock } from './fetching/fetch-lock.ts'
import type { ShareGroupConfig } from './share-group-config.ts'
import type { ShareLosses } from './share-losses.ts'
import type { SharePartitionKey, ShareStateStore } from '../state/share-state-store.ts'
import { StateCheck } from './state-check.ts'
import { isOutOfDate, memberErrorOf } from './store-errors.ts'

export interface SharePartitionOptions {
  readonly key: SharePartitionKey
  readonly leaderEpoch: number
  readonly stateEpoch: number
}

export interface SharePartitionDependencies {
  readonly store: ShareStateStore
  readonly scheduler: Scheduler
  /** Clock for acquisition locks and delivery delays. Default: `scheduler`. */
  readonly calendar?: Scheduler
  readonly deadLetters: DeadLetters
  readonly losses: ShareLosses
  readonly config: () => ShareGroupConfig
}

export interface AcknowledgeResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Notified when records may be available or the partition has ended. */
export interface ShareWatch {
  sharePartitionChanged(): void
}

const STORED: AcknowledgeResult = { errorCode: ErrorCode.NONE, errorMessage: null }
/** The retry backoff for state writes when no request is waiting for them. */
const RETRY_MS = 1000
/** How long a reject acknowledgment waits for its DLQ write. The write continues after the timeout. */
const COPY_MS_MAX = 10_000
const COPY_TIMED_OUT: AcknowledgeResult = {
  errorCode: ErrorCode.REQUEST_TIMED_OUT,
  errorMessage:
    'The dead-letter records are not stored yet; the broker keeps retrying. Run kavka cluster health for the cause.',
}
const RECORD_BYTES_GUESS = 1024

export class SharePartition {
  readonly key: SharePartitionKey
  readonly leaderEpoch: number
  readonly watches = new Set<ShareWatch>()
  /** Held while reading the log, because concurrent fetches would read the same records. */
  readonly fetchLock: FetchLock
  #recordBytes = RECORD_BYTES_GUESS
  #delayMs: number | null = null
  #isOver = false
  readonly #stateEpoch: number
  readonly #core: SharePartitionCore
  readonly #dependencies: SharePartitionDependencies
  readonly #calendar: Scheduler
  #isWriting = false
  #storeRequested = false
  /** Called when the next state update completes. */
  #waiting: ((errorCode: number) => void)[] = []
  /** Resolves when every DLQ write so far has ended. The writes run one at a time. */
  #copying: Promise<void> = Promise.resolve()
  /** The ranges for the next DLQ write. Null once that write has started. */
  #toCopy: UndeliverableRange[] | null = null
  #lastStoreError: number = ErrorCode.NONE
  readonly #check: StateCheck
  #retry: TimerHandle | null = null
  readonly #expiry: DeadlineTimer

  constructor(
    { key, leaderEpoch, stateEpoch }: SharePartitionOptions,
    core: SharePartitionCore,
    dependencies: SharePartitionDependencies,
  ) {
    this.key = key
    this.leaderEpoch = leaderEpoch
    this.#stateEpoch = stateEpoch
    this.#core = core
    this.#dependencies = dependencies
    this.#calendar = dependencies.calendar ?? dependencies.scheduler
    this.#expiry = new DeadlineTimer(this.#calendar, () => this.#expire())
    this.fetchLock = new FetchLock(dependencies.scheduler)
    this.#check = new StateCheck({ key, leaderEpoch, stateEpoch }, dependencies.store)
  }

  /** Whether this state is stale and the partition must be reloaded. */
  get isOver(): boolean {
    return this.#isOver
  }

  get core(): Pick<
    SharePartitionCore,
    'startOffset' | 'endOffset' | 'unsettled' | 'delayed' | 'runCount' | 'lockTimeouts' | 'backoffs'
  > {
    return this.#core
  }

  get failing(): FailingRecords | null {
    return this.#core.failing(this.#dependencies.config())
  }

  resumeBackoffs(backoffs: readonly Backoff[]): void {
    this.#core.resumeBackoffs(backoffs)
    this.#armExpiry()
  }

  /** A moving average of the record size, used to size reads. */
  get recordBytes(): number {
    return this.#recordBytes
  }

  noteRecordBytes(bytes: number): void {
    this.#recordBytes = (this.#recordBytes + bytes) / 2
  }

  /** Sets the topic's current delivery delay. It also applies to records that are already delayed. */
  followDelay(delayMs: number | null): void {
    if (delayMs === this.#delayMs) return
    this.#delayMs = delayMs
    if (this.#core.delayed > 0) this.#core.forgetDelays()
  }

  /** Returns the offset for the next fetch, or null while the in-flight limit is reached. */
  nextOffset(logStartOffset: number, readableEnd: number): number | null {
    // Without further records, no other change would store the new start offset, and the group would show a lag.
    if (logStartOffset > this.#core.startOffset) this.#requestStore()
    this.#dependencies.losses.deleted(this.key, this.#core.advanceStart(logStartOffset), logStartOffset)
    return this.#core.nextOffset(this.#dependencies.config(), readableEnd)
  }

  acquire(request: AcquireRequest): readonly AcquiredRange[] {
    const ranges = this.#core.acquire(request, this.#dependencies.config(), this.#calendar.monotonicMs())
    this.#armExpiry()
    this.#requestStore()
    return ranges
  }

  stillHeld(memberId: string, ranges: readonly AcquiredRange[]): readonly AcquiredRange[] {
    return this.#core.stillHeld(memberId, ranges)
  }

  /** Rolls back an acquisition whose response was never sent, so that other members can fetch the records. */
  rollback(memberId: string, ranges: readonly AcquiredRange[]): void {
    this.#core.rollback(memberId, ranges)
    this.tell()
  }

  /** Resolves when the acknowledgments are stored. Accepted records are then never redelivered. */
  async acknowledge(memberId: string, ranges: readonly AcknowledgedRange[]): Promise<AcknowledgeResult> {
    const { config, deadLetters } = this.#dependencies
    const settings = config()
    const copies = deadLetters.areWanted(this.key.groupId)
    const outcome = this.#core.acknowledge(memberId, ranges, settings, this.#calendar.monotonicMs(), copies)
    if (outcome.errorCode !== ErrorCode.NONE) return outcome
    this.#armExpiry()
    this.tell()
    const copied = this.#giveUp(outcome.undeliverable)
    const errorCode = await this.#whenStored()
    if (copied === null || errorCode !== ErrorCode.NONE) return resultOf(errorCode)
    return (await this.#isInTime(copied)) ? resultOf(await this.#whenStored()) : COPY_TIMED_OUT
  }

  #isInTime(copied: Promise<void>): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.#dependencies.scheduler.after(COPY_MS_MAX, () => resolve(false))
      void copied.then(() => {
        timer.cancel()
        resolve(true)
      })
    })
  }

  /** Releases the records of a departed member. */
  async release(memberId: string): Promise<AcknowledgeResult> {
    void this.#giveUp(this.#core.release(memberId, this.#dependencies.config(), this.#calendar.monotonicMs()))
    this.#armExpiry()
    this.tell()
    return resultOf(await this.#whenStored())
  }

  /** Archives records that reached the delivery limit under a previous leader. */
  archiveOverdue(): void {
    void this.#giveUp(this.#core.archiveOverdue(this.#dependencies.config()))
    this.#requestStore()
  }

  tell(): void {
    for (const watch of this.watches) watch.sharePartitionChanged()
  }

  /** Resolves with an error code, NONE if all changes so far were stored. */
  whenStored(): Promise<number> {
    return this.#whenStored()
  }

  /** Resolves when all pending DLQ writes and state writes have completed. */
  async whenIdle(): Promise<void> {
    await this.#copying
    await this.#whenStored()
  }

  /**
   * Checks that the state is not stale. After a lost connection, this partition can stay loaded while the offsets of
   * the empty group are altered. If no records are delivered, there is no state write that would reveal the change.
   */
  check(): void {
    void this.#check.run(() => this.end(ErrorCode.NOT_LEADER_OR_FOLLOWER))
  }

  /** Fails all waiting requests with the error. */
  end(errorCode: number): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#retry?.cancel()
    this.#expiry.cancel()
    this.#answer(this.#waiting, errorCode)
    this.tell()
  }

  #whenStored(): Promise<number> {
    if (this.#isOver) return Promise.resolve(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    return new Promise((resolve) => {
      this.#waiting.push(resolve)
      this.#requestStore()
    })
  }

  /** Writes once per event-loop tick, to batch acknowledgments. */
  #requestStore(): void {
    if (this.#storeRequested || this.#isWriting || this.#isOver) return
    this.#storeRequested = true
    this.#dependencies.scheduler.soon(() => {
      this.#storeRequested = false
      this.#store()
    })
  }

  #store(): void {
    if (this.#isWriting || this.#isOver) return
    const update = this.#core.takeUpdate()
    const waiting = this.#waiting
    this.#waiting = []
    if (update === null) return this.#answer(waiting, ErrorCode.NONE)
    this.#isWriting = true
    const { leaderEpoch } = this
    void this.#dependencies.store
      .write(this.key, { ...update, leaderEpoch, stateEpoch: this.#stateEpoch })
      .then((errorCode) => {
        this.#isWriting = false
        this.#stored(errorCode)
        this.#answer(waiting, memberErrorOf(errorCode))
      })
  }

  #stored(errorCode: number): void {
    if (this.#isOver) return
    if (isOutOfDate(errorCode)) return this.end(memberErrorOf(errorCode))
    const isNewError = errorCode !== ErrorCode.NONE && errorCode !== this.#lastStoreError
    if (isNewError) this.#dependencies.losses.writeFailed(this.key, errorCode)
    this.#lastStoreError = errorCode
    if (errorCode === ErrorCode.NONE) {
      this.#core.stored()
      return this.#requestStore()
    }
    void this.#giveUp(this.#core.refused(this.#dependencies.config()))
    this.#armExpiry()
    this.tell()
    if (this.#waiting.length > 0) return this.#requestStore()
    this.#retry?.cancel()
    this.#retry = this.#dependencies.scheduler.after(RETRY_MS, () => this.#requestStore())
  }

  #answer(waiting: readonly ((errorCode: number) => void)[], errorCode: number): void {
    if (waiting === this.#waiting) this.#waiting = []
    for (const resolve of waiting) resolve(errorCode)
  }

  /**
   * Archives the records, after a DLQ write if configured. Returns a promise for that write, or null if none is needed.
   */
  #giveUp(ranges: readonly UndeliverableRange[]): Promise<void> | null {
    if (ranges.length === 0) return null
    const { deadLetters } = this.#dependencies
    if (!deadLetters.areWanted(this.key.groupId)) {
      for (const range of ranges) this.#core.archive(range)
      return null
    }
    if (this.#toCopy === null) {
      const toCopy: UndeliverableRange[] = []
      this.#toCopy = toCopy
      this.#copying = this.#copying.then(() => {
        this.#toCopy = null
        return this.#copy(toCopy)
      })
    }
    for (const range of ranges) this.#toCopy.push(range)
    return this.#copying
  }

  /**
   * Persists the delivery counts before the DLQ write. Persisting fails if another broker is the leader. Members of
   * that broker may still accept the records.
   */
  async #copy(ranges: readonly UndeliverableRange[]): Promise<void> {
    while ((await this.#whenStored()) !== ErrorCode.NONE && !this.#isOver)
      await sleep(this.#dependencies.scheduler, RETRY_MS)
    if (this.#isOver) return
    const { deadLetters, scheduler } = this.#dependencies
    // A blocked DLQ write must end when the group is deleted or its offsets are reset.
    const checkLater = (): TimerHandle =>
      scheduler.after(COPY_MS_MAX, () => {
        this.check()
        timer = checkLater()
      })
    let timer = checkLater()
    const mayArchive = await deadLetters.copy(this.key, ranges, () => !this.#isOver)
    timer.cancel()
    if (!mayArchive) this.end(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (this.#isOver) return
    // If the DLQ was removed meanwhile, nothing may have been written, and the limit that came with it is gone.
    const isRetried = isUnlimited(this.#dependencies.config())
    for (const range of ranges)
      this.#core.archive(range, isRetried && range.reason !== 'rejected' ? 'available' : 'archived')
    this.#requestStore()
    this.tell()
  }

  /** Sets a single timer for the earliest deadline. */
  #armExpiry(): void {
    if (!this.#isOver) this.#expiry.set(this.#core.nextExpiryMs())
  }

  #expire(): void {
    void this.#giveUp(this.#core.expire(this.#calendar.monotonicMs(), this.#dependencies.config()))
    this.#requestStore()
    this.#armExpiry()
    this.tell()
  }
}

function resultOf(errorCode: number): AcknowledgeResult {
  return errorCode === ErrorCode.NONE ? STORED : { errorCode, errorMessage: null }
}
