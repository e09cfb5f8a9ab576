/** Explains why a consumer cannot read. The consumer retries these conditions without an error. */
import type { TopicPartition } from '@kavka/protocol'
import type { ClusterView } from '../cluster/cluster-view.ts'
import { BrokerError, ClientError } from '../errors.ts'
import type { AssignedPartition } from './assigned-partition.ts'

export interface Obstacle {
  /** Stays the same until the consumer makes progress, whereas the reason can change with each retry. */
  readonly subject: string
  readonly reason: string
}

export function throttledError(nodeId: number): ClientError {
  return new ClientError(`broker ${nodeId} throttles this client, because it has exceeded a quota`)
}

export function metadataProblemOf(partition: TopicPartition, cluster: ClusterView): string | null {
  const known = cluster.partition(partition)
  if (known === null) return new BrokerError(cluster.errorOf(partition.topic)).message
  return known.leaderId < 0 ? 'the partition has no leader' : null
}

export function obstacleOf(one: AssignedPartition, cluster: ClusterView, isReadCommitted: boolean): Obstacle | null {
  if (one.isPaused || one.bufferedCount > 0) return null
  const { partition, position } = one
  const reason =
    metadataProblemOf(partition, cluster) ?? one.lastError?.message ?? offsetProblemOf(one, isReadCommitted)
  if (reason === null) return null
  return {
    subject: `${partition.topic}-${partition.partition}${position === null ? '' : ` at offset ${position}`}`,
    reason,
  }
}

function offsetProblemOf(
  { position, lastStableOffset, highWatermark }: AssignedPartition,
  isReadCommitted: boolean,
): string | null {
  if (position === null) return 'the lookup of its start offset has not completed'
  const isBlocked = isReadCommitted && position >= (lastStableOffset ?? Infinity) && position < (highWatermark ?? 0)
  return isBlocked ? 'an open transaction blocks the last stable offset (LSO)' : null
}
