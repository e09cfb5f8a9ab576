import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import { sameSet } from '../assigned/partitions.ts'
import type { PartitionSet } from '../assigned/partitions.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import { mostVoted } from '../most-voted.ts'
import type { Assignor } from './assignors/assignor.ts'
import { rangeAssignor } from './assignors/range.ts'
import { uniformAssignor } from './assignors/uniform.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { topicIdsByMember } from './subscriptions.ts'
import type { AssignmentSteps } from '../assigned/assignment-steps.ts'
import { continueAssignment } from '../assigned/sliced-assignment.ts'
import type { GroupContext } from '../group-context.ts'

const assignors: ReadonlyMap<string, Assignor> = new Map(
  [uniformAssignor, rangeAssignor].map((assignor) => [assignor.name, assignor]),
)

/** Each partition takes eight bytes, and a record batch is limited to one megabyte. */
const MEMBER_PARTITIONS_MAX = 100_000

export const assignorNames: readonly string[] = [...assignors.keys()]

const ENTRIES_PER_SLICE = 20_000

/** Starts or continues the target assignment, and writes the differences when it is complete. */
export function assign(context: GroupContext, batch: WriteBatch, group: ConsumerGroup, now: Now): void {
  // The first member needs a target epoch for its response.
  const entriesPerSlice = group.target.epoch === 0 ? Infinity : ENTRIES_PER_SLICE
  const start = () => targetOf(group, context.image(), context.options.groupConsumerAssignors[0]!)
  const computed = continueAssignment(context, batch, group, { entriesPerSlice, start }, now)
  if (computed !== null) group.assign(batch, computed, sameSet, now)
}

function* targetOf(
  group: ConsumerGroup,
  image: MetadataImage,
  defaultAssignor: string,
): AssignmentSteps<ReadonlyMap<string, PartitionSet>> {
  const assignor = assignors.get(preferredAssignor(group) ?? defaultAssignor) ?? uniformAssignor
  const before = new Map(Array.from(group.members.keys(), (memberId) => [memberId, group.targetOf(memberId)]))
  const subscribers = new Map(group.members)
  const topicIds = yield* topicIdsByMember(subscribers, new Map(group.regexes), image)
  const partitionCounts = new Map<Uuid, number>()
  for (const ids of new Set(topicIds.values())) {
    for (const id of ids) partitionCounts.set(id, image.topics.byId.get(id)!.partitions.length)
    yield ids.length
  }
  const members = Array.from(subscribers, ([memberId, { instanceId }]) => {
    return { memberId, instanceId, topics: topicIds.get(memberId)!, before: before.get(memberId)! }
  })
  const target = yield* assignor.assign(members, partitionCounts)
  return new Map(Array.from(target, ([memberId, share]) => [memberId, withinRecord(share)]))
}

/** A member's assignment must fit into one record. Excess partitions stay unassigned until more members join. */
function withinRecord(share: PartitionSet): PartitionSet {
  if (share.values().reduce((count, { length }) => count + length, 0) <= MEMBER_PARTITIONS_MAX) return share
  let left = MEMBER_PARTITIONS_MAX
  return new Map(
    Array.from(share, ([topicId, partitions]): [Uuid, readonly number[]] => {
      const taken = partitions.slice(0, left)
      left -= taken.length
      return [topicId, taken]
    }).filter(([, partitions]) => partitions.length > 0),
  )
}

/** Returns the assignor that most members request, or null if none requests one. */
export function preferredAssignor(group: ConsumerGroup): string | null {
  return mostVoted(Array.from(group.members.values(), ({ serverAssignor }) => serverAssignor ?? []).flat())
}
