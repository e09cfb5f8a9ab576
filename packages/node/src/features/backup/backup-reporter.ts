/** Summarizes the backup and the restores on this broker for the health verdicts and the metrics. */
import type { Backup } from '@kavka/backup'
import type { BackupReport } from '@kavka/protocol'

export class BackupReporter {
  readonly #backup: Backup
  /** When a report first found that points are due. A backup that cannot start has no time in the metadata. */
  #dueSinceMs: number | null = null

  constructor(backup: Backup) {
    this.#backup = backup
  }

  /** Returns undefined while the cluster has neither a backup nor a running restore. */
  report(): BackupReport | undefined {
    const { config, image } = this.#backup.context
    const { current } = image().backup
    if (!config().kavkaBackupEnable) {
      this.#dueSinceMs = null
      if (current === null && [...image().restores.byId.values()].every(({ state }) => state === 'complete'))
        return undefined
    }
    const { nowMs, isEnabled, idleReason, intervalMs, retentionMs, backups, problems, restores } = this.#backup.status()
    const since = (timeMs: number): number => Math.max(0, nowMs - timeMs)
    const point = backups[0]?.points.at(-1)
    const startedMs = current?.state === 'active' ? current.startedAtMs : null
    this.#dueSinceMs = isEnabled && idleReason === null ? (this.#dueSinceMs ?? nowMs) : null
    return {
      isEnabled,
      intervalMs,
      retentionMs,
      points: backups[0]?.pointCount ?? 0,
      newest: point === undefined ? null : { ageMs: since(point.timeMs), sizeBytes: point.sizeBytes },
      unprotectedMs: this.#dueSinceMs === null ? null : since(point?.timeMs ?? startedMs ?? this.#dueSinceMs),
      problems: problems.map(({ task, message, sinceMs }) => ({ task, message, durationMs: since(sinceMs) })),
      missingObjects: this.#backup.audit.missingObjects,
      loadingTopics: restores.reduce((sum, one) => sum + one.loadingTopics, 0),
      isCreatingTopics: restores.some(({ state }) => state === 'creating'),
    }
  }
}
