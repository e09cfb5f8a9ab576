/** Turns one object of a v3 produce request into a record. */
import type { ProducerRecord, TopicView } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import { parseSchema, parseSubjectNameStrategy, subjectName } from '@kavka/schemas'
import type { RecordPart, Schema, SchemaType, SubjectNameStrategy } from '@kavka/schemas'
import * as z from 'zod'
import { encodeHeaders, headersSchema } from '../formats/encode.ts'
import type { Encoding } from '../formats/encode.ts'
import { registerSchema, registryFor, schemaWithId, writerSchemaOf } from '../formats/schema-access.ts'
import type { WriterSchema } from '../formats/schema-access.ts'
import { findPartition } from '../requests/find-topic.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { checked, integer, partitionNumber, schemaId, time } from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { ProduceBody } from './produce-body.ts'

const DATA = { depth: 2, names: [Buffer.from('data')] }
const PLAIN_TYPES = { BINARY: 'binary', JSON: 'json', STRING: 'text' } as const
const SUBJECT_NOT_FOUND = 40401
const SCHEMA_TYPES = { AVRO: 'AVRO', PROTOBUF: 'PROTOBUF', JSONSCHEMA: 'JSON' } as const

const partSchema = z.strictObject({
  type: z.enum(['BINARY', 'JSON', 'STRING', 'AVRO', 'PROTOBUF', 'JSONSCHEMA']).nullish(),
  subject: z.string().nullish(),
  subject_name_strategy: z.string().nullish(),
  schema_id: schemaId.nullish(),
  schema_version: integer(1).nullish(),
  schema: z.string().nullish(),
  data: z.unknown().optional(),
})

// Unknown fields are rejected, because a misspelled `value` would produce a tombstone.
const recordSchema = z.strictObject({
  partition_id: partitionNumber.nullish(),
  headers: headersSchema,
  key: partSchema.nullish(),
  value: partSchema.nullish(),
  timestamp: time.nullish(),
})

type Selection = Omit<z.infer<typeof partSchema>, 'data'>

export interface RecordV3 {
  readonly record: ProducerRecord
  /** The members `key` and `value` of the response, each after a comma. */
  readonly reported: string
}

interface PartPlan {
  /** The placeholder in the envelope. */
  readonly data: unknown
  readonly encoding: Encoding
  /** The part of the response, by the size of the data. */
  readonly reports: Map<number, string>
}

/** Everything that objects with the same envelope share. */
interface Plan {
  readonly key: PartPlan | null
  readonly value: PartPlan | null
  readonly fields: Omit<ProducerRecord, 'key' | 'value'>
}

/** Use a reader for one batch of objects only: it caches schemas, including the latest version of a subject. */
export class RecordReaderV3 {
  readonly #topic: TopicView
  readonly #client: HttpClient
  readonly #deps: ProxyDeps
  readonly #encodings = new Map<string, Promise<Encoding>>()
  readonly #plans = new Map<string, Plan>()

  constructor(topic: TopicView, client: HttpClient, deps: ProxyDeps) {
    this.#topic = topic
    this.#client = client
    this.#deps = deps
  }

  /** Returns a promise only for the first object with its envelope. */
  read(bytes: Buffer): RecordV3 | Promise<RecordV3> {
    const body = new ProduceBody(bytes, DATA)
    const plan = this.#plans.get(body.envelope)
    if (plan === undefined) return this.#readAndPlan(body)
    return recordOf(plan, dataOf(body, plan.key, 'key.data'), dataOf(body, plan.value, 'value.data'))
  }

  async #readAndPlan(body: ProduceBody): Promise<RecordV3> {
    const parsed = checked(recordSchema, JSON.parse(body.envelope), 'record')
    const { partition_id: partition, timestamp, headers } = parsed
    const keyPlan = parsed.key == null ? null : await this.#planOf(parsed.key, 'key')
    const key = dataOf(body, keyPlan, 'key.data')
    const valuePlan = parsed.value == null ? null : await this.#planOf(parsed.value, 'value')
    const value = dataOf(body, valuePlan, 'value.data')
    const fields = {
      topic: this.#topic.name,
      headers: encodeHeaders(headers, 'headers'),
      ...(partition == null ? {} : { partition: findPartition(this.#topic, partition).partition }),
      ...(timestamp == null ? {} : { timestamp }),
    }
    const plan = { key: keyPlan, value: valuePlan, fields }
    this.#plans.set(body.envelope, plan)
    return recordOf(plan, key, value)
  }

  async #planOf({ data, ...selection }: z.infer<typeof partSchema>, part: RecordPart): Promise<PartPlan> {
    const cacheKey = JSON.stringify([part, selection])
    const encoding = await this.#encodings.getOrInsertComputed(cacheKey, () => this.#encodingOf(selection, part))
    return { data, encoding, reports: new Map() }
  }

  async #encodingOf({ type, ...selection }: Selection, part: RecordPart): Promise<Encoding> {
    const selectsSchema = Object.values(selection).some((field) => field != null)
    if (type == null && !selectsSchema) return this.#defaultEncodingOf(part)
    if (type === 'BINARY' || type === 'JSON' || type === 'STRING') {
      if (selectsSchema) throw invalid(`${part}: the type ${type} takes no schema or subject`)
      return PLAIN_TYPES[type]
    }
    const schemaType = type == null ? null : SCHEMA_TYPES[type]
    const found = await this.#schemaOf(selection, schemaType, part)
    if (schemaType === null || found.schema.type === schemaType) return found
    throw new RestError(RestCode.INVALID_SCHEMA, `Schema ${found.id} has the type ${found.schema.type}, not ${type}`)
  }

  /** The latest schema of the topic's subject, as in Confluent's REST Proxy. A topic without one receives JSON. */
  async #defaultEncodingOf(part: RecordPart): Promise<Encoding> {
    const registry = this.#deps.registry?.as(this.#client)
    if (registry === undefined) return 'json'
    const subject = `${this.#topic.name}-${part}`
    const latest = await registry.version(subject, 'latest')
    if (latest.ok || latest.error.code !== SUBJECT_NOT_FOUND) return writerSchemaOf(latest)
    // A deletion of the subject must not switch running producers to another format.
    if (!(await registry.version(subject, 'latest', true)).ok) return 'json'
    throw invalid(`${part}: subject ${subject} is soft-deleted; register a schema, or set the type to JSON`)
  }

  async #schemaOf(selection: Selection, schemaType: SchemaType | null, part: RecordPart): Promise<WriterSchema> {
    const { schema_id: id, schema_version: version, schema } = selection
    if ([id, version, schema].filter((field) => field != null).length > 1)
      throw invalid(`${part}: set only one of schema_id, schema_version and schema`)
    const registry = registryFor(this.#deps, this.#client)
    if (id != null) {
      const named = { subject: selection.subject, strategy: strategyOf(selection, part) }
      return schemaWithId(this.#deps, this.#client, { id, topic: this.#topic.name, part, ...named })
    }
    if (schema == null)
      return writerSchemaOf(await registry.version(this.#subjectOf(selection, part, null), version ?? 'latest'))
    if (schemaType === null) throw invalid(`${part}: schema requires type`)
    const parsed = parseSchema(schemaType, schema, [])
    if (!parsed.ok) throw new RestError(RestCode.INVALID_SCHEMA, `${part}.schema: ${parsed.error}`)
    const subject = this.#subjectOf(selection, part, parsed.value)
    return registerSchema(this.#deps, this.#client, subject, { schemaType, schema })
  }

  #subjectOf(selection: Selection, part: RecordPart, schema: Schema | null): string {
    if (selection.subject != null) return selection.subject
    const strategy = strategyOf(selection, part) ?? 'TopicNameStrategy'
    const derived = subjectName(strategy, this.#topic.name, part, schema?.recordName() ?? null)
    if (derived !== null) return derived
    throw invalid(
      `${part}: ${selection.subject_name_strategy} requires a schema with a record name; set subject instead`,
    )
  }
}

function dataOf(body: ProduceBody, plan: PartPlan | null, field: string): Buffer | null {
  return plan === null ? null : body.encode(plan.data, plan.encoding, field)
}

function recordOf(plan: Plan, key: Buffer | null, value: Buffer | null): RecordV3 {
  const reported = reportOf(plan.key, 'key', key) + reportOf(plan.value, 'value', value)
  return { record: { key, value, ...plan.fields }, reported }
}

function reportOf(plan: PartPlan | null, part: RecordPart, data: Buffer | null): string {
  if (plan === null) return ''
  return plan.reports.getOrInsertComputed(
    data?.length ?? 0,
    (size) => `,"${part}":${JSON.stringify({ ...describe(plan.encoding), size })}`,
  )
}

function strategyOf({ subject_name_strategy: name }: Selection, part: RecordPart): SubjectNameStrategy | undefined {
  const strategy = name == null ? undefined : parseSubjectNameStrategy(name)
  if (strategy !== null) return strategy
  throw invalid(`${part}.subject_name_strategy: expected TOPIC_NAME, RECORD_NAME or TOPIC_RECORD_NAME`)
}

function describe(encoding: Encoding): object {
  if (typeof encoding === 'string') return { type: encoding === 'text' ? 'STRING' : encoding.toUpperCase() }
  const { schema, subject, id, version } = encoding
  return { type: schema.type === 'JSON' ? 'JSONSCHEMA' : schema.type, subject, schema_id: id, schema_version: version }
}

function invalid(message: string): RestError {
  return new RestError(RestCode.INVALID_FIELD, message)
}
