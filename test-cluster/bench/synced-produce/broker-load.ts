import { buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../../client/cluster-client.ts'
import { openConnection } from '../../client/open-connection.ts'

/** The defaults of Kafka's Java producer: `max.in.flight.requests.per.connection` and `max.request.size`. */
const IN_FLIGHT = 5
const REQUEST_BYTES_MAX = 1024 * 1024
const RECORD_BYTES = 1024

export interface BrokerLoadOptions {
  readonly bootstrap: string
  readonly topic: string
  readonly batchBytes: number
  readonly seconds: number
}

/**
 * Produces like one saturated Java producer: one connection per broker, and in each request one batch for each
 * partition that fits. Returns the acknowledged bytes.
 */
export async function brokerLoad({ bootstrap, topic, batchBytes, seconds }: BrokerLoadOptions): Promise<number> {
  const client = new ClusterClient(bootstrap)
  const { topics, brokers } = await client.metadata([topic])
  client.close()
  const record = { timestamp: Date.now(), key: null, value: Buffer.alloc(RECORD_BYTES, 'kavka ') }
  // The headers take the place of one record.
  const records = buildBatch(Array.from({ length: batchBytes / RECORD_BYTES - 1 }, () => record))
  const endMs = performance.now() + seconds * 1000
  let bytes = 0
  const senders = brokers.map(async ({ nodeId, host, port }) => {
    const led = topics[0]!.partitions.filter(({ leaderId }) => leaderId === nodeId)
    if (led.length === 0) return
    const length = Math.min(led.length, Math.floor(REQUEST_BYTES_MAX / records.length))
    const connection = await openConnection(host, port)
    let next = 0
    const send = async (): Promise<void> => {
      while (performance.now() < endMs) {
        const partitionData = Array.from({ length }, () => ({
          index: led[next++ % led.length]!.partitionIndex,
          records,
        }))
        const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] }
        const { responses } = await connection.requestInVersion('Produce', 9, request)
        const failed = responses[0]!.partitionResponses.find(({ errorCode }) => errorCode !== 0)
        if (failed !== undefined) throw new Error(`Produce to ${topic} failed with ${errorName(failed.errorCode)}`)
        bytes += length * records.length
      }
    }
    await Promise.all(Array.from({ length: IN_FLIGHT }, send)).finally(() => connection.close())
  })
  await Promise.all(senders)
  return bytes
}
