import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { Latencies } from '../latencies.ts'
import { batchOf, IDEMPOTENT_IN_FLIGHT_MAX, paced } from '../load/produce-load.ts'
import { ProduceRequests } from '../load/produce-requests.ts'
import { Producer } from '../load/producer.ts'
import type { ClusterWatch } from './cluster-watch.ts'

export const TOPIC = 'overload'
export const BROKERS = 3
/** A request has one record for each partition of its leader, so it is cheap to send and costly to serve. */
export const PARTITIONS_PER_BROKER = 10
export const RECORD_BYTES = 100
/**
 * More load means more clients. At five times the capacity, their requests in flight take 2.5 s to serve. Clients
 * therefore time out on both sides, whatever the capacity is.
 */
export const REQUESTS_PER_CLIENT_SECOND = 10
export const TIMEOUT_MS = 2_000
const TIMEOUT_CHECK_MS = 50
const batch = batchOf({ recordBytes: RECORD_BYTES, batchBytes: RECORD_BYTES })

/** The requests that were acknowledged during one step of the load. */
export interface Step {
  readonly perSecond: number
  readonly p99Ms: number
}

/** Idempotent producers that time out, reconnect and retry. Each writes to one broker. */
export class ProducerFleet {
  readonly #client: ClusterClient
  readonly #watch: ClusterWatch
  readonly #producers: Producer[] = []
  readonly #timer = setInterval(() => {
    const nowMs = performance.now()
    for (const producer of this.#producers) producer.checkTimeout(nowMs)
  }, TIMEOUT_CHECK_MS)
  #latencies = new Latencies()
  reconnects = 0

  constructor(client: ClusterClient, watch: ClusterWatch) {
    this.#client = client
    this.#watch = watch
  }

  async growTo(count: number): Promise<void> {
    const inFlight = IDEMPOTENT_IN_FLIGHT_MAX
    const shape = { topic: TOPIC, acks: -1, batch, partitionsPerRequest: PARTITIONS_PER_BROKER, inFlight } as const
    while (this.#producers.length < count) {
      const first = (this.#producers.length % BROKERS) * PARTITIONS_PER_BROKER
      const partitions = Array.from({ length: PARTITIONS_PER_BROKER }, (_, index) => first + index)
      const { producerId, producerEpoch } = await this.#client.producerId()
      const producer = await Producer.open({
        leader: () => this.#watch.leaderOf(first),
        requests: new ProduceRequests({ ...shape, partitions, producer: { producerId, producerEpoch } }, 0),
        inFlight,
        latencies: { add: (ms) => this.#latencies.add(ms) },
        retry: {
          timeoutMs: TIMEOUT_MS,
          onRetry: () => {
            this.reconnects++
          },
        },
      })
      this.#producers.push(producer)
    }
  }

  /** A closed loop: `count` producers send as fast as the cluster responds. */
  saturate(count: number, seconds: number): Promise<Step> {
    return this.#measure((startedMs) => {
      for (const producer of this.#producers.slice(0, count)) producer.saturateUntil(startedMs + seconds * 1000)
      return sleep(seconds * 1000)
    })
  }

  /** An open loop. The producers that are not needed still retry their pending requests. */
  offer(perSecond: number, seconds: number): Promise<Step> {
    const active = this.#producers.slice(0, Math.ceil(perSecond / REQUESTS_PER_CLIENT_SECOND))
    return this.#measure((startedMs) => paced(active, startedMs, startedMs + seconds * 1000, 1000 / perSecond))
  }

  close(): void {
    clearInterval(this.#timer)
    for (const producer of this.#producers) producer.close()
  }

  async #measure(run: (startedMs: number) => Promise<void>): Promise<Step> {
    const latencies = (this.#latencies = new Latencies())
    const startedMs = performance.now()
    await run(startedMs)
    return { perSecond: (1000 * latencies.count) / (performance.now() - startedMs), p99Ms: latencies.at(0.99) }
  }
}
