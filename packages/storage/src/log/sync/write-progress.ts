import { assert } from '@kavka/kernel'

/**
 * How far a log's bytes have come on their way to the disk. All fields are end offsets, and keep this order:
 *
 *     synced <= durable <= written          unjournaled, journaled, paced <= written
 *
 * For example, a log is synced up to 10. It writes 10..14 past the journal, and then 15..19 through the journal. When
 * the journal has synced, `unjournaled` is 15 and `journaled` is 20, but `durable` stays at 10, because a power failure
 * could still lose 10..14. It becomes 20 when `synced` reaches 15.
 *
 * Only a truncation lowers a field.
 */
export class WriteProgress {
  /** In the page cache. */
  #written: number
  /** Synced in the log's own files, including the indexes and snapshots of all earlier segments. */
  #synced: number
  /** The end of the last write that the journal has not taken. Only a sync of the log makes that write durable. */
  #unjournaled: number
  /** The end of the last write that is synced in the journal, or 0. It counts once `synced >= unjournaled`. */
  #journaled = 0
  /** Survives a power failure. It cannot be derived, because a later write can raise `unjournaled` again. */
  #durable: number
  /** The written end at the last time when the disk kept up. See `pace`. */
  #paced: number
  /** Counts truncations. A sync that began in an earlier generation does not cover what was written since. */
  #generation = 0

  constructor(writtenEndOffset: number, syncedEndOffset: number) {
    this.#written = this.#unjournaled = this.#paced = writtenEndOffset
    this.#synced = this.#durable = syncedEndOffset
    this.#assertOrder()
  }

  get writtenEndOffset(): number {
    return this.#written
  }

  get syncedEndOffset(): number {
    return this.#synced
  }

  get unjournaledEndOffset(): number {
    return this.#unjournaled
  }

  get durableEndOffset(): number {
    return this.#durable
  }

  get pacedEndOffset(): number {
    return Math.max(this.#paced, this.#durable)
  }

  get generation(): number {
    return this.#generation
  }

  wrote(endOffset: number, isJournaled: boolean): void {
    assert(endOffset > this.#written, 'a write advances the written end offset')
    this.#written = endOffset
    if (!isJournaled) this.#unjournaled = endOffset
  }

  /** A sync of the log's own files has completed. It began in `generation`, when `endOffset` was written. */
  synced(endOffset: number, generation: number): void {
    if (generation !== this.#generation) return
    this.#synced = Math.max(this.#synced, endOffset)
    this.#advanceDurable()
  }

  /** A sync of the journal has completed. It covers the write that ended at `endOffset` in `generation`. */
  journaled(endOffset: number, generation: number): void {
    if (generation !== this.#generation) return
    this.#journaled = Math.max(this.#journaled, endOffset)
    this.#advanceDurable()
  }

  /**
   * The paced end follows the written end, but waits while `unsyncedMax` records are unsynced. Producers then cannot
   * outrun the disk, which would make the kernel block the writes of the event loop.
   */
  pace(unsyncedMax: number): void {
    if (this.#written - this.#synced < unsyncedMax) this.#paced = this.#written
  }

  /** `endOffset` is beyond the old end if the log has been restarted there. */
  truncated(endOffset: number): void {
    this.#generation++
    this.#written = this.#unjournaled = this.#paced = endOffset
    this.#journaled = 0
    this.#synced = Math.min(this.#synced, endOffset)
    this.#durable = Math.min(this.#durable, endOffset)
    this.#assertOrder()
  }

  #advanceDurable(): void {
    const journaled = this.#synced >= this.#unjournaled ? this.#journaled : 0
    this.#durable = Math.max(this.#durable, this.#synced, journaled)
    this.#assertOrder()
  }

  #assertOrder(): void {
    const written = this.#written
    assert(this.#synced <= this.#durable, 'synced records are durable')
    assert(this.#durable <= written, 'only written records are durable')
    assert(Math.max(this.#unjournaled, this.#journaled, this.#paced) <= written, 'no end offset passes the written end')
  }
}
