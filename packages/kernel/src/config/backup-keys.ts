import { boolean, list, long } from './config-key.ts'

/** Settings of the continuous backup. Its transfers share the limits of tiered storage. */
export const backupKeys = {
  kavkaBackupEnable: boolean('kavka.backup.enable', {
    default: false,
    scope: 'cluster-wide',
    doc: 'Writes restore points with all topics, offsets, settings, ACLs and users to the bucket (kavka.bucket.url).',
  }),
  kavkaBackupIntervalMs: long('kavka.backup.interval.ms', {
    default: 300_000,
    min: 1_000,
    scope: 'cluster-wide',
    doc: 'The time between two restore points. A disaster loses the records since the newest one.',
  }),
  kavkaBackupRetentionMs: long('kavka.backup.retention.ms', {
    default: 604_800_000,
    min: 0,
    scope: 'cluster-wide',
    doc: 'How long a restore point is kept. The newest one is kept while the backup is enabled.',
  }),
  kavkaBackupExcludeTopics: list('kavka.backup.exclude.topics', {
    default: [],
    scope: 'cluster-wide',
    doc: 'The topics that restore points omit. In a name, * matches any characters. Internal topics are never omitted.',
  }),
  kavkaRestoreRetentionGraceMs: long('kavka.restore.retention.grace.ms', {
    default: 86_400_000,
    min: 0,
    scope: 'cluster-wide',
    doc: 'After a topic is restored from a backup, retention.ms deletes nothing for this long, or for retention.ms if that is shorter.',
  }),
  kavkaRestoreRequired: boolean('kavka.restore.required', {
    default: false,
    doc: 'A cluster without topics creates none until `kavka restore` has restored the whole cluster, and returns only retriable errors to running clients. Set it on every node.',
  }),
}
