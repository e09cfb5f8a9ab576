/** Decides whether a local store can continue from its checkpoint. */
import type { TopicPartition } from '@kavka/protocol'
import type { Checkpoint } from '../../state/checkpoints.ts'
import type { Environment } from '../base/environment.ts'
import type { Lookups } from '../base/lookups.ts'

/** Kafka's default. It applies if the principal may not describe the topic's settings. */
const DELETE_RETENTION_MS = 86_400_000

interface ChangelogPartition extends TopicPartition {
  readonly topicId: string
  readonly logStartOffset: number
  readonly endOffset: number
  /** Whether the commit marker of the store's last transaction follows its checkpoint. */
  readonly hasMarker: boolean
}

/** Returns null if the records after the checkpoint bring the store up to date. */
export async function reasonToDiscard(
  { scheduler }: Environment,
  lookups: Lookups,
  checkpoint: Checkpoint,
  { topic, partition, topicId, logStartOffset, endOffset, hasMarker }: ChangelogPartition,
): Promise<string | null> {
  const { offset } = checkpoint
  if (checkpoint.topicId !== topicId)
    return `topic ${topic} has another topic ID than the topic from which the store was built`
  const completeTo = offset + (hasMarker ? 1 : 0)
  if (completeTo < logStartOffset || offset > endOffset)
    return `its offset ${offset} is outside of ${topic}-${partition} (${logStartOffset} to ${endOffset})`
  if (endOffset <= completeTo) return null
  const retentionMs = Number((await lookups.setting(topic, 'delete.retention.ms')) ?? DELETE_RETENTION_MS)
  if (scheduler.wallMs() - checkpoint.reachedMs < retentionMs) return null
  return `it is older than delete.retention.ms of topic ${topic} (${retentionMs} ms), so it may miss tombstones`
}
