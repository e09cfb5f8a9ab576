/** The quorum interface used by the metadata controller. `QuorumDriver` implements it, and tests may fake it. */
import type { Result } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Offset, Uuid } from '@kavka/protocol'
import type { Entry, LogIdentity, RaftMessage } from '../raft/messages.ts'
import type { RoleState } from '../raft/ready.ts'
import type { VoterChangeError } from '../raft/voter-change.ts'
import type { VotersRecord } from '../raft/voters-record.ts'

/** The replicated state machine. Calls come one at a time, in log order. */
export interface QuorumStateMachine {
  /**
   * Receives each committed entry exactly once, in order, including `leader-change` entries. The `leader-change` entry
   * with this node's leader epoch signals that all earlier entries are applied, so the node may start making decisions.
   */
  onCommitted(entries: readonly Entry[]): void
  /**
   * Replaces the state with a snapshot of all entries below `offset`. Called at startup and when this node is far
   * behind. The generator yields after each time slice and changes the state only in the last one, because the caller
   * may abandon it. Only `onRoleChange` is called between the slices.
   */
  loadSnapshot(bytes: Uint8Array, offset: Offset, epoch: LeaderEpoch): Generator<void>
  /**
   * The state after the last entry passed to `onCommitted`, in chunks whose concatenation `loadSnapshot` accepts.
   * The chunks are read over many event-loop ticks, and entries that are committed meanwhile must not affect them.
   */
  snapshotState(): Iterable<Uint8Array>
  /** False postpones a snapshot. */
  canSnapshot?(): boolean
  /** Always called before the entries committed under the new role are delivered. */
  onRoleChange(role: RoleState): void
  /** Identifies the log from the applied state and the `later` entries. Without it, logs are not compared. */
  identify?(later: readonly Entry[]): LogIdentity
}

/**
 * `not-leader` means that this node is not the leader in the given epoch. After an accepted append, it means that the
 * leadership ended and the outcome is unknown. `too-many-pending` means that the limit on uncommitted proposals is
 * reached and nothing was appended. In that case, retry after the next commit.
 */
export type ProposalError = 'not-leader' | 'too-many-pending'

/** Proposals that were appended at `baseOffset…`; `committed` settles exactly once and never rejects. */
export interface AcceptedProposals {
  readonly baseOffset: Offset
  readonly epoch: LeaderEpoch
  /** Resolves with the offset of the last entry. */
  readonly committed: Promise<Result<{ readonly offset: Offset }, 'not-leader'>>
}

/** One replica as the leader sees it; for DescribeQuorum. Times are wall-clock milliseconds, -1 when unknown. */
export interface ReplicaState {
  readonly nodeId: NodeId
  /** Null if unknown. */
  readonly directoryId: Uuid | null
  readonly logEndOffset: Offset | -1
  readonly lastFetchMs: number
  readonly lastCaughtUpMs: number
}

export interface QuorumState extends RoleState {
  readonly highWatermark: Offset
  readonly logEndOffset: Offset
  /** Ids of the voter set, sorted. */
  readonly voterIds: readonly NodeId[]
  /** The latest `voters` entry, or null if the quorum is static. */
  readonly votersRecord: VotersRecord | null
  /** Empty unless this node is the leader. */
  readonly voters: readonly ReplicaState[]
  readonly observers: readonly ReplicaState[]
}

export interface Quorum {
  /** Loads the durable state, passes the snapshot to the state machine, and joins the quorum. */
  start(): Promise<void>
  /** Hands over the leadership if this node is the leader. The node continues as a voter. */
  resign(): void
  /** Resigns, waits for the write in flight, and stops sending messages. */
  stop(): Promise<void>
  readonly state: QuorumState
  /** Cheap access to frequently used fields. `state` is rebuilt on every access. */
  readonly role: RoleState
  readonly logEndOffset: Offset
  /**
   * Appends one entry per payload if this node leads in `epoch`. It is synchronous, so the offsets are known
   * immediately. The epoch fences decisions made under an earlier leadership.
   */
  append(epoch: LeaderEpoch, payloads: readonly Uint8Array[]): Result<AcceptedProposals, ProposalError>
  /** Like `append`, for a change of at most one voter. The new set takes effect immediately. */
  appendVoters(epoch: LeaderEpoch, record: VotersRecord): Result<AcceptedProposals, VoterChangeError>
  /**
   * Resolves when all responsive nodes know the current high watermark, or after `withinMs`. Resolves immediately if
   * this node is not the leader.
   */
  knownEverywhere(withinMs: number): Promise<void>
  /** Delivers a message from another node. */
  receive(message: RaftMessage): void
  /** Reports that a connection to the node was established. */
  peerReachable(nodeId: NodeId): void
  /** Reports that the connection broke *and* a reconnect was refused, so the node's process is gone. */
  peerUnreachable(nodeId: NodeId): void
}
