/** Follows the end of a topic. */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { RouteContext } from '@kavka/http'
import { RecordScan } from '@kavka/records'
import type { RecordDecoder } from '@kavka/records'
import { existingTopic } from '../admin/partitions.ts'
import type { RecordEvent, RecordQuery } from '../contracts/records.ts'
import { browsed, PREVIEW_BYTES } from './record-formats.ts'
import { planScan } from './scan-plan.ts'

const POLL_INTERVAL_MS = 250
/**
 * The limit per poll. A user cannot read faster, so an unfiltered tail of a busier topic skips to the newest records.
 */
const UNFILTERED_RECORDS_MAX = 500

export async function* tail(
  kafka: KafkaClient,
  topic: string,
  query: Pick<RecordQuery, 'partitions' | 'filter' | 'isolation'>,
  { signal, memory }: Pick<RouteContext, 'signal' | 'memory'>,
  openDecoder: () => Promise<RecordDecoder | undefined>,
): AsyncGenerator<RecordEvent> {
  const plan = await planScan(kafka, topic, { ...query, from: 'end', limit: Infinity })
  const next = new Map(plan.ranges.map(({ partition, end }) => [partition, end]))
  const totals = { scannedRecords: 0, scannedBytes: 0, matched: 0 }
  yield { type: 'progress', ...totals, fraction: 1 }
  while (!signal.aborted) {
    await kafka.pause(POLL_INTERVAL_MS)
    const queries = Array.from(next.keys(), (partition) => ({ topic, partition, time: OffsetTime.LATEST }))
    const ends = await listOffsets(kafka, queries, { isolationLevel: query.isolation, isOnce: true, timeoutMs: 2_000 })
    // The tail resumes a leaderless partition after the failover. The tail ends if the topic is deleted.
    if (ends.some(({ error }) => error !== null)) await existingTopic(kafka, topic)
    const grown = ends.filter(({ item, value }) => value !== null && value.offset > next.get(item.partition)!)
    if (grown.length === 0) continue
    const share = query.filter ? Infinity : Math.ceil(UNFILTERED_RECORDS_MAX / grown.length)
    const ranges = grown.map(({ item: { partition }, value }) => {
      const end = value!.offset
      return { topic, partition, start: Math.max(next.get(partition)!, end - share), end }
    })
    // A new decoder sees new schemas and revoked permissions.
    const decoder = await openDecoder()
    const scan = new RecordScan(kafka, { ...plan, ranges, decoder, memory }, signal)
    for await (const chunk of scan.chunks())
      if (chunk.length > 0)
        yield { type: 'records', records: chunk.map((record) => browsed(record, PREVIEW_BYTES, decoder)) }
    for (const { partition, end } of ranges) next.set(partition, end)
    for (const name of ['scannedRecords', 'scannedBytes', 'matched'] as const) totals[name] += scan.progress[name]
    yield { type: 'progress', ...totals, fraction: 1 }
  }
}
