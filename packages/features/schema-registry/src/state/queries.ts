/** Finds stored versions, with the error that Confluent's API returns for a miss. */
import type { HeapLimit } from '@kavka/kernel'
import { success } from '@kavka/kernel'
import type { Steps } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import { subjectNotFound, versionNotFound } from './errors.ts'
import type { ParsedSchemas } from './parsed-schemas.ts'
import type { RegistryState, StoredVersion } from './registry-state.ts'
import { contextOf, DEFAULT_CONTEXT, qualified } from './subject-name.ts'

export interface Contents {
  readonly state: RegistryState
  readonly parsed: ParsedSchemas
  /** A purged topic may have assigned the IDs up to this one. Only the writer knows it. */
  readonly idFloor?: number
  /** The memory limit for the contents. Only the writer enforces it. */
  readonly bytesMax?: HeapLimit
}

/** A query that parses or compares schemas returns steps, which run in time slices. */
export type Outcome<Value> = RegistryResult<Value> | Steps<RegistryResult<Value>>

export function* stepsOf<Value>(outcome: Outcome<Value>): Steps<RegistryResult<Value>> {
  return 'ok' in outcome ? outcome : yield* outcome
}

export type VersionNumber = number | 'latest'

export function findVersions(
  state: RegistryState,
  subject: string,
  includesDeleted: boolean,
): RegistryResult<readonly StoredVersion[]> {
  const versions = includesDeleted ? state.versions(subject) : state.liveVersions(subject)
  return versions.length === 0 ? subjectNotFound(subject) : success(versions)
}

export function findVersion(
  state: RegistryState,
  subject: string,
  wanted: VersionNumber,
  includesDeleted: boolean,
): RegistryResult<StoredVersion> {
  const versions = findVersions(state, subject, includesDeleted)
  if (!versions.ok) return versions
  const found = versions.value.findLast(({ version }) => wanted === 'latest' || version === wanted)
  return found === undefined ? versionNotFound(wanted) : success(found)
}

/**
 * The versions that have an ID, in the subject's context. A client that is unaware of contexts names a plain subject,
 * so that subject is also looked for in the other contexts.
 */
export function usersOfId(state: RegistryState, id: number, subject = ''): readonly StoredVersion[] {
  const context = contextOf(subject)
  const users = state.withId(context, id)
  if (context !== DEFAULT_CONTEXT || subject === '' || users.some((user) => user.subject === subject)) return users
  for (const other of state.declaredContexts) {
    const others = state.withId(other, id)
    if (others.some((user) => user.subject === qualified(subject, other))) return others
  }
  return users
}
