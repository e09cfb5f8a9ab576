/** Reads the headers of the dead-letter records of share groups (KIP-1191) and streams applications (KIP-1034). */
import type { ConsumerRecord } from '@kavka/client'
import { DLQ_HEADER_PREFIX as HEADER_PREFIX } from '@kavka/protocol'

const STREAMS_PREFIX = '__streams.errors.'

/** A record can pass through both kinds of topic. The last writer has appended its headers. */
function prefixOf(headers: ConsumerRecord['headers']): string {
  const last = headers.findLast(({ key }) => key.startsWith(HEADER_PREFIX) || key.startsWith(STREAMS_PREFIX))
  return last?.key.startsWith(STREAMS_PREFIX) ? STREAMS_PREFIX : HEADER_PREFIX
}

export function isFromStreams({ headers }: Pick<ConsumerRecord, 'headers'>): boolean {
  return prefixOf(headers) === STREAMS_PREFIX
}

/** The share group that failed to process the record. The records of streams applications name no group. */
export function groupOf(record: Pick<ConsumerRecord, 'headers'>): string | null {
  if (isFromStreams(record)) return null
  return record.headers.findLast(({ key }) => key === `${HEADER_PREFIX}group`)?.value?.toString() ?? null
}

/** A record of a streams application's `lateRecordTopic` names its origin, but no exception. */
export function isLateRecord(record: Pick<ConsumerRecord, 'headers'>): boolean {
  return isFromStreams(record) && !record.headers.some(({ key }) => key === `${STREAMS_PREFIX}exception`)
}

export interface DeadLetterOrigin {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Null in dead-letter records written by earlier versions. */
  readonly topicId: string | null
  /** The timestamp of the original. Only references and the records of streams applications have it. */
  readonly timestamp?: number
}

/** Returns null if the record is not a dead-letter record. */
export function originOf({ headers }: Pick<ConsumerRecord, 'headers'>): DeadLetterOrigin | null {
  const prefix = prefixOf(headers)
  const header = (name: string): string | null =>
    headers.findLast(({ key }) => key === `${prefix}${name}`)?.value?.toString() ?? null
  const [topic, partition, offset] = [
    header('topic'),
    Number(header('partition') ?? 'none'),
    Number(header('offset') ?? 'none'),
  ]
  const timestamp = header('timestamp')
  return topic === null || !Number.isSafeInteger(partition) || !Number.isSafeInteger(offset)
    ? null
    : {
        topic,
        partition,
        offset,
        topicId: header('topic.id'),
        ...(timestamp === null ? {} : { timestamp: Number(timestamp) }),
      }
}

/**
 * Removes the placeholders that the broker stores for a null key or value in a compacted dead-letter queue (DLQ) topic.
 */
export function withoutPlaceholders(deadLetter: ConsumerRecord): ConsumerRecord {
  const parts =
    deadLetter.headers
      .findLast(({ key }) => key === `${HEADER_PREFIX}placeholders`)
      ?.value?.toString()
      .split(',') ?? []
  return {
    ...deadLetter,
    key: parts.includes('key') ? null : deadLetter.key,
    value: parts.includes('value') ? null : deadLetter.value,
  }
}

/**
 * Whether the record only references the original: `errors.deadletterqueue.copy.record.enable` was off, or the copy
 * could not be stored.
 */
export function isOnlyReference({ key, value, headers }: Pick<ConsumerRecord, 'key' | 'value' | 'headers'>): boolean {
  return key === null && value === null && withoutOrigin(headers).length === 0
}

export function withoutOrigin(
  headers: ConsumerRecord['headers'],
  prefix: string = HEADER_PREFIX,
): ConsumerRecord['headers'] {
  return headers.filter(({ key }) => !key.startsWith(prefix))
}

/** Restores the event time, which selects the record's window. Without the header, it is the record's timestamp. */
export function streamsInputOf({ key, value, timestamp, headers }: ConsumerRecord) {
  const eventTime = originOf({ headers })?.timestamp ?? timestamp
  return { key, value, timestamp: eventTime, headers: withoutOrigin(headers, STREAMS_PREFIX) }
}
