import { assertPresent, failure, problemOfObjects, success } from '@kavka/kernel'
import type { ObjectPage, ObjectStore, Random, Result, Scheduler, StoredObject, StoreError } from '@kavka/kernel'

export type StoreOperation = 'put' | 'get' | 'delete' | 'list'

/** Rates are probabilities per request. A change applies to the requests that start afterwards. */
export interface ObjectStoreFaults {
  /** Every request fails with `unavailable` and has no effect. */
  outage: boolean
  /** Every request fails with `denied` and has no effect. */
  denied: boolean
  /** The request fails and has no effect. */
  failureRate: number
  /** The request takes effect, but its call fails. */
  lostResponseRate: number
  /** A put or delete fails, and takes effect up to `lateWriteMsMax` afterwards. */
  lateWriteRate: number
  lateWriteMsMax: number
  /** The round-trip time. A request takes effect after half of it. */
  latencyMs: number
  /** The request takes up to `slowMsMax` longer, divided randomly between its two directions. */
  slowRate: number
  slowMsMax: number
  /** Listings omit the objects created, and include the objects deleted, within this time. */
  staleListingMs: number
}

export const PERFECT_STORE: Readonly<ObjectStoreFaults> = {
  outage: false,
  denied: false,
  failureRate: 0,
  lostResponseRate: 0,
  lateWriteRate: 0,
  lateWriteMsMax: 60_000,
  latencyMs: 0,
  slowRate: 0,
  slowMsMax: 10_000,
  staleListingMs: 0,
}

export interface MemoryObjectStoreOptions {
  readonly faults?: Partial<ObjectStoreFaults>
  /** The number of keys per page of a listing. The default is 1,000. */
  readonly pageSize?: number
}

type Outcome<T> = Result<T, Pick<StoreError, 'kind'> & { readonly cause: string }>

interface Call<T> {
  readonly operation: StoreOperation
  readonly subject: string
  readonly problem: string | undefined
  readonly effect: () => Outcome<T>
}

const unavailable = (cause: string): Outcome<never> => failure({ kind: 'unavailable', cause })

/**
 * An in-memory bucket with injectable faults. Each node of a cluster gets its own client from `connect`, so that
 * closing one client leaves the others open.
 */
export class MemoryObjectStore implements ObjectStore {
  readonly url = 'memory://bucket'
  /** Assign to its fields to switch faults on and off. */
  readonly faults: ObjectStoreFaults
  /** The number of requests, including failed ones. */
  readonly requests: Record<StoreOperation, number> = { put: 0, get: 0, delete: 0, list: 0 }
  readonly bytes = { written: 0, read: 0 }
  /** The objects that `remove` has taken, so that an invariant can tell them from wrong deletions. */
  readonly removed = new Map<string, Buffer>()
  /** Called just before a put or a delete takes effect, so that an invariant can inspect the previous state. */
  onWrite: ((operation: 'put' | 'delete', key: string) => void) | undefined

  readonly #objects = new Map<string, StoredObject & { readonly content: Buffer }>()
  readonly #recentlyDeleted = new Map<string, { readonly object: StoredObject; readonly deletedMs: number }>()
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #pageSize: number
  readonly #client: ObjectStore

  constructor(options: MemoryObjectStoreOptions, dependencies: { scheduler: Scheduler; random: Random }) {
    this.faults = { ...PERFECT_STORE, ...options.faults }
    this.#pageSize = options.pageSize ?? 1000
    this.#scheduler = dependencies.scheduler
    this.#random = dependencies.random
    this.#client = this.connect()
  }

  readonly put: ObjectStore['put'] = (key, parts) => this.#client.put(key, parts)
  readonly get: ObjectStore['get'] = (key, range) => this.#client.get(key, range)
  readonly delete: ObjectStore['delete'] = (keys) => this.#client.delete(keys)
  readonly list: ObjectStore['list'] = (prefix, token) => this.#client.list(prefix, token)
  readonly close: ObjectStore['close'] = () => this.#client.close()

  /**
   * Returns a new client whose responses arrive through `scheduler`. With the scheduler of a simulated process, a
   * killed process receives no response, but the writes that it sent still take effect.
   */
  connect(scheduler: Scheduler = this.#scheduler): ObjectStore {
    const pending = new Set<(outcome: Outcome<never>) => void>()
    let isClosed = false
    const send = <T>(call: Call<T>): Promise<Result<T, StoreError>> =>
      new Promise((resolve) => {
        const end = (outcome: Outcome<T>): void => {
          pending.delete(end)
          if (outcome.ok) return resolve(outcome)
          const message = `Failed to ${call.operation} ${call.subject} in ${this.url}: ${outcome.error.cause}`
          resolve(failure({ kind: outcome.error.kind, message }))
        }
        if (isClosed) return end(unavailable('the store is closed'))
        if (call.problem !== undefined) return end(failure({ kind: 'misconfigured', cause: call.problem }))
        pending.add(end)
        this.#serve(call, (outcome, delayMs) => later(scheduler, delayMs, () => end(outcome)))
      })
    return {
      url: this.url,
      put: (key, parts) => {
        const problem = problemOfObjects([key], parts)
        const content = Buffer.concat(problem === undefined ? parts : [])
        return send({ operation: 'put', subject: key, problem, effect: () => success(this.#put(key, content)) })
      },
      get: (key, range) =>
        send({ operation: 'get', subject: key, problem: problemOfObjects([key]), effect: () => this.#get(key, range) }),
      delete: ([...keys]) =>
        send({
          operation: 'delete',
          subject: keys.length === 1 ? keys[0]! : `${keys.length} objects`,
          problem: problemOfObjects(keys),
          effect: () => success(this.#delete(keys)),
        }),
      list: (prefix, token = '') =>
        send({
          operation: 'list',
          subject: `${prefix}*`,
          problem: undefined,
          effect: () => success(this.#list(prefix, token)),
        }),
      close: () => {
        isClosed = true
        for (const end of [...pending]) end(unavailable('the store is closed'))
      },
    }
  }

  /** Returns the keys that exist now, in order. Inspection is synchronous, has no faults and is not counted. */
  keys(prefix = ''): string[] {
    return [...this.#objects.keys()].filter((key) => key.startsWith(prefix)).toSorted()
  }

  /** Returns the stored bytes themselves, which the caller must not modify. */
  peek(key: string): Buffer | undefined {
    return this.#objects.get(key)?.content
  }

  /** Flips one bit of an object, by default at a random position. A second call with that position repairs it. */
  corrupt(key: string, position?: number): void {
    const content = assertPresent(this.peek(key), `object ${key} does not exist`)
    content[position ?? this.#random.below(content.length)]! ^= 1
  }

  /** Removes an object without a request, as a lifecycle rule or an operator would. */
  remove(key: string): void {
    const content = this.peek(key)
    if (content !== undefined) this.removed.set(key, content)
    this.#objects.delete(key)
  }

  /** Undoes `remove`. */
  putBack(key: string): void {
    const content = assertPresent(this.removed.get(key), `object ${key} was not removed`)
    this.removed.delete(key)
    this.#objects.set(key, { key, size: content.length, modifiedMs: this.#scheduler.wallMs(), content })
  }

  #serve<T>({ operation, effect }: Call<T>, respond: (outcome: Outcome<T>, delayMs: number) => void): void {
    this.requests[operation]++
    const faults = { ...this.faults }
    const slowMs = this.#happens(faults.slowRate) ? this.#random.unit() * faults.slowMsMax : 0
    const requestMs = faults.latencyMs / 2 + (slowMs > 0 ? this.#random.unit() * slowMs : 0)
    const outcome = (): Outcome<T> => {
      if (faults.outage) return unavailable('the store is down')
      if (faults.denied) return failure({ kind: 'denied', cause: 'access is denied' })
      if (this.#happens(faults.failureRate)) return unavailable('the request failed')
      if ((operation === 'put' || operation === 'delete') && this.#happens(faults.lateWriteRate)) {
        this.#scheduler.after(faults.latencyMs + slowMs + this.#random.unit() * faults.lateWriteMsMax, effect)
        return unavailable('the request timed out')
      }
      const result = effect()
      return this.#happens(faults.lostResponseRate) ? unavailable('the response was lost') : result
    }
    later(this.#scheduler, requestMs, () => respond(outcome(), faults.latencyMs + slowMs - requestMs))
  }

  #happens(rate: number): boolean {
    return rate > 0 && this.#random.unit() < rate
  }

  #put(key: string, content: Buffer): void {
    this.onWrite?.('put', key)
    this.bytes.written += content.length
    this.#recentlyDeleted.delete(key)
    this.#objects.set(key, { key, size: content.length, modifiedMs: this.#scheduler.wallMs(), content })
  }

  #get(key: string, range: Parameters<ObjectStore['get']>[1]): Outcome<Buffer> {
    const content = this.peek(key)
    if (content === undefined) return failure({ kind: 'not-found', cause: 'the object does not exist' })
    const part = range === undefined ? content : content.subarray(range.position, range.position + range.length)
    this.bytes.read += part.length
    const result = range?.allocate?.(part.length) ?? Buffer.allocUnsafe(part.length)
    part.copy(result)
    return success(result)
  }

  #delete(keys: readonly string[]): void {
    for (const key of keys) {
      const stored = this.#objects.get(key)
      if (stored === undefined) continue
      this.onWrite?.('delete', key)
      this.#objects.delete(key)
      if (this.faults.staleListingMs > 0)
        this.#recentlyDeleted.set(key, { object: described(stored), deletedMs: this.#scheduler.wallMs() })
    }
  }

  #list(prefix: string, after: string): ObjectPage {
    const { staleListingMs } = this.faults
    const asOfMs = staleListingMs > 0 ? this.#scheduler.wallMs() - staleListingMs : Infinity
    for (const [key, { deletedMs }] of this.#recentlyDeleted) if (deletedMs <= asOfMs) this.#recentlyDeleted.delete(key)
    const matches = [...this.#objects.values(), ...[...this.#recentlyDeleted.values()].map(({ object }) => object)]
      .filter(({ key, modifiedMs }) => key.startsWith(prefix) && key > after && modifiedMs <= asOfMs)
      .toSorted((a, b) => (a.key < b.key ? -1 : 1))
    const objects = matches.slice(0, this.#pageSize).map(described)
    return { objects, next: matches.length > objects.length ? objects.at(-1)?.key : undefined }
  }
}

function described({ key, size, modifiedMs }: StoredObject): StoredObject {
  return { key, size, modifiedMs }
}

/** A real timer takes at least a millisecond, so a step without delay uses `soon`. */
function later(scheduler: Scheduler, delayMs: number, callback: () => void): void {
  if (delayMs > 0) scheduler.after(delayMs, callback)
  else scheduler.soon(callback)
}
