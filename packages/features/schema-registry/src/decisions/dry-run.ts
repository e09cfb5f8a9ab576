/** The check behind `/compatibility`, which changes nothing. */
import { success } from '@kavka/kernel'
import type { Steps } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import { versionNotFound } from '../state/errors.ts'
import type { Contents, VersionNumber } from '../state/queries.ts'
import type { Submission } from './command.ts'
import { checkCompatibility, versionsToCheck } from './compatibility.ts'
import type { Verdict } from './compatibility.ts'
import { candidateOf } from './lookup.ts'
import { checkFields, register, withContract } from './registration.ts'

/** Without a version, the check is the one that a registration would make. */
export function* verdictOn(
  contents: Contents,
  submission: Submission,
  version: VersionNumber | null,
): Steps<RegistryResult<Verdict>> {
  const { state } = contents
  const { subject } = submission
  const given = yield* candidateOf(contents, submission, false, version === null)
  if (!given.ok) return given
  const fields = checkFields(state, given.value)
  if (!fields.ok) return fields
  const candidate = { ...given.value, content: withContract(state, given.value) }
  if (version !== null) {
    const stored = state.liveVersions(subject).findLast((one) => version === 'latest' || one.version === version)
    if (stored === undefined && version !== 'latest') return versionNotFound(version)
    return success(yield* checkCompatibility(contents, candidate, stored === undefined ? [] : [stored], stored))
  }
  const registered = yield* register(contents, submission)
  if (registered.ok) return success({ problems: [], warnings: registered.value.result.warnings })
  const versions = versionsToCheck(contents, subject, candidate.content.metadata)
  return success(yield* checkCompatibility(contents, candidate, versions))
}
