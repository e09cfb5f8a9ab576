/** Prints records as JSON Lines, or with templates such as `%k=%v\n`. */
import type { ConsumerRecord } from '@kavka/client'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { DecodedRecord } from '../codecs/record-decoder.ts'
import { jsonLineOf } from '../json-lines/line-writer.ts'
import type { JsonLineRecord } from '../json-lines/line-writer.ts'
import { PrintBuffer } from './print-buffer.ts'

type Printed = ConsumerRecord & Partial<DecodedRecord>
/** Keys, values and header values stay bytes: decoding them as UTF-8 would corrupt binary data. */
type Field = (record: Printed, output: PrintBuffer, nullText: string) => void

const FIELDS: Readonly<Record<string, Field>> = {
  t: ({ topic }, output) => output.add(topic),
  p: ({ partition }, output) => output.add(String(partition)),
  o: ({ offset }, output) => output.add(String(offset)),
  d: ({ timestamp }, output) => output.add(timestamp < 0 ? '-' : (new Date(timestamp).toJSON() ?? String(timestamp))),
  k: ({ key, decodedKey }, output, nullText) => output.add(decodedKey?.json ?? key ?? nullText),
  v: ({ value, decodedValue }, output, nullText) => output.add(decodedValue?.json ?? value ?? nullText),
  h({ headers }, output, nullText) {
    for (const [index, { key, value }] of headers.entries()) {
      output.add(`${index > 0 ? ',' : ''}${key}=`)
      output.add(value ?? nullText)
    }
  },
  '%': (_, output) => output.add('%'),
}
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '0': '\0', '\\': '\\' }

const keyAndValue: Field = ({ key, value, decodedKey, decodedValue }, output, nullText) => {
  if (key !== null) {
    output.add(decodedKey?.json ?? key)
    output.add('\t')
  }
  output.add(decodedValue?.json ?? value ?? nullText)
  output.add('\n')
}

export class RecordPrinter {
  readonly #fields: readonly Field[]
  readonly #nullText: string
  readonly #output = new PrintBuffer()

  private constructor(fields: readonly Field[], nullText: string) {
    this.#fields = fields
    this.#nullText = nullText
  }

  static ofJsonLines(): RecordPrinter {
    return new RecordPrinter([(record, output) => output.add(jsonLineOf(withJson(record)))], '')
  }

  /**
   * Without a template, it prints the value, preceded by the key and a tab if there is a key. A template gets a
   * trailing newline unless it ends with `\n`, `\0` or `\c` (no terminator). `nullText` stands for a null key, value or
   * header value.
   */
  static ofTemplate(template: string | null, nullText = ''): Result<RecordPrinter, string> {
    if (template === null) return success(new RecordPrinter([keyAndValue], nullText))
    const tokens = [...template.matchAll(/%(.)|\\(.)|[^%\\]+|[%\\]$/gsu)]
    const unknown = tokens.find(([, letter]) => letter !== undefined && !Object.hasOwn(FIELDS, letter))
    if (unknown !== undefined)
      return failure(
        `unknown --format placeholder ${unknown[0]}; valid placeholders: %${Object.keys(FIELDS).join(' %')}`,
      )
    const lastEscape = tokens.at(-1)?.[2] ?? ''
    const fields = (lastEscape === 'c' ? tokens.slice(0, -1) : tokens).map(([text, letter, escape]) =>
      letter === undefined ? literal(ESCAPES[escape ?? ''] ?? text) : FIELDS[letter]!,
    )
    return success(
      new RecordPrinter(['n', '0', 'c'].includes(lastEscape) ? fields : [...fields, literal('\n')], nullText),
    )
  }

  /** The result is valid until the next call. */
  print(records: readonly Printed[]): Buffer {
    for (const record of records) for (const field of this.#fields) field(record, this.#output, this.#nullText)
    return this.#output.take()
  }
}

function withJson(record: Printed): JsonLineRecord {
  const key = record.decodedKey?.json == null ? undefined : record.decodedKey
  const value = record.decodedValue?.json == null ? undefined : record.decodedValue
  if (key === undefined && value === undefined) return record
  const { topic, partition, offset, timestamp, headers, transaction } = record as JsonLineRecord
  return {
    topic,
    partition,
    offset,
    timestamp,
    headers,
    transaction,
    key: key === undefined ? record.key : key.json,
    value: value === undefined ? record.value : value.json,
    keySchemaId: key?.schemaId,
    valueSchemaId: value?.schemaId,
  }
}

function literal(text: string): Field {
  return (_, output) => output.add(text)
}
