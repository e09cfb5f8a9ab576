import { batchRecordCount, buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { openConnection } from '../support/client/open-connection.ts'
import { Latencies } from './latencies.ts'

interface GeneratedBatch {
  readonly recordBytes: number
  /** The value of every record. The default is repeated text. */
  readonly value?: Buffer
  readonly batchBytes: number
}

export type ProduceLoadOptions = (GeneratedBatch | { readonly batch: Buffer }) & {
  readonly bootstrap: string
  readonly topic: string
  readonly acks: -1 | 1
  readonly seconds: number
  /** The maximum number of requests in flight per partition connection. */
  readonly inFlight: number
}

export interface ProduceFigures {
  readonly records: number
  readonly bytes: number
  readonly seconds: number
  readonly latencies: Latencies
}

/**
 * Produces at maximum throughput with one connection per partition. Batches are prebuilt to keep the generator cheap.
 */
export async function produceLoad(options: ProduceLoadOptions): Promise<ProduceFigures> {
  const client = new ClusterClient(options.bootstrap)
  const { topics, brokers } = await client.metadata([options.topic])
  client.close()
  const records = 'batch' in options ? options.batch : batchOf(options)
  const count = batchRecordCount(records, 0)
  const latencies = new Latencies()
  const startedMs = performance.now()
  const endMs = startedMs + options.seconds * 1000
  let batches = 0
  const lanes = topics[0]!.partitions.map(async ({ partitionIndex, leaderId }) => {
    const leader = brokers.find(({ nodeId }) => nodeId === leaderId)!
    const connection = await openConnection(leader.host, leader.port)
    const lane = async (): Promise<void> => {
      while (performance.now() < endMs) {
        const sentMs = performance.now()
        const { responses } = await connection.requestInVersion('Produce', 9, {
          acks: options.acks,
          timeoutMs: 30_000,
          topicData: [{ name: options.topic, partitionData: [{ index: partitionIndex, records }] }],
        })
        const code = responses[0]!.partitionResponses[0]!.errorCode
        if (code !== 0) throw new Error(`produce: ${errorName(code)}`)
        latencies.add(performance.now() - sentMs)
        batches += 1
      }
    }
    await Promise.all(Array.from({ length: options.inFlight }, lane))
    connection.close()
  })
  await Promise.all(lanes)
  return {
    records: batches * count,
    bytes: batches * records.length,
    seconds: (performance.now() - startedMs) / 1000,
    latencies,
  }
}

function batchOf({ batchBytes, recordBytes, value = Buffer.alloc(recordBytes, 'kavka ') }: GeneratedBatch): Buffer {
  const length = Math.max(1, Math.floor(batchBytes / recordBytes))
  return buildBatch(Array.from({ length }, () => ({ timestamp: Date.now(), key: null, value })))
}
