/**
 * Distinguishes requests of other brokers from client requests when `kavka.cluster.secret` is not set. The sender adds
 * a proof to the request header that is derived from the incarnation IDs of both brokers. These random IDs are stored
 * in the metadata log and no client API returns them.
 */
import { createHmac, timingSafeEqual } from 'node:crypto'
import type { MetadataImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'

const NODE_ID_BYTES = 4

/** Returns null while either broker is unregistered. */
export function brokerProofOf({ brokers }: MetadataImage, from: NodeId, to: NodeId): Buffer | null {
  const [sender, receiver] = [brokers.get(from), brokers.get(to)]
  if (sender === undefined || receiver === undefined) return null
  const id = Buffer.alloc(NODE_ID_BYTES)
  id.writeInt32BE(from)
  return Buffer.concat([id, createHmac('sha256', sender.incarnationId).update(receiver.incarnationId).digest()])
}

export function isBrokerProof(shown: Buffer, image: MetadataImage, ownId: NodeId): boolean {
  if (shown.length < NODE_ID_BYTES) return false
  const expected = brokerProofOf(image, shown.readInt32BE() as NodeId, ownId)
  return expected?.length === shown.length && timingSafeEqual(expected, shown)
}
