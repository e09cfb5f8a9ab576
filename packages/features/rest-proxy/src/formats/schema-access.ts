/** Finds and registers schemas as the request's principal, with the REST Proxy's errors. */
import type { HttpClient } from '@kavka/http'
import { failure, success } from '@kavka/kernel'
import { RecordDecoder, RecordEncoder } from '@kavka/records'
import type { CallerRegistry, RegistryResult, SchemaInput, SubjectVersion } from '@kavka/schema-registry'
import { subjectName } from '@kavka/schemas'
import type { RecordPart, Schema, SubjectNameStrategy } from '@kavka/schemas'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'

export interface WriterSchema {
  readonly id: number
  readonly schema: Schema
  readonly subject: string
  readonly version: number
  readonly encoder: RecordEncoder
}

/** Throws a 501 error if the registry is disabled. */
export function registryFor({ registry }: Pick<ProxyDeps, 'registry'>, client: HttpClient): CallerRegistry {
  if (registry !== null) return registry.as(client)
  throw new RestError(
    RestCode.NO_REGISTRY,
    'The avro, protobuf and jsonschema formats need the built-in schema registry; set kavka.schema.registry.enable=true',
  )
}

/** Returns the subject's version with this schema, and registers the schema if the subject lacks it. */
export async function registerSchema(
  deps: Pick<ProxyDeps, 'registry' | 'options'>,
  client: HttpClient,
  subject: string,
  input: SchemaInput,
): Promise<WriterSchema> {
  const registry = registryFor(deps, client)
  // A producer that only uses existing schemas needs no permission to register them.
  const found = await registry.lookUp(subject, input)
  if (found.ok) return writerSchemaOf(found)
  if (deps.options.registersSchemas) return writerSchemaOf(await registry.register(subject, input))
  const message = `Subject ${subject} does not have this schema, and the schema registry is in read-only mode`
  throw new RestError(RestCode.FORBIDDEN, message)
}

export interface IdSelection {
  readonly id: number
  readonly topic: string
  readonly part: RecordPart
  readonly subject?: string | null | undefined
  /** Default: the strategy of the topic's schema validation, or else the topic name strategy. */
  readonly strategy?: SubjectNameStrategy | undefined
}

/** An ID of another subject is rejected, because its schema has not passed this subject's compatibility check. */
export async function schemaWithId(
  deps: Pick<ProxyDeps, 'registry' | 'schemaRulesOf'>,
  client: HttpClient,
  { id, topic, part, ...given }: IdSelection,
): Promise<WriterSchema> {
  const registry = registryFor(deps, client)
  const strategy = given.strategy ?? deps.schemaRulesOf(topic)?.[part]?.strategy ?? 'TopicNameStrategy'
  const subject =
    given.subject ??
    subjectName(strategy, topic, part, null) ??
    subjectName(strategy, topic, part, valueOf(await registry.schemaById(id)).schema.recordName())
  if (subject !== null) return writerSchemaOf(await registry.versionWithId(subject, id))
  throw new RestError(RestCode.INVALID_SCHEMA, `Schema ${id} has no record name, which ${strategy} requires`)
}

export async function writerSchemaOf(found: RegistryResult<SubjectVersion>): Promise<WriterSchema> {
  const version = valueOf(found)
  const [{ id, subject }, schema] = [version, valueOf(await version.parse())]
  return { id, subject, version: version.version, schema, encoder: new RecordEncoder(id, schema) }
}

/** The decoder throws if a schema is denied or the registry is unavailable. */
export function decoderFor(registry: CallerRegistry): RecordDecoder {
  return new RecordDecoder(
    async (name) => {
      const found = await (typeof name === 'number' ? registry.schemaById(name) : registry.schemaByGuid(name))
      const isUnusable = !found.ok && /^4(04|22)/.test(String(found.error.code))
      return isUnusable ? failure(found.error.message) : success(valueOf(found))
    },
    { unions: 'wrapped' },
  )
}

function valueOf<Value>(result: RegistryResult<Value>): Value {
  if (result.ok) return result.value
  const { code, message } = result.error
  const status = String(code).slice(0, 3)
  if (status === '403') throw new RestError(RestCode.FORBIDDEN, message)
  throw new RestError(status.startsWith('5') ? RestCode.UNAVAILABLE : RestCode.INVALID_SCHEMA, message)
}
