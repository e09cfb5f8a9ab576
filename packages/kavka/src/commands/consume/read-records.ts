import type { Consumer, ConsumerRecord, Position, Restart } from '@kavka/client'
import { chosenPartitions, existingTopics } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { warnOnce } from '../../session/warn-once.ts'
import { offsetsOf, parsePosition } from '../positions.ts'
import { OpenTransactions } from './open-transactions.ts'
import { PrintedRecords, READER_EXIT_MS } from './printed-records.ts'
import type { RecordOutput } from './record-outputs.ts'
import type { Selection } from './record-selection.ts'
import { matchingTopics, topicPattern } from '../topic/topic-pattern.ts'

export interface ReadOptions {
  readonly topics: readonly string[]
  /** `topics` are regular expressions. */
  readonly regex?: true
  readonly group?: string
  /** The start position without a group, in the format of `parsePosition`. */
  readonly offset: string
  /** The exclusive end position. Not for use with a group. */
  readonly until?: string
  /** Default: all partitions. */
  readonly partition?: readonly number[]
  readonly num: number
  /** Stop at the end offsets that the partitions had when reading began. */
  readonly end?: true
  /** The records that are printed, and that `num` counts. */
  readonly select: Selection
  readonly signal: AbortSignal
  /** Called once the partitions and start positions are set. After that, the caller stops reading with `wakeup`. */
  readonly begun: () => void
}

const POLL_MS = 1_000

/** Writes records until the limit is reached or the output is closed. With a group, commits those that were taken. */
export async function readRecords(consumer: Consumer, options: ReadOptions, output: RecordOutput): Promise<void> {
  const { client } = consumer
  const partitions = await partitionsOf(consumer, options)
  const nowMs = client.scheduler.wallMs()
  const until = options.until ?? (options.end === true ? 'end' : null)
  const ends = until === null ? null : await endsOf(consumer, partitions, parsePosition(until, nowMs))
  if (options.group === undefined) {
    const starts = await offsetsOf(
      client,
      partitions,
      parsePosition(options.offset, nowMs),
      consumer.config.isolationLevel,
    )
    consumer.assign(partitions)
    partitions.forEach((partition, index) => consumer.seek(partition, starts[index]!))
  } else {
    const topics = options.regex === true ? topicPattern(options.topics) : options.topics
    // A pager can block the output for any time, and the printed records must still be committed.
    consumer.subscribe(topics, {}, { staysWhenIdle: true, neverSkips: warnOfRestart })
  }
  options.begun()
  const isAtEnd = (): boolean => ends !== null && hasRead(consumer, ends)
  const hasGroup = options.group !== undefined
  const printed = new PrintedRecords({
    output,
    commit: async () => {
      if (hasGroup) await consumer.commit()
    },
    monotonicMs: () => client.scheduler.monotonicMs(),
    pause: (delayMs) => client.pause(delayMs),
  })
  const transactions = new OpenTransactions(consumer, partitions)
  let hasRecords = false
  let left = options.num
  while (left > 0 && !options.signal.aborted && !isAtEnd()) {
    const polled = await consumer.poll(printed.isHolding ? READER_EXIT_MS : POLL_MS)
    const isBeforeEnd = (record: ConsumerRecord): boolean => record.offset < ends!.get(topicPartitionName(record))!
    const selected = await options.select(options.until === undefined ? polled : polled.filter(isBeforeEnd))
    seekBack(consumer, selected.slice(left))
    const wanted = selected.length > left ? selected.slice(0, left) : selected
    if (!(await (polled.length === 0 ? printed.flush() : printed.add(wanted)))) return
    if (polled.length === 0) await transactions.reportLasting()
    hasRecords ||= polled.length > 0
    left -= wanted.length
  }
  if (!(await printed.flush())) return
  // Commit the start position even if nothing was read, so that the next member resumes there.
  if (hasGroup && !hasRecords) await consumer.commit()
  if (left > 0 && !options.signal.aborted && ends !== null) await transactions.reportAt(ends)
}

async function partitionsOf(
  { client }: Consumer,
  { topics, regex, partition: wanted }: ReadOptions,
): Promise<readonly TopicPartition[]> {
  const views = await existingTopics(client, regex === true ? await matchingTopics(client, topics) : topics)
  return chosenPartitions(views, wanted)
}

async function endsOf(
  { client, config }: Consumer,
  partitions: readonly TopicPartition[],
  position: Position,
): Promise<ReadonlyMap<string, number>> {
  const ends = await offsetsOf(client, partitions, position, config.isolationLevel)
  return new Map(partitions.map((partition, index) => [topicPartitionName(partition), ends[index]!]))
}

/** In a group, only this member's assigned partitions count. */
function hasRead(consumer: Consumer, ends: ReadonlyMap<string, number>): boolean {
  const { assignment } = consumer
  return (
    assignment.length > 0 &&
    assignment.every(
      (partition) => (consumer.position(partition) ?? -1) >= (ends.get(topicPartitionName(partition)) ?? 0),
    )
  )
}

/** Seeks back to records that were fetched but not printed, so that their offsets are not committed. */
function seekBack(consumer: Consumer, records: readonly ConsumerRecord[]): void {
  const first = new Map(records.toReversed().map((record) => [topicPartitionName(record), record]))
  for (const record of first.values()) consumer.seek(record, record.offset)
}

function warnOfRestart({ offset, logStartOffset, ...partition }: Restart): void {
  const cause =
    offset === null
      ? 'the topic was recreated'
      : offset < logStartOffset
        ? `up to ${logStartOffset - offset} records were deleted before the group read them`
        : `offset ${offset} is beyond the log end offset`
  warnOnce(`${topicPartitionName(partition)}: ${cause}. Continuing at the log start offset ${logStartOffset}`)
}
