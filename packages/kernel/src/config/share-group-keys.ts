import { int, list, short } from './config-key.ts'

/** Settings for share group membership and the share state topic. */
export const shareGroupKeys = {
  groupShareAssignors: list('group.share.assignors', {
    of: ['simple'],
    default: ['simple'],
    nonEmpty: true,
    doc: 'Assignors of share groups.',
  }),
  groupShareMaxSize: int('group.share.max.size', {
    default: 200,
    min: 1,
    max: 1000,
    doc: 'Maximum number of members in a share group.',
  }),
  groupShareSessionTimeoutMs: int('group.share.session.timeout.ms', {
    default: 45000,
    min: 1,
    doc: 'A share group member that sends no heartbeat for this long is fenced.',
  }),
  groupShareMinSessionTimeoutMs: int('group.share.min.session.timeout.ms', {
    default: 45000,
    min: 1,
    doc: 'Minimum value of the group setting share.session.timeout.ms.',
  }),
  groupShareMaxSessionTimeoutMs: int('group.share.max.session.timeout.ms', {
    default: 60000,
    min: 1,
    doc: 'Maximum value of the group setting share.session.timeout.ms.',
  }),
  groupShareHeartbeatIntervalMs: int('group.share.heartbeat.interval.ms', {
    default: 5000,
    min: 1,
    doc: 'Heartbeat interval of share group members.',
  }),
  groupShareMinHeartbeatIntervalMs: int('group.share.min.heartbeat.interval.ms', {
    default: 5000,
    min: 1,
    doc: 'Minimum value of the group setting share.heartbeat.interval.ms.',
  }),
  groupShareMaxHeartbeatIntervalMs: int('group.share.max.heartbeat.interval.ms', {
    default: 15000,
    min: 1,
    doc: 'Maximum value of the group setting share.heartbeat.interval.ms.',
  }),
  groupShareAssignmentIntervalMs: int('group.share.assignment.interval.ms', {
    default: 1000,
    min: 0,
    scope: 'cluster-wide',
    doc: 'Minimum time between two target assignments of a share group. Members that join in between are assigned together.',
  }),
  groupShareMinAssignmentIntervalMs: int('group.share.min.assignment.interval.ms', {
    default: 0,
    min: 0,
    doc: 'Minimum value of the group setting share.assignment.interval.ms.',
  }),
  groupShareMaxAssignmentIntervalMs: int('group.share.max.assignment.interval.ms', {
    default: 15000,
    min: 0,
    doc: 'Maximum value of the group setting share.assignment.interval.ms.',
  }),
  groupShareInitializeRetryIntervalMs: int('group.share.initialize.retry.interval.ms', {
    default: 30000,
    min: 1,
    importance: 'LOW',
    doc: 'Time after which a request to initialize share partition state is retried if the share coordinator has not responded.',
  }),
  shareCoordinatorStateTopicNumPartitions: int('share.coordinator.state.topic.num.partitions', {
    default: 50,
    min: 1,
    importance: 'HIGH',
    doc: 'Number of partitions of __share_group_state when it is created.',
  }),
  shareCoordinatorStateTopicReplicationFactor: short('share.coordinator.state.topic.replication.factor', {
    default: 3,
    min: 1,
    importance: 'HIGH',
    doc: 'Replication factor of __share_group_state.',
  }),
  shareCoordinatorStateTopicMinIsr: short('share.coordinator.state.topic.min.isr', {
    default: 2,
    min: 1,
    importance: 'HIGH',
    doc: 'min.insync.replicas of __share_group_state when it is created.',
  }),
  shareCoordinatorStateTopicSegmentBytes: int('share.coordinator.state.topic.segment.bytes', {
    default: 104857600,
    min: 1,
    importance: 'HIGH',
    doc: 'segment.bytes of __share_group_state when it is created. Values below 1048576 are raised to 1048576.',
  }),
  shareCoordinatorStateTopicPruneIntervalMs: int('share.coordinator.state.topic.prune.interval.ms', {
    default: 300000,
    min: 1,
    importance: 'LOW',
    doc: 'Interval between deletions of superseded records from __share_group_state.',
  }),
  shareCoordinatorLoadBufferSize: int('share.coordinator.load.buffer.size', {
    default: 5242880,
    min: 1,
    importance: 'HIGH',
    doc: 'Size of each read from __share_group_state while the coordinator loads its state.',
  }),
  shareCoordinatorWriteTimeoutMs: int('share.coordinator.write.timeout.ms', {
    default: 5000,
    min: 1,
    importance: 'HIGH',
    doc: 'Maximum time to wait for a share state write to be replicated.',
  }),
  shareCoordinatorSnapshotUpdateRecordsPerSnapshot: int('share.coordinator.snapshot.update.records.per.snapshot', {
    default: 500,
    min: 0,
    max: 500,
    doc: 'Number of update records between two snapshots of a share partition.',
  }),
  shareCoordinatorColdPartitionSnapshotIntervalMs: int('share.coordinator.cold.partition.snapshot.interval.ms', {
    default: 300000,
    min: 1,
    importance: 'LOW',
    doc: 'Interval between snapshots of idle share partitions. These snapshots allow older records to be pruned.',
  }),
} as const
