import type { Uuid } from '@kavka/protocol'

/** A target assignment: sorted partitions by topic ID. Topics without partitions have no entry. */
export type PartitionSet = ReadonlyMap<Uuid, readonly number[]>

/** A member's partitions, each with the member epoch at which it was assigned (KIP-1251). */
export type HeldPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>

/** Partitions in the format of requests and responses. */
export type TopicPartitions = readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[]

export const NO_PARTITIONS: ReadonlyMap<Uuid, never> = new Map<Uuid, never>()

export function sameSet(one: PartitionSet, other: PartitionSet): boolean {
  if (one === other) return true
  if (one.size !== other.size) return false
  for (const [topicId, partitions] of one) {
    const others = other.get(topicId)
    if (others?.length !== partitions.length || partitions.some((partition, index) => partition !== others[index]))
      return false
  }
  return true
}

export function sameHeld(one: HeldPartitions, other: HeldPartitions): boolean {
  if (one === other) return true
  if (one.size !== other.size) return false
  for (const [topicId, partitions] of one) {
    const others = other.get(topicId)
    if (others?.size !== partitions.size) return false
    for (const partition of partitions.keys()) if (!others.has(partition)) return false
  }
  return true
}

export function listedPartitions(set: PartitionSet): { topicId: Uuid; partitions: number[] }[] {
  return Array.from(set, ([topicId, partitions]) => ({ topicId, partitions: [...partitions] }))
}

export function partitionSet(listed: TopicPartitions): PartitionSet {
  return new Map(listed.map(({ topicId, partitions }) => [topicId, partitions]))
}

export function toTopicPartitions(held: HeldPartitions): { topicId: Uuid; partitions: number[] }[] {
  return Array.from(held, ([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()].toSorted((one, other) => one - other),
  }))
}

/** Whether all partitions that a member reports as owned are assigned to it. */
export function isWithin(owned: TopicPartitions, held: HeldPartitions): boolean {
  return owned.every(({ topicId, partitions }) =>
    partitions.every((partition) => held.get(topicId)?.has(partition) === true),
  )
}

export function ownsAnyOf(owned: TopicPartitions, held: HeldPartitions): boolean {
  return owned.some(({ topicId, partitions }) =>
    partitions.some((partition) => held.get(topicId)?.has(partition) === true),
  )
}
