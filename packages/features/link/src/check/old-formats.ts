/** Finds records in the message formats before Kafka 0.11. */
import { leaderSource, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { BATCH_HEADER_BYTES, batchMagic } from '@kavka/protocol'
import { hasSizeLimit } from '../source/topic-settings.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'

/** The magic byte is the last of these in all message formats. */
const PREFIX_BYTES = 17

/** Reads more than the first partition only if the growth of converted records could make retention delete them. */
export async function startsInOldFormat(client: KafkaClient, topic: SurveyedTopic): Promise<boolean> {
  const length = hasSizeLimit(topic) ? topic.partitions.length : 1
  const partitions = Array.from({ length }, (_, partition) => ({ topic: topic.name, partition }))
  const offsets = await offsetsAt(client, partitions, OffsetTime.EARLIEST)
  for (const one of partitions) {
    const read = { isolation: 'read_uncommitted', bytesMax: BATCH_HEADER_BYTES } as const
    const data = await leaderSource(client, one).fetch(offsets[one.partition] ?? 0, read)
    const records = 'records' in data ? data.records : null
    if (records !== null && records.length >= PREFIX_BYTES && batchMagic(records, 0) < 2) return true
  }
  return false
}
