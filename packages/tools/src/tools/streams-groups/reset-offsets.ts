/** `--reset-offsets`: resets the offsets of stopped applications, or previews the result. */
import { commitOffsets } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { committedOffsetsOf } from '../../groups/group-offsets.ts'
import { printError } from '../../groups/group-tool.ts'
import { offsetsByScenario, printNewOffsets } from '../consumer-groups/reset/new-offsets.ts'
import type { GroupOffset } from '../consumer-groups/reset/reset-plan.ts'
import type { Context } from './checks.ts'
import { describeGroup } from './described-group.ts'
import type { DescribedGroup } from './described-group.ts'
import { inputPartitions } from './input-partitions.ts'
import { deleteInternalTopics, internalTopicsOf } from './internal-topics.ts'
import { groupIdsOf } from './list-groups.ts'

export async function resetOffsets(context: Context): Promise<void> {
  const groups: (readonly GroupOffset[])[] = []
  for (const group of await groupIdsOf(context)) groups.push(await resetGroup(context, group))
  printNewOffsets(context, groups.flat(), [30, 15])
}

async function resetGroup(context: Context, groupId: string): Promise<readonly GroupOffset[]> {
  const { client, options, terminal, timeoutMs } = context
  const group = await describeGroup(context, groupId)
  if (group.groupState !== 'Empty') {
    printError(
      terminal,
      `Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${group.groupState}.`,
    )
    return []
  }
  const hasScope = options.has('all-input-topics') || options.has('input-topic') || options.has('from-file')
  if (!hasScope) options.refuse('One of the reset scopes should be defined: --all-topics, --topic.')
  const offsets = await offsetsByScenario(context, groupId, await partitionsToReset(context, groupId))
  if (options.has('execute')) {
    await commitOffsets(client, groupId, offsets, undefined, { timeoutMs })
    await deleteState(context, group)
  }
  return offsets.map((one) => ({ group: groupId, ...one }))
}

async function partitionsToReset(context: Context, groupId: string): Promise<readonly TopicPartition[]> {
  const partitions = await inputPartitions(context, groupId)
  const committed = await committedOffsetsOf(context, groupId)
  if (partitions.every((one) => committed.has(topicPartitionName(one)))) return partitions
  printError(context.terminal, `One or more topics are not part of the group '${groupId}'.`)
  return []
}

/** Deletes the selected internal topics, whose state was derived from the records that will be reprocessed. */
async function deleteState(context: Context, group: DescribedGroup): Promise<void> {
  const { options, terminal } = context
  const topics = options.has('delete-all-internal-topics')
    ? internalTopicsOf(context, group)
    : options.values('delete-internal-topic')
  const failure = topics.length === 0 ? null : await deleteInternalTopics(context, topics)
  if (failure !== null)
    printError(terminal, `Deleting internal topics for group '${group.groupId}' failed due to ${failure}`)
}
