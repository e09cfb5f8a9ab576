/** Follows the end of a topic. */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { HttpError } from '@kavka/http'
import type { RouteContext } from '@kavka/http'
import { RecordScan } from '@kavka/records'
import type { OffsetRange, RecordDecoder } from '@kavka/records'
import { existingTopic } from '../admin/partitions.ts'
import type { HeldBackPartition, RecordEvent, TailQuery } from '../contracts/records.ts'
import { browsed, PREVIEW_BYTES } from './record-formats.ts'
import { planScan } from './scan-plan.ts'
import { heldBackIn, marked } from './transaction-marks.ts'

const POLL_INTERVAL_MS = 250
/** Every so many polls, the tail looks for new partitions and open transactions. */
const POLLS_PER_CHECK = 4
/** The limit per poll, and as many as the page keeps. An unfiltered tail of a busier topic skips to the newest ones. */
const UNFILTERED_RECORDS_MAX = 1_000

export async function* tail(
  kafka: KafkaClient,
  topic: string,
  query: TailQuery,
  { signal, memory }: Pick<RouteContext, 'signal' | 'memory'>,
  openDecoder: () => Promise<RecordDecoder | undefined>,
): AsyncGenerator<RecordEvent> {
  const { topicId } = await existingTopic(kafka, topic)
  const plan = await planScan(kafka, topic, { ...query, from: 'end', limit: Infinity })
  const next = new Map(plan.ranges.map(({ partition, end }) => [partition, end]))
  const totals = { scannedRecords: 0, scannedBytes: 0, matched: 0, skipped: 0 }
  let heldBack = await heldBackIn(kafka, plan)
  let isAfterGap = false
  yield { type: 'progress', ...totals, fraction: 1, heldBack }
  for (let poll = 1; !signal.aborted; poll++) {
    await kafka.pause(POLL_INTERVAL_MS)
    const queries = Array.from(next.keys(), (partition) => ({ topic, partition, time: OffsetTime.LATEST }))
    const ends = await listOffsets(kafka, queries, { isolationLevel: query.isolation, isOnce: true, timeoutMs: 2_000 })
    const isCheck = poll % POLLS_PER_CHECK === 0
    // The tail resumes a leaderless partition after the failover. The tail ends if the topic is deleted.
    if (isCheck || ends.some(({ error }) => error !== null)) {
      const now = await existingTopic(kafka, topic)
      if (now.topicId !== topicId)
        throw new HttpError(404, 'UNKNOWN_TOPIC_ID', `Topic ${topic} was deleted and created again; restart the tail`)
      if (query.partitions === undefined) for (const { partition } of now.partitions) next.getOrInsert(partition, 0)
    }
    const grown = ends.flatMap(({ item: { partition }, value }) => {
      const start = next.get(partition)!
      return value !== null && value.offset > start ? [{ topic, partition, start, end: value.offset }] : []
    })
    const before = heldBack
    if (isCheck) {
      const followed = Array.from(next, ([partition, end]) => ({ topic, partition, start: end, end }))
      // On a busy topic, some transaction is always open. Only a partition that stopped advancing is worth a notice.
      const held = await heldBackIn(kafka, { ...plan, ranges: followed })
      heldBack = held.filter(({ partition, lastStableOffset }) => lastStableOffset === next.get(partition))
    }
    if (grown.length > 0) {
      const ranges = query.filter ? grown : newest(grown)
      const skipped = lengthOf(grown) - lengthOf(ranges)
      totals.skipped += skipped
      isAfterGap ||= skipped > 0
      // A new decoder sees new schemas and revoked permissions.
      const decoder = await openDecoder()
      const scan = new RecordScan(kafka, { ...plan, ranges, decoder, memory }, signal)
      for await (const chunk of scan.chunks()) {
        if (chunk.length === 0) continue
        const records = chunk.map((record) => browsed(record, PREVIEW_BYTES, decoder))
        yield { type: 'records', records: await marked(kafka, plan, records), ...(isAfterGap && { isAfterGap }) }
        isAfterGap = false
      }
      for (const { partition, end } of ranges) next.set(partition, end)
      for (const name of ['scannedRecords', 'scannedBytes', 'matched'] as const) totals[name] += scan.progress[name]
    }
    if (grown.length > 0 || !isSame(before, heldBack)) yield { type: 'progress', ...totals, fraction: 1, heldBack }
  }
}

function lengthOf(ranges: readonly OffsetRange[]): number {
  return ranges.reduce((sum, { start, end }) => sum + end - start, 0)
}

/** Each partition keeps the same fraction of its new records, and at least one. */
function newest(ranges: readonly OffsetRange[]): readonly OffsetRange[] {
  const kept = Math.min(1, UNFILTERED_RECORDS_MAX / lengthOf(ranges))
  return ranges.map((range) => ({ ...range, start: range.end - Math.ceil((range.end - range.start) * kept) }))
}

function isSame(left: readonly HeldBackPartition[], right: readonly HeldBackPartition[]): boolean {
  return JSON.stringify(left) === JSON.stringify(right)
}
