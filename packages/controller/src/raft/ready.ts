/** The core's output, modeled on etcd's Ready. The types express the required order of effects. */
import type { LeaderEpoch, NodeId, Offset } from '@kavka/protocol'
import type { Entry, RaftMessage, SnapshotId } from './messages.ts'
import type { VotersRecord } from './voters-record.ts'

/** State that a voter must persist to avoid voting twice. */
export interface HardState {
  readonly epoch: LeaderEpoch
  /** The candidate that this node voted for in `epoch`. */
  readonly votedFor: NodeId | null
  /** The last known leader of `epoch`, used as a hint after a restart. */
  readonly leaderId: NodeId | null
}

export interface Snapshot extends SnapshotId {
  readonly bytes: Uint8Array
  /** The voters at this offset. Absent if the quorum is static. */
  readonly voters?: VotersRecord
}

/** Where the log begins: everything below `offset` is in the snapshot. */
export interface LogStart {
  readonly offset: Offset
  /** Epoch of the entry before `offset`; 0 when `offset` is 0. */
  readonly previousEpoch: LeaderEpoch
}

/** All the durable state of a node, as loaded at start. */
export interface PersistedState {
  readonly hardState: HardState
  readonly snapshot: Snapshot | null
  readonly logStart: LogStart
  /** Contiguous from `logStart.offset`. */
  readonly entries: readonly Entry[]
}

/** One atomic, durable write. Null fields are unchanged. The fields are applied in declaration order. */
export interface Write {
  /** Pass this to `persisted`. At most one write is in flight. */
  readonly id: number
  readonly hardState: HardState | null
  /** Replaces the previous snapshot. */
  readonly snapshot: Snapshot | null
  /** Entries below it are deleted. */
  readonly logStart: LogStart | null
  /** Entries from this offset on are deleted before `entries` are appended. */
  readonly truncateTo: Offset | null
  readonly entries: readonly Entry[]
}

/** The externally visible role of this node. */
export interface RoleState {
  readonly kind: 'unattached' | 'prospective' | 'candidate' | 'leader' | 'follower' | 'resigned' | 'observer'
  readonly epoch: LeaderEpoch
  /** This node's own ID if `kind` is `leader`. */
  readonly leaderId: NodeId | null
}

/** All output since the last call of `ready()`. */
export interface Ready {
  /** Send now. */
  readonly messages: readonly RaftMessage[]
  /**
   * Persist this write, then report it with `persisted(write.id)`. A failure to persist must stop the node
   * (KAFKA-14644).
   */
  readonly write: Write | null
  /** Send these after `write` is durable and before calling `persisted`. Empty if there is no write. */
  readonly messagesAfterSync: readonly RaftMessage[]
  /** Install this in the state machine before applying further entries. If it is set, `committed` is empty. */
  readonly snapshotToInstall: Snapshot | null
  /** Apply these in order. Each committed offset appears exactly once, unless an installed snapshot covers it. */
  readonly committed: readonly Entry[]
  /** The current role, if it changed since the last report. */
  readonly roleChange: RoleState | null
}
