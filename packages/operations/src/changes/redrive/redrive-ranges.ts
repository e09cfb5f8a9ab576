/** The part of a dead-letter queue (DLQ) topic that a redrive reads. */
import { fetchCommitted, offsetsAt, OffsetTime } from '@kavka/client'
import type { Consumer, ConsumerRecord, KafkaClient } from '@kavka/client'
import { TimeSlicer } from '@kavka/kernel'
import { redriveGroupOf } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { chosenPartitions, existingTopics, READ_TIMEOUT } from '../topics/existing-topics.ts'
import { progressOf } from './progress.ts'
import type { Progress } from './progress.ts'

const POLL_MS = 1_000
/** A fetch response is processed in one step, and each poll visits all assigned partitions. */
const PARTITIONS_AT_ONCE = 1_000

/** The exclusive end offsets, indexed by partition. */
export type RangeEnds = readonly number[]

export interface RedriveRange extends TopicPartition {
  readonly start: number
  readonly end: number
  readonly progress: Progress
}

/** `requireStable` waits for the open transaction of an interrupted redrive, so fence that redrive first. */
export async function redriveRanges(
  client: KafkaClient,
  topic: string,
  { until, requireStable }: { readonly until: RangeEnds | undefined; readonly requireStable: boolean },
): Promise<readonly RedriveRange[]> {
  const partitions = chosenPartitions(await existingTopics(client, [topic])).toSorted(
    (a, b) => a.partition - b.partition,
  )
  const [starts, ends, committed] = await Promise.all([
    offsetsAt(client, partitions, OffsetTime.EARLIEST, READ_TIMEOUT),
    offsetsAt(client, partitions, OffsetTime.LATEST, { ...READ_TIMEOUT, isolationLevel: 'read_committed' }),
    fetchCommitted(client, redriveGroupOf(topic), partitions, { requireStable }),
  ])
  const stored = new Map(committed.map((one) => [one.partition, one]))
  return partitions.map(({ partition }) => ({
    topic,
    partition,
    start: starts[partition]!,
    end: Math.min(ends[partition]!, until === undefined ? Infinity : (until[partition] ?? 0)),
    progress: progressOf(stored.get(partition), starts[partition]!),
  }))
}

export async function* recordsIn(
  consumer: Consumer,
  ranges: readonly RedriveRange[],
  isFromStart: boolean,
): AsyncGenerator<readonly ConsumerRecord[]> {
  const firstOf = ({ start, progress }: RedriveRange): number => (isFromStart ? start : progress.offset)
  const unread = ranges.filter((range) => firstOf(range) < range.end)
  const slicer = new TimeSlicer(consumer.client.scheduler)
  while (unread.length > 0) {
    const assigned = unread.splice(0, PARTITIONS_AT_ONCE)
    consumer.assign(assigned.map(({ topic, partition }) => ({ topic, partition })))
    for (const range of assigned) consumer.seek(range, firstOf(range))
    while (assigned.some((range) => (consumer.position(range) ?? -1) < range.end)) {
      await slicer.yieldIfExpired()
      const records = (await consumer.poll(POLL_MS)).filter(({ partition, offset }) => offset < ranges[partition]!.end)
      if (records.length > 0) yield records
    }
  }
}
