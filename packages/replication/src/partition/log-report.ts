/** Describes a replica's log for an election outside the ISR and ELR. */
import { ReplicaLogState, UNASSIGNED_DIRECTORY } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import type { LeaderEpoch, ReportReplicaLogsRequestReplicaLog, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'

export type LogReport = ReportReplicaLogsRequestReplicaLog

/** `opened` is null if the replica is offline. */
export function logReportOf(
  topicId: Uuid,
  { partition, partitionEpoch }: PartitionRegistration,
  opened: PartitionLog | null,
  health: { readonly isIntact: boolean; readonly isRebuilding: boolean; readonly directory: Uuid | null },
): LogReport {
  // An election compares only logs whose end is known. The failed disk behind a rebuild, or the blocks that recovery
  // could not read, may have later records.
  const log = health.isRebuilding || opened?.awaitsRecovery === true ? null : opened
  const lastEpoch = log?.latestEpoch ?? -1
  const previous = lastEpoch > 0 ? log!.endOffsetForEpoch((lastEpoch - 1) as LeaderEpoch) : null
  const state = health.isIntact ? ReplicaLogState.INTACT : ReplicaLogState.CORRUPT
  const isEmpty = log?.logEndOffset === 0
  const hasLostFiles = isEmpty && log.isReplacement
  return {
    topicId,
    partitionIndex: partition,
    partitionEpoch,
    state: log === null ? ReplicaLogState.OFFLINE : state,
    directoryId: health.directory ?? UNASSIGNED_DIRECTORY,
    lastEpoch,
    lastEpochStartOffset: previous?.endOffset ?? 0,
    endOffset: log?.logEndOffset ?? 0,
    highWatermark: log?.highWatermark ?? 0,
    wasAlwaysEmpty: isEmpty && !hasLostFiles,
    hasLostFiles,
  }
}
