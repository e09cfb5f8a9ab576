import {
  parseSchema,
  payloadOf,
  readFramed,
  type RegisteredText,
  type ResolvedReference,
  type Schema,
  writeFramed,
} from '@kavka/schemas'

import { StreamsError, TopologyError } from '../types/errors.ts'
import type { RegistrySerdeOptions } from '../types/registry.ts'
import type { Serde, SerdeUse } from '../types/serde.ts'
import { type Format, jsonTextOf } from './registry-formats.ts'
import { nameOf, type Registered, type RegistrySchemas } from './registry-schemas.ts'

/** A serde in Confluent's wire format. `prepare` and `prepareFor` do all requests, so the rest is synchronous. */
export class RegistrySerde<T> implements Serde<T> {
  readonly #schemas: RegistrySchemas
  readonly #format: Format
  readonly #text: RegisteredText | null
  readonly #autoRegister: boolean
  readonly #uses = new Map<string, SerdeUse>()
  /** By topic. */
  readonly #writers = new Map<string, Registered>()
  readonly #writtenSubjects = new Set<string>()
  #own: Schema | null = null

  constructor(schemas: RegistrySchemas, format: Format, options: RegistrySerdeOptions) {
    const { schema, references = [], autoRegister = true } = options
    this.#schemas = schemas
    this.#format = format
    this.#autoRegister = autoRegister
    const text = typeof schema === 'object' ? JSON.stringify(schema) : schema
    this.#text = text === undefined ? null : { schemaType: format.type, schema: text, references }
    if (text !== undefined && references.length === 0) this.#own = this.#parse(text, [])
  }

  async prepare(use: SerdeUse): Promise<void> {
    const subject = `${use.topic}-${use.part}`
    this.#uses.set(use.topic, use)
    if (this.#text !== null) {
      this.#own ??= this.#parse(this.#text.schema, await this.#schemas.references(this.#text, subject, use.signal))
    }
    if (this.#schemas.isMock) return
    if (use.isWritten && !this.#writtenSubjects.has(subject)) await this.#prepareWriter(use, subject)
    if (use.isStored) await this.#schemas.loadSubject(subject, use.signal)
  }

  prepareFor(bytes: Buffer, topic: string, signal?: AbortSignal): Promise<void> | undefined {
    const part = this.#uses.get(topic)?.part ?? 'value'
    const framed = readFramed(bytes, part)
    return framed.ok ? this.#schemas.load(framed.value.schema, `${topic}-${part}`, signal) : undefined
  }

  serialize(value: T, topic: string): Buffer {
    const { id, schema } = this.#writers.get(topic) ?? this.#mockWriter(topic)
    const messageIndexes = this.#format.messageIndexes(schema)
    const payload = schema.encode(jsonTextOf(value, schema.type), { messageIndexes })
    if (!payload.ok) throw new TypeError(`Cannot serialize with schema ${id} for topic ${topic}: ${payload.error}`)
    return writeFramed(id, schema.type, payload.value, messageIndexes)
  }

  deserialize(bytes: Buffer, topic: string): T {
    const use = this.#uses.get(topic)
    const framed = readFramed(bytes, use?.part ?? 'value')
    if (!framed.ok) throw new TypeError(`The data is not in the schema registry's wire format: ${framed.error}`)
    const name = nameOf(framed.value.schema)
    const writer = this.#schemas.cached(framed.value.schema)
    if (writer === undefined && use?.isStored) {
      throw new StreamsError(
        `The store of ${topic} has data of schema ${name}, which its subject did not list; restart the application`,
      )
    }
    if (writer === undefined) throw new RangeError(`Schema ${name} not found in the schema registry`)
    if (writer.type !== this.#format.type) {
      throw new TypeError(`Schema ${name} has the type ${writer.type}, but the serde reads ${this.#format.type}`)
    }
    const payload = payloadOf(framed.value, writer.type)
    const value = payload.ok ? this.#format.read(payload.value, writer, this.#own) : payload
    if (!value.ok) throw new TypeError(`Cannot deserialize data of schema ${name}: ${value.error}`)
    return value.value as T
  }

  #parse(text: string, references: readonly ResolvedReference[]): Schema {
    const parsed = parseSchema(this.#format.type, text, references)
    if (!parsed.ok) throw new TopologyError(`The serde's ${this.#format.type} schema is invalid: ${parsed.error}`)
    this.#format.messageIndexes(parsed.value)
    return parsed.value
  }

  /** The ID for a topic never changes, because it is part of the bytes of each key. */
  async #prepareWriter({ topic, signal }: SerdeUse, subject: string): Promise<void> {
    const writer = await this.#findWriter(subject, signal)
    const known = this.#writers.get(topic)
    if (known !== undefined && known.id !== writer.id) {
      throw new TopologyError(`The keys and values of topic ${topic} have different schemas; create a serde for each`)
    }
    this.#schemas.add(writer)
    this.#writers.set(topic, writer)
    this.#writtenSubjects.add(subject)
  }

  async #findWriter(subject: string, signal: AbortSignal | undefined): Promise<Registered> {
    if (this.#text !== null && this.#own !== null) {
      const id = await this.#schemas.register(this.#text, subject, this.#autoRegister, signal)
      if (id !== null) return { id, schema: this.#own }
      throw new TopologyError(
        `The serde's schema is not registered under subject ${subject}; register it, or enable autoRegister`,
      )
    }
    const latest = await this.#schemas.latest(subject, signal)
    if (latest === null) {
      throw new TopologyError(
        `Subject ${subject} not found; register a schema for it, or set the serde's schema option`,
      )
    }
    if (latest.schema.type !== this.#format.type) {
      throw new TopologyError(
        `Subject ${subject} has the type ${latest.schema.type}, but the serde writes ${this.#format.type}`,
      )
    }
    this.#format.messageIndexes(latest.schema)
    return latest
  }

  #mockWriter(topic: string): Registered {
    if (!this.#schemas.isMock || this.#own === null) {
      throw new StreamsError(
        `The serde has no schema ID for topic ${topic}. If a callback chooses the topic, list it in the topics option of to(). In a test, use the registry URL mock://, or await serde.prepare()`,
      )
    }
    const writer = { id: this.#schemas.mockId(this.#own), schema: this.#own }
    this.#schemas.add(writer)
    this.#writers.set(topic, writer)
    return writer
  }
}
