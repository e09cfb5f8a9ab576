/** Detects log truncation after a leader change (KIP-320). */
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError, ClientError, UnsupportedVersionError } from '../errors.ts'
import type { AssignedPartition } from './assigned-partition.ts'
import { epochEnds } from './epoch-ends.ts'
import type { EpochEnd } from './epoch-ends.ts'

/**
 * Asks the leader where the epoch of each partition's last fetched record ends. A position beyond that offset moves
 * back to it. Rejects with the first partition error, after it has handled the other partitions.
 */
export async function validatePositions(
  client: KafkaClient,
  nodeId: number,
  partitions: readonly AssignedPartition[],
  { mayReset }: { readonly mayReset: boolean },
): Promise<void> {
  const asked = partitions.map((one) => ({
    one,
    seeks: one.seeks,
    query: {
      ...one.partition,
      currentLeaderEpoch: client.cluster.partition(one.partition)!.leaderEpoch,
      leaderEpoch: one.fetchEpoch,
    },
  }))
  const queries = asked.map(({ query }) => query)
  const connection = await client.connectTo(nodeId)
  // The position stays as it is on a broker without this API.
  const ends = await epochEnds(connection, queries).catch((error: unknown) => {
    if (error instanceof UnsupportedVersionError) return null
    throw error
  })
  let failure: Error | null = null
  for (const { one, seeks, query } of asked) {
    if (one.seeks !== seeks) continue
    const end = ends?.get(topicPartitionName(query))
    if (end !== undefined && end.errorCode !== ErrorCode.NONE) failure ??= new BrokerError(end.errorCode)
    // A leader that does not know the epoch gives no evidence of truncation.
    else if (end === undefined || end.endOffset < 0 || end.endOffset >= one.fetchOffset)
      one.validatedEpoch = query.currentLeaderEpoch
    // Only buffered records are affected. They are dropped, and the position is validated next.
    else if (end.endOffset >= one.position!) one.seek(one.position!, one.positionEpoch)
    else if (mayReset) one.seek(end.endOffset, end.leaderEpoch)
    else failure ??= truncationError(one, end)
  }
  if (failure !== null) throw failure
}

function truncationError({ partition, position }: AssignedPartition, { endOffset }: EpochEnd): ClientError {
  return new ClientError(
    `Detected truncated partition ${partition.topic}-${partition.partition}: the position is ${position}, but the leader's log diverges at offset ${endOffset}. Seek to that offset, or set auto.offset.reset.`,
  )
}
