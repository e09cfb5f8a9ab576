import { assert } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { AssignableMember } from '../assigned/assignable-member.ts'
import type { PartitionSet } from '../assigned/partitions.ts'
import type { AssignmentSteps } from '../assigned/assignment-steps.ts'
import { GrowingQueue } from '../assigned/growing-queue.ts'

interface Reader {
  readonly memberId: string
  readonly index: number
  readonly topics: ReadonlySet<Uuid>
  readonly assigned: Map<Uuid, number[]>
  count: number
}

interface Share {
  readonly topicId: Uuid
  readonly partition: number
  /** The least loaded first. */
  readonly subscribers: GrowingQueue<Reader>
  /** The members that were assigned this partition before and that still subscribe to its topic. */
  readonly before: readonly Reader[]
  readonly readers: Set<Reader>
}

/**
 * The `simple` assignor of share groups. Every partition gets a member, and every member gets a partition. If there are
 * more members than partitions, the members share the partitions evenly. Existing assignments are kept where the
 * balance allows.
 */
export function* assignShares(
  members: readonly AssignableMember[],
  assignable: PartitionSet,
): AssignmentSteps<ReadonlyMap<string, PartitionSet>> {
  const readers: Reader[] = []
  for (const [index, { memberId, topics }] of members.entries()) {
    readers.push({ memberId, index, topics: new Set(topics), assigned: new Map(), count: 0 })
    yield topics.length
  }
  const shares = yield* sharesOf(members, readers, assignable)
  yield* keep(shares, readers.length)
  for (const share of shares) {
    if (share.readers.size === 0) give(share, leastBusy(share))
    yield 1
  }
  for (const reader of readers.filter(({ count }) => count === 0)) {
    const share = leastShared(shares, reader)
    if (share !== null) give(share, reader)
    yield shares.length
  }
  yield* evenOut(shares)
  return new Map(readers.map(({ memberId, assigned }) => [memberId, ascending(assigned)]))
}

function* sharesOf(
  members: readonly AssignableMember[],
  readers: readonly Reader[],
  assignable: PartitionSet,
): AssignmentSteps<Share[]> {
  const readersOf = new Map<Uuid, Reader[]>()
  for (const reader of readers) {
    for (const topicId of reader.topics) readersOf.getOrInsert(topicId, []).push(reader)
    yield reader.topics.size
  }
  const shares: Share[] = []
  for (const topicId of [...readersOf.keys()].toSorted()) {
    const before = new Map<number, Reader[]>()
    for (const reader of readersOf.get(topicId)!) {
      const partitions = members[reader.index]!.before.get(topicId) ?? []
      for (const partition of partitions) before.getOrInsert(partition, []).push(reader)
      yield 1 + partitions.length
    }
    const subscribers = new GrowingQueue(readersOf.get(topicId)!, ({ count, index }) => [count, index])
    for (const partition of assignable.get(topicId) ?? []) {
      shares.push({ topicId, partition, subscribers, before: before.get(partition) ?? [], readers: new Set() })
      yield 1
    }
  }
  return shares
}

/** Keeps previous assignments as far as the balance allows. */
function* keep(shares: readonly Share[], readerCount: number): AssignmentSteps {
  const readersMax = Math.ceil(readerCount / shares.length)
  const places = shares.length * readersMax
  const each = Math.floor(places / readerCount)
  let withOneMore = places % readerCount
  for (const share of shares) {
    for (const reader of share.before) {
      if (share.readers.size === readersMax || reader.count > each || (reader.count === each && withOneMore === 0))
        continue
      if (reader.count === each) withOneMore--
      give(share, reader)
    }
    yield share.before.length
  }
}

function give(share: Share, reader: Reader): void {
  const { topicId, partition, readers } = share
  readers.add(reader)
  reader.count++
  reader.assigned.getOrInsert(topicId, []).push(partition)
}

/** Returns the least loaded subscriber that does not have the partition yet. */
function leastBusy({ subscribers, before, readers }: Share): Reader {
  const best = subscribers.first((reader) => !readers.has(reader))
  assert(best !== null, 'a subscriber without this partition exists')
  const { count } = best
  return before.find((reader) => reader.count === count && !readers.has(reader)) ?? best
}

function leastShared(shares: readonly Share[], reader: Reader): Share | null {
  let best: Share | null = null
  for (const share of shares) {
    if (!reader.topics.has(share.topicId)) continue
    const isBetter =
      best === null ||
      share.readers.size < best.readers.size ||
      (share.readers.size === best.readers.size && share.before.includes(reader) && !best.before.includes(reader))
    if (isBetter) best = share
  }
  return best
}

/** Adds members to partitions until all partitions of a topic have the same number of members. */
function* evenOut(shares: readonly Share[]): AssignmentSteps {
  const most = new Map<Uuid, number>()
  for (const { topicId, readers } of shares) most.set(topicId, Math.max(most.get(topicId) ?? 0, readers.size))
  for (const share of shares) {
    while (share.readers.size < most.get(share.topicId)!) {
      give(share, leastBusy(share))
      yield share.readers.size
    }
  }
}

function ascending(assigned: ReadonlyMap<Uuid, number[]>): PartitionSet {
  return new Map(
    Array.from(assigned, ([topicId, partitions]) => [topicId, partitions.toSorted((one, other) => one - other)]),
  )
}
