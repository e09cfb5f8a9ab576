/** The recipient and the timeouts of a CheckBucket request. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'

/** A request takes a few seconds, but the store's retries and the download quota can prolong its last step. */
const TIMEOUT_MS = 600_000

export const CHECK_BUCKET_LIMITS = { timeoutMs: TIMEOUT_MS, requestTimeoutMs: TIMEOUT_MS, shouldGiveUp: () => true }

export async function chooseBucketBroker(client: KafkaClient, via: number | undefined): Promise<number> {
  const running = (await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number)
  const broker = via ?? Math.min(...running)
  if (!running.includes(broker))
    throw new BrokerError(ErrorCode.BROKER_NOT_AVAILABLE, `broker ${broker} is not running`)
  return broker
}
