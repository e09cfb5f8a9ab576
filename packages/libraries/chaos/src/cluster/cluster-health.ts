import { ClientError, describeQuorum, fencedBrokers } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { counted, listed } from '@kavka/operations'
import type { ClusterProfile } from './cluster-profile.ts'

const TIMEOUT = { timeoutMs: 5000 }

/** Returns the reasons why it is unsafe to take a node down. The user's own topics count too. */
export async function healthProblems(admin: KafkaClient, profile: ClusterProfile): Promise<string[]> {
  try {
    const { brokers, topics } = await admin.refresh('all', TIMEOUT)
    const missing = profile.brokers
      .map(({ nodeId }) => nodeId)
      .filter((id) => !brokers.some(({ nodeId }) => nodeId === id))
    const down = new Set([...missing, ...(await fencedBrokers(admin))])
    if (down.size > 0) return [...down].map((id) => `broker ${id} is down or fenced`)
    const weak = topics.flatMap(({ name, partitions }) =>
      partitions
        .filter(({ leaderId, isrNodes, replicaNodes }) => leaderId < 0 || isrNodes.length < replicaNodes.length)
        .map(({ partitionIndex }) => `${name}-${partitionIndex}`),
    )
    if (weak.length > 0) return [`${counted(weak.length, 'offline or under-replicated partition')}: ${listed(weak)}`]
    // Metadata lists a dead broker until its session expires.
    await Promise.all(brokers.map(({ nodeId }) => admin.toBroker(nodeId, 'Metadata', { topics: [] }, TIMEOUT)))
    const voters = profile.hasQuorum ? (await describeQuorum(admin)).voters : []
    return voters.filter(({ isLive }) => !isLive).map(({ id }) => `controller ${id} is down`)
  } catch (error) {
    if (error instanceof ClientError) return [error.message]
    throw error
  }
}
