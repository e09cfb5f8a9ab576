/** Turns a request that changes tags into a plain submission, which a writer of any release can register. */
import { success } from '@kavka/kernel'
import type { Steps, TagChanges } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import { mergeMetadata, mergeRuleSets, RULE_LISTS } from '../state/data-contract.ts'
import type { Metadata, RuleSet } from '../state/data-contract.ts'
import { rejected } from '../state/errors.ts'
import { findVersion } from '../state/queries.ts'
import type { Contents, VersionNumber } from '../state/queries.ts'
import type { Submission } from './command.ts'
import { candidateOf } from './lookup.ts'
import { nextVersion, VERSION_PROPERTY } from './registration.ts'

/** The tag fields of a registration. */
export interface Tagging extends TagChanges {
  /** Copies the tags of the latest version. */
  readonly propagates: boolean
}

/** The body of `POST …/tags`. */
export interface Retagging extends TagChanges {
  readonly newVersion?: number | undefined
  readonly metadata?: Metadata | undefined
  readonly ruleSet?: RuleSet | undefined
  readonly rulesToMerge?: RuleSet | undefined
  readonly rulesToRemove?: readonly string[] | undefined
}

export function changesTags({ add, remove, propagates }: Tagging): boolean {
  return propagates || add.length + remove.length > 0
}

export function* tagged(contents: Contents, given: Submission, tagging: Tagging): Steps<RegistryResult<Submission>> {
  const latest = contents.state.liveVersions(given.subject).at(-1)
  let submission: RegistryResult<Submission> = success(given)
  if (tagging.propagates && latest !== undefined) {
    const previous = yield* contents.parsed.stored(latest)
    const add = previous.ok ? yield* previous.value.taggedEntities() : []
    if (add.length > 0) submission = yield* withTags(contents, given, { add, remove: [], skipsMissing: true })
  }
  if (!submission.ok || tagging.add.length + tagging.remove.length === 0) return submission
  // The registration replaces 0 with the version's number.
  const metadata = withVersion(given.metadata ?? latest?.metadata, given.version ?? 0)
  return yield* withTags(contents, { ...submission.value, metadata }, tagging)
}

/** The new version has its own number in its metadata, so it is added even if an older version has the same tags. */
export function* retagged(
  contents: Contents,
  subject: string,
  version: VersionNumber,
  request: Retagging,
): Steps<RegistryResult<Submission>> {
  const { state } = contents
  const source = findVersion(state, subject, version, false)
  if (!source.ok) return source
  const { newVersion = nextVersion(state, subject), rulesToMerge, rulesToRemove } = request
  let { ruleSet } = request
  if (rulesToMerge !== undefined || rulesToRemove !== undefined) {
    if (ruleSet !== undefined)
      return rejected('INVALID_RULES', 'Omit ruleSet if the request has rulesToMerge or rulesToRemove')
    const previous = state.liveVersions(subject).findLast((stored) => stored.version < newVersion)
    ruleSet = withoutRules(mergeRuleSets(previous?.ruleSet, rulesToMerge), new Set(rulesToRemove))
  }
  const { schemaType, schema, references } = source.value
  const metadata = withVersion(request.metadata ?? source.value.metadata, newVersion)
  const submission = {
    subject,
    schemaType,
    schema,
    references,
    metadata,
    ruleSet,
    normalize: false,
    version: newVersion,
  }
  return yield* withTags(contents, submission, request)
}

function* withTags(contents: Contents, submission: Submission, changes: TagChanges): Steps<RegistryResult<Submission>> {
  const candidate = yield* candidateOf(contents, submission, false)
  if (!candidate.ok) return candidate
  const { parsed, content } = candidate.value
  const text = yield* parsed!.retaggedText(changes)
  if (!text.ok) return rejected('INVALID_SCHEMA', `Invalid schema: ${text.error}`)
  return success({ ...submission, schemaType: content.schemaType, references: content.references, schema: text.value })
}

function withVersion(metadata: Metadata | undefined, version: number): Metadata | undefined {
  return mergeMetadata(metadata, { properties: { [VERSION_PROPERTY]: String(version) } })
}

function withoutRules(ruleSet: RuleSet | undefined, names: ReadonlySet<string>): RuleSet | undefined {
  const lists = RULE_LISTS.map((list) => [list, ruleSet?.[list]?.filter(({ name }) => !names.has(name))])
  return ruleSet && { ...ruleSet, ...Object.fromEntries(lists) }
}
