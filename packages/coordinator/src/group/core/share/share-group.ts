import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { CoordinatorRecord } from '../../../runtime/coordinator-core.ts'
import type { ShareGroupStateName } from '../../group-coordinator-api.ts'
import { AssignedGroup } from '../assigned/assigned-group.ts'
import { NO_PARTITIONS } from '../assigned/partitions.ts'
import { overlap, SubscribedNames } from '../assigned/subscribed-names.ts'
import { NO_TOPICS_HASH } from '../assigned/topics-hash.ts'
import type { GroupRules } from '../group-rules.ts'
import { NOTHING_ASSIGNED } from './share-member.ts'
import type { ShareMember } from './share-member.ts'
import { shareRecords } from './share-records.ts'
import type { OwnShareChange, ShareGroupChange, ShareParts } from './share-records.ts'
import { NO_STATE } from './state-partitions.ts'
import type { PartitionsOfTopics, StatePartitions } from './state-partitions.ts'
import type { PendingAssignment } from '../assigned/assignment-steps.ts'
import type { PartitionSet } from '../assigned/partitions.ts'

/**
 * A share group (KIP-932), whose members consume the same partitions concurrently, like a queue. This class holds
 * membership and assignments. Partition leaders track the acquired records, and the share coordinator persists their
 * state.
 */
export class ShareGroup extends AssignedGroup<ShareParts, OwnShareChange> implements GroupRules {
  readonly type = 'share'
  assigning: PendingAssignment<ReadonlyMap<string, PartitionSet>> | null = null
  readonly protocolType = 'share'
  #state: StatePartitions = NO_STATE
  readonly #names = new SubscribedNames()
  /** Monotonic time of the last initialization request to the share coordinator. Null if a new request may be sent. */
  stateAskedAtMs: number | null = null

  /** If true, the next heartbeat must check whether subscribed topics have been created or have gained partitions. */
  mayHaveNewTopics = false

  /** The cached result of `missingState`, with its inputs. */
  missing: {
    readonly topicsHash: string
    readonly state: StatePartitions
    readonly partitions: PartitionsOfTopics
  } | null = null

  constructor(groupId: string) {
    // As in Kafka: the first member joins in epoch 2.
    super(groupId, {
      epoch: { epoch: 1, topicsHash: NO_TOPICS_HASH },
      targetEpoch: { epoch: 1, assignedAtMs: 0 },
      target: NO_PARTITIONS,
      current: NOTHING_ASSIGNED,
    })
  }

  get state(): StatePartitions {
    return this.#state
  }

  get subscribedNames(): ReadonlySet<string> {
    return this.#names.names
  }

  /** Whether the target assignment has no partitions. */
  get isTargetEmpty(): boolean {
    for (const memberId of this.members.keys()) if (this.targetOf(memberId).size > 0) return false
    return true
  }

  /** Whether the group subscribes to one of the changed topics or has state for one of the deleted ones. */
  isConcernedBy(topics: ReadonlySet<string>, gone: ReadonlySet<Uuid>): boolean {
    if (this.#names.hasAny(topics)) return true
    const { initializing, initialized, deleting } = this.#state
    return [initializing, initialized, deleting].some((state) => overlap(state, gone))
  }

  get stateName(): ShareGroupStateName {
    if (this.isDead) return 'Dead'
    return this.memberCount === 0 ? 'Empty' : 'Stable'
  }

  hasArrived(memberId: string): boolean {
    return this.currentOf(memberId).memberEpoch === this.target.epoch
  }

  put(change: ShareGroupChange): ShareGroupChange {
    if (change.kind !== 'state') return this.putPart(change)
    const before = this.#state
    this.#state = change.value ?? NO_STATE
    return { kind: 'state', value: before }
  }

  protected recordOf(change: ShareGroupChange): CoordinatorRecord {
    return shareRecords.recordOf(this.groupId, change)
  }

  protected ownEnd(): OwnShareChange[] {
    return [{ kind: 'state', value: null }]
  }

  protected override memberReplaced(_memberId: string, before: ShareMember | null, after: ShareMember | null): void {
    this.#names.remove(before?.topicNames ?? [])
    this.#names.add(after?.topicNames ?? [])
  }

  /** Share group members acknowledge records and cannot commit offsets. */
  commitErrorOf(): number {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  transactionalCommitErrorOf(): number {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  /** Fetching succeeds but finds no offsets. */
  fetchErrorOf(): number {
    return ErrorCode.NONE
  }

  offsetDeleteErrorOf(): number {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  isReading(topic: string): boolean {
    return this.#names.has(topic)
  }

  retentionStartMs(): null {
    return null
  }

  /** A share group keeps its progress until it is explicitly deleted. */
  readonly isAbandoned = false
}
