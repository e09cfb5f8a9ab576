/** Converts between JavaScript values and the payloads of the registry's three formats. */
import { types } from 'node:util'

import { failure, type Result, success } from '@kavka/kernel'
import { type Payload, protobufMessages, readAvroValue, type Schema, type SchemaType } from '@kavka/schemas'

import { TopologyError } from '../types/errors.ts'
import { parseExactly } from './long-numbers.ts'

export interface Format {
  readonly type: SchemaType
  /** Selects the Protobuf message that values are written as. */
  messageIndexes(schema: Schema): readonly number[]
  /** `reader` is the application's own schema, if it has one. */
  read(payload: Payload, writer: Schema, reader: Schema | null): Result<unknown, string>
}

const FIRST_MESSAGE = [0]

export function avroFormat(longs: 'number' | 'bigint'): Format {
  return {
    type: 'AVRO',
    messageIndexes: () => FIRST_MESSAGE,
    read: ({ payload }, writer, reader) => readAvroValue(reader ?? writer, writer, payload, longs),
  }
}

export const JSON_SCHEMA_FORMAT: Format = {
  type: 'JSON',
  messageIndexes: () => FIRST_MESSAGE,
  read: ({ payload }, writer) => parsed(writer.decode(payload)),
}

export function protobufFormat(message: string | undefined): Format {
  const known = new WeakMap<Schema, readonly number[]>()
  const messageIndexes = (schema: Schema): readonly number[] => {
    const indexes = known.get(schema) ?? findMessage(schema, message)
    known.set(schema, indexes)
    return indexes
  }
  return {
    type: 'PROTOBUF',
    messageIndexes,
    read({ payload, messageIndexes: written }, writer, reader) {
      if (reader === null && message === undefined) return parsed(writer.decode(payload, { messageIndexes: written }))
      const schema = reader ?? writer
      const actual = writer.recordName(written)
      const isExpected =
        reader === null ? `.${actual}`.endsWith(`.${message}`) : actual === reader.recordName(messageIndexes(reader))
      if (!isExpected) return failure(`it is a message of type ${actual}, not ${message ?? schema.recordName()}`)
      return parsed(schema.decode(payload, { messageIndexes: reader === null ? written : messageIndexes(reader) }))
    },
  }
}

/** The JSON text that the schema's encoder takes. Nothing that `JSON.stringify` would silently change passes. */
export function jsonTextOf(value: unknown, type: SchemaType): string {
  const text: string | undefined = JSON.stringify(
    value,
    function (this: Record<string, unknown>, key, converted: unknown) {
      const given = this[key]
      if (typeof given === 'bigint') return JSON.rawJSON(String(given))
      if (types.isUint8Array(given)) return Buffer.from(given).toString(type === 'AVRO' ? 'latin1' : 'base64')
      if (converted === null && types.isDate(given))
        throw new TypeError(`Cannot serialize ${key === '' ? 'the value' : `property ${key}`}: it is an invalid date`)
      const isNonFinite = typeof given === 'number' && !Number.isFinite(given)
      if (isNonFinite && type !== 'JSON') return String(given)
      if (!isNonFinite && !types.isMap(given) && !types.isSet(given)) return converted
      const what = isNonFinite ? String(given) : 'a Map or a Set; use an object or an array'
      throw new TypeError(`Cannot serialize ${key === '' ? 'the value' : `property ${key}`}: it is ${what}`)
    },
  )
  if (text === undefined) throw new TypeError(`Cannot serialize a value of type ${typeof value}`)
  return text
}

function parsed(json: Result<string, string>): Result<unknown, string> {
  return json.ok ? success(parseExactly(json.value)) : json
}

function findMessage(schema: Schema, name: string | undefined): readonly number[] {
  if (name === undefined) return FIRST_MESSAGE
  const messages = protobufMessages(schema)
  const matches = messages.has(name) ? [name] : [...messages.keys()].filter((each) => each.endsWith(`.${name}`))
  if (matches.length === 1) return messages.get(matches[0]!)!
  const names = [...messages.keys()].join(', ')
  throw new TopologyError(`protobuf(): ${name} does not name one message of the schema; choose from ${names}`)
}
