/**
 * The benchmarks' producer. It needs about a tenth of a core, so that it leaves a small host to the brokers. Like
 * Java's producer, it is idempotent and can put several partitions into one request.
 */
import { batchRecordCount, buildBatch, decodeResponse, errorName, produceResponseCodec } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { Latencies } from '../latencies.ts'
import { openFrameSocket } from './frame-socket.ts'
import { leadersOf } from './leaders.ts'
import type { Leader } from './leaders.ts'
import { PRODUCE_VERSION, ProduceRequests } from './produce-requests.ts'

/** Brokers remember this many batches of an idempotent producer. */
const IDEMPOTENT_IN_FLIGHT_MAX = 5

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
  const { topic, acks, inFlight, connectionsPerLeader, partitionsPerRequest = 1 } = options
  const isIdempotent = acks === -1 && inFlight <= IDEMPOTENT_IN_FLIGHT_MAX
  const client = new ClusterClient(options.bootstrap)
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
        producers.push(await Producer.open(leader, requests, inFlight, latencies))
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
function paced(producers: readonly Producer[], startedMs: number, endMs: number, intervalMs: number): Promise<void> {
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

class Producer {
  readonly #requests: ProduceRequests
  readonly #inFlightMax: number
  readonly #latencies: Latencies
  #socket: Awaited<ReturnType<typeof openFrameSocket>> | null = null
  /** The due times of the unanswered requests. The first `#inFlight` of them have been sent. */
  readonly #dueMs: number[] = []
  #inFlight = 0
  #saturatedUntilMs = 0
  #failure: Error | null = null
  #onSettled: () => void = () => {}

  private constructor(requests: ProduceRequests, inFlightMax: number, latencies: Latencies) {
    this.#requests = requests
    this.#inFlightMax = inFlightMax
    this.#latencies = latencies
  }

  static async open(leader: Leader, requests: ProduceRequests, inFlight: number, into: Latencies): Promise<Producer> {
    const producer = new Producer(requests, inFlight, into)
    producer.#socket = await openFrameSocket(leader, {
      frame: (frame) => producer.#answered(frame),
      failed: (error) => {
        producer.#failure ??= error
        producer.#onSettled()
      },
    })
    return producer
  }

  saturateUntil(endMs: number): void {
    this.#saturatedUntilMs = endMs
    for (let count = 0; count < this.#inFlightMax; count++) this.offer(performance.now())
  }

  offer(dueMs: number): void {
    this.#dueMs.push(dueMs)
    this.#send()
  }

  /** Resolves when every request is answered. Rejects if one has failed. */
  async drained(): Promise<void> {
    if (this.#dueMs.length > 0 && this.#failure === null)
      await new Promise<void>((resolve) => {
        this.#onSettled = resolve
      })
    if (this.#failure !== null) throw this.#failure
  }

  close(): void {
    this.#socket?.destroy()
  }

  #send(): void {
    if (this.#inFlight === this.#inFlightMax || this.#inFlight === this.#dueMs.length) return
    this.#inFlight++
    this.#socket!.write(this.#requests.next())
  }

  #answered(frame: Buffer): void {
    const { responses } = decodeResponse(produceResponseCodec, PRODUCE_VERSION, frame).response
    for (const { errorCode, index } of responses[0]!.partitionResponses)
      if (errorCode !== 0) throw new Error(`Produce to partition ${index} failed with ${errorName(errorCode)}`)
    const nowMs = performance.now()
    this.#latencies.add(nowMs - this.#dueMs.shift()!)
    this.#inFlight--
    if (nowMs < this.#saturatedUntilMs) this.#dueMs.push(nowMs)
    this.#send()
    if (this.#dueMs.length === 0) this.#onSettled()
  }
}

function batchOf({ batchBytes, recordBytes, value = Buffer.alloc(recordBytes, 'kavka ') }: GeneratedBatch): Buffer {
  const length = Math.max(1, Math.floor(batchBytes / recordBytes))
  return buildBatch(Array.from({ length }, () => ({ timestamp: Date.now(), key: null, value })))
}
