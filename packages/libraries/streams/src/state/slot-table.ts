/**
 * The cells in memory, by store and key. A `Map` would enter each key in V8's table of all strings first, which costs
 * more than the lookup itself.
 */
import { randomInt } from 'node:crypto'

import type { Header } from '../types/record.ts'

/** A page of a `SortedMap`. It stays decoded in memory, and is never changed in place. */
export type Page = readonly string[]

/** The value of one key on disk. Null stands for a key that is deleted or known to be absent. */
export type Cell = string | Page | null

/** A changelog record that a later write of its key can still replace. */
export interface LoggedWrite {
  readonly key: string
  value: string | null
  timestamp: number
  headers: readonly Header[]
}

/** Producers choose the keys, so they must not be able to predict collisions. It affects no result and no order. */
const SEED = randomInt(2 ** 32) | 0
const BUCKETS_MIN = 64

export function hashOf(store: number, key: string): number {
  let hash = SEED ^ Math.imul(store, 0x9e_37_79_b1)
  for (let index = 0; index < key.length; index++) {
    hash = Math.imul(hash + key.charCodeAt(index), 0x5b_d1_e9_95)
    hash ^= hash >>> 15
  }
  return hash
}

/** The versions of one key that are in memory. */
export class Slot {
  readonly store: number
  readonly key: string
  readonly hash: number
  /** The next slot of the bucket. */
  next: Slot | undefined
  /** Written since the changelog was last taken. */
  open: Cell | undefined = undefined
  /** The changelog record of `open`, if the cell has one of its own. */
  logged: LoggedWrite | undefined = undefined
  /** In a transaction that has not committed yet. */
  staged: Cell | undefined = undefined
  /** If undefined, the disk has the committed cell. */
  committed: Cell | undefined = undefined
  /** The size of `committed`, or 0. */
  bytes = 0
  /** Whether the disk lacks `committed`, which must then stay in memory. */
  isUnwritten = false
  isQueued = false
  /** Whether it was read since the cache last tried to evict it. */
  wasRead = false

  constructor(store: number, key: string, hash: number, next: Slot | undefined) {
    this.store = store
    this.key = key
    this.hash = hash
    this.next = next
  }
}

/** Invariant: it has exactly the slots that have a version. */
export class SlotTable {
  #buckets = bucketsOf(BUCKETS_MIN)
  #size = 0

  find(store: number, key: string, hash: number): Slot | undefined {
    let slot = this.#buckets[hash & (this.#buckets.length - 1)]
    while (slot !== undefined && (slot.hash !== hash || slot.store !== store || slot.key !== key)) slot = slot.next
    return slot
  }

  /** The key must be absent, and the caller gives the slot a version. */
  add(store: number, key: string, hash: number): Slot {
    if (2 * ++this.#size > this.#buckets.length) this.#grow()
    const index = hash & (this.#buckets.length - 1)
    return (this.#buckets[index] = new Slot(store, key, hash, this.#buckets[index]))
  }

  removeIfEmpty(slot: Slot): void {
    if (slot.open !== undefined || slot.staged !== undefined || slot.committed !== undefined) return
    const index = slot.hash & (this.#buckets.length - 1)
    let before = this.#buckets[index]!
    if (before === slot) this.#buckets[index] = slot.next
    else {
      while (before.next !== slot) before = before.next!
      before.next = slot.next
    }
    this.#size--
  }

  all(): Slot[] {
    const slots: Slot[] = []
    for (const first of this.#buckets) for (let slot = first; slot !== undefined; slot = slot.next) slots.push(slot)
    return slots
  }

  #grow(): void {
    const slots = this.all()
    const buckets = bucketsOf(2 * this.#buckets.length)
    for (const slot of slots) {
      const index = slot.hash & (buckets.length - 1)
      slot.next = buckets[index]
      buckets[index] = slot
    }
    this.#buckets = buckets
  }
}

function bucketsOf(length: number): (Slot | undefined)[] {
  return Array.from({ length }, () => undefined)
}
