/** `POST /topics/T` and `POST /topics/T/partitions/P`. */
import type { HttpAnswer, ServiceContext, ServiceRoute } from '@kavka/http'
import { inSlices } from '@kavka/kernel'
import type { RecordPart } from '@kavka/schemas'
import * as z from 'zod'
import { encodeHeaders, headersSchema } from '../formats/encode.ts'
import type { Encoding } from '../formats/encode.ts'
import { FORMATS, formatsIn, mediaTypeOf, schemaTypeOf } from '../formats/format.ts'
import type { Format } from '../formats/format.ts'
import { registerSchema, schemaWithId } from '../formats/schema-access.ts'
import { findPartition, findTopic } from '../requests/find-topic.ts'
import { authorize, clientOf } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { checked, integer, jsonAnswer, partitionNumber, schemaId, V2_TYPE } from '../requests/request-fields.ts'
import { errorBodyOf, isTransient, RestCode, RestError } from '../requests/rest-error.ts'
import { ProduceBody } from './produce-body.ts'
import type { LentProducer, ProducerPool } from './producer-pool.ts'

const RECORDS_PER_REQUEST_MAX = 10_000
/** Confluent's codes for the error of one record. */
const [KAFKA_ERROR, KAFKA_RETRIABLE_ERROR] = [50002, 50003]
const KEYS_AND_VALUES = { depth: 3, names: [Buffer.from('key'), Buffer.from('value')] }
/** Reading the clock for each record would cost as much as checking it. */
const RECORDS_PER_STEP = 8

// Unknown fields of a record are rejected, because a misspelled `value` would produce a tombstone.
const recordSchema = z.strictObject({
  key: z.unknown().optional(),
  value: z.unknown().optional(),
  partition: partitionNumber.nullish(),
  timestamp: integer(0).nullish(),
  headers: headersSchema,
})

const bodySchema = z.object({
  records: z.array(z.unknown()).min(1).max(RECORDS_PER_REQUEST_MAX),
  key_schema: z.string().nullish(),
  key_schema_id: schemaId.nullish(),
  value_schema: z.string().nullish(),
  value_schema_id: schemaId.nullish(),
})

export function produceV2Routes(deps: ProxyDeps, pool: ProducerPool): readonly ServiceRoute[] {
  const handle = (context: ServiceContext): Promise<HttpAnswer> => produce(context, deps, pool)
  return [
    { method: 'POST', path: '/topics/:topic', handle },
    { method: 'POST', path: '/topics/:topic/partitions/:partition', handle },
  ]
}

async function produce(context: ServiceContext, deps: ProxyDeps, pool: ProducerPool): Promise<HttpAnswer> {
  const [format] = formatsIn(context.request.header('content-type'))
  if (format === undefined) {
    const message = `Set Content-Type to ${mediaTypeOf('json')}, or replace json with one of ${FORMATS.join(', ')}`
    throw new RestError(RestCode.UNSUPPORTED_MEDIA_TYPE, message)
  }
  authorize(deps, clientOf(context), 'Write', 'Topic', context.params['topic']!)
  pool.reserve(context)
  const data = new ProduceBody(await context.readBody(), KEYS_AND_VALUES)
  const body = checked(bodySchema, JSON.parse(data.envelope), 'body')
  const fields = await inSlices(
    deps.scheduler,
    mapped(body.records, (record, index) => checked(recordSchema, record, `records.${index}`)),
  )
  const producer = pool.lend(context)
  const topic = await findTopic(producer.client, context.params['topic']!, true)
  const encodingOf = (part: RecordPart): Promise<Encoding> =>
    encodingFor({ format, part, body, isUsed: fields.some((record) => record[part] != null) }, context, deps)
  const [keys, values] = [await encodingOf('key'), await encodingOf('value')]
  const steps = mapped(fields, ({ key, value, timestamp, headers, partition: own }, index) => {
    const partition = context.params['partition'] ?? own
    return {
      topic: topic.name,
      key: data.encode(key, keys, `records.${index}.key`),
      value: data.encode(value, values, `records.${index}.value`),
      headers: encodeHeaders(headers, `records.${index}.headers`),
      ...(partition == null ? null : { partition: findPartition(topic, partition).partition }),
      ...(timestamp == null ? null : { timestamp }),
    }
  })
  const records = await inSlices(deps.scheduler, steps)
  const idOf = (encoding: Encoding): number | null => (typeof encoding === 'string' ? null : encoding.id)
  return answerOf(await producer.send(records), { key_schema_id: idOf(keys), value_schema_id: idOf(values) })
}

function* mapped<Item, Value>(
  items: readonly Item[],
  map: (item: Item, index: number) => Value,
): Generator<void, Value[]> {
  const values: Value[] = []
  for (const item of items) {
    values.push(map(item, values.length))
    if (values.length % RECORDS_PER_STEP === 0) yield
  }
  return values
}

interface PartFormat {
  readonly format: Format
  readonly part: RecordPart
  readonly body: z.infer<typeof bodySchema>
  readonly isUsed: boolean
}

async function encodingFor(
  { format, part, body, isUsed }: PartFormat,
  context: ServiceContext,
  deps: ProxyDeps,
): Promise<Encoding> {
  if (format === 'binary' || format === 'json' || format === 'text') return format
  const schemaType = schemaTypeOf(format)!
  const [id, schema] = [body[`${part}_schema_id`], body[`${part}_schema`]]
  const topic = context.params['topic']!
  if (id != null) {
    const found = await schemaWithId(deps, clientOf(context), { id, topic, part })
    if (found.schema.type === schemaType) return found
    throw new RestError(RestCode.INVALID_SCHEMA, `Schema ${id} has the type ${found.schema.type}, not ${schemaType}`)
  }
  if (schema != null) return registerSchema(deps, clientOf(context), `${topic}-${part}`, { schemaType, schema })
  if (!isUsed) return 'binary'
  throw new RestError(
    part === 'key' ? RestCode.KEY_SCHEMA_MISSING : RestCode.VALUE_SCHEMA_MISSING,
    `The request includes ${part}s but neither ${part}_schema nor ${part}_schema_id`,
  )
}

/** The status is 200 only if every record was acknowledged, because many clients do not read `offsets`. */
function answerOf(outcomes: Awaited<ReturnType<LentProducer['send']>>, schemaIds: object): HttpAnswer {
  const offsets = outcomes.map((outcome) => {
    if (outcome.ok)
      return { partition: outcome.value.partition, offset: outcome.value.offset, error_code: null, error: null }
    const code = isTransient(outcome.error) ? KAFKA_RETRIABLE_ERROR : KAFKA_ERROR
    return { partition: null, offset: null, error_code: code, error: outcome.error.message }
  })
  const errors = outcomes.filter((outcome) => !outcome.ok).map(({ error }) => error)
  if (errors[0] === undefined) return jsonAnswer({ offsets, ...schemaIds })
  const message = `${errors.length} of ${outcomes.length} records failed: ${errors[0].message}`
  return jsonAnswer({ ...errorBodyOf(errors[0]), message, offsets, ...schemaIds }, V2_TYPE, errors[0].status)
}
