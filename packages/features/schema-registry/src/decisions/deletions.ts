/** Soft and hard deletes. */
import { success } from '@kavka/kernel'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import { findVersion, findVersions } from '../state/queries.ts'
import type { Contents } from '../state/queries.ts'
import type { Change } from '../state/records.ts'
import type { RegistryState, StoredVersion } from '../state/registry-state.ts'
import { contextOf, DEFAULT_CONTEXT, qualified } from '../state/subject-name.ts'
import { checkWritable } from './command.ts'
import type { ArgumentsOf, Decision } from './command.ts'

export function deleteVersion({ state }: Contents, given: ArgumentsOf<'deleteVersion'>): Decision<'deleteVersion'> {
  const { subject, permanent } = given
  const writable = checkWritable(state, subject)
  if (!writable.ok) return writable
  const found = findVersion(state, subject, given.version, permanent || given.version !== 'latest')
  if (!found.ok) return found
  const stored = found.value
  const { version } = stored
  const name = `Subject '${subject}' Version ${version}`
  if (stored.deleted && !permanent)
    return rejected('VERSION_SOFT_DELETED', `${name} was soft deleted. Set permanent=true to delete permanently`)
  if (!stored.deleted && permanent)
    return rejected('VERSION_NOT_SOFT_DELETED', `${name} was not deleted first before being permanently deleted`)
  const unreferenced = checkUnreferenced(state, [stored], permanent)
  if (!unreferenced.ok) return unreferenced
  if (permanent) return success({ changes: removalOf(state, subject, [stored]), result: version })
  // Compaction moves the rewritten record behind any record that misuses its ID, so those are rewritten after it.
  const rivals = state
    .withId(contextOf(subject), stored.id)
    .filter((other) => other !== stored && state.isShadowed(other))
  const changes = [{ ...stored, deleted: true }, ...rivals].map((value): Change => ({
    type: 'SCHEMA',
    subject: value.subject,
    version: value.version,
    value,
  }))
  return success({ changes, result: version })
}

export function deleteSubject({ state }: Contents, given: ArgumentsOf<'deleteSubject'>): Decision<'deleteSubject'> {
  const { subject, permanent } = given
  const writable = checkWritable(state, subject)
  if (!writable.ok) return writable
  const all = findVersions(state, subject, true)
  if (!all.ok) return all
  const live = state.liveVersions(subject)
  if (live.length === 0 && !permanent)
    return rejected(
      'SUBJECT_SOFT_DELETED',
      `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`,
    )
  if (live.length > 0 && permanent)
    return rejected(
      'SUBJECT_NOT_SOFT_DELETED',
      `Subject '${subject}' was not deleted first before being permanently deleted`,
    )
  const versions = permanent ? all.value : live
  const unreferenced = checkUnreferenced(state, versions, permanent)
  if (!unreferenced.ok) return unreferenced
  const result = versions.map(({ version }) => version)
  if (permanent) return success({ changes: removalOf(state, subject, versions), result })
  // In compaction, this record replaces the earlier DELETE_SUBJECT, so it must cover all that the earlier one did.
  const deletion: Change = { type: 'DELETE_SUBJECT', subject, value: all.value.at(-1)!.version }
  return success({ changes: [...tombstones(subject, state.clearedVersions(subject)), deletion], result })
}

export function deleteContext(
  { state }: Contents,
  { context }: ArgumentsOf<'deleteContext'>,
): Decision<'deleteContext'> {
  if (context === DEFAULT_CONTEXT) return rejected('NOT_PERMITTED', 'The default context cannot be deleted')
  const writable = checkWritable(state, qualified('', context))
  if (!writable.ok) return writable
  if (state.subjects().some((subject) => contextOf(subject) === context))
    return rejected(
      'CONTEXT_NOT_EMPTY',
      `The specified context '${context}' is not empty. Delete its subjects permanently first`,
    )
  const changes: Change[] = state.declaredContexts.has(context) ? [{ type: 'CONTEXT', context, value: null }] : []
  return success({ changes, result: null })
}

/** The subject's config and mode are removed with its last version. */
function removalOf(state: RegistryState, subject: string, versions: readonly StoredVersion[]): Change[] {
  const changes = tombstones(
    subject,
    versions.map(({ version }) => version),
  )
  if (versions.length < state.versions(subject).length) return changes
  if (state.configs.has(subject)) changes.push({ type: 'CONFIG', subject, value: null })
  if (state.modes.has(subject)) changes.push({ type: 'MODE', subject, value: null })
  return changes
}

function tombstones(subject: string, versions: Iterable<number>): Change[] {
  return Array.from(versions, (version) => ({ type: 'SCHEMA', subject, version, value: null }))
}

/** A soft-deleted referrer blocks only a hard delete. */
function checkUnreferenced(
  state: RegistryState,
  versions: readonly StoredVersion[],
  permanent: boolean,
): RegistryResult<void> {
  for (const stored of versions) {
    const referrers = state
      .referrersOf(stored)
      .filter((other) => (permanent || !other.deleted) && !versions.includes(other))
    if (referrers.length === 0) continue
    const ids = [...new Set(referrers.map(({ id }) => id))].slice(0, 20).join(', ')
    return rejected(
      'STILL_REFERENCED',
      `One or more references exist to version ${stored.version} of subject '${stored.subject}'. Delete the schemas with these IDs first: ${ids}`,
    )
  }
  return success(undefined)
}
