/** The recipient and the timeouts of a CheckBucket request. */
import type { KafkaClient } from '@kavka/client'
import { UsageError } from '../../usage-error.ts'

/** A request takes a few seconds, but the store's retries and the download quota can prolong its last step. */
const TIMEOUT_MS = 600_000

export const REQUEST_LIMITS = { timeoutMs: TIMEOUT_MS, requestTimeoutMs: TIMEOUT_MS, shouldGiveUp: () => true }

export async function chooseBroker(client: KafkaClient, via: number | undefined): Promise<number> {
  const running = (await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number)
  const broker = via ?? Math.min(...running)
  if (!running.includes(broker)) throw new UsageError(`kavka: broker ${broker} is not running`)
  return broker
}
