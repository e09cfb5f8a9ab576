/** The state of a replica's log as its broker reports it, and the order of such logs. */
import type { NodeId } from '@kavka/protocol'

/** The `State` field of a report. */
export const ReplicaLogState = { INTACT: 0, CORRUPT: 1, OFFLINE: 2 } as const

export const UNKNOWN_EPOCH = -1

export interface ReplicaLog {
  readonly replica: NodeId
  readonly lastEpoch: number
  readonly lastEpochStartOffset: number
  readonly endOffset: number
  readonly highWatermark: number
  readonly isIntact: boolean
  /** At most one of these two is true, and only for an empty log. Release 0.5.0 cannot tell them apart. */
  readonly wasAlwaysEmpty: boolean
  readonly hasLostFiles: boolean
  /** False if the metadata has another directory for the replica, for example because its disk was replaced. */
  readonly isOnKnownDisk: boolean
}

/** Positive if `one` is more complete. An empty log loses even if it was once elected and so has the later epoch. */
export function compareLogs(one: ReplicaLog, other: ReplicaLog): number {
  const hasEpochs = one.lastEpoch !== UNKNOWN_EPOCH && other.lastEpoch !== UNKNOWN_EPOCH
  return (
    Number(one.endOffset > 0) - Number(other.endOffset > 0) ||
    (hasEpochs ? one.lastEpoch - other.lastEpoch : 0) ||
    one.endOffset - other.endOffset ||
    Number(one.isIntact) - Number(other.isIntact)
  )
}

/** Whether `later` has a newer epoch that begins at an offset where `earlier` still has records. */
export function divergesFrom(later: ReplicaLog, earlier: ReplicaLog): boolean {
  return later.lastEpoch > earlier.lastEpoch && later.lastEpochStartOffset < earlier.endOffset
}

export function describeLog(log: ReplicaLog): string {
  const { replica, lastEpoch, endOffset, isIntact, isOnKnownDisk } = log
  const empty = log.hasLostFiles ? 'empty, files lost' : 'empty'
  // The metadata has no directory for a replica that it knows as corrupt.
  const disk = isOnKnownDisk ? '' : ', new log directory'
  const position = endOffset === 0 ? empty : `epoch ${lastEpoch}, end offset ${endOffset}`
  return `replica ${replica}: ${position}${isIntact ? disk : ', corrupt'}`
}
