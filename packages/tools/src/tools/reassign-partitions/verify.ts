import { topicPartitionName } from '@kavka/protocol'
import { ongoingReassignments } from '../../admin/reassignments.ts'
import { readAssignment } from './assignment-file.ts'
import { inOrder } from './partition.ts'
import type { PartitionReplicas } from './partition.ts'
import type { ReassignAction, ReassignContext } from './reassign-action.ts'
import { describeMoves } from './replica-moves.ts'
import { clearThrottles } from './throttles.ts'

/** `--verify`: prints the status of each partition and replica, and removes the throttles when all are complete. */
export const verifyReassignment: ReassignAction = async ({ client, options, terminal }) => {
  const { partitions, directories } = readAssignment(options.value('reassignment-json-file')!)
  const ongoing = await ongoingReassignments(client, null)
  const current = await replicasNow(
    client,
    partitions.filter((one) => !ongoing.has(topicPartitionName(one))),
  )
  const lines = inOrder(partitions).map((one) => {
    const name = topicPartitionName(one)
    if (ongoing.has(name)) return `Reassignment of partition ${name} is still in progress.`
    const replicas = current.get(name) ?? []
    if (replicas.join() === one.replicas.join()) return `Reassignment of partition ${name} is completed.`
    return `There is no active reassignment of partition ${name}, but replica set is ${replicas.join(',')} rather than ${one.replicas.join(',')}.`
  })
  terminal.out(`${['Status of partition reassignment:', ...lines].join('\n')}\n`)
  const moves = await describeMoves(client, directories)
  terminal.out(`${moves.lines.join('\n')}\n`)
  if (ongoing.size === 0 && !moves.isAnyOngoing && !options.has('preserve-throttles'))
    await clearThrottles(client, partitions, terminal)
}

async function replicasNow(
  client: ReassignContext['client'],
  partitions: readonly PartitionReplicas[],
): Promise<ReadonlyMap<string, readonly number[]>> {
  const { topics } = await client.refresh([...new Set(partitions.map(({ topic }) => topic))])
  return new Map(
    topics.flatMap(({ name, partitions: found }) =>
      found.map(({ partitionIndex, replicaNodes }) => [`${name}-${partitionIndex}`, replicaNodes]),
    ),
  )
}
