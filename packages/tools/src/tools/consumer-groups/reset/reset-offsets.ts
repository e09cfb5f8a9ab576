/** `--reset-offsets`: resets the offsets of empty groups, or previews the result. */
import { commitOffsets, describeConsumerGroup, fetchCommitted } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { ifGroupIsMissing } from '../../../groups/group-offsets.ts'
import { printError } from '../../../groups/group-tool.ts'
import { inHashOrder, topicPartitionHash } from '../../../text/java-hash-order.ts'
import type { Context } from '../checks.ts'
import { groupIdsOf } from '../list-groups.ts'
import { knownPartitionsIn } from '../topic-arguments.ts'
import { offsetsByScenario, printNewOffsets } from './new-offsets.ts'
import type { GroupOffset } from './reset-plan.ts'

export async function resetOffsets(context: Context): Promise<void> {
  const { options, terminal } = context
  const groupIds = inHashOrder(await groupIdsOf(context), javaStringHash)
  const rows: GroupOffset[] = []
  for (const group of groupIds) {
    for (const one of await resetGroup(context, group)) rows.push({ group, ...one })
  }
  if (groupIds.length === 0 && !options.has('export')) terminal.out('\n')
  else printNewOffsets(context, rows)
}

async function resetGroup(context: Context, group: string): Promise<readonly Omit<GroupOffset, 'group'>[]> {
  const { client, options, terminal, timeoutMs } = context
  const state = await describeConsumerGroup(client, group, { timeoutMs }).then(
    (described) => described.state,
    ifGroupIsMissing('Dead'),
  )
  if (state !== 'Empty' && state !== 'Dead') {
    printError(
      terminal,
      `Assignments can only be reset if the group '${group}' is inactive, but the current state is ${state}.`,
    )
    return []
  }
  const offsets = inHashOrder(
    await offsetsByScenario(context, group, await partitionsToReset(context, group)),
    topicPartitionHash,
  )
  if (options.has('execute')) await commitOffsets(client, group, offsets, undefined, { timeoutMs })
  return offsets
}

async function partitionsToReset({ client, options, timeoutMs }: Context, group: string) {
  if (options.has('all-topics')) return fetchCommitted(client, group, null, { timeoutMs })
  if (options.has('topic')) return knownPartitionsIn(client, options.values('topic'), timeoutMs)
  if (!options.has('from-file')) options.refuse('One of the reset scopes should be defined: --all-topics, --topic.')
  return []
}
