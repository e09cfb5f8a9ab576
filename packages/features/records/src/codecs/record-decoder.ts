/** Decodes keys and values in Confluent's wire format to JSON text. It waits only for the first use of a schema. */
import type { ConsumerRecord } from '@kavka/client'
import type { Result } from '@kavka/kernel'
import type { CodecOptions, RecordPart, Schema, SchemaType } from '@kavka/schemas'
import { payloadOf, readFramed } from '@kavka/schemas/wire'

/** The ID or the GUID of a schema. */
export type SchemaName = number | string

/** Null if the schema is not registered. A failure says why the reader cannot use the schema. */
export type SchemaLookup = Result<{ readonly id: SchemaName; readonly schema: Schema }, string> | null

/** `subject` selects the context, in which an ID is unique. A rejection ends the reading. */
export type SchemaSource = (name: SchemaName, subject: string) => SchemaLookup | Promise<SchemaLookup>

export interface Decoded {
  /** Has no white space between its tokens. */
  readonly json: string
  readonly schemaId: SchemaName
  readonly schemaType: SchemaType
}

export interface Undecoded {
  readonly json: null
  /** Null for the cause `unframed`. */
  readonly schemaId: SchemaName | null
  readonly cause: 'unframed' | 'unregistered' | 'unusable' | 'mismatch'
  readonly reason: string
}

export type Decoding = Decoded | Undecoded

/** `key` and `value` keep their bytes. A decoding is null if its part is null. */
export interface DecodedRecord extends ConsumerRecord {
  readonly decodedKey: Decoding | null
  readonly decodedValue: Decoding | null
}

export interface DecoderOptions extends Pick<CodecOptions, 'unions' | 'logicalTypes'> {
  /** Called for a key or value that names a schema, but cannot be decoded with it. */
  readonly onUndecoded?: (record: ConsumerRecord, part: RecordPart, undecoded: Undecoded) => void
}

type Encoded = Pick<ConsumerRecord, 'topic' | 'key' | 'value' | 'headers'>

/** Binary keys without a schema can look like any number of IDs. */
const UNREGISTERED_NAMES_MAX = 10_000

/** A decoder caches schemas, and with them the permission to read them. */
export class RecordDecoder {
  readonly #source: SchemaSource
  readonly #options: DecoderOptions
  /** By part, topic and name. */
  readonly #lookups = {
    key: new Map<string, Map<SchemaName, SchemaLookup>>(),
    value: new Map<string, Map<SchemaName, SchemaLookup>>(),
  }
  #unregistered: [Map<SchemaName, SchemaLookup>, SchemaName][] = []

  constructor(source: SchemaSource, options: DecoderOptions = {}) {
    this.#source = source
    this.#options = options
  }

  /** Returns a promise only if a schema must be fetched. */
  decode(record: ConsumerRecord): DecodedRecord | Promise<DecodedRecord> {
    const key = this.decodePart(record, 'key')
    if (key instanceof Promise) return key.then(() => this.decode(record))
    const value = this.decodePart(record, 'value')
    return value instanceof Promise
      ? value.then((fetched) => this.#view(record, key, fetched))
      : this.#view(record, key, value)
  }

  async decodeAll(records: readonly ConsumerRecord[]): Promise<DecodedRecord[]> {
    const views: DecodedRecord[] = []
    for (const record of records) {
      const view = this.decode(record)
      views.push(view instanceof Promise ? await view : view)
    }
    return views
  }

  /** Returns a promise only if the schema must be fetched. */
  decodePart(record: Encoded, part: RecordPart): Decoding | null | Promise<Decoding | null> {
    const bytes = part === 'key' ? record.key : record.value
    if (bytes === null) return null
    const framed = readFramed(bytes, part, record.headers)
    if (!framed.ok) return undecoded(null, 'unframed', framed.error)
    const identifier = framed.value.schema
    const name = 'id' in identifier ? identifier.id : identifier.guid
    const found = this.#lookUp(name, record.topic, part)
    if (found instanceof Promise) return found.then(() => this.decodePart(record, part))
    if (found === null) return undecoded(name, 'unregistered', `schema ${name} is not registered`)
    if (!found.ok) return undecoded(name, 'unusable', found.error)
    const { id, schema } = found.value
    const body = payloadOf(framed.value, schema.type)
    if (!body.ok) return undecoded(id, 'mismatch', body.error)
    const { unions = 'plain', logicalTypes = 'underlying' } = this.#options
    const json = schema.decode(body.value.payload, { messageIndexes: body.value.messageIndexes, unions, logicalTypes })
    return json.ok ? { json: json.value, schemaId: id, schemaType: schema.type } : undecoded(id, 'mismatch', json.error)
  }

  #view(record: ConsumerRecord, decodedKey: Decoding | null, decodedValue: Decoding | null): DecodedRecord {
    this.#report(record, 'key', decodedKey)
    this.#report(record, 'value', decodedValue)
    // A spread takes several times as long.
    const { topic, partition, offset, timestamp, timestampType, leaderEpoch, key, value, headers } = record
    return {
      topic,
      partition,
      offset,
      timestamp,
      timestampType,
      leaderEpoch,
      key,
      value,
      headers,
      decodedKey,
      decodedValue,
    }
  }

  #report(record: ConsumerRecord, part: RecordPart, decoding: Decoding | null): void {
    if (decoding?.json === null && decoding.cause !== 'unframed') this.#options.onUndecoded?.(record, part, decoding)
  }

  #lookUp(name: SchemaName, topic: string, part: RecordPart): SchemaLookup | Promise<SchemaLookup> {
    const lookups = (part === 'key' ? this.#lookups.key : this.#lookups.value).getOrInsertComputed(topic, newLookups)
    const cached = lookups.get(name)
    if (cached !== undefined) return cached
    const found = this.#source(name, `${topic}-${part}`)
    return found instanceof Promise
      ? found.then((fetched) => this.#keep(lookups, name, fetched))
      : this.#keep(lookups, name, found)
  }

  #keep(lookups: Map<SchemaName, SchemaLookup>, name: SchemaName, found: SchemaLookup): SchemaLookup {
    if (found === null) {
      if (this.#unregistered.length >= UNREGISTERED_NAMES_MAX) {
        for (const [map, each] of this.#unregistered) map.delete(each)
        this.#unregistered = []
      }
      this.#unregistered.push([lookups, name])
    }
    lookups.set(name, found)
    return found
  }
}

function newLookups(): Map<SchemaName, SchemaLookup> {
  return new Map()
}

function undecoded(schemaId: SchemaName | null, cause: Undecoded['cause'], reason: string): Undecoded {
  return { json: null, schemaId, cause, reason }
}
