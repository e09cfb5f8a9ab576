/**
 * One TCP connection. Detects the protocol from the first bytes, reads Kafka frames and sends responses in order. Stops
 * reading while too many requests are in flight, the peer does not read its responses, or the node has no memory for
 * the next request.
 */
import { FrameAssembler } from '@kavka/protocol'
import { isGreeting } from '@kavka/security'
import { PACED_REQUESTS } from './arrival-pacer.ts'
import type { ConnectionDeps, ConnectionEvents, ConnectionOptions } from './connection-ports.ts'
import { ConnectionThrottle } from './connection-throttle.ts'
import { framingReasonOf, isHttp2Preface, SNIFF_BYTES } from './foreign-protocols.ts'
import type { MemoryKind } from './memory/memory-pool.ts'
import { RequestMemory } from './memory/request-memory.ts'
import type { RequestMemoryHolder } from './memory/request-memory.ts'
import { ResponseMemory } from './memory/response-memory.ts'
import { Pipeline } from './pipeline.ts'
import type { RequestState } from './pipeline.ts'
import { ResponseWriter } from './response-writer.ts'
import type { ClientSocket } from '../sockets/net.ts'

type Phase =
  | { readonly kind: 'sniffing'; readonly start: Buffer | null }
  /** A node is authenticating. Its protocol is detected afterwards. */
  | { readonly kind: 'greeting' }
  /** A client that waits for a connection slot. `start` holds the bytes read so far. */
  | { readonly kind: 'waiting'; readonly start: Buffer }
  | { readonly kind: 'kafka' }
  /** The peer half-closed or the node is stopping. Requests already read are completed, then the connection closes. */
  | { readonly kind: 'draining'; readonly closeAfter: Promise<void> | null }
  /** The peer has disconnected. Requests already read are still executed. */
  | { readonly kind: 'disconnected' }
  | { readonly kind: 'closed' }
  | { readonly kind: 'handed-over' }

export class Connection implements RequestMemoryHolder {
  readonly #socket: ClientSocket
  readonly #events: ConnectionEvents
  readonly #assembler: FrameAssembler
  readonly #pipeline: Pipeline
  #phase: Phase = { kind: 'sniffing', start: null }
  #isGreeted = false
  #hasPeerEnded = false
  #hasPeerGivenUp = false
  #pumping = false
  #progressMark = -1
  #progressMs = 0
  #requestsRead = 0
  readonly #budget: ConnectionDeps['budget']
  readonly #pacer: ConnectionDeps['pacer']
  readonly #throttle: ConnectionThrottle
  readonly #requestMemory: RequestMemory
  readonly #responseMemory: ResponseMemory
  readonly #writer: ResponseWriter

  constructor(options: ConnectionOptions, deps: ConnectionDeps) {
    this.#socket = deps.socket
    this.#events = deps.events
    this.#budget = deps.budget
    this.#pacer = deps.pacer
    this.#throttle = new ConnectionThrottle(deps.scheduler, () => this.#unmute())
    this.#requestMemory = new RequestMemory(deps.pools.requests, deps.peer, this)
    this.#responseMemory = new ResponseMemory(deps.pools.responses, deps.peer, this)
    this.#writer = new ResponseWriter(deps.socket, this.#responseMemory, options.replyBytesWaitingMax, () => {
      if (this.#pipeline.isHeld) this.#onDrain()
    })
    this.#assembler = new FrameAssembler({ frameBytesMax: options.frameBytesMax, allocate: options.allocateFrame })
    this.#pipeline = new Pipeline(
      {
        requestsMax: options.requestsInFlightMax,
        requestBytesMax: options.requestBytesInFlightMax,
        replyBytesMax: options.replyBytesWaitingMax,
      },
      {
        reply: (buffers, sent) => this.#send(buffers, sent),
        close: (reason) => this.#refuse(reason),
        paused: (pause) => this.#throttle.extend(pause),
        progressed: () => this.#pump(),
      },
      { requests: this.#requestMemory, responses: this.#responseMemory },
      deps.budget,
    )
    this.#listen()
  }

  /** Applies to subsequent requests. The limit is lower before authentication. */
  set frameBytesMax(value: number) {
    this.#assembler.frameBytesMax = value
  }

  requestsIn(state: RequestState): number {
    return this.#pipeline.countIn(state)
  }

  get replyBytesWaiting(): number {
    return this.#socket.writableLength
  }

  /** Returns the time since the last I/O, or 0 while the peer waits for a request in progress. */
  idleMs(nowMs: number): number {
    const mark = this.#socket.bytesRead + this.#socket.bytesWritten - this.#socket.writableLength
    const isInWork = this.#pipeline.length > 0 || this.#throttle.isActive || this.#requestMemory.isWaiting
    const waitsForUs = this.#phase.kind === 'kafka' && isInWork && this.#socket.writableLength === 0
    if (mark !== this.#progressMark || waitsForUs) {
      this.#progressMark = mark
      this.#progressMs = nowMs
    }
    return nowMs - this.#progressMs
  }

  /** The sequence number of the partially received request, or null if none is being read. */
  get arriving(): number | null {
    return this.#phase.kind === 'kafka' && this.#assembler.isWithinFrame && !this.#socket.isPaused()
      ? this.#requestsRead
      : null
  }

  /**
   * Whether the peer has stopped sending. The only way to find out whether the peer is still reading is to write a
   * response.
   */
  get peerMayBeGone(): boolean {
    return this.#phase.kind === 'disconnected' || (this.#phase.kind === 'draining' && this.#socket.writableLength === 0)
  }

  /** Stops reading, completes the requests already read, then closes, but not before `closeAfter` resolves. */
  drain(closeAfter: Promise<void> | null = null): void {
    // No request has been read yet.
    if (this.#isWaiting || this.#phase.kind === 'greeting') return this.destroy()
    if (this.#phase.kind !== 'kafka' && this.#phase.kind !== 'sniffing') return
    this.#phase = { kind: 'draining', closeAfter }
    this.#requestMemory.endInput()
    this.#socket.pause()
    this.#pipeline.peerEnded()
    this.#pump()
  }

  /**
   * Closes an idle connection. Queued requests are still executed. They run in order, or immediately if the peer had
   * already disconnected.
   */
  expire(): void {
    if (this.#phase.kind === 'kafka') {
      this.#socket.destroy()
      return
    }
    this.#pipeline.startRest()
    this.destroy()
  }

  /** Closes immediately and abandons requests in flight. */
  destroy(): void {
    this.#pipeline.abandon()
    if (this.#phase.kind === 'disconnected') return this.#end()
    this.#phase = { kind: 'closed' }
    this.#socket.destroy()
  }

  /**
   * A throttled client may finish the requests that it holds memory for, because other clients need that memory. The
   * requests still count toward its quota.
   */
  memoryWanted(kind: MemoryKind): void {
    if (kind === 'response') return this.#responseMemory.flushed(this.#socket.flushedBytes?.() ?? 0)
    if (!this.#throttle.isActive) return
    if (this.#requestMemory.hasReservation) this.#unmute()
    else this.#pipeline.startDespitePause()
  }

  dependsOnPeer(kind: MemoryKind): boolean {
    if (kind === 'response' && this.#responseMemory.unsentBytes > 0) return true
    return !this.#pipeline.isWorking(kind) && this.#takesRequests()
  }

  evict(reason: string): void {
    this.#events.refused(reason)
    this.destroy()
  }

  memoryGranted(): void {
    this.#pump()
  }

  #unmute(): void {
    this.#pipeline.resume()
    this.#pump()
  }

  #listen(): void {
    this.#read()
    this.#socket.on('error', this.#onError)
    this.#socket.on('close', this.#onClose)
  }

  #read(): void {
    const socket = this.#socket
    socket.on('data', this.#onData)
    socket.on('drain', this.#onDrain)
    socket.on('end', this.#onEnd)
  }

  readonly #onData = (chunk: Buffer): void => {
    this.#events.received(chunk.length)
    if (this.#phase.kind === 'sniffing') return this.#sniff(chunk)
    if (this.#phase.kind !== 'kafka') return
    this.#requestMemory.received(chunk.length)
    this.#take(chunk)
  }

  #take(chunk: Buffer): void {
    this.#assembler.push(chunk)
    if (this.#requestsRead < PACED_REQUESTS && this.#pacer?.admit(() => this.#pump()) === false) this.#socket.pause()
    else this.#pump()
  }

  readonly #onDrain = (): void => {
    if (this.#phase.kind === 'closed') return
    this.#pipeline.release()
    this.#pump()
  }

  /** A reset or broken pipe. The `close` event that follows cleans up. */
  readonly #onError = (): void => {}

  /** All input has been read. Complete frames may still be queued in the assembler, and a partial frame is dropped. */
  readonly #onEnd = (): void => {
    this.#peerClosed()
    this.drain()
  }

  /** Only the first sign of the close counts. A reset can follow it much later, in reply to a response. */
  #peerClosed(): void {
    if (this.#hasPeerEnded) return
    this.#hasPeerEnded = true
    this.#hasPeerGivenUp = this.#budget?.clientClosed() === 'timed-out'
  }

  /**
   * Handles a close by the peer or by the idle timeout. A client may commit, leave its group and close the connection.
   * Such a connection looks half-closed at first. The commit response then triggers a TCP reset, and the next write
   * fails. Which requests have run by then depends on timing, so all of them are executed, unless the client has
   * timed out.
   */
  readonly #onClose = (): void => {
    this.#throttle.cancel()
    this.#requestMemory.endInput()
    this.#responseMemory.closed()
    const { kind } = this.#phase
    if (kind === 'handed-over') return
    if (kind !== 'kafka' && kind !== 'draining') {
      this.#phase = { kind: 'closed' }
      this.#pipeline.abandon()
      return this.#events.closed()
    }
    this.#phase = { kind: 'disconnected' }
    this.#peerClosed()
    this.#pipeline.peerGone()
    this.#pump()
  }

  #sniff(chunk: Buffer): void {
    if (this.#phase.kind !== 'sniffing') return
    const seen = this.#phase.start
    const start = seen === null ? chunk : Buffer.concat([seen, chunk])
    if (start.length < SNIFF_BYTES) {
      this.#phase = { kind: 'sniffing', start }
      return
    }
    if (isHttp2Preface(start)) return this.#handOver(start)
    if (isGreeting(start) && !this.#isGreeted) return this.#greet(start)
    this.#phase = { kind: 'waiting', start }
    const refusal = this.#events.clientDetected(() => this.#begin())
    if (refusal !== null) this.#refuse(refusal)
    else if (this.#isWaiting) this.#socket.pause()
  }

  get #isWaiting(): boolean {
    return this.#phase.kind === 'waiting'
  }

  #begin(): void {
    if (this.#phase.kind !== 'waiting') return
    const { start } = this.#phase
    this.#phase = { kind: 'kafka' }
    this.#socket.allowHalfOpen = true // the peer may end its side and wait for replies; HTTP/2 has rules of its own
    this.#take(start)
  }

  #greet(start: Buffer): void {
    this.#isGreeted = true
    this.#phase = { kind: 'greeting' }
    this.#letGo(start)
    void this.#events.greeted(this.#socket).then((refusal) => {
      if (this.#phase.kind !== 'greeting') return
      if (refusal !== null) return this.#refuse(refusal)
      this.#phase = { kind: 'sniffing', start: null }
      this.#read()
      this.#socket.resume()
    })
  }

  /** Stops reading and pushes the bytes that were already read back into the socket. */
  #letGo(start: Buffer): void {
    const socket = this.#socket
    socket.pause()
    socket.off('data', this.#onData)
    socket.off('drain', this.#onDrain)
    socket.off('end', this.#onEnd)
    socket.unshift(start)
  }

  #handOver(start: Buffer): void {
    const socket = this.#socket
    this.#phase = { kind: 'handed-over' }
    this.#letGo(start)
    const refusal = this.#events.http2(socket)
    if (refusal === null) {
      socket.off('error', this.#onError)
      socket.once('close', () => this.#events.closed())
      return
    }
    this.#phase = { kind: 'kafka' }
    this.#refuse(refusal)
  }

  /**
   * Parses requests while the pipeline has room. Guarded against reentry, because a synchronous response frees room.
   */
  #pump(): void {
    if (this.#pumping) return
    this.#pumping = true
    let starved = false
    while (!starved && this.#takesRequests() && this.#pipeline.hasRoom && this.#hasMemory())
      starved = !this.#takeFrame()
    this.#pumping = false
    if (!this.#takesRequests()) return
    if (this.#phase.kind === 'kafka') this.#steerReading(starved)
    else if (starved && this.#pipeline.isDone) this.#end()
    else if (starved && this.#hasPeerGivenUp && this.#pipeline.isDroppable)
      this.evict('the client disconnected while its requests waited on this overloaded node; they were dropped')
  }

  #hasMemory(): boolean {
    const frameBytes = this.#assembler.announcedBytes()
    return frameBytes === 0 || this.#requestMemory.mayRead(frameBytes, this.#assembler.arrivedBytes)
  }

  #takesRequests(): boolean {
    const { kind } = this.#phase
    return kind === 'kafka' || kind === 'draining' || kind === 'disconnected'
  }

  #steerReading(starved: boolean): void {
    if (!starved) this.#socket.pause()
    else if (this.#socket.isPaused()) this.#socket.resume()
  }

  #takeFrame(): boolean {
    const frame = this.#assembler.next()
    if (frame === null) return false
    if (!Buffer.isBuffer(frame)) {
      // As in Kafka, the earlier requests complete first. The assembler then returns the failure again.
      if (this.#pipeline.isDone) this.#refuse(framingReasonOf(frame))
      else this.drain()
      return false
    }
    this.#requestsRead++
    this.#pipeline.accept(this.#events.requestOf(frame))
    if (this.#throttle.isActive) this.#pipeline.pause()
    return true
  }

  #send(buffers: readonly Buffer[], sent: (() => void) | undefined): void {
    const isMoreQueued = this.#pipeline.length > 0 || this.#assembler.hasMore
    this.#events.sent(this.#writer.write(buffers, isMoreQueued, sent))
    if (this.#writer.isBehind) this.#pipeline.hold()
  }

  #refuse(reason: string): void {
    this.#pipeline.abandon()
    this.#socket.pause()
    this.#events.refused(reason)
    this.#end()
  }

  /** Flushes pending responses before closing. */
  #end(): void {
    const phase = this.#phase
    this.#phase = { kind: 'closed' }
    this.#pipeline.abandon()
    if (phase.kind === 'disconnected') return this.#events.closed()
    const close = (): void => this.#socket.destroySoon()
    if (phase.kind === 'draining' && phase.closeAfter !== null) void phase.closeAfter.then(close)
    else if (!this.#hasPeerEnded || this.#pacer?.admit(close) !== false) close()
  }
}
