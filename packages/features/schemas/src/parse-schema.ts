/** The entry point for untrusted schema text: it applies the common limits and selects the parser. */
import { failure } from '@kavka/kernel'
import { readAvro } from './avro/avro-schema.ts'
import { readJsonSchema } from './json-schema/json-schema.ts'
import { SCHEMA_LIMITS } from './limits.ts'
import { readProtobuf } from './protobuf/protobuf-schema.ts'
import { type Attempt, attemptInSteps, excerpt } from './rejection.ts'
import type { ParseOptions, ResolvedReference, Schema, SchemaType } from './schema.ts'
import { complete, type Steps } from './steps.ts'

const READERS = { AVRO: readAvro, JSON: readJsonSchema, PROTOBUF: readProtobuf }

/** The error says what is invalid and where. `isUnsupported` means that another registry may accept the schema. */
export function parseSchema(...given: Parameters<typeof parseSchemaInSteps>): Attempt<Schema> {
  return complete(parseSchemaInSteps(...given))
}

export function* parseSchemaInSteps(
  type: SchemaType,
  text: string,
  references: readonly ResolvedReference[] = [],
  options: ParseOptions = {},
): Steps<Attempt<Schema>> {
  const bytes = Buffer.byteLength(text)
  if (bytes > SCHEMA_LIMITS.textBytes && !options.isStored) {
    return failure(`The schema has ${bytes} bytes, and the limit is ${SCHEMA_LIMITS.textBytes}`)
  }
  const foreign = references.find(({ schema }) => schema.type !== type)
  if (foreign !== undefined) {
    return failure(`The reference ${excerpt(foreign.name)} has the schema type ${foreign.schema.type}, not ${type}`)
  }
  const exceeded = exceededReferenceLimit(references)
  if (exceeded !== null) return { ...failure(exceeded), isUnsupported: true }
  return yield* attemptInSteps(READERS[type](text, references, options))
}

function exceededReferenceLimit(references: readonly ResolvedReference[]): string | null {
  const all = new Set<Schema>()
  let level = new Set(references.map(({ schema }) => schema))
  for (let depth = 1; level.size > 0; depth++) {
    if (depth > SCHEMA_LIMITS.referenceDepth) {
      return `A chain of references is longer than ${SCHEMA_LIMITS.referenceDepth} schemas`
    }
    for (const schema of level) all.add(schema)
    if (Math.max(all.size, references.length) > SCHEMA_LIMITS.references) {
      return `The schema has more than ${SCHEMA_LIMITS.references} direct and indirect references`
    }
    level = new Set([...level].flatMap((schema) => schema.references.map((reference) => reference.schema)))
  }
  return null
}
