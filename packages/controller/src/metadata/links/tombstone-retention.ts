/** The earlier values of a linked topic's `delete.retention.ms`, by which the source may have removed tombstones. */
import type { LinkRecord } from '@kavka/protocol'
import { deleteRetentionMsOf } from './linked-settings.ts'
import type { DecisionContext } from '../decision.ts'
import { topicOverrides } from '../effective-configs.ts'
import type { MetadataImage } from '../image.ts'
import { linkedTopicRecord } from '../links-part.ts'
import type { LinkedTopic } from '../links-part.ts'
import type { MetadataRecord } from '../records.ts'
import type { FollowedTopic } from './link-change.ts'

/** The value that a discarded copy passes on to the next one. */
export function lowestRetentionMs(context: DecisionContext, topic: LinkedTopic): number {
  const currentMs = deleteRetentionMsOf(context, topicOverrides(context.image, topic.name))
  return Math.min(currentMs, topic.raisedAtMs < 0 ? Infinity : topic.formerRetentionMs)
}

/** Operators raise `delete.retention.ms` before a recopy. The source has removed older tombstones by the old value. */
export function discardedRetention({ links }: MetadataImage, { linkId }: LinkRecord, wanted: FollowedTopic) {
  const values = [...links.topics.values()]
    .filter((one) => one.state === 'discarded' && one.linkId === linkId && one.name === wanted.name)
    .filter((one) => one.sourceTopicId === wanted.sourceTopicId && one.formerRetentionMs >= 0)
    .map(({ formerRetentionMs }) => formerRetentionMs)
  return values.length === 0 ? null : { raisedAtMs: wanted.nowMs, formerRetentionMs: Math.min(...values) }
}

/** A tombstone keeps the delete horizon of its first compaction, so a higher value protects only later ones. */
export function raisedRetention(
  context: DecisionContext,
  topic: LinkedTopic,
  overrides: ReadonlyMap<string, string>,
  raisedAtMs: number,
): MetadataRecord[] {
  const before = deleteRetentionMsOf(context, topicOverrides(context.image, topic.name))
  const after = deleteRetentionMsOf(context, overrides)
  if (after <= before) return []
  const isPending = topic.partitions
    .values()
    .some((one) => 'proof' in one && (one.proof.tombstones?.timeMs ?? -1) < topic.raisedAtMs)
  const formerRetentionMs = Math.min(before, isPending ? topic.formerRetentionMs : Infinity)
  return [linkedTopicRecord({ ...topic, raisedAtMs, formerRetentionMs }, topic.state)]
}
