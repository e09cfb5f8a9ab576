/**
 * Runs one gRPC call on a dedicated socket. Connects the HTTP/2 state machine to the socket, receive buffers and
 * timers.
 */
import type { Socket } from 'node:net'
import type { Scheduler } from '@kavka/kernel'
import { WireDecodeError } from '../proto-runtime.ts'
import type { HeaderFields } from './header-block.ts'
import { MessageAssembler } from './message-assembler.ts'
import { ReceiveMemory } from './receive-memory.ts'
import type { SlabPool } from './receive-memory.ts'
import { SingleStreamConnection } from './single-stream.ts'

/** How long the peer has to close the connection after the trailers are sent. */
const CLOSE_TIMEOUT_MS = 5_000
/**
 * The limit on acknowledgments that the peer has not read. Without it, they would accumulate without bound if a peer
 * sends pings but does not read.
 */
const ANSWERS_UNREAD_BYTES_MAX = 1024 * 1024

/** Up to this size, a copy costs less than the bookkeeping of a vectored write in Node.js. */
const JOINED_BYTES_MAX = 16 * 1024

export interface CallSocketOptions {
  readonly role: 'client' | 'server'
  readonly messageBytesMax: number
  /** Unsent bytes at which the call is full. */
  readonly unsentBytesMax: number
}

export interface CallSocketDeps {
  readonly scheduler: Scheduler
  readonly slabs: SlabPool
  readonly events: CallEvents
}

export interface CallEvents {
  headers(fields: HeaderFields): void
  /** `bytes` is valid only until the end of this event-loop tick, because the memory is reused. */
  message(bytes: Buffer): void
  /** Called after the call was full, when its unsent data has dropped to half of the limit. */
  drained(): void
  /** Called once when the call ends, unless this side ended it. */
  closed(reason: string): void
}

export class CallSocket {
  readonly #options: CallSocketOptions
  readonly #deps: CallSocketDeps
  readonly #stream: SingleStreamConnection
  readonly #assembler: MessageAssembler
  readonly #memory: ReceiveMemory
  #remoteAddress: string | null = null
  #socket: Socket | null = null
  #isOpen = true
  #wasFull = false
  /** The total number of acknowledgment bytes at the time when the socket's write buffer was last empty. */
  #answersReadBytes = 0
  /** Data that was sent before the socket was attached. */
  #early: Buffer[] = []

  constructor(options: CallSocketOptions, deps: CallSocketDeps) {
    this.#options = options
    this.#deps = deps
    this.#assembler = new MessageAssembler(options, (message) => {
      if (this.#isOpen) deps.events.message(message)
    })
    this.#stream = new SingleStreamConnection(options, {
      write: (buffers) => this.#write(buffers),
      events: {
        headers: (fields) => deps.events.headers(fields),
        data: (payload) => this.#received(payload),
        ended: (reason) => this.fail(reason),
      },
    })
    this.#memory = new ReceiveMemory((bytes, start, end) => this.#stream.receive(bytes, start, end), {
      pool: deps.slabs,
      scheduler: deps.scheduler,
    })
    this.#stream.start()
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** True when no more should be sent until `drained`. */
  get isFull(): boolean {
    return this.unsentBytes >= this.#options.unsentBytesMax
  }

  get unsentBytes(): number {
    return (this.#socket?.writableLength ?? 0) + this.#stream.sender.heldBytes
  }

  /** Whether the peer accepted the connection and then closed it, which shows that it is responsive. */
  get isHungUp(): boolean {
    return this.#socket !== null && (this.#socket.readableEnded || this.#socket.errored !== null)
  }

  /** Returns the buffer for the next read. Call `filled` after reading into it. */
  room(): Buffer {
    return this.#memory.room()
  }

  filled(bytes: number): void {
    if (!this.#isOpen) return
    this.#noteAnswersRead()
    this.#memory.filled(bytes)
    this.#progressed()
  }

  /** Copies in data from a socket that uses its own read buffers. */
  chunk(bytes: Buffer): void {
    if (!this.#isOpen) return
    this.#noteAnswersRead()
    this.#memory.copy(bytes)
    this.#progressed()
  }

  /** Attaches the connected socket, which is destroyed with the call. The caller is responsible for reading from it. */
  attach(socket: Socket): void {
    this.#socket = socket
    this.#remoteAddress = socket.remoteAddress ?? null
    const early = this.#early
    this.#early = []
    if (early.length > 0) this.#write(early)
    socket.on('drain', () => this.#progressed())
  }

  /** The peer's IP address, or null if no connection was established. */
  get remoteAddress(): string | null {
    return this.#remoteAddress
  }

  get bytesRead(): number {
    return this.#socket?.bytesRead ?? 0
  }

  /** Sends a ping. The socket's watcher sees the acknowledgment as received bytes. */
  ping(): void {
    if (this.#isOpen) this.#stream.ping()
  }

  sendHeaders(fields: HeaderFields): void {
    this.#stream.sendHeaders(fields, 'first')
  }

  /** As MessageSender.send. */
  send(head: Buffer, body: readonly Buffer[], bodyBytes: number): void {
    this.#stream.sender.send(head, body, bodyBytes)
    if (this.isFull) this.#wasFull = true
  }

  /** Sends trailers and closes the connection after flushing them. */
  finish(trailers: HeaderFields): void {
    if (!this.#isOpen) return
    this.#stream.sendHeaders(trailers, 'last')
    this.#isOpen = false
    const socket = this.#socket
    if (socket === null) return
    // Destroying a socket with unread input would make the kernel discard unsent output.
    const timer = this.#deps.scheduler.after(CLOSE_TIMEOUT_MS, () => socket.destroy())
    socket.once('close', () => timer.cancel())
    socket.end()
  }

  /** Ends the call without notifying the peer or the owner. */
  destroy(): void {
    this.#isOpen = false
    this.#early = []
    this.#socket?.destroy()
  }

  /** Ends the call and notifies the owner. */
  fail(reason: string): void {
    if (!this.#isOpen) return
    this.destroy()
    this.#deps.events.closed(reason)
  }

  #received(payload: Buffer): void {
    try {
      this.#assembler.push(payload)
    } catch (error) {
      if (!(error instanceof WireDecodeError)) throw error
      this.fail(error.message)
    }
  }

  /**
   * Also called before new input is handled. The write buffer is never empty right after an acknowledgment is written,
   * and Node emits no drain event for small writes. Without the extra call, an idle stream would reach the limit after
   * 60,000 pings.
   */
  #noteAnswersRead(): void {
    if (this.#socket?.writableLength === 0) this.#answersReadBytes = this.#stream.answeredBytes
  }

  #progressed(): void {
    if (!this.#isOpen) return
    this.#noteAnswersRead()
    if (this.#stream.answeredBytes - this.#answersReadBytes > ANSWERS_UNREAD_BYTES_MAX)
      return this.fail('the peer does not read its ping acknowledgments')
    if (!this.#wasFull || this.unsentBytes > this.#options.unsentBytesMax / 2) return
    this.#wasFull = false
    this.#deps.events.drained()
  }

  /** Each end sends at most a few messages per tick, so each is written at once, with one system call. */
  #write(buffers: readonly Buffer[]): void {
    const socket = this.#socket
    if (socket === null) return void this.#early.push(...buffers)
    if (buffers.length === 1) return void socket.write(buffers[0]!)
    let bytes = 0
    for (const { length } of buffers) bytes += length
    if (bytes <= JOINED_BYTES_MAX) return void socket.write(Buffer.concat(buffers, bytes))
    socket.cork()
    for (const buffer of buffers) socket.write(buffer)
    socket.uncork()
  }
}
