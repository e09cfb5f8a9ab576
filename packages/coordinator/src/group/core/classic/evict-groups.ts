/** Evicts the oldest groups without an assignment when there are too many. */
import type { Now } from '../../../runtime/coordinator-core.ts'
import type { GroupContext } from '../group-context.ts'
import type { ClassicGroup } from './classic-group.ts'
import { dropMember } from './classic-rebalance.ts'

export function dropSurplus(context: GroupContext, now: Now): void {
  for (const group of context.newGroups.surplus()) {
    const isThere =
      context.table.get(group.groupId) === group && !group.isDead && !context.writes.isWriting(group.groupId)
    if (isThere && context.table.offsets(group.groupId) === null) evict(context, group, now)
  }
}

function evict(context: GroupContext, group: ClassicGroup, now: Now): void {
  for (const member of [...group.members.values()]) dropMember(context, group, member)
  context.timers.cancel(group.joinTimer)
  context.timers.cancel(group.syncTimer)
  if (group.state.kind === 'CompletingRebalance')
    group.transition({ kind: 'PreparingRebalance', initial: null }, now.wallMs)
  if (group.state.kind === 'PreparingRebalance') group.startGeneration(now.wallMs)
  context.removals.deleteGroup(() => {}, group.groupId, now, 'unused')
}
