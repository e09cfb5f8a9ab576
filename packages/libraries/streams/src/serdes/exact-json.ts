/** Finds the values that `JSON.stringify` changes without an error. */
import { types } from 'node:util'

export interface LostValue {
  readonly value: unknown
  readonly path: readonly string[]
  /** What to write in its place. */
  readonly expected: string
}

/** `text` is the JSON of `value`. Each lost value leaves `null` or `{}`, so most texts need no search. */
export function lostValueIn(value: unknown, text: string): LostValue | null {
  return text.includes('null') || text.includes('{}') ? search(value, '') : null
}

function search(given: unknown, key: string): LostValue | null {
  const isObject = typeof given === 'object' && given !== null
  const value: unknown = isObject && 'toJSON' in given && typeof given.toJSON === 'function' ? given.toJSON(key) : given
  if (typeof value === 'number') return Number.isFinite(value) ? null : { value, path: [], expected: 'a finite number' }
  if (value === null)
    return isObject && types.isDate(given) ? { value: given, path: [], expected: 'a valid date' } : null
  if (typeof value !== 'object') return null
  const names = Object.keys(value)
  if (names.length === 0 && hasHiddenContent(value)) return { value, path: [], expected: 'an array or a plain object' }
  for (const name of names) {
    const lost = search((value as Record<string, unknown>)[name], name)
    if (lost !== null) return { ...lost, path: [name, ...lost.path] }
  }
  return null
}

/** Such as a Map, a Set, an iterator, a Promise or an Error. */
function hasHiddenContent(value: object): boolean {
  return !Array.isArray(value) && Object.prototype.toString.call(value) !== '[object Object]'
}
