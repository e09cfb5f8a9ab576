/**
 * The names of the objects: `v1/<cluster ID>/<tier ID>/<partition>/<version>-<attempt>/<file>`.
 *
 * One attempt to create the next manifest version writes all its objects into a directory of its own, so nothing is
 * ever overwritten. The controller commits one attempt for each version, and the other attempts can never count.
 */
import type { Random } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'

export const LAYOUT_VERSION = 1
export const LAYOUT_PREFIX = `v${LAYOUT_VERSION}/`
/** The backup package has the layout below this prefix. A cluster's prefix never has a dot. */
export const BACKUPS_PREFIX = `${LAYOUT_PREFIX}kavka.backups/`
/** The cluster that wrote an adopted manifest may still run, so the two must not compete for a version. */
export const ADOPTION_VERSION_STEP = 1_000_000_000
/** A manifest this far ahead proves that the metadata is outdated. An upload in flight is only one version ahead. */
export const OUTDATED_VERSION_GAP = 2
export const MANIFEST_FILE = 'manifest.json'

const HISTORY_LENGTH = 8

export interface Attempt {
  readonly manifestVersion: number
  readonly manifestAttempt: string
}

/** A marker is never deleted, because another cluster or a cold backup of the metadata may have its ID. */
export function markerKey(bucketId: string): string {
  return `markers/${bucketId}.json`
}

/** The object that a backup writes first. */
export function backupOwnerKey(backupId: Uuid): string {
  return `${BACKUPS_PREFIX}data/${backupId}/backup.json`
}

export function clusterPrefix(clusterId: string): string {
  return `${LAYOUT_PREFIX}${clusterId.replaceAll(/[^\w-]/g, '_')}/`
}

export function tierPrefix(clusterId: string, tierId: Uuid): string {
  return `${clusterPrefix(clusterId)}${tierId}/`
}

/** The other names in this file are relative to this prefix. */
export function partitionPrefix(clusterId: string, tierId: Uuid, partition: number): string {
  return `${tierPrefix(clusterId, tierId)}${partition}/`
}

/** The first half of the name identifies the *history*: the manifests that follow each other without a restore. */
export function newAttempt(manifestVersion: number, random: Random, previous?: Attempt): Attempt {
  const hex = (): string => Buffer.from(random.bytes(HISTORY_LENGTH / 2)).toString('hex')
  return { manifestVersion, manifestAttempt: (previous === undefined ? hex() : historyOf(previous)) + hex() }
}

export function historyOf({ manifestAttempt }: Attempt): string {
  return manifestAttempt.slice(0, HISTORY_LENGTH)
}

/** The common prefix of all attempts to create the version. */
export function versionPrefix(manifestVersion: number): string {
  return `${String(manifestVersion).padStart(12, '0')}-`
}

export function attemptPrefix({ manifestVersion, manifestAttempt }: Attempt): string {
  return `${versionPrefix(manifestVersion)}${manifestAttempt}/`
}

/** Returns the manifest version that an object was written for, or null if the name is not of this layout. */
export function versionOfName(name: string): number | null {
  const [, version] = /^(\d{12,})-[0-9a-f]{16}\/[^/]+$/.exec(name) ?? []
  return version === undefined ? null : Number(version)
}

/** Returns the first offset of a chunk or page, 0 for a manifest, and null if the name is not of this layout. */
export function offsetOfName(name: string): number | null {
  const match = /\/(?:manifest\.json|(\d{20})\.(?:log|snapshot|aborted\.json|page\d+\.json))$/.exec(name)
  return match === null || versionOfName(name) === null ? null : Number(match[1] ?? 0)
}

export function manifestName(attempt: Attempt): string {
  return `${attemptPrefix(attempt)}${MANIFEST_FILE}`
}

export function pageName(attempt: Attempt, height: number, startOffset: number): string {
  return `${chunkName(attempt, startOffset)}.page${height}.json`
}

/** A chunk's objects have this name and a suffix. Kafka's tools expect the offset in the name of a `.log` file. */
export function chunkName(attempt: Attempt, startOffset: number): string {
  return `${attemptPrefix(attempt)}${String(startOffset).padStart(20, '0')}`
}

export const ChunkSuffix = { records: '.log', aborted: '.aborted.json', producers: '.snapshot' } as const
