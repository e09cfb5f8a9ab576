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

/** Converts the keys and values of one store. */
export class StoreSerdes {
  readonly #options: StoreSerdeOptions
  readonly #topic: string

  constructor(applicationId: string, options: StoreSerdeOptions) {
    this.#options = options
    this.#topic = changelogTopicOf(applicationId, options.store)
  }

  keyBytes(key: unknown): Buffer {
    return this.#options.key.serialize(key, this.#topic)
  }

  valueBytes(value: unknown): Buffer | null {
    return value === null ? null : this.#options.value.serialize(value, this.#topic)
  }

  key(bytes: Buffer): unknown {
    return this.#deserialize('key', bytes)
  }

  value(bytes: Buffer): unknown {
    return this.#deserialize('value', bytes)
  }

  /** The record in process is not at fault, so a failure stops the application. */
  #deserialize(part: 'key' | 'value', bytes: Buffer): unknown {
    try {
      return this.#options[part].deserialize(bytes, this.#topic) ?? null
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause)
      const advice =
        'If its serde has changed, reset the application (kavka streams reset), or give the store a new name.'
      throw new StreamsError(`Cannot deserialize a ${part} of store ${this.#options.store}: ${reason}. ${advice}`, {
        cause,
      })
    }
  }
}
