/** D2, D4, D5 and D6: the responses that clients get, compared with the ledger. */
import type { ConsumerRecord } from '@kavka/client'
import type { World } from '../world/world.ts'
import { describeAck, keyOf } from './ledger.ts'
import type { Ack, Batch, Ledger, Lineage } from './ledger.ts'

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
    lineage.acks.push(ack)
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
    if (trim !== undefined && trim.atMs < startedMs && trim.isBinding() && lineage.isExact)
      world.judge('D5 TrimmedStaysGone', offset >= trim.offset || batch.createdMs > trim.atMs, () => ({
        ...details(),
        trim,
      }))
    if (isolation === 'committed' && batch.transaction !== null && this.areOutcomesKept(lineage))
      world.judge('D5 AbortedStaysGone', batch.transaction.state !== 'open', details)
    return index === batch.count - 1 ? keyOf({ batch, base: offset - index }) : null
  }

  /** D6: the group has consumed every record below the offset that its coordinator returns. */
  groupOffset(lineage: Lineage, partition: number, offset: number): void {
    const skipped = lineage.acks.find(
      (ack) =>
        ack.batch.partition === partition &&
        (ack.firstUntrimmed ?? ack.base) < offset &&
        !lineage.consumed.has(keyOf(ack)) &&
        this.isOwed(ack),
    )
    this.#world.judge('D6 GroupSkipsNothing', skipped === undefined, () => ({ offset, skipped: describeAck(skipped!) }))
  }

  /** D6: `found` is the transaction whose offset the coordinator returned as stable, or -1. */
  transactionalOffset(lineage: Lineage, committedBefore: number, found: number): void {
    if (!this.#ledger.areCoordinatorsIntact || !lineage.isExact) return
    const state = this.#ledger.transactions[found]?.state
    this.#world.judge('D6 TransactionalOffsetHolds', found >= committedBefore && state !== 'open', {
      lineage: lineage.number,
      committedBefore,
      found,
      state,
    })
  }

  /** True if a `read_committed` consumer must get the batch. */
  isOwed({ claim, isTrimmed, isMarkerLost, lineage, batch: { transaction } }: Ack): boolean {
    if (claim !== 'served' || isTrimmed || isMarkerLost === true) return false
    return transaction === null || (transaction.state === 'committed' && this.areOutcomesKept(lineage))
  }

  areOutcomesKept({ mayLoseMarkers }: Lineage): boolean {
    return this.#ledger.areCoordinatorsIntact && !mayLoseMarkers
  }
}
