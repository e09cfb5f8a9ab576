/** Looks up the offsets of a topic, and deletes its records. */
import { deleteRecords, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient, RecordsToDelete } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { offsetOf } from '../base/arguments.ts'
import { checkObject } from '../base/options.ts'
import {
  KafkaJSBrokerNotFound,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSNonRetriableError,
} from '../errors/kafkajs-errors.ts'
import type { KafkaJSError } from '../errors/kafkajs-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Admin, SeekEntry } from '../types/admin.ts'
import { checkDistinct, integerOf, nonEmptyListOf, textOf } from './admin-arguments.ts'
import { partitionsOf } from './metadata.ts'

export interface PartitionPosition extends TopicPartition {
  readonly offset: number
}

/** Like kafkajs, this reports the last stable offset (LSO) as the end of a partition. */
export function committedOffsetsAt(client: KafkaClient, partitions: readonly TopicPartition[], time: number) {
  return offsetsAt(client, partitions, time, { isolationLevel: 'read_committed' })
}

export async function fetchTopicOffsets(client: KafkaClient, topic: string): ReturnType<Admin['fetchTopicOffsets']> {
  const partitions = await partitionsOf(client, [textOf('topic', topic)], { retriesUnknown: true })
  // In this order, `low` cannot overtake `high` between the requests.
  const lows = await committedOffsetsAt(client, partitions, OffsetTime.EARLIEST)
  const highs = (await committedOffsetsAt(client, partitions, OffsetTime.LATEST)).map(String)
  return highs.map((high, partition) => ({ partition, offset: high, high, low: String(lows[partition]) }))
}

export async function fetchTopicOffsetsByTimestamp(
  client: KafkaClient,
  topic: string,
  timestamp?: number,
): Promise<SeekEntry[]> {
  const time = offsetOf('timestamp', timestamp ?? OffsetTime.LATEST)
  const partitions = await partitionsOf(client, [textOf('topic', topic)], { retriesUnknown: true })
  // The end is read first, so that the result skips no record that arrives between the requests.
  const ends = await committedOffsetsAt(client, partitions, OffsetTime.LATEST)
  const found = await committedOffsetsAt(client, partitions, time)
  return found.map((offset, partition) => ({ partition, offset: String(offset < 0 ? ends[partition] : offset) }))
}

export async function deleteTopicRecords(
  client: KafkaClient,
  options: Parameters<Admin['deleteTopicRecords']>[0],
): Promise<void> {
  checkObject('deleteTopicRecords', options)
  const wanted = positionsOf(options).map(({ offset, ...partition }) => ({ ...partition, beforeOffset: offset }))
  const { length } = await partitionsOf(client, [options.topic], { retriesUnknown: true })
  const missing = wanted.filter(({ partition }) => partition >= length)
  if (missing.length > 0) {
    const error = new KafkaJSBrokerNotFound('Could not find the leader for the partition', { retriable: false })
    throw deletionError(missing.map((item) => ({ item, error })))
  }
  const failed = (await deleteRecords(client, wanted)).filter(({ error }) => error !== null)
  if (failed.length === 0) return
  const cause = deletionError(failed)
  if (cause.retriable) throw cause
  const reasons = cause.partitions.map(({ partition, error }) => `${options.topic}-${partition}: ${error.message}`)
  throw new KafkaJSNonRetriableError(`${cause.message}: ${reasons.join('; ')}`, { cause })
}

function deletionError(failed: readonly { item: RecordsToDelete; error: unknown }[]): KafkaJSDeleteTopicRecordsError {
  const partitions = failed.map(({ item, error }) => ({
    partition: item.partition,
    offset: String(item.beforeOffset),
    error: translateError(error) as KafkaJSError,
  }))
  return new KafkaJSDeleteTopicRecordsError({ partitions })
}

export function positionsOf(options: { topic: string; partitions: SeekEntry[] }): PartitionPosition[] {
  const topic = textOf('topic', options.topic)
  const positions = nonEmptyListOf('partitions', options.partitions, (path, { partition, offset }) => ({
    topic,
    partition: integerOf(`${path}.partition`, partition),
    offset: offsetOf(`${path}.offset`, offset),
  }))
  const partitions = positions.map(({ partition }) => partition)
  checkDistinct('partitions', partitions)
  return positions
}
