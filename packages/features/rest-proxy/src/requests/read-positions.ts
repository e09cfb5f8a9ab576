/** Relates a reader's position to the log: where a time starts, and whether records are still to be fetched. */
import { listOffsets, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { Scheduler } from '@kavka/kernel'
import type { TopicPartition } from '@kavka/protocol'
import { WAIT_MS_MAX } from './request-fields.ts'
import { RestCode, RestError } from './rest-error.ts'

export interface PartitionOffset extends TopicPartition {
  readonly offset: number
}

export interface Isolation {
  readonly isolationLevel: 'read_committed' | 'read_uncommitted'
}

export interface PendingRead {
  /** Null if the reader no longer has a position in the partition. */
  position(partition: TopicPartition): number | null
  /** Resolves with true if the read is over, for example because it has records. */
  fetch(timeoutMs: number): Promise<boolean>
}

const STEP_MS = 100
const OVERTIME_MS_MIN = 5_000
const LOOKUP_MS = 1_000

/** The offset of the first record at or after each time, or the end offset if there is none. */
export async function offsetsAtTimes(
  kafka: KafkaClient,
  queries: readonly (TopicPartition & { readonly time: number })[],
  isolation: Isolation,
): Promise<readonly PartitionOffset[]> {
  // The ends are listed first, so that a record that arrives in between is not skipped.
  const ends = await offsetsAt(kafka, queries, OffsetTime.LATEST, isolation)
  return (await listOffsets(kafka, queries, isolation)).map(({ item: { topic, partition }, value, error }, index) => {
    if (value === null) throw error!
    return { topic, partition, offset: value.offset < 0 ? ends[index]! : value.offset }
  })
}

/** Omits the partitions whose leader does not respond promptly. */
export async function knownEnds(
  kafka: KafkaClient,
  partitions: readonly TopicPartition[],
  { isolationLevel }: Isolation,
): Promise<readonly PartitionOffset[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.LATEST }))
  const listed = await new Promise<Awaited<ReturnType<typeof listOffsets>>>((resolve, reject) => {
    const timer = kafka.scheduler.after(LOOKUP_MS, () => resolve([]))
    listOffsets(kafka, queries, { isolationLevel, isOnce: true })
      .finally(() => timer.cancel())
      .then(resolve, reject)
  })
  if (listed.some(({ value }) => value === null)) kafka.invalidateMetadata()
  return listed.flatMap(({ item, value }) => (value === null ? [] : [{ ...item, offset: value.offset }]))
}

/**
 * Continues a read whose `timeout` has passed while records exist, because an empty response tells the client that it
 * has read everything. A broker delays fetches while its response memory is used up. Throws a 503 error in the end.
 */
export async function fetchUntilEnds(
  read: PendingRead,
  { ends, startedMs }: { readonly ends: readonly PartitionOffset[]; readonly startedMs: number },
  scheduler: Pick<Scheduler, 'monotonicMs'>,
): Promise<void> {
  const deadlineMs = Math.max(startedMs + WAIT_MS_MAX, scheduler.monotonicMs() + OVERTIME_MS_MIN)
  for (;;) {
    const behind = ends.find((end) => (read.position(end) ?? Infinity) < end.offset)
    if (behind === undefined) return
    if (scheduler.monotonicMs() >= deadlineMs)
      throw new RestError(
        RestCode.UNAVAILABLE,
        `Partition ${behind.topic}-${behind.partition} has unread records, but its leader did not return them in time; retry. The leader may be overloaded, be waiting for its bucket, or have used up kavka.queued.max.response.bytes`,
      )
    if (await read.fetch(STEP_MS)) return
  }
}
