/** The JSON forms of a stored version. Some clients fail on unknown fields, so these have Confluent's fields only. */
import type { StoredVersion } from '../state/registry-state.ts'
import { contextOf, qualified } from '../state/subject-name.ts'
import { unwrap } from './rest-request.ts'
import type { RestRequest } from './rest-request.ts'

/** The text in the request's `format`. */
export async function textOf({ query, session: { store } }: RestRequest, stored: StoredVersion): Promise<string> {
  const format = query.get('format') ?? ''
  const applies =
    stored.schemaType === 'AVRO' ? format === 'resolved' : stored.schemaType === 'PROTOBUF' && format !== ''
  return applies ? store.run(unwrap(await store.parse(stored)).formattedTextInSteps(format)) : stored.schema
}

/** The entities that have one of the tags in `findTags`. `*` stands for any tag. */
async function foundTags({ query, session: { store } }: RestRequest, stored: StoredVersion): Promise<unknown> {
  const wanted = new Set(query.getAll('findTags'))
  if (wanted.size === 0) return undefined
  const entities = await store.run(unwrap(await store.parse(stored)).taggedEntities())
  return entities.filter(({ tags }) => wanted.has('*') || tags.some((tag) => wanted.has(tag)))
}

export async function versionView(request: RestRequest, stored: StoredVersion): Promise<Record<string, unknown>> {
  const { subject, version, id, guid, schemaType, references, metadata, ruleSet, timestampMs, deleted } = stored
  const context = request.query.get('referenceFormat') === 'qualified' ? contextOf(subject) : null
  const named = references.map((to) => (context === null ? to : { ...to, subject: qualified(to.subject, context) }))
  return {
    subject,
    version,
    id,
    guid,
    schemaType,
    references: named.length === 0 ? undefined : named,
    metadata,
    ruleSet,
    schema: await textOf(request, stored),
    schemaTags: await foundTags(request, stored),
    ts: timestampMs < 0 ? undefined : timestampMs,
    deleted,
  }
}

export async function registrationView(request: RestRequest, stored: StoredVersion): Promise<Record<string, unknown>> {
  return {
    id: stored.id,
    ...(await versionView(request, stored)),
    subject: undefined,
    ts: undefined,
    deleted: undefined,
  }
}
