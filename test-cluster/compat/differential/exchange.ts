import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { apiVersionsRequestCodec, encodeRequestFrame } from '@kavka/protocol'

/**
 * A broker's reaction to a request: a response, no response (the next request was served), a closed connection, or a
 * timeout.
 */
export type Reaction =
  | { readonly kind: 'answer'; readonly frame: Buffer }
  | { readonly kind: 'silence' | 'closed' | 'late' }

const TIMEOUT_MS = 10_000
export const CLIENT_ID = 'differential'

/**
 * A connection for sequential requests. Each request is followed by a probe request. If the probe's response arrives
 * first, the broker deliberately sent no response to the request.
 */
export class Exchange {
  readonly #socket: Socket
  #received = Buffer.alloc(0)
  #correlationId = 0
  #isOpen = true
  #changed: () => void = () => {}

  private constructor(socket: Socket) {
    this.#socket = socket
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => {
      this.#received = Buffer.concat([this.#received, chunk])
      this.#changed()
    })
    socket.on('error', () => {})
    socket.on('close', () => {
      this.#isOpen = false
      this.#changed()
    })
  }

  static open({
    host,
    port,
    from,
  }: {
    readonly host: string
    readonly port: number
    readonly from?: string
  }): Promise<Exchange> {
    return new Promise((resolve, reject) => {
      const socket = connect({ host, port, ...(from === undefined ? {} : { localAddress: from }) })
      socket.once('error', reject)
      socket.once('connect', () => resolve(new Exchange(socket)))
    })
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** `frameOf` encodes the request with the given correlation ID. */
  async send(frameOf: (correlationId: number) => Buffer): Promise<Reaction> {
    this.#correlationId += 2
    const asked = this.#correlationId
    this.#socket.write(Buffer.concat([frameOf(asked), ...question(asked + 1)]))
    const first = await this.#frame()
    if (typeof first === 'string') return { kind: first }
    if (first.readInt32BE(0) !== asked) return { kind: 'silence' }
    await this.#frame() // the answer to the question behind
    return { kind: 'answer', frame: first }
  }

  /**
   * Sends a request without a probe request, because SASL authentication does not allow a probe. Throws if there is no
   * response.
   */
  async ask(frameOf: (correlationId: number) => Buffer): Promise<Buffer> {
    this.#correlationId += 2
    this.#socket.write(frameOf(this.#correlationId))
    const answer = await this.#frame()
    if (typeof answer === 'string') throw new Error(`no answer: ${answer}`)
    return answer
  }

  close(): void {
    this.#isOpen = false
    this.#socket.destroy()
  }

  async #frame(): Promise<Buffer | 'closed' | 'late'> {
    const deadlineMs = performance.now() + TIMEOUT_MS
    while (true) {
      const end = this.#received.length < 4 ? Infinity : 4 + this.#received.readInt32BE(0)
      if (this.#received.length >= end) {
        const frame = this.#received.subarray(4, end)
        this.#received = this.#received.subarray(end)
        return frame
      }
      if (!this.#isOpen) return 'closed'
      if (!(await this.#change(deadlineMs - performance.now()))) {
        this.close()
        return 'late'
      }
    }
  }

  #change(withinMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), Math.max(0, withinMs))
      this.#changed = () => {
        clearTimeout(timer)
        resolve(true)
      }
    })
  }
}

function question(correlationId: number): Buffer[] {
  return encodeRequestFrame({
    codec: apiVersionsRequestCodec,
    apiVersion: 0,
    correlationId,
    clientId: CLIENT_ID,
    request: {},
  })
}
