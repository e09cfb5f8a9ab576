/** Checks that the bucket has every object that a restore needs, and reduces the point to what is intact. */
import { pushAll, success } from '@kavka/kernel'
import type { RestoreLoss } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { isLost } from '@kavka/tiering'
import type { Outcome } from '@kavka/tiering'
import { problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { findMissingInPoint } from '../stored/missing-in-point.ts'
import type { MissingInPoint } from '../stored/missing-in-point.ts'
import { logKey, logsByKey } from '../stored/point-content.ts'
import type { BackedUpLog, PointContent, PointSummary } from '../stored/point-content.ts'
import { listPoints } from '../stored/stored-backup.ts'
import type { StoredBackup } from '../stored/stored-backup.ts'

const NAMED_OBJECTS_MAX = 3
const EARLIER_POINTS_MAX = 20

export interface IntactPoint {
  readonly point: PointContent
  readonly losses: readonly RestoreLoss[]
}

interface CheckOptions {
  readonly sequence: number
  /** The restored topics: their new names, by their IDs in the point. */
  readonly names: ReadonlyMap<Uuid, string>
  readonly allowsDataLoss: boolean
  readonly isReadOnly: boolean
}

export async function intactPoint(
  context: BackupContext,
  stored: StoredBackup,
  point: PointContent,
  { sequence, names, allowsDataLoss, isReadOnly }: CheckOptions,
): Work<IntactPoint> {
  const search = (content: PointContent) =>
    findMissingInPoint(context, stored, content, (log) => names.has(log.topicId))
  const lossOf = ({ owner, key, content, startOffset, endOffset }: MissingInPoint): RestoreLoss => ({
    topic: names.get(owner.topicId)!,
    partition: owner.partition,
    key,
    startOffset,
    endOffset: content === 'producers' ? startOffset : endOffset,
  })
  const found = await search(point)
  if (!found.ok) return found
  const { missing } = found.value
  if (missing.length === 0) return success({ point, losses: [] })
  if (!allowsDataLoss) return problem(missingText(missing.map(lossOf)), ErrorCode.KAFKA_STORAGE_ERROR)
  if (isReadOnly && missing.some(({ isTiered }) => isTiered))
    return problem('The point lacks tiered objects. To skip them, a restore must write a manifest, so omit --read-only')
  const logs = logsByKey(point.logs)
  const losses = missing.filter(({ content }) => content !== 'manifest').map(lossOf)
  const manifests = missing.filter(({ content }) => content === 'manifest')
  if (manifests.length === 0) return success({ point, losses })
  const earlier = await earlierLogs(stored, sequence, new Set(manifests.map(({ owner }) => logKey(owner))))
  if (!earlier.ok) return earlier
  for (const lost of manifests) {
    const key = logKey(lost.owner)
    const replaced = await withEarlierManifest(logs.get(key)!, lost, earlier.value.get(key) ?? [], (log) =>
      search({ ...point, logs: [log] }),
    )
    if (!replaced.ok) return replaced
    logs.set(key, replaced.value.log)
    pushAll(losses, replaced.value.missing.map(lossOf))
  }
  return success({ point: { ...point, logs: [...logs.values()] }, losses })
}

function missingText(losses: readonly RestoreLoss[]): string {
  const named = losses.slice(0, NAMED_OBJECTS_MAX).map((one) => `${one.key} of partition ${topicPartitionName(one)}`)
  const more = losses.length > named.length ? `, and ${losses.length - named.length} more` : ''
  return `The restore point has missing or corrupt objects: ${named.join(', ')}${more}. Put them back, select another point with --at, or add --allow-data-loss to restore all that is intact. With --dry-run, that option only lists the losses`
}

/** The entries of some partitions in the points before `sequence`, newest first. */
async function earlierLogs(
  stored: StoredBackup,
  sequence: number,
  keys: ReadonlySet<string>,
): Outcome<Map<string, BackedUpLog[]>> {
  const listed = await listPoints(stored.bucket, stored.backupId)
  if (!listed.ok) return listed
  const found = new Map(Array.from(keys, (key) => [key, [] as BackedUpLog[]]))
  const earlier = listed.value.filter((one) => one.sequence < sequence).slice(-EARLIER_POINTS_MAX)
  for (const one of earlier.toReversed()) {
    const summary = await stored.bucket.uncachedJson<PointSummary>(stored.summaryKey(one))
    const read = summary.ok ? await stored.point(summary.value) : summary
    if (!read.ok && !isLost(read.error)) return read
    for (const log of read.ok ? read.value.logs : []) found.get(logKey(log))?.push(log)
  }
  return success(found)
}

/** Each manifest continues its predecessor, so an earlier one still leads to the earlier records. */
async function withEarlierManifest(
  log: BackedUpLog,
  lost: MissingInPoint,
  earlier: readonly BackedUpLog[],
  search: (log: BackedUpLog) => ReturnType<typeof findMissingInPoint>,
): Outcome<{ readonly log: BackedUpLog; readonly missing: readonly MissingInPoint[] }> {
  for (const one of earlier) {
    const candidate = lost.isTiered ? withTierOf(log, one) : withManifestOf(log, one)
    if (candidate === null) continue
    const found = await search(candidate)
    if (!found.ok) return found
    const missing = found.value.missing.filter(({ isTiered }) => isTiered === lost.isTiered)
    if (missing.some(({ content }) => content === 'manifest')) continue
    const coveredEnd = lost.isTiered ? one.startOffset : one.endOffset
    const startOffset = Math.min(lost.endOffset, Math.max(lost.startOffset, coveredEnd))
    return success({ log: candidate, missing: [...missing, { ...lost, startOffset }] })
  }
  const emptied = lost.isTiered ? { tier: null } : { manifestVersion: 0, manifestAttempt: '', sizeBytes: 0 }
  return success({ log: { ...log, ...emptied }, missing: [lost] })
}

function withManifestOf(log: BackedUpLog, earlier: BackedUpLog): BackedUpLog | null {
  const { baseSequence, manifestVersion, manifestAttempt, sizeBytes } = earlier
  const isAncestor = baseSequence === log.baseSequence && manifestVersion > 0 && manifestVersion < log.manifestVersion
  return isAncestor ? { ...log, manifestVersion, manifestAttempt, sizeBytes } : null
}

function withTierOf(log: BackedUpLog, { tier }: BackedUpLog): BackedUpLog | null {
  const { tierId, manifestVersion, startOffset } = log.tier!
  return tier?.tierId === tierId && tier.manifestVersion < manifestVersion
    ? { ...log, tier: { ...tier, startOffset } }
    : null
}
