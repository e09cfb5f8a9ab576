import { StreamsError } from '../types/errors.ts'

/** Normalizes the result of a user's callback. A promise would complete outside the record's transaction. */
export function userResult(result: unknown): unknown {
  if (result instanceof Promise) {
    // The error below stops the application. A rejection must not also crash the process.
    result.catch(() => {})
    throw new StreamsError('A callback returned a promise, but operators are synchronous; use mapValuesAsync()')
  }
  return result ?? null
}

/** A callback that changes its argument and lacks a `return` would otherwise delete the aggregate. */
export function userAggregate(result: unknown): unknown {
  if (result !== undefined) return userResult(result)
  throw new TypeError('The callback returned undefined. Return the new aggregate, or null to delete it')
}

export function userPair(result: unknown): readonly unknown[] {
  if (Array.isArray(userResult(result)) && (result as unknown[]).length === 2) return result as unknown[]
  throw new TypeError('The callback must return a [key, value] pair')
}

/** A string is iterable, but its characters are never what the caller meant. */
export function userIterable(result: unknown): Iterable<unknown> {
  if (typeof userResult(result) === 'object' && Symbol.iterator in Object(result)) return result as Iterable<unknown>
  throw new TypeError('The callback must return an array or another iterable object')
}
