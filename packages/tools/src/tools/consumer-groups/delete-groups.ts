/** `--delete`: deletes empty groups. */
import { deleteGroup } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { exceptionText } from '../../errors/java-exception.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './context.ts'
import { groupIdsOf } from './list-groups.ts'

export async function deleteGroups(context: Context): Promise<void> {
  const { client, terminal, timeoutMs } = context
  const groupIds = inHashOrder(await groupIdsOf(context), javaStringHash)
  const outcomes = await Promise.all(
    groupIds.map(async (groupId) => {
      const error = await deleteGroup(client, groupId, { timeoutMs }).then(
        () => null,
        (reason: unknown) => reason,
      )
      return { groupId, error }
    }),
  )
  const deleted = outcomes
    .filter(({ error }) => error === null)
    .map(({ groupId }) => `'${groupId}'`)
    .join(', ')
  const failed = outcomes.filter(({ error }) => error !== null)
  if (failed.length === 0) {
    terminal.out(`Deletion of requested consumer groups (${deleted}) was successful.\n`)
    return
  }
  terminal.out('\nError: Deletion of some consumer groups failed:\n')
  for (const { groupId, error } of failed)
    terminal.out(`* Group '${groupId}' could not be deleted due to: ${exceptionText(error)}\n`)
  if (deleted !== '') terminal.out(`\nThese consumer groups were deleted successfully: ${deleted}\n`)
}
