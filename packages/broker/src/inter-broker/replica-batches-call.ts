/** Lets a leader ask another replica for batches that are corrupt in its own log. */
import type { BrokerChannel } from '@kavka/coordinator'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { ReplicaBatchesRequest } from '@kavka/replication'
import type { ReplicaBatches } from '@kavka/storage'

/** The result is `unknown` if the broker is unreachable or runs a release without this API. */
export async function requestReplicaBatches(
  channel: BrokerChannel,
  replica: NodeId,
  request: ReplicaBatchesRequest,
): Promise<ReplicaBatches> {
  const response = await channel.request(replica, 'ReadReplicaBatches', request)
  if (response?.errorCode !== ErrorCode.NONE) return { kind: 'unknown' }
  const { records, nextOffset } = response
  if (records !== null) return { kind: 'batches', records }
  return nextOffset < 0 ? { kind: 'none' } : { kind: 'none', nextOffset }
}
