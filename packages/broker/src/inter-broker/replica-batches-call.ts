/**
 * The peer call with which a leader asks another replica for batches that are corrupt in its own log. The request is
 * JSON. The reply is one byte for the kind of result, followed by the batches, or by the next offset as text.
 */
import type { BrokerChannel } from '@kavka/coordinator'
import type { NodeId } from '@kavka/protocol'
import type { ReplicaBatchesRequest, ReplicaManagerShell } from '@kavka/replication'
import type { ReplicaBatches } from '@kavka/storage'
import { peerCallIn, peerCallTag } from './peer-call.ts'

export const REPLICA_BATCHES_SERVICE = 'replica-batches'

const KINDS = ['unknown', 'none', 'batches'] as const

/** The result is `unknown` if the broker is unreachable or runs a release without this call. */
export async function requestReplicaBatches(
  channel: BrokerChannel,
  replica: NodeId,
  request: ReplicaBatchesRequest,
): Promise<ReplicaBatches> {
  const unknownTags = [peerCallTag(REPLICA_BATCHES_SERVICE, Buffer.from(JSON.stringify(request)))]
  const response = await channel.request(replica, 'ApiVersions', { unknownTags })
  const reply = response === null ? undefined : peerCallIn(response)?.payload
  const kind = KINDS[reply?.[0] ?? 0] ?? 'unknown'
  if (kind === 'batches') return { kind, records: reply!.subarray(1) }
  return kind === 'none' && reply!.length > 1 ? { kind, nextOffset: Number(reply!.toString('ascii', 1)) } : { kind }
}

export async function answerReplicaBatches(
  payload: Buffer,
  replicas: Pick<ReplicaManagerShell, 'readBatches'>,
): Promise<Buffer> {
  const result = await replicas.readBatches(JSON.parse(payload.toString()) as ReplicaBatchesRequest)
  const kind = Buffer.of(KINDS.indexOf(result.kind))
  if (result.kind === 'batches') return Buffer.concat([kind, result.records])
  const nextOffset = result.kind === 'none' ? result.nextOffset : undefined
  return Buffer.concat([kind, Buffer.from(`${nextOffset ?? ''}`)])
}
