/**
 * The records of one topic that wait for the producer. Their bytes are outside the heap, because objects that live
 * until the commit would be copied by the garbage collector.
 */
import { RecordSlice } from '@kavka/client'
import type { Header } from '../../types/record.ts'

/** Keys and values are binary strings. */
export interface BufferedRecord {
  readonly key: string | null
  readonly value: string | null
  readonly timestamp: number
  readonly headers: readonly Header[]
  readonly partitionKey?: string | undefined
}

/** A record and the bytes that choose its partition, which are its key by default. */
export class BufferedSlice extends RecordSlice {
  partitionKey: Buffer | null = null
  partitionKeyStart = 0
  partitionKeyEnd = 0
}

interface Chunk {
  readonly bytes: Buffer
  readonly view: DataView
  end: number
}

/** The timestamp, and the lengths of the key, the value and the partition key. Each is -1 if it is absent. */
const PREFIX_BYTES = 20
const CHUNK_BYTES_MIN = 1_024
const CHUNK_BYTES_MAX = 262_144
/** Below this length, a loop is faster than a native call. */
const NATIVE_WRITE_MIN = 32

export class RecordBuffer {
  /** The key of the largest record. */
  largestKey: string | null = null
  #largestBytes = 0
  readonly #chunks: Chunk[] = []
  readonly #headers: (readonly Header[])[] = []

  get count(): number {
    return this.#headers.length
  }

  /** Keeps a reference to the headers. */
  add({ key, value, timestamp, headers, partitionKey }: BufferedRecord): void {
    const size = PREFIX_BYTES + (key?.length ?? 0) + (value?.length ?? 0) + (partitionKey?.length ?? 0)
    const chunk = this.#chunkFor(size)
    const { bytes, view, end } = chunk
    view.setFloat64(end, timestamp, true)
    view.setInt32(end + 8, key === null ? -1 : key.length, true)
    view.setInt32(end + 12, value === null ? -1 : value.length, true)
    view.setInt32(end + 16, partitionKey === undefined ? -1 : partitionKey.length, true)
    chunk.end = put(bytes, put(bytes, put(bytes, end + PREFIX_BYTES, key), value), partitionKey ?? null)
    this.#headers.push(headers)
    if (size <= this.#largestBytes) return
    this.#largestBytes = size
    this.largestKey = key
  }

  /** Visits the records in order, all with the same object, and empties the buffer. */
  drain(visit: (record: BufferedSlice, index: number) => void): void {
    const slice = new BufferedSlice()
    const headers = this.#headers.splice(0)
    let index = 0
    for (const { bytes, view, end } of this.#chunks.splice(0)) {
      for (let at = 0; at < end; index++) {
        const keyBytes = view.getInt32(at + 8, true)
        const valueBytes = view.getInt32(at + 12, true)
        const partitionKeyBytes = view.getInt32(at + 16, true)
        slice.timestamp = view.getFloat64(at, true)
        slice.headers = headers[index]!
        at += PREFIX_BYTES
        slice.setKey(keyBytes < 0 ? null : bytes, at, (at += Math.max(keyBytes, 0)))
        slice.setValue(valueBytes < 0 ? null : bytes, at, (at += Math.max(valueBytes, 0)))
        slice.partitionKey = partitionKeyBytes < 0 ? slice.key : bytes
        slice.partitionKeyStart = partitionKeyBytes < 0 ? slice.keyStart : at
        slice.partitionKeyEnd = partitionKeyBytes < 0 ? slice.keyEnd : (at += partitionKeyBytes)
        visit(slice, index)
      }
    }
  }

  #chunkFor(size: number): Chunk {
    const last = this.#chunks.at(-1)
    if (last !== undefined && last.end + size <= last.bytes.length) return last
    const usualBytes = last === undefined ? CHUNK_BYTES_MIN : Math.min(4 * last.bytes.length, CHUNK_BYTES_MAX)
    // A chunk that is a multiple of the record's size wastes nothing if the records are large and alike.
    const bytes = Buffer.allocUnsafe(Math.ceil(usualBytes / size) * size)
    const chunk = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), end: 0 }
    this.#chunks.push(chunk)
    return chunk
  }
}

function put(bytes: Buffer, from: number, binary: string | null): number {
  if (binary === null) return from
  const { length } = binary
  if (length >= NATIVE_WRITE_MIN) bytes.write(binary, from, length, 'latin1')
  else for (let index = 0; index < length; index++) bytes[from + index] = binary.charCodeAt(index)
  return from + length
}
