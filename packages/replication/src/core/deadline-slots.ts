import { assert, BinaryHeap } from '@kavka/kernel'

/** An item with a deadline. It stores its slot so that removal needs no search. */
export interface Deadlined {
  deadlineSlot: number | null
}

/** Deadlines are rounded up to a multiple of this, so many items share a slot and one timer serves all slots. */
const DEADLINE_SLOT_MS = 5
/**
 * Above this limit, all empty slots are dropped. Otherwise empty slots with distant deadlines might never reach the top
 * of the heap.
 */
const EMPTY_SLOTS_MAX = 1_024

/**
 * Tracks deadlines in 5 ms slots. Adding to or removing from an existing slot is O(1); only a new slot needs a heap
 * operation. An item that completes in time leaves at most an empty slot behind.
 */
export class DeadlineSlots<T extends Deadlined> {
  readonly #slots = new Map<number, Set<T>>()
  /** Slot numbers, each once. */
  readonly #order = new BinaryHeap<number>((one, other) => one < other)
  #size = 0

  get size(): number {
    return this.#size
  }

  /** The number of slots, including empty ones. */
  get slotCount(): number {
    return this.#slots.size
  }

  add(item: T, deadlineMs: number): void {
    assert(item.deadlineSlot === null, 'already waiting')
    const slot = Math.ceil(deadlineMs / DEADLINE_SLOT_MS)
    let items = this.#slots.get(slot)
    if (items === undefined) {
      if (this.#slots.size > EMPTY_SLOTS_MAX + this.#size) this.#dropAllEmptySlots()
      this.#slots.set(slot, (items = new Set()))
      this.#order.push(slot)
    }
    items.add(item)
    item.deadlineSlot = slot
    this.#size++
  }

  /** Does nothing if the item is not waiting. */
  remove(item: T): void {
    if (item.deadlineSlot === null) return
    if (this.#slots.get(item.deadlineSlot)?.delete(item) === true) this.#size--
    item.deadlineSlot = null
  }

  /** Returns the deadline of the earliest slot, or null if nothing is waiting. */
  nextDeadlineMs(): number | null {
    this.#dropEmptySlots()
    const slot = this.#order.peek()
    return slot === undefined ? null : slot * DEADLINE_SLOT_MS
  }

  /** Removes and returns all items that are due at `nowMs`, earliest first. */
  expire(nowMs: number): T[] {
    const due: T[] = []
    for (
      let slot = this.#order.peek();
      slot !== undefined && slot * DEADLINE_SLOT_MS <= nowMs;
      slot = this.#order.peek()
    ) {
      for (const item of this.#slots.get(slot) ?? []) {
        item.deadlineSlot = null
        due.push(item)
      }
      this.#dropSlot(slot)
    }
    this.#size -= due.length
    return due
  }

  #dropEmptySlots(): void {
    for (
      let slot = this.#order.peek();
      slot !== undefined && this.#slots.get(slot)?.size === 0;
      slot = this.#order.peek()
    ) {
      this.#dropSlot(slot)
    }
  }

  #dropAllEmptySlots(): void {
    for (const [slot, items] of this.#slots) if (items.size === 0) this.#slots.delete(slot)
    this.#order.clear()
    for (const slot of this.#slots.keys()) this.#order.push(slot)
  }

  #dropSlot(slot: number): void {
    this.#slots.delete(slot)
    this.#order.pop()
  }
}
