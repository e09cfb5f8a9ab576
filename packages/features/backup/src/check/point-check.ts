/**
 * The backup's part of `kavka bucket check`. It checks the newest restore point, because all later points continue it.
 * Its tiered records belong to the check of the tiers, unless the point has an older manifest of them.
 */
import { failure, success } from '@kavka/kernel'
import { newestRestorePoint } from '@kavka/controller'
import type { CheckBucketResponse, Uuid } from '@kavka/protocol'
import { checkChunk, isChunk, isLost, manifestName, visitNodes } from '@kavka/tiering'
import type { Attempt, ManifestContent, Outcome, TierError } from '@kavka/tiering'
import { DONE } from '../backup-context.ts'
import type { BackupContext } from '../backup-context.ts'
import { logKey } from '../stored/point-content.ts'
import type { BackedUpLog, PointContent } from '../stored/point-content.ts'
import { ownBucket, StoredBackup } from '../stored/stored-backup.ts'
import { findMissingInPoint } from '../stored/missing-in-point.ts'

const REQUEST_MS = 3_000

type Position = NonNullable<CheckBucketResponse['next']>
type Findings = Pick<CheckBucketResponse, 'backupPartitions' | 'objects' | 'sizeBytes' | 'faults' | 'next'>

/** The token is the `logKey` of the partition. */
export const BACKUP_POSITION: Position = { tierId: 'backup', partition: 0, offset: 0, endOffset: 0, token: '' }

export class PointCheck {
  readonly #context: BackupContext
  readonly #verify: boolean
  readonly #dueMs: number
  readonly #found = { backupPartitions: 0, objects: 0, sizeBytes: 0, faults: [] as Findings['faults'][number][] }

  constructor(context: BackupContext, verify: boolean) {
    this.#context = context
    this.#verify = verify
    this.#dueMs = context.scheduler.monotonicMs() + REQUEST_MS
  }

  /** Runs the next few seconds of the check. */
  async run(from: Position, isWanted: (topic: string) => boolean): Outcome<Partial<Findings>> {
    const backup = this.#context.image().backup.current
    const point = newestRestorePoint(backup)
    if (point === null) return success({})
    const stored = new StoredBackup(ownBucket(this.#context), backup!.backupId)
    const read = await stored.point(point)
    const next = read.ok ? await this.#checkLogs(stored, read.value, from, isWanted) : read
    // Expiry deletes the summary first, and only after a newer point exists.
    const summary = await stored.bucket.probe(stored.summaryKey(point), 0)
    if (!summary.ok && newestRestorePoint(this.#context.image().backup.current) !== point)
      return success({ next: from })
    const owner = summary.ok ? await stored.bucket.probe(stored.ownerKey, 0) : summary
    const checked = owner.ok ? next : owner
    if (checked.ok) return success({ ...this.#found, next: checked.value })
    const advice = isLost(checked.error) ? '. The newest restore point is unusable; run `kavka backup now --full`' : ''
    return failure({ ...checked.error, message: checked.error.message + advice })
  }

  get #isDue(): boolean {
    return this.#context.scheduler.monotonicMs() >= this.#dueMs
  }

  async #checkLogs(
    stored: StoredBackup,
    content: PointContent,
    from: Position,
    isWanted: (topic: string) => boolean,
  ): Outcome<Position | null> {
    const { topics, logs } = content
    const names = new Map(topics.filter(({ name }) => isWanted(name)).map(({ topicId, name }) => [topicId, name]))
    const left = logs.filter(
      (log) =>
        names.has(log.topicId) && (log.manifestVersion > 0 || log.tier !== null) && logKey(log) >= (from.token ?? ''),
    )
    for (const log of left.toSorted((one, other) => (logKey(one) < logKey(other) ? -1 : 1))) {
      const token = logKey(log)
      if (token !== from.token && this.#isDue) return success({ ...BACKUP_POSITION, token })
      const offset = Math.max(log.startOffset, token === from.token ? from.offset : 0)
      const topic = names.get(log.topicId)!
      const tiered = offset === log.startOffset ? await this.#checkFormerTier(stored, content, log, topic) : DONE
      if (!tiered.ok) return tiered
      if (log.manifestVersion === 0) continue
      const rest = await this.#checkLog(stored, log, topic, offset)
      if (!rest.ok) return rest
      if (rest.value !== null) return success({ ...BACKUP_POSITION, token, offset: rest.value })
      this.#found.backupPartitions++
    }
    return success(null)
  }

  /** The point's manifest of a tier can list objects that a repair or retention has dropped from the current one. */
  async #checkFormerTier(stored: StoredBackup, content: PointContent, log: BackedUpLog, topic: string): Outcome<void> {
    const { partition, tier } = log
    const current = tier && this.#context.image().tiers.byId.get(tier.tierId)
    const isCurrent =
      current?.isDeleting === false && current.partitions.get(partition)?.manifestAttempt === tier!.manifestAttempt
    if (tier === null || isCurrent) return DONE
    const found = await findMissingInPoint(this.#context, stored, {
      ...content,
      logs: [{ ...log, manifestVersion: 0 }],
    })
    if (!found.ok) return found
    for (const { key, startOffset, endOffset } of found.value.missing)
      this.#found.faults.push({
        topic,
        isInTrash: false,
        partition,
        key,
        problem: 'missing',
        content: 'backup',
        startOffset,
        endOffset,
      })
    return DONE
  }

  /** Returns the offset at which to continue, or null at the end of the log. */
  async #checkLog(stored: StoredBackup, log: BackedUpLog, topic: string, offset: number): Outcome<number | null> {
    const { bucket } = stored
    const report = (
      key: string,
      problem: string,
      { startOffset, endOffset }: Pick<BackedUpLog, 'startOffset' | 'endOffset'>,
    ): void =>
      void this.#found.faults.push({
        topic,
        isInTrash: false,
        partition: log.partition,
        key,
        problem,
        content: 'backup',
        startOffset,
        endOffset,
      })
    const readPage = async (name: string): Outcome<Pick<ManifestContent, 'nodes'>> => {
      const read = await bucket.uncachedJson<ManifestContent>(stored.keyOf(log, name))
      if (read.ok || !isLost(read.error)) return read
      report(stored.keyOf(log, name), read.error.kind === 'corrupt' ? 'corrupt' : 'missing', log)
      return success({ nodes: [] })
    }
    const manifest = await readPage(manifestName(log))
    if (!manifest.ok) return manifest
    const ports = { bucket, downloads: this.#context.downloads, verify: this.#verify }
    const visited = await visitNodes<TierError | number>(manifest.value.nodes, readPage, offset, async (node) => {
      if (!isChunk(node)) return DONE
      const lost = await checkChunk(ports, '', { ...node, name: stored.keyOf(log, node.name) }, new Map())
      if (!lost.ok) return lost
      for (const one of lost.value) report(one.name, one.problem, one)
      this.#found.objects++
      this.#found.sizeBytes += node.sizeBytes
      return this.#isDue ? failure(node.endOffset) : DONE
    })
    if (visited.ok) return success(null)
    return typeof visited.error === 'number' ? success(visited.error) : failure(visited.error)
  }
}

/** The manifest of a tier in the oldest point, or null if it is unknown. No point uses an earlier one. */
export async function oldestTierManifest(
  context: BackupContext,
  tierId: Uuid,
  partition: number,
): Promise<Attempt | null> {
  const backup = context.image().backup.current
  const oldest = backup?.points.get(backup.firstSequence)
  if (oldest === undefined) return null
  const stored = new StoredBackup(ownBucket(context), backup!.backupId)
  const read = await stored.bucket.json<PointContent>(stored.pointKey(oldest))
  const logs = read.ok ? read.value.logs : []
  return logs.find((log) => log.tier?.tierId === tierId && log.partition === partition)?.tier ?? null
}
