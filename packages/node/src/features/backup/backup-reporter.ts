/** Summarizes the backup and the restores on this broker for the health verdicts and the metrics. */
import type { Backup } from '@kavka/backup'
import { isAwaitingRestore } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { BackupReport } from '@kavka/protocol'

const NAMES_MAX = 5

export class BackupReporter {
  readonly #backup: Backup
  /** When a report first found that points are due. A backup that cannot start has no time in the metadata. */
  #dueSinceMs: number | null = null

  constructor(backup: Backup) {
    this.#backup = backup
  }

  /** Returns undefined while the cluster has neither a backup nor a required or running restore. */
  report(): BackupReport | undefined {
    const { config, image } = this.#backup.context
    const { current } = image().backup
    const isAwaiting = isAwaitingRestore(image(), config().kavkaRestoreRequired)
    if (!config().kavkaBackupEnable) {
      this.#dueSinceMs = null
      const isRestoring = [...image().restores.byId.values()].some(({ state }) => state !== 'complete')
      if (current === null && !isRestoring && !isAwaiting) return undefined
    }
    const { nowMs, isEnabled, idleReason, intervalMs, retentionMs, backups, problems, restores } = this.#backup.status()
    const since = (timeMs: number): number => Math.max(0, nowMs - timeMs)
    const point = backups[0]?.points.at(-1)
    const startedMs = current?.state === 'active' ? current.startedAtMs : null
    this.#dueSinceMs = isEnabled && idleReason === null ? (this.#dueSinceMs ?? nowMs) : null
    // No later point would end the alert of a disabled backup.
    const stale = isEnabled ? (point?.stale ?? null) : null
    const isCreatingTopics = restores.some(({ state }) => state === 'creating')
    return {
      isEnabled,
      intervalMs,
      retentionMs,
      points: backups[0]?.pointCount ?? 0,
      newest: point === undefined ? null : { ageMs: since(point.timeMs), sizeBytes: point.sizeBytes },
      unprotectedMs: this.#dueSinceMs === null ? null : since(point?.timeMs ?? startedMs ?? this.#dueSinceMs),
      problems: problems.map(({ task, message, sinceMs }) => ({ task, message, durationMs: since(sinceMs) })),
      missingObjects: this.#backup.audit.missingObjects,
      partial: stale && {
        count: stale.count,
        names: stale.partitions.slice(0, NAMES_MAX).map((one) => topicPartitionName(one)),
      },
      loadingTopics: restores.reduce((sum, one) => sum + one.loadingTopics, 0),
      isCreatingTopics,
      isRestoreRequired: isAwaiting && !isCreatingTopics,
    }
  }
}
