/**
 * The state of tiered storage. A *tier* holds the uploaded records of one topic, from the time when tiered storage is
 * enabled until it is disabled or the topic is erased. Only objects that this state leads to count.
 *
 *   active ──disabled, or the topic is erased──▶ deleting ──a broker has deleted its objects──▶ removed
 */
import { tierPartitionRecordCodec, tierRecordCodec } from '@kavka/protocol'
import type { TierPartitionRecord, TierRecord, Uuid } from '@kavka/protocol'
import type { ImagePart } from './image-part.ts'
import { PersistentMap } from './persistent-map.ts'
import { formerTopicIds } from './trash/restored-topics-part.ts'
import type { RestoredTopics } from './trash/restored-topics-part.ts'

/**
 * `startOffset` is the log start offset of the partition, and `endOffset` the next offset to upload. `lastEpoch` is the
 * leader epoch of the record before it, or -1 if that record was not uploaded. Version 0 has no manifest.
 */
export type TierPartition = TierPartitionRecord

export interface Tier {
  readonly id: Uuid
  /** The ID that the topic had when the tier was created. A restore from the trash gives the topic another one. */
  readonly topicId: Uuid
  readonly isDeleting: boolean
  /** While deleting: the backup's points up to this sequence number may use the objects. */
  readonly lastPoint: number
  /** By partition number. A partition without an entry has uploaded nothing. */
  readonly partitions: PersistentMap<number, TierPartition>
}

export interface Tiers {
  readonly byId: PersistentMap<Uuid, Tier>
  /** The IDs of the active tiers. This map does not change with uploads. */
  readonly activeByTopicId: PersistentMap<Uuid, Uuid>
}

export const tiersPart: ImagePart<Tiers, { tier: TierRecord; 'tier-partition': TierPartitionRecord }> = {
  empty: { byId: PersistentMap.empty(), activeByTopicId: PersistentMap.empty() },
  records: {
    tier: {
      codec: tierRecordCodec,
      replay({ byId, activeByTopicId }, { tierId: id, topicId, state, lastPoint }) {
        if (state === 'removed') return { byId: byId.delete(id), activeByTopicId }
        const isDeleting = state === 'deleting'
        const others = activeByTopicId.get(topicId) === id ? activeByTopicId.delete(topicId) : activeByTopicId
        return {
          byId: byId.set(id, {
            id,
            topicId,
            isDeleting,
            lastPoint,
            partitions: byId.get(id)?.partitions ?? PersistentMap.empty(),
          }),
          activeByTopicId: isDeleting ? others : others.set(topicId, id),
        }
      },
    },
    'tier-partition': {
      codec: tierPartitionRecordCodec,
      replay(tiers, record) {
        const tier = tiers.byId.get(record.tierId)
        if (tier === undefined) return tiers
        const partitions = tier.partitions.set(record.partition, record)
        return { ...tiers, byId: tiers.byId.set(tier.id, { ...tier, partitions }) }
      },
    },
  },
  *snapshot({ byId }) {
    for (const tier of byId.values()) {
      yield tierRecord(tier, tier.isDeleting ? 'deleting' : 'active', tier.lastPoint)
      for (const record of tier.partitions.values()) yield { ...record, kind: 'tier-partition' }
    }
  },
}

export function tierRecord(
  { id, topicId }: Pick<Tier, 'id' | 'topicId'>,
  state: 'active' | 'deleting' | 'removed',
  lastPoint = 0,
): TierRecord & { readonly kind: 'tier' } {
  return { kind: 'tier', tierId: id, topicId, state, lastPoint }
}

/** Returns the active tier of a live or deleted topic. */
export function tierOf(
  image: { readonly tiers: Tiers; readonly restoredTopics: RestoredTopics },
  topicId: Uuid,
): Tier | null {
  const { byId, activeByTopicId } = image.tiers
  if (activeByTopicId.size === 0) return null
  for (const id of [topicId, ...formerTopicIds(image, topicId)]) {
    const tierId = activeByTopicId.get(id)
    if (tierId !== undefined) return byId.get(tierId)!
  }
  return null
}

/** The size of the tier's records in the bucket. */
export function tierBytes(tier: Tier | null): number {
  let sum = 0
  for (const { sizeBytes } of tier?.partitions.values() ?? []) sum += sizeBytes
  return sum
}
