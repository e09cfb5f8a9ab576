/** Avro behind the `Schema` interface. */
import { assert, type Result } from '@kavka/kernel'
import { parseJson } from '../json/parse-json.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { attempt } from '../rejection.ts'
import type { CodecOptions, Compatibility, ParseOptions, ResolvedReference, Schema } from '../schema.ts'
import { checkAvroReads } from './avro-compatibility.ts'
import { decodeAvro } from './avro-decoder.ts'
import { encodeAvro } from './avro-encoder.ts'
import { isNamed, type AvroType, type NamedType } from './avro-type.ts'
import { parseAvroTypes } from './parse-avro.ts'
import { printAvro } from './print-avro.ts'

export function parseAvro(
  text: string,
  references: readonly ResolvedReference[],
  options: ParseOptions = {},
): Result<Schema, string> {
  return attempt(() => new AvroSchema(text, references, options))
}

class AvroSchema implements Schema {
  readonly type = 'AVRO'
  readonly references: readonly ResolvedReference[]
  readonly canonicalText: string
  readonly #root: AvroType
  readonly #defined: ReadonlyMap<string, NamedType>

  constructor(text: string, references: readonly ResolvedReference[], { isStored = false }: ParseOptions) {
    this.references = references
    const imported = this.#imported()
    const json = parseJson(text, { nestingMax: SCHEMA_LIMITS.nesting, allowsComments: true })
    const { root, defined } = parseAvroTypes(json, imported, isStored)
    this.#root = root
    this.#defined = defined
    this.canonicalText = printAvro(root, { known: new Set(imported.keys()), isNormalized: false })
    // The resolved text is the deepest form. Printing it now shows that `formattedText` cannot exceed the limit.
    if (references.length > 0) this.formattedText('resolved')
  }

  /** The named types of all direct and indirect references. The first definition of a name wins. */
  #imported(): Map<string, NamedType> {
    const types = new Map<string, NamedType>()
    const schemas = new Set(this.references.map(({ schema }) => schema))
    for (const schema of schemas) {
      assert(schema instanceof AvroSchema, 'an Avro schema references only Avro schemas')
      for (const [name, type] of schema.#defined) if (!types.has(name)) types.set(name, type)
      for (const reference of schema.references) schemas.add(reference.schema)
    }
    return types
  }

  normalizedText(): string {
    return printAvro(this.#root, { known: new Set(this.#imported().keys()), isNormalized: true })
  }

  formattedText(format: string): string {
    if (format.toLowerCase() !== 'resolved') return this.canonicalText
    return printAvro(this.#root, { known: new Set(), isNormalized: false })
  }

  recordName(): string | null {
    return isNamed(this.#root) ? this.#root.fullName : null
  }

  checkReads(writer: Schema): Compatibility {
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

  encode(json: string, options?: CodecOptions): Result<Uint8Array, string> {
    return attempt(() => {
      // A wrapped union adds a level of JSON to each level of the value.
      const value = parseJson(json, { nestingMax: 2 * SCHEMA_LIMITS.payloadNesting + 1 })
      return encodeAvro(
        this.#root,
        value,
        json.length,
        options?.unions === 'wrapped',
        options?.logicalTypes === 'readable',
      )
    })
  }
}
