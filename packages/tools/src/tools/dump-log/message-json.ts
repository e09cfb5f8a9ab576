import { formatDouble } from '../../text/format-double.ts'
import type { StoredField } from '../../stored-message.ts'

type Json =
  | null
  | boolean
  | number
  | string
  | ReturnType<typeof JSON.rawJSON>
  | readonly Json[]
  | { readonly [key: string]: Json }

/**
 * Converts a message to Kafka's JSON form: the fields of its version in schema order, omitting tagged fields with
 * default values.
 */
export function messageJson(value: unknown, fields: readonly StoredField[], version: number): Record<string, Json> {
  const present = fields.filter(({ from, to }) => version >= from && version <= to)
  return Object.fromEntries(
    present.flatMap((field) => {
      const json = valueJson((value as Record<string, unknown>)[field.name], field, version)
      const isLeftOut =
        field.taggedFrom !== undefined &&
        version >= field.taggedFrom &&
        JSON.stringify(json) === JSON.stringify(field.default)
      return isLeftOut ? [] : [[field.name, json]]
    }),
  )
}

function valueJson(value: unknown, field: StoredField, version: number): Json {
  if (Buffer.isBuffer(value)) return value.toString('base64')
  if (Array.isArray(value)) return value.map((item) => valueJson(item, field, version))
  // Numbers beyond the safe integers are read as bigint.
  if (typeof value === 'bigint') return JSON.rawJSON(String(value))
  if (field.isFloat === true) return JSON.rawJSON(formatDouble(value as number))
  return value === null || field.fields === undefined ? (value as Json) : messageJson(value, field.fields, version)
}

/** Serializes JSON as Jackson does. */
export function jsonText(value: unknown): string {
  return JSON.stringify(value).replaceAll(/\\u00([0-9a-f]{2})/g, (_, digits: string) => `\\u00${digits.toUpperCase()}`)
}
