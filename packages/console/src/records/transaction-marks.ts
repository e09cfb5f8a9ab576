/** Marks the records that only a `read_uncommitted` reader sees. */
import type { KafkaClient } from '@kavka/client'
import { heldBackPartitions, withTransactionMarks } from '@kavka/records'
import type { ScanPlan } from '@kavka/records'
import type { BrowsedRecord, HeldBackPartition } from '../contracts/records.ts'

type Plan = Pick<ScanPlan, 'ranges' | 'isolation'>

export async function marked(
  kafka: KafkaClient,
  { ranges, isolation }: Plan,
  records: BrowsedRecord[],
): Promise<BrowsedRecord[]> {
  if (isolation === 'read_committed') return records
  const places = records.map(({ partition, offset }) => ({ topic: ranges[0]!.topic, partition, offset }))
  for (const [index, { transaction }] of (await withTransactionMarks(kafka, places)).entries())
    if (transaction !== undefined) records[index]!.transaction = transaction
  return records
}

/** The partitions of the plan in which an open transaction hides records from it. */
export async function heldBackIn(kafka: KafkaClient, { ranges, isolation }: Plan): Promise<HeldBackPartition[]> {
  if (isolation === 'read_uncommitted') return []
  const held = await heldBackPartitions(kafka, ranges, { isOnce: true, timeoutMs: 2_000 })
  return held.map(({ partition, lastStableOffset, records }) => ({ partition, lastStableOffset, records }))
}
