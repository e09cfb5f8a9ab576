import { topicPartitionName } from '@kavka/protocol'
import { ongoingReassignments } from '../../admin/reassignments.ts'
import { Exit } from '../../tool.ts'
import { submitReassignments } from './alter-reassignments.ts'
import { readAssignment } from './assignment-file.ts'
import { inOrder } from './partition.ts'
import type { ReassignAction } from './reassign-action.ts'
import { findOngoingMoves, startMoves } from './replica-moves.ts'
import { clearThrottles } from './throttles.ts'

/** `--cancel`: cancels the reassignments of the partitions in the file. */
export const cancelReassignment: ReassignAction = async ({ client, options, terminal }) => {
  const { partitions, directories } = readAssignment(options.value('reassignment-json-file')!)
  const ongoing = await ongoingReassignments(client, partitions)
  const active = [...ongoing.values()].filter(({ adding, removing }) => adding.length + removing.length > 0)
  if (active.length === 0) {
    terminal.out('None of the specified partition reassignments are active.\n')
  } else {
    const errors = await submitReassignments(
      client,
      active.map(({ topic, partition }) => ({ topic, partition, replicas: null })),
    )
    if (errors.length > 0)
      throw new Exit(
        1,
        `Error cancelling partition reassignment${errors.length === 1 ? '' : 's'} for:\n${errors.join('\n')}\n`,
        'out',
      )
    terminal.out(
      `Successfully cancelled partition reassignment${active.length === 1 ? '' : 's'} for: ${inOrder(active).map(topicPartitionName).join(',')}\n`,
    )
  }
  const moves = await findOngoingMoves(client, directories)
  if (moves.length === 0) terminal.out('None of the specified partition moves are active.')
  else await startMoves(client, moves, options.value('timeout'), terminal)
  if (!options.has('preserve-throttles')) await clearThrottles(client, partitions, terminal)
}
