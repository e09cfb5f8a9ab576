/** Avro behind the `Schema` interface. */
import { assert, type Result } from '@kavka/kernel'
import type { Datum } from '../json/json-value.ts'
import { parseJsonInSteps } from '../json/parse-json.ts'
import { encodePayload, parsePayload } from '../json/payload-json.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { attempt } from '../rejection.ts'
import { type CodecOptions, type Compatibility, type ParseOptions, type ResolvedReference, Schema } from '../schema.ts'
import { mapAll, type Steps } from '../steps.ts'
import type { TagTargets } from '../tags.ts'
import { checkAvroReads } from './avro-compatibility.ts'
import { decodeAvro } from './avro-decoder.ts'
import { encodeAvro } from './avro-encoder.ts'
import { avroTagTargets } from './avro-tags.ts'
import { isNamed, type AvroType, type NamedType } from './avro-type.ts'
import { AvroValueReader } from './avro-value.ts'
import { type ParsedAvro, parseAvroTypes } from './parse-avro.ts'
import { printAvro } from './print-avro.ts'

const NOTHING: ReadonlySet<string> = new Set()

export function* readAvro(
  text: string,
  references: readonly ResolvedReference[],
  { isStored = false }: ParseOptions,
): Steps<Schema> {
  const known = yield* importedTypes(references)
  const json = yield* parseJsonInSteps(text, { nestingMax: SCHEMA_LIMITS.nesting, allowsComments: true })
  const parsed = yield* parseAvroTypes(json, known, isStored)
  const schema = new AvroSchema(parsed, references, yield* printAvro(parsed.root, { known, isNormalized: false }))
  // The resolved text is the deepest form. Printing it now shows that no later print can exceed the limit.
  if (references.length > 0) yield* schema.formattedTextInSteps('resolved')
  return schema
}

/** Reads a payload of `writer` as a JavaScript value of `reader`, with its defaults, aliases and promotions. */
export function readAvroValue(
  reader: Schema,
  writer: Schema,
  payload: Uint8Array,
  longs: 'number' | 'bigint',
): Result<unknown, string> {
  assert(reader instanceof AvroSchema && writer instanceof AvroSchema, 'both schemas are Avro schemas')
  return reader.readValue(writer, payload, new AvroValueReader(longs))
}

/** The named types of all direct and indirect references. The first definition of a name wins. */
function* importedTypes(references: readonly ResolvedReference[]): Steps<Map<string, NamedType>> {
  const types = new Map<string, NamedType>()
  const schemas = new Set(references.map(({ schema }) => schema))
  for (const schema of schemas) {
    assert(schema instanceof AvroSchema, 'an Avro schema references only Avro schemas')
    yield* mapAll(schema.defined, ([name, type]) => {
      types.getOrInsert(name, type)
    })
    for (const reference of schema.references) schemas.add(reference.schema)
  }
  return types
}

class AvroSchema extends Schema {
  readonly type = 'AVRO'
  readonly defined: ReadonlyMap<string, NamedType>
  readonly #root: AvroType

  constructor({ root, defined }: ParsedAvro, references: readonly ResolvedReference[], canonicalText: string) {
    super(references, canonicalText)
    this.defined = defined
    this.#root = root
  }

  *normalizedTextInSteps(): Steps<string> {
    return yield* printAvro(this.#root, { known: yield* importedTypes(this.references), isNormalized: true })
  }

  equivalenceText(): Steps<string> {
    return printAvro(this.#root, { known: NOTHING, isNormalized: true })
  }

  *formattedTextInSteps(format: string): Steps<string> {
    if (format.toLowerCase() !== 'resolved') return this.canonicalText
    return yield* printAvro(this.#root, { known: NOTHING, isNormalized: false })
  }

  recordName(): string | null {
    return isNamed(this.#root) ? this.#root.fullName : null
  }

  topLevelFields(): string[] {
    return this.#root.kind === 'record' ? [...this.#root.fieldsByName.keys()] : []
  }

  protected *tagTargets(): Steps<TagTargets> {
    return yield* avroTagTargets(this.#root, yield* importedTypes(this.references))
  }

  checkReadsInSteps(writer: Schema): Steps<Compatibility> {
    assert(writer instanceof AvroSchema, 'the writer is an Avro schema')
    return checkAvroReads(this.#root, writer.#root)
  }

  validate(payload: Uint8Array): string | null {
    const result = attempt(() => decodeAvro(this.#root, payload, 'none'))
    return result.ok ? null : result.error
  }

  decode(payload: Uint8Array, options?: CodecOptions): Result<string, string> {
    return attempt(() =>
      decodeAvro(this.#root, payload, options?.unions ?? 'plain', options?.logicalTypes === 'readable'),
    )
  }

  readValue(writer: AvroSchema, payload: Uint8Array, values: AvroValueReader): Result<unknown, string> {
    return attempt(() => values.read(this.#root, writer.#root, payload))
  }

  encode(json: string, options?: CodecOptions): Result<Buffer, string> {
    return attempt(() => {
      // A wrapped union adds a level of JSON to each level of the value.
      const nestingMax = 2 * SCHEMA_LIMITS.payloadNesting + 1
      const encode = (value: Datum): Buffer => encodeAvro(this.#root, value, json.length, options)
      // A decimal is read from the digits of its literal.
      if (options?.logicalTypes === 'readable') return encode(parsePayload(json, nestingMax))
      return encodePayload(json, nestingMax, encode)
    })
  }
}
