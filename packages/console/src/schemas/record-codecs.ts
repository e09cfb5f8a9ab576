/** Connects the record codecs to the schemas that the caller may read. */
import { HttpError } from '@kavka/http'
import { failure } from '@kavka/kernel'
import { RecordDecoder, RecordEncoder } from '@kavka/records'
import type { SchemaSource } from '@kavka/records'
import type { RecordPart } from '@kavka/schemas'
import type { SchemaPayload } from '../contracts/records.ts'
import { valueOf } from './caller-registry.ts'
import type { RegistryAccess } from './caller-registry.ts'

/** Use a decoder for one scan only. */
export function scanDecoder({ registry, asCaller }: RegistryAccess): RecordDecoder {
  let isCaughtUp = false
  const source: SchemaSource = (name, subject) => {
    const known = (): unknown =>
      typeof name === 'number' ? registry.knownById(name, subject) : registry.knownByGuid(name)
    if (registry.isSlowToParse(name, subject) || known() !== null) {
      const allowed = typeof name === 'number' ? asCaller.schemaById(name, subject) : asCaller.schemaByGuid(name)
      return allowed.then((result) => (result.ok ? result : failure(result.error.message)))
    }
    // The scanned records were written before the scan began, so one catch-up covers all of their schemas.
    if (isCaughtUp) return null
    isCaughtUp = true
    return registry.catchUp().then(() => source(name, subject))
  }
  return new RecordDecoder(source, { logicalTypes: 'readable' })
}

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
  const bytes = new RecordEncoder(found.id, schema, { messageIndexes, logicalTypes: 'readable' }).encode(data)
  if (bytes.ok) return bytes.value
  throw new HttpError(400, 'INVALID_RECORD', `The ${part} does not match ${name}. ${bytes.error}`)
}
