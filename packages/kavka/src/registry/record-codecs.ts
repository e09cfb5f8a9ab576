/** Encodes the records of `kavka produce` and decodes those of `kavka consume`, in Confluent's wire format. */
import { isUtf8 } from 'node:buffer'
import type { ConsumerRecord, ProducerRecord } from '@kavka/client'
import { failure, type Result, success, visibleText } from '@kavka/kernel'
import {
  type CodecOptions,
  payloadOf,
  protobufMessages,
  readFramed,
  type RecordPart,
  type Schema,
  SCHEMA_ID_HEADERS,
  type SchemaIdentifier,
  writeFramed,
} from '@kavka/schemas'
import type { DecodedRecord } from '../output/record-format.ts'
import type { RegistryOptions } from '../session/registry-options.ts'
import { UsageError } from '../usage-error.ts'
import { RegisteredSchemas } from './registered-schemas.ts'
import { registryEndpoints } from './registry-access.ts'
import { path, RegistryClient, type SchemaBody } from './registry-client.ts'

export interface DecodeOptions extends RegistryOptions {
  readonly logicalTypes?: true
}

export interface EncodeOptions extends DecodeOptions {
  readonly keySchema?: string
  readonly valueSchema?: string
  readonly keyMessage?: string
  readonly valueMessage?: string
}

type Encode = (record: ProducerRecord) => Result<ProducerRecord, string>

const PARTS = ['key', 'value'] as const
/** Binary keys without a schema can look like many different IDs. */
const CACHED_SCHEMAS_MAX = 10_000

/** A null key or value stays null, so tombstones keep their meaning. */
export async function recordEncoder(topic: string, options: EncodeOptions): Promise<Encode> {
  const schemas = new RegisteredSchemas(new RegistryClient(await registryEndpoints(options)))
  const encoders: Encode[] = []
  for (const part of PARTS) {
    const selector = options[`${part}Schema`]
    if (selector === undefined) continue
    const { id, subject, ...body } = await selected(schemas.registry, selector, `${topic}-${part}`)
    const schema = await schemas.parse(body, subject)
    const messageIndexes = messageIndexesOf(schema, options[`${part}Message`])
    encoders.push(partEncoder(part, id, schema, { ...codecOptionsOf(options), messageIndexes }))
  }
  return (record) =>
    encoders.reduce<ReturnType<Encode>>(
      (result, encode) => (result.ok ? encode(result.value) : result),
      success(record),
    )
}

async function selected(
  registry: RegistryClient,
  selector: string,
  topicSubject: string,
): Promise<SchemaBody & { readonly id: number; readonly subject: string }> {
  if (/^\d+$/.test(selector)) {
    const body = await registry.call<SchemaBody>('GET', path`/schemas/ids/${selector}`)
    return { ...body, id: Number(selector), subject: topicSubject }
  }
  if (selector === 'latest') return registry.version(topicSubject, 'latest')
  const [, subject = selector, version = 'latest'] = /^(.*)@(\d+|latest)$/.exec(selector) ?? []
  return registry.version(subject || topicSubject, version)
}

function messageIndexesOf(schema: Schema, name: string | undefined): readonly number[] {
  if (name === undefined) return [0]
  if (schema.type !== 'PROTOBUF')
    throw new UsageError(`kavka: a message name needs a Protobuf schema, not ${schema.type}`)
  const messages = protobufMessages(schema)
  const matches = messages.has(name) ? [name] : [...messages.keys()].filter((each) => each.endsWith(`.${name}`))
  if (matches.length === 1) return messages.get(matches[0]!)!
  throw new UsageError(
    `kavka: ${name} does not name one message of the schema; choose from ${[...messages.keys()].join(', ')}`,
  )
}

function codecOptionsOf({ logicalTypes }: DecodeOptions): CodecOptions {
  return { logicalTypes: logicalTypes === true ? 'readable' : 'underlying' }
}

function partEncoder(part: RecordPart, id: number, schema: Schema, codec: CodecOptions): Encode {
  return (record) => {
    const json = record[part] ?? null
    if (json === null) return success(record)
    const bytes = Buffer.from(json)
    const payload = isUtf8(bytes)
      ? schema.encode(bytes.toString(), codec)
      : failure('it is not UTF-8 text; save the input as UTF-8')
    if (!payload.ok) return failure(`the ${part} does not match schema ${id}: ${payload.error}`)
    // Readers prefer the header, so one that was copied from another record would override the prefix.
    const headers = (record.headers ?? []).filter(({ key }) => key !== SCHEMA_ID_HEADERS[part])
    return success({ ...record, headers, [part]: writeFramed(id, schema.type, payload.value, codec.messageIndexes) })
  }
}

/**
 * Keys and values without a known schema stay as they are. A failure of the registry ends the command instead, so that
 * a group does not commit records that were printed undecoded.
 */
export class RecordDecoder {
  readonly #schemas: RegisteredSchemas
  readonly #codec: CodecOptions
  readonly #byIdentifier = new Map<string, Schema | null>()
  readonly #reported = new Set<string>()

  static async open(options: DecodeOptions): Promise<RecordDecoder> {
    return new RecordDecoder(new RegistryClient(await registryEndpoints(options)), codecOptionsOf(options))
  }

  constructor(registry: RegistryClient, codec: CodecOptions = {}) {
    this.#codec = codec
    this.#schemas = new RegisteredSchemas(registry)
  }

  async decode(records: readonly ConsumerRecord[]): Promise<DecodedRecord[]> {
    const decoded: DecodedRecord[] = []
    for (const record of records) decoded.push(await this.#part(await this.#part(record, 'key'), 'value'))
    return decoded
  }

  async #part(record: DecodedRecord, part: RecordPart): Promise<DecodedRecord> {
    const bytes = record[part]
    const framed = bytes === null ? null : readFramed(bytes, part, record.headers)
    if (!framed?.ok) return record
    const identifier = framed.value.schema
    const name = 'id' in identifier ? identifier.id : identifier.guid
    // The subject selects the context, in which the ID is unique.
    const subject = `${record.topic}-${part}`
    const key = `${subject} ${name}`
    if (!this.#byIdentifier.has(key)) {
      if (this.#byIdentifier.size >= CACHED_SCHEMAS_MAX) this.#byIdentifier.clear()
      this.#byIdentifier.set(key, await this.#fetch(identifier, subject))
    }
    const schema = this.#byIdentifier.get(key) ?? null
    if (schema === null) return this.#undecoded(record, part, null, `schema ${name} is not registered`)
    const payload = payloadOf(framed.value, schema.type)
    const json = payload.ok ? schema.decode(payload.value.payload, { ...payload.value, ...this.#codec }) : payload
    if (!json.ok) return this.#undecoded(record, part, name, `it does not match schema ${name}: ${json.error}`)
    // The payload of a JSON schema can contain line breaks between its tokens.
    return { ...record, [part]: Buffer.from(json.value.replace(/[\r\n]+/g, '')), [`${part}SchemaId`]: name }
  }

  async #fetch(identifier: SchemaIdentifier, subject: string): Promise<Schema | null> {
    if ('id' in identifier && identifier.id <= 0) return null
    const target = 'id' in identifier ? path`/schemas/ids/${identifier.id}` : path`/schemas/guids/${identifier.guid}`
    const { registry } = this.#schemas
    // Confluent's registry finds nothing under the topic's subject if another subject name strategy is in use.
    const body =
      (await registry.find<SchemaBody>('GET', target + path`?subject=${subject}`)) ??
      (await registry.find<SchemaBody>('GET', target))
    return body === null ? null : this.#schemas.parse(body, subject)
  }

  /** Reports only the first failure for each topic, part and schema. */
  #undecoded(record: DecodedRecord, part: RecordPart, schema: string | number | null, reason: string): DecodedRecord {
    const kind = `${record.topic} ${part} ${schema}`
    const where = `${record.topic}-${record.partition} at offset ${record.offset}`
    if (!this.#reported.has(kind)) {
      process.stderr.write(
        visibleText(`kavka: cannot decode the ${part} in ${where}: ${reason}; such ${part}s are printed undecoded\n`),
      )
    }
    this.#reported.add(kind)
    return record
  }
}
