/** Has every broker compact its replicas past the tombstones, and waits until none stores the erased values. */
import { BrokerError, ClientError, fencedBrokers, isRetriable, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { existingTopics } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import type { Tombstone } from './erase-keys.ts'

export interface PendingReplica {
  readonly broker: number
  readonly partition: number
  readonly reason: string
}

export interface CompactionState {
  readonly pending: readonly PendingReplica[]
  readonly keptPaths: readonly { readonly broker: number; readonly path: string }[]
  /** Waiting cannot change the state. */
  readonly isFinal: boolean
}

const POLL_MS = 500
const ONE_ATTEMPT = { timeoutMs: 5_000, shouldGiveUp: () => true }

export async function compactReplicas(
  client: KafkaClient,
  topic: string,
  tombstones: readonly Tombstone[],
  { timeoutMs, report }: { readonly timeoutMs: number; readonly report: (state: CompactionState) => void },
): Promise<CompactionState> {
  const ends = new Map<number, number>()
  for (const { partition, offset } of tombstones) ends.set(partition, Math.max(ends.get(partition) ?? 0, offset + 1))
  const deadlineMs = client.scheduler.monotonicMs() + timeoutMs
  for (;;) {
    const state = await advance(client, topic, ends)
    if (state.pending.length === 0 || state.isFinal || client.scheduler.monotonicMs() >= deadlineMs) return state
    report(state)
    await client.pause(POLL_MS)
  }
}

/** Brokers without a replica are asked too, because they can have a former one. */
async function advance(
  client: KafkaClient,
  topic: string,
  ends: ReadonlyMap<number, number>,
): Promise<CompactionState> {
  const [view] = await existingTopics(client, [topic])
  const partitions = Array.from(ends, ([partitionIndex, endOffset]) => ({ partitionIndex, endOffset }))
  const replicas = [...ends.keys()].flatMap((partition) => view!.partitions[partition]!.replicas as readonly number[])
  const running = new Set((await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number))
  const states = await Promise.all(
    Array.from(running.union(new Set([...replicas, ...(await fencedBrokers(client))])), async (broker) => {
      const unknown = (reason: string, isFinal = false): CompactionState => {
        const pending = Array.from(ends.keys(), (partition) => ({ broker, partition, reason }))
        return { pending, keptPaths: [], isFinal }
      }
      if (!running.has(broker))
        return unknown(
          replicas.includes(broker)
            ? 'it is not running'
            : 'it is registered but not running, and may have a former replica',
        )
      try {
        const response = await client.toBroker(broker, 'CompactLogs', { topic, partitions }, ONE_ATTEMPT)
        if (response.errorCode !== ErrorCode.NONE) throw new BrokerError(response.errorCode)
        return {
          pending: response.pending.map(({ partitionIndex: partition, reason }) => ({ broker, partition, reason })),
          keptPaths: response.keptPaths.map((path) => ({ broker, path })),
          isFinal: false,
        }
      } catch (error) {
        if (error instanceof UnsupportedVersionError)
          return unknown('it cannot compact on request: upgrade it to Kavka 0.8.0, or set max.compaction.lag.ms', true)
        if (error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
          return unknown('a compaction on request needs Delete on the topic', true)
        if (!(error instanceof ClientError)) throw error
        return unknown(error.message, error instanceof BrokerError && !isRetriable(error))
      }
    }),
  )
  return {
    pending: states.flatMap(({ pending }) => pending),
    keptPaths: states.flatMap(({ keptPaths }) => keptPaths),
    isFinal: states.every(({ isFinal, pending }) => isFinal || pending.length === 0),
  }
}
