/** A connection to one broker. It pipelines requests and uses the highest API version that both sides support. */
import { KAVKA_VERSION } from '@kavka/kernel'
import { ApiKey, DecodeError, decodeResponse, encodeRequestFrame, FrameAssembler } from '@kavka/protocol'
import type { ApiName, Encodable, RequestToEncode } from '@kavka/protocol'
import type { Scheduler } from '@kavka/kernel'
import {
  ClientClosedError,
  ConnectionLostError,
  NotConnectedError,
  RequestTimeoutError,
  throwUnlessNone,
} from '../errors.ts'
import type { RequestObserver, SentRequest } from './request-observer.ts'
import { ResponseQueue } from './response-queue.ts'
import type { RequestTimes } from './response-queue.ts'
import { codecsOf } from './api.ts'
import type { RequestBody, RequestOf, ResponseOf } from './api.ts'
import { apiVersionsToRetry, ApiVersions } from './api-versions.ts'
import { addressText } from './broker-address.ts'
import type { BrokerAddress } from './broker-address.ts'
import { foreignProtocolError } from './foreign-protocols.ts'
import { openSocket, socketErrorText } from './open-socket.ts'
import type { Dial } from './open-socket.ts'
import { lasting } from './plain-socket.ts'
import type { ConnectionSocket } from './connection-socket.ts'
import { UNSECURED } from './security/connection-security.ts'
import type { ConnectionSecurity } from './security/connection-security.ts'
import { logIn } from './security/log-in.ts'
import type { LoginMethod } from './security/login-methods.ts'
import { Throttle } from './throttle.ts'
import { writePieces } from './write-pieces.ts'

/**
 * If the start of an `HTTP` response or of a TLS record header is read as a frame length, the result exceeds this
 * limit. Both protocols are therefore detected immediately.
 */
const RESPONSE_BYTES_MAX = 320 * 2 ** 20
/** A full fetch response has a little more than 8 MiB. Growing its buffer would allocate and copy it twice more. */
const PREALLOCATED_BYTES_MAX = 16 * 1024 * 1024
/** The client re-authenticates after this fraction of the session lifetime. */
const REAUTHENTICATION_FRACTION = 0.85
/** A broker without this Produce version throttles by delaying its response, so the client must not wait again. */
const CLIENT_THROTTLING_FROM = 6
/** Sent in ApiVersions. Brokers report client counts by software name and version. */
const SOFTWARE = { clientSoftwareName: 'kavka', clientSoftwareVersion: KAVKA_VERSION }

export interface ConnectionOptions {
  readonly clientId: string
  /** A `ClientRole`. It is sent only to Kavka, and only in flexible API versions. */
  readonly clientRole?: number
  readonly requestTimeoutMs: number
  readonly setupTimeoutMs: number
  /** Default: no TLS and no authentication. */
  readonly security?: ConnectionSecurity
  /** Aborts the connection, even during setup. Pending requests reject with the abort reason. */
  readonly abandoned?: AbortSignal
  /** Called with the `throttle_time_ms` of a response whenever that value is above zero. */
  readonly onThrottle?: (throttleTimeMs: number) => void
  /** Called when a request has received no response in time, before the connection closes. */
  readonly onTimeout?: () => void
  /** Holds requests for the throttle time. That time does not count against a request's timeout. */
  readonly waitsWhenThrottled?: boolean
  /** The default of `RequestOptions.brokerProof`. */
  readonly brokerProof?: Buffer | null
  /** Provides the memory of a response that arrives in several chunks. */
  readonly allocate?: ((sizeBytes: number) => Buffer) | undefined
  /** Called for each request that expects a response, when the request is written. */
  readonly observe?: (request: SentRequest) => RequestObserver | null
}

export interface RequestOptions {
  readonly timeoutMs?: number
  /** How long a healthy broker may hold the request, as in a long poll. Default: 0. */
  readonly heldMs?: number
  /** The highest version to use, for callers that need a field that later versions removed. */
  readonly versionMax?: number
  /** Shows the receiver that another broker of its cluster sends the request. */
  readonly brokerProof?: Buffer | null
}

type Outgoing<Name extends ApiName> = Pick<RequestToEncode<RequestOf<Name>>, 'apiVersion' | 'request' | 'brokerProof'>

export class BrokerConnection {
  readonly address: BrokerAddress
  readonly #options: ConnectionOptions
  readonly #socket: ConnectionSocket
  readonly #responses: ResponseQueue
  readonly #assembler: FrameAssembler
  readonly #scheduler: Scheduler
  readonly #throttle: Throttle
  #versions: ApiVersions | null = null
  #ended: Error | null = null
  #usedMs: number
  /** When to re-authenticate, on the monotonic clock. */
  #loginDueMs = Infinity
  #renewing: Promise<void> | null = null
  #rejectRenewal: ((reason: Error) => void) | null = null

  private constructor(
    address: BrokerAddress,
    options: ConnectionOptions,
    deps: { readonly socket: ConnectionSocket; readonly scheduler: Scheduler },
  ) {
    this.address = address
    this.#options = options
    this.#socket = deps.socket
    this.#scheduler = deps.scheduler
    this.#responses = new ResponseQueue(deps.scheduler)
    this.#throttle = new Throttle(deps.scheduler)
    this.#assembler = new FrameAssembler({
      frameBytesMax: RESPONSE_BYTES_MAX,
      trustedBytesMax: PREALLOCATED_BYTES_MAX,
      allocate: options.allocate,
    })
    this.#usedMs = deps.scheduler.monotonicMs()
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    const { tls } = options.security ?? UNSECURED
    this.#socket.on('error', (error) =>
      this.#end(new ConnectionLostError(address, socketErrorText(error, tls, this.#scheduler), error)),
    )
    this.#socket.on('close', () => this.#end(new ConnectionLostError(address, this.#endText)))
  }

  /** Connects, negotiates API versions and authenticates if configured. */
  static async open(
    address: BrokerAddress,
    options: ConnectionOptions,
    scheduler: Scheduler,
    dial?: Dial,
  ): Promise<BrokerConnection> {
    const { security = UNSECURED } = options
    const { login } = security
    const socket = await openSocket(address, { ...options, security }, scheduler, dial)
    const connection = new BrokerConnection(address, options, { socket, scheduler })
    options.abandoned?.addEventListener('abort', () => connection.close(options.abandoned!.reason as Error))
    if (security.greet !== null) socket.resume?.()
    try {
      connection.#versions = await connection.#learnVersions()
      if (login !== null) await connection.#logIn(login)
      return connection
    } catch (error) {
      connection.close()
      throw error
    }
  }

  /** Sends version 0 of one request on a new connection, without ApiVersions and without SASL. */
  static async requestOnce<Name extends ApiName>(
    address: BrokerAddress,
    options: ConnectionOptions,
    scheduler: Scheduler,
    { name, body }: { readonly name: Name; readonly body: Encodable<RequestOf<Name>> },
  ): Promise<ResponseOf<Name>> {
    const socket = await openSocket(address, { security: UNSECURED, ...options }, scheduler)
    const connection = new BrokerConnection(address, options, { socket, scheduler })
    return connection.requestInVersion(name, 0, body).finally(() => connection.close())
  }

  get isOpen(): boolean {
    return this.#ended === null
  }

  get isThrottled(): boolean {
    return this.#throttle.ended !== null
  }

  /** The number of requests awaiting a response. */
  get inFlight(): number {
    return this.#responses.length
  }

  get oldestRequest(): RequestTimes | null {
    return this.#responses.oldest
  }

  /** When the connection was last used, on the monotonic clock. */
  get usedMs(): number {
    return this.#usedMs
  }

  get versions(): ApiVersions {
    if (this.#versions === null) throw new ConnectionLostError(this.address, 'API versions have not been negotiated')
    return this.#versions
  }

  async request<Name extends ApiName>(
    name: Name,
    body: RequestBody<Name>,
    options: RequestOptions = {},
  ): Promise<ResponseOf<Name>> {
    if (this.#throttle.ended !== null) await this.#throttle.ended
    if (this.#scheduler.monotonicMs() >= this.#loginDueMs) await this.#renewLogin()
    const { brokerProof = this.#options.brokerProof ?? null, timeoutMs } = options
    const apiVersion = this.versions.pick(name, addressText(this.address), options.versionMax)
    const request = bodyOf(body, apiVersion)
    return this.#exchange(name, { apiVersion, request, brokerProof }, timeoutMs, options.heldMs)
  }

  /** Sends a request in exactly this version, even if the broker does not advertise it. */
  requestInVersion<Name extends ApiName>(
    name: Name,
    apiVersion: number,
    body: Encodable<RequestOf<Name>>,
    timeoutMs?: number,
  ): Promise<ResponseOf<Name>> {
    return this.#exchange(name, { apiVersion, request: body }, timeoutMs)
  }

  async #exchange<Name extends ApiName>(
    name: Name,
    message: Outgoing<Name>,
    timeoutMs = this.#options.requestTimeoutMs,
    heldMs = 0,
  ): Promise<ResponseOf<Name>> {
    if (this.#ended !== null) throw this.#ended
    const correlationId = this.#write(name, message)
    const observer = this.#options.observe?.({ name, apiVersion: message.apiVersion, correlationId })
    const frame = await this.#responses.wait(correlationId, { timeoutMs, sentMs: this.#usedMs, heldMs }, () => {
      observer?.onTimeout()
      this.#options.onTimeout?.()
      this.#end(new RequestTimeoutError(this.address, `no response to ${name} within ${Math.round(timeoutMs)} ms`))
    })
    observer?.onResponse(frame.length)
    const response = this.#decode(name, message.apiVersion, frame)
    const { throttleTimeMs = 0 } = response as { readonly throttleTimeMs?: number }
    if (throttleTimeMs > 0) this.#throttled(throttleTimeMs)
    return response
  }

  #throttled(throttleTimeMs: number): void {
    this.#options.onThrottle?.(throttleTimeMs)
    const isClientSide = (this.#versions?.offered(ApiKey.Produce)?.max ?? -1) >= CLIENT_THROTTLING_FROM
    if (this.#options.waitsWhenThrottled !== true || !isClientSide || !this.isOpen) return
    // The broker reads the in-flight requests once it unmutes the connection, so a retry would duplicate their records.
    this.#responses.postponeTimeouts(this.#throttle.extend(throttleTimeMs))
  }

  /**
   * Sends a request that has no response, such as Produce with acks=0. Resolves when the bytes are written to the
   * socket.
   */
  async send<Name extends ApiName>(
    name: Name,
    body: RequestBody<Name>,
    options: Pick<RequestOptions, 'versionMax'> = {},
  ): Promise<void> {
    if (this.#throttle.ended !== null) await this.#throttle.ended
    if (this.#scheduler.monotonicMs() >= this.#loginDueMs) await this.#renewLogin()
    if (this.#ended !== null) throw this.#ended
    const version = this.versions.pick(name, addressText(this.address), options.versionMax)
    await new Promise<void>((resolve, reject) => {
      this.#write(name, { apiVersion: version, request: bodyOf(body, version) }, (error) =>
        error ? reject(this.#ended ?? error) : resolve(),
      )
    })
  }

  /** Rejects in-flight requests with `reason`. */
  close(reason: Error = new ClientClosedError()): void {
    this.#end(reason)
  }

  /**
   * A TLS listener closes the connection without an explanation if the client uses plaintext or an untrusted
   * certificate. This text therefore suggests the likely cause.
   */
  get #endText(): string {
    if (this.#versions !== null) return 'closed the connection'
    const { tls } = this.#options.security ?? UNSECURED
    const likelyCause =
      tls === null
        ? 'the listener may require security.protocol=SSL or SASL_SSL'
        : tls.likelyCause(this.#scheduler.wallMs())
    return likelyCause === null ? 'closed the connection' : `closed the connection without a response: ${likelyCause}`
  }

  #write<Name extends ApiName>(name: Name, message: Outgoing<Name>, written?: (error?: Error | null) => void): number {
    const correlationId = this.#responses.nextCorrelationId()
    const { clientId } = this.#options
    const clientRole = this.#versions?.hasExtensions === true ? this.#options.clientRole : undefined
    const pieces = encodeRequestFrame({
      codec: codecsOf(name).request,
      correlationId,
      clientId,
      clientRole,
      ...message,
    })
    this.#usedMs = this.#scheduler.monotonicMs()
    writePieces(this.#socket, pieces, written)
    return correlationId
  }

  #decode<Name extends ApiName>(name: Name, apiVersion: number, frame: Buffer): ResponseOf<Name> {
    try {
      return decodeResponse(codecsOf(name).response, apiVersion, frame).response
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      const lost = new ConnectionLostError(this.address, `cannot decode the ${name} response: ${error.message}`, error)
      this.#end(lost)
      throw lost
    }
  }

  async #logIn(method: LoginMethod, onRequest?: () => void): Promise<void> {
    const lifetimeMs = await logIn(method, this.address, (name, body) => {
      onRequest?.()
      return this.requestInVersion(name, this.versions.pick(name, addressText(this.address)), body)
    })
    this.#loginDueMs =
      lifetimeMs > 0 ? this.#scheduler.monotonicMs() + lifetimeMs * REAUTHENTICATION_FRACTION : Infinity
  }

  /** Re-authenticates on the same connection (KIP-368). New requests wait until it completes. */
  #renewLogin(): Promise<void> {
    const { login } = this.#options.security ?? UNSECURED
    if (login === null || !this.isOpen) return Promise.resolve()
    return (this.#renewing ??= this.#reauthenticate(login))
  }

  /** Every failure is retriable, because a broker may accept the same credentials on a new connection. */
  async #reauthenticate(login: LoginMethod): Promise<void> {
    const { requestTimeoutMs } = this.#options
    // A token callback may never return.
    const timer = this.#scheduler.after(requestTimeoutMs, () =>
      this.#end(new RequestTimeoutError(this.address, `re-authentication timed out after ${requestTimeoutMs} ms`)),
    )
    let hasBegun = false
    try {
      await new Promise<void>((resolve, reject) => {
        this.#rejectRenewal = reject
        this.#logIn(login, () => (hasBegun = true)).then(resolve, reject)
      })
    } catch (error) {
      const failure = this.#ended ?? NotConnectedError.after(this.address, 're-authentication failed', error)
      // Before the handshake, the connection is intact, and closing it would lose the responses in flight.
      if (hasBegun) this.#end(failure)
      throw failure
    } finally {
      timer.cancel()
      this.#renewing = null
    }
  }

  async #learnVersions(): Promise<ApiVersions> {
    // Version 5 only adds fields that this client leaves empty, and would cost a round trip with older brokers.
    for (let version: number | null = 4; version !== null;) {
      const timeoutMs = Math.min(this.#options.requestTimeoutMs, this.#options.setupTimeoutMs)
      const response = await this.requestInVersion(
        'ApiVersions',
        version,
        { ...SOFTWARE, includeExtensions: true },
        timeoutMs,
      )
      const retry = apiVersionsToRetry(response, version)
      if (retry === null) throwUnlessNone(response.errorCode)
      if (retry === null) return new ApiVersions(response)
      version = retry
    }
    throw new ConnectionLostError(this.address, 'API version negotiation failed')
  }

  #receive(chunk: Buffer): void {
    if (this.#ended !== null) return
    this.#assembler.push(chunk)
    for (let frame = this.#assembler.next(); frame !== null && this.#ended === null; frame = this.#assembler.next()) {
      const problem = Buffer.isBuffer(frame)
        ? this.#responses.settle(lasting(frame))
        : (foreignProtocolError(frame.lengthBytes) ?? `responded with an invalid Kafka frame: ${frame.reason}`)
      if (problem !== null) this.#end(new ConnectionLostError(this.address, problem))
    }
  }

  #end(reason: Error): void {
    if (this.#ended !== null) return
    this.#ended = reason
    this.#socket.destroy()
    this.#responses.rejectAll(reason)
    this.#rejectRenewal?.(reason)
    this.#throttle.end()
  }
}

function bodyOf<Name extends ApiName>(body: RequestBody<Name>, version: number): Encodable<RequestOf<Name>> {
  return typeof body === 'function' ? body(version) : body
}
