/** Tracks the offset commits in a simulation and checks them per partition. For tests. */
import { ErrorCode } from '@kavka/protocol'
import type { OffsetCommitResult } from '../group-coordinator-api.ts'
import { commitOffsets } from '../core/operations/commit-offsets.ts'
import { fetchOffsets } from '../core/operations/fetch-offsets.ts'
import type { CoreHarness } from './core-harness.ts'
import { OffsetRegisterInvariant } from './group-invariants.ts'
import { byTopic } from '../memberships/membership.ts'
import type { PartitionName } from '../memberships/membership.ts'
import { topicIdOf } from './topics-image.ts'

export interface Committer {
  readonly memberId: string
  readonly instanceId: string | null
  readonly epoch: number
}

interface OpenCommit {
  readonly correlation: number
  readonly partition: PartitionName
  readonly offset: number
  accepted(): void
}

/** After a timeout, the commit may or may not be in the log. */
const UNKNOWN_OUTCOME: ReadonlySet<number> = new Set([ErrorCode.COORDINATOR_NOT_AVAILABLE])

export class OffsetCommits {
  readonly #groupId: string
  readonly #harness: CoreHarness
  readonly #registers = new Map<PartitionName, OffsetRegisterInvariant>()
  #open: OpenCommit[] = []
  #nextOffset = 1

  constructor(groupId: string, harness: CoreHarness) {
    this.#groupId = groupId
    this.#harness = harness
  }

  /**
   * Returns the next consumer position. Positions increase, so a late commit that overwrites a newer one is detected.
   */
  reached(): number {
    return this.#nextOffset++
  }

  /** `accepted` is called on success, and may throw if the commit should have been rejected. */
  commit(
    { memberId, instanceId, epoch }: Committer,
    partition: PartitionName,
    accepted: () => void,
    offset = this.reached(),
  ): void {
    this.#registerOf(partition).issued(offset)
    const [[topic, [partitionIndex]]] = [...byTopic([partition])] as [[string, [number]]]
    const partitions = [{ partitionIndex, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: null }]
    const correlation = this.#harness.run(commitOffsets, {
      groupId: this.#groupId,
      generationIdOrMemberEpoch: epoch,
      memberId,
      groupInstanceId: instanceId,
      retentionTimeMs: -1,
      topics: [{ name: topic, topicId: topicIdOf(topic), partitions }],
    })
    this.#open.push({ correlation, partition, offset, accepted })
  }

  readAnswers(): void {
    this.#open = this.#open.filter(({ correlation, partition, offset, accepted }) => {
      const answer = this.#harness.answers.get(correlation) as OffsetCommitResult | undefined
      if (answer === undefined) return true
      const { errorCode } = answer.topics[0]!.partitions[0]!
      if (errorCode === ErrorCode.NONE) accepted()
      if (!UNKNOWN_OUTCOME.has(errorCode))
        this.#registerOf(partition).answered(offset, errorCode === ErrorCode.NONE ? 'acknowledged' : 'refused')
      return false
    })
  }

  /** Pending commits never get a response after a failover. */
  coordinatorMoved(): void {
    this.#open = []
  }

  /** Throws if an acknowledged commit was lost. */
  readBack(): void {
    const topics = Array.from(byTopic(this.#registers.keys()), ([name, partitionIndexes]) => ({
      name,
      topicId: topicIdOf(name),
      partitionIndexes,
    }))
    const answer = this.#harness.core.answer(fetchOffsets, { groupId: this.#groupId, topics, stability: 'stable-only' })
    for (const { name, partitions } of answer.topics) {
      for (const { partitionIndex, committedOffset } of partitions)
        this.#registerOf(`${name}-${partitionIndex}`).read(committedOffset)
    }
  }

  #registerOf(partition: PartitionName): OffsetRegisterInvariant {
    return this.#registers.getOrInsertComputed(partition, () => new OffsetRegisterInvariant(partition))
  }
}
