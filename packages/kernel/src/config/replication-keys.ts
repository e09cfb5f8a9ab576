import { boolean, int, long, optionalString, short } from './config-key.ts'

/** Topic defaults, replication and fetch settings. */
export const replicationKeys = {
  numPartitions: int('num.partitions', { default: 1, min: 1, doc: 'Default number of partitions of a new topic.' }),
  defaultReplicationFactor: int('default.replication.factor', {
    default: 3,
    min: 1,
    doc: 'Default replication factor of a new topic. In a smaller cluster, the topic gains the missing replicas as brokers join.',
  }),
  minInsyncReplicas: int('min.insync.replicas', {
    default: 1,
    min: 1,
    importance: 'HIGH',
    scope: 'cluster-wide',
    doc: 'Minimum number of in-sync replicas (ISR) for a write with acks=all to succeed. If it is not set, it becomes 2 in a cluster of three or more brokers.',
  }),
  autoCreateTopicsEnable: boolean('auto.create.topics.enable', {
    default: true,
    importance: 'HIGH',
    doc: 'Whether a metadata request for an unknown topic creates the topic.',
  }),
  deleteTopicEnable: boolean('delete.topic.enable', {
    default: true,
    importance: 'HIGH',
    doc: 'Whether topics may be deleted.',
  }),
  uncleanLeaderElectionEnable: boolean('unclean.leader.election.enable', {
    default: false,
    importance: 'HIGH',
    scope: 'cluster-wide',
    doc: 'Whether a replica outside the ISR can be elected leader. This can lose acknowledged records.',
  }),
  uncleanLeaderElectionIntervalMs: long('unclean.leader.election.interval.ms', {
    default: 300000,
    min: 1,
    doc: 'Interval between unclean election attempts for offline partitions. Kavka makes an attempt at least once per second.',
  }),
  kavkaUncleanRecoveryTimeoutMs: long('kavka.unclean.recovery.timeout.ms', {
    default: 30000,
    min: 0,
    doc: 'How long the controller waits for absent replicas before an election outside the ISR and ELR, if no online replica is known to have all committed records.',
  }),
  kavkaAddressChangeDelayMs: long('kavka.address.change.delay.ms', {
    default: 35000,
    min: 0,
    doc: 'If a broker restarts with the same host name and a new IP address, it gets no leadership and is not ready for this long. The value should exceed the time for which DNS servers and clients cache an address. The other brokers apply their own value.',
  }),
  replicaLagTimeMaxMs: long('replica.lag.time.max.ms', {
    default: 30000,
    importance: 'HIGH',
    doc: 'A follower that has not caught up for this long is removed from the ISR. If that would leave the leader alone and under min.insync.replicas, the leader waits at least 5 s, so that the controller can replace it.',
  }),
  replicaFetchMaxBytes: int('replica.fetch.max.bytes', {
    default: 1048576,
    min: 0,
    doc: 'Maximum bytes per partition in one replication frame. A catch-up may use twice as many.',
  }),
  replicaFetchResponseMaxBytes: int('replica.fetch.response.max.bytes', {
    default: 10485760,
    min: 0,
    doc: 'Accepted for compatibility; has no effect.',
  }),
  replicaFetchBackoffMs: int('replica.fetch.backoff.ms', {
    default: 1000,
    min: 0,
    doc: 'Maximum backoff before a failed replication stream is retried.',
  }),
  replicaHighWatermarkCheckpointIntervalMs: long('replica.high.watermark.checkpoint.interval.ms', {
    default: 5000,
    importance: 'HIGH',
    doc: 'How often high watermarks are written to disk.',
  }),
  replicaSelectorClass: optionalString('replica.selector.class', {
    default: null,
    doc: 'org.apache.kafka.common.replica.RackAwareReplicaSelector lets consumers read from a follower in their rack.',
  }),
  fetchMaxBytes: int('fetch.max.bytes', {
    default: 57671680,
    min: 1024,
    doc: 'Maximum size of a fetch response. A response has at most 8 MiB even if this value is higher. Its first batch may exceed both limits.',
  }),
  maxIncrementalFetchSessionCacheSlots: int('max.incremental.fetch.session.cache.slots', {
    default: 1000,
    min: 0,
    doc: 'Maximum number of incremental fetch sessions.',
  }),
  maxRequestPartitionSizeLimit: int('max.request.partition.size.limit', {
    default: 2000,
    min: 1,
    doc: 'Maximum number of partitions in one DescribeTopicPartitions response.',
  }),
  autoLeaderRebalanceEnable: boolean('auto.leader.rebalance.enable', {
    default: true,
    importance: 'HIGH',
    doc: 'Whether leadership moves back to preferred leaders automatically.',
  }),
  leaderImbalanceCheckIntervalSeconds: long('leader.imbalance.check.interval.seconds', {
    default: 300,
    min: 1,
    importance: 'HIGH',
    doc: 'Interval between checks for leader imbalance. Kavka also checks shortly after a broker rejoins.',
  }),
  controlledShutdownEnable: boolean('controlled.shutdown.enable', {
    default: true,
    doc: 'Whether a broker moves its leaderships to other brokers before it shuts down.',
  }),
  offsetsTopicReplicationFactor: short('offsets.topic.replication.factor', {
    default: 3,
    min: 1,
    importance: 'HIGH',
    doc: 'Replication factor of __consumer_offsets.',
  }),
  offsetsTopicNumPartitions: int('offsets.topic.num.partitions', {
    default: 50,
    min: 1,
    importance: 'HIGH',
    doc: 'Number of partitions of __consumer_offsets.',
  }),
  offsetsTopicSegmentBytes: int('offsets.topic.segment.bytes', {
    default: 104857600,
    min: 1,
    importance: 'HIGH',
    doc: 'segment.bytes of __consumer_offsets when it is created. Values below 1048576 are raised to 1048576.',
  }),
  offsetsTopicCompressionCodec: int('offsets.topic.compression.codec', {
    default: 0,
    importance: 'HIGH',
    doc: 'Accepted; offsets are stored uncompressed.',
  }),
} as const
