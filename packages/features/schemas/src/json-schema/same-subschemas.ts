/** Compares two subschemas keyword by keyword, through their references. Annotations such as `title` do not count. */
import { JsonNumber } from '../json/json-value.ts'
import { isPauseDue, type Steps } from '../steps.ts'
import { compareNumbers } from './decimal.ts'
import type { Nested } from './differences.ts'
import { Pattern } from './pattern.ts'
import type { Subschema } from './subschema.ts'

/** `withAnchors` also compares the targets that a dynamic reference may select. */
export function* areSame(one: Subschema, other: Subschema, nested: Nested, withAnchors = false): Steps<boolean> {
  const seen = new Map<object, Set<object>>()
  const pending: [unknown, unknown][] = [[one, other]]
  for (const [left, right] of pending) {
    if (isPauseDue()) yield
    if (left === right) continue
    if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false
    const partners = seen.get(left) ?? new Set()
    if (partners.has(right)) continue
    seen.set(left, partners.add(right))
    if (left instanceof JsonNumber && right instanceof JsonNumber) {
      if (compareNumbers(left, right) !== 0) return false
      continue
    }
    const [members, others] = [membersOf(left, withAnchors), membersOf(right, withAnchors)]
    if (members.size !== others.size) return false
    nested.spend(members.size / 4)
    for (const [key, member] of members) {
      if (!others.has(key)) return false
      pending.push([member, others.get(key)])
    }
  }
  return true
}

function membersOf(value: object, withAnchors: boolean): ReadonlyMap<unknown, unknown> {
  if (value instanceof Map) return value
  if (value instanceof Set || Array.isArray(value)) return new Map<unknown, unknown>(value.entries())
  if (value instanceof Pattern) return new Map([['source', value.source]])
  if (!('location' in value)) return new Map(Object.entries(value))
  const { json, location: _, dynamicAnchors, allowed, ...keywords } = value as Subschema
  return new Map<string, unknown>([
    ...Object.entries(keywords),
    ['isNever', json === false],
    ['allowed', allowed && new Set(allowed.keys())],
    ['dynamicAnchors', withAnchors ? dynamicAnchors : undefined],
  ])
}
