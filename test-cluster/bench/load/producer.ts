/** One connection of the benchmarks' producer. */
import type { Socket } from 'node:net'
import type { ConnectionSecurity } from '@kavka/client'
import {
  apiVersionsRequestCodec,
  decodeResponse,
  encodeRequestFrame,
  errorName,
  produceResponseCodec,
} from '@kavka/protocol'
import type { Latencies } from '../latencies.ts'
import { openFrameSocket } from './frame-socket.ts'
import type { FrameListener } from './frame-socket.ts'
import type { Leader } from './leaders.ts'
import { PRODUCE_VERSION } from './produce-requests.ts'
import type { ProduceRequests } from './produce-requests.ts'

/** The defaults of Java's `reconnect.backoff.ms` and `reconnect.backoff.max.ms`. */
const [BACKOFF_MS, BACKOFF_MS_MAX] = [50, 1_000]
const API_VERSIONS = Buffer.concat(
  encodeRequestFrame({
    codec: apiVersionsRequestCodec,
    apiVersion: 0,
    correlationId: 0,
    clientId: 'load',
    request: {},
  }),
)

export interface ProducerOptions {
  leader(): Pick<Leader, 'host' | 'port'>
  readonly security?: ConnectionSecurity | undefined
  readonly requests: ProduceRequests
  readonly inFlight: number
  readonly latencies: Pick<Latencies, 'add'>
  /**
   * If present, the producer reconnects after a timeout or an error and sends its requests again. It then buffers only
   * `inFlight` requests and discards further ones, so that its own backlog does not prolong an overload.
   */
  readonly retry?: { readonly timeoutMs: number; onRetry(): void }
}

export class Producer {
  readonly #options: ProducerOptions
  #socket: Socket | null = null
  #state: 'connecting' | 'ready' | 'closed' = 'ready'
  /** The due times of the unanswered requests. The first `#inFlight` of them have been sent. */
  readonly #dueMs: number[] = []
  #inFlight = 0
  /** When the connection was last established or became ready. A timeout counts from then at the earliest. */
  #connectedMs = 0
  #backoffMs = BACKOFF_MS
  #saturatedUntilMs = 0
  #failure: Error | null = null
  #onSettled: () => void = () => {}

  private constructor(options: ProducerOptions) {
    this.#options = options
  }

  static async open(options: ProducerOptions): Promise<Producer> {
    const producer = new Producer(options)
    await producer.#connect()
    return producer
  }

  saturateUntil(endMs: number): void {
    this.#saturatedUntilMs = endMs
    for (let count = 0; count < this.#options.inFlight; count++) this.offer(performance.now())
  }

  offer(dueMs: number): void {
    if (this.#options.retry !== undefined && this.#dueMs.length === this.#options.inFlight) return
    this.#dueMs.push(dueMs)
    this.#send()
  }

  /** Call this regularly for a producer that retries. One timer per request would cost too much CPU time. */
  checkTimeout(nowMs: number): void {
    const sentMs = Math.max(this.#dueMs[0] ?? Infinity, this.#connectedMs)
    if (this.#socket !== null && nowMs - sentMs > this.#options.retry!.timeoutMs) this.#reconnect()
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
    this.#state = 'closed'
    this.#socket?.destroy()
  }

  async #connect(): Promise<void> {
    const listener: FrameListener = {
      frame: (frame) => (this.#state === 'connecting' ? this.#resend() : this.#answered(frame)),
      failed: (error) => {
        if (socket !== this.#socket) return
        if (this.#options.retry !== undefined) return this.#reconnect()
        this.#failure ??= error
        this.#onSettled()
      },
    }
    const socket: Socket = await openFrameSocket(this.#options.leader(), listener, this.#options.security)
    this.#socket = socket
    this.#connectedMs = performance.now()
    if (this.#state === 'closed') socket.destroy()
    else if (this.#state === 'connecting') socket.write(API_VERSIONS)
  }

  #reconnect(): void {
    if (this.#state === 'closed') return
    this.#state = 'connecting'
    this.#socket?.destroy()
    this.#socket = null
    this.#options.retry!.onRetry()
    setTimeout(() => void this.#connect().catch(() => this.#reconnect()), this.#backoffMs * (0.8 + 0.4 * Math.random()))
    this.#backoffMs = Math.min(BACKOFF_MS_MAX, 2 * this.#backoffMs)
  }

  #resend(): void {
    this.#state = 'ready'
    this.#connectedMs = performance.now()
    this.#backoffMs = BACKOFF_MS
    for (const frame of this.#options.requests.latest(this.#inFlight)) this.#socket!.write(frame)
    this.#send()
  }

  #send(): void {
    const { inFlight, requests } = this.#options
    for (; this.#state === 'ready' && this.#inFlight < Math.min(inFlight, this.#dueMs.length); this.#inFlight++)
      this.#socket!.write(requests.next())
  }

  #answered(frame: Buffer): void {
    const { responses } = decodeResponse(produceResponseCodec, PRODUCE_VERSION, frame).response
    for (const { errorCode, index } of responses[0]!.partitionResponses)
      if (errorCode !== 0) throw new Error(`Produce to partition ${index} failed with ${errorName(errorCode)}`)
    const nowMs = performance.now()
    this.#options.latencies.add(nowMs - this.#dueMs.shift()!)
    this.#inFlight--
    if (nowMs < this.#saturatedUntilMs) this.#dueMs.push(nowMs)
    this.#send()
    if (this.#dueMs.length === 0) this.#onSettled()
  }
}
