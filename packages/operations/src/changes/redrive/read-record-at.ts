import { BrokerError, offsetsAt, OffsetTime, UnsupportedVersionError } from '@kavka/client'
import type { Consumer, ConsumerRecord, KafkaClient, TopicView } from '@kavka/client'
import { ErrorCode, errorName } from '@kavka/protocol'
import { describeLinkOrigins } from '../../admin/links.ts'
import type { DeadLetterOrigin } from './dead-letter.ts'

const POLL_MS = 1_000

/** Returns null if the record has been deleted or replaced, or if its topic was deleted or recreated. */
export async function readRecordAt(
  consumer: Consumer,
  { topic, topicId, partition, offset, timestamp }: DeadLetterOrigin,
): Promise<ConsumerRecord | null> {
  const view = await topicUnlessDeleted(consumer.client, topic)
  if (view === null) return null
  const isForeign = topicId !== null && view.topicId !== topicId
  const sourceTopicId = timestamp === undefined ? topicId : null
  const copied = isForeign ? await copiedEnd(consumer.client, view, sourceTopicId, partition) : null
  if (copied !== null && offset >= copied) return null
  const place = { topic, partition }
  const [[start], [end]] = [
    await offsetsAt(consumer.client, [place], OffsetTime.EARLIEST),
    await offsetsAt(consumer.client, [place], OffsetTime.LATEST),
  ]
  if (copied === Infinity && offset >= end!)
    throw new BrokerError(
      ErrorCode.OFFSET_NOT_AVAILABLE,
      `the cluster link has not copied the original record at offset ${offset} of ${topic}-${partition} yet`,
    )
  if (offset < start! || offset >= end!) return null
  consumer.assign([place])
  consumer.seek(place, offset)
  while ((consumer.position(place) ?? end!) < end!) {
    const first = (await consumer.poll(POLL_MS)).find((record) => record.offset >= offset)
    if (first !== undefined)
      return first.offset === offset && first.timestamp === (timestamp ?? first.timestamp) ? first : null
  }
  return null
}

/** Throws if the topic may still exist, because its records would otherwise be skipped permanently. */
async function topicUnlessDeleted(client: KafkaClient, topic: string): Promise<TopicView | null> {
  await client.refresh([topic])
  const view = client.cluster.topic(topic)
  if (view !== null) return view
  const errorCode = client.cluster.errorOf(topic)
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null
  throw new BrokerError(errorCode, `cannot read the original record from topic ${topic} (${errorName(errorCode)})`)
}

/**
 * Returns the offset up to which a cluster link has copied the topic with the ID `sourceTopicId`, or 0. A cluster knows
 * only the ID in its direct source, so null accepts any ID, and the timestamp must then identify the record.
 */
async function copiedEnd(
  client: KafkaClient,
  view: TopicView,
  sourceTopicId: string | null,
  partition: number,
): Promise<number> {
  const origins = await describeLinkOrigins(client).catch((error: unknown) => {
    if (error instanceof UnsupportedVersionError) return []
    throw error
  })
  const origin = origins.find(
    (one) => one.topicId === view.topicId && (sourceTopicId === null || one.sourceTopicId === sourceTopicId),
  )
  const cutOffset = origin?.partitions[partition]?.cutOffset ?? 0
  return cutOffset < 0 ? Infinity : cutOffset
}
