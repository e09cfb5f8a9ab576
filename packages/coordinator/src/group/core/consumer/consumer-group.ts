import type { CoordinatorRecord } from '../../../runtime/coordinator-core.ts'
import { newDeadline } from '../../../runtime/deadline-queue.ts'
import type { Deadline } from '../../../runtime/deadline-queue.ts'
import type { CommittedTopic, ConsumerGroupStateName } from '../../group-coordinator-api.ts'
import { replaced } from '../assigned/assigned-group.ts'
import { CommittingGroup } from '../assigned/committing-group.ts'
import { NO_PARTITIONS } from '../assigned/partitions.ts'
import type { HeldPartitions } from '../assigned/partitions.ts'
import { SubscribedNames } from '../assigned/subscribed-names.ts'
import { NO_TOPICS_HASH } from '../assigned/topics-hash.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic/subscribed-topics.ts'
import type { GroupRules } from '../group-rules.ts'
import type { GroupTimer } from '../group-timer.ts'
import { NOTHING_ASSIGNED } from './consumer-member.ts'
import type { CurrentAssignment, MemberMetadata } from './consumer-member.ts'
import { recordOf } from './consumer-records.ts'
import type { ConsumerGroupChange, ConsumerParts, OwnConsumerChange, ResolvedRegex } from './consumer-records.ts'
import { PartitionHolders } from './partition-holders.ts'
import type { RegexMatching } from './regex-matching.ts'
import type { PendingAssignment } from '../assigned/assignment-steps.ts'
import type { PartitionSet } from '../assigned/partitions.ts'

/**
 * A group of the consumer protocol (KIP-848). Members subscribe by name or by regex. Some may use the classic protocol.
 */
export class ConsumerGroup
  extends CommittingGroup<HeldPartitions, ConsumerParts, OwnConsumerChange>
  implements GroupRules
{
  readonly type = 'consumer'
  assigning: PendingAssignment<ReadonlyMap<string, PartitionSet>> | null = null
  readonly protocolType = CONSUMER_PROTOCOL_TYPE
  readonly #regexes = new Map<string, ResolvedRegex>()
  /**
   * Reference counts of the topics that members subscribe to by name or by regex. They are maintained because every
   * join and every offset expiry check queries them.
   */
  readonly #names = new SubscribedNames()
  readonly #wantedRegexes = new SubscribedNames()
  readonly holders = new PartitionHolders()
  protected readonly nothingHeld = NO_PARTITIONS
  readonly matchingTimer: Deadline<GroupTimer>
  /** The regex resolution in progress. */
  matching: RegexMatching | null = null
  /** The wall-clock time of the last regex resolution. Null if topics have changed since then. */
  matchedAtMs: number | null = null

  constructor(groupId: string) {
    // The same initial epochs as in Kafka, so the first member joins in epoch 2.
    super(groupId, {
      epoch: { epoch: 1, topicsHash: NO_TOPICS_HASH },
      targetEpoch: { epoch: 0, assignedAtMs: 0 },
      target: NO_PARTITIONS,
      current: NOTHING_ASSIGNED,
    })
    this.matchingTimer = newDeadline({ kind: 'matching', groupId })
  }

  /** Topics subscribed by name or by regex. */
  get subscribedNames(): ReadonlySet<string> {
    return this.#names.names
  }

  /** The regexes that members subscribe with. */
  get wantedRegexes(): ReadonlySet<string> {
    return this.#wantedRegexes.names
  }

  get regexes(): ReadonlyMap<string, ResolvedRegex> {
    return this.#regexes
  }

  get stateName(): ConsumerGroupStateName {
    if (this.isDead) return 'Dead'
    return this.memberCount === 0 ? 'Empty' : this.progressName
  }

  put(change: ConsumerGroupChange): ConsumerGroupChange {
    if (change.kind === 'regex') {
      const value = replaced(this.#regexes, change.regularExpression, change.value)
      this.#names.remove(value?.topics ?? [])
      this.#names.add(change.value?.topics ?? [])
      return { ...change, value }
    }
    return change.kind === 'partition-metadata' ? change : this.putPart(change)
  }

  protected recordOf(change: ConsumerGroupChange): CoordinatorRecord {
    return recordOf(this.groupId, change)
  }

  protected ownEnd(): OwnConsumerChange[] {
    return [
      ...Array.from(
        this.#regexes.keys(),
        (regex) => ({ kind: 'regex', regularExpression: regex, value: null }) as const,
      ),
      { kind: 'partition-metadata', value: null },
    ]
  }

  /** Cancels the regex resolution, so that the resolution starts again if the deletion of the group fails. */
  override startErasure(): void {
    super.startErasure()
    this.matching = null
    this.matchedAtMs = null
  }

  protected override memberReplaced(
    memberId: string,
    before: MemberMetadata | null,
    after: MemberMetadata | null,
  ): void {
    super.memberReplaced(memberId, before, after)
    if (before !== null) {
      this.#names.remove(before.topicNames)
      if (before.topicRegex !== '') this.#wantedRegexes.remove([before.topicRegex])
    }
    if (after !== null) {
      this.#names.add(after.topicNames)
      if (after.topicRegex !== '') this.#wantedRegexes.add([after.topicRegex])
    }
  }

  protected heldSince(
    { assigned, pendingRevocation }: CurrentAssignment,
    { topicId }: CommittedTopic,
    partition: number,
  ): number | undefined {
    return assigned.get(topicId)?.get(partition) ?? pendingRevocation.get(topicId)?.get(partition)
  }

  isReadingAny(topics: ReadonlySet<string>): boolean {
    return this.#names.hasAny(topics)
  }

  isReading(topic: string): boolean {
    return this.#names.has(topic)
  }
}
