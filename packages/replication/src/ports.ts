import type { SecurityProtocol } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Uuid } from '@kavka/protocol'
import type { MissingBatches, ReplicaBatches, SpaceState } from '@kavka/storage'

/**
 * One bidirectional stream per (follower, leader) pair carries all their partitions. The follower is the gRPC client.
 * For each partition it sends the next offset to read and its durable end offset; only the latter is an acknowledgment.
 * The leader tracks the positions and pushes raw batches as soon as they are available.
 */
export interface ReplicationTransport {
  /** Connects to the leader's inter-broker listener. Frames are ordered in each direction. */
  openStream(leader: LeaderAddress, hello: FollowerHello, events: FollowerStreamEvents): FollowerStream
  /** Registers the leader side; called for each stream a follower opens to this broker. */
  onFollower(accept: (hello: FollowerHello, stream: LeaderStream) => LeaderStreamEvents): void
}

/** The endpoints of a leader. There is at least one. */
export interface LeaderAddress {
  readonly id: NodeId
  /**
   * The endpoint that has the same name as this broker's inter-broker listener, or null if the leader has no such
   * endpoint.
   */
  readonly expected: LeaderEndpoint | null
  /** Fallback endpoints, needed during a rolling change of `inter.broker.listener.name`. */
  readonly others: readonly LeaderEndpoint[]
}

/** The advertised address of one listener. */
export interface LeaderEndpoint {
  readonly host: string
  readonly port: number
  readonly listener?: string
  readonly securityProtocol?: SecurityProtocol
}

export interface FollowerHello {
  readonly clusterId: string
  readonly followerId: NodeId
  /** Lets the leader fence a follower that has since re-registered with the controller (KIP-903). */
  readonly followerBrokerEpoch: number
  readonly leaderId: NodeId
}

export interface FollowerStreamEvents {
  /** Record buffers are valid only until the end of the event-loop tick. Their memory is then reused. */
  frame(frame: LeaderFrame): void
  /** The stream failed, or the leader rejected or closed it. No further events follow. */
  closed(reason: string): void
}

/** The transport pings the leader this often, so that a working stream is never silent for longer. */
export const STREAM_PING_INTERVAL_MS = 1_000

export interface FollowerStream {
  /** Starts at 0, and grows with everything that arrives from the leader, including the responses to pings. */
  readonly receivedCount: number
  send(frame: FollowerFrame): void
  close(): void
}

export interface LeaderStream {
  /**
   * Returns false if the stream's buffer is full; stop reading logs until `drained`. Record buffers are not copied and
   * must not be modified.
   */
  send(frame: LeaderFrame): boolean
  /** The stream refers to at most this many of the last bytes that it was given. */
  readonly unsentBytes: number
  close(reason: string): void
}

export interface LeaderStreamEvents {
  frame(frame: FollowerFrame): void
  drained(): void
  closed(): void
}

/**
 * The changes since the last frame. A partition stays on the stream until it is removed. Flow control uses credits:
 * each data frame costs the leader one credit, and the follower returns one in `creditFrames` for each frame it has
 * handled. On a long link, the leader sends ahead of its credits (`core/send-window.ts`).
 */
export interface FollowerFrame {
  readonly creditFrames: number
  readonly positions: readonly FollowerPosition[]
  readonly removed: readonly PartitionKey[]
}

export interface PartitionKey {
  readonly topicId: Uuid
  readonly partition: number
}

export interface FollowerPosition extends PartitionKey {
  /** The leader epoch known to the follower. On a mismatch the leader returns an error instead of data. */
  readonly currentLeaderEpoch: LeaderEpoch
  /** The next offset to read, which is the follower's log end offset. */
  readonly fetchOffset: number
  /**
   * The epoch of the record before `fetchOffset`, or -1 for an empty log. The leader uses it to detect log divergence
   * (KIP-595).
   */
  readonly lastFetchedEpoch: number
  /** All records below this offset are durable on the follower. */
  readonly durableEndOffset: number
  readonly logStartOffset: number
  /** The follower's high watermark. The leader sends a frame if its own is higher. */
  readonly highWatermark: number
  /**
   * `restart`: discard in-flight state and start at `fetchOffset`. `acknowledge`: only the durable end offset changed.
   */
  readonly intent: 'restart' | 'acknowledge'
  /**
   * The follower's log is compacted below this offset. This field is sent only in reply to `cleanedByAllOffset`,
   * because leaders that run an older version cannot read it.
   */
  readonly cleanedEndOffset?: number
  /** Absent if the follower's disk has space. The follower restarts its position when this changes. */
  readonly space?: Exclude<SpaceState, 'available'> | undefined
}

export interface LeaderFrame {
  readonly partitions: readonly LeaderPartitionFrame[]
}

export interface LeaderPartitionFrame extends PartitionKey {
  readonly leaderEpoch: LeaderEpoch
  /**
   * Protocol error code: FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER, OFFSET_OUT_OF_RANGE,
   * UNKNOWN_TOPIC_ID …
   */
  readonly errorCode: number
  /**
   * The offset at which the leader read. A follower that has since restarted its position drops frames that do not
   * continue its log.
   */
  readonly baseOffset: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | null
  readonly records: readonly Buffer[]
  /**
   * Sent only for compacted topics. Nodes that run an older version do not exchange this field. See
   * `partition/tombstone-guard.ts`.
   */
  readonly cleanedByAllOffset?: number
}

export type ReplicaBatchesRequest = PartitionKey & MissingBatches

/** Asks the replica on another broker for batches that are corrupt in this broker's log. */
export type ReadReplica = (replica: NodeId, request: ReplicaBatchesRequest) => Promise<ReplicaBatches>
