/**
 * The restores from a bucket, and the topics that they have created. A topic's entry exists until the topic is erased,
 * because it separates the leader epochs and producers of the source cluster from the later ones.
 *
 *   creating ──all topics exist──▶ running ──nothing needs the source any more──▶ complete ──no topic left──▶ removed
 */
import { restoreProgressRecordCodec, restoreRecordCodec, topicFromBackupRecordCodec } from '@kavka/protocol'
import type { RestoreProgressRecord, RestoreRecord, TopicFromBackupRecord, Uuid } from '@kavka/protocol'
import type { ImagePart } from './image-part.ts'
import { PersistentMap } from './persistent-map.ts'
import type { Tiers } from './tiers-part.ts'
import { formerTopicIds } from './trash/restored-topics-part.ts'
import type { RestoredTopics } from './trash/restored-topics-part.ts'

export interface TopicFromBackup extends TopicFromBackupRecord {
  /** By partition number. Only loaded partitions have an entry. */
  readonly progress: PersistentMap<number, RestoreProgressRecord>
}

export interface Restores {
  readonly byId: PersistentMap<Uuid, RestoreRecord>
  /** By the ID with which the restore created the topic. */
  readonly topics: PersistentMap<Uuid, TopicFromBackup>
}

export const restoresPart: ImagePart<
  Restores,
  { restore: RestoreRecord; 'topic-from-backup': TopicFromBackupRecord; 'restore-progress': RestoreProgressRecord }
> = {
  empty: { byId: PersistentMap.empty(), topics: PersistentMap.empty() },
  records: {
    restore: {
      codec: restoreRecordCodec,
      replay: ({ byId, topics }, record) => ({
        byId: record.state === 'removed' ? byId.delete(record.restoreId) : byId.set(record.restoreId, record),
        topics,
      }),
    },
    'topic-from-backup': {
      codec: topicFromBackupRecordCodec,
      replay({ byId, topics }, record) {
        if (record.partitions.length === 0) return { byId, topics: topics.delete(record.topicId) }
        return { byId, topics: topics.set(record.topicId, { ...record, progress: PersistentMap.empty() }) }
      },
    },
    'restore-progress': {
      codec: restoreProgressRecordCodec,
      replay(restores, record) {
        const topic = restores.topics.get(record.topicId)
        if (topic === undefined) return restores
        const progress = topic.progress.set(record.partition, record)
        return { ...restores, topics: restores.topics.set(record.topicId, { ...topic, progress }) }
      },
    },
  },
  *snapshot({ byId, topics }) {
    for (const restore of byId.values()) yield { ...restore, kind: 'restore' }
    for (const { progress, ...topic } of topics.values()) {
      yield { ...topic, kind: 'topic-from-backup' }
      for (const record of progress.values()) yield { ...record, kind: 'restore-progress' }
    }
  },
}

interface WithRestores {
  readonly restores: Restores
  readonly restoredTopics: RestoredTopics
  readonly tiers: Tiers
}

/** Also finds a topic that has got another ID in the trash since. */
export function topicFromBackup(image: WithRestores, topicId: Uuid): TopicFromBackup | null {
  const { topics } = image.restores
  if (topics.size === 0) return null
  return [topicId, ...formerTopicIds(image, topicId)].map((id) => topics.get(id)).find(Boolean) ?? null
}

/** Clients and coordinators cannot use a topic until all of its partitions are loaded. */
export function isLoadingFromBackup({ restores }: WithRestores, topicId: Uuid): boolean {
  const topic = restores.topics.get(topicId)
  return topic !== undefined && topic.progress.size < topic.partitions.length
}

/** A topic can have thousands of partitions, and each of them asks. */
const loadTimes = new WeakMap<TopicFromBackup, number>()

/** When a topic from a backup began to serve. Infinity while it loads, and null for other topics or if unknown. */
export function backupLoadedAtMs(image: WithRestores, topicId: Uuid): number | null {
  const topic = topicFromBackup(image, topicId)
  if (topic === null) return null
  if (topic.progress.size < topic.partitions.length) return Infinity
  const timeMs = loadTimes.getOrInsertComputed(topic, () =>
    topic.progress.values().reduce((max, one) => Math.max(max, one.loadedAtMs), -1),
  )
  return timeMs < 0 ? null : timeMs
}

/** Whether the partition's tier still reads objects of the source cluster. */
export function inheritsObjects({ tiers }: WithRestores, topic: TopicFromBackup, partition: number): boolean {
  if (topic.partitions[partition]?.tier == null || tiers.byId.get(topic.tierId)?.isDeleting !== false) return false
  return topic.progress.get(partition)?.isTierCopied !== true
}

export function wholeClusterRestore({ restores }: WithRestores): RestoreRecord | null {
  for (const restore of restores.byId.values()) if (restore.isWholeCluster) return restore
  return null
}

/** Whether the cluster still lacks the topics, users and ACLs of its restore. `isRequired`: kavka.restore.required. */
export function isAwaitingRestore(
  image: WithRestores & { readonly topics: { readonly byId: { readonly size: number } } },
  isRequired: boolean,
): boolean {
  // Every request asks, so a cluster without restores skips the search.
  const restore = image.restores.byId.size === 0 ? null : wholeClusterRestore(image)
  return restore === null ? isRequired && image.topics.byId.size === 0 : restore.state === 'creating'
}
