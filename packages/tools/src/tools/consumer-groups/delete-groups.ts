/** `--delete`: deletes empty groups. */
import { deleteGroup } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { exceptionText } from '../../errors/java-exception.ts'
import { printDeletedGroups } from '../../groups/deletion-reports.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './context.ts'
import { groupIdsOf } from './list-groups.ts'

export async function deleteGroups(context: Context): Promise<void> {
  const { client, terminal, timeoutMs } = context
  const groupIds = inHashOrder(await groupIdsOf(context), javaStringHash)
  const outcomes = await Promise.all(
    groupIds.map(async (groupId) => {
      const failure = await deleteGroup(client, groupId, { timeoutMs }).then(() => null, exceptionText)
      return { groupId, failure }
    }),
  )
  printDeletedGroups(terminal, 'consumer', outcomes)
}
