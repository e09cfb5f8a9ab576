/** Leader and follower sides of a partition. */
export type {
  AppendEntry,
  AppendRequest,
  AppendResult,
  CurrentLeader,
  FetchPartition,
  FetchPartitionResult,
  LeaderEpochAnswer,
  LeadershipListener,
  OffsetAnswer,
  OffsetQuery,
  PartitionView,
  PartitionWatch,
  RecordSource,
  ReplicaManager,
} from './api.ts'
export type { LineageRules, LogKeeper, LogOccasion, ReplicaHost } from './feature-ports.ts'
export { RecordStore } from './record-store.ts'
export type { LogRestart, Reading, TimestampLookup } from './record-store.ts'
export { assignedDirectory } from './partition/replica-health.ts'
export { epochBefore } from './core/followed-log.ts'
export type {
  FollowerFrame,
  FollowerHello,
  FollowerPosition,
  FollowerStream,
  FollowerStreamEvents,
  LeaderAddress,
  LeaderEndpoint,
  LeaderFrame,
  LeaderPartitionFrame,
  LeaderStream,
  LeaderStreamEvents,
  PartitionKey,
  ReplicationTransport,
} from './ports.ts'
export { ReplicaManagerShell } from './replica-manager.ts'
export { ReplicationThrottle } from './streams/replication-throttle.ts'
export type { ReplicationThrottles } from './streams/replication-throttle.ts'
export type { ReplicationMetricsView } from './metrics-view.ts'
export { Purgatory } from './core/purgatory.ts'
export type { ParkedRequest } from './core/purgatory.ts'
export { PurgatoryTimer } from './requests/purgatory-timer.ts'
export { FetchSessionCache } from './core/fetch-session-cache.ts'
export type { FetchContext } from './core/fetch-session-cache.ts'
export type { SessionFetchPartition, SessionPartitionName } from './core/fetch-session.ts'
export type { ReplicaBatchesRequest } from './ports.ts'
export { STREAM_PING_INTERVAL_MS } from './ports.ts'
