/** Reads batches from a replica in any role, for a leader that repairs its log (`partition/leader-repair.ts`). */
import { maxOf } from '@kavka/kernel'
import { ErrorCode, leaderEpoch, offset } from '@kavka/protocol'
import type { MissingBatches, PartitionLog, ReplicaBatches } from '@kavka/storage'

const BYTES_MAX = 1024 * 1024

/** `log` is null if the replica is offline or does not exist yet. */
export async function readReplicaBatches(log: PartitionLog | null, missing: MissingBatches): Promise<ReplicaBatches> {
  if (log === null) return { kind: 'unknown' }
  const { firstOffset } = missing
  const endOffset = Math.min(missing.endOffset, sharedEnd(log, missing))
  if (firstOffset >= endOffset) return { kind: 'none' }
  const startOffset = offset(Math.max(firstOffset, log.logStartOffset))
  const read = await log.read({
    startOffset,
    endOffsetMax: offset(endOffset),
    bytesMax: BYTES_MAX,
    minimum: 'at-least-one-batch',
  })
  if (read.kind === 'offset-out-of-range') return { kind: 'unknown' }
  if (read.kind === 'failed') {
    const isDamaged = read.errorCode === ErrorCode.CORRUPT_MESSAGE || log.corruption !== null
    if (!isDamaged || sharedEnd(log, missing) < endOffset) return { kind: 'unknown' }
    const found = log.repair?.intactBatches({ firstOffset: startOffset, endOffset })
    return found ?? { kind: 'none' }
  }
  const records = Buffer.concat(read.records)
  read.memory?.giveBack()
  // The log may have been truncated and rewritten during the read.
  if (sharedEnd(log, missing) < endOffset) return { kind: 'unknown' }
  return records.length === 0 ? { kind: 'none' } : { kind: 'batches', records }
}

/** Two logs that both have a leader epoch are equal up to the lower of its two end offsets (KIP-101). */
function sharedEnd(log: PartitionLog, { leaderEpochs }: MissingBatches): number {
  const ends = leaderEpochs.map((epoch) => {
    const known = log.endOffsetForEpoch(leaderEpoch(epoch))
    return known?.epoch === epoch ? known.endOffset : 0
  })
  return maxOf(ends, 0)
}
