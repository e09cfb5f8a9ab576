import { leaderSource, readRecords } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'

const BYTES_MAX = 16_384

/** Markers, aborted transactions and compaction leave gaps between records. Null at the end of the log. */
export async function nextRecordOffset(
  client: KafkaClient,
  partition: TopicPartition,
  from: number,
  isolation: 'read_committed' | 'read_uncommitted',
): Promise<number | null> {
  const source = leaderSource(client, partition)
  for (let offset = from; ;) {
    const { records, nextOffset } = await readRecords(source, offset, { isolation, bytesMax: BYTES_MAX })
    if (records.length > 0 || nextOffset <= offset) return records[0]?.offset ?? null
    offset = nextOffset
  }
}
