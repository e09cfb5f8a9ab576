/** Stops at a gap from which the source may have removed a tombstone or marker for a copied record. */
import type { LinkedPartitionRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { lowestSetting } from '../source/broker-setting.ts'
import { isTopicDenial } from '../source/permissions.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import { ANY_REPLICA, SEVERAL_REPLICAS } from './led-partition.ts'
import type { LedPartition, Route } from './led-partition.ts'

const RETENTION_VALID_MS = 5_000

/** Returns true if the copy may pass the gap that ends at `gapEnd`. */
export async function passesGap(led: LedPartition, route: Route, gapEnd: number, fetched: Fetched): Promise<boolean> {
  if (led.position <= led.startOffset) return true
  const isKnown = await readRetention(led, route, fetched)
  if (!led.isCopying) return false
  if (!mayHideTombstone(led, gapEnd, isKnown ? led.deleteRetentionMs : 0)) return true
  await stopForTombstones(led, fetched.data.highWatermark, isKnown)
  return false
}

/** The runner copies a lower value only later, or never if the source denies it. Returns false after a denial. */
async function readRetention(led: LedPartition, route: Route, { client, sentMs }: Fetched): Promise<boolean> {
  if (sentMs - route.retentionReadMs < RETENTION_VALID_MS) return true
  const read = await attempt(() => lowestSetting(client, route.brokerId, led.topic.name, 'delete.retention.ms'))
  if (!read.ok && isTopicDenial(read.error)) return false
  if (!read.ok) throw read.error
  led.lowerRetention(read.value)
  route.retentionReadMs = led.ports.scheduler.monotonicMs()
  return true
}

function mayHideTombstone(led: LedPartition, gapEnd: number, retentionMs: number): boolean {
  const isExpired = (timeMs: number): boolean => led.ports.calendar.wallMs() - timeMs >= retentionMs
  // `skip` accepts missing tombstones, but no missing marker. The producer's next one would decide its transaction.
  const mayHideMarker = led.hasOpenTransaction && isExpired(led.transactionFreeMs)
  return isExpired(led.tombstonesMs) && (gapEnd > led.record.acceptedOffset || mayHideMarker)
}

/**
 * A source can have a value together with its expired tombstone, and remove both while a first copy is between them.
 * In Kafka, a full offset map, a horizon from another replica and KAFKA-4545 cause that. Any broker can repair a
 * segment with the records of a less compacted replica. Only a comparison of the keys shows the result.
 * Kafka can also have removed a commit marker without its records (KAFKA-8351), which affects even a single fetch.
 */
export function needsVerification(led: LedPartition, { gapEnd, hasTransactions }: FetchedRun): boolean {
  const mayDiffer = gapEnd >= 0 && (led.position > led.startOffset || hasTransactions)
  return mayDiffer && isFirstCopy(led.record) && !led.hasBeenComplete
}

/** True until a leader has stored that the log has been complete since it was last empty. */
export function isFirstCopy({ tombstonesBrokerId }: LinkedPartitionRecord): boolean {
  return tombstonesBrokerId !== ANY_REPLICA
}

function stopForTombstones(led: LedPartition, sourceEnd: number, isRetentionKnown: boolean): Promise<void> {
  const cause =
    led.tombstonesMs < 0
      ? 'and the copy has gone back to that offset after a loss of records or a rewind'
      : led.record.tombstonesBrokerId === SEVERAL_REPLICAS
        ? 'and its leader has changed before the copy was complete. Each replica compacts at its own time'
        : `while the copy was behind for longer than delete.retention.ms (${led.deleteRetentionMs}). The link uses the lowest value that it has seen on any broker of the source`
  const denial = "and the link's principal lacks DescribeConfigs on the topic, so delete.retention.ms is unknown"
  const message = `The source has compacted offsets from ${led.position} on ${isRetentionKnown ? cause : denial}. Tombstones and transaction markers may be missing`
  if (!led.hasOpenTransaction) return led.stop('tombstones', message, sourceEnd)
  return led.stop('tombstones', `${message}. The outcome of an open transaction is unknown, so skip is not possible`)
}
