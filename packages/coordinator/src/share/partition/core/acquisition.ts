/** Acquires records for a member within the limits: released records first, then new ones. */
import { DELAYED_RECORDS_MAX } from './delays.ts'
import type { Delays } from './delays.ts'
import { DeliveryState, lengthOf } from './delivery-runs.ts'
import type { Delivery, DeliveryRun, DeliveryRuns, RecordLock } from './delivery-runs.ts'
import type { LogRange } from './log-ranges.ts'
import { nextDeliveryCount, roomForNew } from './redelivery.ts'
import type { ShareSettings } from './share-settings.ts'

export interface AcquireRequest {
  readonly memberId: string
  /**
   * The offset at which the read started. If `read` skips an offset at or after this one, that offset has been removed
   * from the log.
   */
  readonly fromOffset: number
  readonly read: readonly LogRange[]
  readonly recordsMax: number
  /** The approximate number of records per acquired range in the response. Clients acknowledge by range. */
  readonly rangeRecords: number
  /**
   * See KIP-1206. With `batches`, whole batches are acquired, even beyond the limit. With `records`, the limit is never
   * exceeded.
   */
  readonly unit: 'batches' | 'records'
}

export interface AcquiredRange {
  firstOffset: number
  lastOffset: number
  readonly deliveryCount: number
}

/** Without a delivery limit, a poison record is isolated as if the limit had its default value. */
const ISOLATION_LIMIT = 5

export class Acquisition {
  readonly ranges: AcquiredRange[] = []
  #taken = 0
  #isOver = false
  /** Whether to start a new range, because the current one is large enough and has reached a batch boundary. */
  #isCut = false
  readonly #runs: DeliveryRuns
  readonly #request: AcquireRequest
  readonly #settings: ShareSettings
  readonly #lock: RecordLock
  readonly #delays: Delays

  constructor(runs: DeliveryRuns, request: AcquireRequest, settings: ShareSettings, lock: RecordLock, delays: Delays) {
    this.#runs = runs
    this.#request = request
    this.#settings = settings
    this.#lock = lock
    this.#delays = delays
  }

  run(): readonly AcquiredRange[] {
    const { read, fromOffset, recordsMax } = this.#request
    let next = Math.max(fromOffset, this.#runs.startOffset)
    for (const range of read) {
      if (this.#isOver || this.#taken >= recordsMax) break
      if (range.lastOffset < next) continue
      if (range.firstOffset > next) this.#settle(next, range.firstOffset - 1)
      next = this.#takeBatch(Math.max(next, range.firstOffset), range)
    }
    return this.ranges
  }

  #takeBatch(firstOffset: number, batch: LogRange): number {
    const { lastOffset, delivery, dueMs } = batch
    if (delivery === 'never') this.#settle(firstOffset, lastOffset)
    else if (delivery === 'later') this.#delay(firstOffset, lastOffset, dueMs!)
    else {
      const known = Math.min(lastOffset, this.#runs.endOffset - 1)
      if (known >= firstOffset) this.#takeAgain(firstOffset, known, lengthOf(batch))
      if (!this.#isOver && lastOffset > known) this.#takeNew(lastOffset)
      this.#isCut =
        (this.ranges.length > 0 && lengthOf(this.ranges.at(-1)!) >= this.#request.rangeRecords) || this.#isCut
    }
    return lastOffset + 1
  }

  /** Archives offsets that can never be delivered. */
  #settle(firstOffset: number, lastOffset: number): void {
    this.#putAside(firstOffset, lastOffset, { state: DeliveryState.archived, deliveryCount: 0, lock: null })
  }

  /** Marks records as delayed. Later records are still delivered, until the limit on delayed records is reached. */
  #delay(firstOffset: number, lastOffset: number, dueMs: number): void {
    // Offsets that are already tracked add no state. If they stayed available, they would hide the released records
    // that follow them.
    const last = this.#runs.delayed < DELAYED_RECORDS_MAX ? lastOffset : Math.min(lastOffset, this.#runs.endOffset - 1)
    if (last < lastOffset) this.#isOver = true
    if (last < firstOffset) return
    this.#putAside(firstOffset, last, {
      state: DeliveryState.delayed,
      deliveryCount: 0,
      lock: this.#delays.lockUntil(dueMs),
    })
  }

  #putAside(firstOffset: number, lastOffset: number, aside: Delivery): void {
    const known = Math.min(lastOffset, this.#runs.endOffset - 1)
    if (known >= firstOffset) {
      for (const run of [...this.#runs.within(firstOffset, known)]) {
        if (run.state === DeliveryState.available)
          this.#runs.set(run.firstOffset, run.lastOffset, { ...aside, deliveryCount: run.deliveryCount })
      }
    }
    if (lastOffset > known) this.#runs.append(lastOffset, aside)
  }

  #takeNew(lastOffset: number): void {
    const room = roomForNew(this.#runs, this.#settings)
    if (room <= 0) {
      this.#isOver = true
      return
    }
    const firstOffset = this.#runs.endOffset
    const most = Math.min(room, this.#request.recordsMax - this.#taken)
    const last = this.#request.unit === 'batches' ? lastOffset : Math.min(lastOffset, firstOffset + most - 1)
    if (last < lastOffset) this.#isOver = true
    if (last < firstOffset) return
    this.#runs.append(last, { state: DeliveryState.acquired, deliveryCount: 1, lock: this.#lock })
    this.#note(firstOffset, last, 1)
  }

  #takeAgain(firstOffset: number, lastOffset: number, batchLength: number): void {
    for (const run of [...this.#runs.within(firstOffset, lastOffset)]) {
      if (run.state !== DeliveryState.available) continue
      const left = this.#request.unit === 'batches' ? Infinity : this.#request.recordsMax - this.#taken
      if (left <= 0) return
      const suspicious = suspects(run, batchLength, this.#settings.deliveryCountMax)
      // Deliver suspected poison records separately, so that they do not make other records fail.
      if (suspicious < Infinity && this.#taken > 0) {
        this.#isOver = true
        return
      }
      const last = Math.min(run.lastOffset, run.firstOffset + Math.min(left, suspicious) - 1)
      const deliveryCount = nextDeliveryCount(run.deliveryCount)
      this.#runs.set(run.firstOffset, last, { state: DeliveryState.acquired, deliveryCount, lock: this.#lock })
      this.#note(run.firstOffset, last, deliveryCount)
      if (suspicious === Infinity) continue
      this.#isOver = true
      return
    }
  }

  #note(firstOffset: number, lastOffset: number, deliveryCount: number): void {
    const count = lastOffset - firstOffset + 1
    this.#taken += count
    this.#lock.held += count
    const last = this.ranges.at(-1)
    const joins =
      last !== undefined && !this.#isCut && last.lastOffset === firstOffset - 1 && last.deliveryCount === deliveryCount
    if (joins) last.lastOffset = lastOffset
    else this.ranges.push({ firstOffset, lastOffset, deliveryCount })
    this.#isCut = false
  }
}

/**
 * Returns how many records of a run may be delivered together. After half of the allowed deliveries, this number is
 * halved on each attempt to isolate a poison record. The last attempt delivers one record at a time.
 */
function suspects(run: DeliveryRun, batchLength: number, limit: number): number {
  const deliveryCountMax = limit === Infinity ? ISOLATION_LIMIT : limit
  const suspiciousFrom = Math.max(2, Math.ceil(deliveryCountMax / 2))
  if (run.deliveryCount < suspiciousFrom) return Infinity
  if (run.deliveryCount >= deliveryCountMax - 1) return 1
  return Math.max(1, batchLength >>> (run.deliveryCount - suspiciousFrom + 1))
}
