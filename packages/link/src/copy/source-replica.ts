/**
 * Each replica of the source compacts its log at its own time. One can still have a record whose tombstone or abort
 * marker another has long removed. A copy that began with an empty log is therefore safe only in the log of one
 * replica, until it has been complete.
 */
import type { PartitionUpdate } from '@kavka/controller'
import { ANY_REPLICA, SEVERAL_REPLICAS } from './led-partition.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { localBatch } from './shared-history.ts'
import { allowsGaps } from './source-gaps.ts'

/** How far a producer's timestamps may be ahead. It is Kafka's default for `message.timestamp.after.max.ms`. */
const CLOCK_SKEW_MS_MAX = 3_600_000
/** Kafka's default for `delete.retention.ms`. */
const DEFAULT_RETENTION_MS = 86_400_000

/** Call it before an append. Returns true if the record's `tombstonesMs` holds for the route's replica. */
export async function followReplica(led: LedPartition, route: Route): Promise<boolean> {
  const { view, position } = led
  const { brokerId } = route
  const { tombstonesBrokerId } = led.record
  if (brokerId === tombstonesBrokerId) return true
  // A new copy may not have the source's cleanup policy yet.
  const mayNeedTombstones = allowsGaps(led, route) || led.lag.completeMs === null
  if (position === led.startOffset)
    return !mayNeedTombstones || led.update({ tombstonesBrokerId: brokerId, unverifiedVersion: -1 })
  if (tombstonesBrokerId < 0) return true
  // The new time must hold for every later leader of the copy.
  if (view.highWatermark < position) return false
  const fields = await timeForAllReplicas(led)
  if (!led.isCopying) return false
  led.emptyMs = -1
  return led.update({ ...fields, tombstonesOffset: position })
}

/** The source appended all uncopied records after the copy was last complete, and after the last copied batch. */
async function timeForAllReplicas(led: LedPartition): Promise<PartitionUpdate['fields']> {
  if (led.hasBeenComplete) return { tombstonesMs: Math.floor(led.lag.confirmedMs), tombstonesBrokerId: ANY_REPLICA }
  const { tombstonesMs } = led
  const writtenMs = (await lateTimestampOf(led)) - CLOCK_SKEW_MS_MAX
  // A value above the default may have been set only after the new leader had removed tombstones.
  const mayBeRaised = led.view.log.config.deleteRetentionMs > DEFAULT_RETENTION_MS
  const isCredible = !mayBeRaised && writtenMs > 0 && writtenMs <= led.ports.calendar.wallMs()
  return { tombstonesMs: Math.min(tombstonesMs, isCredible ? writtenMs : 0), tombstonesBrokerId: SEVERAL_REPLICAS }
}

/** Compaction can have emptied the last batches, so the search goes back in growing steps. 0 if it finds no record. */
async function lateTimestampOf(led: LedPartition): Promise<number> {
  const { position, view } = led
  for (let distance = 1; ; distance *= 2) {
    const offset = Math.max(view.log.logStartOffset, position - distance)
    const [first] = (await localBatch(led, offset)) ?? []
    if (first !== undefined || offset <= view.log.logStartOffset || !led.isCopying) return first?.timestamp ?? 0
  }
}
