/**
 * Compares the committed records of two logs. Batches with equal checksums are not decoded. Each side compacts on its
 * own, so in a compacted topic a record may be on one side only, if a later record or tombstone has its key.
 */
import { ClientError } from '@kavka/client'
import type { FetchedBatch } from '@kavka/client'
import { batchBaseOffset, batchCrc, batchMagic, batchRecordCount } from '@kavka/protocol'
import type { LogRecord } from '@kavka/protocol'
import { isSameRecord } from '../same-record.ts'
import { hasCommittedRecords, LogCursor } from './log-cursor.ts'
import type { BatchReader } from './log-cursor.ts'
import { ENTRY_BYTES, UnmatchedTombstones } from './unmatched-tombstones.ts'

export interface ComparedLog {
  readonly name: string
  readonly read: BatchReader
  /** At the start of the comparison. */
  readonly endOffset: number
  readonly readEndOffset: () => Promise<number>
}

export interface ComparedRange {
  readonly startOffset: number
  readonly endOffset: number
  readonly isCompacted: boolean
  /** Says why the second log must have a record with this timestamp, or null if it may have compacted it. */
  readonly protectionOf?: (timestampMs: number) => string | null
}

type Side = 0 | 1

const KEY_BYTES_MAX = 64 << 20

export class LogComparison {
  records = 0
  readonly #logs: readonly [ComparedLog, ComparedLog]
  readonly #range: ComparedRange
  readonly #cursors: readonly [LogCursor, LogCursor]
  /** By key: the latest record, if only one side has it. */
  readonly #unmatched = new Map<string, { readonly side: Side; readonly offset: number }>()
  /** By the side that has them. */
  readonly #tombstones: readonly UnmatchedTombstones[]
  #keyBytes = 0

  constructor(source: ComparedLog, local: ComparedLog, range: ComparedRange) {
    const { startOffset, endOffset } = range
    this.#logs = [source, local]
    this.#range = range
    this.#tombstones = [local, source].map(
      (other) => new UnmatchedTombstones(() => new LogCursor(other.read, startOffset, other.endOffset)),
    )
    this.#cursors = [
      new LogCursor(source.read, startOffset, endOffset),
      new LogCursor(local.read, startOffset, endOffset),
    ]
  }

  /** Returns the first difference, or null. */
  async run(): Promise<string | null> {
    const [source, local] = this.#cursors
    for (;;) {
      const [theirs, ours] = await Promise.all([source.peek(), local.peek()])
      if (theirs !== null && ours !== null && this.#isSameBatch(theirs, ours)) {
        if (hasCommittedRecords(ours)) this.records += batchRecordCount(ours.bytes, 0)
        source.skip()
        local.skip()
      } else if (theirs !== null || ours !== null) {
        if (theirs !== null) source.open()
        if (ours !== null) local.open()
      } else {
        if (this.#nextOffset >= this.#range.endOffset)
          return (await this.#firstUnexplained()) ?? this.#missedTombstone()
        const isFull = this.#tombstones.some((one) => one.isFull)
        const difference = isFull ? await this.#missedTombstone() : this.#compareOpenRecords()
        if (difference !== null) return difference
      }
    }
  }

  get #nextOffset(): number {
    return Math.min(...this.#cursors.map(({ records }) => records.at(-1)?.offset ?? Infinity))
  }

  #isSameBatch(theirs: FetchedBatch, ours: FetchedBatch): boolean {
    const { startOffset, endOffset } = this.#range
    return (
      this.#unmatched.size === 0 &&
      batchBaseOffset(ours.bytes, 0) >= startOffset &&
      ours.lastOffset < endOffset &&
      theirs.lastOffset === ours.lastOffset &&
      theirs.isAborted === ours.isAborted &&
      batchMagic(theirs.bytes, 0) === 2 &&
      batchCrc(theirs.bytes, 0) === batchCrc(ours.bytes, 0)
    )
  }

  #compareOpenRecords(): string | null {
    const [source, local] = this.#cursors
    do {
      const offset = this.#nextOffset
      if (offset >= this.#range.endOffset) break
      const [theirs, ours] = this.#cursors.map(({ records }) =>
        records.at(-1)?.offset === offset ? records.pop() : undefined,
      )
      if (offset < Math.max(source.startOffset, local.startOffset)) continue
      if (theirs !== undefined && ours !== undefined) {
        if (!isSameRecord(theirs, ours)) return `The records at offset ${offset} differ`
        this.records++
        this.#explain(ours)
      } else {
        const side = theirs === undefined ? 1 : 0
        if (!this.#range.isCompacted) return this.#onlyIn(side, offset)
        const protection = (theirs && this.#range.protectionOf?.(theirs.timestamp)) ?? null
        if (protection !== null) return `${this.#onlyIn(side, offset)}, ${protection}`
        this.#noteUnmatched((theirs ?? ours)!, side)
      }
    } while (source.records.length > 0 && local.records.length > 0)
    return null
  }

  #noteUnmatched(record: LogRecord, side: Side): void {
    // Compaction removes records without a key.
    if (record.key === null) return
    const key = record.key.toString('latin1')
    if (record.value === null) {
      this.#tombstones[side]!.add(key, record.offset)
      return this.#explain(record, side)
    }
    if (!this.#unmatched.has(key)) this.#keyBytes += key.length + ENTRY_BYTES
    this.#unmatched.set(key, { side, offset: record.offset })
    if (this.#keyBytes > KEY_BYTES_MAX)
      throw new ClientError(
        'One side has compacted too many keys that the other has not. Repeat the command after the next compaction',
      )
  }

  /** A later record explains the unmatched record with its key, if that is on `side`. */
  #explain(later: LogRecord, side?: Side): void {
    if (this.#unmatched.size === 0 || later.key === null) return
    const key = later.key.toString('latin1')
    const earlier = this.#unmatched.get(key)
    if (earlier === undefined || earlier.side !== (side ?? earlier.side)) return
    this.#unmatched.delete(key)
    this.#keyBytes -= key.length + ENTRY_BYTES
  }

  async #missedTombstone(): Promise<string | null> {
    for (const [side, tombstones] of this.#tombstones.entries()) {
      const offset = await tombstones.findMissed()
      if (offset !== undefined)
        return `Only ${this.#logs[side]!.name} has the tombstone at offset ${offset}, and ${this.#logs[1 - side]!.name} still has a value for its key`
    }
    return null
  }

  /** The record that has replaced a key on one side can be beyond the compared range, or newer than the command. */
  async #firstUnexplained(): Promise<string | null> {
    for (const side of [0, 1] as const) {
      const cursor = this.#cursors[side]
      if (this.#unmatched.size > 0) cursor.endOffset = await this.#logs[side].readEndOffset()
      while (this.#unmatched.size > 0) {
        for (const record of cursor.records.splice(0)) this.#explain(record, side === 0 ? 1 : 0)
        if ((await cursor.peek()) === null) break
        cursor.open()
      }
    }
    const [first] = this.#unmatched.values()
    return first === undefined ? null : `${this.#onlyIn(first.side, first.offset)}, and no later record has its key`
  }

  #onlyIn(side: Side, offset: number): string {
    return `Only ${this.#logs[side].name} has a committed record at offset ${offset}`
  }
}
