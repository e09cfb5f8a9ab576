/**
 * Each replica has applied retention itself until the reversal, so a follower can lack old records that its leader has.
 * The metadata stores such replicas, because they can be down when a later leader reports them.
 */
import { tierOf } from '@kavka/controller'
import type { LinkedPartitionRecord } from '@kavka/protocol'
import type { LedPartition } from './led-partition.ts'

type ReplicaStarts = LinkedPartitionRecord['replicaStarts']

export function storeReplicaStarts(led: LedPartition): void {
  const { formerEpoch, replicaStarts: stored } = led.record
  if (formerEpoch < 0) return
  const replicaStarts = currentStarts(led)
  if (JSON.stringify(replicaStarts) !== JSON.stringify(stored)) led.run(() => led.update({ replicaStarts }))
}

function currentStarts({ view, record, ports, fetchedMs }: LedPartition): ReplicaStarts {
  const { topicId, partition, replicaStarts: stored } = record
  const { logStartOffset } = view.log
  const uploadedEnd = tierOf(ports.image(), topicId)?.partitions.get(partition)?.endOffset ?? 0
  const neededOffset = Math.max(logStartOffset, record.groupStartOffset, uploadedEnd)
  const adding = ports.image().topics.byId.get(topicId)?.partitions[partition]?.addingReplicas ?? []
  // Once such a replica has led, all logs start at its offset. `deletedOffsets` shows that loss only after a fetch.
  const elected = (fetchedMs === null ? stored : []).filter(
    ({ brokerId, startOffset }) => brokerId === view.leaderId || (startOffset >= 0 && startOffset <= logStartOffset),
  )
  const later = view.replicas.flatMap((brokerId) => {
    const own = stored.find((one) => one.brokerId === brokerId)
    if (brokerId === view.leaderId || (own !== undefined && elected.includes(own))) return []
    // A broker that is down during its removal and its new assignment keeps its log.
    const startOffset = view.followerStartOffset(brokerId) ?? own?.startOffset ?? (adding.includes(brokerId) ? -1 : 0)
    const lacksUpTo = Math.min(startOffset < 0 ? Infinity : startOffset, record.formerEndOffset)
    return lacksUpTo > neededOffset ? { brokerId, startOffset } : []
  })
  return [...elected, ...later]
}
