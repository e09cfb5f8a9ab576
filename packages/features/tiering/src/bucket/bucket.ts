/** A broker's access to the bucket. It verifies what it reads, counts the requests, and caches the JSON objects. */
import { failure, success } from '@kavka/kernel'
import type { ObjectPage, ObjectRange, ObjectStore, Result, StoreErrorKind } from '@kavka/kernel'
import { crc32c } from '@kavka/protocol'
import { decodeChecked } from './checked-json.ts'

export interface TierError {
  /** `unmarked`: the location is not the cluster's bucket. */
  readonly kind: StoreErrorKind | 'corrupt' | 'unmarked'
  readonly message: string
}

export type Outcome<T> = Promise<Result<T, TierError>>

/** Confirms that the store is the cluster's bucket. */
export interface BucketGuard {
  /** Set from a check that finds another place until one finds the cluster's bucket. `sinceMs` is a wall time. */
  readonly problem: (TierError & { readonly sinceMs: number }) | null
  /** On the operator's command: makes the store the cluster's bucket, unless it is that already. */
  adopt(): Outcome<void>
  /** A success within the last `ageMsMax` counts. */
  check(access: 'read' | 'write', ageMsMax?: number): Outcome<void>
}

export interface RequestCounts {
  requests: number
  errors: number
  bytes: number
}

export type BucketCounts = Readonly<Record<'put' | 'get' | 'delete' | 'list', RequestCounts>>

/** The check after one write also serves as the check before the next one. */
const CHECK_AGE_MS_MAX = 100
const CACHED_JSON_BYTES_MAX = 8 * 2 ** 20

/** True if repeating the request cannot help, because the object itself is the problem. */
export function isLost({ kind }: TierError): boolean {
  return kind === 'not-found' || kind === 'corrupt'
}

/** True if a reader should wait for the bucket to return. */
export function isOutage({ kind }: TierError): boolean {
  return kind === 'unavailable' || kind === 'unmarked'
}

export class Bucket {
  readonly counts: BucketCounts = { put: noCounts(), get: noCounts(), delete: noCounts(), list: noCounts() }
  readonly #store: (access: 'read' | 'write') => Result<ObjectStore, TierError>
  readonly #guard: BucketGuard | undefined
  /** Least recently used first. Objects are immutable, so an entry never becomes stale. */
  readonly #json = new Map<string, { readonly content: Outcome<object>; sizeBytes: number }>()
  #jsonBytes = 0

  /**
   * `store` is called for each request, so that nothing is loaded before the first one. With a `guard`, nothing is
   * written to another place, and no object counts as missing because that place lacks it.
   */
  constructor(store: (access: 'read' | 'write') => Result<ObjectStore, TierError>, guard?: BucketGuard) {
    this.#store = store
    this.#guard = guard
  }

  async put(key: string, parts: readonly Buffer[]): Outcome<void> {
    const result = await this.#request('put', (store) => this.#write(() => store.put(key, parts)))
    if (result.ok) for (const { length } of parts) this.counts.put.bytes += length
    return result
  }

  /** Reads an object or a range of it, which must have the given checksum. */
  async bytes(key: string, crc: number, range?: ObjectRange): Outcome<Buffer> {
    const read = await this.#get(key, range)
    return !read.ok || crc32c(read.value) === crc ? read : this.#corrupt(key, range?.position ?? 0)
  }

  /** Reads an object of `checked-json.ts`. The checksum is the evidence that it has the type that was written. */
  json<T extends object>(key: string): Outcome<T> {
    const entry = this.#json.get(key) ?? this.#loadJson(key)
    this.#json.delete(key)
    this.#json.set(key, entry)
    return entry.content as Outcome<T>
  }

  /** Like `json`, for a caller that checks the bucket or keeps the content itself. */
  async uncachedJson<T extends object>(key: string, onRead?: (sizeBytes: number) => void): Outcome<T> {
    const read = await this.#get(key)
    if (!read.ok) return read
    const content = decodeChecked(read.value)
    if (content === null) return this.#corrupt(key, 0)
    onRead?.(read.value.length)
    return success(content as T)
  }

  /** Tests that an object exists and has at least this size, by reading one byte. */
  async probe(key: string, sizeBytes: number): Outcome<void> {
    const read = await this.#get(key, { position: Math.max(0, sizeBytes - 1), length: 1 })
    if (!read.ok) return read
    if (read.value.length > 0 || sizeBytes === 0) return success(undefined)
    return failure({ kind: 'corrupt', message: `Object ${key} has fewer than ${sizeBytes} bytes` })
  }

  delete(keys: readonly string[]): Outcome<void> {
    if (keys.length === 0) return Promise.resolve(success(undefined))
    for (const key of keys) this.#forget(key)
    return this.#request('delete', (store) => this.#write(() => store.delete(keys)))
  }

  list(prefix: string, token?: string): Outcome<ObjectPage> {
    return this.#request('list', async (store) => {
      const page = await store.list(prefix, token)
      return page.ok ? this.#confirmed('read', page) : page
    })
  }

  /** Deletes the listed objects that `isObsolete` selects, and returns their number. */
  async deleteUnder(prefix: string, isObsolete: (key: string) => boolean = () => true): Outcome<number> {
    let count = 0
    let token: string | undefined
    do {
      const page = await this.list(prefix, token)
      if (!page.ok) return page
      const keys = page.value.objects.map(({ key }) => key).filter(isObsolete)
      const deleted = await this.delete(keys)
      if (!deleted.ok) return deleted
      count += keys.length
      token = page.value.next
    } while (token !== undefined)
    return success(count)
  }

  #loadJson(key: string): { readonly content: Outcome<object>; sizeBytes: number } {
    const entry = {
      sizeBytes: 0,
      content: this.uncachedJson(key, (sizeBytes) => {
        if (this.#json.get(key) !== entry) return
        entry.sizeBytes = sizeBytes
        this.#jsonBytes += sizeBytes
        for (const oldest of this.#json.keys()) {
          if (this.#jsonBytes <= CACHED_JSON_BYTES_MAX) break
          this.#forget(oldest)
        }
      }).then((read) => {
        if (!read.ok) this.#forget(key)
        return read
      }),
    }
    return entry
  }

  #forget(key: string): void {
    this.#jsonBytes -= this.#json.get(key)?.sizeBytes ?? 0
    this.#json.delete(key)
  }

  async #get(key: string, range?: ObjectRange): Outcome<Buffer> {
    const result = await this.#request<Buffer>('get', async (store) => {
      const read = await store.get(key, range)
      return !read.ok && read.error.kind === 'not-found' ? this.#confirmed('read', read) : read
    })
    if (result.ok) this.counts.get.bytes += result.value.length
    return result
  }

  /** A share can be unmounted between the first check and the write, so only the second one makes the write count. */
  async #write(send: () => Outcome<void>): Outcome<void> {
    const checked = this.#guard && (await this.#guard.check('write', CHECK_AGE_MS_MAX))
    if (checked?.ok === false) return checked
    const written = await send()
    return written.ok ? this.#confirmed('write', written) : written
  }

  async #confirmed<T>(access: 'read' | 'write', result: Result<T, TierError>): Outcome<T> {
    const checked = this.#guard && (await this.#guard.check(access))
    return checked?.ok === false ? checked : result
  }

  async #request<T>(operation: keyof BucketCounts, send: (store: ObjectStore) => Outcome<T>): Outcome<T> {
    const store = this.#store(operation === 'put' || operation === 'delete' ? 'write' : 'read')
    const result = store.ok ? await send(store.value) : store
    this.counts[operation].requests++
    if (!result.ok) this.counts[operation].errors++
    return result
  }

  #corrupt(key: string, position: number): Result<never, TierError> {
    this.counts.get.errors++
    return failure({ kind: 'corrupt', message: `Object ${key} has a checksum mismatch in the bytes from ${position}` })
  }
}

function noCounts(): RequestCounts {
  return { requests: 0, errors: 0, bytes: 0 }
}
