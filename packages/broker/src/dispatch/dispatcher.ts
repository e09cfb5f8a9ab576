/**
 * Decodes a frame, calls the handler of its API and encodes the response. An undecodable frame closes the connection.
 */
import type { Clock, ReplyMemory } from '@kavka/kernel'
import { ApiKey, ClientRole, DecodeError, decodeRequestHeader, encodeResponseFrame, ErrorCode } from '@kavka/protocol'
import type { ApiVersionsRequest, DelegateConnectionRequest, RequestHead, StartupReport } from '@kavka/protocol'
import { isClientSoftwareWord, Session } from '@kavka/network'
import type {
  Lane,
  Login,
  Overlap,
  Pause,
  Peer,
  PipelinedRequest,
  RequestContext,
  RequestOutcome,
} from '@kavka/network'
import { delegationIn } from '../inter-broker/delegation.ts'
import type { HandlerResult } from '../handlers/handler.ts'
import type { BoundHandler } from '../handlers/api-table.ts'
import type { ApiMeter, RequestMoments } from '../meters/request-meters.ts'
import { acceptedNow, ApiCall, reportFailure, throttleTimeOf } from './api-call.ts'
import type { ApiCallDeps } from './api-call.ts'
import { isDroppable } from './droppable-requests.ts'
import type { FrameMemory } from './frame-memory.ts'
import { LISTING_BYTES, replyLaneOf } from './large-responses.ts'
import { REQUEST_ENTRIES_MAX } from './request-limits.ts'
import { startupResponse } from './startup-response.ts'
import { AWAITING_RESTORE, delayOf, noteRequest, withholds } from './response-gate.ts'
import type { ResponseGate } from './response-gate.ts'

export interface DispatcherDeps extends ApiCallDeps {
  readonly responses: ResponseGate
  readonly frames: FrameMemory
  readonly startupReport: (peer: Peer) => StartupReport
  readonly isFromBroker: (proof: Buffer, peer: Peer) => boolean
  /** Whether the peer is a node of this cluster, and may therefore send the extension APIs that only nodes use. */
  readonly isNode: (peer: Peer, isFromBroker: boolean) => boolean
}

export class RequestDispatcher {
  readonly #deps: DispatcherDeps

  constructor(deps: DispatcherDeps) {
    this.#deps = deps
  }

  /** Creates the request for a frame without starting it. */
  requestOf(frame: Buffer, peer: Peer): PipelinedRequest {
    return new DispatchedRequest(frame, peer, this.#deps)
  }
}

class DispatchedRequest implements PipelinedRequest {
  readonly overlap: Overlap
  readonly replyLane: Lane | undefined
  readonly #frame: Buffer
  readonly #peer: Peer
  readonly #deps: DispatcherDeps
  readonly #moments: RequestMoments
  #meter: ApiMeter | null = null
  #memory!: ReplyMemory
  #isDroppable: boolean | null = null

  constructor(frame: Buffer, peer: Peer, deps: DispatcherDeps) {
    this.#frame = frame
    this.#peer = peer
    this.#deps = deps
    this.#moments = acceptedNow(deps.scheduler)
    this.overlap = overlapOf(frame)
    this.replyLane = replyLaneOf(frame)
  }

  get sizeBytes(): number {
    return this.#frame.length
  }

  isDroppable(): boolean {
    // Nothing is decoded for an unauthenticated client.
    return (this.#isDroppable ??= this.#peer.isAuthenticating !== true && isDroppable(this.#frame))
  }

  run(memory: ReplyMemory): RequestOutcome | Promise<RequestOutcome> {
    this.#memory = memory
    const opening = this.#peer.role === 'broker' ? this.#deps.clients.opening : null
    if (opening === null) return this.#startWithMemory()
    const buffers = startupResponse(this.#frame, () => this.#deps.startupReport(this.#peer))
    if (buffers !== null) return { kind: 'reply', buffers }
    return opening.then((state) => (state === 'open' ? this.#startWithMemory() : close('the node is shutting down')))
  }

  /** A fetch reserves memory later, each time it reads records. */
  #startWithMemory(): RequestOutcome | Promise<RequestOutcome> {
    const granted = this.replyLane === 'ordinary' ? this.#memory.reserve(LISTING_BYTES) : 0
    return typeof granted === 'number' ? this.#start() : granted.then(() => this.#start())
  }

  #start(): RequestOutcome | Promise<RequestOutcome> {
    this.#moments.startedMs = this.#deps.scheduler.monotonicMs()
    try {
      const { login } = this.#peer.session
      if (login?.expectsRawMessage === true) return this.#authenticate(login)
      return this.#dispatch(decodeRequestHeader(this.#frame))
    } catch (error) {
      return this.#failed(error)
    }
  }

  replied(): void {
    const meter = this.#meter
    if (meter === null) return
    const moments = this.#moments
    moments.repliedMs = this.#deps.scheduler.monotonicMs()
    meter.countRequest()
    if (moments.answeredMs > 0) return
    this.#deps.meters.countTraffic(this.#peer, this.#frame.length)
    moments.answeredMs = moments.repliedMs // a request that has no response
    meter.observe(moments, moments.repliedMs)
  }

  #dispatch(head: RequestHead): RequestOutcome | Promise<RequestOutcome> {
    const table = this.#deps.tableOf(this.#peer.role)
    const bound = table.handlerOf(head.apiKey)
    if (bound === null) return close(`API ${head.apiKey} is not served on this listener`)
    const refusal = this.#peer.session.login?.refusalOf(head.apiKey) ?? null
    if (refusal !== null) return close(refusal)
    if (!bound.serves(head.apiVersion)) return this.#unsupportedVersion(bound, head)
    this.#meter = this.#deps.meters.of(bound.api, head.apiVersion)
    head.body.limitElements(REQUEST_ENTRIES_MAX)
    const decoded = bound.api.requestCodec.decode(head.body, head.apiVersion) as object
    const proof = head.brokerProof
    const isFromBroker = proof !== null && this.#deps.isFromBroker(proof, this.#peer)
    if (isFromBroker) this.#peer.isBroker = true
    if (head.apiKey === ApiKey.ApiVersions) this.#noteSoftware(decoded as ApiVersionsRequest, head.apiVersion)
    return this.#call(bound, this.#contextOf(head, isFromBroker), decoded)
  }

  #call(bound: BoundHandler, context: RequestContext, request: object): RequestOutcome | Promise<RequestOutcome> {
    const { api } = bound
    if (api.isExtension && api.clusterAction && !this.#deps.isNode(this.#peer, context.isFromBroker === true))
      return close(`only a broker may send ${api.name}`)
    if (api.key === ApiKey.DelegateConnection && !this.#delegate(request as DelegateConnectionRequest))
      return close('malformed delegation')
    noteRequest(this.#deps.responses, this.#peer)
    const call = new ApiCall(bound, context, this.#meter!, this.#moments, this.#deps)
    const result = call.handle(request)
    if (!(result instanceof Promise)) return this.#gatedOutcomeOf(call, result)
    return result.then(
      (settled) => this.#gatedOutcomeOf(call, settled),
      (error: unknown) => this.#failed(error),
    )
  }

  /** Handles a raw SASL token, which has no Kafka header. The response is a raw token too. */
  async #authenticate(login: Login): Promise<RequestOutcome> {
    const answer = await login.authenticate(this.#frame)
    if (answer === null) return close(login.retryReason)
    const { errorCode, authBytes } = answer
    if (errorCode !== ErrorCode.NONE) return close('SASL authentication failed')
    const length = Buffer.alloc(4)
    length.writeInt32BE(authBytes.length)
    return { kind: 'reply', buffers: [length, authBytes] }
  }

  /**
   * Only ApiVersions responds to an unsupported version, with a version 0 body that lists the supported range
   * (KIP-511).
   */
  #unsupportedVersion(bound: BoundHandler, head: RequestHead): RequestOutcome {
    if (head.apiKey !== ApiKey.ApiVersions) return close(`${bound.api.name} version ${head.apiVersion} is not served`)
    this.#meter = this.#deps.meters.of(bound.api, head.apiVersion)
    const [minVersion, maxVersion] = bound.versions
    const response = {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: head.apiKey, minVersion, maxVersion }],
    }
    this.#meter.countErrors([ErrorCode.UNSUPPORTED_VERSION])
    const { correlationId } = head
    return this.#reply(encodeResponseFrame({ codec: bound.api.responseCodec, apiVersion: 0, correlationId, response }))
  }

  /** From the next request on, the connection acts as the user. Returns false if the request is malformed. */
  #delegate(request: DelegateConnectionRequest): boolean {
    const delegation = delegationIn(request)
    if (delegation === null) return false
    const peer = this.#peer
    peer.session = new Session(delegation.principal, null)
    peer.isBroker = false
    peer.isDelegated = true
    peer.host = delegation.host
    peer.listener = delegation.listener
    peer.securityProtocol = delegation.securityProtocol
    return true
  }

  #gatedOutcomeOf(call: ApiCall, result: HandlerResult<unknown>): RequestOutcome | Promise<RequestOutcome> {
    const delay = delayOf(this.#deps.responses, call.context.apiKey)
    return delay === null
      ? this.#guardedOutcomeOf(call, result)
      : delay.then(() => this.#guardedOutcomeOf(call, result))
  }

  #guardedOutcomeOf(call: ApiCall, result: HandlerResult<unknown>): RequestOutcome {
    try {
      return this.#outcomeOf(call, result)
    } catch (error) {
      return this.#failed(error)
    }
  }

  #outcomeOf(call: ApiCall, result: HandlerResult<unknown>): RequestOutcome {
    const requestBytes = this.#frame.length
    // A handler that has thrown does not get here. It may have left appends pending.
    if (call.context.apiKey === ApiKey.Produce) this.#deps.frames.release(this.#frame)
    if (result.kind === 'no-response') return { kind: 'silent', pause: call.pauseOf(call.charge(requestBytes, 0)) }
    if (result.kind === 'close') return close(result.reason)
    const { body, sent } = result
    call.record(body, result.errorCodes)
    if (withholds(this.#peer, call, body)) return close(AWAITING_RESTORE)
    const buffers = this.#encoded(call, body)
    if (!call.hasQuota) return this.#reply(buffers, sent)
    const replyBytes = buffers.reduce((sum, { length }) => sum + length, 0)
    const throttleTimeMs = Math.max(throttleTimeOf(body), call.charge(requestBytes, replyBytes))
    const reply = throttleTimeMs === throttleTimeOf(body) ? buffers : this.#encoded(call, { ...body, throttleTimeMs })
    return this.#reply(reply, sent, call.pauseOf(throttleTimeMs))
  }

  #encoded({ bound, context: { apiVersion, correlationId } }: ApiCall, response: object): readonly Buffer[] {
    return encodeResponseFrame({ codec: bound.api.responseCodec, apiVersion, correlationId, response })
  }

  #reply(buffers: readonly Buffer[], sent?: () => void, pause: Pause | null = null): RequestOutcome {
    const { scheduler } = this.#deps
    this.#moments.answeredMs = scheduler.monotonicMs()
    this.#deps.meters.countTraffic(this.#peer, this.#frame.length, buffers)
    return { kind: 'reply', buffers, sent: whenSent(this.#meter!, this.#moments, scheduler, sent), pause }
  }

  #failed(error: unknown): RequestOutcome {
    if (error instanceof DecodeError) return close(`undecodable request: ${error.message}`)
    reportFailure(error, this.#peer.connectionId, this.#deps)
    return close('internal error')
  }

  #noteSoftware(request: ApiVersionsRequest, version: number): void {
    if (version < 3) return
    const { clientSoftwareName: name, clientSoftwareVersion } = request
    if (!isClientSoftwareWord(name) || !isClientSoftwareWord(clientSoftwareVersion)) return
    this.#peer.software = { name, version: clientSoftwareVersion }
  }

  #contextOf(head: RequestHead, isFromBroker: boolean): RequestContext {
    const peer = this.#peer
    peer.clientId = head.clientId ?? ''
    if (head.apiKey === ApiKey.ShareFetch) peer.isShareConsumer = true
    const { clientRole } = head
    return {
      apiKey: head.apiKey,
      apiVersion: head.apiVersion,
      correlationId: head.correlationId,
      clientId: head.clientId ?? '',
      clientRole,
      listener: peer.listener,
      listenerRole: peer.role,
      securityProtocol: peer.securityProtocol,
      principal: peer.session.principal,
      isFromBroker,
      isFromConsole: peer.isDelegated === true && clientRole === ClientRole.CONSOLE,
      login: peer.session.login,
      connectionId: peer.connectionId,
      connectionEnd: peer.connectionEnd,
      replyMemory: this.#memory,
      clientHost: peer.host,
      clientSoftware: peer.software,
    }
  }
}

/**
 * The callback must not capture the request. Otherwise the request's memory would stay allocated while a slow peer
 * delays the response.
 */
function whenSent(meter: ApiMeter, moments: RequestMoments, clock: Clock, then: (() => void) | undefined): () => void {
  return () => {
    meter.observe(moments, clock.monotonicMs())
    then?.()
  }
}

function overlapOf(frame: Buffer): Overlap {
  if (frame.length < 2) return 'alone'
  const apiKey = frame.readInt16BE(0)
  if (apiKey === ApiKey.Produce) return 'produce'
  return apiKey === ApiKey.Fetch ? 'fetch' : 'alone'
}

function close(reason: string): RequestOutcome {
  return { kind: 'close', reason }
}
