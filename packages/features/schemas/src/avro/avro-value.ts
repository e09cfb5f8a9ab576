/** Reads a payload as a JavaScript value of a reader's type, by Avro's rules of schema resolution. */
import { type Json, JsonNumber, type JsonObject } from '../json/json-value.ts'
import { parseJson } from '../json/parse-json.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { reject } from '../rejection.ts'
import { corresponds, writerFieldsOf } from './avro-compatibility.ts'
import { decodeAvro } from './avro-decoder.ts'
import { encodeAvro } from './avro-encoder.ts'
import { type AvroType, branchName, describeType, type RecordType, type UnionType } from './avro-type.ts'

/** Bytes become a Buffer, and a union becomes the value of its branch. A `number` must be exact. */
export class AvroValueReader {
  readonly #longs: 'number' | 'bigint'

  constructor(longs: 'number' | 'bigint') {
    this.#longs = longs
  }

  read(reader: AvroType, writer: AvroType, payload: Uint8Array, path = branchName(reader)): unknown {
    const text = decodeAvro(writer, payload, 'wrapped')
    return this.#value(reader, writer, parseJson(text, { nestingMax: 2 * SCHEMA_LIMITS.payloadNesting + 1 }), path)
  }

  #value(reader: AvroType, writer: AvroType, json: Json, path: string): unknown {
    if (writer.kind === 'union') return this.#value(reader, ...writtenBranch(writer, json), path)
    const type = readerTypeFor(reader, writer)
    switch (type?.kind) {
      case undefined:
        return reject(`${path}: the reader's ${describeType(reader)} cannot read the writer's ${describeType(writer)}`)
      case 'int':
      case 'float':
      case 'double':
        return json instanceof JsonNumber ? json.value : Number(json)
      case 'long':
        return this.#long(json as JsonNumber, path)
      case 'string':
        return writer.kind === 'bytes' ? Buffer.from(json as string, 'latin1').toString() : json
      case 'bytes':
      case 'fixed':
        return Buffer.from(json as string, writer.kind === 'string' ? 'utf8' : 'latin1')
      case 'enum':
        if (type.indexes.has(json as string)) return json
        return type.default ?? reject(`${path}: the reader's enum ${type.fullName} has no symbol ${json as string}`)
      case 'array':
      case 'map': {
        const item = (each: Json) => this.#value(type.element, (writer as typeof type).element, each, path)
        if (Array.isArray(json)) return json.map(item)
        return Object.fromEntries([...(json as JsonObject)].map(([key, each]) => [key, item(each)]))
      }
      case 'record':
        return this.#record(type, writer as RecordType, json as JsonObject)
      case 'null':
      case 'boolean':
      case 'union':
        return json
    }
  }

  #long({ text, value }: JsonNumber, path: string): number | bigint {
    if (this.#longs === 'bigint') return BigInt(text)
    return Number.isSafeInteger(value) ? value : reject(`${path}: ${text} does not fit a number; read longs as bigint`)
  }

  #record(reader: RecordType, writer: RecordType, json: JsonObject): object {
    const entries = reader.fields.map((field): [string, unknown] => {
      const path = `${reader.name}.${field.name}`
      const [written] = writerFieldsOf(field, writer)
      if (written) return [field.name, this.#value(field.type, written.type, json.get(written.name) ?? null, path)]
      if (field.default === undefined) reject(`${path}: the writer has no such field, and the reader has no default`)
      // The encoder chooses the union branches of a default, and fills in nested defaults.
      const payload = encodeAvro(field.type, field.default, SCHEMA_LIMITS.textBytes)
      return [field.name, this.read(field.type, field.type, payload, path)]
    })
    return Object.fromEntries(entries)
  }
}

function writtenBranch({ branches }: UnionType, json: Json): [AvroType, Json] {
  const [name, value]: [string, Json] = json instanceof Map ? [...json][0]! : ['null', null]
  return [branches.find((branch) => branchName(branch) === name)!, value]
}

function readerTypeFor(reader: AvroType, writer: AvroType): AvroType | undefined {
  const candidates = (reader.kind === 'union' ? reader.branches : [reader]).filter(
    (type) => corresponds(type, writer) && (type.kind !== 'fixed' || type.size === (writer as typeof type).size),
  )
  return candidates.find((type) => branchName(type) === branchName(writer)) ?? candidates[0]
}
