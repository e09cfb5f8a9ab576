/**
 * Finds the source's brokers that have fresh metadata. A broker that is cut off from its cluster keeps serving its old
 * metadata and logs. The protocol shows this in only one way: the other brokers stop listing it when it is fenced.
 */
import { ClientError, counted } from '@kavka/client'
import type { BrokerView, KafkaClient } from '@kavka/client'
import { failure, Signal, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { MetadataResponse } from '@kavka/protocol'
import { attempt } from '../attempts.ts'

const POLL_MS = 10_000
/** How long a poll waits for the remaining brokers once a majority has responded. */
const GRACE_MS = 500

/** The brokers that each responding broker lists, by its node ID. */
type Listings = ReadonlyMap<number, Pick<MetadataResponse, 'brokers'>>

/** Asks the brokers that `client` knows, and replaces them with those that a fresh broker lists. */
export async function pollBrokers(client: KafkaClient): Promise<Result<BrokerView[], Error>> {
  const { cluster, scheduler } = client
  const listings = new Map<number, MetadataResponse>()
  const pending = new Set(cluster.brokers.map(({ nodeId }) => nodeId))
  const settled = new Signal()
  let cause = ''
  const ask = async (nodeId: number): Promise<void> => {
    const response = await attempt(async () =>
      (await client.connectTo(nodeId)).request('Metadata', { topics: [] }, { timeoutMs: POLL_MS }),
    )
    if (!response.ok) cause = `: ${response.error.message}`
    else if (response.value.clusterId === cluster.clusterId) listings.set(nodeId, response.value)
    pending.delete(nodeId)
    settled.notify()
  }
  for (const nodeId of pending) void ask(nodeId)
  await settled.until(() => pending.size === 0 || tally(listings).hasMajority, scheduler, POLL_MS)
  await settled.until(() => pending.size === 0, scheduler, GRACE_MS)
  const { fresh, hasMajority } = tally(listings)
  if (fresh.length > 0) cluster.learn(listings.get(fresh[0]!.nodeId)!)
  if (hasMajority) return success(fresh)
  const responding = cluster.brokers.filter(({ nodeId }) => listings.has(nodeId)).length
  return failure(
    new ClientError(
      `The link reaches ${responding} of ${counted(cluster.brokers.length, 'broker')} in the source, but needs more than half of them to rule out stale metadata${cause}`,
    ),
  )
}

/**
 * `fresh` are the responding brokers that most listings name, in the order of their IDs. They count only with a
 * majority of the brokers that they list, because the others could have fenced them.
 */
export function tally(listings: Listings): { fresh: BrokerView[]; hasMajority: boolean } {
  const mentions = [...listings.values()].flatMap(({ brokers }) => brokers).filter(({ nodeId }) => listings.has(nodeId))
  const votes = new Map<number, number>()
  for (const { nodeId } of mentions) votes.set(nodeId, (votes.get(nodeId) ?? 0) + 1)
  const most = Math.max(...votes.values())
  const winners = [...votes.keys()].filter((nodeId) => votes.get(nodeId) === most)
  const listed = listings.get(Math.min(...winners))?.brokers ?? []
  const fresh = listed.filter(({ nodeId }) => winners.includes(nodeId))
  return {
    fresh: fresh.toSorted((one, other) => one.nodeId - other.nodeId),
    hasMajority: fresh.length > 0 && 2 * listed.filter(({ nodeId }) => listings.has(nodeId)).length > listed.length,
  }
}
