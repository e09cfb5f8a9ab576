/** Marks the records that only a `read_uncommitted` reader sees. */
import { leaderSource, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { heldBackPartitions } from '@kavka/records'
import type { ScanPlan } from '@kavka/records'
import { READ_TIMEOUT } from '../admin/partitions.ts'
import type { BrowsedRecord, HeldBackPartition } from '../contracts/records.ts'

type Plan = Pick<ScanPlan, 'ranges' | 'isolation'>

/** Only a `read_committed` fetch lists aborted transactions. Its batches are not decompressed. */
const MARK_FETCH = { isolation: 'read_committed', bytesMax: 65_536 } as const

export async function marked(
  kafka: KafkaClient,
  { ranges, isolation }: Plan,
  records: BrowsedRecord[],
): Promise<BrowsedRecord[]> {
  if (isolation === 'read_committed') return records
  for (const [partition, group] of Map.groupBy(records, (record) => record.partition)) {
    const source = leaderSource(kafka, { topic: ranges[0]!.topic, partition }, READ_TIMEOUT)
    let fetched: Awaited<ReturnType<typeof readBatches>> = { batches: [], nextOffset: -1 }
    let isPending = false
    for (const record of group.toSorted((a, b) => a.offset - b.offset)) {
      if (!isPending && record.offset >= fetched.nextOffset)
        fetched = await readBatches(source, record.offset, MARK_FETCH)
      isPending = record.offset >= fetched.nextOffset
      if (isPending) record.transaction = 'pending'
      else if (fetched.batches.find(({ lastOffset }) => lastOffset >= record.offset)?.isAborted)
        record.transaction = 'aborted'
    }
  }
  return records
}

/** The partitions of the plan in which an open transaction hides records from it. */
export async function heldBackIn(kafka: KafkaClient, { ranges, isolation }: Plan): Promise<HeldBackPartition[]> {
  if (isolation === 'read_uncommitted') return []
  const held = await heldBackPartitions(kafka, ranges, { isOnce: true, timeoutMs: 2_000 })
  return held.map(({ partition, lastStableOffset, records }) => ({ partition, lastStableOffset, records }))
}
