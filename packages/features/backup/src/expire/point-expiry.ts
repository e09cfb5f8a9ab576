/** The runner expires the points from the oldest on. Nothing else deletes an object that a point uses. */
import { assert, expiryTimeMs } from '@kavka/kernel'
import { runnerOf } from '@kavka/controller'
import type { BackupPoint, BackupState } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import { isLost, partitionPrefix } from '@kavka/tiering'
import type { Attempt } from '@kavka/tiering'
import { allDone, DONE, problem, updateBackup } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { RecurringTask } from '../recurring-task.ts'
import { findHold } from '../stored/holds.ts'
import { logKey, logsByKey } from '../stored/point-content.ts'
import type { BackedUpLog } from '../stored/point-content.ts'
import { checkBucketHas, isSuperseded, ownBucket, StoredBackup, unpublishPoint } from '../stored/stored-backup.ts'
import { deleteDroppedChunks, deleteFailedUploads, deleteObsoleteOfTier } from './unused-objects.ts'

/** Bounds the metadata. Older points expire early. */
const POINTS_MAX = 20_000
const CONCURRENT_LOGS_MAX = 16
/** A restore is in the metadata this long after its hold, or it has failed to start. */
const RESTORE_START_MS_MAX = 60_000

export class PointExpiry {
  readonly task: RecurringTask
  readonly #context: BackupContext
  readonly #published: () => BackupPoint | null
  #confirmedId: Uuid | null = null
  /** The attempt of the point up to which this runner has deleted the obsolete objects of all tiers. */
  #sweptAttempt: string | null = null
  #ownHold: { readonly name: string; readonly sinceMs: number } | null = null

  constructor(context: BackupContext, published: () => BackupPoint | null) {
    this.#context = context
    this.#published = published
    this.task = new RecurringTask(context, 'expiry', 'delete an expired restore point')
  }

  /** Called periodically while this broker is the runner. */
  tick(): void {
    if (this.#due() === null) return this.task.reset()
    void this.task.run(async () => {
      for (let backup = this.#due(); backup !== null; backup = this.#due()) {
        const stored = new StoredBackup(ownBucket(this.#context), backup.backupId)
        const done = await (backup.state === 'deleting' ? this.#erase(stored) : this.#expireOldest(stored))
        if (!done.ok) return done
      }
      return DONE
    }, this.#context.config().kavkaBackupIntervalMs)
  }

  /** Returns the backup if its oldest point has expired, or if it has ended. */
  #due(): BackupState | null {
    const { image, config, calendar, nodeId } = this.#context
    const backup = image().backup.current
    if (backup === null || runnerOf(image()) !== nodeId) return null
    if (backup.state === 'deleting') return backup
    const { points, firstSequence, backupId } = backup
    const [oldest, next] = [points.get(firstSequence), points.get(firstSequence + 1)]
    const { kavkaBackupEnable, kavkaBackupRetentionMs } = config()
    if (oldest === undefined) return kavkaBackupEnable ? null : backup
    const isReplaced = next !== undefined && (!oldest.isComplete || (this.#published()?.sequence ?? 0) > firstSequence)
    const ageMs = ageOfOldest(backup, expiryTimeMs(calendar))
    const isOld = ageMs >= kavkaBackupRetentionMs || points.size > POINTS_MAX || (!oldest.isComplete && isReplaced)
    const isRead = [...image().restores.byId.values()].some(
      (one) => one.backupId === backupId && one.sequence === firstSequence && one.state !== 'complete',
    )
    return isOld && !isRead && (isReplaced || !kavkaBackupEnable) ? backup : null
  }

  async #expireOldest(stored: StoredBackup): Work {
    const context = this.#context
    const confirmed = await this.#confirm(stored)
    const backup = this.#due()
    if (!confirmed.ok || backup?.backupId !== stored.backupId || backup.state !== 'active') return confirmed
    const { backupId, points, firstSequence: sequence, nextSequence } = backup
    const [oldest, next] = [points.get(sequence), points.get(sequence + 1)]
    const withdrawn = oldest?.isComplete === true ? await this.#withdraw(stored, oldest) : DONE
    if (!withdrawn.ok) return withdrawn
    // Another runner could still continue the last point, so the controller ends the backup before anything is deleted.
    if (next === undefined) return updateBackup(context, { action: 'end', backupId, sequence: nextSequence })
    const deleted = await this.#deleteObjects(stored, oldest!, next, firstCompleteFrom(backup, next) ?? next)
    return deleted.ok ? updateBackup(context, { action: 'remove-point', backupId, sequence }) : deleted
  }

  /** Stale metadata, stale settings or the wrong bucket must not cause a deletion. */
  async #confirm(stored: StoredBackup): Work {
    const context = this.#context
    if (this.#confirmedId === stored.backupId) {
      const shared = await checkBucketHas(stored, context.nodeId)
      return shared.ok ? updateBackup(context, { action: 'sync' }) : shared
    }
    const superseded = await isSuperseded(context, stored)
    if (!superseded.ok) return superseded
    if (superseded.value)
      return problem(
        'The bucket has newer restore points than the metadata. Set kavka.backup.enable=true to start a new backup',
      )
    this.#confirmedId = stored.backupId
    return DONE
  }

  /** See `holds.ts` for the order of the steps. */
  async #withdraw(stored: StoredBackup, point: BackupPoint): Work {
    const checkFree = async (): Work => {
      const hold = await findHold(stored, point.sequence)
      if (!hold.ok) return hold
      if (hold.value === null) return DONE
      const { key, holder } = hold.value
      if (holder?.ownBackupId === stored.backupId) return this.#dropOwnHold(stored, key, holder.restoreId!)
      return problem(
        `A restore into cluster ${holder?.clusterId ?? '(unknown)'} holds the point from ${new Date(point.timeMs).toISOString()}. If that restore was abandoned, delete the object ${key}`,
      )
    }
    const free = await checkFree()
    const deleted = free.ok ? await unpublishPoint(stored, point) : free
    return deleted.ok ? checkFree() : deleted
  }

  /**
   * A crash or a delayed write can leave a hold without a running restore. This step always fails, so that the expiry
   * starts again with fresh metadata.
   */
  async #dropOwnHold({ bucket }: StoredBackup, key: string, restoreId: Uuid): Work {
    const nowMs = this.#context.scheduler.monotonicMs()
    if (this.#ownHold?.name !== key + restoreId) this.#ownHold = { name: key + restoreId, sinceMs: nowMs }
    const deleted = nowMs - this.#ownHold.sinceMs < RESTORE_START_MS_MAX ? DONE : await bucket.delete([key])
    return deleted.ok
      ? problem(`Restore ${restoreId} holds the point but is not running. The broker deletes its hold after a minute`)
      : deleted
  }

  /**
   * If one of the points is lost, the objects cannot be told apart, and they stay. `complete` is the first complete
   * point after `oldest`. For an unavailable partition, it can reuse an entry that an incomplete `next` has dropped.
   */
  async #deleteObjects(stored: StoredBackup, oldest: BackupPoint, next: BackupPoint, complete: BackupPoint): Work {
    assert(next.sequence === oldest.sequence + 1, 'a point expires only against its successor')
    assert(complete.sequence >= next.sequence, 'the point that keeps its objects is not the expired one')
    const [expired, kept] = await Promise.all([stored.point(oldest), stored.point(next)])
    const restorable = complete === next ? kept : await stored.point(complete)
    for (const read of [expired, kept, restorable]) if (!read.ok && !isLost(read.error)) return read
    if (expired.ok && kept.ok && restorable.ok) {
      const [before, after] = [logsByKey(expired.value.logs), logsByKey(kept.value.logs)]
      const used = logsByKey(restorable.value.logs)
      const isResumed = (log: BackedUpLog): boolean =>
        after.get(logKey(log))?.baseSequence !== log.baseSequence &&
        used.get(logKey(log))?.baseSequence === log.baseSequence
      // A restore can copy a manifest that has already become obsolete.
      const wasCopying = expired.value.topics.some(({ tierOrigins }) => tierOrigins.length > 0)
      const isSwept = this.#sweptAttempt === oldest.attempt && !wasCopying
      const tiers = kept.value.logs.flatMap(({ tier, ...log }) =>
        tier === null || (isSwept && tier.manifestAttempt === before.get(logKey(log))?.tier?.manifestAttempt)
          ? []
          : [{ ...tier, partition: log.partition }],
      )
      const sweptTiers = complete === next ? [...tiers, ...(kept.value.excludedTiers ?? [])] : []
      const dropped = expired.value.logs.filter((log) => !isResumed(log))
      const deleted = await inBatches([
        ...dropped.map((log) => () => deleteDroppedChunks(stored, log, after.get(logKey(log)))),
        ...sweptTiers.map((tier) => () => this.#deleteObsolete(stored, tier)),
        () => deleteFailedUploads(stored, oldest, before),
      ])
      if (!deleted.ok) return deleted
      if (complete === next) this.#sweptAttempt = next.attempt
    }
    return stored.bucket.delete([stored.pointKey(oldest)])
  }

  async #erase(stored: StoredBackup): Work {
    const context = this.#context
    const { backupId, bucket, prefix, summariesPrefix } = stored
    const tiers = [...context.image().tiers.byId.values()].flatMap(({ partitions }) => [...partitions.values()])
    const swept = await inBatches(
      tiers
        .filter(({ manifestVersion }) => manifestVersion > 0)
        .map((tier) => () => this.#deleteObsolete(stored, tier)),
    )
    const deleteUnder = (start: string): Work<number> => bucket.deleteUnder(start, (key) => key.startsWith(start))
    const deleted = swept.ok ? await allDone([summariesPrefix, prefix].map(deleteUnder)) : swept
    const removed = deleted.ok ? await updateBackup(context, { action: 'remove', backupId }) : deleted
    if (removed.ok)
      context.logger.info(
        { event: 'backup-deleted', backupId },
        `Deleted backup ${backupId}, because it is disabled and its last restore point has expired`,
      )
    return removed
  }

  #deleteObsolete(
    { bucket }: StoredBackup,
    tier: Attempt & { readonly tierId: Uuid; readonly partition: number },
  ): Work {
    return deleteObsoleteOfTier(bucket, partitionPrefix(this.#context.clusterId, tier.tierId, tier.partition), tier)
  }
}

/** Points with times in the future must not keep all later ones, so they are as old as the first point after them. */
function ageOfOldest({ points, firstSequence, nextSequence }: BackupState, nowMs: number): number {
  let sequence = firstSequence
  while (sequence + 1 < nextSequence && points.get(sequence)!.timeMs > nowMs) sequence++
  return nowMs - points.get(sequence)!.timeMs
}

function firstCompleteFrom({ points }: BackupState, first: BackupPoint): BackupPoint | null {
  let point: BackupPoint | undefined = first
  while (point?.isComplete === false) point = points.get(point.sequence + 1)
  return point ?? null
}

async function inBatches(tasks: readonly (() => Work<unknown>)[]): Work {
  for (let start = 0; start < tasks.length; start += CONCURRENT_LOGS_MAX) {
    const done = await allDone(tasks.slice(start, start + CONCURRENT_LOGS_MAX).map((task) => task()))
    if (!done.ok) return done
  }
  return DONE
}
