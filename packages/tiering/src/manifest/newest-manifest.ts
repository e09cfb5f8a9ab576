/** Finds a manifest that is newer than the metadata, as after the restore of a cold backup. */
import { success } from '@kavka/kernel'
import { isLost } from '../bucket/bucket.ts'
import type { Outcome } from '../bucket/bucket.ts'
import { MANIFEST_FILE, versionOfName } from '../bucket/layout.ts'
import type { ManifestContent, ManifestOrigin } from './manifest.ts'
import type { StoredPartition } from './stored-partition.ts'

export interface FoundManifest extends ManifestContent, ManifestOrigin {
  readonly version: number
}

/** Lists all objects of the partition. Even a manifest that was never committed names only committed records. */
export async function findNewestManifest(
  { bucket, prefix }: StoredPartition,
  aboveVersion: number,
): Outcome<FoundManifest | null> {
  const candidates: { readonly key: string; readonly version: number }[] = []
  let token: string | undefined
  do {
    const page = await bucket.list(prefix, token)
    if (!page.ok) return isLost(page.error) ? success(null) : page
    for (const { key } of page.value.objects) {
      const version = versionOfName(key.slice(prefix.length)) ?? 0
      if (version > aboveVersion && key.endsWith(`/${MANIFEST_FILE}`)) candidates.push({ key, version })
    }
    token = page.value.next
  } while (token !== undefined)
  for (const { key, version } of candidates.toSorted((one, other) => other.version - one.version)) {
    const read = await bucket.uncachedJson<ManifestContent & ManifestOrigin>(key)
    if (read.ok) return success({ ...read.value, version })
    if (!isLost(read.error)) return read
  }
  return success(null)
}
