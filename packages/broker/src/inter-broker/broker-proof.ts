/**
 * Distinguishes requests of other brokers from client requests when `kavka.cluster.secret` is not set. The sender adds
 * a tagged field that is derived from the incarnation IDs of both brokers. These random IDs are stored in the metadata
 * log and no client API returns them. Brokers of earlier versions ignore the field (KIP-482).
 */
import { createHmac, timingSafeEqual } from 'node:crypto'
import type { MetadataImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'

interface TaggedField {
  readonly tag: number
  readonly data: Buffer
}

export type BrokerProof = readonly TaggedField[]

/** Far from Kafka's own tags, which count up from 0. */
const TAG = 10_000
const NODE_ID_BYTES = 4

/** For the `unknownTags` of a request; empty while either broker is unregistered. */
export function brokerProofTags({ brokers }: MetadataImage, from: NodeId, to: NodeId): BrokerProof {
  const [sender, receiver] = [brokers.get(from), brokers.get(to)]
  if (sender === undefined || receiver === undefined) return []
  const id = Buffer.alloc(NODE_ID_BYTES)
  id.writeInt32BE(from)
  const digest = createHmac('sha256', sender.incarnationId).update(receiver.incarnationId).digest()
  return [{ tag: TAG, data: Buffer.concat([id, digest]) }]
}

export function hasBrokerProof(request: unknown, image: () => MetadataImage, ownId: NodeId): boolean {
  const { unknownTags } = request as { readonly unknownTags?: BrokerProof }
  const shown = unknownTags?.find(({ tag }) => tag === TAG)?.data
  if (shown === undefined || shown.length < NODE_ID_BYTES) return false
  const from = shown.readInt32BE() as NodeId
  const expected = brokerProofTags(image(), from, ownId)[0]?.data
  return expected?.length === shown.length && timingSafeEqual(expected, shown)
}
