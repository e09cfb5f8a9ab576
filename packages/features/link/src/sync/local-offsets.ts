/**
 * The offsets of an empty local group, as they were read. A change takes effect only while they are still current,
 * because a consumer can commit at any time, and a request can be delayed or retried.
 */
import { BrokerError, ClientError, describeShareGroup } from '@kavka/client'
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { SHARE_VERSION } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { assert } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { byPartition, FIRST_ASSIGNMENT_EPOCH, isShareGroup, positionsOf } from '../source/group-offsets.ts'
import type { GroupPositions } from '../source/group-offsets.ts'

type Topics = ReadonlyMap<string, Pick<LinkedTopic, 'topicId'>>

const RETRY_MS = 100
/** One commit is one batch of the offsets topic. */
const OFFSETS_PER_COMMIT = 200

export const SHARE_GROUPS_DISABLED = `share groups are disabled in this cluster. Upgrade its feature ${SHARE_VERSION} to 1, or exclude them with --groups`

export function isUnsupported({ image }: LinkPorts, group: ListedGroup): boolean {
  return isShareGroup(group) && (image().features.get(SHARE_VERSION) ?? 0) === 0
}

export class LocalOffsets {
  readonly offsets: GroupPositions['offsets']
  readonly unset: GroupPositions['unset']
  /** A share group's assignment epoch, or -1. */
  readonly assignmentEpoch: number
  readonly #ports: LinkPorts
  readonly #groupId: string

  private constructor(ports: LinkPorts, groupId: string, assignmentEpoch: number, { offsets, unset }: GroupPositions) {
    this.offsets = offsets
    this.unset = unset
    this.assignmentEpoch = assignmentEpoch
    this.#ports = ports
    this.#groupId = groupId
  }

  /** Returns null for a share group with members, whose offsets can change within one assignment epoch. */
  static async read(ports: LinkPorts, group: ListedGroup): Promise<LocalOffsets | null> {
    if (isUnsupported(ports, group)) throw new ClientError(SHARE_GROUPS_DISABLED)
    const epoch = isShareGroup(group) ? await idleEpochOf(ports.local, group.groupId) : -1
    return epoch === null
      ? null
      : new LocalOffsets(ports, group.groupId, epoch, await positionsOf(ports.local, group, true))
  }

  /**
   * Writes the changes that `plan` derives from the current offsets, and starts again if the group changes meanwhile.
   * Returns all resulting offsets, or null if the group has got members or keeps changing.
   */
  static async update(
    ports: LinkPorts,
    group: ListedGroup,
    { topics, timeoutMs }: { readonly topics: Topics; readonly timeoutMs: number },
    plan: (current: GroupPositions['offsets']) => readonly CommittedOffset[],
  ): Promise<CommittedOffset[] | null> {
    const deadlineMs = ports.scheduler.monotonicMs() + timeoutMs
    // The coordinator also rejects the request until its metadata has the term.
    while (ports.scheduler.monotonicMs() < deadlineMs) {
      const stored = await LocalOffsets.read(ports, group)
      if (stored === null) return null
      const due = plan(stored.offsets)
      if ((await stored.write(due, topics)).length === due.length)
        return [...byPartition([...stored.offsets, ...due]).values()]
      await ports.local.pause(RETRY_MS)
    }
    return null
  }

  /** Returns the first offsets, as far as they were written before the group changed. */
  write(offsets: readonly CommittedOffset[], topics: Topics): Promise<CommittedOffset[]> {
    return this.#change(offsets, topics, false)
  }

  /** Returns the offsets that were deleted. */
  delete(offsets: readonly CommittedOffset[], topics: Topics): Promise<CommittedOffset[]> {
    return this.#change(offsets, topics, true)
  }

  async #change(offsets: readonly CommittedOffset[], linked: Topics, isDeletion: boolean): Promise<CommittedOffset[]> {
    const { local, term } = this.#ports
    assert(term !== undefined, 'only a runner copies offsets')
    const expected = byPartition(this.offsets)
    const changed: CommittedOffset[] = []
    for (const chunk of chunksOf(offsets, isDeletion ? offsets.length : OFFSETS_PER_COMMIT)) {
      const topics = Array.from(
        Map.groupBy(chunk, ({ topic }) => topic),
        ([name, ofTopic]) => ({
          topicId: linked.get(name)!.topicId,
          partitions: ofTopic.map((one) => partitionOf(one, expected.get(topicPartitionName(one)))),
        }),
      )
      const request = { groupId: this.#groupId, term, assignmentEpoch: this.assignmentEpoch, isDeletion, topics }
      try {
        await local.toCoordinator({ type: 'group', key: this.#groupId }, 'CopyOffsets', request)
      } catch (error) {
        if (error instanceof BrokerError && error.code === ErrorCode.INVALID_UPDATE_VERSION) break
        throw error
      }
      changed.push(...chunk)
    }
    return changed
  }
}

function partitionOf({ partition, offset, leaderEpoch, metadata }: CommittedOffset, expected?: CommittedOffset) {
  return {
    partitionIndex: partition,
    expectedOffset: expected?.offset ?? -1,
    expectedLeaderEpoch: expected?.leaderEpoch ?? -1,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    committedMetadata: metadata,
  }
}

async function idleEpochOf(client: KafkaClient, groupId: string): Promise<number | null> {
  try {
    const { members, assignmentEpoch } = await describeShareGroup(client, groupId)
    return members.length === 0 ? assignmentEpoch : null
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return FIRST_ASSIGNMENT_EPOCH
    throw error
  }
}
