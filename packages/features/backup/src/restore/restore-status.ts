/** Derives the progress of a restore from the metadata. */
import { inheritsObjects, isLoadingFromBackup } from '@kavka/controller'
import type { MetadataImage, TopicFromBackup } from '@kavka/controller'
import type { DescribeBackupResponseRestore, RestoreRecord } from '@kavka/protocol'
import { sizeOf } from '@kavka/tiering'

export type RestorePhase = 'creating' | 'loading' | 'copying' | 'complete'

export function phaseOf(image: MetadataImage, restore: RestoreRecord): RestorePhase {
  if (restore.state !== 'running') return restore.state as RestorePhase
  const topics = topicsOf(image, restore)
  if (topics.some(({ topicId }) => isLoadingFromBackup(image, topicId))) return 'loading'
  return copyingPartitions(image, restore, topics) > 0 ? 'copying' : 'complete'
}

export function describeRestore(
  image: MetadataImage,
  restore: RestoreRecord,
  brokerLoadingBytes: number,
): DescribeBackupResponseRestore {
  const topics = topicsOf(image, restore)
  const partitions = topics.flatMap(({ partitions, progress }) =>
    partitions.map(({ sizeBytes }, partition) => ({ sizeBytes, isLoaded: progress.has(partition) })),
  )
  return {
    ...restore,
    state: phaseOf(image, restore),
    topics: topics.length,
    loadingTopics: topics.filter(({ topicId }) => isLoadingFromBackup(image, topicId)).length,
    copyingPartitions: copyingPartitions(image, restore, topics),
    sizeBytes: sizeOf(partitions),
    loadedBytes: sizeOf(partitions.filter(({ isLoaded }) => isLoaded)),
    brokerLoadingBytes,
  }
}

export function topicsOf({ restores }: MetadataImage, { restoreId }: RestoreRecord): TopicFromBackup[] {
  return [...restores.topics.values()].filter((topic) => topic.restoreId === restoreId)
}

function copyingPartitions(image: MetadataImage, restore: RestoreRecord, topics: readonly TopicFromBackup[]): number {
  if (restore.isReadOnly) return 0
  return topics.flatMap((topic) => topic.partitions.filter((_, partition) => inheritsObjects(image, topic, partition)))
    .length
}
