/** Describes and changes the voters of the controller quorum (KIP-853). */
import { sleep } from '@kavka/kernel'
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError } from '../errors.ts'
import { requestQuorum } from './active-controller.ts'

export interface QuorumMember {
  readonly id: number
  readonly role: 'leader' | 'follower' | 'observer'
  /** Null for a static voter. */
  readonly directoryId: Uuid | null
  /** The controller listeners. Empty for a node without the controller role. */
  readonly endpoints: readonly { readonly name: string; readonly host: string; readonly port: number }[]
  /** The entries of the metadata log that the node lacks. Null if it has not fetched from this leader. */
  readonly lag: number | null
  readonly isLive: boolean
}

export interface QuorumDescription {
  readonly isDynamic: boolean
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly voters: readonly QuorumMember[]
  readonly observers: readonly QuorumMember[]
}

/** A change that was rejected before any request for it was sent. */
export class QuorumChangeError extends Error {}

/** Replicas fetch from the leader at least twice a second. */
const FETCH_AGE_MS_MAX = 5_000
const CHANGE_TIMEOUT_MS = 25_000
/** A node that has just started needs a moment to fetch and to register. */
const APPEAR_MS = 5_000
const POLL_MS = 200

export async function describeQuorum(client: KafkaClient): Promise<QuorumDescription> {
  const { topics, nodes } = await requestQuorum(client)
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = topics[0]!.partitions[0]!
  const replicas = [...currentVoters, ...observers]
  // The leader reports its current time as its own last fetch time.
  const nowMs = Math.max(...replicas.map(({ lastFetchTimestamp }) => lastFetchTimestamp))
  const members = replicas.map(
    ({ replicaId: id, replicaDirectoryId, logEndOffset, lastFetchTimestamp }, index): QuorumMember => ({
      id,
      role: index >= currentVoters.length ? 'observer' : id === leaderId ? 'leader' : 'follower',
      directoryId: replicaDirectoryId === ZERO_UUID ? null : replicaDirectoryId,
      endpoints:
        nodes.find(({ nodeId }) => nodeId === id)?.listeners.map(({ name, host, port }) => ({ name, host, port })) ??
        [],
      lag: logEndOffset < 0 ? null : Math.max(0, highWatermark - logEndOffset),
      isLive: nowMs - lastFetchTimestamp <= FETCH_AGE_MS_MAX,
    }),
  )
  const voters = members.slice(0, currentVoters.length)
  return {
    isDynamic: voters.some(({ directoryId }) => directoryId !== null),
    leaderId,
    leaderEpoch,
    highWatermark,
    voters,
    observers: members.slice(currentVoters.length).toSorted((a, b) => a.id - b.id),
  }
}

/**
 * Makes a running controller a voter. Converts a static quorum first. If a voter with that ID has another directory and
 * is down, the controller replaces it.
 */
export async function addVoter(client: KafkaClient, id: number): Promise<'added' | 'replaced' | 'unchanged'> {
  const { quorum, candidate } = await findCandidate(client, id)
  if (candidate === undefined) return 'unchanged'
  const former = quorum.voters.find((voter) => voter.id === id)
  if (former !== undefined) await removeVoter(client, id)
  else if (!quorum.isDynamic) await convertQuorum(client)
  const { directoryId, endpoints: listeners } = candidate
  const body = { clusterId: null, timeoutMs: CHANGE_TIMEOUT_MS, voterId: id, voterDirectoryId: directoryId!, listeners }
  await unlessDone(client.toController('AddRaftVoter', body), ErrorCode.DUPLICATE_VOTER)
  return former === undefined ? 'added' : 'replaced'
}

/** `candidate` is absent if the controller is a voter already. */
async function findCandidate(
  client: KafkaClient,
  id: number,
): Promise<{ readonly quorum: QuorumDescription; readonly candidate?: QuorumMember }> {
  // A voter whose disk was lost a moment ago still counts as live.
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const quorum = await describeQuorum(client)
    const voter = quorum.voters.find((one) => one.id === id)
    const observer = quorum.observers.find((one) => one.id === id && one.isLive)
    if (voter?.isLive && observer === undefined) return { quorum }
    const isController = observer !== undefined && observer.endpoints.length > 0 && observer.directoryId !== null
    if (isController && !voter?.isLive) return { quorum, candidate: observer }
    if (waitedMs > APPEAR_MS) throw new QuorumChangeError(`cannot add node ${id}: ${whyNot(voter, observer)}`)
    await sleep(client.scheduler, POLL_MS)
  }
}

function whyNot(voter: QuorumMember | undefined, observer: QuorumMember | undefined): string {
  if (voter?.isLive) return 'two running nodes have this node.id; stop one of them'
  if (observer !== undefined)
    return 'it is not a controller. Give it the controller role in process.roles and a controller listener, and restart it'
  if (voter !== undefined) return 'it is a voter already, but it is down. Start it, on an empty disk if its own is lost'
  return 'it is not running or has not found the cluster. Start it with controller.quorum.bootstrap.servers, and check its log'
}

/** Converts a static quorum first. The controller rejects a removal that would leave no live majority. */
export async function removeVoter(client: KafkaClient, id: number): Promise<'removed' | 'unchanged'> {
  const { voters, isDynamic } = await describeQuorum(client)
  if (!voters.some((voter) => voter.id === id)) return 'unchanged'
  if (voters.length === 1) throw new QuorumChangeError(`cannot remove node ${id}: it is the only voter`)
  if (!isDynamic) await convertQuorum(client)
  const voter = (isDynamic ? voters : (await describeQuorum(client)).voters).find((one) => one.id === id)
  const body = { clusterId: null, voterId: id, voterDirectoryId: voter?.directoryId ?? ZERO_UUID }
  await unlessDone(client.toController('RemoveRaftVoter', body), ErrorCode.VOTER_NOT_FOUND)
  return 'removed'
}

/** Deletes the registration of a controller that is not a voter. Does nothing if it has none. */
export async function unregisterController(client: KafkaClient, controllerId: number): Promise<void> {
  await unlessDone(
    client.toController('UnregisterController', { controllerId }),
    ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
  )
}

async function convertQuorum(client: KafkaClient): Promise<void> {
  const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }]
  await client.toController('UpdateFeatures', { timeoutMs: CHANGE_TIMEOUT_MS, featureUpdates })
}

/** After a failover, a retry finds that the first attempt has made the change. */
async function unlessDone(request: Promise<unknown>, doneCode: number): Promise<void> {
  try {
    await request
  } catch (error) {
    if (!(error instanceof BrokerError) || error.code !== doneCode) throw error
  }
}
