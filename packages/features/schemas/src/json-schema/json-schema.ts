/** JSON Schema behind the `Schema` interface. */
import { assert, type Result } from '@kavka/kernel'
import { isCompactJson } from '../json/compact-json.ts'
import { printJsonInSteps } from '../json/json-value.ts'
import { parseJsonInSteps } from '../json/parse-json.ts'
import { parsePayload, reprintPayload } from '../json/payload-json.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { bufferOf, PayloadText } from '../payload-text.ts'
import { attempt, reject } from '../rejection.ts'
import { type CodecOptions, type Compatibility, type CompatibilityOptions, Schema } from '../schema.ts'
import type { ParseOptions, ResolvedReference } from '../schema.ts'
import type { Steps } from '../steps.ts'
import type { TagTargets } from '../tags.ts'
import { checkValue } from './compile-checks.ts'
import { type CompiledSchema, compileSubschemas } from './compile-subschemas.ts'
import { javaDecimal } from './decimal.ts'
import { checkJsonReads } from './json-compatibility.ts'
import { jsonTagTargets } from './json-schema-tags.ts'
import { SchemaDocument } from './schema-document.ts'
import type { Subschema } from './subschema.ts'

const SYNTAX = { nestingMax: SCHEMA_LIMITS.nesting }
const NESTING_MAX = SCHEMA_LIMITS.payloadNesting

export function* readJsonSchema(
  text: string,
  references: readonly ResolvedReference[],
  { isStored = false }: ParseOptions,
): Steps<Schema> {
  const documents = references.map(({ name, schema }) => {
    assert(schema instanceof JsonSchema, 'a JSON Schema references only JSON Schemas')
    return [name, schema.document] as const
  })
  const json = yield* parseJsonInSteps(text, SYNTAX)
  const document = yield* SchemaDocument.of(json, new Map(documents))
  const compiled = yield* compileSubschemas(document, { isStored })
  return new JsonSchema(document, compiled, references, yield* printJsonInSteps(json, { number: javaDecimal }))
}

function textOf(payload: Uint8Array): string {
  if (payload.length > SCHEMA_LIMITS.decodedLength) reject(`The JSON exceeds ${SCHEMA_LIMITS.decodedLength} bytes`)
  const text = new PayloadText(bufferOf(payload)).string(0, payload.length, true)
  return text ?? reject('Invalid JSON: the payload is not valid UTF-8')
}

class JsonSchema extends Schema {
  readonly type = 'JSON'
  override readonly compiledBytes: number
  readonly document: SchemaDocument
  readonly #compiled: CompiledSchema
  readonly #root: Subschema

  constructor(
    document: SchemaDocument,
    compiled: CompiledSchema,
    references: readonly ResolvedReference[],
    canonicalText: string,
  ) {
    super(references, canonicalText)
    this.compiledBytes = compiled.bytes
    this.document = document
    this.#compiled = compiled
    this.#root = compiled.root
  }

  normalizedTextInSteps(): Steps<string> {
    return printJsonInSteps(this.#root.json, { number: javaDecimal, sortKeys: true })
  }

  equivalenceText(): Steps<string> {
    return this.normalizedTextInSteps()
  }

  formattedTextInSteps(): Steps<string> {
    return this.formerText(false)
  }

  topLevelFields(): string[] {
    const properties = this.#root.json instanceof Map ? this.#root.json.get('properties') : undefined
    return properties instanceof Map ? [...properties.keys()] : []
  }

  protected *tagTargets(): Steps<TagTargets> {
    const copy = yield* parseJsonInSteps(this.canonicalText, SYNTAX)
    return { targets: yield* jsonTagTargets(copy), print: () => printJsonInSteps(copy) }
  }

  recordName(): string | null {
    const title = this.#root.json instanceof Map ? this.#root.json.get('title') : undefined
    return typeof title === 'string' ? title : null
  }

  *checkReadsInSteps(writer: Schema, options?: CompatibilityOptions): Steps<Compatibility> {
    assert(writer instanceof JsonSchema, 'the writer is a JSON Schema')
    return yield* checkJsonReads(this.#readings(writer), options?.isLenient ?? false)
  }

  *#readings(writer: JsonSchema): Steps<[CompiledSchema, CompiledSchema][]> {
    const readings: [CompiledSchema, CompiledSchema][] = [[this.#compiled, writer.#compiled]]
    if (!this.#compiled.hasLaterKeywords) return readings
    const options = { isStored: true, appliesLaterKeywords: true }
    readings.push([
      yield* compileSubschemas(this.document, options),
      yield* compileSubschemas(writer.document, options),
    ])
    return readings
  }

  validate(payload: Uint8Array): string | null {
    const result = attempt(() => checkValue(this.#root, parsePayload(textOf(payload), NESTING_MAX), payload.length))
    return result.ok ? null : result.error
  }

  /** A record that violates its schema is still shown, as by Confluent's deserializer. */
  decode(payload: Uint8Array): Result<string, string> {
    return attempt(() => {
      const text = textOf(payload)
      return isCompactJson(text, NESTING_MAX) ? text : reprintPayload(text, NESTING_MAX).text
    })
  }

  encode(json: string, { prefix }: CodecOptions = {}): Result<Buffer, string> {
    return attempt(() => {
      const { value, text } = reprintPayload(json, NESTING_MAX)
      const [start, size] = [prefix?.length ?? 0, Buffer.byteLength(text)]
      checkValue(this.#root, value, size)
      const bytes = Buffer.allocUnsafe(start + size)
      if (prefix !== undefined) bytes.set(prefix)
      bytes.write(text, start)
      return bytes
    })
  }
}
