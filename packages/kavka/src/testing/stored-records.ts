/** Reads records from the leader's log for `cluster.records`. */
import { BrokerError, readRecords } from '@kavka/client'
import type { ConsumerRecord } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { replicaSource } from '@kavka/node'
import type { TopicPartition } from '@kavka/protocol'
import type { StoredRecord } from '../testing.ts'

const READ_OPTIONS = { isolation: 'read_committed', bytesMax: 16 * 1024 * 1024 } as const

/**
 * Returns all committed records in order. Returns null if this node is not the leader or its high watermark has not
 * caught up.
 */
export async function storedRecords(
  replicas: Parameters<typeof replicaSource>[0],
  topicPartition: TopicPartition,
): Promise<readonly StoredRecord[] | null> {
  const view = replicas.partition(topicPartition)
  if (view?.role !== 'leader') return null
  // A new leader's high watermark lags until its followers have fetched.
  if (view.highWatermark < view.log.logEndOffset) return null
  const source = replicaSource(replicas, { topicPartition, topicId: null, currentLeaderEpoch: -1 }, systemScheduler)
  const stored: StoredRecord[] = []
  try {
    for (let offset: number = view.records.startOffset; offset < view.highWatermark;) {
      const { records, nextOffset } = await readRecords(source, offset, READ_OPTIONS)
      // The remaining records are beyond the last stable offset (LSO).
      if (nextOffset === offset) break
      if (nextOffset < offset) return null
      for (const record of records) stored.push(storedRecord(record))
      offset = nextOffset
    }
  } catch (error) {
    if (error instanceof BrokerError) return null
    throw error
  }
  return stored
}

function storedRecord({ partition, offset, timestamp, key, value, headers }: ConsumerRecord): StoredRecord {
  const text = value?.toString() ?? null
  return {
    partition,
    offset,
    timestamp,
    key: key?.toString() ?? null,
    value: text,
    headers: Object.fromEntries(headers.map((header) => [header.key, header.value?.toString() ?? ''])),
    json: () => JSON.parse(text ?? 'null') as unknown,
    keyBytes: () => (key === null ? null : Buffer.from(key)),
    valueBytes: () => (value === null ? null : Buffer.from(value)),
  }
}
