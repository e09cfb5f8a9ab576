/**
 * Simulates one share partition. Members acknowledge, renew, stall or die. Leaders change at any step. Writes fail or
 * lose their response. Throws if an invariant is violated.
 */
import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { AcknowledgeType } from '../core/acknowledge-type.ts'
import type { LogRange } from '../core/log-ranges.ts'
import { SharePartitionCore } from '../core/share-partition-core.ts'
import type { StateUpdate } from '../core/unstored-changes.ts'
import { MemoryStateStore } from './memory-state-store.ts'

const SETTINGS = { deliveryCountMax: 5, recordLocksMax: 40, lockDurationMs: 50 }
const RECORDS = 300
const STEPS_MAX = 10_000
const MEMBERS = ['a', 'b', 'c']
const { accept, release, reject, renew } = AcknowledgeType
const MEANT = [accept, accept, accept, accept, release, reject, renew]
const KEY = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 } as const

interface Held {
  readonly memberId: string
  readonly untilMs: number
}

interface Acknowledged {
  readonly offsets: readonly number[]
  readonly type: number
  /** The delivery count of each record at that time. */
  readonly counts: readonly number[]
}

export async function playSharePartition(seed: number): Promise<void> {
  const story = new SharePartitionStory(seed)
  await story.becomeLeader()
  for (let step = 0; step < STEPS_MAX && !story.isOver; step++) await story.step()
  story.judgeEnd()
}

class SharePartitionStory {
  readonly #random: Random
  readonly #store = new MemoryStateStore()
  readonly #accepted = new Set<number>()
  readonly #rejected = new Set<number>()
  /** Records whose acknowledgment has an unknown outcome, after a leader change or a failed write. */
  readonly #unknown = new Set<number>()
  /** The delivery count last reported for each record, as far as the current leader can know it. */
  readonly #counts = new Map<number, number>()
  readonly #reachedDeliveryLimit = new Set<number>()
  /** The delivery counts of confirmed releases, which every later leader must know. */
  readonly #storedCounts = new Map<number, number>()
  readonly #held = new Map<number, Held>()
  #core!: SharePartitionCore
  #leaderEpoch = 0
  #nowMs = 0
  #unanswered: Acknowledged[] = []
  /** The original request of a retried update. It is delayed and arrives later. */
  #heldUp: StateUpdate | null = null
  #inFlight: { readonly update: StateUpdate; readonly answered: readonly Acknowledged[] } | null = null

  constructor(seed: number) {
    this.#random = seededRandom(seed)
  }

  get isOver(): boolean {
    return this.#core.startOffset >= RECORDS
  }

  async becomeLeader(): Promise<void> {
    if (this.#inFlight !== null && this.#random.below(2) === 0) await this.#write(this.#inFlight.update)
    this.#forget([...this.#unanswered, ...(this.#inFlight?.answered ?? [])])
    this.#inFlight = null
    this.#heldUp = null
    this.#unanswered = []
    const stored = await this.#store.read(KEY as never, ++this.#leaderEpoch)
    if ('errorCode' in stored) throw new Error('fenced')
    this.#core = new SharePartitionCore({
      storedStart: stored.startOffset,
      startOffset: Math.max(0, stored.startOffset),
      batches: stored.batches,
    })
    this.#core.archiveOverdue(SETTINGS).forEach((range) => this.#core.archive(range))
    this.#held.clear()
    this.#counts.forEach((_count, offset) => this.#counts.set(offset, this.#storedCounts.get(offset) ?? 0))
  }

  async step(): Promise<void> {
    const memberId = MEMBERS[this.#random.below(MEMBERS.length)]!
    const dice = this.#random.below(40)
    if (dice === 0) await this.becomeLeader()
    else if (dice === 1) this.#leave(memberId)
    else if (dice === 2) this.#acknowledgeOthers(memberId)
    else if (dice < 14) this.#fetch(memberId)
    else if (dice < 27) this.#acknowledge(memberId)
    else if (this.#inFlight === null) this.#beginWrite()
    else await this.#endWrite()
    this.#nowMs += this.#random.below(4)
    this.#core.expire(this.#nowMs, SETTINGS).forEach((range) => this.#core.archive(range))
    const overdue = this.#core.runs.find(({ lock }) => lock !== null && lock.deadlineMs <= this.#nowMs)
    if (overdue !== undefined)
      throw new Error(`${overdue.firstOffset} stays with ${overdue.lock!.memberId} after its time`)
  }

  /** Checks that every record was settled, and for a valid reason. */
  judgeEnd(): void {
    if (!this.isOver) throw new Error(`${this.#core.startOffset} is never settled`)
    for (let offset = 0; offset < RECORDS; offset++) {
      const isMarker = offset % 15 >= 12
      if (isMarker && this.#counts.has(offset)) throw new Error(`${offset} is a marker and was delivered`)
      const isKnown = [this.#accepted, this.#rejected, this.#unknown, this.#reachedDeliveryLimit].some((settled) =>
        settled.has(offset),
      )
      if (!isMarker && !isKnown) throw new Error(`${offset} was skipped`)
    }
  }

  #fetch(memberId: string): void {
    const fromOffset = this.#core.nextOffset(SETTINGS)
    if (fromOffset === null || fromOffset >= RECORDS) return
    const unit = this.#random.below(2) === 0 ? 'records' : 'batches'
    const request = {
      memberId,
      fromOffset,
      read: logFrom(fromOffset),
      recordsMax: 1 + this.#random.below(12),
      rangeRecords: 4,
      unit,
    } as const
    for (const { firstOffset, lastOffset, deliveryCount } of this.#core.acquire(request, SETTINGS, this.#nowMs)) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) this.#delivered(memberId, offset, deliveryCount)
    }
  }

  #delivered(memberId: string, offset: number, deliveryCount: number): void {
    if (this.#accepted.has(offset)) throw new Error(`${offset} was accepted and is delivered again`)
    if (this.#rejected.has(offset)) throw new Error(`${offset} was rejected and is delivered again`)
    const holder = this.#held.get(offset)
    if (holder !== undefined && holder.untilMs > this.#nowMs)
      throw new Error(`${offset} belongs to ${holder.memberId} and goes to ${memberId}`)
    const before = this.#counts.get(offset) ?? 0
    if (deliveryCount <= before) throw new Error(`${offset} was delivered ${before} times, and now ${deliveryCount}`)
    if (deliveryCount > SETTINGS.deliveryCountMax) throw new Error(`${offset} is delivered ${deliveryCount} times`)
    this.#counts.set(offset, deliveryCount)
    if (deliveryCount === SETTINGS.deliveryCountMax) this.#reachedDeliveryLimit.add(offset)
    this.#hold(memberId, offset)
  }

  #hold(memberId: string, offset: number): void {
    this.#held.set(offset, { memberId, untilMs: this.#nowMs + SETTINGS.lockDurationMs })
  }

  #leave(memberId: string): void {
    this.#core.release(memberId, SETTINGS, this.#nowMs).forEach((range) => this.#core.archive(range))
    for (const [offset, held] of this.#held) if (held.memberId === memberId) this.#held.delete(offset)
  }

  #acknowledge(memberId: string): void {
    const offsets = this.#heldBy((holder) => holder === memberId).filter(() => this.#random.below(3) === 0)
    const type = MEANT[this.#random.below(MEANT.length)]!
    const errorCode = this.#say(memberId, offsets, type)
    if (errorCode !== ErrorCode.NONE) throw new Error(`${memberId} may not acknowledge ${offsets.join()}: ${errorCode}`)
    for (const offset of offsets) {
      if (type === renew) this.#hold(memberId, offset)
      else this.#held.delete(offset)
    }
    if (offsets.length > 0)
      this.#unanswered.push({ offsets, type, counts: offsets.map((offset) => this.#counts.get(offset)!) })
  }

  /** A late member tries to acknowledge records that another member holds. */
  #acknowledgeOthers(memberId: string): void {
    const [offset] = this.#heldBy((holder) => holder !== memberId)
    if (offset === undefined) return
    if (this.#say(memberId, [offset], accept) === ErrorCode.NONE)
      throw new Error(`${memberId} accepts ${offset}, which it does not have`)
  }

  #heldBy(isMeant: (memberId: string) => boolean): number[] {
    const held = [...this.#held].filter(([, { memberId, untilMs }]) => isMeant(memberId) && untilMs > this.#nowMs)
    return held.map(([offset]) => offset).sort((one, other) => one - other)
  }

  #say(memberId: string, offsets: readonly number[], type: number): number {
    const ranges = offsets.map((offset) => ({ firstOffset: offset, lastOffset: offset, types: [type] }))
    const { errorCode, undeliverable } = this.#core.acknowledge(memberId, ranges, SETTINGS, this.#nowMs, false)
    undeliverable.forEach((range) => this.#core.archive(range))
    return errorCode
  }

  #beginWrite(): void {
    const update = this.#core.takeUpdate()
    if (update === null) return
    this.#inFlight = { update, answered: this.#unanswered }
    this.#unanswered = []
  }

  async #endWrite(): Promise<void> {
    const { update, answered } = this.#inFlight!
    if (this.#heldUp !== null && this.#random.below(3) === 0) {
      await this.#write(this.#heldUp)
      this.#heldUp = null
    }
    this.#inFlight = null
    const outcome = this.#random.below(12)
    // The write fails, or succeeds after a timeout.
    if (outcome > 0) await this.#write(update)
    if (outcome === 11) this.#heldUp = update
    if (outcome < 2) {
      this.#forget(answered)
      return this.#core.refused(SETTINGS).forEach((range) => this.#core.archive(range))
    }
    this.#core.stored()
    for (const { offsets, type, counts } of answered) {
      if (type === accept) offsets.forEach((offset) => this.#accepted.add(offset))
      if (type === reject) offsets.forEach((offset) => this.#rejected.add(offset))
      if (type === release) offsets.forEach((offset, index) => this.#storedCounts.set(offset, counts[index]!))
    }
  }

  /** Marks the outcome of these acknowledgments as unknown. */
  #forget(acknowledged: readonly Acknowledged[]): void {
    for (const { offsets, type } of acknowledged) {
      if (type === accept || type === reject) offsets.forEach((offset) => this.#unknown.add(offset))
    }
  }

  async #write(update: StateUpdate): Promise<void> {
    await this.#store.write(KEY as never, { ...update, stateEpoch: 0, leaderEpoch: this.#leaderEpoch })
  }
}

/** Builds batches of three records, with a marker after every fifth batch. */
function logFrom(fromOffset: number): LogRange[] {
  const ranges: LogRange[] = []
  for (
    let firstOffset = fromOffset - (fromOffset % 3);
    firstOffset < Math.min(RECORDS, fromOffset + 30);
    firstOffset += 3
  ) {
    ranges.push({ firstOffset, lastOffset: firstOffset + 2, delivery: firstOffset % 15 === 12 ? 'never' : 'now' })
  }
  return ranges
}
