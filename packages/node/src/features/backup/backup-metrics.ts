/** Metrics of the backup. They are exposed only with a backup, or with a required or running restore. */
import type { Backup } from '@kavka/backup'
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { BackupReport } from '@kavka/protocol'

const OPERATIONS = ['put', 'get', 'delete', 'list'] as const

/** `report` returns the report of the current scrape. */
export function registerBackupMetrics(
  metrics: Metrics,
  { context }: Pick<Backup, 'context'>,
  report: () => BackupReport | undefined,
): void {
  const isExposed = (): boolean => report() !== undefined
  const gauge = (name: string, help: string, valueOf: (report: BackupReport) => number | null): void => {
    const collect = (): GaugeSample[] => {
      const current = report()
      const value = current === undefined ? null : valueOf(current)
      return value === null ? [] : [[value]]
    }
    metrics.gauge({ name, help, isExposed, collect })
  }
  gauge(
    'kavka_backup_age_seconds',
    'Age of the newest restore point, or of the backup if it has none yet. Absent while the backup is disabled or idle.',
    ({ unprotectedMs }) => (unprotectedMs === null ? null : unprotectedMs / 1_000),
  )
  gauge(
    'kavka_backup_interval_seconds',
    'The time between restore points (kavka.backup.interval.ms).',
    (one) => one.intervalMs / 1_000,
  )
  gauge('kavka_backup_restore_points', 'Restore points of the cluster.', (one) => one.points)
  gauge('kavka_backup_size_bytes', 'Size of the newest restore point.', (one) => one.newest?.sizeBytes ?? 0)
  gauge(
    'kavka_backup_missing_objects',
    'Objects of the newest restore point that the bucket lacks. Only the broker that creates the points counts them.',
    (one) => one.missingObjects,
  )
  gauge(
    'kavka_backup_partial_partitions',
    'Partitions that were unavailable at the newest restore point of an enabled backup.',
    (one) => one.partial?.count ?? 0,
  )
  gauge(
    'kavka_backup_loading_topics',
    'Topics of the cluster that a restore has not loaded yet.',
    (one) => one.loadingTopics,
  )
  metrics.gauge({
    name: 'kavka_backup_failing_tasks',
    help: 'Tasks of this broker that keep failing, up to 20.',
    labels: ['task'],
    isExposed,
    collect: () =>
      ['backup', 'check', 'expiry', 'restore'].map((task): GaugeSample => [
        report()?.problems.filter((one) => one.task === task).length ?? 0,
        task,
      ]),
  })
  registerRequestMetrics(metrics, context, isExposed)
}

function registerRequestMetrics(metrics: Metrics, context: Backup['context'], isExposed: () => boolean): void {
  // A source stays in the set after its restore is removed, because a counter must not fall.
  const urls = new Set<string>()
  const counter = (
    field: 'requests' | 'errors' | 'bytes',
    help: string,
    operations: readonly (typeof OPERATIONS)[number][],
  ): void => {
    const collect = (): GaugeSample[] => {
      for (const source of [context.config().kavkaBucketUrl, ...context.image().restores.byId.values()])
        if (source) urls.add(source.url)
      const counts = Array.from(urls, (url) => context.bucketAt(url).counts)
      return operations.map((operation) => [counts.reduce((sum, one) => sum + one[operation][field], 0), operation])
    }
    metrics.observedCounter({ name: `kavka_backup_${field}_total`, help, labels: ['operation'], isExposed, collect })
  }
  counter('requests', 'Bucket requests for the backup and for restores.', OPERATIONS)
  counter(
    'errors',
    'Failed bucket requests for the backup and for restores, including lookups of absent objects.',
    OPERATIONS,
  )
  counter('bytes', 'Bytes transferred for the backup and for restores.', ['put', 'get'])
}
