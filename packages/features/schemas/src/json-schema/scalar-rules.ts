/** The keywords that look at one value without descending into it. Each function returns a reason, or null. */
import { type Datum, describeJson, exactNumber, isNumber, type JsonNumber } from '../json/json-value.ts'
import { compareNumbers, isMultiple, isWhole } from './decimal.ts'
import type { JsonType, Subschema } from './subschema.ts'

export function typeOf(value: Datum): JsonType {
  if (typeof value === 'string') return 'string'
  if (typeof value === 'boolean') return 'boolean'
  if (value === null) return 'null'
  return isNumber(value) ? 'number' : Array.isArray(value) ? 'array' : 'object'
}

export function typeViolation({ types, needsIntegerLiteral }: Subschema, value: Datum): string | null {
  if (types === undefined || types.includes(typeOf(value))) return null
  if (isNumber(value) && types.includes('integer')) {
    if (Number.isSafeInteger(value)) return null
    if (needsIntegerLiteral ? exactNumber(value).isIntegerLiteral : isWhole(exactNumber(value))) return null
  }
  return `expected ${types.join(' or ')}, found ${typeOf(value)}`
}

export function numberViolation(schema: Subschema, value: JsonNumber): string | null {
  const { minimum, maximum, exclusiveMinimum: above, exclusiveMaximum: below, multipleOf } = schema
  const must = (relation: string, bound: JsonNumber): string => `the number must be ${relation} ${describeJson(bound)}`
  if (minimum && compareNumbers(value, minimum) < 0) return must('at least', minimum)
  if (maximum && compareNumbers(value, maximum) > 0) return must('at most', maximum)
  if (above && compareNumbers(value, above) <= 0) return must('greater than', above)
  if (below && compareNumbers(value, below) >= 0) return must('less than', below)
  return multipleOf && !isMultiple(value, multipleOf) ? must('a multiple of', multipleOf) : null
}

export function countViolation(count: number, unit: string, min = 0, max = Infinity): string | null {
  if (count < min) return `expected at least ${min} ${unit}, found ${count}`
  return count > max ? `expected at most ${max} ${unit}, found ${count}` : null
}

export function codePointCount(text: string): number {
  let count = 0
  for (let at = 0; at < text.length; at += (text.codePointAt(at) as number) > 0xffff ? 2 : 1) count++
  return count
}
