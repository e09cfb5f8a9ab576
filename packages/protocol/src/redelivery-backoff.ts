/** The broker's backoff in a share group without a delivery limit. The share consumer adapts its own to it. */
import { exponentialBackoffMs } from '@kavka/kernel'

/** The first redelivery is immediate, because a member that leaves also releases records that it has not tried. */
export const BACKOFF_FROM_COUNT = 2
export const REDELIVERY_BACKOFF_MS_MAX = 30_000
const BACKOFF_MS_MIN = 250

/** Returns the delay after the delivery with this count has failed. */
export function redeliveryBackoffMs(deliveryCount: number): number {
  if (deliveryCount < BACKOFF_FROM_COUNT) return 0
  return exponentialBackoffMs(deliveryCount - BACKOFF_FROM_COUNT, BACKOFF_MS_MIN, REDELIVERY_BACKOFF_MS_MAX)
}
