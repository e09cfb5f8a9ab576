import { assert } from '@kavka/kernel'

import type { Header } from '../types/record.ts'
import { binaryOf, bytesOf, int64, readInt64 } from './binary-string.ts'
import { StateError } from './disk.ts'
import { heapBytesOf } from './cell-cache.ts'
import type { Segments } from './segments.ts'
import type { LoggedWrite, Slot } from './slot-table.ts'
import type { UndoLog } from './undo-log.ts'

/** A record of a store's changelog topic, in Java's format. The key and the value are binary strings. */
export interface ChangelogRecord {
  readonly key: string
  readonly value: string | null
  readonly timestamp: number
  readonly headers: readonly Header[]
}

/** Tells a restoration which windows were still open. Java ignores it. */
const WATERMARK_HEADER = 'kavka.watermark'
const NO_HEADERS: readonly Header[] = []

export function watermarkOf({ headers }: { readonly headers?: readonly Header[] }): number | undefined {
  const value = headers?.find(({ key }) => key === WATERMARK_HEADER)?.value
  return value ? readInt64(binaryOf(value), 0) : undefined
}

/** What a task needs of each kind of store. Keys and values are binary strings. */
export interface LoggedStore {
  readonly segments?: Segments
  /** Applies a changelog record. Applying it again changes nothing. */
  restore(key: string, value: string | null, timestamp: number): void
}

type Version = Pick<LoggedWrite, 'value' | 'timestamp'>

/** The changelog records of one store that are not yet taken. Only the last write of each key is kept. */
export class Changelog {
  #writes: LoggedWrite[] = []
  /** The writes of `add`. */
  readonly #byKey = new Map<string, LoggedWrite>()
  readonly #undo: UndoLog
  readonly #encode: ((value: string) => string) | undefined
  #bytes = 0

  constructor(undo: UndoLog, encode?: (value: string) => string) {
    this.#undo = undo
    this.#encode = encode
  }

  get bytes(): number {
    return this.#bytes
  }

  add(key: string, value: string | null, timestamp: number): void {
    const write = this.#byKey.get(key)
    if (write === undefined) this.#byKey.set(key, this.append(key, value, timestamp))
    else this.#replace(write, value, timestamp)
  }

  /** As `add`, for a key that has a cell of its own. The cell's slot finds the last write without a lookup. */
  addFor(slot: Slot, key: string, value: string | null, timestamp: number): void {
    if (slot.logged === undefined) slot.logged = this.append(key, value, timestamp)
    else this.#replace(slot.logged, value, timestamp)
  }

  /** Replaces no earlier write. */
  append(key: string, value: string | null, timestamp: number): LoggedWrite {
    const write = { key, value, timestamp, headers: NO_HEADERS }
    this.#writes.push(write)
    this.#bytes += heapBytesOf(key, value)
    this.#undo.add<LoggedWrite, Version>(this, write, undefined)
    return write
  }

  revert(write: LoggedWrite, previous: Version | undefined): void {
    if (previous !== undefined) return this.#change(write, previous.value, previous.timestamp)
    assert(this.#writes.pop() === write, 'writes are reverted in reverse order')
    this.#byKey.delete(write.key)
    this.#bytes -= heapBytesOf(write.key, write.value)
  }

  /** The cells must be staged first, so that no slot refers to a taken record. */
  take(watermark: number | undefined): ChangelogRecord[] {
    const headers = watermark === undefined ? NO_HEADERS : [{ key: WATERMARK_HEADER, value: bytesOf(int64(watermark)) }]
    const writes = this.#writes
    for (const write of writes) {
      write.headers = headers
      if (this.#encode !== undefined && write.value !== null) write.value = this.#encode(write.value)
    }
    this.clear()
    return writes
  }

  clear(): void {
    this.#writes = []
    this.#byKey.clear()
    this.#bytes = 0
  }

  #replace(write: LoggedWrite, value: string | null, timestamp: number): void {
    this.#undo.add<LoggedWrite, Version>(this, write, { value: write.value, timestamp: write.timestamp })
    this.#change(write, value, timestamp)
  }

  #change(write: LoggedWrite, value: string | null, timestamp: number): void {
    this.#bytes += (value?.length ?? 0) - (write.value?.length ?? 0)
    write.value = value
    write.timestamp = timestamp
  }
}

export function foreignRecordError(store: string, kind: string): StateError {
  return new StateError(
    `Cannot restore store ${store}: its changelog topic has a record that no ${kind} store wrote. ` +
      'If the topology changed the kind of this store, give the store a new name.',
  )
}
