/** Decides the ID and the version of a submitted schema. */
import { success } from '@kavka/kernel'
import type { Steps } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import { mergeMetadata, mergeRuleSets, ruleSetProblem } from '../state/data-contract.ts'
import { rejected } from '../state/errors.ts'
import type { Contents } from '../state/queries.ts'
import type { Change, VersionValue } from '../state/records.ts'
import type { RegistryState, StoredVersion } from '../state/registry-state.ts'
import { contractText, guidOf, identityOf } from '../state/schema-content.ts'
import type { SchemaContent } from '../state/schema-content.ts'
import { effectiveConfig, effectiveMode } from '../state/settings.ts'
import { checkName, contextOf, DEFAULT_CONTEXT, qualified } from '../state/subject-name.ts'
import { checkWritable } from './command.ts'
import type { Decision, Submission } from './command.ts'
import { checkCompatibility, versionsToCheck } from './compatibility.ts'
import { candidateOf, textsOf, versionWithSchema } from './lookup.ts'
import type { Candidate } from './lookup.ts'
import { checkFieldNames } from './reserved-fields.ts'

const INT32_MAX = 2 ** 31 - 1
/** The record must fit into a batch under the default `message.max.bytes`. */
const SCHEMA_BYTES_MAX = 1_000_000
/** A metadata property that holds the version's own number. */
export const VERSION_PROPERTY = 'confluent:version'

export function* register(contents: Contents, submission: Submission): Steps<Decision<'register'>> {
  const { state } = contents
  const { subject, id, version } = submission
  const isImport = effectiveMode(state, subject) === 'IMPORT'
  const named = checkName(subject, 'subject', isImport || state.versions(subject).length > 0)
  if (!named.ok) return named
  const acceptable = isImport ? success(undefined) : checkNew(submission)
  const strict = acceptable.ok ? yield* candidateOf(contents, submission, isImport) : acceptable
  // A serializer must still find its schema if only the previous registry accepted it.
  const isFinal = strict.ok || isImport || state.versions(subject).length === 0
  const candidate = isFinal ? strict : yield* candidateOf(contents, submission, true)
  if (!candidate.ok) return strict.ok ? candidate : strict
  if (isImport && id !== undefined) return yield* importSchema(contents, submission, candidate.value, id)

  const content = withContract(state, candidate.value)
  const existing = yield* versionWithSchema(contents, candidate.value, state.liveVersions(subject), [
    (stored) =>
      (id ?? stored.id) === stored.id &&
      (version ?? stored.version) === stored.version &&
      [submission, numbered(content, submission, stored.version)].some(
        (one) => contractText(one) === contractText(stored),
      ),
  ])
  if (existing !== undefined) return success({ changes: [], result: { stored: existing, warnings: [] } })
  if (!strict.ok) return strict
  const writable = checkWritable(state, subject)
  if (!writable.ok) return writable
  if (isImport) return rejected('NOT_PERMITTED', `Subject ${subject} is in import mode, so the request must have an id`)
  if (id !== undefined)
    return rejected('NOT_PERMITTED', `Subject ${subject} is not in import mode, so the request cannot have an id`)
  return yield* addVersion(contents, submission, { ...candidate.value, content })
}

/** The checks that an imported schema need not pass, besides those of the parser. */
function checkNew(submission: Submission): RegistryResult<void> {
  const problem = ruleSetProblem(submission.ruleSet)
  return problem === null ? checkSize(submission) : rejected('INVALID_RULES', problem)
}

export function checkFields(state: RegistryState, { subject, parsed }: Candidate): RegistryResult<void> {
  return parsed !== null && effectiveConfig(state, subject).validateFields
    ? checkFieldNames(parsed)
    : success(undefined)
}

/** Adds the metadata and rules that the schema inherits from the latest version and from the config. */
export function withContract(state: RegistryState, { subject, content }: Candidate): SchemaContent {
  const config = effectiveConfig(state, subject)
  const latest = state.liveVersions(subject).at(-1)
  return {
    ...content,
    metadata: mergeMetadata(config.defaultMetadata, content.metadata ?? latest?.metadata, config.overrideMetadata),
    ruleSet: mergeRuleSets(config.defaultRuleSet, content.ruleSet ?? latest?.ruleSet, config.overrideRuleSet),
  }
}

function* addVersion(contents: Contents, submission: Submission, candidate: Candidate): Steps<Decision<'register'>> {
  const { state } = contents
  const { subject } = submission
  const context = contextOf(subject)
  const version = nextVersion(state, subject)
  const expected = submission.version ?? statedVersion(submission) ?? version
  if (expected !== version)
    return rejected(
      'INVALID_SCHEMA',
      `Version is not one more than previous version: expected ${version}, not ${expected}`,
    )
  const content = numbered(candidate.content, submission, version)
  const lost = content.references.find((to) => state.version(qualified(to.subject, context), to.version)?.deleted)
  if (lost !== undefined)
    return rejected(
      'INVALID_SCHEMA',
      `Invalid schema: version ${lost.version} of referenced subject '${lost.subject}' is deleted`,
    )
  const fields = checkFields(state, candidate)
  if (!fields.ok) return fields
  const { problems, warnings } = yield* checkCompatibility(
    contents,
    candidate,
    versionsToCheck(contents, subject, content.metadata),
  )
  if (problems.length > 0)
    return rejected(
      'INCOMPATIBLE',
      `Schema being registered is incompatible with an earlier schema for subject "${subject}", details: ${problems.join(' ')}`,
    )
  const sized = checkSize(content)
  if (!sized.ok) return sized
  const same = (yield* textsOf(candidate)).flatMap((schema) => state.withIdentity(identityOf({ ...content, schema })))
  const known = same.find((stored) => contextOf(stored.subject) === context && !state.isShadowed(stored))
  const id = known?.id ?? Math.max(state.highestId(context), contents.idFloor ?? 0) + 1
  const schema = known?.schema ?? content.schema
  return store(state, { ...content, schema, subject, version, id, deleted: false }, warnings)
}

/** Keeps the text byte for byte, because the guid depends on it. */
function* importSchema(
  contents: Contents,
  submission: Submission,
  candidate: Candidate,
  id: number,
): Steps<Decision<'register'>> {
  const { state } = contents
  const { subject, schema } = submission
  const isDescriptor = submission.schemaType === 'PROTOBUF' && !/[;{]/.test(schema)
  const keepsText = !submission.normalize && !isDescriptor && schema.trim() !== ''
  const submitted = keepsText ? { ...candidate.content, schema } : candidate.content
  const [owner] = state.withId(contextOf(subject), id)
  const hasContract = (stored: StoredVersion): boolean => contractText(stored) === contractText(submitted)
  const isOther = owner !== undefined && owner.identity !== identityOf(submitted)
  if (isOther && !(yield* versionWithSchema(contents, candidate, [owner], [hasContract], true)))
    return rejected(
      'NOT_PERMITTED',
      `Overwrite new schema with id ${id} is not permitted: the ID belongs to a different schema`,
    )
  const live = state.liveVersions(subject).findLast((stored) => stored.id === id)
  const version = submission.version ?? live?.version ?? nextVersion(state, subject)
  const old = state.version(subject, version)
  if (old !== undefined && old.id !== id)
    return rejected('NOT_PERMITTED', `Version ${version} of subject ${subject} already exists with id ${old.id}`)
  if (old?.deleted === false) return success({ changes: [], result: { stored: old, warnings: [] } })
  return store(state, { ...(owner ?? submitted), subject, version, id, deleted: false }, [])
}

function store(state: RegistryState, value: VersionValue, warnings: readonly string[]): Decision<'register'> {
  const { subject, version, id } = value
  const context = contextOf(subject)
  if (id > INT32_MAX)
    return rejected('NOT_PERMITTED', `Context ${context} has used all schema IDs. Use another context`)
  if (version > INT32_MAX) return rejected('NOT_PERMITTED', `Subject ${subject} has used all version numbers`)
  const changes: Change[] = [{ type: 'SCHEMA', subject, version, value }]
  if (context !== DEFAULT_CONTEXT && !state.declaredContexts.has(context))
    changes.unshift({ type: 'CONTEXT', context, value: true })
  const stored = { ...value, identity: identityOf(value), guid: guidOf(value), timestampMs: -1, isForeign: false }
  return success({ changes, result: { stored, warnings } })
}

export function nextVersion(state: RegistryState, subject: string): number {
  return (state.versions(subject).at(-1)?.version ?? 0) + 1
}

function statedVersion({ metadata }: Submission): number | undefined {
  const stated = Number(metadata?.properties?.[VERSION_PROPERTY])
  return stated > 0 ? stated : undefined
}

function numbered(content: SchemaContent, submission: Submission, version: number): SchemaContent {
  if (content.metadata?.properties?.[VERSION_PROPERTY] === undefined) return content
  const properties = { [VERSION_PROPERTY]: String(statedVersion(submission) ?? version) }
  return { ...content, metadata: mergeMetadata(content.metadata, { properties }) }
}

function checkSize({ schema, references, metadata, ruleSet }: SchemaContent): RegistryResult<void> {
  const bytes = Buffer.byteLength(JSON.stringify([schema, references, metadata, ruleSet]))
  return bytes <= SCHEMA_BYTES_MAX
    ? success(undefined)
    : rejected(
        'TOO_LARGE',
        `The schema is too large: ${bytes} bytes, but the limit is ${SCHEMA_BYTES_MAX}. Split it with references`,
      )
}
