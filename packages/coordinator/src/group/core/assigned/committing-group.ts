import { ErrorCode } from '@kavka/protocol'
import type { CommittedTopic } from '../../group-coordinator-api.ts'
import type { Committer, OffsetReader } from '../group-rules.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import type { CommittedOffset } from '../offsets/committed-offsets.ts'
import { AssignedGroup } from './assigned-group.ts'
import type { GroupParts } from './group-parts.ts'
import { AWAY_EPOCH, LEAVE_EPOCH, NOT_JOINED } from './member-epochs.ts'
import type { MemberEpochs, MemberState } from './member-epochs.ts'

/** The first OffsetCommit version with member epoch errors. Members of the new protocols must use it or a later one. */
const MEMBER_EPOCHS_FROM = 9

export interface CommittingParts<Held> extends GroupParts {
  readonly member: GroupParts['member'] & {
    readonly instanceId: string | null
    readonly rebalanceTimeoutMs: number
    /** Set if the member uses the classic protocol within a consumer group. */
    readonly classic?: { readonly sessionTimeoutMs: number } | null
  }
  readonly current: MemberEpochs & {
    readonly state: MemberState
    readonly assigned: Held
    readonly pendingRevocation: Held
  }
}

/** Tracks the owner of each partition or task, including those pending revocation. */
export interface Holders<Held> {
  take(memberId: string, held: Held): void
  release(memberId: string, held: Held): void
}

/**
 * A group with server-side assignment whose members commit offsets. Each partition must therefore have at most one
 * owner. Each member is reconciled to the target assignment independently, and a member with nothing to revoke keeps
 * consuming. Static membership is supported.
 */
export abstract class CommittingGroup<Held, Parts extends CommittingParts<Held>, Own> extends AssignedGroup<
  Parts,
  Own
> {
  readonly #staticMembers = new Map<string, string>()
  abstract readonly holders: Holders<Held>
  protected abstract readonly nothingHeld: Held
  /** Wall-clock time at which the group became empty. Offset retention counts from then. */
  emptySinceMs: number | null = null

  /**
   * Returns the member epoch at which an assigned or revoking partition was assigned, or undefined if the member does
   * not own it.
   */
  protected abstract heldSince(current: Parts['current'], topic: CommittedTopic, partition: number): number | undefined

  /** Member IDs by instance ID. */
  get staticMembers(): ReadonlyMap<string, string> {
    return this.#staticMembers
  }

  /** Whether the member has reached its target assignment. */
  hasArrived(memberId: string): boolean {
    const { state, memberEpoch } = this.currentOf(memberId)
    return state === 'stable' && memberEpoch === this.target.epoch
  }

  override isRevoking(memberId: string): boolean {
    return this.currentOf(memberId).state === 'unrevoked'
  }

  protected get progressName(): 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.epoch > this.target.epoch) return 'Assigning'
    return this.isReconciled ? 'Stable' : 'Reconciling'
  }

  protected override memberReplaced(
    memberId: string,
    before: Parts['member'] | null,
    after: Parts['member'] | null,
  ): void {
    const instanceId = before?.instanceId ?? null
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) this.#staticMembers.delete(instanceId)
    if (after !== null && after.instanceId !== null) this.#staticMembers.set(after.instanceId, memberId)
  }

  protected override currentReplaced(
    memberId: string,
    before: Parts['current'] | null,
    after: Parts['current'] | null,
  ): void {
    for (const held of [before?.assigned, before?.pendingRevocation])
      if (held !== undefined) this.holders.release(memberId, held)
    for (const held of [after?.assigned, after?.pendingRevocation])
      if (held !== undefined) this.holders.take(memberId, held)
  }

  /**
   * Transfers a static member's state to a new member ID and resets its epoch. The records are ordered so that the
   * assignment always has an owner.
   */
  replaceMember(batch: WriteBatch, oldId: string, memberId: string): void {
    const [member, target, current] = [this.members.get(oldId)!, this.targetOf(oldId), this.currentOf(oldId)]
    this.change(
      batch,
      { kind: 'member', memberId, value: member },
      { kind: 'target', memberId, value: target },
      { kind: 'current', memberId, value: { ...current, ...NOT_JOINED } },
    )
    this.removeMember(batch, oldId)
  }

  /**
   * Marks a static member as temporarily gone. It keeps its assignment until its session expires. Pending revocations
   * count as complete.
   */
  markTemporarilyLeft(batch: WriteBatch, memberId: string): void {
    const value = {
      ...this.currentOf(memberId),
      memberEpoch: AWAY_EPOCH,
      state: 'stable',
      pendingRevocation: this.nothingHeld,
    }
    this.change(batch, { kind: 'current', memberId, value })
  }

  /** Validates the member's identity. An instance ID must map to the given member ID. */
  memberErrorOf(memberId: string, instanceId: string | null): number {
    if (instanceId !== null) {
      const current = this.#staticMembers.get(instanceId)
      if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
      if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID
    }
    return this.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
  }

  commitErrorOf(committer: Committer): number {
    const member = this.members.get(committer.memberId)
    const isTooOld = member !== undefined && !isClassic(member) && committer.apiVersion < MEMBER_EPOCHS_FROM
    return isTooOld && !this.isDead ? ErrorCode.UNSUPPORTED_VERSION : this.#committerErrorOf(committer)
  }

  transactionalCommitErrorOf(committer: Committer): number {
    const isNamed = committer.generationId >= 0 || committer.memberId !== '' || committer.groupInstanceId !== null
    return isNamed || this.isDead ? this.#committerErrorOf(committer) : ErrorCode.NONE
  }

  /**
   * Commits race with heartbeats. A commit with an older member epoch is therefore accepted for partitions that the
   * member has owned continuously since that epoch (KIP-1251). Other partitions may have had another owner in the
   * meantime.
   */
  #committerErrorOf({ memberId, generationId, topics }: Committer): number {
    if (this.isDead) return ErrorCode.COORDINATOR_NOT_AVAILABLE
    if (generationId < 0 && this.memberCount === 0) return ErrorCode.NONE
    const member = this.members.get(memberId)
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    const current = this.currentOf(memberId)
    if (isClassic(member) && this.#hasLaterOwner(current, topics)) return ErrorCode.ILLEGAL_GENERATION
    if (generationId === current.memberEpoch) return ErrorCode.NONE
    if (isClassic(member)) return ErrorCode.ILLEGAL_GENERATION
    if (generationId > current.memberEpoch || generationId <= LEAVE_EPOCH) return ErrorCode.STALE_MEMBER_EPOCH
    const ownsAll = topics.every((topic) =>
      topic.partitions.every(({ partitionIndex }) => {
        const since = this.heldSince(current, topic, partitionIndex)
        return since !== undefined && since <= generationId
      }),
    )
    return ownsAll ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH
  }

  /** A cooperative member that has released partitions just before a migration is still in that generation. */
  #hasLaterOwner(current: Parts['current'], topics: Committer['topics']): boolean {
    if (current.memberEpoch >= this.target.epoch) return false
    const hasMoved = (topic: CommittedTopic, partition: number): boolean =>
      this.heldSince(current, topic, partition) === undefined &&
      this.members
        .keys()
        .some((id) => (this.heldSince(this.currentOf(id), topic, partition) ?? -Infinity) > current.memberEpoch)
    return topics.some((topic) => topic.partitions.some(({ partitionIndex }) => hasMoved(topic, partitionIndex)))
  }

  fetchErrorOf({ memberId, memberEpoch }: OffsetReader): number {
    if (memberId === null && memberEpoch < 0) return ErrorCode.NONE
    const member = this.members.get(memberId ?? '')
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
    if (this.currentOf(memberId ?? '').memberEpoch === memberEpoch) return ErrorCode.NONE
    return isClassic(member) ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.STALE_MEMBER_EPOCH
  }

  offsetDeleteErrorOf(): number {
    return this.isDead ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE
  }

  /**
   * Retention starts at the commit, or when the group became empty if that is later. Old offsets of an idle topic
   * therefore survive a consumer restart.
   */
  retentionStartMs({ commitTimestampMs }: CommittedOffset): number {
    return Math.max(commitTimestampMs, this.emptySinceMs ?? 0)
  }

  get isAbandoned(): boolean {
    return this.memberCount === 0 && !this.isDead
  }
}

export type AnyCommittingGroup = CommittingGroup<unknown, CommittingParts<unknown>, unknown>

/** Classic members are fenced by generation and get the classic error codes. */
function isClassic({ classic }: CommittingParts<unknown>['member']): boolean {
  return classic !== undefined && classic !== null
}
