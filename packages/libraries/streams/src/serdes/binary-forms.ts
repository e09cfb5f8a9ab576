/**
 * Stores and outputs keep bytes as binary strings. The built-in serdes convert to and from those directly, which saves
 * a Buffer for each key and value. The forms belong to the functions, so a modified copy of a serde stays correct.
 */
import { bytesOf } from '../state/binary-string.ts'
import type { Serde } from '../types/serde.ts'

export type Encode<T> = (value: T) => string
export type Decode<T> = (binary: string, topic: string) => T
type Narrow = (binary: string) => string

const ENCODERS = new WeakMap<object, Encode<never>>()
const DECODERS = new WeakMap<object, Decode<unknown>>()
const PARTITION_KEYS = new WeakMap<object, Narrow>()

/** Without `serialize`, the bytes are those of the binary string. */
export function withEncoder<T>(
  encode: Encode<T>,
  serialize: Serde<T>['serialize'] = (value) => bytesOf(encode(value)),
): Serde<T>['serialize'] {
  ENCODERS.set(serialize, encode)
  return serialize
}

export function withDecoder<T>(decode: Decode<T>, deserialize: Serde<T>['deserialize']): Serde<T>['deserialize'] {
  DECODERS.set(deserialize, decode)
  return deserialize
}

export function withPartitionKey(narrow: Narrow, partitionKey: (bytes: Buffer) => Buffer): (bytes: Buffer) => Buffer {
  PARTITION_KEYS.set(partitionKey, narrow)
  return partitionKey
}

export function encoderOf<T>({ serialize }: { readonly serialize: Serde<T>['serialize'] }): Encode<T> | undefined {
  return ENCODERS.get(serialize) as Encode<T> | undefined
}

export function decoderOf<T>(serde: { readonly deserialize: Serde<T>['deserialize'] }): Decode<T> {
  const decode = DECODERS.get(serde.deserialize) as Decode<T> | undefined
  return decode ?? ((binary, topic) => serde.deserialize(bytesOf(binary), topic))
}

/** Undefined if the whole key chooses the partition. */
export function partitionKeyOf(serde: { readonly partitionKey?: (bytes: Buffer) => Buffer }): Narrow | undefined {
  if (serde.partitionKey === undefined) return undefined
  const narrow: Narrow = (binary) =>
    Buffer.from(serde.partitionKey?.(bytesOf(binary)) ?? bytesOf(binary)).toString('latin1')
  return PARTITION_KEYS.get(serde.partitionKey) ?? narrow
}
