/**
 * Reports the objects that the metadata says nothing about. They are never deleted, because they may belong to another
 * cluster, or to a newer state of this one.
 */
import { success } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { Outcome } from '../bucket/bucket.ts'
import { BACKUPS_PREFIX, clusterPrefix, LAYOUT_PREFIX, offsetOfName } from '../bucket/layout.ts'
import type { CheckContext, Findings } from './check-context.ts'

type Unknown = { readonly prefix: string; readonly kind: 'cluster' | 'tier' | 'name' | 'history' | 'backup' }

/** Lists one page of the whole layout, and returns the token of the next one. */
export async function findUnknownObjects(context: CheckContext, token: string | null): Outcome<string | null> {
  const { bucket, catchUp, found } = context
  const page = await bucket.list(LAYOUT_PREFIX, token ?? undefined)
  if (!page.ok) return page
  const { objects, next = null } = page.value
  // A tier or a backup may have been created since this broker's image.
  const caughtUp = objects.some(({ key }) => ['tier', 'backup'].includes(unknownPartOf(context, key)?.kind ?? ''))
    ? await catchUp()
    : null
  if (caughtUp?.ok === false) return caughtUp
  const sources = sourcesInUse(context.image())
  for (const { key, size } of objects) {
    const unknown = key.split('/').some((part) => sources.has(part)) ? null : unknownPartOf(context, key)
    if (unknown !== null) countUnknown(found, unknown, size)
  }
  return success(next)
}

export function countUnknown(found: Findings, unknown: Unknown, sizeBytes: number): void {
  const { objects = 0, sizeBytes: before = 0 } =
    found.unknown.at(-1)?.prefix === unknown.prefix ? found.unknown.pop()! : {}
  found.unknown.push({ ...unknown, objects: objects + 1, sizeBytes: before + sizeBytes })
}

/** The IDs of the backups and the tiers that restores still read. */
function sourcesInUse({ restores }: MetadataImage): Set<string> {
  const reading = [...restores.byId.values()].filter(({ state, isReadOnly }) => state !== 'complete' || isReadOnly)
  const topics = [...restores.topics.values()].filter((topic) =>
    reading.some((one) => one.restoreId === topic.restoreId),
  )
  const tierIds = topics.flatMap(({ tierOrigins }) => tierOrigins.map(({ prefix }) => prefix.split('/').at(-2)!))
  return new Set([...reading.map(({ backupId }) => backupId), ...tierIds])
}

function unknownPartOf({ clusterId, image }: CheckContext, key: string): Unknown | null {
  const parts = key.split('/')
  const [, , tierId, partition = '', ...name] = parts
  const upTo = (count: number, kind: Unknown['kind']): Unknown =>
    parts.length > count ? { prefix: `${parts.slice(0, count).join('/')}/`, kind } : { prefix: key, kind: 'name' }
  if (key.startsWith(BACKUPS_PREFIX)) return parts[3] === image().backup.current?.backupId ? null : upTo(4, 'backup')
  if (!key.startsWith(clusterPrefix(clusterId))) return upTo(2, 'cluster')
  if (!image().tiers.byId.has(tierId as Uuid)) return upTo(3, 'tier')
  return /^\d+$/.test(partition) && offsetOfName(name.join('/')) !== null ? null : upTo(5, 'name')
}
