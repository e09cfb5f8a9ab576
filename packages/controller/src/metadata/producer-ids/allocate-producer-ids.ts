/** AllocateProducerIds (67). Allocates a block of unique producer IDs to a broker. */
import type { AllocateProducerIdsRequest, AllocateProducerIdsResponse, Encodable, NodeId } from '@kavka/protocol'
import { ErrorCode } from '@kavka/protocol'
import type { Decision, DecisionContext } from '../decision.ts'
import { decided } from '../decision.ts'
import type { ProducerIdsRecord } from '../records.ts'

const PRODUCER_ID_BLOCK_SIZE = 1000
/** A cluster with older metadata skips this many IDs, because running producers may have IDs from the lost part. */
export const PRODUCER_ID_GAP = 100_000_000

/** A record that gives no block to a broker. */
export function producerIdsFrom(nextProducerId: number): ProducerIdsRecord {
  return { kind: 'producer-ids', brokerId: 0 as never, brokerEpoch: 0 as never, nextProducerId }
}

export function decideAllocateProducerIds(
  { image }: DecisionContext,
  request: AllocateProducerIdsRequest,
): Decision<Encodable<AllocateProducerIdsResponse>> {
  const brokerId = request.brokerId as NodeId
  const broker = image.brokers.get(brokerId)
  if (broker === undefined) return decided([], { errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED })
  if (broker.epoch !== request.brokerEpoch) return decided([], { errorCode: ErrorCode.STALE_BROKER_EPOCH })
  const producerIdStart = image.nextProducerId
  const nextProducerId = producerIdStart + PRODUCER_ID_BLOCK_SIZE
  if (!Number.isSafeInteger(nextProducerId)) return decided([], { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR })
  const record = { kind: 'producer-ids', brokerId, brokerEpoch: broker.epoch, nextProducerId } as const
  return decided([record], { errorCode: ErrorCode.NONE, producerIdStart, producerIdLen: PRODUCER_ID_BLOCK_SIZE })
}
