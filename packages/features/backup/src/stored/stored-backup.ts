/**
 * The objects of one backup, below `v1/kavka.backups/`:
 *
 *   points/<backup ID>/<sequence>-<time>.json                              publishes a committed restore point
 *   data/<backup ID>/backup.json                                           shows that a broker has the right bucket
 *   data/<backup ID>/<sequence>-<attempt>/point.json
 *   data/<backup ID>/<sequence>-<attempt>/<topic ID>-<partition>/<file>    the manifests and chunks of that attempt
 *   data/<backup ID>/holds/<sequence>-<slot>.json                          a restore reads the point
 */
import { success } from '@kavka/kernel'
import type { BackupPoint } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import {
  attemptPrefix,
  backupOwnerKey,
  BACKUPS_PREFIX,
  encodeChecked,
  LAYOUT_VERSION,
  PartitionObjects,
  versionPrefix,
} from '@kavka/tiering'
import type { Attempt, Bucket, Outcome } from '@kavka/tiering'
import { DONE, problem, updateBackup } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { logKey } from './point-content.ts'
import type { BackedUpLog, PointContent, PointSummary } from './point-content.ts'

type PointName = Pick<BackupPoint, 'sequence' | 'attempt'>
type LogName = Pick<BackedUpLog, 'topicId' | 'partition'>

export interface ListedPoint extends Pick<BackupPoint, 'sequence' | 'timeMs'> {
  readonly backupId: Uuid
}

const POINTS_PREFIX = `${BACKUPS_PREFIX}points/`

export class StoredBackup {
  readonly bucket: Bucket
  readonly backupId: Uuid
  readonly prefix: string

  constructor(bucket: Bucket, backupId: Uuid) {
    this.bucket = bucket
    this.backupId = backupId
    this.prefix = `${BACKUPS_PREFIX}data/${backupId}/`
  }

  get ownerKey(): string {
    return backupOwnerKey(this.backupId)
  }

  get summariesPrefix(): string {
    return `${POINTS_PREFIX}${this.backupId}/`
  }

  summaryKey({ sequence, timeMs }: Omit<ListedPoint, 'backupId'>): string {
    return `${this.summariesPrefix}${versionPrefix(sequence)}${timeMs}.json`
  }

  pointKey(point: PointName): string {
    return `${this.prefix}${attemptPrefix(attemptOf(point))}point.json`
  }

  holdKey(sequence: number, slot: number): string {
    return `${this.prefix}holds/${versionPrefix(sequence)}${slot}.json`
  }

  /** A manifest names its objects `<sequence>-<attempt>/<file>`. */
  keyOf(log: LogName, name: string): string {
    return this.prefix + name.replace('/', `/${logKey(log)}/`)
  }

  objectsOf(log: LogName): PartitionObjects {
    return new PartitionObjects((name) => [{ bucket: this.bucket, key: this.keyOf(log, name) }])
  }

  point(point: PointName): Outcome<PointContent> {
    return this.bucket.uncachedJson(this.pointKey(point))
  }

  putJson(key: string, content: object): Outcome<void> {
    return this.bucket.put(key, [encodeChecked(content)])
  }
}

export function attemptOf({ sequence, attempt }: PointName): Attempt {
  return { manifestVersion: sequence, manifestAttempt: attempt }
}

/** The requests of the backup are counted apart from those of tiered storage. */
export function ownBucket({ bucket, bucketAt, config }: BackupContext): Bucket {
  const url = config().kavkaBucketUrl?.url
  return url === undefined ? bucket : bucketAt(url)
}

/**
 * Brokers with different buckets would create unusable points, and take kept objects for deleted ones.
 */
export async function checkBucketHas(stored: StoredBackup, nodeId: number): Work {
  const read = await stored.bucket.probe(stored.ownerKey, 0)
  if (read.ok) return DONE
  if (read.error.kind !== 'not-found') return problem(`Broker ${nodeId} cannot use the bucket: ${read.error.message}`)
  return problem(
    `The bucket of broker ${nodeId} lacks ${stored.ownerKey}. Check that all brokers share one bucket (kavka.bucket.url). If you have replaced or emptied it, run \`kavka backup now --full\``,
  )
}

/** Returns the published restore points of one backup or of all, oldest first. A stale listing only hides points. */
export async function listPoints(bucket: Bucket, backupId?: Uuid): Outcome<ListedPoint[]> {
  const points: ListedPoint[] = []
  let token: string | undefined
  do {
    const page = await bucket.list(backupId === undefined ? POINTS_PREFIX : `${POINTS_PREFIX}${backupId}/`, token)
    if (!page.ok) return page
    for (const { key } of page.value.objects) {
      const [, id, sequence, timeMs] =
        /^([\w-]{22})\/(\d{12})-(\d{1,15})\.json$/.exec(key.slice(POINTS_PREFIX.length)) ?? []
      if (id !== undefined) points.push({ backupId: id as Uuid, sequence: Number(sequence), timeMs: Number(timeMs) })
    }
    token = page.value.next
  } while (token !== undefined)
  return success(points.toSorted((one, other) => one.sequence - other.sequence))
}

/** Lets restores find a committed restore point. A repeated call writes the same bytes. */
export function publishPoint(stored: StoredBackup, clusterId: string, point: BackupPoint): Outcome<void> {
  const { sequence, attempt, timeMs, isComplete, topics, sizeBytes, stale } = point
  const owner = { layout: LAYOUT_VERSION, clusterId, backupId: stored.backupId }
  const summary: PointSummary = {
    ...owner,
    sequence,
    attempt,
    timeMs,
    isComplete,
    topics,
    sizeBytes,
    ...(stale && { stale }),
  }
  return stored.putJson(stored.summaryKey(point), summary)
}

/** Also deletes older summaries, because a delayed request can publish a point again after its expiry. */
export async function unpublishPoint(stored: StoredBackup, point: BackupPoint): Outcome<void> {
  const { bucket, summariesPrefix } = stored
  const own = stored.summaryKey(point)
  const page = await bucket.list(summariesPrefix)
  if (!page.ok) return page
  const older = page.value.objects.map(({ key }) => key).filter((key) => key.startsWith(summariesPrefix) && key < own)
  return bucket.delete([...older, own])
}

/** For the runner: whether the bucket has points that the metadata lacks, as after the restore of a cold backup. */
export async function isSuperseded(context: BackupContext, stored: StoredBackup): Work<boolean> {
  const shared = await checkBucketHas(stored, context.nodeId)
  const listed = shared.ok ? await listPoints(stored.bucket, stored.backupId) : shared
  if (!listed.ok) return listed
  const synced = await updateBackup(context, { action: 'sync' })
  if (!synced.ok) return synced
  const backup = context.image().backup.current
  if (backup?.backupId !== stored.backupId) return problem('The backup has been replaced')
  return success((listed.value.at(-1)?.sequence ?? 0) >= backup.nextSequence)
}
