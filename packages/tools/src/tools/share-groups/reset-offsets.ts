/** `--reset-offsets`: resets the offsets of an empty group, or previews the result. */
import {
  alterShareGroupOffsets,
  BrokerError,
  describeShareGroup,
  describeShareGroupOffsets,
  OffsetTime,
} from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { Exit } from '../../tool.ts'
import { parseDateTime } from '../consumer-groups/reset/date-time.ts'
import { checkPartitions, offsetsAt, offsetsSince } from '../consumer-groups/reset/new-offsets.ts'
import type { NewOffset } from '../consumer-groups/reset/new-offsets.ts'
import { printNewOffsets } from '../consumer-groups/reset/print-new-offsets.ts'
import { partitionsIn } from '../consumer-groups/topic-arguments.ts'
import type { Context } from './context.ts'

export async function resetOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const group = options.value('group')!
  if (!(await isInactive(context, group))) throw new Exit(1, `Share group '${group}' is not empty.\n`)
  const partitions = await partitionsToReset(context, group)
  await checkPartitions(context, partitions)
  const offsets = inHashOrder(await newOffsetsOf(context, partitions), topicPartitionHash)
  if (options.has('execute')) await alterShareGroupOffsets(client, group, offsets, { timeoutMs })
  printNewOffsets(
    offsets.map((one) => ({ group, ...one })),
    terminal,
  )
}

/** A missing group counts as inactive, because setting its offsets creates it. */
async function isInactive({ client, timeoutMs }: Context, group: string): Promise<boolean> {
  try {
    return ['Empty', 'Dead'].includes((await describeShareGroup(client, group, { timeoutMs })).groupState)
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return true
    throw error
  }
}

async function partitionsToReset(
  { client, options, timeoutMs }: Context,
  group: string,
): Promise<readonly TopicPartition[]> {
  if (!options.has('topic')) return describeShareGroupOffsets(client, group, { timeoutMs })
  const { partitions, unknownTopics } = await partitionsIn(client, options.values('topic'), timeoutMs)
  if (unknownTopics.length > 0) throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  return partitions
}

async function newOffsetsOf(context: Context, partitions: readonly TopicPartition[]): Promise<readonly NewOffset[]> {
  const dateTime = context.options.value('to-datetime')
  if (dateTime !== undefined) return offsetsSince(context, partitions, parseDateTime(dateTime))
  return offsetsAt(context, partitions, context.options.has('to-earliest') ? OffsetTime.EARLIEST : OffsetTime.LATEST)
}
