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
  const uploadedEnd = tierOf(ports.image(), record.topicId)?.partitions.get(record.partition)?.endOffset ?? 0
  const neededOffset = Math.max(view.log.logStartOffset, record.groupStartOffset, uploadedEnd)
  return view.replicas.flatMap((brokerId) => {
    const stored = record.replicaStarts.find((one) => one.brokerId === brokerId)
    // After its first fetch, `deletedOffsets` describes a new leader.
    if (brokerId === view.leaderId) return (fetchedMs === null ? stored : undefined) ?? []
    const startOffset = view.followerStartOffset(brokerId) ?? stored?.startOffset ?? 0
    const lacksUpTo = Math.min(startOffset < 0 ? Infinity : startOffset, record.formerEndOffset)
    return lacksUpTo > neededOffset ? { brokerId, startOffset } : []
  })
}
