/** Marks the records that only a `read_uncommitted` reader sees. */
import { leaderSource, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

/** A pending record is in or behind an open transaction. */
export type TransactionMark = 'aborted' | 'pending'

/** Only a `read_committed` fetch lists aborted transactions. Its batches are not decompressed. */
const MARK_FETCH = { isolation: 'read_committed', bytesMax: 65_536 } as const
const READ_TIMEOUT = { timeoutMs: 5_000 } as const

/** Keeps the order. Committed records are returned as they are. */
export async function withTransactionMarks<Record extends TopicPartition & { readonly offset: number }>(
  kafka: KafkaClient,
  records: readonly Record[],
): Promise<(Record & { readonly transaction?: TransactionMark })[]> {
  const marks = new Map<Record, TransactionMark>()
  for (const group of Map.groupBy(records, (record) => topicPartitionName(record)).values()) {
    const source = leaderSource(kafka, group[0]!, READ_TIMEOUT)
    let fetched: Awaited<ReturnType<typeof readBatches>> = { batches: [], nextOffset: -1 }
    let isPending = false
    for (const record of group.toSorted((a, b) => a.offset - b.offset)) {
      if (!isPending && record.offset >= fetched.nextOffset)
        fetched = await readBatches(source, record.offset, MARK_FETCH)
      isPending = record.offset >= fetched.nextOffset
      if (isPending) marks.set(record, 'pending')
      else if (fetched.batches.find(({ lastOffset }) => lastOffset >= record.offset)?.isAborted)
        marks.set(record, 'aborted')
    }
  }
  return records.map((record) => (marks.has(record) ? { ...record, transaction: marks.get(record)! } : record))
}
