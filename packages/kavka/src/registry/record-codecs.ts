/** Encodes the records of `kavka produce` and decodes those of `kavka consume`, in Confluent's wire format. */
import type { RecordSlice } from '@kavka/client'
import { success, visibleText } from '@kavka/kernel'
import { RecordDecoder, RecordEncoder, type SchemaSource, withoutSchemaHeader } from '@kavka/records'
import { type CodecOptions, protobufMessages, type RecordPart, type Schema } from '@kavka/schemas'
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

/** Replaces the JSON in the record. Returns the reason if it does not match the schema. */
type Encode = (record: RecordSlice) => string | null

/** The encoder of each part that has a schema. */
async function partEncoders(topic: string, options: EncodeOptions): Promise<Record<RecordPart, RecordEncoder | null>> {
  const schemas = new RegisteredSchemas(new RegistryClient(await registryEndpoints(options)))
  const encoderOf = async (part: RecordPart): Promise<RecordEncoder | null> => {
    const selector = options[`${part}Schema`]
    if (selector === undefined) return null
    const { id, subject, ...body } = await selected(schemas.registry, selector, `${topic}-${part}`)
    const schema = await schemas.parse(body, subject)
    const messageIndexes = messageIndexesOf(schema, options[`${part}Message`])
    return new RecordEncoder(id, schema, { ...codecOptionsOf(options), messageIndexes })
  }
  return { key: await encoderOf('key'), value: await encoderOf('value') }
}

/** A null key or value stays null, so tombstones keep their meaning. */
export async function recordEncoder(topic: string, options: EncodeOptions): Promise<Encode> {
  const { key, value } = await partEncoders(topic, options)
  const encode = (part: RecordPart, encoder: RecordEncoder, record: RecordSlice): string | null => {
    const isKey = part === 'key'
    const bytes = isKey
      ? encoder.encodeRange(record.key!, record.keyStart, record.keyEnd)
      : encoder.encodeRange(record.value!, record.valueStart, record.valueEnd)
    if (!bytes.ok) return `the ${part} does not match schema ${encoder.id}: ${bytes.error}`
    if (isKey) record.setKey(bytes.value)
    else record.setValue(bytes.value)
    record.headers = withoutSchemaHeader(record.headers, part)
    return null
  }
  return (record) =>
    (key === null || record.key === null ? null : encode('key', key, record)) ??
    (value === null || record.value === null ? null : encode('value', value, record))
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

/**
 * Reports the first key or value of each topic and schema that stays undecoded. A failure of the registry ends the
 * command instead, so that a group does not commit records that were printed undecoded.
 */
export async function recordDecoder(options: DecodeOptions): Promise<RecordDecoder> {
  const reported = new Set<string>()
  return new RecordDecoder(schemaSource(new RegistryClient(await registryEndpoints(options))), {
    ...codecOptionsOf(options),
    onUndecoded({ topic, partition, offset }, part, { cause, schemaId, reason }) {
      const kind = `${topic} ${part} ${cause === 'mismatch' ? schemaId : null}`
      if (reported.has(kind)) return
      reported.add(kind)
      const where = `${topic}-${partition} at offset ${offset}`
      const why = cause === 'mismatch' ? `it does not match schema ${schemaId}: ${reason}` : reason
      process.stderr.write(
        visibleText(`kavka: cannot decode the ${part} in ${where}: ${why}; such ${part}s are printed undecoded\n`),
      )
    },
  })
}

export function schemaSource(registry: RegistryClient): SchemaSource {
  const schemas = new RegisteredSchemas(registry)
  return async (id, subject) => {
    if (typeof id === 'number' && id <= 0) return null
    const target = typeof id === 'number' ? path`/schemas/ids/${id}` : path`/schemas/guids/${id}`
    // Confluent's registry finds nothing under the topic's subject if another subject name strategy is in use.
    const body =
      (await registry.find<SchemaBody>('GET', target + path`?subject=${subject}`)) ??
      (await registry.find<SchemaBody>('GET', target))
    return body === null ? null : success({ id, schema: await schemas.parse(body, subject) })
  }
}
