/** Finds the backups in a bucket, and the restore point that a request means. */
import { success } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { Bucket } from '@kavka/tiering'
import { problem } from '../backup-context.ts'
import type { Work } from '../backup-context.ts'
import type { PointSummary } from '../stored/point-content.ts'
import { listPoints, StoredBackup } from '../stored/stored-backup.ts'
import type { ListedPoint } from '../stored/stored-backup.ts'

/** The points of each backup, oldest first. */
export async function listBackups(bucket: Bucket): Work<Map<Uuid, ListedPoint[]>> {
  const listed = await listPoints(bucket)
  if (!listed.ok) return listed
  const backups = new Map(listed.value.map(({ backupId }) => [backupId, [] as ListedPoint[]]))
  for (const point of listed.value) backups.get(point.backupId)!.push(point)
  return success(backups)
}

export async function readSummary(bucket: Bucket, point: ListedPoint): Work<PointSummary> {
  const read = await bucket.uncachedJson<PointSummary>(new StoredBackup(bucket, point.backupId).summaryKey(point))
  if (read.ok || read.error.kind !== 'not-found') return read
  return problem(`The restore point from ${timeOf(point)} has expired or is not published yet. Repeat the command`)
}

/** The newest point of another cluster is no safe guess, so several backups need a choice. `atMs` -1 means now. */
export function choosePoint(
  backups: ReadonlyMap<string, readonly ListedPoint[]>,
  { url, backupId, atMs }: { readonly url: string; readonly backupId: string | null; readonly atMs: number },
): Awaited<Work<ListedPoint>> {
  if (backups.size === 0)
    return problem(
      `The bucket ${url} has no restore points. Use the kavka.bucket.url of the cluster that wrote the backup, including its prefix`,
    )
  const points = backupId !== null ? backups.get(backupId) : backups.size === 1 ? [...backups.values()][0] : undefined
  if (points === undefined) {
    const cause = backupId === null ? 'several backups' : `no backup ${backupId}`
    const choices = Array.from(backups, ([id, all]) => `${id} (newest point ${timeOf(all.at(-1)!)})`)
    return problem(`The bucket ${url} has ${cause}. Select one with --backup: ${choices.slice(0, 20).join(', ')}`)
  }
  const point = points.findLast(({ timeMs }) => atMs < 0 || timeMs <= atMs)
  if (point !== undefined) return success(point)
  return problem(
    `The backup has no restore point at or before ${timeOf({ timeMs: atMs })}. The oldest is from ${timeOf(points[0]!)}`,
  )
}

export function timeOf({ timeMs }: { readonly timeMs: number }): string {
  return new Date(timeMs).toISOString()
}
