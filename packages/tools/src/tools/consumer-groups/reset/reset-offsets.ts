/** `--reset-offsets`: resets the offsets of empty groups, or previews the result. */
import { BrokerError, commitOffsets, describeConsumerGroup } from '@kavka/client'
import { ErrorCode, javaStringHash } from '@kavka/protocol'
import { inHashOrder, topicPartitionHash } from '../../../text/java-hash-order.ts'
import type { Context } from '../context.ts'
import { groupIdsOf } from '../list-groups.ts'
import { newOffsetsOf } from './new-offsets.ts'
import { printNewOffsets } from './print-new-offsets.ts'
import { csvOf } from './reset-plan.ts'
import type { GroupOffset } from './reset-plan.ts'

export async function resetOffsets(context: Context): Promise<void> {
  const { options, terminal } = context
  const groupIds = inHashOrder(await groupIdsOf(context), javaStringHash)
  const rows: GroupOffset[] = []
  for (const group of groupIds) {
    for (const one of await resetGroup(context, group)) rows.push({ group, ...one })
  }
  if (options.has('export')) terminal.out(`${csvOf(rows, options.values('group').length === 1)}\n`)
  else printNewOffsets(rows, terminal, groupIds.length > 0)
}

async function resetGroup(context: Context, group: string): Promise<readonly Omit<GroupOffset, 'group'>[]> {
  const { client, options, terminal, timeoutMs } = context
  const state = await describeConsumerGroup(client, group, { timeoutMs }).then(
    (described) => described.state,
    (error: unknown) => {
      if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return 'Dead'
      throw error
    },
  )
  if (state !== 'Empty' && state !== 'Dead') {
    terminal.out(
      `\nError: Assignments can only be reset if the group '${group}' is inactive, but the current state is ${state}.\n`,
    )
    return []
  }
  const offsets = inHashOrder(await newOffsetsOf(context, group), topicPartitionHash)
  if (options.has('execute')) await commitOffsets(client, group, offsets, undefined, { timeoutMs })
  return offsets
}
