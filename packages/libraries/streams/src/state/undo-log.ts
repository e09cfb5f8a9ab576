/** An object whose changes an `UndoLog` can revert. */
export interface Revertible<Key, Value> {
  /** `previous` is undefined if the key was absent. */
  revert(key: Key, previous: Value | undefined): void
}

const SLOTS_PER_CHANGE = 3

/** The changes that a task must revert if a record fails. */
export class UndoLog {
  /** False outside the processing of a record, for example during a restoration. */
  isRecording = false
  /** Identifies the current state for `rollBackTo`. */
  position = 0
  /** The target, key and previous value of each change. The array is reused, so a write allocates nothing. */
  readonly #slots: unknown[] = []

  add<Key, Value>(target: Revertible<Key, Value>, key: Key, previous: Value | undefined): void {
    if (!this.isRecording) return
    this.#slots[this.position++] = target
    this.#slots[this.position++] = key
    this.#slots[this.position++] = previous
  }

  onRollback(revert: () => void): void {
    this.add({ revert }, null, null)
  }

  rollBackTo(position: number): void {
    while (this.position > position) {
      this.position -= SLOTS_PER_CHANGE
      const [target, key, previous] = this.#slots.splice(this.position)
      ;(target as Revertible<unknown, unknown>).revert(key, previous)
    }
  }

  /** Makes the changes final, and stops recording. */
  clear(): void {
    while (this.position > 0) this.#slots[--this.position] = undefined
    this.isRecording = false
  }
}

export class RevertibleMap<Key, Value> extends Map<Key, Value> implements Revertible<Key, Value> {
  readonly #undo: UndoLog

  constructor(undo: UndoLog) {
    super()
    this.#undo = undo
  }

  override set(key: Key, value: Value): this {
    this.#undo.add(this, key, this.get(key))
    return super.set(key, value)
  }

  override delete(key: Key): boolean {
    this.#undo.add(this, key, this.get(key))
    return super.delete(key)
  }

  revert(key: Key, previous: Value | undefined): void {
    if (previous === undefined) super.delete(key)
    else super.set(key, previous)
  }
}
