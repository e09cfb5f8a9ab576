/**
 * The topics that were restored from the trash. A restored topic has a new ID. This part maps it to its former IDs, so
 * that brokers find its logs and coordinators find its offsets. The mapping exists until the topic is erased.
 */
import { restoredTopicRecordCodec } from '@kavka/protocol'
import type { RestoredTopicRecord, Uuid } from '@kavka/protocol'
import type { ImagePart } from '../image-part.ts'
import { PersistentMap } from '../persistent-map.ts'

/**
 * How a partition continues after the restore. The source replica ended at `endOffset`, in `lastEpoch`. Every replica
 * with the same log appends the markers, and then empty batches up to `nextOffset`, in `restoreEpoch`.
 */
export type RestoredPartition = RestoredTopicRecord['partitions'][number]

export interface RestoredTopics {
  /** By the current ID. `formerIds` starts with the oldest ID. */
  readonly byId: PersistentMap<Uuid, RestoredTopicRecord>
  readonly byFormerId: PersistentMap<Uuid, RestoredTopicRecord>
}

export const restoredTopicsPart: ImagePart<RestoredTopics, { 'restored-topic': RestoredTopicRecord }> = {
  empty: { byId: PersistentMap.empty(), byFormerId: PersistentMap.empty() },
  records: {
    'restored-topic': {
      codec: restoredTopicRecordCodec,
      replay({ byId, byFormerId }, record) {
        const { topicId, formerIds } = record
        if (formerIds.length === 0) {
          const unlinked = byId.get(topicId)?.formerIds ?? []
          return { byId: byId.delete(topicId), byFormerId: unlinked.reduce((map, id) => map.delete(id), byFormerId) }
        }
        return {
          byId: byId.delete(formerIds.at(-1)!).set(topicId, record),
          byFormerId: formerIds.reduce((map, id) => map.set(id, record), byFormerId),
        }
      },
    },
  },
  *snapshot({ byId }) {
    for (const record of byId.values()) yield { ...record, kind: 'restored-topic' }
  },
}

interface WithRestoredTopics {
  readonly restoredTopics: RestoredTopics
}

/** Returns the ID that the topic got in its latest restore, or the same ID if it has not been restored since. */
export function currentTopicId({ restoredTopics }: WithRestoredTopics, topicId: Uuid): Uuid {
  return restoredTopics.byFormerId.get(topicId)?.topicId ?? topicId
}

/** The oldest ID comes first. */
export function formerTopicIds({ restoredTopics }: WithRestoredTopics, topicId: Uuid): readonly Uuid[] {
  return restoredTopics.byId.get(topicId)?.formerIds ?? []
}

/** Whether the partition was restored without any of its records. */
export function isRestoredEmpty({ isComplete, endOffset }: RestoredPartition): boolean {
  return !isComplete && endOffset === 0
}
