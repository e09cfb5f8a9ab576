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

/** Longer than Kafka's default `broker.session.timeout.ms`, after which a failed broker is no longer listed. */
const POLL_MS = 10_000
const RETRY_MS = 500

/** The brokers that each responding broker lists, by its node ID. */
type Listings = ReadonlyMap<number, Pick<MetadataResponse, 'brokers'>>

/** Some brokers respond, but those that do not can have newer metadata. */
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
  do {
    for (const { nodeId } of cluster.brokers) if (!pending.has(nodeId)) void ask(nodeId)
    const isDone = (): boolean => pending.size === 0 && (listings.size === 0 || tally(listings).isComplete)
    await settled.until(isDone, scheduler, RETRY_MS)
    const { fresh, isComplete } = tally(listings)
    // The longest listing has the brokers that have just joined.
    const [longest] = fresh
      .map(({ nodeId }) => listings.get(nodeId)!)
      .toSorted((one, other) => other.brokers.length - one.brokers.length)
    if (longest !== undefined) cluster.learn(longest)
    if (isComplete) return success(fresh)
  } while (listings.size + pending.size > 0 && scheduler.monotonicMs() < untilMs)
  const responding = cluster.brokers.filter(({ nodeId }) => listings.has(nodeId)).length
  const missing = cluster.brokers.flatMap(({ nodeId }) => (listings.has(nodeId) ? [] : `broker ${nodeId}`))
  const message =
    missing.length === 0
      ? 'The responding brokers of the source do not list themselves, so they are fenced'
      : `The link reaches ${responding} of ${counted(cluster.brokers.length, 'broker')} in the source, but needs all of them to rule out stale metadata. It has no response from ${missing.join(', ')}${cause}`
  return failure(responding === 0 ? new ClientError(message) : new PartialSourceError(message))
}

/**
 * `fresh` are the responding brokers that most listings name, in the order of their IDs. They count only if every
 * broker that they list has responded. A majority is not enough, because one broker and a dedicated controller can
 * continue without all the others.
 */
export function tally(listings: Listings): { fresh: BrokerView[]; isComplete: boolean } {
  const mentions = [...listings.values()].flatMap(({ brokers }) => brokers).filter(({ nodeId }) => listings.has(nodeId))
  const votes = new Map<number, number>()
  for (const { nodeId } of mentions) votes.set(nodeId, (votes.get(nodeId) ?? 0) + 1)
  const most = Math.max(...votes.values())
  const winners = [...votes.keys()].filter((nodeId) => votes.get(nodeId) === most)
  const listed = listings.get(Math.min(...winners))?.brokers ?? []
  const fresh = listed.filter(({ nodeId }) => winners.includes(nodeId))
  return {
    fresh: fresh.toSorted((one, other) => one.nodeId - other.nodeId),
    isComplete:
      fresh.length > 0 &&
      fresh.every((one) => listings.get(one.nodeId)!.brokers.every(({ nodeId }) => listings.has(nodeId))),
  }
}
