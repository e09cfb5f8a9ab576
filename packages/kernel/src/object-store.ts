import type { Result } from './result.ts'

/**
 * - `not-found`: the bucket exists, but the object does not.
 * - `denied`: the credentials are missing, invalid or lack a permission.
 * - `unavailable`: a temporary failure. A failed `put` or `delete` may have taken effect, or may still do so later.
 * - `misconfigured`: the request cannot succeed with these settings, for example because the bucket does not exist.
 */
export type StoreErrorKind = 'not-found' | 'denied' | 'unavailable' | 'misconfigured'

export interface StoreError {
  readonly kind: StoreErrorKind
  /** Names the operation, the key and the cause. It never contains a secret. */
  readonly message: string
}

export interface StoredObject {
  readonly key: string
  readonly size: number
  /** The time of the write on the store's clock, in milliseconds since the Unix epoch. */
  readonly modifiedMs: number
  /** The object is in an archive storage class, where reads fail until it is restored. */
  readonly isArchived?: true
}

export interface ObjectPage {
  /** Most stores list in key order, but rclone does not. A page can be short or empty although more pages follow. */
  readonly objects: readonly StoredObject[]
  /** The token for the next page, or undefined after the last page. */
  readonly next: string | undefined
}

export interface ObjectRange {
  readonly position: number
  readonly length: number
  /**
   * Provides the memory for the content. Each attempt needs its own, because an abandoned one can still write. The
   * caller may reuse only the buffer that contains the result.
   */
  readonly allocate?: ((sizeBytes: number) => Buffer) | undefined
}

/**
 * A bucket of objects. Keys are relative to the configured prefix and follow `isObjectKey`. A key must not also be a
 * directory of another key (`a` and `a/b`). Calls never reject and always end, because stalled requests time out.
 */
export interface ObjectStore {
  /** The location for messages, without secrets. */
  readonly url: string
  /**
   * Writes the concatenated `parts`, at most 64 MiB. A successful write is atomic and durable. The caller must not
   * modify the parts until the call ends.
   */
  put(key: string, parts: readonly Uint8Array[]): Promise<Result<void, StoreError>>
  /** Reads an object or a range of it. A range past the end is cut, so it is empty if it starts there. */
  get(key: string, range?: ObjectRange): Promise<Result<Buffer, StoreError>>
  /** Deletes any number of objects. A missing key is no error. After a failure, any subset may be deleted. */
  delete(keys: readonly string[]): Promise<Result<void, StoreError>>
  /** Lists the keys that start with `prefix`, which need not end at a slash. Listings may be stale. */
  list(prefix: string, token?: string): Promise<Result<ObjectPage, StoreError>>
  /** Ends pending and later calls with `unavailable`. */
  close(): void
}
