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
import { offsetsAt, offsetsByCommonScenario } from '../consumer-groups/reset/new-offsets.ts'
import type { NewOffset } from '../consumer-groups/reset/new-offsets.ts'
import { printNewOffsets } from '../consumer-groups/reset/print-new-offsets.ts'
import { csvOf } from '../consumer-groups/reset/reset-plan.ts'
import { knownPartitionsIn } from '../consumer-groups/topic-arguments.ts'
import type { Context } from './context.ts'

export async function resetOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const group = options.value('group')!
  if (!(await isInactive(context, group))) throw new Exit(1, `Share group '${group}' is not empty.\n`)
  const offsets = inHashOrder(await newOffsetsOf(context, group), topicPartitionHash)
  if (options.has('execute')) await alterShareGroupOffsets(client, group, offsets, { timeoutMs })
  const rows = offsets.map((one) => ({ group, ...one }))
  if (options.has('export')) terminal.out(`${csvOf(rows, true)}\n`)
  else printNewOffsets(rows, terminal)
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
  if (options.has('topic')) return knownPartitionsIn(client, options.values('topic'), timeoutMs)
  return options.has('from-file') ? [] : describeShareGroupOffsets(client, group, { timeoutMs })
}

async function newOffsetsOf(context: Context, group: string): Promise<readonly NewOffset[]> {
  const partitions = await partitionsToReset(context, group)
  return (await offsetsByCommonScenario(context, group, partitions)) ?? currentOffsets(context, group, partitions)
}

/** A partition without a start offset is reset to its end. */
async function currentOffsets(
  context: Context,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<readonly NewOffset[]> {
  const described = await describeShareGroupOffsets(context.client, group, {
    timeoutMs: context.timeoutMs,
    isComplete: true,
  }).catch((error: unknown) => {
    if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return []
    throw error
  })
  const starts = new Map(described.map(({ topic, partition, startOffset }) => [`${topic}-${partition}`, startOffset]))
  const ends = await offsetsAt(context, partitions, OffsetTime.LATEST)
  return ends.map((end) => ({ ...end, offset: starts.get(`${end.topic}-${end.partition}`) ?? end.offset }))
}
