/**
 * The throttle of placement operations. It is derived from the moves in the metadata instead of being written to
 * Kafka's throttle settings, so it ends with the move and never replaces a user's throttle. If both apply, both limit.
 */
import type { DynamicConfig } from '@kavka/broker'
import { isBeingMoved, rebuiltReplicaOf, runningOperation } from '@kavka/controller'
import type { Clock } from '@kavka/kernel'
import { nodeId } from '@kavka/protocol'
import type { NodeId, TopicPartition } from '@kavka/protocol'
import { ReplicationThrottle } from '@kavka/replication'
import type { ReplicationThrottles } from '@kavka/replication'

const ALL_REPLICAS = ['*']

/** Infinity unless an operation is running. */
function moveBytesPerSecond({ image, current }: DynamicConfig): number {
  const operation = runningOperation(image)
  return operation === null
    ? Infinity
    : operation.throttleBytesPerSecond || current.kavkaRebalanceThrottleBytesPerSecond
}

/** Infinity unless an operation that moves replicas between log directories is running. */
export function directoryMoveBytesPerSecond(dynamicConfig: DynamicConfig): number {
  const type = runningOperation(dynamicConfig.image)?.type
  return type === 'rebalance' || type === 'drain' ? moveBytesPerSecond(dynamicConfig) : Infinity
}

export function withMoveThrottles(
  throttles: ReplicationThrottles,
  dynamicConfig: DynamicConfig,
  clock: Clock,
): ReplicationThrottles {
  // A replica that only catches up after a restart is not throttled.
  const isMoved = ({ topic: name, partition }: TopicPartition, follower: NodeId): boolean => {
    const { image } = dynamicConfig
    if (image.placement.moves.size === 0) return false
    const topic = image.topics.byName.get(name)
    const registration = topic?.partitions[partition]
    if (registration === undefined) return false
    if (rebuiltReplicaOf(image, topic!.id, partition) === follower) return true
    return registration.addingReplicas.includes(follower) && isBeingMoved(image, topic!.id, registration)
  }
  const extended = (configured: ReplicationThrottles['leader']): ReplicationThrottles['leader'] => {
    const own = new ReplicationThrottle(
      { localId: nodeId(dynamicConfig.current.nodeId), windowMs: 1_000, windowsMax: 2 },
      { clock, bytesPerSecond: () => moveBytesPerSecond(dynamicConfig), replicasOf: () => ALL_REPLICAS },
    )
    return {
      waitMs: (partition, follower) =>
        Math.max(
          configured.waitMs(partition, follower),
          isMoved(partition.topicPartition, follower) ? own.waitMs(partition, follower) : 0,
        ),
      take: (partition, follower, sizeBytes) => {
        const isConfigured = configured.take(partition, follower, sizeBytes)
        return (isMoved(partition.topicPartition, follower) && own.take(partition, follower, sizeBytes)) || isConfigured
      },
    }
  }
  return { leader: extended(throttles.leader), follower: extended(throttles.follower) }
}
