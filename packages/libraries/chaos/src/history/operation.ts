/**
 * Client operations, each from invocation to completion. Times are in milliseconds on one monotonic clock. `fail` means
 * that an operation definitely had no effect; `info` means that its outcome is unknown.
 */
export type Outcome = 'ok' | 'fail' | 'info'

export interface Timed {
  /** The single-threaded client that ran the operation. Its operations are sequential unless noted otherwise. */
  readonly process: string
  readonly invokedMs: number
  /** Infinity if the operation never completed. */
  readonly returnedMs: number
  readonly outcome: Outcome
  /** The error name, or null on success. */
  readonly error: string | null
}

/** One batch to one partition with acks=all. Values are unique in a history. */
export interface Send extends Timed {
  readonly f: 'send'
  readonly key: string
  readonly values: readonly number[]
  /** The offset of the first value. Null if the send did not succeed or the response had no offset. */
  readonly baseOffset: number | null
  readonly idempotent: boolean
  readonly attempts: number
}

/** One fetch from a partition's leader. */
export interface Poll extends Timed {
  readonly f: 'poll'
  readonly key: string
  readonly from: number
  readonly offsets: readonly number[]
  readonly values: readonly number[]
  readonly highWatermark: number
  readonly leaderEpoch: number
  /** `seek` means that the position was reset, so it need not follow the process's previous poll. */
  readonly position: 'continued' | 'seek'
  /** True for the full read by a new client after healing. */
  readonly final: boolean
}

/** ListOffsets(latest) from a partition's leader. */
export interface ReadLatest extends Timed {
  readonly f: 'latest'
  readonly key: string
  readonly offset: number
  readonly leaderEpoch: number
}

/** An OffsetCommit request. `register` identifies the group and the partition. */
export interface CommitOffset extends Timed {
  readonly f: 'commit'
  readonly register: string
  readonly offset: number
}

/** OffsetFetch: the committed offset or -1. */
export interface ReadCommitted extends Timed {
  readonly f: 'committed'
  readonly register: string
  readonly offset: number
}

export interface PartitionView {
  readonly key: string
  readonly leader: number
  readonly leaderEpoch: number
  readonly isr: readonly number[]
}

/** One broker's metadata. Recorded only when it differs from that broker's previous response. */
export interface SeeMetadata extends Timed {
  readonly f: 'metadata'
  readonly broker: number
  readonly partitions: readonly PartitionView[]
}

/** The leader of the metadata quorum. Recorded only when it changes. */
export interface SeeQuorum extends Timed {
  readonly f: 'quorum'
  readonly leader: number
  readonly epoch: number
}

/** A member received its assignment for a generation. */
export interface Assigned extends Timed {
  readonly f: 'assigned'
  readonly group: string
  readonly member: string
  readonly generation: number
  readonly keys: readonly string[]
}

/** An OffsetCommit request that a group member sent, in a given generation, for a partition that it owns. */
export interface MemberCommit extends Timed {
  readonly f: 'member-commit'
  readonly group: string
  readonly member: string
  readonly generation: number
  readonly key: string
}

/** A member considered itself the sole owner of a partition, from its assignment until `untilMs`. */
export interface GroupHold extends Timed {
  readonly f: 'group-hold'
  readonly group: string
  readonly member: string
  readonly key: string
  readonly untilMs: number
}

/** The committed offset at which a member started a newly assigned partition, or -1 if there was none. */
export interface GroupStart extends Timed {
  readonly f: 'group-start'
  readonly group: string
  readonly member: string
  readonly key: string
  readonly offset: number
}

/** The group has read all records below `offset`. */
export interface GroupCommit extends Timed {
  readonly f: 'group-commit'
  readonly group: string
  readonly member: string
  readonly key: string
  readonly offset: number
}

/** A share group member received a record and acknowledged it. `ok` means that the broker stored the acknowledgment. */
export interface ShareDelivery extends Timed {
  readonly f: 'share-delivery'
  readonly group: string
  readonly key: string
  readonly offset: number
  /** The delivery count reported by the broker. */
  readonly count: number
  readonly said: 'accept' | 'release' | 'reject' | 'nothing'
}

/** The start offset reported by the share group's coordinator. All records below it are finished. */
export interface ShareStart extends Timed {
  readonly f: 'share-start'
  readonly group: string
  readonly key: string
  readonly offset: number
}

export type Operation =
  | Send
  | Poll
  | ReadLatest
  | CommitOffset
  | ReadCommitted
  | SeeMetadata
  | SeeQuorum
  | Assigned
  | MemberCommit
  | GroupHold
  | GroupStart
  | GroupCommit
  | ShareDelivery
  | ShareStart
export type OperationKind = Operation['f']
export type History = readonly Operation[]

/** Operations of one kind, in the order in which they were invoked. */
export function operations<Kind extends OperationKind>(history: History, f: Kind): Extract<Operation, { f: Kind }>[] {
  const chosen = history.filter((one): one is Extract<Operation, { f: Kind }> => one.f === f)
  return chosen.sort((a, b) => a.invokedMs - b.invokedMs)
}

/** Like `operations`, but only those that succeeded. */
export function succeeded<Kind extends OperationKind>(history: History, f: Kind): Extract<Operation, { f: Kind }>[] {
  return operations(history, f).filter(({ outcome }) => outcome === 'ok')
}
