import { setTimeout as sleep } from 'node:timers/promises'
import { buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { Latencies } from './latencies.ts'

const PERIOD_MS = 5

/**
 * Produces a small record to partition 0 at a fixed rate, without waiting for responses. A stall therefore affects
 * every record that is due during it.
 */
export async function bystanderLatencies(bootstrap: string, topic: string, seconds: number): Promise<Latencies> {
  const client = new ClusterClient(bootstrap)
  const { connection } = (await client.leader(topic, 0))!
  const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(100) }])
  const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] }
  const latencies = new Latencies()
  const send = async (): Promise<void> => {
    const sentMs = performance.now()
    const { responses } = await connection.requestInVersion('Produce', 9, request)
    const { errorCode } = responses[0]!.partitionResponses[0]!
    if (errorCode !== 0) throw new Error(`produce: ${errorName(errorCode)}`)
    latencies.add(performance.now() - sentMs)
  }
  const pending: Promise<void>[] = []
  for (const endMs = performance.now() + seconds * 1000; performance.now() < endMs; await sleep(PERIOD_MS))
    pending.push(send())
  await Promise.all(pending)
  client.close()
  return latencies
}
