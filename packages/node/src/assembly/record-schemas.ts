/** Gives the broker's schema validation its view of the registry. It is loaded only if the registry is enabled. */
import type { RecordSchemas, SchemaCheck, SchemaViolation } from '@kavka/broker'
import type { SchemaRule } from '@kavka/kernel'
import type { SchemaRegistry } from '@kavka/schema-registry'
import { payloadOf, readFramed, subjectName } from '@kavka/schemas'
import type { Framed, RecordPart, Schema } from '@kavka/schemas'

type Registry = Pick<
  SchemaRegistry,
  'knownById' | 'knownByGuid' | 'isRegistered' | 'isSlowToParse' | 'parse' | 'catchUp'
>
type FramedCheck = (framed: Framed) => SchemaViolation | null

interface Scope extends SchemaRule {
  readonly registry: Registry
  readonly topic: string
  readonly part: RecordPart
  /** Collects the schemas that the next catch-up parses. Null after a catch-up. */
  readonly awaited: Set<number | string> | null
}

export function recordSchemasOf(registry: Registry): RecordSchemas {
  const awaited = new Set<number | string>()
  return {
    checkFor: (topic, part, rule, isCaughtUp) =>
      checkFor({ ...rule, registry, topic, part, awaited: isCaughtUp ? null : awaited }),
    async catchUp() {
      const ids = [...awaited]
      const result = await registry.catchUp()
      for (const id of ids) {
        await registry.parse(id)
        awaited.delete(id)
      }
      return result.ok ? null : result.error.message
    },
  }
}

function checkFor(scope: Scope): SchemaCheck {
  const checks = new Map<number | string, FramedCheck>()
  return (bytes, headers) => {
    const framed = readFramed(bytes, scope.part, headers)
    if (!framed.ok) return { reason: 'missing_schema_id', message: `Invalid record: ${framed.error}.` }
    const { schema } = framed.value
    const id = 'id' in schema ? schema.id : schema.guid
    return checks.getOrInsertComputed(id, () => checkOfSchema(scope, id))(framed.value)
  }
}

function checkOfSchema(scope: Scope, id: number | string): FramedCheck {
  const { registry, topic, part, strategy, checksPayload, awaited } = scope
  const fixedSubject = subjectName(strategy, topic, part, null)
  // The message does not reveal whether the ID exists, or its record name, because the producer may lack that ACL.
  const unregistered: SchemaViolation = {
    reason: 'unregistered_schema',
    message: `Schema ID ${id} of the ${part} is not registered under ${fixedSubject === null ? `the subject that ${strategy} selects` : `subject ${fixedSubject}`}.`,
  }
  const isIdEnough = fixedSubject !== null && !checksPayload
  const missed = (): SchemaViolation => {
    if (!isIdEnough) awaited?.add(id)
    return unregistered
  }
  if (fixedSubject !== null && !registry.isRegistered(id, fixedSubject)) return missed
  if (isIdEnough) return () => null
  if (awaited !== null && registry.isSlowToParse(id)) return missed
  const known = typeof id === 'number' ? registry.knownById(id) : registry.knownByGuid(id)
  if (known === null) return missed
  const invalid = (problem: string): SchemaViolation => ({
    reason: 'invalid_payload',
    message: `The ${part} is not valid for schema ID ${id}: ${problem}`,
  })
  if (!known.ok) return () => invalid(`the registered schema cannot be parsed (${known.error.message})`)
  const { schema } = known.value
  const isRegistered = fixedSubject === null ? recordNameCheck(scope, id, schema) : null
  return (framed) => {
    const read = payloadOf(framed, schema.type)
    if (!read.ok) return invalid(read.error)
    if (isRegistered?.(read.value.messageIndexes) === false) return unregistered
    const problem = checksPayload ? schema.validate(read.value.payload, read.value) : null
    return problem === null ? null : invalid(problem)
  }
}

/** One Protobuf schema has several messages, and each has its own subject. */
function recordNameCheck(
  { registry, topic, part, strategy }: Scope,
  id: number | string,
  schema: Schema,
): (indexes: readonly number[]) => boolean {
  const verdicts = new Map<string | null, boolean>()
  return (indexes) => {
    return verdicts.getOrInsertComputed(schema.recordName(indexes), (name) => {
      const subject = subjectName(strategy, topic, part, name)
      return subject !== null && registry.isRegistered(id, subject)
    })
  }
}
