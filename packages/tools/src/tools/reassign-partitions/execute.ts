import { topicPartitionName } from '@kavka/protocol'
import { ongoingReassignments } from '../../admin/reassignments.ts'
import { Exit } from '../../tool.ts'
import { submitReassignments } from './alter-reassignments.ts'
import { readProposedAssignment } from './assignment-file.ts'
import { currentReplicasOf } from './current-assignment.ts'
import { formatAssignment, inOrder } from './partition.ts'
import type { ReassignAction } from './reassign-action.ts'
import { findReplicaDirectories } from './replica-directories.ts'
import { startMoves } from './replica-moves.ts'
import { throttleDirectoryMoves, throttleReassignment } from './throttles.ts'

/** `--execute`: prints the current assignment for rollback and starts the reassignment. */
export const executeReassignment: ReassignAction = async ({ client, options, terminal }) => {
  const { partitions, directories } = readProposedAssignment(options.value('reassignment-json-file')!)
  const ongoing = await ongoingReassignments(client, null)
  if (ongoing.size > 0 && !options.has('additional')) {
    throw new Exit(
      1,
      'Cannot execute because there is an existing partition assignment.  Use --additional to override this and create a new partition ' +
        'assignment in addition to the existing one. The --additional flag can also be used to change the throttle by resubmitting the current reassignment.\n',
      'out',
    )
  }
  const known = (await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number)
  const unknown = partitions.flatMap(({ replicas }) => replicas).find((id) => !known.includes(id))
  if (unknown !== undefined) throw new Error(`Unknown broker id ${unknown}`)
  const current = await currentReplicasOf(client, partitions)
  const logDirsOf = await findReplicaDirectories(client, current)
  terminal.out(
    `Current partition replica assignment\n\n${formatAssignment(current, (partition, broker) => logDirsOf(partition, broker).current)}\n\n` +
      'Save this to use as the --reassignment-json-file option during rollback\n',
  )
  const [bytesPerSecond, directoryBytesPerSecond] = [
    options.value('throttle'),
    options.value('replica-alter-log-dirs-throttle'),
  ]
  if (bytesPerSecond >= 0 || directoryBytesPerSecond >= 0) {
    terminal.out(
      'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.\n',
    )
    if (bytesPerSecond >= 0)
      await throttleReassignment(client, { ongoing, proposed: partitions, current, bytesPerSecond }, terminal)
    if (directoryBytesPerSecond >= 0)
      await throttleDirectoryMoves(
        client,
        new Set(directories.map(({ broker }) => broker)),
        directoryBytesPerSecond,
        terminal,
      )
  }
  const errors = await submitReassignments(client, partitions, !options.has('disallow-replication-factor-change'))
  if (errors.length > 0) throw new Exit(1, `Error reassigning partition(s):\n${errors.join('\n')}\n`, 'out')
  terminal.out(
    `Successfully started partition reassignment${partitions.length === 1 ? '' : 's'} for ${inOrder(partitions).map(topicPartitionName).join(',')}\n`,
  )
  if (directories.length > 0) await startMoves(client, directories, options.value('timeout'), terminal)
}
