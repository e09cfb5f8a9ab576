/** Parses the schemas that a registry returns, together with their references. The caller does the requests. */
import { SCHEMA_LIMITS } from '../limits.ts'
import { parseSchema } from '../parse-schema.ts'
import type { ResolvedReference, Schema, SchemaType } from '../schema.ts'

interface SubjectVersion {
  readonly subject: string
  readonly version: number
}

export interface RegisteredText {
  /** Absent for Avro. */
  readonly schemaType?: SchemaType
  readonly schema: string
  readonly references?: readonly (SubjectVersion & { readonly name: string })[]
}

/** The `:.context:` prefix of a subject, or nothing for the default context. */
export function contextPrefix(subject: string): string {
  return /^:\.[^:]+:/.exec(subject)?.[0] ?? ''
}

/** A reference without a context names a subject in the context of its referrer. */
export function referencedSubject(subject: string, referrer: string): string {
  if (subject.startsWith(':.:')) return subject.slice(':.:'.length)
  return contextPrefix(subject) === '' ? contextPrefix(referrer) + subject : subject
}

export class ReferenceResolver {
  readonly #fetch: (subject: string, version: number) => Promise<RegisteredText>
  readonly #errorOf: (reason: string) => Error
  readonly #parsed = new Map<string, Schema>()

  constructor(
    fetch: (subject: string, version: number) => Promise<RegisteredText>,
    errorOf: (reason: string) => Error,
  ) {
    this.#fetch = fetch
    this.#errorOf = errorOf
  }

  /** `subject` selects the context of the references. */
  async parse(body: RegisteredText, subject: string, depth = 0): Promise<Schema> {
    if (depth > SCHEMA_LIMITS.referenceDepth) throw this.#errorOf(`the references of ${subject} form a cycle`)
    const references: ResolvedReference[] = []
    for (const reference of body.references ?? []) {
      references.push({ name: reference.name, schema: await this.referenced(reference, subject, depth + 1) })
    }
    const parsed = parseSchema(body.schemaType ?? 'AVRO', body.schema, references, { isStored: true })
    if (!parsed.ok) throw this.#errorOf(`the registered schema of ${subject} is invalid: ${parsed.error}`)
    return parsed.value
  }

  async referenced(reference: SubjectVersion, referrer: string, depth = 0): Promise<Schema> {
    const subject = referencedSubject(reference.subject, referrer)
    const key = `${reference.version} ${subject}`
    const schema =
      this.#parsed.get(key) ?? (await this.parse(await this.#fetch(subject, reference.version), subject, depth))
    this.#parsed.set(key, schema)
    return schema
  }
}
