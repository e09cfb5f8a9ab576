/** Checks of the names, numbers and lists in admin calls. `name` is the path of the argument. */
import { inspect } from 'node:util'
import { invalid, numberOf } from '../base/arguments.ts'

const INT32_MAX = 2 ** 31 - 1
const TIMEOUT_DEFAULT_MS = 5_000

export function textOf(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '') throw unexpected(name, 'a non-empty string', value)
  return value
}

/** Accepts decimal text, because such values often come from the environment. */
export function integerOf(name: string, value: unknown, min = 0): number {
  const number = typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value
  if (typeof number !== 'number' || !Number.isInteger(number) || number < min || number > INT32_MAX)
    throw unexpected(name, `a 32-bit integer of at least ${min}`, value)
  return number
}

/** The time that the broker waits for the controller. */
export function timeoutOf(value: unknown): number {
  return Math.min(INT32_MAX, Math.ceil(numberOf('timeout', value, TIMEOUT_DEFAULT_MS)))
}

export function enumOf(name: string, value: unknown, values: Readonly<Record<string, number>>): number {
  if (typeof value === 'number' && Object.values(values).includes(value)) return value
  const choices = Object.entries(values).map(([key, one]) => `${one} (${key})`)
  throw unexpected(name, `one of ${choices.join(', ')}`, value)
}

/** Converts each item. `convert` receives the item's path, such as `topics[2]`. */
export function listOf<Item, Result>(
  name: string,
  items: readonly Item[],
  convert: (name: string, item: Item) => Result,
): Result[] {
  if (!Array.isArray(items)) throw unexpected(name, 'an array', items)
  return Array.from(items as readonly Item[], (item, index) => {
    if (item === null || item === undefined) throw unexpected(`${name}[${index}]`, 'a value', item)
    return convert(`${name}[${index}]`, item)
  })
}

export function nonEmptyListOf<Item, Result>(...list: Parameters<typeof listOf<Item, Result>>): Result[] {
  const results = listOf(...list)
  if (results.length === 0) throw unexpected(list[0], 'a non-empty array', results)
  return results
}

export function checkDistinct(name: string, keys: readonly (string | number)[]): void {
  const seen = new Set<string | number>()
  for (const key of keys) {
    if (seen.has(key)) throw invalid(`Invalid ${name}: it has multiple entries for ${inspect(key)}`)
    seen.add(key)
  }
}

export function unexpected(name: string, expected: string, value: unknown): Error {
  return invalid(`Invalid ${name}: expected ${expected}, but received ${inspect(value)}`)
}
