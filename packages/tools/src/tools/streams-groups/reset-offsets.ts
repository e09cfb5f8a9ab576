/** `--reset-offsets`: resets the offsets of stopped applications, or previews the result. */
import { commitOffsets, deleteTopics, fetchCommitted, throwFirstError } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { exceptionText } from '../../errors/java-exception.ts'
import { column } from '../../text/columns.ts'
import { offsetsByScenario } from '../consumer-groups/reset/new-offsets.ts'
import { csvOf } from '../consumer-groups/reset/reset-plan.ts'
import type { GroupOffset } from '../consumer-groups/reset/reset-plan.ts'
import { describeGroup } from './described-group.ts'
import type { DescribedGroup } from './described-group.ts'
import { inputPartitions } from './input-partitions.ts'
import { internalTopicsOf } from './internal-topics.ts'
import { groupIdsOf } from './list-groups.ts'
import { printError } from './print-error.ts'
import type { Context } from './context.ts'

export async function resetOffsets(context: Context): Promise<void> {
  const { options, terminal } = context
  const groups: (readonly GroupOffset[])[] = []
  for (const group of await groupIdsOf(context)) groups.push(await resetGroup(context, group))
  const rows = groups.flat()
  if (options.has('export')) {
    terminal.out(`${csvOf(rows, options.values('group').length === 1)}\n`)
    return
  }
  const line = (values: readonly string[]): void =>
    terminal.out(`\n${[30, 30, 10, 15].map((width, index) => column(values[index]!, width)).join(' ')}`)
  line(['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'])
  for (const { group, topic, partition, offset } of rows) line([group, topic, String(partition), String(offset)])
  terminal.out('\n')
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
    await deleteInternalTopics(context, group)
  }
  return offsets.map((one) => ({ group: groupId, ...one }))
}

async function partitionsToReset(context: Context, groupId: string): Promise<readonly TopicPartition[]> {
  const partitions = await inputPartitions(context, groupId)
  const committed = new Set(
    (await fetchCommitted(context.client, groupId, null, { timeoutMs: context.timeoutMs })).map(topicPartitionName),
  )
  if (partitions.every((one) => committed.has(topicPartitionName(one)))) return partitions
  printError(context.terminal, `One or more topics are not part of the group '${groupId}'.`)
  return []
}

/** Deletes the selected internal topics, whose state was derived from the records that will be reprocessed. */
async function deleteInternalTopics(context: Context, group: DescribedGroup): Promise<void> {
  const { options, terminal } = context
  const topics = options.has('delete-all-internal-topics')
    ? internalTopicsOf(context, group)
    : options.values('delete-internal-topic')
  if (topics.length === 0) return
  await deleteTopics(context.client, topics)
    .then(throwFirstError)
    .catch((error: unknown) => {
      printError(
        terminal,
        `Deleting internal topics for group '${group.groupId}' failed due to ${exceptionText(error)}`,
      )
    })
}
