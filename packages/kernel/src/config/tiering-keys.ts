import { int, long, LONG_MAX } from './config-key.ts'

/** Settings of tiered storage. The bucket has its own settings. */
export const tieringKeys = {
  logLocalRetentionBytes: long('log.local.retention.bytes', {
    default: -2,
    min: -2,
    scope: 'cluster-wide',
    doc: 'Default of the topic setting local.retention.bytes.',
  }),
  logLocalRetentionMs: long('log.local.retention.ms', {
    default: -2,
    min: -2,
    scope: 'cluster-wide',
    doc: 'Default of the topic setting local.retention.ms.',
  }),
  remoteLogManagerTaskIntervalMs: long('remote.log.manager.task.interval.ms', {
    default: 30_000,
    min: 1,
    doc: 'How often a leader looks for segments to upload and applies the retention of a tiered topic.',
  }),
  remoteLogManagerCopierThreadPoolSize: int('remote.log.manager.copier.thread.pool.size', {
    default: 10,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum number of partitions that a broker uploads at the same time. Each holds up to 16 MiB in memory.',
  }),
  remoteLogManagerCopyMaxBytesPerSecond: long('remote.log.manager.copy.max.bytes.per.second', {
    default: LONG_MAX,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum bytes per second that a broker uploads to the bucket.',
  }),
  remoteLogManagerFetchMaxBytesPerSecond: long('remote.log.manager.fetch.max.bytes.per.second', {
    default: LONG_MAX,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum bytes per second that a broker downloads from the bucket.',
  }),
  remoteLogReaderThreads: int('remote.log.reader.threads', {
    default: 10,
    min: 1,
    scope: 'cluster-wide',
    doc: 'Maximum number of downloads that a broker runs at the same time. Each reads about 2 MiB.',
  }),
  remoteListOffsetsRequestTimeoutMs: long('remote.list.offsets.request.timeout.ms', {
    default: 30_000,
    min: 1,
    scope: 'cluster-wide',
    doc: 'How long a search by timestamp may wait for the bucket.',
  }),
  kavkaRemoteCacheBytes: long('kavka.remote.cache.bytes', {
    default: 128 * 2 ** 20,
    min: 8 * 2 ** 20,
    scope: 'cluster-wide',
    doc: 'Maximum memory for records that a broker has downloaded from the bucket or is downloading.',
  }),
}
