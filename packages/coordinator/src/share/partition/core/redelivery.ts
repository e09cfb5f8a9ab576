/**
 * The policy for records that fail in a group without a delivery limit. They are redelivered with a growing backoff,
 * and do not keep other records from being delivered.
 */
import { BACKOFF_FROM_COUNT, redeliveryBackoffMs } from '@kavka/protocol'
import type { FailingRecords } from '@kavka/protocol'
import { DELAYED_RECORDS_MAX } from './delays.ts'
import { DeliveryState, isSettled, lengthOf } from './delivery-runs.ts'
import type { DeliveryRuns } from './delivery-runs.ts'
import type { ShareSettings } from './share-settings.ts'

/** The count is an int16 on the wire and in the stored state. */
const DELIVERY_COUNT_MAX = 32_767
/** Records that are due within one step share a deadline. */
const STEP_MS = 50
/** A record is reported after this many failed deliveries. */
const REPORTED_FAILURES = 3

export function nextDeliveryCount(deliveryCount: number): number {
  return Math.min(deliveryCount + 1, DELIVERY_COUNT_MAX)
}

export function isUnlimited({ deliveryCountMax }: ShareSettings): boolean {
  return deliveryCountMax === Infinity
}

/** Returns the time of the next delivery after a failed one, or null if the record is available at once. */
export function backoffEndMs(deliveryCount: number, settings: ShareSettings, nowMs: number): number | null {
  if (!isUnlimited(settings) || deliveryCount < BACKOFF_FROM_COUNT) return null
  return Math.ceil((nowMs + redeliveryBackoffMs(deliveryCount)) / STEP_MS) * STEP_MS
}

/** Returns how many more records may be delivered for the first time. */
export function roomForNew(runs: DeliveryRuns, settings: ShareSettings): number {
  const waiting = waitingOf(runs, settings)
  return waiting < DELAYED_RECORDS_MAX ? settings.recordLocksMax - (runs.unsettled - waiting) : 0
}

/** The records that do not count as in flight. */
function waitingOf(runs: DeliveryRuns, settings: ShareSettings): number {
  return runs.delayed + (isUnlimited(settings) ? runs.dueRetries : 0)
}

/** Returns null if no record keeps failing, or if the delivery limit will end such records. */
export function failingRecords(runs: DeliveryRuns, settings: ShareSettings): FailingRecords | null {
  if (!isUnlimited(settings)) return null
  const failing = runs.all().filter((run) => {
    const failures = run.deliveryCount - Number(run.state === DeliveryState.acquired)
    return !isSettled(run) && failures >= REPORTED_FAILURES
  })
  if (failing.length === 0) return null
  return {
    count: failing.reduce((sum, run) => sum + lengthOf(run), 0),
    firstOffset: failing[0]!.firstOffset,
    deliveryCount: failing[0]!.deliveryCount,
    blocksNewRecords: waitingOf(runs, settings) >= DELAYED_RECORDS_MAX,
  }
}
