/** Validates the positions of readers that know the leader epochs of another history. */
import { endOfEpoch } from '@kavka/controller'
import type { ForeignEpochs } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { LeaderEpochAnswer, PartitionView } from '@kavka/replication'
import type { PartitionLog } from '@kavka/storage'

type Replica = Pick<PartitionView, 'log' | 'lineage'>

export function acceptsPosition(replica: Replica, offset: number, lastEpoch: number): boolean {
  // A consumer that comes from the source of a link waits until its records arrive.
  if (lastEpoch < 0) return replica.lineage.access === 'read-only'
  return offset <= (clientEpochEnd(replica, lastEpoch)?.endOffset ?? -1)
}

export function clientEpochEnd({ log, lineage }: Replica, epoch: number): LeaderEpochAnswer | null {
  const epochs = lineage.foreignEpochs.find(({ firstEpoch }) => epoch < firstEpoch)
  return epoch < 0 || epochs === undefined ? null : found(epoch, foreignEnd(epochs, epoch, log))
}

/** The link of another cluster has only epochs of this log, or the one that a reversal gives the shared records. */
export function linkEpochEnd({ log, lineage }: Replica, epoch: number): LeaderEpochAnswer | null {
  // A second standby keeps its records until this log is complete again.
  if (log.highWatermark < lineage.recopyEndOffset)
    return { errorCode: ErrorCode.OFFSET_NOT_AVAILABLE, leaderEpoch: -1, endOffset: -1 }
  if (epoch < 0) return null
  const epochs = lineage.foreignEpochs.find(({ isShared }) => isShared)
  // The link must also learn that a rewind has emptied the log, which can then lack tombstones.
  if (epochs !== undefined && epoch <= epochs.formerEpoch)
    return found(epoch, Math.min(foreignEnd(epochs, epoch, log), localEnd(log, epochs.formerEpoch)))
  if (epochs !== undefined && epoch === epochs.firstEpoch - 1) return found(epoch, foreignEnd(epochs, epoch, log))
  // Unlike a consumer, the link also gets an end below the log start offset.
  const end = log.endOffsetForEpoch(epoch as LeaderEpoch)
  return end && found(end.epoch, end.endOffset)
}

function foreignEnd(epochs: ForeignEpochs, epoch: number, log: PartitionLog): number {
  if (epoch > epochs.formerEpoch) return Math.min(epochs.endOffset, localEnd(log, epochs.cutoverEpoch))
  // Another standby must learn that a gap, a reversal or an election has replaced records that it has copied from here.
  const own = epoch < epochs.formerEpoch ? log.endOffsetForEpoch(epoch as LeaderEpoch) : null
  const isKnown = own?.epoch === epoch && own.endOffset > log.logStartOffset
  return Math.min(endOfEpoch(epochs.formerEnds, epoch), isKnown ? own.endOffset : Infinity)
}

function localEnd(log: PartitionLog, epoch: number | null): number {
  return epoch === null ? Infinity : (log.endOffsetForEpoch(epoch as LeaderEpoch)?.endOffset ?? Infinity)
}

function found(leaderEpoch: number, endOffset: number): LeaderEpochAnswer {
  return { errorCode: ErrorCode.NONE, leaderEpoch, endOffset }
}
