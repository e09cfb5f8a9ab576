/** Finds a record by timestamp within a batch. Pure. */
import { openRecords } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { TimestampedOffset } from '../../partition-log.ts'
import type { BatchView } from './batch-view.ts'

/** Selects the first record at or after `offsetMin` whose timestamp is within the inclusive bounds. */
export interface TimestampQuery {
  readonly fromMs: number
  readonly toMs: number
  readonly offsetMin: number
  readonly decompressedBytesMax: number
}

export type TimestampMatch =
  | { readonly kind: 'found'; readonly record: TimestampedOffset }
  | { readonly kind: 'none' }
  | { readonly kind: 'too-large' }

/** A batch with unreadable records has no match. The log stores and serves whatever a leader accepted. */
export function searchBatch(batch: BatchView, query: TimestampQuery): TimestampMatch {
  const opened = openRecords(batch.buffer, batch.position, query)
  if (!opened.ok) return { kind: opened.error.kind === 'too-large' ? 'too-large' : 'none' }
  const cursor = opened.value
  const leaderEpoch = batch.leaderEpoch >= 0 ? (batch.leaderEpoch as LeaderEpoch) : null
  while (cursor.next()) {
    const { timestamp: timestampMs, offset } = cursor
    if (timestampMs >= query.fromMs && timestampMs <= query.toMs && offset >= query.offsetMin)
      return { kind: 'found', record: { offset: offset as Offset, timestampMs, leaderEpoch } }
  }
  return { kind: 'none' }
}
