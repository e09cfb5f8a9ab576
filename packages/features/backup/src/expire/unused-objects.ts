/**
 * Deletes the objects that only the oldest point uses. Each point continues its predecessor, so an object that the next
 * point has dropped is never used again, except as `point-expiry.ts` describes for an incomplete one. Every function
 * can be repeated after a failure, and skips what is lost.
 */
import { success } from '@kavka/kernel'
import type { BackupPoint } from '@kavka/controller'
import {
  attemptPrefix,
  isLost,
  MANIFEST_FILE,
  manifestName,
  objectsOf,
  versionPrefix,
  visitNodes,
} from '@kavka/tiering'
import type { Attempt, Bucket, ManifestContent, Outcome } from '@kavka/tiering'
import { DONE } from '../backup-context.ts'
import type { BackedUpLog } from '../stored/point-content.ts'
import { attemptOf } from '../stored/stored-backup.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'

const KEYS_PER_REQUEST = 1_000

export async function deleteDroppedChunks(
  stored: StoredBackup,
  log: BackedUpLog,
  next: BackedUpLog | undefined,
): Outcome<void> {
  if (log.manifestVersion === 0 || log.manifestVersion === next?.manifestVersion) return DONE
  const isContinued = next?.baseSequence === log.baseSequence
  const manifest = await readManifest(stored.bucket, stored.keyOf(log, manifestName(isContinued ? next : log)))
  if (!manifest.ok) return manifest
  const remove = (names: readonly string[]): Outcome<void> =>
    stored.bucket.delete(names.map((name) => stored.keyOf(log, name)))
  if (isContinued) return remove(manifest.value.obsolete)
  // The pages and the manifest go last, because a repetition needs them to find the chunks.
  const byHeight: string[][] = [[]]
  const readPage = (name: string): Outcome<ManifestContent> => readManifest(stored.bucket, stored.keyOf(log, name))
  const visited = await visitNodes(manifest.value.nodes, readPage, -1, async (node) => {
    const names = (byHeight[node.height] ??= [])
    return names.push(...objectsOf(node)) >= KEYS_PER_REQUEST && node.height === 0 ? remove(names.splice(0)) : DONE
  })
  return visited.ok ? inOrder([...byHeight.filter(Boolean), [manifestName(log)]], remove) : visited
}

/**
 * Deletes what other attempts have written for the point's sequence number, and what its own failed uploads have left.
 */
export function deleteFailedUploads(
  stored: StoredBackup,
  point: BackupPoint,
  logs: ReadonlyMap<string, BackedUpLog>,
): Outcome<number> {
  const all = stored.prefix + versionPrefix(point.sequence)
  const own = stored.prefix + attemptPrefix(attemptOf(point))
  return stored.bucket.deleteUnder(all, (key) => {
    if (!key.startsWith(own)) return key.startsWith(all)
    const [directory, file] = key.slice(own.length).split('/')
    const log = logs.get(directory!)
    if (file === undefined) return false
    return log?.manifestVersion !== point.sequence || Number.parseInt(file, 10) >= log.endOffset
  })
}

/** Deletes what became obsolete in a tier up to the manifest `kept`. Each manifest lists its predecessor. */
export async function deleteObsoleteOfTier(bucket: Bucket, prefix: string, kept: Attempt): Outcome<void> {
  const lists: (readonly string[])[] = []
  for (let name: string | undefined = manifestName(kept); name !== undefined;) {
    const manifest: Awaited<Outcome<ManifestContent>> = await readManifest(bucket, prefix + name)
    if (!manifest.ok) return manifest
    lists.push(manifest.value.obsolete)
    name = manifest.value.obsolete.findLast((one) => one.endsWith(MANIFEST_FILE))
  }
  return inOrder(lists.toReversed(), (names) => bucket.delete(names.map((name) => prefix + name)))
}

async function inOrder<T>(items: readonly T[], work: (item: T) => Outcome<void>): Outcome<void> {
  for (const item of items) {
    const done = await work(item)
    if (!done.ok) return done
  }
  return DONE
}

async function readManifest(bucket: Bucket, key: string): Outcome<ManifestContent> {
  const read = await bucket.uncachedJson<ManifestContent>(key)
  return read.ok || !isLost(read.error) ? read : success({ nodes: [], ancestors: [], obsolete: [] })
}
