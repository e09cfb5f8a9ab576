import { offsetRetentionStartMs } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { redriveGroupOf } from '@kavka/protocol'
import type { GroupRules } from '../group-rules.ts'
import type { CommittedOffset, GroupOffsets } from './committed-offsets.ts'
import { isTrashedName } from './trashed-names.ts'

/** Returns the partitions whose offsets have expired, excluding those with a transactional or in-flight commit. */
export function expiredOffsets(
  group: GroupRules,
  offsets: GroupOffsets,
  wallMs: number,
  retentionMs: number,
  image: MetadataImage,
): (readonly [topic: string, partition: number])[] {
  const expired: (readonly [string, number])[] = []
  for (const [topic, partitions] of offsets.topics()) {
    if (group.isReading(topic) || group.keepsOffsetsOf?.(topic) === true || isTrashedName(topic)) continue
    // Without these offsets, the next redrive would send the whole DLQ again. The offsets are deleted together with the
    // topic.
    if (group.groupId === redriveGroupOf(topic)) continue
    if (wallMs - offsetRetentionStartMs(image, topic) < retentionMs) continue
    for (const [partition, committed] of partitions) {
      if (!isExpired(group, committed, wallMs, retentionMs)) continue
      if (offsets.hasPendingTransaction(topic, partition) || offsets.isInFlight(topic, partition)) continue
      expired.push([topic, partition])
    }
  }
  return expired
}

function isExpired(group: GroupRules, committed: CommittedOffset, wallMs: number, retentionMs: number): boolean {
  const start = group.retentionStartMs(committed)
  if (start === null) return false
  // A retention time requested by the client (v2–4) overrides the broker's.
  if (committed.expireTimestampMs >= 0) return wallMs >= committed.expireTimestampMs
  return wallMs - start >= retentionMs
}
