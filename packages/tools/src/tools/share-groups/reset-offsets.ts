import { alterShareGroupOffsets, describeShareGroup, describeShareGroupOffsets, OffsetTime } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { ifGroupIsMissing, offsetsOfLeaders } from '../../groups/group-offsets.ts'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { fail } from '../../tool.ts'
import { offsetsByCommonScenario, printNewOffsets } from '../consumer-groups/reset/new-offsets.ts'
import { knownPartitionsIn } from '../consumer-groups/topic-arguments.ts'
import type { Context } from './checks.ts'

/** `--reset-offsets`: resets the offsets of an empty group, or previews the result. */
export async function resetOffsets(context: Context): Promise<void> {
  const { client, options, timeoutMs } = context
  const group = options.value('group')!
  // A missing group counts as inactive, because setting its offsets creates it.
  const state = (await describeShareGroup(client, group, { timeoutMs }).catch(ifGroupIsMissing(null)))?.groupState
  if (state !== undefined && state !== 'Empty' && state !== 'Dead') fail(`Share group '${group}' is not empty.`)
  const partitions = await partitionsToReset(context, group)
  const offsets = inHashOrder(
    (await offsetsByCommonScenario(context, group, partitions)) ?? (await currentOffsets(context, group, partitions)),
    topicPartitionHash,
  )
  if (options.has('execute')) await alterShareGroupOffsets(client, group, offsets, { timeoutMs })
  const rows = offsets.map((one) => ({ group, ...one }))
  printNewOffsets(context, rows)
}

async function partitionsToReset({ client, options, timeoutMs }: Context, group: string) {
  if (options.has('topic')) return knownPartitionsIn(client, options.values('topic'), timeoutMs)
  return options.has('from-file') ? [] : describeShareGroupOffsets(client, group, { timeoutMs })
}

/** A partition without a start offset is reset to its end. */
async function currentOffsets(context: Context, group: string, partitions: readonly TopicPartition[]) {
  const { client, timeoutMs } = context
  const described = await describeShareGroupOffsets(client, group, { timeoutMs, isComplete: true }).catch(
    ifGroupIsMissing([]),
  )
  const starts = new Map(described.map((one) => [topicPartitionName(one), one.startOffset]))
  const ends = await offsetsOfLeaders(context, partitions, OffsetTime.LATEST)
  return ends.map((end) => ({ ...end, offset: starts.get(topicPartitionName(end)) ?? end.offset }))
}
