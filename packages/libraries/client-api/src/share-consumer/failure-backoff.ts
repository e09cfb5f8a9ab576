import { REDELIVERY_BACKOFF_MS_MAX, redeliveryBackoffMs } from '@kavka/protocol'

/** Covers the default delivery limit. */
const DOUBLING_DELIVERIES = 4

/**
 * Returns how long a member holds a failed record. In a group without a delivery limit, the broker adds its own
 * backoff, and the sum never falls. A held record counts as in flight and can block new ones, so the member's share
 * shrinks when the broker's is large enough.
 */
export function holdMsOf(deliveryCount: number, failureBackoffMs: number): number {
  const ownMs = failureBackoffMs * 2 ** (Math.min(deliveryCount, DOUBLING_DELIVERIES) - 1)
  if (deliveryCount <= DOUBLING_DELIVERIES) return ownMs
  const sumMaxMs = Math.max(REDELIVERY_BACKOFF_MS_MAX, ownMs + redeliveryBackoffMs(DOUBLING_DELIVERIES))
  return Math.min(ownMs, sumMaxMs - redeliveryBackoffMs(deliveryCount))
}
