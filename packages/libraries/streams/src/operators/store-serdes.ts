import { decoderOf, encoderOf } from '../serdes/binary-forms.ts'
import type { Decode, Encode } from '../serdes/binary-forms.ts'
import { binaryOf } from '../state/binary-string.ts'
import { StreamsError } from '../types/errors.ts'
import type { Serde } from '../types/serde.ts'

export interface StoreSerdeOptions {
  /** The store's name. */
  readonly store: string
  readonly key: Serde<unknown>
  readonly value: Serde<unknown>
}

export function changelogTopicOf(applicationId: string, store: string): string {
  return `${applicationId}-${store}-changelog`
}

function storeEncoderOf(serde: Serde<unknown>, topic: string): Encode<unknown> {
  return encoderOf(serde) ?? ((value) => storedBytes(serde.serialize(value, topic), topic))
}

/** A plain Uint8Array is not converted, because existing state has such keys as text, and would silently be missed. */
function storedBytes(bytes: unknown, topic: string): string {
  if (Buffer.isBuffer(bytes)) return binaryOf(bytes)
  throw new TypeError(
    `A serde of the store with changelog ${topic} did not return a Buffer. Wrap its result in Buffer.from(). ` +
      'If the store already has entries, also reset the application (kavka streams reset).',
  )
}

/** Converts the keys and values of one store to binary strings and back. */
export class StoreSerdes {
  readonly #store: string
  readonly #topic: string
  readonly #encodeKey: Encode<unknown>
  readonly #encodeValue: Encode<unknown>
  readonly #decodeKey: Decode<unknown>
  readonly #decodeValue: Decode<unknown>

  constructor(applicationId: string, { store, key, value }: StoreSerdeOptions) {
    this.#store = store
    this.#topic = changelogTopicOf(applicationId, store)
    this.#encodeKey = storeEncoderOf(key, this.#topic)
    this.#encodeValue = storeEncoderOf(value, this.#topic)
    this.#decodeKey = decoderOf(key)
    this.#decodeValue = decoderOf(value)
  }

  keyBytes(key: unknown): string {
    return this.#encodeKey(key)
  }

  valueBytes(value: unknown): string | null {
    return value === null ? null : this.#encodeValue(value)
  }

  key(bytes: string): unknown {
    return this.#deserialize('key', this.#decodeKey, bytes)
  }

  value(bytes: string): unknown {
    return this.#deserialize('value', this.#decodeValue, bytes)
  }

  /** The record in process is not at fault, so a failure stops the application. */
  #deserialize(part: 'key' | 'value', decode: Decode<unknown>, bytes: string): unknown {
    try {
      return decode(bytes, this.#topic) ?? null
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause)
      const advice =
        'If its serde has changed, reset the application (kavka streams reset), or give the store a new name.'
      throw new StreamsError(`Cannot deserialize a ${part} of store ${this.#store}: ${reason}. ${advice}`, { cause })
    }
  }
}
