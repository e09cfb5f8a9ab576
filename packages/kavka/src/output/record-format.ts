/** Formats records with templates such as `%k=%v\n`. */
import type { ConsumerRecord } from '@kavka/client'
import { jsonLineOf } from '@kavka/records'
import { UsageError } from '../usage-error.ts'

/** Keys, values and header values stay bytes: decoding them as UTF-8 would corrupt binary data. */
type Part = string | Uint8Array
type Field = (record: ConsumerRecord, nullText: string) => Part

const FIELDS: Readonly<Record<string, Field>> = {
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ offset }) => String(offset),
  d: ({ timestamp }) => (timestamp < 0 ? '-' : new Date(timestamp).toISOString()),
  k: ({ key }, nullText) => key ?? nullText,
  v: ({ value }, nullText) => value ?? nullText,
  h: ({ headers }, nullText) =>
    joined(headers.flatMap(({ key, value }, index) => [`${index > 0 ? ',' : ''}${key}=`, value ?? nullText])),
  '%': () => '%',
}
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '0': '\0', '\\': '\\' }

/** A key or value with a schema ID (or GUID) has been replaced by its JSON text. */
export interface DecodedRecord extends ConsumerRecord {
  readonly keySchemaId?: number | string
  readonly valueSchemaId?: number | string
}

type Formatter = (record: DecodedRecord) => Buffer

/**
 * `json`: one object per line. Null: the value, preceded by the key and a tab if there is a key. Any other format gets
 * a trailing newline unless it ends with `\n`, `\0` or `\c` (no terminator). `nullText` stands for a null key,
 * value or header value.
 */
export function formatterOf(format: string | null, nullText = ''): Formatter {
  if (format === null)
    return ({ key, value }) => joined([...(key === null ? [] : [key, '\t']), value ?? nullText, '\n'])
  if (format === 'json') return (record) => Buffer.from(jsonLineOf(record))
  const tokens = [...format.matchAll(/%(.)|\\(.)|[^%\\]+|[%\\]$/gsu)]
  const lastEscape = tokens.at(-1)?.[2] ?? ''
  const fields = (lastEscape === 'c' ? tokens.slice(0, -1) : tokens).map(([text, field, escape]): Field => {
    if (field !== undefined) return fieldOf(field)
    const literal = Buffer.from(escape === undefined ? text : (ESCAPES[escape] ?? text))
    return () => literal
  })
  const end = ['n', '0', 'c'].includes(lastEscape) ? '' : '\n'
  return (record) => joined([...fields.map((field) => field(record, nullText)), end])
}

function joined(parts: readonly Part[]): Buffer {
  return Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)))
}

function fieldOf(letter: string): Field {
  const field = Object.hasOwn(FIELDS, letter) ? FIELDS[letter] : undefined
  if (field === undefined)
    throw new UsageError(
      `kavka: unknown --format placeholder %${letter}; valid placeholders: ${Object.keys(FIELDS)
        .map((one) => `%${one}`)
        .join(' ')}`,
    )
  return field
}
