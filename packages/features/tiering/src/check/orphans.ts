/** Finds the listed objects of a partition that no manifest will ever use. */
import { pushAll, success } from '@kavka/kernel'
import type { StoredObject } from '@kavka/kernel'
import type { TierPartition } from '@kavka/controller'
import type { Outcome } from '../bucket/bucket.ts'
import { ADOPTION_VERSION_STEP, manifestName, offsetOfName, versionOfName } from '../bucket/layout.ts'
import { objectsOf } from '../manifest/manifest.ts'
import type { CheckContext } from './check-context.ts'
import { LiveManifest } from './live-manifest.ts'
import type { ManifestPath } from './live-manifest.ts'
import { countUnknown } from './unknown-objects.ts'

/** Consumers share the limit on concurrent downloads, and must not queue behind a whole listing. */
const PROBES_MAX = 16

/**
 * `path` leads to the offset in the object's name. A later manifest adds only objects of its own version, so a true
 * result stays true, even if the state of the path is stale.
 */
function isOrphan(name: string, { state, nodes, obsolete, lost }: ManifestPath): boolean {
  const version = versionOfName(name)
  // An object of a later version belongs to an upload in flight, and an unreadable manifest or page may use any object.
  if (version === null || state === null || version > state.manifestVersion || lost !== null) return false
  const isUsed = name === manifestName(state) || nodes.some((node) => objectsOf(node).includes(name))
  // The leader is deleting the obsolete objects.
  return !isUsed && !obsolete.includes(name)
}

/** After a restore of older metadata, such an object can hold records that exist nowhere else. */
function precedesAdoption(name: string, { state }: ManifestPath): boolean {
  return (
    Math.floor(versionOfName(name)! / ADOPTION_VERSION_STEP) <
    Math.floor(state!.manifestVersion / ADOPTION_VERSION_STEP)
  )
}

async function oldestKept(context: CheckContext, prefix: string, state: TierPartition): Promise<LiveManifest> {
  const attempt = await context.oldestManifest(state.tierId, state.partition)
  return new LiveManifest(context, prefix, () => attempt && { ...state, ...attempt })
}

export async function sweepOrphans(
  context: CheckContext,
  prefix: string,
  manifest: LiveManifest,
  objects: readonly StoredObject[],
): Outcome<void> {
  const { bucket, downloads, deleteOrphans, found } = context
  const candidates: StoredObject[] = []
  let oldest: LiveManifest | null = null
  for (const object of objects) {
    const name = object.key.slice(prefix.length)
    const offset = offsetOfName(name)
    if (offset === null) continue
    const path = await manifest.pathTo(offset)
    if (!path.ok) return path
    if (!isOrphan(name, path.value)) continue
    if (precedesAdoption(name, path.value)) {
      countUnknown(found, { prefix, kind: 'history' }, object.size)
      continue
    }
    // Restore points use earlier manifests, so the object must be an orphan of the oldest of them too.
    if (context.image().backup.current !== null) oldest ??= await oldestKept(context, prefix, path.value.state!)
    const kept = (await oldest?.pathTo(offset)) ?? path
    if (!kept.ok) return kept
    if (isOrphan(name, kept.value)) candidates.push(object)
  }
  // A listing can still have objects that the leader has deleted.
  const orphans: StoredObject[] = []
  while (candidates.length > 0) {
    const some = candidates.splice(0, PROBES_MAX)
    const probed = await Promise.all(some.map(({ key }) => downloads.run(() => bucket.probe(key, 0))))
    for (const [index, result] of probed.entries()) {
      if (result.ok) orphans.push(some[index]!)
      else if (result.error.kind !== 'not-found') return result
    }
  }
  const deleted = await bucket.delete(deleteOrphans ? orphans.map(({ key }) => key) : [])
  if (!deleted.ok) return deleted
  pushAll(
    found.orphans,
    orphans.map(({ key, size }) => ({ key, sizeBytes: size })),
  )
  return success(undefined)
}
