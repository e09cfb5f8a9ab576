import { HttpError } from '@kavka/http'
import type { RecordPart } from '@kavka/schemas'
import type { SchemaPayload } from '../contracts/records.ts'
import { valueOf } from './caller-registry.ts'
import type { RegistryAccess } from './caller-registry.ts'

/** Encodes JSON text in Confluent's wire format, with a schema that the caller may read. */
export async function encodeWithSchema(
  { asCaller, formats }: RegistryAccess,
  part: RecordPart,
  { data, subject, version, message }: SchemaPayload,
): Promise<Buffer> {
  const found = valueOf(await asCaller.version(subject, version ?? 'latest'))
  const schema = valueOf(await found.parse())
  const name = `version ${found.version} of subject ${subject}`
  const messageIndexes = message === undefined ? [0] : formats.protobufMessages(schema).get(message)
  if (messageIndexes === undefined)
    throw new HttpError(400, 'INVALID_REQUEST', `There is no Protobuf message ${message} in ${name}`)
  const payload = schema.encode(data, { messageIndexes, logicalTypes: 'readable' })
  if (!payload.ok) throw new HttpError(400, 'INVALID_RECORD', `The ${part} does not match ${name}. ${payload.error}`)
  return formats.writeFramed(found.id, schema.type, payload.value, messageIndexes)
}
