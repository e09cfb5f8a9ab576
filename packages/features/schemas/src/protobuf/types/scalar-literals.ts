/** Converts between scalar values and their spelling in options and defaults. */
import type { OptionValue } from '../syntax/syntax-tree.ts'
import { parseInteger } from '../syntax/tokens.ts'
import { type Field, floatText, integerValue, type Value } from './linked-types.ts'

/** Returns null if the value does not fit the field. */
export function readLiteral(field: Field, value: OptionValue): Value | null {
  if (value.kind === 'string') {
    return field.kind === 'bytes' ? value.bytes : field.kind === 'string' ? value.bytes.toString() : null
  }
  if (value.kind !== 'literal' || field.message !== null || field.kind === 'string' || field.kind === 'bytes')
    return null
  const { text } = value
  if (field.kind === 'bool') return /^([Tt]rue|t|1)$/.test(text) ? true : /^([Ff]alse|f|0)$/.test(text) ? false : null
  if (field.kind === 'float' || field.kind === 'double') {
    const number = readFloat(text)
    return number !== null && field.kind === 'float' ? Math.fround(number) : number
  }
  const integer = parseInteger(text)
  return integer === null ? (field.enum?.numbers.get(text) ?? null) : integerValue(field.kind, integer)
}

export function readFloat(text: string): number | null {
  if (/^-?nan$/i.test(text)) return Number.NaN
  if (/^-?inf(inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity
  const number = Number((text === '-0' ? null : parseInteger(text)) ?? text.replace(/f$/i, ''))
  return Number.isNaN(number) ? null : number
}

export function writeLiteral(field: Field, value: Value): OptionValue {
  if (typeof value === 'string' || value instanceof Uint8Array) return { kind: 'string', bytes: Buffer.from(value) }
  if (typeof value !== 'number') return { kind: 'literal', text: String(value) }
  if (!Number.isFinite(value))
    return { kind: 'literal', text: Number.isNaN(value) ? 'nan' : value > 0 ? 'inf' : '-inf' }
  return { kind: 'literal', text: field.enum?.names.get(value) ?? floatText(field.kind, value) }
}
