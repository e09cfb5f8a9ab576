/** A producer that sends single records with `acks=0`, as fast as the broker reads them. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { ApiKey, apis, buildBatch, encodeRequestFrame } from '@kavka/protocol'

const WRITE_BYTES = 64 * 1024

export interface FloodOptions {
  /** `host:port` of the broker. */
  readonly address: string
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

function send({ address, topic, partitions, seconds }: FloodOptions): void {
  const round = Buffer.concat(
    partitions.flatMap((partition) => {
      const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(100) }])
      const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }]
      const request = { acks: 0, timeoutMs: 30_000, topicData }
      const codec = apis.get(ApiKey.Produce)!.requestCodec
      return encodeRequestFrame({ codec, apiVersion: 9, correlationId: 0, clientId: 'flood', request })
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
