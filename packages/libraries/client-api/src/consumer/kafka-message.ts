/** Converts consumed records to kafkajs's messages and batches. */
import type { ConsumerRecord, TakenRecords } from '@kavka/client'
import type { Batch, KafkaMessage, TopicPartition } from '../types/consumer.ts'
import type { IHeaders } from '../types/producer.ts'

/** Neighboring records usually share a timestamp, and formatting so large a number is slow. */
let lastTimestamp = -1
let lastTimestampText = '-1'

export function kafkaMessageOf({ timestamp, offset, key, value, headers }: ConsumerRecord): KafkaMessage {
  if (timestamp !== lastTimestamp) {
    lastTimestamp = timestamp
    lastTimestampText = String(timestamp)
  }
  const message = {
    magicByte: 2,
    attributes: 0,
    timestamp: lastTimestampText,
    offset: String(offset),
    key,
    value,
    headers: headers.length === 0 ? {} : headersOf(headers),
    isControlRecord: false,
  }
  return message
}

/** A repeated name becomes an array. A null value stays null, although kafkajs's type does not allow it. */
function headersOf(headers: ConsumerRecord['headers']): IHeaders {
  const byName: Record<string, Buffer | null | (Buffer | null)[]> = {}
  for (const { key, value } of headers) {
    if (Object.hasOwn(byName, key)) {
      const earlier = byName[key]!
      if (Array.isArray(earlier)) earlier.push(value)
      else byName[key] = [earlier, value]
    } else if (key === '__proto__') {
      // An assignment would replace the object's prototype.
      Object.defineProperty(byName, key, { value, enumerable: true, writable: true, configurable: true })
    } else byName[key] = value
  }
  return byName as IHeaders
}

/** The payload of the batch events. */
export function summaryOf({ topic, partition }: TopicPartition, taken: TakenRecords) {
  const { records, startOffset, nextOffset, highWatermark } = taken
  const firstOffset = records[0]?.offset ?? startOffset
  return {
    topic,
    partition,
    highWatermark: String(highWatermark),
    offsetLag: String(Math.max(0, highWatermark - nextOffset)),
    offsetLagLow: String(Math.max(0, highWatermark - 1 - firstOffset)),
    batchSize: records.length,
    firstOffset: String(firstOffset),
    lastOffset: String(nextOffset - 1),
  }
}

export function batchOf(partition: TopicPartition, taken: TakenRecords): Batch {
  const summary = summaryOf(partition, taken)
  const messages = taken.records.map(kafkaMessageOf)
  return {
    topic: summary.topic,
    partition: summary.partition,
    highWatermark: summary.highWatermark,
    messages,
    isEmpty: () => messages.length === 0,
    firstOffset: () => summary.firstOffset,
    lastOffset: () => summary.lastOffset,
    offsetLag: () => summary.offsetLag,
    offsetLagLow: () => summary.offsetLagLow,
  }
}
