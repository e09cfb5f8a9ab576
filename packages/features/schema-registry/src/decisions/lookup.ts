/** Parses a submitted schema and finds the versions of its subject that have it. */
import { success } from '@kavka/kernel'
import type { Schema, Steps } from '@kavka/schemas'
import type { RegistryResult, SchemaReference } from '../schema-registry.ts'
import { rejected, schemaNotFound } from '../state/errors.ts'
import { digestIn } from '../state/parsed-schemas.ts'
import type { TextForm } from '../state/parsed-schemas.ts'
import { findVersions } from '../state/queries.ts'
import type { Contents } from '../state/queries.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { contractText } from '../state/schema-content.ts'
import type { SchemaContent } from '../state/schema-content.ts'
import { effectiveConfig } from '../state/settings.ts'
import { contextOf, qualified } from '../state/subject-name.ts'
import type { Submission } from './command.ts'

export interface Candidate {
  readonly subject: string
  /** Null for a schema that only another registry can parse. It matches only its own text. */
  readonly parsed: Schema | null
  /** Has the text that would be stored, and the metadata and rules as submitted. */
  readonly content: SchemaContent
  readonly isNormalized: boolean
}

type VersionTest = (stored: StoredVersion) => boolean
type Match = (stored: StoredVersion) => boolean | Steps<boolean>

/** `isStored` accepts a schema that an earlier or another registry accepted, although a new one would be rejected. */
export function* candidateOf(
  { state, parsed }: Contents,
  submission: Submission,
  isStored: boolean,
  isKept = true,
): Steps<RegistryResult<Candidate>> {
  const { subject, metadata, ruleSet } = submission
  const context = contextOf(subject)
  const inherits = submission.schema.trim() === ''
  const latest = inherits && (metadata ?? ruleSet) !== undefined ? state.liveVersions(subject).at(-1) : undefined
  if (inherits && latest === undefined) return rejected('INVALID_SCHEMA', 'Invalid schema: the schema is empty')
  const { schemaType, schema, references: given } = latest ?? submission
  const isNormalized = submission.normalize || effectiveConfig(state, subject).normalize === true
  const references = given.map(({ name, subject: target, version }) => ({
    name,
    subject: target,
    version: version === -1 ? (state.liveVersions(qualified(target, context)).at(-1)?.version ?? -1) : version,
  }))
  const options = { isStored: isStored || inherits, senderNormalizes: submission.normalize && !inherits }
  const read = yield* parsed.submitted({ schemaType, schema, references }, context, options, isKept)
  const content = { schemaType, references: isNormalized ? sorted(references) : references, metadata, ruleSet, schema }
  if (!read.ok) return isStored && read.isUnsupported ? success({ subject, parsed: null, content, isNormalized }) : read
  const text = isNormalized ? yield* read.value.normalizedTextInSteps() : read.value.canonicalText
  return success({ subject, parsed: read.value, content: { ...content, schema: text }, isNormalized })
}

/** The texts under which the candidate may be stored. That of earlier releases is first, so that it keeps its ID. */
export function* textsOf({ parsed, content, isNormalized }: Candidate): Steps<string[]> {
  return [...new Set([parsed === null ? content.schema : yield* parsed.formerText(isNormalized), content.schema])]
}

/**
 * Finds the newest version that has the candidate's schema and passes a test. An earlier test and a closer match win.
 * With `isExact`, an Avro schema does not match its inlined or reordered form.
 */
export function* versionWithSchema(
  { state, parsed }: Contents,
  candidate: Candidate,
  versions: readonly StoredVersion[],
  tests: readonly VersionTest[],
  isExact = false,
): Steps<StoredVersion | undefined> {
  const { content, isNormalized } = candidate
  const comparable = versions.filter((stored) => stored.schemaType === content.schemaType && !state.isShadowed(stored))
  if (comparable.length === 0) return undefined
  const references = referencesText(content.references)
  const hasReferences: VersionTest = (stored) => referencesText(stored.references) === references
  const digests: Partial<Record<TextForm, string>> = {}
  function* isEqualIn(form: TextForm, stored: StoredVersion): Steps<boolean> {
    if (candidate.parsed === null) return false
    return (yield* parsed.digest(stored, form)) === (digests[form] ??= yield* digestIn(form, candidate.parsed))
  }
  // A Protobuf serializer sends a descriptor with qualified names, and another registry may have sorted JSON keys.
  const formOf = ({ isForeign }: StoredVersion): TextForm =>
    isNormalized || isForeign || content.schemaType === 'PROTOBUF' ? 'equivalence' : 'canonical'
  const close: Match[] = [
    ...(yield* textsOf(candidate)).map(
      (text): Match =>
        (stored) =>
          stored.schema === text && hasReferences(stored),
    ),
    (stored) => hasReferences(stored) && isEqualIn(formOf(stored), stored),
  ]
  // A generated Java class holds its schema with the referenced types inline.
  const loose: Match = (stored) =>
    (hasReferences(stored) || content.references.length === 0) && isEqualIn('equivalence', stored)
  for (const matches of content.schemaType === 'AVRO' && !isExact ? [close, [loose]] : [close]) {
    for (const test of tests) {
      for (const match of matches) {
        for (const stored of comparable.toReversed()) {
          const matched = match(stored)
          if ((typeof matched === 'boolean' ? matched : yield* matched) && test(stored)) return stored
          yield
        }
      }
    }
  }
  return undefined
}

/** A submission without metadata and rules also matches a version that has them. */
export function* lookUp(
  contents: Contents,
  submission: Submission,
  includesDeleted: boolean,
): Steps<RegistryResult<StoredVersion>> {
  const versions = findVersions(contents.state, submission.subject, includesDeleted)
  if (!versions.ok) return versions
  const candidate = yield* candidateOf(contents, submission, true)
  if (!candidate.ok) return candidate
  const { metadata, ruleSet } = submission
  const found = yield* versionWithSchema(contents, candidate.value, versions.value, [
    (stored) => contractText(stored) === contractText(submission),
    (stored) =>
      contractText(stored) ===
      contractText({ metadata: metadata ?? stored.metadata, ruleSet: ruleSet ?? stored.ruleSet }),
  ])
  if (found !== undefined) return success(found)
  const strict = candidate.value.parsed === null ? yield* candidateOf(contents, submission, false) : candidate
  if (!strict.ok) return strict
  return mayNumberDifferently(candidate.value) ? rejected('SCHEMA_NOT_FOUND', NUMBERING_ADVICE) : schemaNotFound()
}

const NUMBERING_ADVICE =
  'Schema not found. If a map field or a group precedes a nested message, a descriptor numbers its messages ' +
  'differently from the .proto text, and must be registered itself (auto.register.schemas=true)'

/** Only the text of a descriptor spells out map entries and the indexes of groups. */
function mayNumberDifferently({ content: { schemaType, schema } }: Candidate): boolean {
  return schemaType === 'PROTOBUF' && /map_entry = true|_GroupIndex/.test(schema)
}

function sorted(references: readonly SchemaReference[]): SchemaReference[] {
  const keyOf = ({ name, subject }: SchemaReference): string => `${name}\0${subject}`
  return references.toSorted((a, b) => (keyOf(a) === keyOf(b) ? a.version - b.version : keyOf(a) < keyOf(b) ? -1 : 1))
}

function referencesText(references: readonly SchemaReference[]): string {
  return JSON.stringify(sorted(references).map(({ name, subject, version }) => [name, subject, version]))
}
