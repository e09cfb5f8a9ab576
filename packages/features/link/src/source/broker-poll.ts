/**
 * Finds the source's brokers that have fresh metadata. A broker that is cut off from its cluster keeps serving its old
 * metadata and logs. The protocol shows this in only one way: the other brokers stop listing it when it is fenced.
 */
import { ClientError } from '@kavka/client'
import type { BrokerView, KafkaClient } from '@kavka/client'
import { failure, Signal, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { counted } from '@kavka/operations'
import type { MetadataResponse } from '@kavka/protocol'
import { attempt } from '../attempts.ts'

/** Longer than Kafka's default `broker.session.timeout.ms`, after which a failed broker is no longer listed. */
const POLL_MS = 10_000
const RETRY_MS = 500

/** The brokers that each responding broker lists, by its node ID. */
type Listings = ReadonlyMap<number, Pick<MetadataResponse, 'brokers'>>

/** Some brokers respond, but their metadata may be stale. */
export class PartialSourceError extends ClientError {}

/** Asks the brokers that `client` knows, and replaces them with those that a fresh broker lists. */
export async function pollBrokers(client: KafkaClient): Promise<Result<BrokerView[], Error>> {
  const { cluster, scheduler } = client
  const listings = new Map<number, MetadataResponse>()
  const pending = new Set<number>()
  const settled = new Signal()
  let cause = ''
  const ask = async (nodeId: number): Promise<void> => {
    pending.add(nodeId)
    const response = await attempt(async () =>
      (await client.connectTo(nodeId)).request('Metadata', { topics: [] }, { timeoutMs: POLL_MS }),
    )
    listings.delete(nodeId)
    if (!response.ok) cause = `: ${response.error.message}`
    else if (response.value.clusterId === cluster.clusterId) listings.set(nodeId, response.value)
    pending.delete(nodeId)
    settled.notify()
  }
  const untilMs = scheduler.monotonicMs() + POLL_MS
  const isDone = (): boolean => pending.size === 0 && (listings.size === 0 || freshBrokers(listings) !== null)
  let round = 0
  do {
    for (const { nodeId } of cluster.brokers) if (!pending.has(nodeId)) void ask(nodeId)
    await settled.until(isDone, scheduler, RETRY_MS)
    const fresh = freshBrokers(listings)
    if (fresh !== null) {
      cluster.learn(listings.get(fresh[0]!.nodeId)!)
      return success(fresh)
    }
    if (listings.size > 0) cluster.learn(withAllBrokers(listings, round++))
  } while (listings.size + pending.size > 0 && scheduler.monotonicMs() < untilMs)
  const responding = cluster.brokers.filter(({ nodeId }) => listings.has(nodeId)).length
  const missing = cluster.brokers.flatMap(({ nodeId }) => (listings.has(nodeId) ? [] : `broker ${nodeId}`))
  const views = Array.from(listings, ([nodeId, listing]) => `broker ${nodeId} lists [${idsOf(listing)}]`).toSorted()
  const conflict = `The source's brokers are fenced or have stale metadata: ${views.join(', ')}`
  const absence = `The link reaches ${responding} of ${counted(cluster.brokers.length, 'broker')} in the source, but needs all of them to rule out stale metadata. It has no response from ${missing.join(', ')}${cause}`
  const hasConflict = new Set(Array.from(listings.values(), idsOf)).size > 1
  const message = missing.length === 0 ? conflict : hasConflict ? `${conflict}. ${absence}` : absence
  return failure(responding === 0 ? new ClientError(message) : new PartialSourceError(message))
}

/**
 * Returns the brokers that all list exactly each other, in the order of their IDs. A majority is not enough, because
 * one broker and a dedicated controller can continue without all the others. Null if there are no such brokers, or if
 * another listing has none of them, because the source may then have fenced them all.
 */
export function freshBrokers(listings: Listings): BrokerView[] | null {
  const views = new Map(Array.from(listings, ([nodeId, listing]) => [nodeId, idsOf(listing)]))
  const filled = [...listings].filter(([, { brokers }]) => brokers.length > 0)
  const agreed = filled.find(([id, { brokers }]) => brokers.every(({ nodeId }) => views.get(nodeId) === views.get(id)))
  if (agreed === undefined) return null
  const ids = new Set(agreed[1].brokers.map(({ nodeId }) => nodeId))
  if (filled.some(([, { brokers }]) => !brokers.some(({ nodeId }) => ids.has(nodeId)))) return null
  return listings.get(Math.min(...ids))!.brokers.toSorted((one, other) => one.nodeId - other.nodeId)
}

/** A stale listing can have a former address, so each round prefers another one. */
function withAllBrokers(listings: ReadonlyMap<number, MetadataResponse>, round: number): MetadataResponse {
  const responses = [...listings].toSorted(([one], [other]) => one - other).map(([, response]) => response)
  const preferred = responses[round % responses.length]!
  const all = [...responses, preferred].flatMap(({ brokers }) => brokers)
  return { ...preferred, brokers: [...new Map(all.map((one) => [one.nodeId, one])).values()] }
}

function idsOf({ brokers }: Pick<MetadataResponse, 'brokers'>): string {
  return brokers
    .map(({ nodeId }) => nodeId)
    .toSorted((one, other) => one - other)
    .join(', ')
}
