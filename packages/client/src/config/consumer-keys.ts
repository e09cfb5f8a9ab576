/** The consumer settings, with Kafka's names and defaults. Connection settings are in client-keys.ts. */
import { configKey } from '@kavka/kernel'
import type { ConfigValues } from '@kavka/kernel'

const { boolean, int, long, list, oneOf, optionalString, string } = configKey

export const consumerKeys = {
  groupId: optionalString('group.id', { default: null, doc: 'The consumer group that this consumer belongs to.' }),
  groupInstanceId: optionalString('group.instance.id', {
    default: null,
    doc: 'Enables static membership: the member keeps its assignment across restarts.',
  }),
  groupProtocol: oneOf('group.protocol', ['classic', 'consumer'], {
    default: 'classic',
    doc: 'The rebalance protocol of the group.',
  }),
  groupRemoteAssignor: optionalString('group.remote.assignor', {
    default: null,
    doc: 'The server-side assignor for group.protocol=consumer. By default, the coordinator chooses it.',
  }),
  sessionTimeoutMs: int('session.timeout.ms', {
    default: 45_000,
    doc: 'The time without a heartbeat after which a member is removed from the group.',
  }),
  heartbeatIntervalMs: int('heartbeat.interval.ms', { default: 3_000, doc: 'Time between heartbeats.' }),
  maxPollIntervalMs: int('max.poll.interval.ms', {
    default: 300_000,
    min: 1,
    doc: 'The maximum time between two polls. A member that exceeds it leaves the group.',
  }),
  partitionAssignmentStrategy: list('partition.assignment.strategy', {
    default: [
      'org.apache.kafka.clients.consumer.RangeAssignor',
      'org.apache.kafka.clients.consumer.CooperativeStickyAssignor',
    ],
    doc: 'The partition assignors in order of preference, as Kafka class names or short names.',
  }),
  enableAutoCommit: boolean('enable.auto.commit', {
    default: true,
    doc: 'Whether offsets are committed automatically.',
  }),
  autoCommitIntervalMs: int('auto.commit.interval.ms', {
    default: 5_000,
    min: 0,
    doc: 'The interval between automatic offset commits.',
  }),
  autoOffsetReset: string('auto.offset.reset', {
    default: 'latest',
    doc: 'The start position without a committed offset: earliest, latest, none, or by_duration:P1D.',
  }),
  isolationLevel: oneOf('isolation.level', ['read_uncommitted', 'read_committed'], {
    default: 'read_uncommitted',
    doc: 'Whether records of open and aborted transactions are returned.',
  }),
  fetchMinBytes: int('fetch.min.bytes', {
    default: 1,
    min: 0,
    doc: 'The minimum amount of data that a fetch waits for.',
  }),
  fetchMaxBytes: int('fetch.max.bytes', { default: 52_428_800, min: 0, doc: 'The maximum size of a fetch response.' }),
  fetchMaxWaitMs: int('fetch.max.wait.ms', {
    default: 500,
    min: 0,
    doc: 'The maximum time that a fetch waits for fetch.min.bytes.',
  }),
  maxPartitionFetchBytes: int('max.partition.fetch.bytes', {
    default: 1_048_576,
    min: 0,
    doc: 'The maximum amount of data per partition in a fetch response.',
  }),
  maxPollRecords: int('max.poll.records', {
    default: 500,
    min: 1,
    doc: 'The maximum number of records returned by one poll.',
  }),
  clientRack: string('client.rack', {
    default: '',
    doc: 'The rack of this consumer. It fetches from replicas in the same rack if the cluster allows it.',
  }),
  excludeInternalTopics: boolean('exclude.internal.topics', {
    default: true,
    doc: 'Whether pattern subscriptions exclude internal topics.',
  }),
  allowAutoCreateTopics: boolean('allow.auto.create.topics', {
    default: true,
    doc: 'Whether subscribing to a missing topic may create it.',
  }),
  metadataMaxAgeMs: long('metadata.max.age.ms', {
    default: 300_000,
    min: 0,
    doc: 'The interval for discovering new topics and partitions.',
  }),
} as const

export type ConsumerConfig = ConfigValues<typeof consumerKeys>
