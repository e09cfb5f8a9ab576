/** Runtime support for the generated protobuf codecs. */
import protobuf from 'protobufjs/minimal.js'
import type { Reader, Writer } from 'protobufjs'

/**
 * Limits the elements of a repeated field, and thus the memory that malicious input can allocate. Higher than the
 * record count of the largest snapshot.
 */
const PROTO_ELEMENTS_MAX = 10_000_000

export const NO_BYTES: Uint8Array = new Uint8Array(0)

/** Malformed data from another node. The receiver closes the stream. */
export class WireDecodeError extends Error {
  override readonly name = 'WireDecodeError'
}

/** Runs a generated encoder. */
export function encodeProto<T>(encode: (message: T, writer: Writer) => Writer, message: T): Buffer {
  return encode(message, protobuf.Writer.create()).finish() as Buffer
}

/** Runs a generated decoder over all of `bytes`. Throws only WireDecodeError, for any input. */
export function decodeProto<T>(decode: (reader: Reader, end: number) => T, bytes: Uint8Array): T {
  try {
    const reader = protobuf.Reader.create(bytes)
    return decode(reader, reader.len)
  } catch (error) {
    if (error instanceof WireDecodeError) throw error
    throw new WireDecodeError(error instanceof Error ? error.message : String(error))
  }
}

/** Converts an int64 to a number. Offsets, epochs and timestamps are always safe integers. */
export function safeInteger(value: number | object): number {
  const number = typeof value === 'number' ? value : (value as { toNumber(): number }).toNumber()
  if (!Number.isSafeInteger(number)) throw new WireDecodeError(`integer ${number} out of range`)
  return number
}

export function enumLabel<L extends string>(labels: ReadonlyMap<number, L>, value: number, name: string): L {
  const label = labels.get(value)
  if (label === undefined) throw new WireDecodeError(`${name} has no value ${value}`)
  return label
}

export function required<T>(value: T | null, name: string): T {
  if (value === null) throw new WireDecodeError(`${name} is missing`)
  return value
}

/** Returns the list or map, or throws if it has reached the element limit. */
export function roomFor<T extends { readonly length: number } | { readonly size: number }>(collection: T): T {
  const count = 'length' in collection ? collection.length : collection.size
  if (count >= PROTO_ELEMENTS_MAX) throw new WireDecodeError('too many elements')
  return collection
}

/** Throws if a nested message does not end at its declared length. */
export function exactEnd(reader: Reader, end: number): void {
  if (reader.pos !== end) throw new WireDecodeError('a field extends past the end of its message')
}
