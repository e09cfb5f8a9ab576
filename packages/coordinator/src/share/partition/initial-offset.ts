/** Resolves `share.auto.offset.reset` for a partition that the group has not consumed yet. */
import { parseIsoDuration } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { ShareGroupConfig } from './share-group-config.ts'

const LATEST = -1
const EARLIEST = -2
const BY_DURATION = 'by_duration:'

export async function initialOffset(
  topicPartition: TopicPartition,
  { autoOffsetReset, isolation }: ShareGroupConfig,
  { replicas, wallMs }: { readonly replicas: Pick<ReplicaManager, 'listOffset'>; readonly wallMs: number },
): Promise<{ readonly offset: number } | { readonly errorCode: number }> {
  const offsetAt = (timestamp: number) =>
    replicas.listOffset({ topicPartition, timestamp, currentLeaderEpoch: -1, isolation })
  const found = await offsetAt(timestampOf(autoOffsetReset, wallMs))
  if (found.errorCode !== ErrorCode.NONE) return { errorCode: found.errorCode }
  if (found.offset >= 0) return { offset: found.offset }
  // No record is that recent, so start at the latest offset.
  const latest = await offsetAt(LATEST)
  return latest.errorCode === ErrorCode.NONE ? { offset: latest.offset } : { errorCode: latest.errorCode }
}

function timestampOf(reset: string, wallMs: number): number {
  if (reset === 'earliest') return EARLIEST
  if (!reset.startsWith(BY_DURATION)) return LATEST
  return Math.max(0, wallMs - (parseIsoDuration(reset.slice(BY_DURATION.length), 'plain') ?? 0))
}
