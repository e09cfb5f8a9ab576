/** Counts records by their offsets. Compaction and transaction markers make the true number smaller. */
import { listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient, TopicView } from '@kavka/client'
import { offsetsBetween } from '@kavka/protocol'
import type { OffsetGap } from '@kavka/protocol'
import { counted, enumerated } from '../../diagnosis/wording.ts'
import { chosenPartitions, READ_TIMEOUT } from './existing-topics.ts'

export interface PartitionCount {
  readonly topic: string
  readonly partition: number
  /** Null if the leader did not return the offsets. */
  readonly records: number | null
  /** The records before the topic's cutoff time. */
  readonly older: number
  /** Absent if `records` is null. */
  readonly log?: { readonly start: number; readonly gaps: readonly OffsetGap[] | undefined }
}

export async function countRecords(
  client: KafkaClient,
  topics: readonly TopicView[],
  cutoffsMs: ReadonlyMap<string, number> = new Map(),
): Promise<readonly PartitionCount[]> {
  const partitions = chosenPartitions(topics)
  const offsetsAt = (timeOf: (topic: string) => number) =>
    listOffsets(
      client,
      partitions.map((one) => ({ ...one, time: timeOf(one.topic) })),
      { ...READ_TIMEOUT, withGaps: true },
    )
  const [starts, ends, cutoffs] = await Promise.all([
    offsetsAt(() => OffsetTime.EARLIEST),
    offsetsAt(() => OffsetTime.LATEST),
    cutoffsMs.size === 0 ? null : offsetsAt((topic) => cutoffsMs.get(topic) ?? OffsetTime.EARLIEST),
  ])
  return partitions.map((partition, index) => {
    const [start, end, cutoff] = [starts, ends, cutoffs ?? starts].map((results) => results[index]!.value)
    if (!start || !end || !cutoff) return { ...partition, records: null, older: 0 }
    const before = (offset: number) => offsetsBetween(start.offset, offset, end.gaps)
    const older = before(cutoff.offset < 0 ? end.offset : cutoff.offset)
    return { ...partition, records: before(end.offset), older, log: { start: start.offset, gaps: end.gaps } }
  })
}

export function totalRecords(counts: readonly PartitionCount[]): number {
  return counts.reduce((sum, { records }) => sum + (records ?? 0), 0)
}

export function isComplete(counts: readonly PartitionCount[]): boolean {
  return counts.every(({ records }) => records !== null)
}

/** Never shows an unknown number as 0. */
export function recordsText(counts: readonly PartitionCount[]): string {
  const total = totalRecords(counts)
  if (counts.length > 0 && isComplete(counts)) return counted(total, 'record')
  return total === 0 ? 'an unknown number of records' : `at least ${counted(total, 'record')}`
}

/** For the plan's `unknown`. */
export function uncountedTexts(counts: readonly PartitionCount[]): readonly string[] {
  const names = counts.filter(({ records }) => records === null).map(({ topic, partition }) => `${topic}-${partition}`)
  if (names.length === 0) return []
  return [`The records of ${counted(names.length, 'partition')} could not be counted: ${enumerated(names)}.`]
}
