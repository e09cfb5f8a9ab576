/** Finds the manifests that are newer than the metadata, as after the restore of a cold backup. */
import { success } from '@kavka/kernel'
import { isLost } from '../bucket/bucket.ts'
import type { Bucket, Outcome } from '../bucket/bucket.ts'
import { historyOf, MANIFEST_FILE, versionOfName } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import type { Ancestor, ManifestContent, ManifestOrigin } from './manifest.ts'

export interface ListedManifest {
  readonly key: string
  readonly partition: number
  readonly attempt: Attempt
}

export interface Descendant extends ManifestContent, ManifestOrigin {
  /** The histories that precede the metadata's own. */
  readonly earlier: readonly Ancestor[]
}

/** Lists all objects under the prefix of a tier or a partition. The highest version comes first. */
export async function listManifests(bucket: Bucket, prefix: string): Outcome<ListedManifest[]> {
  const manifests: ListedManifest[] = []
  let token: string | undefined
  do {
    const page = await bucket.list(prefix, token)
    if (!page.ok) return isLost(page.error) ? success([]) : page
    for (const { key } of page.value.objects) {
      const [partition, directory, file] = key.split('/').slice(-3)
      const manifestVersion = file === MANIFEST_FILE ? versionOfName(`${directory}/${file}`) : null
      if (manifestVersion === null) continue
      const attempt = { manifestVersion, manifestAttempt: directory!.split('-')[1]! }
      manifests.push({ key, partition: Number(partition), attempt })
    }
    token = page.value.next
  } while (token !== undefined)
  return success(manifests.toSorted((one, other) => other.attempt.manifestVersion - one.attempt.manifestVersion))
}

/**
 * Returns the newest manifest that continues `known`. Each restore begins another history, which can have other records
 * at the same offsets. Even a manifest that was never committed names only committed records.
 */
export async function findDescendant(
  bucket: Bucket,
  manifests: readonly ListedManifest[],
  known: Attempt,
): Outcome<Descendant | null> {
  for (const { key, attempt } of manifests.filter((one) => one.attempt.manifestVersion > known.manifestVersion)) {
    const read = await bucket.uncachedJson<ManifestContent & ManifestOrigin>(key)
    if (!read.ok && !isLost(read.error)) return read
    if (!read.ok) continue
    if (known.manifestVersion === 0) return success({ ...read.value, earlier: [] })
    const line = [...read.value.ancestors, ancestorOf(attempt)]
    const at = line.findIndex((one) => one.history === historyOf(known) && one.version >= known.manifestVersion)
    if (at >= 0) return success({ ...read.value, earlier: line.slice(0, at) })
  }
  return success(null)
}

export function ancestorOf(attempt: Attempt): Ancestor {
  return { history: historyOf(attempt), version: attempt.manifestVersion }
}
