import { setMaxListeners } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import type { sendUnaryData, Server, ServerDuplexStream } from '@grpc/grpc-js'
import { Metadata } from '@grpc/grpc-js'
import type {
  LivenessMessage,
  LivenessPeers,
  LivenessProbe,
  QuorumPeers,
  QuorumTraffic,
  RaftMessage,
  VoterDirectory,
} from '@kavka/controller'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { assert } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { CountedWriter } from '../counted-writer.ts'
import type { CredentialsOf } from '../grpc-client.ts'
import type { NodeAddress } from '../node-address.ts'
import { encodeControllerDescription } from '../gen/raft.ts'
import { encodeProto, WireDecodeError } from '../proto-runtime.ts'
import { admit, crashOnBug, refuse, whenClosed } from '../service-provider.ts'
import type { GrpcServiceProvider } from '../service-provider.ts'
import { describeController, descriptionOf } from './describe-controller.ts'
import { Discovery } from './discovery.ts'
import { PINGS_HEADER, QUORUM_UNSENT_BYTES_MAX, directionOf, quorumServiceDefinition } from './exchange.ts'
import { decodeExchanged, encodeLivenessMessage } from './liveness-codec.ts'
import { PeerStream } from './peer-stream.ts'
import { encodeRaftMessage } from './raft-message-codec.ts'

export interface GrpcQuorumPeersOptions {
  readonly clusterId: string
  readonly nodeId: NodeId
  /** May include this node. */
  readonly voters: VoterDirectory<NodeAddress>
}

export interface GrpcQuorumPeersDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly probe: LivenessProbe
  readonly credentialsOf: CredentialsOf
}

/** Events for this node's quorum driver. */
export interface QuorumPeersEvents {
  receive(message: RaftMessage): void
  /** Without it, this node tells its peers that it reads no pings. */
  receiveLiveness?(from: NodeId, message: LivenessMessage): void
  /** A stream to the node was opened or reopened. */
  peerReachable(nodeId: NodeId): void
  /** The stream failed and the node's port refuses connections, which means that its process is down. */
  peerUnreachable(nodeId: NodeId): void
}

interface InboundStream {
  readonly call: ServerDuplexStream<Buffer, Buffer>
  readonly writer: CountedWriter
}

/** A stream to a node that is neither a voter nor the leader is closed within this time. */
const SPARE_STREAM_MS = 5_000

/**
 * Carries Raft messages over gRPC, with an outbound stream to each voter and an inbound stream from each node. Streams
 * to other controllers are opened on demand.
 */
export class GrpcQuorumPeers implements QuorumPeers, LivenessPeers, GrpcServiceProvider {
  readonly group = 'controller'
  readonly #options: GrpcQuorumPeersOptions
  readonly #deps: GrpcQuorumPeersDeps
  readonly #logger: Logger
  readonly #events: QuorumPeersEvents
  readonly #outbound = new Map<NodeId, PeerStream>()
  /** The latest inbound stream of each node. Bounded by the number of node IDs that are admitted to this cluster. */
  readonly #inbound = new Map<NodeId, InboundStream>()
  readonly #traffic = { bytesIn: 0, bytesOut: 0, requests: 0, responses: 0 }
  #droppedMessages = 0
  #forgetVoters = (): void => {}
  readonly #discovery: Discovery
  readonly #stopping = new AbortController()
  #isRunning = false
  #wasDescribed = false
  /** The Describe calls that arrived before the start. Null afterwards. */
  #awaitingStart: sendUnaryData<Buffer>[] | null = []
  #leaderId: NodeId | null = null
  #sweep: TimerHandle | null = null

  constructor(options: GrpcQuorumPeersOptions, deps: GrpcQuorumPeersDeps, events: QuorumPeersEvents) {
    this.#options = options
    this.#deps = deps
    this.#logger = deps.logger
    this.#events = events
    setMaxListeners(0, this.#stopping.signal)
    this.#discovery = new Discovery(options, {
      ...deps,
      describe: (address) => describeController(address, options, deps, this.#stopping.signal),
      wasCalled: () => this.#wasDescribed,
      isNeeded: () => this.#needsDiscovery(),
      isConnected: (id) => this.isConnected(id),
    })
  }

  /** Opens the streams to the voters. */
  start(): void {
    this.#forgetVoters = this.#options.voters.onChange(() => this.#connectToVoters())
    this.#isRunning = true
    this.#connectToVoters()
    this.#discovery.wake(0)
    const calls = this.#awaitingStart ?? []
    this.#awaitingStart = null
    for (const respond of calls) this.#describe(respond)
  }

  /** Called on state changes of this node's quorum driver. */
  setLeader(leaderId: NodeId | null): void {
    this.#leaderId = leaderId
    this.#discovery.wake()
    this.#closeSpareStreamsLater()
  }

  /** Closes all streams; nothing is received, sent or reported afterwards. */
  stop(): void {
    this.#isRunning = false
    this.#forgetVoters()
    this.#discovery.stop()
    this.#stopping.abort()
    this.#sweep?.cancel()
    for (const stream of this.#outbound.values()) stream.stop()
    for (const { call } of this.#inbound.values()) call.end()
    this.#inbound.clear()
  }

  get traffic(): QuorumTraffic {
    return this.#traffic
  }

  /** The number of messages dropped because their stream was missing or full. */
  get droppedMessages(): number {
    return this.#droppedMessages
  }

  /** Whether the stream to that voter is up. */
  isConnected(voterId: NodeId): boolean {
    return this.#outbound.get(voterId)?.isOpen ?? false
  }

  hasStream(nodeId: NodeId): boolean {
    return this.isConnected(nodeId) || this.#inbound.has(nodeId)
  }

  send(to: NodeId, message: RaftMessage): void {
    assert(to !== this.#options.nodeId, 'a node must not send a message to itself', { to })
    const outcome =
      directionOf(message) === 'request' ? this.#sendRequest(to, message) : this.#sendResponse(to, message)
    if (outcome === 'dropped') this.#droppedMessages++
  }

  /** These messages are not counted as quorum traffic. */
  sendLiveness(to: NodeId, message: LivenessMessage): void {
    const bytes = encodeLivenessMessage(this.#options.nodeId, message)
    if (message.kind === 'pong') {
      const writer = this.#inbound.get(to)?.writer
      if (writer?.full === false) writer.write(bytes, bytes.length)
      return
    }
    if (this.#isRunning) this.#connectIfKnown(to)
    const stream = this.#outbound.get(to)
    if (stream?.readsPings === true) stream.send(bytes)
  }

  addTo(server: Server): void {
    server.addService(quorumServiceDefinition, {
      exchange: (call: ServerDuplexStream<Buffer, Buffer>) => crashOnBug(() => this.#opened(call)),
      describe: (_: unknown, respond: sendUnaryData<Buffer>) => crashOnBug(() => this.#describe(respond)),
    })
  }

  /** The response waits for the start, because only the stored log tells which voters this node has. */
  #describe(respond: sendUnaryData<Buffer>): void {
    this.#wasDescribed = true
    if (this.#awaitingStart === null)
      respond(null, encodeProto(encodeControllerDescription, descriptionOf(this.#options, this.#options.voters)))
    else this.#awaitingStart.push(respond)
  }

  #sendRequest(to: NodeId, message: RaftMessage): 'sent' | 'dropped' {
    const bytes = encodeRaftMessage(message)
    if (this.#isRunning) this.#connectIfKnown(to)
    this.#discovery.wake()
    const outcome = this.#outbound.get(to)?.send(bytes) ?? 'dropped'
    if (outcome === 'dropped') return outcome
    this.#traffic.requests += 1
    this.#traffic.bytesOut += bytes.length
    return outcome
  }

  #sendResponse(to: NodeId, message: RaftMessage): 'sent' | 'dropped' {
    const stream = this.#inbound.get(to)
    if (stream === undefined || stream.writer.full) return 'dropped'
    const bytes = encodeRaftMessage(message)
    stream.writer.write(bytes, bytes.length)
    this.#traffic.bytesOut += bytes.length
    return 'sent'
  }

  /** Keeps one stream to the current address of each other voter. */
  #connectToVoters(): void {
    const { voters } = this.#options
    for (const [peerId, stream] of this.#outbound) {
      if (isDeepStrictEqual(voters.addressOf(peerId), stream.address)) continue
      stream.stop()
      this.#outbound.delete(peerId)
    }
    for (const peerId of voters.set.ids) this.#connectIfKnown(peerId)
    this.#closeSpareStreamsLater()
  }

  #connectIfKnown(peerId: NodeId): void {
    const { nodeId, voters } = this.#options
    const address = peerId === nodeId || this.#outbound.has(peerId) ? undefined : voters.addressOf(peerId)
    if (address !== undefined) this.#connect(peerId, address)
  }

  #closeSpareStreamsLater(): void {
    const { voters } = this.#options
    // A node that does not know the voters pings the controllers that it has found.
    const mayBeVoter = (id: NodeId): boolean => voters.set.ids.length === 0 || voters.set.has(id)
    const spare = (): NodeId[] => [...this.#outbound.keys()].filter((id) => id !== this.#leaderId && !mayBeVoter(id))
    if (!this.#isRunning || this.#sweep !== null || spare().length === 0) return
    this.#sweep = this.#deps.scheduler.after(SPARE_STREAM_MS, () => {
      this.#sweep = null
      for (const id of spare()) {
        this.#outbound.get(id)!.stop()
        this.#outbound.delete(id)
      }
    })
  }

  #needsDiscovery(): boolean {
    const { nodeId, voters } = this.#options
    const leaderId = this.#leaderId
    if (!this.#isRunning || leaderId === nodeId) return false
    if (leaderId === null) return !voters.isStatic
    return !this.isConnected(leaderId) && !(voters.isStatic && voters.set.has(leaderId))
  }

  #connect(peerId: NodeId, address: NodeAddress): void {
    const { clusterId, nodeId } = this.#options
    const stream: PeerStream = new PeerStream({ clusterId, nodeId, peerId, address }, this.#deps, {
      received: (bytes) => this.#receivedFromVoter(peerId, stream, bytes),
      reachable: () => this.#events.peerReachable(peerId),
      unreachable: () => this.#events.peerUnreachable(peerId),
    })
    this.#outbound.set(peerId, stream)
    stream.start()
  }

  #receivedFromVoter(peerId: NodeId, stream: PeerStream, bytes: Buffer): void {
    const outcome = this.#receive(peerId, bytes)
    if (outcome === 'malformed') stream.shun()
    else if (outcome === 'raft') this.#traffic.responses += 1
  }

  #opened(call: ServerDuplexStream<Buffer, Buffer>): void {
    const admission = admit(call.metadata, this.#options)
    if (!admission.ok) return refuse(call, admission.error, this.#logger)
    const peerId = admission.value.nodeId
    const writer = new CountedWriter({ unsentBytesMax: QUORUM_UNSENT_BYTES_MAX }, { sink: call, onDrained: () => {} })
    const stream: InboundStream = { call, writer }
    this.#replaceInbound(peerId, stream)
    const headers = new Metadata()
    if (this.#events.receiveLiveness !== undefined) headers.set(PINGS_HEADER, '1')
    call.sendMetadata(headers)
    call.on('data', (bytes: Buffer) => this.#receivedFromCaller(peerId, stream, bytes))
    this.#outbound.get(peerId)?.hurry()
  }

  /** A node that opens a second stream has lost the first, even if this side has not noticed yet. */
  #replaceInbound(peerId: NodeId, stream: InboundStream): void {
    const previous = this.#inbound.get(peerId)
    this.#inbound.set(peerId, stream)
    previous?.call.end()
    whenClosed(stream.call, () => {
      if (this.#inbound.get(peerId) === stream) this.#inbound.delete(peerId)
    })
  }

  #receivedFromCaller(peerId: NodeId, stream: InboundStream, bytes: Buffer): void {
    if (this.#inbound.get(peerId) !== stream) return
    const outcome = this.#receive(peerId, bytes)
    if (outcome === 'malformed') stream.call.end()
  }

  #receive(peerId: NodeId, bytes: Buffer): 'raft' | 'liveness' | 'malformed' {
    const message = this.#decode(peerId, bytes)
    if (message === null) return 'malformed'
    if (message.kind === 'ping' || message.kind === 'pong') {
      this.#events.receiveLiveness?.(peerId, message)
      return 'liveness'
    }
    this.#traffic.bytesIn += bytes.length
    this.#events.receive(message)
    return 'raft'
  }

  #decode(peerId: NodeId, bytes: Buffer): ReturnType<typeof decodeExchanged> | null {
    try {
      const message = decodeExchanged(bytes)
      if (message.from === peerId) return message
      this.#logger.warn({ peerId, from: message.from }, 'A quorum peer sent a message with the ID of another node')
    } catch (error) {
      if (!(error instanceof WireDecodeError)) throw error
      this.#logger.warn({ peerId, reason: error.message }, 'Malformed message from a quorum peer')
    }
    return null
  }
}
