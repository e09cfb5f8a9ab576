/** A client that repeats one request as fast as the broker reads it, without waiting for responses. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { ApiKey, apis, buildBatch, encodeRequestFrame } from '@kavka/protocol'

const WRITE_BYTES = 64 * 1024

function produce(name: string, index: number, acks: number): object {
  const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(100) }])
  return { acks, timeoutMs: 30_000, topicData: [{ name, partitionData: [{ index, records }] }] }
}

const requests = {
  'acks-0': (topic, partition) => [ApiKey.Produce, 9, produce(topic, partition, 0)],
  'acks-all': (topic, partition) => [ApiKey.Produce, 9, produce(topic, partition, -1)],
  metadata: () => [ApiKey.Metadata, 12, { topics: null }],
  fetch: (topic, partition) => [
    ApiKey.Fetch,
    12,
    { maxWaitMs: 0, topics: [{ topic, partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 2 ** 20 }] }] },
  ],
  commit: (name, partitionIndex) => [
    ApiKey.OffsetCommit,
    8,
    { groupId: name, topics: [{ name, partitions: [{ partitionIndex, committedOffset: 1 }] }] },
  ],
} satisfies Record<string, (topic: string, partition: number) => [apiKey: number, apiVersion: number, body: object]>

export type FloodKind = keyof typeof requests
export const floodKinds = Object.keys(requests) as readonly FloodKind[]

export interface FloodOptions {
  readonly kind: FloodKind
  /** `host:port` of the broker. */
  readonly address: string
  /** Commits use it as the group ID too. */
  readonly topic: string
  readonly partitions: readonly number[]
  readonly seconds: number
}

/**
 * Runs on its own thread, so that it does not delay the measuring clients. Resolves to the number of requests sent,
 * which includes those in socket buffers. Rejects if the broker closes the connection.
 */
export async function flood(options: FloodOptions): Promise<number> {
  const [sent] = (await once(new Worker(new URL(import.meta.url), { workerData: options }), 'message')) as [number]
  return sent
}

function send({ kind, address, topic, partitions, seconds }: FloodOptions): void {
  const round = Buffer.concat(
    partitions.flatMap((partition) => {
      const [apiKey, apiVersion, request] = requests[kind](topic, partition)
      const codec = apis.get(apiKey)!.requestCodec
      return encodeRequestFrame({ codec, apiVersion, correlationId: 0, clientId: 'flood', request })
    }),
  )
  const rounds = Math.ceil(WRITE_BYTES / round.length)
  const bytes = Buffer.alloc(rounds * round.length, round)
  const [host, port] = address.split(':')
  const discard = { buffer: Buffer.alloc(2 ** 20), callback: () => true }
  const socket = connect({ host: host!, port: Number(port), onread: discard })
  let sent = 0
  const write = (): void => {
    socket.write(bytes, (error) => {
      if (error) return
      sent += rounds * partitions.length
      setImmediate(write)
    })
  }
  write()
  setTimeout(() => {
    // After an orderly close, the broker would still receive megabytes of buffered requests.
    socket.resetAndDestroy()
    parentPort!.postMessage(sent, [])
  }, seconds * 1000)
}

if (!isMainThread) send(workerData as FloodOptions)
