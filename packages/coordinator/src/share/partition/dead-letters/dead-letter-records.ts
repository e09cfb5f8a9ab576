/** Builds dead-letter records: a copy of the source record or a reference to it, with headers that name its origin. */
import { batchesIn, DLQ_HEADER_PREFIX as HEADER_PREFIX, recordsOf } from '@kavka/protocol'
import type { LogRecord, RecordHeader, RecordToWrite, TopicPartition, Uuid } from '@kavka/protocol'
import type { UndeliverableRange } from '../core/share-partition-core.ts'

const REASONS = { rejected: 'rejected by the consumer', 'delivered-too-often': 'reached the delivery limit' } as const
const EMPTY = Buffer.alloc(0)
/** Upper estimate of a record's framing and its origin headers. */
const OVERHEAD_BYTES = 512

export interface DeadLetterOrigin extends TopicPartition {
  readonly groupId: string
  /** Distinguishes the topic from a recreated one with the same name. */
  readonly topicId: Uuid
}

export interface DeadLetter extends Pick<UndeliverableRange, 'deliveryCount' | 'reason'> {
  readonly offset: number
  /** Tells the source record from one that gets its offset after a failover. Absent if it cannot be read. */
  readonly timestamp?: number
  /** Null in a reference. */
  readonly copy: Pick<LogRecord, 'key' | 'value' | 'headers'> | null
  /** The reason why this record is only a reference, although the group is configured to copy records. */
  readonly omitted: string | null
}

/**
 * A compacted topic rejects a record without a key and removes a record without a value. In such a topic, a missing key
 * or value is therefore replaced with a placeholder. If the source record already has origin headers, they are
 * replaced.
 */
export function deadLetterRecord(
  dlqRecord: DeadLetter,
  origin: DeadLetterOrigin,
  isCompacted: boolean,
  nowMs: number,
): RecordToWrite {
  const { topic, partition, groupId, topicId } = origin
  const { offset, deliveryCount, reason, omitted } = dlqRecord
  const copy = dlqRecord.copy ?? { key: null, value: null, headers: [] }
  const placeholders = isCompacted ? (['key', 'value'] as const).filter((part) => copy[part] === null) : []
  const own = Object.entries({
    topic,
    partition,
    offset,
    group: groupId,
    'delivery.count': deliveryCount,
    message: REASONS[reason],
    'topic.id': topicId,
    timestamp: dlqRecord.copy === null ? (dlqRecord.timestamp ?? null) : null,
    'copy.omitted': omitted,
    placeholders: placeholders.length > 0 ? placeholders.join(',') : null,
  }).flatMap(([name, value]): RecordHeader[] => {
    return value === null ? [] : [{ key: `${HEADER_PREFIX}${name}`, value: Buffer.from(String(value)) }]
  })
  return {
    timestamp: nowMs,
    key: copy.key ?? (isCompacted ? Buffer.from(`${groupId}:${topicId}:${partition}:${offset}`) : null),
    value: copy.value ?? (isCompacted ? EMPTY : null),
    headers: [...copy.headers.filter(({ key }) => !key.startsWith(HEADER_PREFIX)), ...own],
  }
}

/** Estimated, before compression. */
export function sizeBytesOf({ copy }: DeadLetter): number {
  if (copy === null) return OVERHEAD_BYTES
  const headerBytes = copy.headers.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0)
  return OVERHEAD_BYTES + (copy.key?.length ?? 0) + (copy.value?.length ?? 0) + headerBytes
}

/** Returns the records at the `wanted` offsets. A batch that cannot be decoded is skipped. */
export function recordsAt(batches: readonly Buffer[], wanted: ReadonlySet<number>): ReadonlyMap<number, LogRecord> {
  const records = new Map<number, LogRecord>()
  for (const buffer of batches) {
    for (const step of batchesIn(buffer)) {
      if (step.kind !== 'complete') break
      const read = recordsOf(buffer, step.at)
      if (!read.ok) continue
      for (const record of read.value) if (wanted.has(record.offset)) records.set(record.offset, record)
    }
  }
  return records
}
