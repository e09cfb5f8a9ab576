import { LONG_MAX, boolean, double, int, list, long, oneOf, optionalInt } from './config-key.ts'
import { schemaValidationKeys } from './schema-validation-keys.ts'

const topic = { scope: 'topic' } as const
const throttled = (rate: string) =>
  ({
    ...topic,
    default: [],
    repeated: 'kept',
    refusal: refusalOfReplicas,
    doc: `Replicas to which ${rate} applies, PARTITION:BROKER,… or *.`,
  }) as const

/**
 * The minimum `segment.bytes`. If a broker setting for an internal topic has a smaller value, this minimum is used
 * instead.
 */
export const SEGMENT_BYTES_MIN = 1_048_576

/** Topic-level settings. These defaults apply if the broker does not set its own. */
export const topicConfigKeys = {
  cleanupPolicy: list('cleanup.policy', {
    ...topic,
    default: ['delete'],
    of: ['compact', 'delete'],
    repeated: 'dropped',
    refusal: refusalOfEmptyElements,
    doc: 'delete removes old segments, and compact keeps the latest record per key. Both can be combined. An empty list keeps all records.',
  }),
  compressionType: oneOf('compression.type', ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'], {
    ...topic,
    default: 'producer',
    doc: 'Compression codec for stored batches. producer keeps the codec that the producer used.',
  }),
  compressionGzipLevel: int('compression.gzip.level', {
    ...topic,
    default: -1,
    min: -1,
    max: 9,
    refusal: refusalOfGzipLevel,
    doc: 'Level when the broker compresses with gzip.',
  }),
  compressionLz4Level: int('compression.lz4.level', {
    ...topic,
    default: 9,
    min: 1,
    max: 17,
    doc: 'Accepted for compatibility. Kavka has a single lz4 level.',
  }),
  compressionZstdLevel: int('compression.zstd.level', {
    ...topic,
    default: 3,
    min: -131072,
    max: 22,
    doc: 'Compression level when the broker compresses with zstd. Levels above 9 are treated as 9.',
  }),
  deleteRetentionMs: long('delete.retention.ms', {
    ...topic,
    default: 86_400_000,
    min: 0,
    doc: 'How long tombstones stay after compaction.',
  }),
  errorsDeadletterqueueGroupEnable: boolean('errors.deadletterqueue.group.enable', {
    ...topic,
    default: false,
    doc: 'Whether share groups can use this topic as a dead-letter queue (DLQ).',
  }),
  fileDeleteDelayMs: long('file.delete.delay.ms', {
    ...topic,
    default: 60000,
    min: 0,
    doc: 'Delay before the files of a deleted segment are removed from disk.',
  }),
  flushMessages: long('flush.messages', {
    ...topic,
    default: 1,
    min: 1,
    doc: 'Number of records after which the log is synced to disk. 1 syncs before a write is acknowledged. Otherwise acknowledgments wait while twice as many records are unsynced. 9223372036854775807 relies on the page cache.',
  }),
  flushMs: long('flush.ms', {
    ...topic,
    default: LONG_MAX,
    min: 0,
    doc: 'Maximum time before a record is synced to disk.',
  }),
  followerReplicationThrottledReplicas: list(
    'follower.replication.throttled.replicas',
    throttled('follower.replication.throttled.rate'),
  ),
  leaderReplicationThrottledReplicas: list(
    'leader.replication.throttled.replicas',
    throttled('leader.replication.throttled.rate'),
  ),
  indexIntervalBytes: int('index.interval.bytes', {
    ...topic,
    default: 4096,
    min: 0,
    doc: 'Bytes between index entries.',
  }),
  internalSegmentBytes: optionalInt('internal.segment.bytes', {
    ...topic,
    min: 1,
    doc: 'For tests: overrides segment.bytes and has no minimum size.',
  }),
  kavkaDeliveryDelayMs: long('kavka.delivery.delay.ms', {
    ...topic,
    default: -1,
    min: -1,
    doc: 'Share groups receive a record this long after its timestamp, or at the time in its kavka.deliver.at header. -1 disables delayed delivery and ignores the header.',
  }),
  localRetentionBytes: long('local.retention.bytes', {
    ...topic,
    default: -2,
    min: -2,
    doc: 'With tiered storage, the size beyond which a partition deletes uploaded segments from its local disks; -2 uses retention.bytes.',
  }),
  localRetentionMs: long('local.retention.ms', {
    ...topic,
    default: -2,
    min: -2,
    doc: 'With tiered storage, the age after which a partition deletes uploaded segments from its local disks; -2 uses retention.ms.',
  }),
  maxCompactionLagMs: long('max.compaction.lag.ms', {
    ...topic,
    default: LONG_MAX,
    min: 1,
    doc: 'Maximum time that a record remains ineligible for compaction.',
  }),
  maxMessageBytes: int('max.message.bytes', {
    ...topic,
    default: 1048588,
    min: 0,
    doc: 'Maximum size of a record batch. After decompression a batch can be 32 times this size; that limit is at least 32 MiB and at most 256 MiB.',
  }),
  messageTimestampAfterMaxMs: long('message.timestamp.after.max.ms', {
    ...topic,
    default: 3600000,
    min: 0,
    doc: 'How far a record timestamp can be ahead of the broker clock.',
  }),
  messageTimestampBeforeMaxMs: long('message.timestamp.before.max.ms', {
    ...topic,
    default: LONG_MAX,
    min: 0,
    doc: 'How far a record timestamp can be behind the broker clock.',
  }),
  messageTimestampType: oneOf('message.timestamp.type', ['CreateTime', 'LogAppendTime'], {
    ...topic,
    default: 'CreateTime',
    doc: 'Whether record timestamps are set by the producer (CreateTime) or by the broker (LogAppendTime).',
  }),
  minCleanableDirtyRatio: double('min.cleanable.dirty.ratio', {
    ...topic,
    default: 0.5,
    min: 0,
    max: 1,
    doc: 'Minimum ratio of uncompacted bytes to total bytes at which the log is compacted.',
  }),
  minCompactionLagMs: long('min.compaction.lag.ms', {
    ...topic,
    default: 0,
    min: 0,
    doc: 'Minimum age of a record before it can be compacted.',
  }),
  minInsyncReplicas: int('min.insync.replicas', {
    ...topic,
    default: 1,
    min: 1,
    doc: 'Minimum number of in-sync replicas (ISR) for a write with acks=all to succeed.',
  }),
  preallocate: boolean('preallocate', { ...topic, default: false, doc: 'Accepted; segments are never preallocated.' }),
  remoteLogCopyDisable: boolean('remote.log.copy.disable', {
    ...topic,
    default: false,
    doc: 'Stops the uploads of a tiered topic. The records in the bucket stay readable until they expire.',
  }),
  remoteLogDeleteOnDisable: boolean('remote.log.delete.on.disable', {
    ...topic,
    default: false,
    doc: 'Must be true to set remote.storage.enable back to false, which deletes the records in the bucket.',
  }),
  remoteStorageEnable: boolean('remote.storage.enable', {
    ...topic,
    default: false,
    doc: 'Whether closed segments are uploaded to the bucket (kavka.bucket.url). retention.ms and retention.bytes then cover both tiers.',
  }),
  retentionBytes: long('retention.bytes', {
    ...topic,
    default: -1,
    doc: 'Maximum size of a partition before its oldest segments are deleted; -1 means unlimited.',
  }),
  retentionMs: long('retention.ms', {
    ...topic,
    default: 604_800_000,
    min: -1,
    doc: 'Segments older than this are deleted; -1 means unlimited.',
  }),
  segmentBytes: int('segment.bytes', {
    ...topic,
    default: 2 ** 30,
    min: SEGMENT_BYTES_MIN,
    doc: 'Maximum size of a log segment.',
  }),
  segmentIndexBytes: int('segment.index.bytes', {
    ...topic,
    default: 10485760,
    min: 4,
    doc: 'Maximum size of a segment index. The segment is rolled when its index is full.',
  }),
  segmentJitterMs: long('segment.jitter.ms', {
    ...topic,
    default: 0,
    min: 0,
    doc: 'Maximum random jitter subtracted from segment.ms.',
  }),
  segmentMs: long('segment.ms', {
    ...topic,
    default: 604_800_000,
    min: 1,
    doc: 'Maximum age of the active segment before it is rolled.',
  }),
  uncleanLeaderElectionEnable: boolean('unclean.leader.election.enable', {
    ...topic,
    default: false,
    doc: 'Whether a replica outside the ISR can be elected leader. This can lose acknowledged records.',
  }),
  ...schemaValidationKeys,
} as const

function refusalOfEmptyElements(text: string): string | null {
  const hasEmpty = text.trim() !== '' && text.split(',').some((element) => element.trim() === '')
  return hasEmpty ? 'Configuration values must not be empty' : null
}

function refusalOfGzipLevel(text: string): string | null {
  return Number(text) === 0 ? 'Value must be between 1 and 9 or equal to -1' : null
}

/** Accepts an empty value, `*`, or a list of PARTITION:BROKER pairs. */
function refusalOfReplicas(text: string): string | null {
  const isList = text.split(',').every((element) => /^\d+:\d+$/.test(element.trim()))
  return isList || ['', '*'].includes(text.trim())
    ? null
    : 'It must be * or a list of [partitionId]:[brokerId],[partitionId]:[brokerId],...'
}
