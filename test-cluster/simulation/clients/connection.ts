/**
 * A client's connection to a node's listener. Requests are sent as frames, can be pipelined, and get their responses in
 * order.
 */
import { apis, decodeResponse, encodeRequestFrame, FrameAssembler } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { SimulatedNode } from '../node/simulated-node.ts'
import type { SimulatedSocket } from '../world/sockets.ts'
import type { Client } from './client.ts'

const ANSWER_BYTES_MAX = 2 ** 24

export interface Request {
  readonly apiKey: number
  readonly apiVersion: number
  /** The oldest version that clients use for this request. If absent, all clients use `apiVersion`. */
  readonly oldestApiVersion?: number
  readonly body: object
  /** Defaults to the client's name. */
  readonly clientId?: string
}

/**
 * Observes a request synchronously inside the node's process. The observed state may be stale by the time the client
 * receives the response.
 */
export interface Witness<Response> {
  /** The node is about to read the request. */
  arriving?(node: SimulatedNode): void
  answering?(answer: Response, node: SimulatedNode): void
}

interface InFlightRequest {
  readonly correlationId: number
  readonly request: Request
  readonly apiVersion: number
  readonly witness: Witness<object>
  /** Null if the response has not been written yet or none is expected. */
  answer: object | null
  /** The position in the response stream at which this response ends. Infinity until it is written. */
  endsAt: number
  settle(answer: object | null): void
}

const NOBODY: Witness<never> = {}

export class ClientConnection {
  readonly #client: Client
  readonly #to: NodeId
  readonly #socket: SimulatedSocket
  /** Requests that were sent but have not reached the node. */
  readonly #arriving: InFlightRequest[] = []
  /** Requests in flight, in the order of their expected responses. */
  readonly #inFlight: InFlightRequest[] = []
  readonly #answers = new FrameAssembler({ frameBytesMax: ANSWER_BYTES_MAX })
  #lastCorrelationId = 0
  #bytesAnswered = 0
  isOpen = true
  /** The node has accepted it. */
  isConnected = false

  constructor(client: Client, to: NodeId) {
    this.#client = client
    this.#to = to
    this.#socket = client.cluster.sockets.connect(client.address, client.process, to, client.cluster.clientPort, {
      arriving: () => this.#arrives(),
      leaving: (bytes) => this.#answered(bytes),
    })
    this.#socket.on('connect', () => {
      this.isConnected = true
    })
    this.#socket.on('data', () => this.#received())
    this.#socket.on('close', () => this.close())
  }

  /** True if no response is pending. */
  get isIdle(): boolean {
    return this.#inFlight.length === 0
  }

  /**
   * Resolves to null on timeout and closes the connection, as Kafka clients do. With `isInThisTick`, the request
   * arrives within the node's current event-loop tick; this requires a connection with no data in flight.
   */
  ask<Response extends object>(
    request: Request,
    timeoutMs: number,
    witness: Witness<Response> = NOBODY,
    isInThisTick = false,
  ): Promise<Response | null> {
    return new Promise((resolve) => {
      const timer = this.#client.process.after(timeoutMs, () => this.close())
      const settle = (answer: object | null): void => {
        timer.cancel()
        resolve(answer as Response | null)
      }
      this.#inFlight.push(this.#send(request, isInThisTick, witness as Witness<object>, settle))
    })
  }

  /** Sends a request that has no response. On an error, the node closes the connection. */
  tell(request: Request): void {
    this.#send(request, false, NOBODY, () => {})
  }

  close(): void {
    if (!this.isOpen) return
    this.isOpen = false
    this.#socket.destroy()
    for (const { settle } of this.#inFlight.splice(0)) settle(null)
  }

  #send(
    request: Request,
    isInThisTick: boolean,
    witness: Witness<object>,
    settle: InFlightRequest['settle'],
  ): InFlightRequest {
    const { apiKey, body, clientId = this.#client.name } = request
    const apiVersion = this.#client.versionOf(request)
    const correlationId = ++this.#lastCorrelationId
    const sent = { correlationId, request, apiVersion, witness, answer: null, endsAt: Infinity, settle }
    const pieces = encodeRequestFrame({
      codec: apis.get(apiKey)!.requestCodec,
      apiVersion,
      correlationId,
      clientId,
      request: body,
    })
    const frame = pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces)
    this.#arriving.push(sent)
    if (isInThisTick) this.#socket.writeInThisTick(frame)
    else this.#socket.writeOwn(frame)
    return sent
  }

  /** Each frame is written and delivered as one chunk. */
  #arrives(): void {
    const { witness } = this.#arriving.shift()!
    const node = witness.arriving === undefined ? null : this.#client.cluster.node(this.#to)
    if (node !== null) witness.arriving!(node)
  }

  /** Responses are decoded once, when the node writes them, and are passed to the client when their bytes arrive. */
  #answered(bytes: Buffer): void {
    this.#bytesAnswered += bytes.length
    this.#answers.push(bytes)
    for (let frame = this.#answers.next(); frame !== null; frame = this.#answers.next()) {
      if (!Buffer.isBuffer(frame)) throw new Error(`invalid response frame: ${frame.reason}`)
      this.#read(frame)
    }
  }

  #read(frame: Buffer): void {
    const answered = this.#inFlight.find(({ endsAt }) => endsAt === Infinity)
    // The client has timed out and closed the connection, but the node has not seen the close yet.
    if (answered === undefined) return
    const {
      request: { apiKey },
      apiVersion,
      witness,
    } = answered
    const { correlationId, response } = decodeResponse<object>(
      apis.get(apiKey)!.responseCodec as never,
      apiVersion,
      frame,
    )
    if (correlationId !== answered.correlationId)
      throw new Error(`request ${answered.correlationId} received the response to ${correlationId}`)
    answered.answer = response
    answered.endsAt = this.#bytesAnswered
    const node = witness.answering === undefined ? null : this.#client.cluster.node(this.#to)
    if (node !== null) witness.answering!(response, node)
  }

  #received(): void {
    const { bytesRead } = this.#socket
    while (this.#inFlight.length > 0 && this.#inFlight[0]!.endsAt <= bytesRead) {
      const { answer, settle } = this.#inFlight.shift()!
      settle(answer)
    }
  }
}
