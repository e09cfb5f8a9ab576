/** Compares the metadata of the source's brokers. A broker can lag for seconds before it is fenced. */
import { hash } from 'node:crypto'
import { ClientError } from '@kavka/client'
import type { BrokerView, KafkaClient } from '@kavka/client'
import { attemptEach } from '../attempts.ts'
import type { Source } from './source.ts'

const AGREEMENT_MS = 2_000
const RETRY_MS = 100

/** Accepts changed entries only when all fresh brokers have them, so that a lagging one cannot undo a change. */
export async function readAgreed<Entry>(
  source: Source,
  subject: 'ACLs' | 'quotas' | 'users',
  read: (client: KafkaClient) => Promise<Entry[] | null>,
): Promise<Entry[] | null> {
  const { client, agreedDigests } = source
  const first = await read(client)
  if (first === null || digestOf(first) === agreedDigests.get(subject)) return first
  for (const untilMs = client.scheduler.monotonicMs() + AGREEMENT_MS; ; await client.pause(RETRY_MS)) {
    const brokers = await source.reachFresh()
    const results = await attemptEach(brokers, (broker) => read(source.through(broker).client))
    const lists = results.map(([, result]) => {
      if (!result.ok) throw result.error
      return result.value
    })
    const digests = lists.map((entries) => digestOf(entries ?? []))
    const other = brokers.find((_, index) => digests[index] !== digests[0])
    if (other === undefined) {
      agreedDigests.set(subject, digests[0]!)
      return lists[0] ?? null
    }
    if (client.scheduler.monotonicMs() >= untilMs) throw new ClientError(disagreementText(brokers[0]!, other, subject))
  }
}

type Broker = Pick<BrokerView, 'nodeId'>

export function disagreementText(one: Broker, other: Broker, subject: string): string {
  return `Brokers ${one.nodeId} and ${other.nodeId} of the source report different ${subject}. If this persists, restart the broker whose metadata is stale`
}

export function digestOf(entries: readonly unknown[]): string {
  const lines = entries.map((entry) => JSON.stringify(entry))
  return hash('sha256', lines.toSorted().join())
}
