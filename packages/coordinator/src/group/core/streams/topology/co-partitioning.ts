import { maxOf } from '@kavka/kernel'
import { incorrectlyPartitioned } from '../group-status.ts'
import type { GroupStatus } from '../group-status.ts'
import type { Subtopology } from './topology.ts'

/**
 * Joined topics must have equal partition counts, so that equal keys reach the same task. A repartition topic without
 * an explicit count (`flexible`) gets the count of the other topics. Returns an error status on a mismatch.
 */
export function coPartition(
  subtopologies: readonly Subtopology[],
  flexible: ReadonlySet<string>,
  counts: Map<string, number>,
): GroupStatus | null {
  const repartition = new Set(
    subtopologies.flatMap(({ repartitionSourceTopics }) => repartitionSourceTopics.map(({ name }) => name)),
  )
  for (const subtopology of subtopologies) {
    for (const topics of joinedTopics(subtopology)) {
      const problem = alignPartitionCounts(topics, { repartition, flexible }, counts)
      if (problem !== null) return problem
    }
  }
  return null
}

function joinedTopics({ copartitionGroups, sourceTopics, repartitionSourceTopics }: Subtopology): string[][] {
  return copartitionGroups.map((group) => [
    ...group.sourceTopics.flatMap((index) => sourceTopics[index] ?? []),
    ...group.repartitionSourceTopics.flatMap((index) => repartitionSourceTopics[index]?.name ?? []),
  ])
}

interface Kinds {
  readonly repartition: ReadonlySet<string>
  readonly flexible: ReadonlySet<string>
}

/**
 * The partition count comes from the user topics. If there are none, it comes from the repartition topics with an
 * explicit count. If there are none of those either, it comes from the largest topic.
 */
function alignPartitionCounts(
  topics: readonly string[],
  { repartition, flexible }: Kinds,
  counts: Map<string, number>,
): GroupStatus | null {
  const external = topics.filter((topic) => !repartition.has(topic))
  const fixed = topics.filter((topic) => repartition.has(topic) && !flexible.has(topic))
  const deciding = [external, fixed, topics].find((some) => some.length > 0) ?? []
  const wanted = maxOf(
    deciding.map((topic) => counts.get(topic) ?? 0),
    0,
  )
  if (deciding !== topics && deciding.some((topic) => counts.get(topic) !== wanted)) {
    const named = deciding
      .toSorted()
      .map((topic) => `${topic}=${counts.get(topic)}`)
      .join(', ')
    return incorrectlyPartitioned(`Following topics do not have the same number of partitions: [{${named}}]`)
  }
  for (const topic of fixed) {
    if (counts.get(topic) === wanted) continue
    return incorrectlyPartitioned(
      `Number of partitions [${counts.get(topic)}] of repartition topic [${topic}] doesn't match number of partitions [${wanted}] of the source topic.`,
    )
  }
  for (const topic of topics) if (flexible.has(topic)) counts.set(topic, wanted)
  return null
}
