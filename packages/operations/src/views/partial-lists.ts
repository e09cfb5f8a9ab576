/** Lists of groups and transactions, which lack the entries of unavailable coordinators. */
import { DeadlineError, fencedBrokers } from '@kavka/client'
import type { KafkaClient, ListOptions } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'

/** Longer than a failover. */
const COMPLETE_TIMEOUT_MS = 12_000
const PARTIAL_TIMEOUT_MS = 3_000

export interface PartialList<Item> {
  readonly items: readonly Item[]
  /** The brokers whose entries may be missing. */
  readonly unavailableBrokers: readonly number[]
  /** One of them is in the cluster's metadata, and did not respond. */
  readonly hasTimedOut: boolean
}

/** `partitions` are those of the coordinators' state topic. An offline partition waits for one of its replicas. */
export function unavailableCoordinators(
  partitions: readonly { readonly leader: number | null; readonly replicas: readonly number[] }[],
  responded: readonly number[],
): number[] {
  const missing = partitions.flatMap(({ leader, replicas }) => {
    const absent = (leader === null ? replicas : [leader]).filter((id) => !responded.includes(id))
    return leader === null && absent.length === 0 ? replicas : absent
  })
  return [...new Set(missing)].toSorted((a, b) => a - b)
}

/** Waits for a failover, and then returns what the other brokers have. `topic` is the coordinators' state topic. */
export async function listFromCoordinators<Item>(
  client: KafkaClient,
  topic: string,
  list: (options: ListOptions) => Promise<readonly Item[]>,
): Promise<PartialList<Item>> {
  const silent: number[] = []
  const timeoutMs = Math.min(COMPLETE_TIMEOUT_MS, client.config.defaultApiTimeoutMs)
  const items = await list({ timeoutMs }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error
    return list({ timeoutMs: PARTIAL_TIMEOUT_MS, onUnavailable: (id) => void silent.push(id) })
  })
  const responded = client.cluster.brokers.map(({ nodeId }) => nodeId).filter((id) => !silent.includes(id))
  const partitions = (client.cluster.topic(topic)?.partitions ?? []).map(({ leaderId, replicas }) => {
    return { leader: leaderId < 0 ? null : leaderId, replicas }
  })
  // A principal that cannot describe the topic does not know whether the coordinators of a stopped broker have moved.
  const isHidden = client.cluster.errorOf(topic) === ErrorCode.TOPIC_AUTHORIZATION_FAILED
  const missing = isHidden ? await fencedBrokers(client) : unavailableCoordinators(partitions, responded)
  const unavailableBrokers = [...new Set([...silent, ...missing])].toSorted((a, b) => a - b)
  return { items, unavailableBrokers, hasTimedOut: silent.length > 0 }
}
