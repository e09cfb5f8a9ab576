/** Continuous backup to a bucket, and the restore of a cluster or of single topics from it. */
export { Backup } from './backup.ts'
export type { Problem as BackupProblem } from './backup-context.ts'
export { reportLosses } from './check/audit-steps.ts'
export { BACKUP_POSITION, oldestTierManifest, PointCheck } from './check/point-check.ts'
