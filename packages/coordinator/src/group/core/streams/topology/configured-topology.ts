import type { MetadataImage, TopicImage } from '@kavka/controller'
import { topicsHash } from '../../assigned/topics-hash.ts'
import { incorrectlyPartitioned, StreamsStatus } from '../group-status.ts'
import type { GroupStatus } from '../group-status.ts'
import { derivePartitionCounts, taskCountOf } from './partition-counts.ts'
import { requiredTopics } from './topology.ts'
import type { InternalTopicInfo, Subtopology, Topology } from './topology.ts'

/** A topology resolved against the existing topics. */
export interface ConfiguredTopology {
  /** Why no tasks can be assigned, or null if they can. */
  readonly problem: GroupStatus | null
  /** A hash of the existing topics. A change triggers a new assignment. */
  readonly topicsHash: string
  /** Null if source topics are missing or incorrectly partitioned. */
  readonly subtopologies: readonly ConfiguredSubtopology[] | null
  /** Internal topics that still have to be created. */
  readonly missingInternalTopics: readonly InternalTopicInfo[]
}

/** A subtopology with the partition counts of its internal topics filled in. */
export interface ConfiguredSubtopology extends Subtopology {
  readonly taskCount: number
}

const NAMES_SHOWN_MAX = 3

export function configured(topology: Topology, { topics: { byName } }: MetadataImage): ConfiguredTopology {
  const existing = [...requiredTopics(topology)].flatMap((name) => byName.get(name) ?? [])
  const hash = topicsHash(existing)
  const unusable = (problem: GroupStatus): ConfiguredTopology => ({
    problem,
    topicsHash: hash,
    subtopologies: null,
    missingInternalTopics: [],
  })
  const sources = new Set(topology.subtopologies.flatMap(({ sourceTopics }) => sourceTopics))
  const missingSources = [...sources].filter((name) => !byName.has(name))
  if (missingSources.length > 0) {
    return unusable({
      statusCode: StreamsStatus.MISSING_SOURCE_TOPICS,
      statusDetail: `Source topics ${summary(missingSources)} are missing.`,
    })
  }
  const counts = new Map(Array.from(sources, (name) => [name, byName.get(name)!.partitions.length]))
  const existingCounts = new Map(existing.map(({ name, partitions }) => [name, partitions.length]))
  const mismatch = derivePartitionCounts(topology, counts, existingCounts) ?? mismatchOf(existing, counts)
  if (mismatch !== null) return unusable(mismatch)
  const subtopologies = topology.subtopologies.map((subtopology) => counted(subtopology, counts))
  const internal = subtopologies.flatMap(({ repartitionSourceTopics, stateChangelogTopics }) => [
    ...repartitionSourceTopics,
    ...stateChangelogTopics,
  ])
  const missing = new Map(internal.filter(({ name }) => !byName.has(name)).map((topic) => [topic.name, topic]))
  const problem =
    missing.size === 0
      ? null
      : {
          statusCode: StreamsStatus.MISSING_INTERNAL_TOPICS,
          statusDetail: `Internal topics are missing: ${summary([...missing.keys()])}`,
        }
  return { problem, topicsHash: hash, subtopologies, missingInternalTopics: [...missing.values()] }
}

function counted(subtopology: Subtopology, counts: ReadonlyMap<string, number>): ConfiguredSubtopology {
  const withCount = (topic: InternalTopicInfo): InternalTopicInfo => ({ ...topic, partitions: counts.get(topic.name)! })
  return {
    ...subtopology,
    taskCount: taskCountOf(subtopology, counts),
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map(withCount),
    stateChangelogTopics: subtopology.stateChangelogTopics.map(withCount),
  }
}

/** Internal topics may have been created manually or for a topology with other partition counts. */
function mismatchOf(existing: readonly TopicImage[], counts: ReadonlyMap<string, number>): GroupStatus | null {
  const different = existing.find(({ name, partitions }) => counts.get(name) !== partitions.length)
  if (different === undefined) return null
  const { name, partitions } = different
  return incorrectlyPartitioned(
    `Existing topic ${name} has different number of partitions: expected ${counts.get(name)}, found ${partitions.length}`,
  )
}

function summary(names: readonly string[]): string {
  const shown = names.toSorted().slice(0, NAMES_SHOWN_MAX).join(', ')
  return names.length <= NAMES_SHOWN_MAX ? shown : `${shown} and ${names.length - NAMES_SHOWN_MAX} additional topics`
}
