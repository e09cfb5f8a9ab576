/** D2, D4, D5 and D6: the responses that clients get, compared with the ledger. */
import type { ConsumerRecord } from '@kavka/client'
import type { ExemptionName } from '../invariants/exemptions.ts'
import type { World } from '../world/world.ts'
import { describeAck, keyOf } from './ledger.ts'
import type { Ack, Batch, Ledger, Lineage, Transaction, Trim } from './ledger.ts'

export interface Read {
  readonly lineage: Lineage
  readonly partition: number
  readonly startedMs: number
  readonly isolation: 'committed' | 'uncommitted'
}

export class HistoryChecks {
  readonly #world: World
  readonly #ledger: Ledger

  constructor(world: World, ledger: Ledger) {
    this.#world = world
    this.#ledger = ledger
  }

  /** `name` is that of the topic that took the batch. */
  acknowledged(batch: Batch, lineage: Lineage, name: string, base: number): void {
    const world = this.#world
    if (lineage.acks.some((ack) => ack.batch === batch && ack.base === base)) return
    const ack: Ack = { batch, lineage, base, atMs: world.nowMs, claim: 'served', isTrimmed: false }
    world.judge('D2 RecordStaysInItsTopic', name === batch.topic, () => ({ sent: describeAck(ack), storedIn: name }))
    const earlier = lineage.acks.find(
      (other) =>
        other.claim === 'served' &&
        other.batch.partition === batch.partition &&
        other.atMs < batch.createdMs &&
        other.base + other.batch.count > base,
    )
    // The next audit tells what the trash has erased. Until then, the claims of a deleted topic may be out of date.
    world.judge('D4 OffsetIsNotReused', earlier === undefined || lineage.isDeleted, () => ({
      now: describeAck(ack),
      earlier: describeAck(earlier!),
    }))
    lineage.add(ack)
    batch.lastAck = ack
  }

  /** Returns the key of the record's batch if the record is the last one in it, and otherwise null. */
  read({ lineage, partition, startedMs, isolation }: Read, { offset, value }: ConsumerRecord): string | null {
    const world = this.#world
    const origin = this.#ledger.originOf(value)
    const details = (): Record<string, unknown> => ({
      lineage: lineage.number,
      names: [...lineage.names],
      partition,
      offset,
      value: value?.toString(),
      sentTo: origin && `${origin.batch.topic}-${origin.batch.partition}`,
    })
    if (origin === null) {
      world.judge('D2 RecordStaysInItsTopic', false, details)
      return null
    }
    const { batch, index } = origin
    // A batch that was sent again can be stored twice, even in two topics with the same name.
    const only = batch.attempts === 1 ? batch.lastAck : null
    const isOwn = lineage.names.has(batch.topic) && batch.partition === partition
    world.judge('D2 RecordStaysInItsTopic', isOwn && (only === null || only.lineage === lineage), details)
    if (only !== null) world.judge('D2 RecordKeepsItsOffset', only.base + index === offset, details)
    const trim = lineage.trims.get(partition)
    if (trim !== undefined && trim.atMs < startedMs) {
      const holds = offset >= trim.offset || batch.createdMs > trim.atMs
      world.judge('D5 TrimmedStaysGone', holds || world.exempts(trimExemption(lineage, partition, trim)), () => ({
        ...details(),
        trim,
      }))
    }
    if (isolation === 'committed' && batch.transaction !== null) {
      const holds = batch.transaction.state !== 'open'
      world.judge('D5 AbortedStaysGone', holds || world.exempts(this.#outcomeExemption(lineage, batch)), details)
    }
    return index === batch.count - 1 ? keyOf({ batch, base: offset - index }) : null
  }

  /** D6: the group has consumed every record below the offset that its coordinator returns. */
  groupOffset(lineage: Lineage, partition: number, offset: number): void {
    const skipped = lineage.acks.find(
      (ack) =>
        ack.batch.partition === partition &&
        (ack.firstUntrimmed ?? ack.base) < offset &&
        !lineage.consumed.has(keyOf(ack)) &&
        this.isOwed(ack) &&
        !this.#world.exempts(reuseExemption(ack)),
    )
    this.#world.judge('D6 GroupSkipsNothing', skipped === undefined, () => ({ offset, skipped: describeAck(skipped!) }))
  }

  /** D6: `found` is the transaction whose offset the coordinator returned as stable, or -1. */
  transactionalOffset(lineage: Lineage, committedBefore: number, found: number): void {
    const state = this.#ledger.transactions[found]?.state
    const holds = found >= committedBefore && state !== 'open'
    const affected = this.#ledger.transactions[Math.max(found, committedBefore)]
    const exemption = affected === undefined ? null : this.#offsetExemption(lineage, affected)
    this.#world.judge('D6 TransactionalOffsetHolds', holds || this.#world.exempts(exemption), {
      lineage: lineage.number,
      committedBefore,
      found,
      state,
    })
  }

  /** True if a `read_committed` consumer must get the batch. */
  isOwed(ack: Ack): boolean {
    return isConsumable(ack) && this.#exemption(ack) === null
  }

  /** Counts the exemption, if any, that excuses the absence of the batch from the final read. */
  notServed(ack: Ack): void {
    if (isConsumable(ack)) this.#world.exempts(this.#exemption(ack))
  }

  /** A transaction that has lost its marker or its coordinator holds the last stable offset back. */
  mayHang(lineage: Lineage, partition: number): boolean {
    return this.#ledger.coordinatorLostMs >= 0 || lineage.tailLostMs.has(partition)
  }

  #exemption({ claim, isMarkerLost, lineage, batch }: Ack): ExemptionName | null {
    if (claim !== 'served') return 'replica given up'
    if (isMarkerLost === true) return 'transaction marker lost'
    return batch.transaction === null ? null : this.#outcomeExemption(lineage, batch)
  }

  #outcomeExemption(lineage: Lineage, { partition, createdMs, transaction }: Batch): ExemptionName | null {
    if (lineage.isTailLostSince(partition, createdMs)) return 'transaction marker lost'
    return transaction?.isOutcomeLost === true ? 'coordinator state lost' : null
  }

  /** Transactions commit offsets only for partition 0. */
  #offsetExemption(lineage: Lineage, { startedMs }: Transaction): ExemptionName | null {
    if (startedMs <= this.#ledger.coordinatorLostMs) return 'coordinator state lost'
    return lineage.hasLostSince(0, startedMs) ? 'offset of lost records' : null
  }
}

function isConsumable({ isTrimmed, batch: { transaction } }: Ack): boolean {
  return !isTrimmed && (transaction === null || transaction.state === 'committed')
}

function trimExemption(lineage: Lineage, partition: number, trim: Trim): ExemptionName | null {
  const isLost = lineage.isTailLostSince(partition, trim.atMs) || trim.atMs <= (lineage.lossyRestoreMs ?? -1)
  return isLost ? 'trim lost with its replicas' : trim.exemption()
}

function reuseExemption({ lineage, batch: { partition }, base, atMs }: Ack): ExemptionName | null {
  const wasCut = lineage.tailLostMs.has(partition) || lineage.shortenedMs.has(partition)
  const wasPassed = lineage.positions.some(
    (one) => one.partition === partition && one.offset > base && one.startedMs < atMs,
  )
  return wasCut && wasPassed ? 'offset reused' : null
}
