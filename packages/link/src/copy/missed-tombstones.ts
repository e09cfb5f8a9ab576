/** Stops at a gap from which the source may have removed a tombstone or marker for a copied record. */
import type { LinkedPartitionRecord } from '@kavka/protocol'
import { ANY_REPLICA, SEVERAL_REPLICAS } from './led-partition.ts'
import type { LedPartition } from './led-partition.ts'

export function mayHideTombstone(led: LedPartition, gapEnd: number): boolean {
  if (gapEnd < 0 || led.position <= led.startOffset) return false
  const isExpired = (timeMs: number): boolean => led.ports.calendar.wallMs() - timeMs >= led.deleteRetentionMs
  // `skip` accepts missing tombstones, but no missing marker. The producer's next one would decide its transaction.
  const mayHideMarker = led.hasOpenTransaction && isExpired(led.transactionFreeMs)
  return isExpired(led.tombstonesMs) && (gapEnd > led.record.acceptedOffset || mayHideMarker)
}

/** Returns true if the gap cannot be judged yet. The next route reads the setting again. */
export function awaitsRetention(led: LedPartition, gapEnd: number): boolean {
  if (gapEnd < 0 || led.position <= led.startOffset || led.retentionError === null) return false
  led.fail(`The copy waits at a gap, because the source may have removed tombstones there. ${led.retentionError}`)
  return true
}

/**
 * A source can have a value together with its expired tombstone, and remove both while a first copy is between them.
 * In Kafka, a full offset map, a horizon from another replica and KAFKA-4545 cause that. Any broker can repair a
 * segment with the records of a less compacted replica. Only a comparison of the keys shows the result.
 */
export function needsVerification(led: LedPartition, gapEnd: number): boolean {
  return gapEnd >= 0 && led.position > led.startOffset && isFirstCopy(led.record) && !led.hasBeenComplete
}

/** True until a leader has stored that the log has been complete since it was last empty. */
export function isFirstCopy({ tombstonesBrokerId }: LinkedPartitionRecord): boolean {
  return tombstonesBrokerId !== ANY_REPLICA
}

export function stopForTombstones(led: LedPartition, sourceEnd: number): Promise<void> {
  const cause =
    led.tombstonesMs < 0
      ? 'and the copy has gone back to that offset after a loss of records or a rewind'
      : led.record.tombstonesBrokerId === SEVERAL_REPLICAS
        ? 'and its leader has changed before the copy was complete. Each replica compacts at its own time'
        : `while the copy was behind for longer than delete.retention.ms (${led.deleteRetentionMs})`
  const message = `The source has compacted offsets from ${led.position} on ${cause}. Tombstones and transaction markers may be missing`
  if (!led.hasOpenTransaction) return led.stop('tombstones', message, sourceEnd)
  return led.stop('tombstones', `${message}. The outcome of an open transaction is unknown, so skip is not possible`)
}
