import type { Header } from '../types/record.ts'
import { binaryOf, bytesOf, int64, readInt64 } from './binary-string.ts'
import { StateError } from './disk.ts'
import { heapBytesOf } from './read-cache.ts'
import type { Segments } from './segments.ts'
import type { UndoLog } from './undo-log.ts'

/** A record of a store's changelog topic, in Java's format. */
export interface ChangelogRecord {
  readonly key: Buffer
  readonly value: Buffer | null
  readonly timestamp: number
  readonly headers?: readonly Header[]
}

/** Tells a restoration which windows were still open. Java ignores it. */
const WATERMARK_HEADER = 'kavka.watermark'

export function watermarkOf({ headers }: Pick<ChangelogRecord, 'headers'>): number | undefined {
  const value = headers?.find(({ key }) => key === WATERMARK_HEADER)?.value
  return value ? readInt64(binaryOf(value), 0) : undefined
}

/** What a task needs of each kind of store. Keys and values are binary strings. */
export interface LoggedStore {
  readonly segments?: Segments
  /** Applies a changelog record. Applying it again changes nothing. */
  restore(key: string, value: string | null, timestamp: number): void
}

interface Write {
  value: string | null
  timestamp: number
}

/** The changelog records of one store that are not yet taken. Only the last write of each key is kept. */
export class Changelog {
  readonly #writes = new Map<string, Write>()
  readonly #undo: UndoLog
  readonly #encode: (value: string) => Buffer
  #bytes = 0

  constructor(undo: UndoLog, encode: (value: string) => Buffer = bytesOf) {
    this.#undo = undo
    this.#encode = encode
  }

  get bytes(): number {
    return this.#bytes
  }

  add(key: string, value: string | null, timestamp: number): void {
    const write = this.#writes.get(key)
    this.#undo.add<string, Write>(this, key, write && { value: write.value, timestamp: write.timestamp })
    if (write === undefined) {
      this.#writes.set(key, { value, timestamp })
      this.#bytes += heapBytesOf(key, value)
      return
    }
    this.#bytes += (value?.length ?? 0) - (write.value?.length ?? 0)
    write.value = value
    write.timestamp = timestamp
  }

  revert(key: string, previous: Write | undefined): void {
    this.#bytes -= heapBytesOf(key, this.#writes.get(key)?.value ?? null)
    if (previous === undefined) return void this.#writes.delete(key)
    this.#bytes += heapBytesOf(key, previous.value)
    this.#writes.set(key, previous)
  }

  take(watermark: number | undefined): ChangelogRecord[] {
    const headers = watermark === undefined ? undefined : [{ key: WATERMARK_HEADER, value: bytesOf(int64(watermark)) }]
    const records: ChangelogRecord[] = []
    for (const [key, { value, timestamp }] of this.#writes) {
      const record = { key: bytesOf(key), value: value === null ? null : this.#encode(value), timestamp }
      records.push(headers === undefined ? record : { key: record.key, value: record.value, timestamp, headers })
    }
    this.clear()
    return records
  }

  clear(): void {
    this.#writes.clear()
    this.#bytes = 0
  }
}

export function foreignRecordError(store: string, kind: string): StateError {
  return new StateError(
    `Cannot restore store ${store}: its changelog topic has a record that no ${kind} store wrote. ` +
      'If the topology changed the kind of this store, give the store a new name.',
  )
}
