/** AllocateProducerIds (67). Allocates a block of unique producer IDs to a broker. */
import type { AllocateProducerIdsRequest, AllocateProducerIdsResponse, Encodable, NodeId } from '@kavka/protocol'
import { crc32c, ErrorCode } from '@kavka/protocol'
import type { Decision, DecisionContext } from '../decision.ts'
import { decided } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { logIdOf } from '../log-id.ts'
import type { ProducerIdsRecord } from '../records.ts'

const PRODUCER_ID_BLOCK_SIZE = 1000
/** A cluster with older metadata skips this many IDs, because running producers may have IDs from the lost part. */
export const PRODUCER_ID_GAP = 100_000_000

const PRODUCER_ID_BASES = 100_000

/**
 * A new cluster starts its producer IDs here, and a restore skips this many. Producers that move between
 * clusters keep their IDs, and a log would drop the batches of a second producer with the same ID as duplicates.
 */
export function producerIdBaseOf(image: MetadataImage): number {
  return (1 + (crc32c(Buffer.from(logIdOf(image) ?? '')) % PRODUCER_ID_BASES)) * PRODUCER_ID_GAP
}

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
  const producerIdStart = image.nextProducerId === 0 ? producerIdBaseOf(image) : image.nextProducerId
  const nextProducerId = producerIdStart + PRODUCER_ID_BLOCK_SIZE
  if (!Number.isSafeInteger(nextProducerId)) return decided([], { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR })
  const record = { kind: 'producer-ids', brokerId, brokerEpoch: broker.epoch, nextProducerId } as const
  return decided([record], { errorCode: ErrorCode.NONE, producerIdStart, producerIdLen: PRODUCER_ID_BLOCK_SIZE })
}
