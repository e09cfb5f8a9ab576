import { boolean, int, string } from './config-key.ts'

/** Settings for record delivery to share groups and for dead-letter queues. */
export const sharePartitionKeys = {
  groupShareDeliveryCountLimit: int('group.share.delivery.count.limit', {
    default: 5,
    min: 2,
    max: 10,
    doc: 'Maximum number of delivery attempts before a share group archives a record. The default applies only to groups with a DLQ topic.',
  }),
  groupShareMinDeliveryCountLimit: int('group.share.min.delivery.count.limit', {
    default: 2,
    min: 2,
    max: 5,
    doc: 'Minimum value of the group setting share.delivery.count.limit.',
  }),
  groupShareMaxDeliveryCountLimit: int('group.share.max.delivery.count.limit', {
    default: 10,
    min: 5,
    max: 25,
    doc: 'Maximum value of the group setting share.delivery.count.limit.',
  }),
  groupSharePartitionMaxRecordLocks: int('group.share.partition.max.record.locks', {
    default: 2000,
    min: 100,
    max: 10_000,
    doc: 'Maximum number of in-flight records per share partition.',
  }),
  groupShareMinPartitionMaxRecordLocks: int('group.share.min.partition.max.record.locks', {
    default: 100,
    min: 100,
    max: 2000,
    doc: 'Minimum value of the group setting share.partition.max.record.locks.',
  }),
  groupShareMaxPartitionMaxRecordLocks: int('group.share.max.partition.max.record.locks', {
    default: 4000,
    min: 2000,
    max: 10_000,
    doc: 'Maximum value of the group setting share.partition.max.record.locks.',
  }),
  groupShareRecordLockDurationMs: int('group.share.record.lock.duration.ms', {
    default: 30_000,
    min: 1000,
    max: 3_600_000,
    doc: 'How long a share group member holds the acquisition lock of a record before the record is redelivered.',
  }),
  groupShareMinRecordLockDurationMs: int('group.share.min.record.lock.duration.ms', {
    default: 15_000,
    min: 1000,
    max: 30_000,
    doc: 'Minimum value of the group setting share.record.lock.duration.ms.',
  }),
  groupShareMaxRecordLockDurationMs: int('group.share.max.record.lock.duration.ms', {
    default: 60_000,
    min: 30_000,
    max: 3_600_000,
    doc: 'Maximum value of the group setting share.record.lock.duration.ms.',
  }),
  groupShareMaxShareSessions: int('group.share.max.share.sessions', {
    default: 2000,
    min: 1,
    doc: 'Maximum number of share sessions on this broker. Each member that fetches from it uses one.',
  }),
  errorsDeadletterqueueTopicNamePrefix: string('errors.deadletterqueue.topic.name.prefix', {
    default: 'dlq.',
    scope: 'cluster-wide',
    doc: 'Required prefix of dead-letter queue (DLQ) topic names. An empty prefix allows every name.',
  }),
  errorsDeadletterqueueAutoCreateTopicsEnable: boolean('errors.deadletterqueue.auto.create.topics.enable', {
    default: false,
    scope: 'cluster-wide',
    doc: 'Whether a DLQ topic is created when its first record is written.',
  }),
} as const
