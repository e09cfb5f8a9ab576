import { topicPartitionName } from '@kavka/protocol'
import { ongoingReassignments } from '../../admin/reassignments.ts'
import { inOrder } from './partition.ts'
import type { ReassignAction } from './reassign-action.ts'

/** `--list`: prints the ongoing reassignments. */
export const listAllReassignments: ReassignAction = async ({ client, terminal }) => {
  const lines = inOrder([...(await ongoingReassignments(client, null)).values()]).map((one) => {
    const adding = one.adding.length === 0 ? '' : ` adding: ${one.adding.join(',')}.`
    const removing = one.removing.length === 0 ? '' : ` removing: ${one.removing.join(',')}.`
    return `${topicPartitionName(one)}: replicas: ${one.replicas.join(',')}.${adding}${removing}`
  })
  terminal.out(
    lines.length === 0
      ? 'No partition reassignments found.\n'
      : `Current partition reassignments:\n${lines.join('\n')}\n`,
  )
}
