/**
 * Lends a producer to one request at a time. A broker accepts or rejects a batch as a whole, so a shared producer would
 * let an invalid record fail the records of other requests.
 */
import { Producer } from '@kavka/client'
import type { ProducerRecord } from '@kavka/client'
import { tooManyRequests } from '@kavka/http'
import type { HttpClient, ServiceContext } from '@kavka/http'
import { every } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { clientKeyOf, clientOf } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { BATCH_BYTES, sendIndependently } from './independent-records.ts'
import type { Outcomes } from './independent-records.ts'
import { sendRecords } from './send-records.ts'

export interface LentProducer {
  readonly client: Producer['client']
  /** The records must have one topic. Success means that all in-sync replicas have the record. */
  send(records: readonly ProducerRecord[]): Promise<Outcomes>
  /** Like `send`, but an invalid record does not fail the other records of its batch. */
  sendIndependently(records: readonly ProducerRecord[]): Promise<Outcomes>
}

interface IdleProducer {
  readonly key: string
  readonly producer: Producer
  readonly sinceMs: number
}

const DELIVERY_TIMEOUT_MS = 20_000
/** Records without a key change partitions as often as with the Java producer's default `batch.size`. */
const STICKY_BYTES = 16 * 1024
const IDLE_MS = 60_000
const IDLE_PRODUCERS_MAX = 128

export class ProducerPool {
  readonly #deps: ProxyDeps
  /** The oldest comes first. */
  #idle: IdleProducer[] = []
  readonly #timer: TimerHandle
  #isClosed = false

  constructor(deps: ProxyDeps) {
    this.#deps = deps
    this.#timer = every(deps.scheduler, IDLE_MS, () => this.#expire(deps.scheduler.monotonicMs() - IDLE_MS))
  }

  /** Reserves memory for the request's body until the request ends. Throws a 429 error if too little is left. */
  reserve({ request, signal }: ServiceContext): void {
    const { counts, options } = this.#deps
    const bytes = Math.min(Number(request.header('content-length') ?? Infinity), options.requestBytesMax)
    signal.throwIfAborted()
    if (counts.bufferedBytes > 0 && counts.bufferedBytes + bytes > options.bufferBytesMax)
      throw tooManyRequests('TOO_MANY_REQUESTS', 'Produce requests have filled kavka.rest.proxy.buffer.bytes')
    counts.bufferedBytes += bytes
    signal.addEventListener('abort', () => (counts.bufferedBytes -= bytes))
  }

  /** The loan ends with the request. Throws a 429 error while the principal is over its quota. */
  lend(context: ServiceContext): LentProducer {
    const client = clientOf(context)
    context.signal.throwIfAborted()
    this.#deps.clients.checkThrottle(client, 'produce')
    const key = clientKeyOf(client)
    const index = this.#idle.findLastIndex((idle) => idle.key === key)
    const producer = index < 0 ? this.#create(client) : this.#idle.splice(index, 1)[0]!.producer
    let isReusable = true
    context.signal.addEventListener('abort', () => (isReusable ? this.#keep(key, producer) : producer.abort()))
    const send = async (records: readonly ProducerRecord[]): Promise<Outcomes> => {
      context.signal.throwIfAborted()
      const wasReusable = isReusable
      isReusable = false
      const outcomes = await sendRecords(producer, records, (error) => context.errorOf(error))
      isReusable = wasReusable && outcomes.every(({ ok }) => ok)
      return outcomes
    }
    const counted = (outcomes: Outcomes): Outcomes => {
      for (const { ok } of outcomes) this.#deps.counts.produced[ok ? 'acknowledged' : 'failed']++
      return outcomes
    }
    return {
      client: producer.client,
      send: (records) => send(records).then(counted),
      sendIndependently: (records) => sendIndependently(records, send).then(counted),
    }
  }

  close(): void {
    this.#isClosed = true
    this.#timer.cancel()
    this.#expire(Infinity)
  }

  #create(client: HttpClient): Producer {
    return new Producer(
      ...this.#deps.clients.argumentsFor(client, 'produce', {
        acks: 'all',
        'batch.size': String(BATCH_BYTES),
        // kavka.rest.proxy.buffer.bytes already bounds the memory of all requests.
        'buffer.memory': String(Number.MAX_SAFE_INTEGER),
        'delivery.timeout.ms': String(DELIVERY_TIMEOUT_MS),
        // The topic's max.message.bytes decides.
        'max.request.size': String(Math.min(2 * this.#deps.options.requestBytesMax, 2 ** 31 - 1)),
      }),
      STICKY_BYTES,
    )
  }

  #keep(key: string, producer: Producer): void {
    if (this.#isClosed) return producer.abort()
    this.#idle.push({ key, producer, sinceMs: this.#deps.scheduler.monotonicMs() })
    if (this.#idle.length > IDLE_PRODUCERS_MAX) this.#idle.shift()!.producer.abort()
  }

  #expire(untilMs: number): void {
    for (const { producer, sinceMs } of this.#idle) if (sinceMs <= untilMs) producer.abort()
    this.#idle = this.#idle.filter(({ sinceMs }) => sinceMs > untilMs)
  }
}
