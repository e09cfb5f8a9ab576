/**
 * The roles of a node and what each knows. Transitions (see transitions.ts):
 *
 *   unattached ──timeout / leader gone──▶ prospective ──majority of pre-votes──▶ candidate ──majority──▶ leader
 *        ▲                                     │  ▲                                  │                     │
 *        │                                     ▼  └── votes refused, or timeout ─────┘                     │
 *        │◀─── leader gone or resigned ── follower ◀── any of them learns the leader of its epoch          │
 *        │                                     └──── no fetch answered in time ──▶ prospective             │
 *        └◀── any of them sees a higher epoch           prospective ◀──timeout── resigned ◀──no quorum─────┘
 *
 * A node that is no voter is an `observer`. A change of the voter set turns an observer into a follower, or back.
 */
import type { LeaderEpoch, NodeId, Offset } from '@kavka/protocol'
import type { SnapshotId } from './messages.ts'
import type { Progress } from './progress.ts'
import type { RoleState } from './ready.ts'

/** A voter that knows no leader in its current epoch. It may already have voted in that epoch. */
export interface UnattachedRole {
  readonly kind: 'unattached'
  electionDeadlineMs: number
}

/** Runs a pre-vote in its current epoch, which does not disrupt other nodes (KIP-996). */
export interface ProspectiveRole {
  readonly kind: 'prospective'
  readonly granted: Set<NodeId>
  attempt: number
  nextAttemptMs: number
}

/** Stands for election in a new epoch. */
export interface CandidateRole {
  readonly kind: 'candidate'
  readonly attempt: number
  /** The set includes this node only when the node's own vote is durable. */
  readonly granted: Set<NodeId>
  readonly refused: Set<NodeId>
  readonly roundDeadlineMs: number
  resends: number
  nextResendMs: number
}

export interface LeaderRole {
  readonly kind: 'leader'
  /** The offset of this epoch's first entry. The high watermark advances only to offsets beyond it (Raft §5.4.2). */
  readonly epochStartOffset: Offset
  /** The other voters. */
  readonly voters: Map<NodeId, Progress>
  /** In the order of their last fetch. */
  readonly observers: Map<NodeId, Progress>
  /** Voters that have fetched since the last successful quorum check. */
  readonly fetchedSinceQuorum: Set<NodeId>
  /** A majority must fetch again by this time (check quorum). */
  quorumDeadlineMs: number
  nextAnnouncementMs: number
  /** Infinity, until the removal of this leader from the voters is committed. */
  resignAtMs: number
  /** Whether parked fetches may have new data. */
  hasNewData: boolean
}

export interface FollowerRole {
  readonly kind: 'follower'
  readonly leaderId: NodeId
  /** Whether the leader has responded in this epoch. If so, this node rejects pre-votes. */
  hasFetched: boolean
  fetchDeadlineMs: number
  pull: Pull
}

/** A former leader of this epoch that lost its majority or was asked to resign. */
export interface ResignedRole {
  readonly kind: 'resigned'
  readonly electionDeadlineMs: number
}

export interface ObserverRole {
  readonly kind: 'observer'
  /** If null, the observer fetches from any voter. */
  leaderId: NodeId | null
  /** As for a follower. The leader may already count this node as a voter. */
  hasFetched: boolean
  fetchDeadlineMs: number
  pull: Pull
}

export type Role =
  | UnattachedRole
  | ProspectiveRole
  | CandidateRole
  | LeaderRole
  | FollowerRole
  | ResignedRole
  | ObserverRole

/** A replica's current request. A replica has at most one request in flight. */
export type Pull =
  | { readonly kind: 'waiting'; readonly untilMs: number }
  | {
      readonly kind: 'fetching'
      readonly sequence: number
      readonly from: NodeId
      readonly sentMs: number
      readonly retryMs: number
    }
  | {
      readonly kind: 'downloading'
      readonly sequence: number
      readonly from: NodeId
      readonly retryMs: number
      readonly id: SnapshotId
      /** The snapshot, filled up to `position`. Null before the first chunk, which states the size. */
      readonly bytes: Uint8Array | null
      readonly position: number
    }

/** The roles that fetch. */
export type ReplicaRole = FollowerRole | ObserverRole

/** The leader of the epoch as this role knows it. */
export function leaderOf(role: Role, nodeId: NodeId): NodeId | null {
  if (role.kind === 'leader') return nodeId
  return role.kind === 'follower' || role.kind === 'observer' ? role.leaderId : null
}

export function roleStateOf(role: Role, epoch: LeaderEpoch, nodeId: NodeId): RoleState {
  return { kind: role.kind, epoch, leaderId: leaderOf(role, nodeId) }
}
