/** `--delete`: deletes empty groups. */
import { BrokerError, deleteGroup } from '@kavka/client'
import { ErrorCode, javaStringHash } from '@kavka/protocol'
import { exceptionText } from '../../errors/java-exception.ts'
import { printDeletedGroups } from '../../groups/deletion-reports.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import { shareGroupsOf } from './list-groups.ts'
import type { Context } from './context.ts'

export async function deleteGroups(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const states = new Map((await shareGroupsOf(context)).map(({ groupId, state }) => [groupId, state]))
  const wanted = options.has('all-groups') ? [...states.keys()] : [...new Set(options.values('group'))]
  const outcomes = await Promise.all(
    inHashOrder(wanted, javaStringHash).map(async (groupId) => {
      const refusal = deletionErrorOf(groupId, states.get(groupId))
      const failure = refusal ?? (await deleteGroup(client, groupId, { timeoutMs }).then(() => null, exceptionText))
      return { groupId, failure }
    }),
  )
  printDeletedGroups(terminal, 'share', outcomes)
}

/** Returns an error if the group cannot be deleted in the state that the group list reports. Otherwise returns null. */
function deletionErrorOf(groupId: string, state: string | undefined): string | null {
  if (state === undefined) return `java.lang.IllegalArgumentException: Group '${groupId}' is not a share group.`
  if (state === 'Dead') return `java.lang.IllegalStateException: Share group '${groupId}' group state is DEAD.`
  return state === 'Empty'
    ? null
    : exceptionText(new BrokerError(ErrorCode.NON_EMPTY_GROUP, `Share group '${groupId}' is not EMPTY.`))
}
