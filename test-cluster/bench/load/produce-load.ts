/**
 * The benchmarks' producer. It needs about a tenth of a core, so that it leaves a small host to the brokers. Like
 * Java's producer, it is idempotent and can put several partitions into one request.
 */
import type { ConnectionSecurity } from '@kavka/client'
import { batchRecordCount, buildBatch } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { Latencies } from '../latencies.ts'
import { leadersOf } from './leaders.ts'
import { ProduceRequests } from './produce-requests.ts'
import { Producer } from './producer.ts'

/** Brokers remember this many batches of an idempotent producer. */
export const IDEMPOTENT_IN_FLIGHT_MAX = 5

interface GeneratedBatch {
  readonly recordBytes: number
  /** The value of every record. The default is repeated text. */
  readonly value?: Buffer
  readonly batchBytes: number
}

export type ProduceLoadOptions = (GeneratedBatch | { readonly batch: Buffer }) & {
  readonly bootstrap: string
  readonly security?: ConnectionSecurity | undefined
  readonly topic: string
  readonly acks: -1 | 1
  readonly seconds: number
  /** The maximum number of requests in flight on each connection. */
  readonly inFlight: number
  /** The default is one connection for each partition. */
  readonly connectionsPerLeader?: number
  readonly partitionsPerRequest?: number
  /** The default is as fast as possible. At a fixed rate, latency counts from the time at which a request was due. */
  readonly recordsPerSecond?: number
}

export interface ProduceFigures {
  readonly records: number
  readonly bytes: number
  readonly seconds: number
  /** One for each request. */
  readonly latencies: Latencies
}

export async function produceLoad(options: ProduceLoadOptions): Promise<ProduceFigures> {
  const batch = 'batch' in options ? options.batch : batchOf(options)
  const { seconds, recordsPerSecond, partitionsPerRequest = 1 } = options
  const recordsPerRequest = partitionsPerRequest * batchRecordCount(batch, 0)
  const latencies = new Latencies()
  const producers = await openProducers(options, batch, latencies)
  const startedMs = performance.now()
  const endMs = startedMs + seconds * 1000
  const pace = recordsPerSecond && paced(producers, startedMs, endMs, (1000 * recordsPerRequest) / recordsPerSecond)
  if (!pace) for (const producer of producers) producer.saturateUntil(endMs)
  try {
    await pace
    await Promise.all(producers.map((producer) => producer.drained()))
  } finally {
    for (const producer of producers) producer.close()
  }
  return {
    records: latencies.count * recordsPerRequest,
    bytes: latencies.count * partitionsPerRequest * batch.length,
    seconds: (performance.now() - startedMs) / 1000,
    latencies,
  }
}

async function openProducers(options: ProduceLoadOptions, batch: Buffer, latencies: Latencies): Promise<Producer[]> {
  const { topic, security, acks, inFlight, connectionsPerLeader, partitionsPerRequest = 1 } = options
  const isIdempotent = acks === -1 && inFlight <= IDEMPOTENT_IN_FLIGHT_MAX
  const client = new ClusterClient(options.bootstrap, security)
  const producers: Producer[] = []
  try {
    for (const leader of await leadersOf(client, topic)) {
      const { partitions } = leader
      const count = connectionsPerLeader ?? partitions.length
      if (partitionsPerRequest > partitions.length) throw new Error(`A broker leads too few partitions of ${topic}`)
      for (let index = 0; index < count; index++) {
        const id = isIdempotent ? await client.producerId() : null
        const producer = id && { producerId: id.producerId, producerEpoch: id.producerEpoch }
        const shape = { topic, acks, batch, partitions, partitionsPerRequest, inFlight, producer }
        const requests = new ProduceRequests(shape, Math.floor((index * partitions.length) / count))
        producers.push(await Producer.open({ leader: () => leader, security, requests, inFlight, latencies }))
      }
    }
    return producers
  } catch (error) {
    for (const producer of producers) producer.close()
    throw error
  } finally {
    client.close()
  }
}

/** An open loop: a request becomes due whether or not the cluster has answered the earlier ones. */
export function paced(
  producers: readonly Producer[],
  startedMs: number,
  endMs: number,
  intervalMs: number,
): Promise<void> {
  return new Promise((resolve) => {
    let count = 0
    const timer = setInterval(() => {
      const nowMs = performance.now()
      for (; startedMs + count * intervalMs < Math.min(nowMs, endMs); count++)
        producers[count % producers.length]!.offer(startedMs + count * intervalMs)
      if (nowMs < endMs) return
      clearInterval(timer)
      resolve()
    }, 1)
  })
}

export function batchOf({
  batchBytes,
  recordBytes,
  value = Buffer.alloc(recordBytes, 'kavka '),
}: GeneratedBatch): Buffer {
  const length = Math.max(1, Math.floor(batchBytes / recordBytes))
  return buildBatch(Array.from({ length }, () => ({ timestamp: Date.now(), key: null, value })))
}
