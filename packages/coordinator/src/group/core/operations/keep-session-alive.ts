import type { Now } from '../../../runtime/coordinator-core.ts'
import { restartSession } from '../classic/classic-context.ts'
import { consumerUpkeep } from '../consumer/deadlines.ts'
import type { GroupContext } from '../group-context.ts'
import type { Group } from '../group.ts'

interface Sender {
  readonly groupId: string
  readonly memberId: string
}

/**
 * Renews the session of a member whose request failed because the log is slow. Otherwise all members would be expired
 * when the log recovers.
 */
export function keepSessionAlive(context: GroupContext, { groupId, memberId }: Sender, now: Now): void {
  const group = context.table.get(groupId)
  if (group?.type === 'classic') {
    const member = group.members.get(memberId)
    if (member !== undefined) restartSession(context, member, now)
  } else if (group?.members.has(memberId) === true) {
    group.clocks.postpone(context.timers, memberId, now.monotonicMs + sessionTimeoutMsOf(context, group, memberId))
  }
}

function sessionTimeoutMsOf(
  context: GroupContext,
  group: Exclude<Group, { readonly type: 'classic' }>,
  memberId: string,
): number {
  switch (group.type) {
    case 'consumer':
      return consumerUpkeep.timeoutMs(context, group, memberId, 'session')
    case 'share':
      return context.shareSettingsOf(group.groupId).sessionTimeoutMs
    case 'streams':
      return context.streamsSettingsOf(group.groupId).sessionTimeoutMs
  }
}
