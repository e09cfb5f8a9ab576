/** Reads the parameters and the body of a request. An invalid one throws an `HttpError` with Confluent's code. */
import { HttpError } from '@kavka/http'
import type { ServiceContext } from '@kavka/http'
import * as z from 'zod'
import type { CallerSession } from '../access/caller-session.ts'
import type { Submission } from '../decisions/command.ts'
import type { Retagging } from '../decisions/tagging.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { flag, int32, metadataSchema, optional, ruleSetSchema } from '../state/data-contract.ts'
import { rejected, statusOf } from '../state/errors.ts'
import type { RegistryCode } from '../state/errors.ts'
import type { Contents, VersionNumber } from '../state/queries.ts'
import { problemOf, referencesSchema } from '../state/records.ts'
import { SCHEMA_TYPES } from '../state/schema-content.ts'
import { contextNamed, DEFAULT_CONTEXT, prefixMatcher, qualified } from '../state/subject-name.ts'

const INT32_MAX = 2 ** 31 - 1

const taggedEntities = optional(
  z.array(
    z.object({
      schemaEntity: z.object({
        entityPath: z.string(),
        entityType: z
          .string()
          .toLowerCase()
          .pipe(z.enum(['sr_record', 'sr_field'])),
      }),
      tags: z.array(z.string()),
    }),
  ),
).transform((entities) => entities ?? [])

const retaggingSchema = z.object({
  newVersion: optional(int32),
  tagsToAdd: taggedEntities,
  tagsToRemove: taggedEntities,
  metadata: optional(metadataSchema),
  ruleSet: optional(ruleSetSchema),
  rulesToMerge: optional(ruleSetSchema),
  rulesToRemove: optional(z.array(z.string())),
})

const submissionSchema = z.object({
  schema: optional(z.string()),
  schemaType: optional(z.preprocess((type) => (type === '' ? 'AVRO' : type), z.enum(SCHEMA_TYPES))),
  references: referencesSchema,
  metadata: optional(metadataSchema),
  ruleSet: optional(ruleSetSchema),
  id: optional(int32),
  version: optional(int32),
  schemaTagsToAdd: taggedEntities,
  schemaTagsToRemove: taggedEntities,
  propagateSchemaTags: flag,
})

export function unwrap<Value>(result: RegistryResult<Value>): Value {
  if (result.ok) return result.value
  throw new HttpError(statusOf(result.error), String(result.error.code), result.error.message)
}

export function fail(name: keyof typeof RegistryCode, message: string): never {
  return unwrap(rejected(name, message))
}

export class RestRequest {
  readonly session: CallerSession
  readonly query: URLSearchParams
  readonly params: ServiceContext['params']
  /** Added to a successful response. */
  readonly responseHeaders: Record<string, string> = {}
  readonly #http: ServiceContext

  constructor(http: ServiceContext, session: CallerSession) {
    this.#http = http
    this.session = session
    this.query = http.query
    this.params = http.params
  }

  /** The context of a URL that starts with `/contexts/NAME`. */
  get context(): string {
    const named = this.params['urlContext']
    return named === undefined ? DEFAULT_CONTEXT : contextNamed(named)
  }

  /** The subject of the path or the query. Without one, the name of the context. */
  get subject(): string {
    return qualified(this.params['subject'] ?? this.query.get('subject') ?? '', this.context)
  }

  get version(): VersionNumber {
    const text = this.params['version']!.trim()
    if (text.toLowerCase() === 'latest' || text === '-1') return 'latest'
    if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= INT32_MAX) return Number(text)
    return fail(
      'INVALID_VERSION',
      `The specified version '${text}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
    )
  }

  /** The contents, with every write that was acknowledged before the request. */
  async contents(): Promise<Contents> {
    return unwrap(await this.session.store.read((contents) => ({ ok: true, value: contents })))
  }

  flag(name: string): boolean {
    return this.query.get(name)?.toLowerCase() === 'true'
  }

  /** Selects the subjects that the caller may read, by `subjectPrefix`. */
  subjectFilter(): (subject: string) => boolean {
    const prefix = this.query.get('subjectPrefix') ?? undefined
    const isScoped = this.params['urlContext'] !== undefined
    const matches = prefixMatcher(isScoped ? qualified(prefix?.replace(/^:\*:/, '') ?? '', this.context) : prefix)
    return (subject) => matches(subject) && this.session.access.mayRead(subject)
  }

  /** Applies `offset` and `limit`. A negative limit means no limit. */
  page<Item>(items: readonly Item[], limitMax = Infinity): Item[] {
    const offset = Math.max(0, this.#integer('offset') ?? 0)
    const limit = this.#integer('limit') ?? -1
    return items.slice(offset, offset + (limit <= 0 ? limitMax : Math.min(limit, limitMax)))
  }

  async body<Body>(schema: z.ZodType<Body>, code: keyof typeof RegistryCode): Promise<Body> {
    const parsed = schema.safeParse(await this.#http.readJson())
    if (parsed.success) return parsed.data
    const isOfRules = /RuleSet$|^rulesTo/i.test(String(parsed.error.issues[0]?.path[0]))
    return fail(isOfRules ? 'INVALID_RULES' : code, `Invalid request body: ${problemOf(parsed.error)}`)
  }

  async submission(): Promise<Submission> {
    const {
      schema = '',
      schemaType = 'AVRO',
      id = 0,
      version = 0,
      schemaTagsToAdd: add,
      schemaTagsToRemove: remove,
      propagateSchemaTags: propagates = false,
      ...rest
    } = await this.body(submissionSchema, 'INVALID_SCHEMA')
    const submission = {
      ...rest,
      schema,
      schemaType,
      subject: this.subject,
      normalize: this.flag('normalize'),
      // Clients send 0 or -1 for "not set".
      id: id > 0 ? id : undefined,
      version: version > 0 ? version : undefined,
    }
    return unwrap(await this.session.withTags(submission, { add, remove, propagates }))
  }

  async retagging(): Promise<Retagging> {
    const { tagsToAdd, tagsToRemove, newVersion = 0, ...rest } = await this.body(retaggingSchema, 'INVALID_SCHEMA')
    return { ...rest, add: tagsToAdd, remove: tagsToRemove, newVersion: newVersion > 0 ? newVersion : undefined }
  }

  #integer(name: string): number | null {
    const text = this.query.get(name)
    if (text === null) return null
    return /^-?\d+$/.test(text) ? Number(text) : fail('BAD_REQUEST', `The query parameter ${name} must be an integer`)
  }
}

export interface RestRoute {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  /** Returns the JSON value of the response, `BareText`, or undefined for status 204. */
  handle(request: RestRequest): unknown
}

/** A response body that is not encoded as JSON. */
export class BareText {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}
