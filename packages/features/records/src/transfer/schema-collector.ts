/** Finds the schemas that exported records use, and tells them from bytes that only look like a schema ID. */
import type { Schema, SchemaType } from '@kavka/schemas'
import { payloadOf, readFramed } from '@kavka/schemas/wire'
import type { SchemaName } from '../codecs/index.ts'
import { InvalidInput } from '../json-lines/index.ts'
import type { ControlLine, ExportedReference, ExportedSchema } from '../json-lines/index.ts'
import { apparentSchemaOf, idHeaderOf, INT64_BYTES, PARTS } from './schema-names.ts'
import type { Part, RecordBytes } from './schema-names.ts'

/** A schema in the form of Confluent's API. */
export interface SchemaText {
  /** Absent for Avro. */
  readonly schemaType?: SchemaType
  readonly schema: string
  readonly references?: readonly ExportedReference[]
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

export interface SourceRegistry {
  /** Null if no such schema is registered. `subject` selects the context. */
  byName(name: SchemaName, subject: string): Promise<SchemaText | 'denied' | null>
  version(subject: string, version: number): Promise<SchemaText>
  /** The version of the subject that has this schema, even if it is soft-deleted, or null. */
  versionIn(subject: string, name: SchemaName, text: SchemaText): Promise<number | null>
}

/** Binary data without a schema can look like any number of IDs. */
const UNKNOWN_NAMES_MAX = 100_000

interface Candidate {
  readonly line: ExportedSchema
  readonly schema: Schema
  /** Some records of 8 bytes with this ID were found to be integers. */
  hasIntegers: boolean
}

export class SchemaCollector {
  readonly #registry: SourceRegistry
  readonly #topic: string
  readonly #collected = { key: new Set<SchemaName>(), value: new Set<SchemaName>() }
  readonly #unknown = { key: new Set<SchemaName>(), value: new Set<SchemaName>() }
  /** Registered schemas that no record has used yet for certain. */
  readonly #candidates = new Map<string, Candidate>()
  readonly #referenced = new Set<string>()

  constructor(registry: SourceRegistry, topic: string) {
    this.#registry = registry
    this.#topic = topic
  }

  /** Returns the schemas that these records are the first to use. A schema follows those that it references. */
  async collect(records: readonly RecordBytes[]): Promise<ControlLine[]> {
    const lines: ControlLine[] = []
    for (const record of records) {
      for (const part of PARTS) {
        const name = apparentSchemaOf(record, part)
        if (name === null || this.#collected[part].has(name) || this.#unknown[part].has(name)) continue
        const candidate = this.#candidates.get(`${part} ${name}`) ?? (await this.#fetch(name, part))
        if (candidate === null || (candidate !== 'denied' && !isUsedBy(candidate, record, part, records))) continue
        this.#collected[part].add(name)
        this.#candidates.delete(`${part} ${name}`)
        if (candidate === 'denied') lines.push({ kind: 'deniedSchema', deniedSchema: name })
        else await this.#addWithReferences(candidate.line, lines)
      }
    }
    return lines
  }

  async #fetch(id: SchemaName, part: Part): Promise<Candidate | 'denied' | null> {
    const topicSubject = `${this.#topic}-${part}`
    const text = await this.#registry.byName(id, topicSubject)
    if (text === 'denied') return text
    if (text === null) {
      if (this.#unknown[part].size >= UNKNOWN_NAMES_MAX) this.#unknown[part].clear()
      this.#unknown[part].add(id)
      return null
    }
    const formats = await import('@kavka/schemas')
    const schema = await new formats.ReferenceResolver(
      (subject, version) => this.#registry.version(subject, version),
      (reason) => new InvalidInput(reason),
    ).parse(text, topicSubject)
    let line: ExportedSchema = { id, part, ...contentOf(text) }
    for (const strategy of formats.SUBJECT_NAME_STRATEGIES) {
      const subject = formats.subjectName(strategy, this.#topic, part, schema.recordName())
      const version = subject === null ? null : await this.#registry.versionIn(subject, id, text)
      if (version === null) continue
      line = { id, part, subject: subject!, version, ...contentOf(text) }
      break
    }
    return this.#candidates.getOrInsert(`${part} ${id}`, { line, schema, hasIntegers: line.subject === undefined })
  }

  async #addWithReferences(line: ExportedSchema, lines: ControlLine[]): Promise<void> {
    const { referencedSubject } = await import('@kavka/schemas')
    const references = line.references.map((one) => ({
      ...one,
      subject: referencedSubject(one.subject, line.subject ?? ''),
    }))
    for (const { subject, version } of references) {
      if (this.#referenced.has(`${version} ${subject}`)) continue
      this.#referenced.add(`${version} ${subject}`)
      const text = await this.#registry.version(subject, version)
      await this.#addWithReferences({ subject, version, ...contentOf(text) }, lines)
    }
    lines.push({ kind: 'schema', schema: { ...line, references } })
  }
}

function contentOf({ schemaType = 'AVRO', schema, references = [], metadata, ruleSet }: SchemaText) {
  return { schemaType, schema, references, metadata: metadata ?? undefined, ruleSet: ruleSet ?? undefined }
}

/**
 * A header or the topic's own subject is proof. Any other schema counts only if the bytes match it. A 64-bit integer
 * often matches by chance, so 8 bytes count only under a record name strategy, and if their neighbors match too.
 */
function isUsedBy(candidate: Candidate, record: RecordBytes, part: Part, neighbors: readonly RecordBytes[]): boolean {
  const { line, schema } = candidate
  if (idHeaderOf(record, part) !== undefined || line.subject?.endsWith(`-${part}`) === true) return true
  if (record[part]!.length !== INT64_BYTES) return matches(schema, record[part]!, part)
  candidate.hasIntegers ||= neighbors.some((other) => {
    const name = apparentSchemaOf(other, part)
    return name === line.id ? !matches(schema, other[part]!, part) : name === null && other[part] !== null
  })
  return !candidate.hasIntegers
}

function matches(schema: Schema, bytes: Buffer, part: Part): boolean {
  const framed = readFramed(bytes, part)
  const read = framed.ok ? payloadOf(framed.value, schema.type) : framed
  return read.ok && schema.validate(read.value.payload, read.value) === null
}
