/** Describes a replica in the trash for the controller, including the outcomes of its open transactions. */
import { markerEpochOf, restoreEpochOf, trashedOutcomeOf } from '@kavka/controller'
import type { RestoredPartition, TrashEntry } from '@kavka/controller'
import type { NodeId, TrashReportRecord } from '@kavka/protocol'
import type { ProducerStateView, TrashedReplica, VerifiedReplica } from '@kavka/storage'

export type ReportedReplica = TrashReportRecord['replicas'][number]

export interface Verification {
  readonly brokerId: NodeId
  readonly entry: TrashEntry
  /** The topic's partitions as of its previous restore, if it had one. */
  readonly previous: readonly RestoredPartition[]
  /** Every transaction from before the deletion has timed out, so one without an outcome is a hanging transaction. */
  readonly isOverdue: boolean
  /** The topic was a linked one, so no coordinator of this cluster knows its transactions. */
  readonly isCopy: boolean
}

/** Describes a replica from its manifest, without reading its log. */
export function unverifiedReplica(replica: TrashedReplica): ReportedReplica {
  const { partition, directoryId, sizeBytes, logStartOffset, endOffset, isRecovered, isCorrupt } = replica
  return {
    partition,
    directoryId,
    sizeBytes,
    logStartOffset,
    endOffset,
    isRecovered,
    isIntact: !isCorrupt,
    isReadable: false,
    lastEpoch: -1,
    hasNewMarkers: false,
    newMarkerCount: 0,
    openTransactions: 0,
    markers: [],
  }
}

export function verifiedReplica(verification: Verification, replica: VerifiedReplica): ReportedReplica {
  const { brokerId, entry } = verification
  const { log, partition } = replica
  const trashed = entry.topic.partitions[partition]
  // No checksum covers the leader epoch of a batch.
  if (log === null || trashed?.replicas.includes(brokerId) !== true || log.lastEpoch >= restoreEpochOf(trashed))
    return { ...unverifiedReplica(replica), isIntact: false }
  const markers = log.openTransactions.flatMap((producer) => {
    const outcome = outcomeOf(verification, partition, producer)
    const { producerId, producerEpoch } = producer
    const coordinatorEpoch = Math.max(0, producer.coordinatorEpoch)
    return outcome === null ? [] : [{ producerId, producerEpoch, coordinatorEpoch, isCommitted: outcome === 'commit' }]
  })
  // Replicas are compared without the markers that version 0.3.0 wrote when it verified them.
  const hasNewMarkers = log.lastEpoch === markerEpochOf(trashed, brokerId)
  const endOffset = hasNewMarkers ? log.lastEpochStartOffset : log.endOffset
  return {
    ...unverifiedReplica(replica),
    isIntact: !replica.isCorrupt && log.problem === null && log.endOffset >= replica.endOffset,
    isReadable: true,
    lastEpoch: hasNewMarkers ? log.previousEpoch : log.lastEpoch,
    endOffset,
    hasNewMarkers,
    newMarkerCount: log.endOffset - endOffset,
    openTransactions: log.openTransactions.length - markers.length,
    markers,
  }
}

/** Returns null while the transaction may still be running. */
function outcomeOf(
  { brokerId, entry, previous, isOverdue, isCopy }: Verification,
  partition: number,
  { producerId, producerEpoch, currentTransactionStartOffset }: ProducerStateView,
): 'commit' | 'abort' | null {
  // The open transaction of a lagging replica may be an earlier one, whose outcome is not recorded.
  if (!entry.topic.partitions[partition]!.eligible.includes(brokerId)) return 'abort'
  const restored = previous[partition]
  // The topic was deleted again before this replica had the markers of the previous restore.
  if (restored !== undefined && currentTransactionStartOffset < restored.endOffset)
    return restored.markers.some((one) => one.producerId === producerId && one.isCommitted) ? 'commit' : 'abort'
  const outcome = trashedOutcomeOf(entry, producerId, partition)
  if (outcome === null) return isOverdue || isCopy ? 'abort' : null
  // With transaction.version=2, the end of a transaction bumps the epoch.
  const isSameTransaction = outcome.producerEpoch === producerEpoch || outcome.producerEpoch === producerEpoch + 1
  return outcome.isCommitted && isSameTransaction ? 'commit' : 'abort'
}
