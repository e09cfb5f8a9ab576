/** Decodes the keys and values of one scan with the schemas that its caller may read. */
import type { ConsumerRecord } from '@kavka/client'
import type { ParsedSchema, RegistryResult } from '@kavka/schema-registry'
import type { Framed, RecordPart } from '@kavka/schemas'
import type { Payload } from '../contracts/records.ts'
import type { RegistryAccess } from './caller-registry.ts'

export type Decoding = Pick<Payload, 'decoded' | 'decodeError'>

const PARTS = ['key', 'value'] as const

export class RecordDecoder {
  readonly #access: RegistryAccess
  readonly #bytesMax: number
  /** Only registered schemas are kept, because binary keys without a schema can look like any number of IDs. */
  readonly #schemas = new Map<string, RegistryResult<ParsedSchema>>()
  readonly #decodings = new WeakMap<object, Partial<Record<RecordPart, Decoding>>>()
  #isCaughtUp = false

  /** Decoded text is kept up to `bytesMax`. A filter always sees all of it. */
  constructor(access: RegistryAccess, bytesMax: number) {
    this.#access = access
    this.#bytesMax = bytesMax
  }

  /** Returns the record with JSON text in place of each decoded part. It waits only for a schema's first use. */
  decode(record: ConsumerRecord): ConsumerRecord | Promise<ConsumerRecord> {
    let view = record
    const decodings: Partial<Record<RecordPart, Decoding>> = {}
    for (const part of PARTS) {
      const bytes = record[part]
      const framed = bytes === null ? null : this.#access.formats.readFramed(bytes, part, record.headers)
      if (!framed?.ok) continue
      const schema = this.#schemaOf(framed.value, `${record.topic}-${part}`)
      if (schema instanceof Promise) return schema.then(() => this.decode(record))
      if (schema === null) continue
      const [decoding, json] = schema.ok
        ? this.#decode(framed.value, schema.value)
        : [{ decodeError: schema.error.message }, null]
      decodings[part] = decoding
      if (json !== null) view = { ...view, [part]: json }
    }
    this.#decodings.set(record, decodings)
    return view
  }

  /** The outcome of `decode` for this record. */
  decodingOf(record: object, part: RecordPart): Decoding {
    return this.#decodings.get(record)?.[part] ?? {}
  }

  /** Returns null for an unknown schema, and a promise if the call must be repeated after it. */
  #schemaOf({ schema }: Framed, subject: string): RegistryResult<ParsedSchema> | null | Promise<unknown> {
    const { registry, asCaller } = this.#access
    const name = 'id' in schema ? schema.id : schema.guid
    // The subject selects the context, in which the ID is unique.
    const key = `${subject} ${name}`
    const cached = this.#schemas.get(key)
    if (cached !== undefined) return cached
    const known = (): unknown =>
      typeof name === 'number' ? registry.knownById(name, subject) : registry.knownByGuid(name)
    if (registry.isSlowToParse(name, subject) || known() !== null) {
      const allowed = typeof name === 'number' ? asCaller.schemaById(name, subject) : asCaller.schemaByGuid(name)
      return allowed.then((result) => this.#schemas.set(key, result))
    }
    // The scanned records were written before the scan began, so one catch-up covers all of their schemas.
    if (this.#isCaughtUp) return null
    this.#isCaughtUp = true
    return registry.catchUp()
  }

  #decode(framed: Framed, { id, schema }: ParsedSchema): [Decoding, Buffer | null] {
    const payload = this.#access.formats.payloadOf(framed, schema.type)
    const json = payload.ok
      ? schema.decode(payload.value.payload, { ...payload.value, logicalTypes: 'readable' })
      : payload
    if (!json.ok) return [{ decodeError: `The bytes do not match schema ${id}: ${json.error}` }, null]
    const bytes = Buffer.from(json.value)
    let end = Math.min(bytes.length, this.#bytesMax)
    // A prefix must not end inside a character.
    while (((bytes[end] ?? 0) & 0xc0) === 0x80) end--
    const text = { json: bytes.toString('utf8', 0, end), truncated: end < bytes.length }
    return [{ decoded: { schemaId: id, schemaType: schema.type, ...text } }, bytes]
  }
}
