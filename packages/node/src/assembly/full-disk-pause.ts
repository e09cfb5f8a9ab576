/** Pauses the copy of a new replica before it fills its disk. This covers Kafka's own reassignments too. */
import { dirname } from 'node:path'
import type { DynamicConfig } from '@kavka/broker'
import { rebuiltReplicaOf } from '@kavka/controller'
import { roomForCopies } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { NodeId, TopicPartition } from '@kavka/protocol'
import type { ReplicationThrottles } from '@kavka/replication'
import type { LogManager } from '@kavka/storage'

const PAUSE_MS = 1_000

export function withFullDiskPause(
  { leader, follower }: ReplicationThrottles,
  dynamicConfig: Pick<DynamicConfig, 'image'>,
  logs: Pick<LogManager, 'get' | 'spaceOf'>,
  logger: Logger,
): ReplicationThrottles & { readonly pausedCount: () => number } {
  /** By partition name, a check whether the pause still holds. Nothing else reports a cancelled reassignment. */
  const pauses = new Map<string, () => boolean>()
  const paused = new WeakSet<object>()
  const isNew = ({ topic: name, partition }: TopicPartition, id: NodeId): boolean => {
    const { image } = dynamicConfig
    const topic = image.topics.byName.get(name)
    if (topic === undefined) return false
    const isAdded = topic.partitions[partition]?.addingReplicas.includes(id) === true
    return isAdded || rebuiltReplicaOf(image, topic.id, partition) === id
  }
  const mustPause = (topicPartition: TopicPartition): boolean => {
    const log = logs.get(topicPartition)
    if (log === null) return false
    const directory = dirname(log.directory)
    const space = logs.spaceOf(directory)
    if (space === null || roomForCopies(space) > 0) return false
    const partition = topicPartitionName(topicPartition)
    if (!paused.has(log))
      logger.warn(
        { event: 'replica-copy-paused', partition, directory, freeBytes: space.freeBytes },
        `Paused the copy of partition ${partition} because log directory ${directory} has only ${space.freeBytes} bytes free. Free some space, move the replica to another disk, or cancel the reassignment`,
      )
    paused.add(log)
    return true
  }
  const isPaused = (partition: TopicPartition, id: NodeId): boolean => isNew(partition, id) && mustPause(partition)
  return {
    leader,
    follower: {
      take: (partition, id, sizeBytes) => follower.take(partition, id, sizeBytes),
      waitMs: (partition, id) => {
        const { isr, topicPartition } = partition
        if (isr.includes(id) || !isPaused(topicPartition, id)) return follower.waitMs(partition, id)
        pauses.set(topicPartitionName(topicPartition), () => isPaused(topicPartition, id))
        return PAUSE_MS
      },
    },
    pausedCount: () => {
      for (const [name, holds] of pauses) if (!holds()) pauses.delete(name)
      return pauses.size
    },
  }
}
