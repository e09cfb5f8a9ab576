/**
 * The source removes a tombstone or a transaction marker after `delete.retention.ms`. A gap is therefore safe only
 * within that time of a moment at which the log was complete or empty.
 */
import type { TombstoneCoverage } from '@kavka/controller'
import { attempt } from '../attempts.ts'
import { lowestSetting } from '../source/broker-setting.ts'
import { isTopicDenial } from '../source/permissions.ts'
import type { Fetched } from './fetched-run.ts'
import type { LedPartition } from './led-partition.ts'
import type { Route } from './route.ts'

const RETENTION_VALID_MS = 5_000
const CHECKPOINT_MS_MIN = 5_000

/** Returns true if the copy may pass the gap that ends at `gapEnd`. */
export async function passesGap(led: LedPartition, route: Route, gapEnd: number, fetched: Fetched): Promise<boolean> {
  if (led.position <= led.startOffset) return true
  const sourceMs = await sourceRetentionMs(led, route, fetched)
  if (!led.isCopying) return false
  const coveredMs = Math.max(storedMs(led), led.lag.coveredMs)
  const { raisedAtMs, formerRetentionMs } = led.topic
  const formerMs = coveredMs < raisedAtMs ? formerRetentionMs : Infinity
  const retentionMs = Math.min(led.view.log.config.deleteRetentionMs, sourceMs ?? 0, formerMs)
  const isExpired = (timeMs: number): boolean => led.ports.calendar.wallMs() - timeMs >= retentionMs
  // `skip` accepts missing tombstones, but no missing marker. The producer's next one would decide its transaction.
  const mayHideMarker = led.hasOpenTransaction && isExpired(route.transactionFreeMs ?? -1)
  if (!isExpired(coveredMs) || (gapEnd <= (led.proof.acceptedOffset ?? -1) && !mayHideMarker)) return true
  const cause =
    sourceMs === null
      ? "and the link's principal lacks DescribeConfigs on the topic, so delete.retention.ms is unknown"
      : coveredMs < 0
        ? 'and the copy has gone back to that offset after a loss of records or a rewind'
        : `while the copy was behind for longer than delete.retention.ms (${retentionMs})`
  const message = `The source has compacted offsets from ${led.position} on ${cause}. Tombstones and transaction markers may be missing`
  await (led.hasOpenTransaction
    ? led.stop('tombstones', `${message}. The outcome of an open transaction is unknown, so skip is not possible`)
    : led.stop('tombstones', message, fetched.data.highWatermark))
  return false
}

/** The runner copies a lower value only later. Returns null if the source denies the request. */
async function sourceRetentionMs(led: LedPartition, route: Route, { client, sentMs }: Fetched): Promise<number | null> {
  const known = route.retention
  if (known !== null && sentMs - known.readMs < RETENTION_VALID_MS) return known.valueMs
  const read = await attempt(() => lowestSetting(client, route.brokerId, led.topic.name, 'delete.retention.ms'))
  if (!read.ok && isTopicDenial(read.error)) return null
  if (!read.ok) throw read.error
  route.retention = { valueMs: read.value, readMs: led.ports.scheduler.monotonicMs() }
  return read.value
}

/** This leader's knowledge, if it is newer than the stored one. */
export function newerCoverage(led: LedPartition): TombstoneCoverage | null {
  const timeMs = led.lag.coveredMs
  return timeMs > storedMs(led) ? { timeMs, offset: led.view.highWatermark } : null
}

/** An old stored time would make the next leader stop without a cause. */
export function isCoverageDue(led: LedPartition): boolean {
  const [stored, observed] = [storedMs(led), led.lag.coveredMs]
  const { raisedAtMs } = led.topic
  if (stored < raisedAtMs && raisedAtMs <= observed) return true
  const retentionMs = Math.min(led.view.log.config.deleteRetentionMs, led.route?.retention?.valueMs ?? Infinity)
  return observed - stored > Math.max(CHECKPOINT_MS_MIN, retentionMs / 4)
}

/** -1 if the time is unknown. An unclean election can take the log back below the offset of that time. */
function storedMs({ proof: { tombstones }, position }: LedPartition): number {
  return tombstones === null || position < tombstones.offset ? -1 : tombstones.timeMs
}
