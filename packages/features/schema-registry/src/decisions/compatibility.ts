/** Applies a subject's compatibility level to a new schema, and explains the verdict. */
import { assertPresent } from '@kavka/kernel'
import type { Finding, Schema, Steps } from '@kavka/schemas'
import type { Metadata } from '../state/data-contract.ts'
import type { Contents } from '../state/queries.ts'
import type { StoredVersion } from '../state/registry-state.ts'
import { effectiveConfig } from '../state/settings.ts'
import type { Candidate } from './lookup.ts'
import { reservedFieldProblems } from './reserved-fields.ts'

export interface Verdict {
  /** Empty if the schema is compatible. */
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
}

const MESSAGES_MAX = 20

/** The live versions that a new version must be compatible with, newest first. */
export function versionsToCheck({ state }: Contents, subject: string, metadata: Metadata | undefined): StoredVersion[] {
  const { compatibilityLevel, compatibilityGroup: group } = effectiveConfig(state, subject)
  const versions = state
    .liveVersions(subject)
    .filter((stored) => group === undefined || stored.metadata?.properties?.[group] === metadata?.properties?.[group])
    .toReversed()
  return compatibilityLevel.endsWith('_TRANSITIVE') ? versions : versions.slice(0, 1)
}

/** Stops at the first version that is incompatible. The candidate has its inherited metadata. */
export function* checkCompatibility(
  contents: Contents,
  candidate: Candidate,
  versions: readonly StoredVersion[],
  previous = contents.state.liveVersions(candidate.subject).at(-1),
): Steps<Verdict> {
  const schema = assertPresent(candidate.parsed, 'only an imported schema can be unparsed')
  const {
    compatibilityLevel: level,
    compatibilityPolicy,
    validateFields,
  } = effectiveConfig(contents.state, candidate.subject)
  const options = { isLenient: compatibilityPolicy === 'LENIENT' }
  const problems = validateFields ? reservedFieldProblems(schema, candidate.content.metadata, previous) : []
  const warnings: string[] = []
  function* check(reader: Schema, writer: Schema, roles: string): Steps<void> {
    const found = yield* reader.checkReadsInSteps(writer, options)
    for (const finding of found.incompatibilities) problems.push(explain(finding, roles))
    for (const finding of found.warnings) warnings.push(`Warning: ${explain(finding, roles)}`)
  }
  for (const stored of level === 'NONE' ? [] : versions) {
    const name = `version ${stored.version}`
    const old = yield* contents.parsed.stored(stored)
    if (!old.ok) problems.push(`Cannot compare with ${name} (${old.error.message}). Delete that version.`)
    else if (old.value.type !== schema.type)
      problems.push(`Incompatible because of different schema type: ${name} is ${old.value.type}. Use another subject.`)
    else {
      if (!level.startsWith('FORWARD')) yield* check(schema, old.value, `reader: the new schema, writer: ${name}`)
      if (!level.startsWith('BACKWARD')) yield* check(old.value, schema, `reader: ${name}, writer: the new schema`)
    }
    if (problems.length > 0) break
  }
  return {
    problems: problems.length === 0 ? [] : [...limited(problems), `The compatibility level is ${level}.`],
    warnings: limited(warnings),
  }
}

function explain({ rule, path, message, remedy }: Finding, roles: string): string {
  return `${rule}${path === '' ? '' : ` at ${path}`} (${roles}): ${sentence(message)} ${sentence(remedy)}`
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`
}

function limited(messages: readonly string[]): readonly string[] {
  const omitted = messages.length - MESSAGES_MAX
  return omitted <= 0 ? messages : [...messages.slice(0, MESSAGES_MAX), `${omitted} more findings are not shown.`]
}
