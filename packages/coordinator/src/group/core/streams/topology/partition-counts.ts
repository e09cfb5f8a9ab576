import { maxOf } from '@kavka/kernel'
import { incorrectlyPartitioned } from '../group-status.ts'
import type { GroupStatus } from '../group-status.ts'
import { coPartition } from './co-partitioning.ts'
import { inputTopics } from './topology.ts'
import type { Subtopology, Topology } from './topology.ts'

/**
 * Derives the partition count of every topic, starting from the source topics in `counts`. A repartition topic gets the
 * count of its writers. If it exists, it does not grow with them, because its keys must stay with their state. A
 * changelog gets the task count of its subtopology. Returns an error status, or null on success.
 */
export function derivePartitionCounts(
  { subtopologies }: Topology,
  counts: Map<string, number>,
  existing: ReadonlyMap<string, number>,
): GroupStatus | null {
  const flexible = flexibleTopics(subtopologies, counts)
  const fault = countFromSources(subtopologies, flexible, counts, existing)
  const problem = fault === null ? coPartition(subtopologies, flexible, counts) : incorrectlyPartitioned(fault)
  if (problem !== null) return problem
  for (const subtopology of subtopologies) {
    for (const { name } of subtopology.stateChangelogTopics)
      if (!counts.has(name)) counts.set(name, taskCountOf(subtopology, counts))
  }
  return null
}

/** One task per partition of the largest input topic. */
export function taskCountOf(subtopology: Subtopology, counts: ReadonlyMap<string, number>): number {
  return maxOf(
    inputTopics(subtopology).map((topic) => counts.get(topic) ?? 0),
    0,
  )
}

/** Validates a topology independently of its topics. Returns null if it is valid. */
export function faultOf({ subtopologies }: Topology): string | null {
  const widths = new Map(subtopologies.flatMap(({ sourceTopics }) => sourceTopics.map((topic) => [topic, 1] as const)))
  return countFromSources(subtopologies, flexibleTopics(subtopologies, widths), widths, new Map())
}

/** Returns the repartition topics without an explicit partition count, and adds the explicit counts to `counts`. */
function flexibleTopics(subtopologies: readonly Subtopology[], counts: Map<string, number>): ReadonlySet<string> {
  const repartition = subtopologies.flatMap(({ repartitionSourceTopics }) => repartitionSourceTopics)
  for (const { name, partitions } of repartition) if (partitions > 0) counts.set(name, partitions)
  return new Set(repartition.filter(({ partitions }) => partitions <= 0).map(({ name }) => name))
}

/** Propagates counts from sources to sinks until all are known or only a cycle remains. */
function countFromSources(
  subtopologies: readonly Subtopology[],
  topics: ReadonlySet<string>,
  counts: Map<string, number>,
  existing: ReadonlyMap<string, number>,
): string | null {
  const unwritten = [...topics].some(
    (topic) => !subtopologies.some(({ repartitionSinkTopics }) => repartitionSinkTopics.includes(topic)),
  )
  if (unwritten)
    return 'Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used as a sink topic.'
  const unknown = new Set(topics)
  while (unknown.size > 0) {
    const known = [...unknown].filter((topic) => countFromWriters(topic, subtopologies, counts, existing.get(topic)))
    if (known.length === 0)
      return 'Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.'
    for (const topic of known) unknown.delete(topic)
  }
  return null
}

/** Returns false if no writer's partition count is known yet. */
function countFromWriters(
  topic: string,
  subtopologies: readonly Subtopology[],
  counts: Map<string, number>,
  countMax = Infinity,
): boolean {
  const writers = subtopologies.filter(({ repartitionSinkTopics }) => repartitionSinkTopics.includes(topic))
  const count = maxOf(
    writers.map((writer) => taskCountOf(writer, counts)),
    0,
  )
  if (count > 0) counts.set(topic, Math.min(count, countMax))
  return count > 0
}
