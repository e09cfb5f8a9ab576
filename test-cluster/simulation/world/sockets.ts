/** Simulated TCP sockets, through which clients connect to node listeners and send frames. */
import { EventEmitter } from 'node:events'
import {
  ApiKey,
  decodeBody,
  decodeRequestHeader,
  FRAME_LENGTH_BYTES,
  writeTxnMarkersRequestCodec,
} from '@kavka/protocol'
import type { ClientSocket, HttpAnswer, HttpRequest, Net, PortServer } from '@kavka/network'
import type { Connection, Network, SimulatedProcess } from '@kavka/testkit'

type Accept = (socket: ClientSocket) => void
/** `late` means that the request was delayed until after its sender timed out and retried. */
type Fate = 'delivered' | 'lost' | 'unanswered' | 'late'

const LATE_MS_MAX = 400

/** The position of the API key in a frame. */
const API_KEY_AT = 4

const HTTP_PORT = 9_999

/** The address of a node in the network of another cluster. */
export function remoteAddressOf(nodeId: number): number {
  return 200 + nodeId
}

interface Endpoint {
  readonly host: string
  readonly port: number
}

export class Sockets {
  readonly #network: Network
  /** By node and port. */
  readonly #servers = new Map<string, Accept>()
  /** The other clusters that the nodes can reach, by their client port. */
  readonly routes = new Map<number, Sockets>()
  /** Decides what happens to each WriteTxnMarkers request between nodes. */
  fateOfMarkers: () => Fate = () => 'delivered'
  lateMs: (most: number) => number = (most) => most

  constructor(deps: { readonly network: Network }) {
    this.#network = deps.network
  }

  /** Removes the listeners of a node whose process has exited. */
  unbind(nodeId: number): void {
    for (const address of this.#servers.keys()) if (address.startsWith(`${nodeId}:`)) this.#servers.delete(address)
  }

  /** Returns the network interface for one incarnation of a node. */
  netOf(nodeId: number, process: SimulatedProcess): Net {
    return {
      createServer: (accept) => this.#serverOf(nodeId, accept),
      createHttpServer: (_answer: (request: HttpRequest) => Promise<HttpAnswer>) => ({
        port: HTTP_PORT,
        listen: () => Promise.resolve(),
        close: () => Promise.resolve(),
      }),
      connect: ({ host, port }) => {
        const remote = this.routes.get(port)
        if (remote !== undefined) return remote.#admit(remoteAddressOf(nodeId), process, { host, port })
        return this.connect(nodeId, process, Number(host.slice('node-'.length)), port)
      },
      lookUp: (host) => Promise.resolve([{ address: host, family: 4 }]),
      offerPort: () => null,
      askForPort: () => Promise.resolve(false),
    }
  }

  /** Like `connect`, but a failed attempt emits an error, as the product's client expects. */
  dial(from: number, process: SimulatedProcess, { host, port }: Endpoint): SimulatedSocket {
    const socket = this.connect(from, process, Number(host.slice('node-'.length)), port)
    const refused = (): void => void socket.emit('error', Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }))
    socket.once('close', refused)
    socket.once('connect', () => socket.off('close', refused))
    return socket
  }

  /** The connections of a remote node's previous process stay half open until this moment. */
  #admit(from: number, process: SimulatedProcess, endpoint: Endpoint): SimulatedSocket {
    if (process.isAlive && this.#network.processAt(from) !== process) {
      this.#network.unbind(from, 'up')
      this.#network.bind(from, process)
    }
    return this.dial(from, process, endpoint)
  }

  connect(from: number, process: SimulatedProcess, to: number, port: number, tap: Tap = NO_TAP): SimulatedSocket {
    const near = new SimulatedSocket(process, { remoteAddress: `node-${to}`, remotePort: port })
    let far: SimulatedSocket | null = null
    const connection: Connection = this.#network.connect(from, to, {
      accepted: () => {
        const accept = this.#servers.get(`${to}:${port}`)
        const target = this.#network.processAt(to)
        if (accept === undefined || target === null) return connection.close(to)
        far = new SimulatedSocket(target, { remoteAddress: `10.0.0.${from}`, remotePort: 50_000 })
        const take = (bytes: Buffer): void => near.arrive(bytes)
        far.carriedBy({
          written: tap.leaving,
          send: (bytes) => connection.toOpener(() => take(bytes)),
          arrive: take,
          close: () => connection.close(to),
        })
        accept(far)
        near.emit('connect')
      },
      endedAtOpener: () => near.ended(),
      endedAtTarget: () => far?.ended(),
    })
    const arrive = (bytes: Buffer): void => {
      tap.arriving()
      far?.arrive(bytes)
    }
    const send = (bytes: Buffer): void => {
      const fate = isMarkers(bytes) ? this.fateOfMarkers() : 'delivered'
      if (fate === 'delivered' || fate === 'unanswered') connection.toTarget(() => arrive(bytes))
      if (fate === 'late' && areOfNewerClients(bytes))
        this.#arriveLate(bytes, () => this.connect(from, process, to, port))
      // Break the connection after processing has started but before the response arrives.
      if (fate !== 'delivered') this.#network.later(this.#network.delayMs() * 2, () => connection.break(null, 0))
    }
    near.carriedBy({ written: NO_TAP.leaving, send, arrive, close: () => connection.close(from) })
    return near
  }

  /** Delivers the bytes later, on a connection whose responses are never read. */
  #arriveLate(bytes: Buffer, connect: () => SimulatedSocket): void {
    this.#network.later(this.lateMs(LATE_MS_MAX), () => {
      const socket = connect()
      socket.once('connect', () => socket.writeInThisTick(bytes))
    })
  }

  #serverOf(nodeId: number, accept: Accept): PortServer {
    let port = 0
    return {
      get port() {
        return port
      },
      listen: (address) => {
        port = address.port
        this.#servers.set(`${nodeId}:${port}`, accept)
        return Promise.resolve()
      },
      close: () => {
        this.#servers.delete(`${nodeId}:${port}`)
        return Promise.resolve()
      },
    }
  }
}

/** Synchronously observes the server end of a connection. */
export interface Tap {
  /** A chunk written by the client is about to be read. */
  arriving(): void
  /** The server wrote these bytes, but they have not been sent yet. The bytes are not modified afterwards. */
  leaving(bytes: Buffer): void
}

const NO_TAP: Tap = { arriving: () => {}, leaving: () => {} }

function isMarkers(frame: Buffer): boolean {
  return frame.length > API_KEY_AT + 2 && frame.readInt16BE(API_KEY_AT) === ApiKey.WriteTxnMarkers
}

/**
 * Clients that use the older transaction protocol reuse the epoch for the next transaction. A late marker is then
 * indistinguishable from a current marker. KIP-890 fixes this.
 */
function areOfNewerClients(frame: Buffer): boolean {
  const { body, apiVersion } = decodeRequestHeader(frame.subarray(FRAME_LENGTH_BYTES))
  return decodeBody(writeTxnMarkersRequestCodec, body, apiVersion).markers.every(
    ({ transactionVersion }) => transactionVersion >= 2,
  )
}

const SETTLED = Promise.resolve()

interface Written {
  readonly bytes: Buffer
  readonly sent: ((error?: Error | null) => void) | undefined
}

interface Carrier {
  written(bytes: Buffer): void
  send(bytes: Buffer): void
  /** Delivers bytes immediately. */
  arrive(bytes: Buffer): void
  close(): void
}

export class SimulatedSocket extends EventEmitter implements ClientSocket {
  readonly remoteAddress: string
  readonly remotePort: number
  readonly localAddress = ''
  readonly localPort = 0
  readonly writableLength = 0
  bytesRead = 0
  bytesWritten = 0
  allowHalfOpen = false
  readonly #process: SimulatedProcess
  #carrier: Carrier | null = null
  /** Unread chunks. After `resume`, a new chunk must not overtake them. */
  readonly #waiting: Buffer[] = []
  #isPaused = false
  #gathered: Written[] | null = null
  #isOpen = true

  constructor(process: SimulatedProcess, address: { readonly remoteAddress: string; readonly remotePort: number }) {
    super()
    this.#process = process
    this.remoteAddress = address.remoteAddress
    this.remotePort = address.remotePort
  }

  carriedBy(carrier: Carrier): void {
    this.#carrier = carrier
  }

  /** Receives bytes from the peer. Runs in this socket's process. */
  arrive(bytes: Buffer): void {
    if (!this.#isOpen) return
    this.#waiting.push(bytes)
    this.#readWaiting()
  }

  #readWaiting(): void {
    while (this.#isOpen && !this.#isPaused && this.#waiting.length > 0) {
      const bytes = this.#waiting.shift()!
      this.bytesRead += bytes.length
      this.emit('data', bytes)
    }
  }

  /** Called when the connection ends without this side closing it. */
  ended(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.emit('close')
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#process.soon(() => this.#readWaiting())
  }

  isPaused(): boolean {
    return this.#isPaused
  }

  /** Coalesces the writes of one event-loop tick. */
  gather(): void {
    if (this.#gathered !== null) return
    this.#gathered = []
    this.#process.soon(() => this.#flush())
  }

  write(bytes: Buffer, sent?: (error?: Error | null) => void): boolean {
    // Copy the bytes, because the caller may reuse its buffer after the write.
    this.writeOwn(Buffer.from(bytes), sent)
    return true
  }

  /** Writes without copying. The caller must not reuse the buffer. */
  writeOwn(bytes: Buffer, sent?: (error?: Error | null) => void): void {
    this.bytesWritten += bytes.length
    this.#carrier?.written(bytes)
    if (this.#gathered !== null) return void this.#gathered.push({ bytes, sent })
    this.#carrier?.send(bytes)
    // Use a microtask instead of a scheduler event, because this runs for every request.
    if (sent !== undefined) void SETTLED.then(() => this.#process.run(() => this.#isOpen && sent()))
  }

  /**
   * Delivers bytes while the peer process is running, as if the peer's current event and these bytes had become ready
   * in the same event-loop tick. No other data may be in flight.
   */
  writeInThisTick(bytes: Buffer): void {
    this.bytesWritten += bytes.length
    this.#carrier?.arrive(Buffer.from(bytes))
  }

  unshift(bytes: Buffer): void {
    this.#isPaused = true
    this.#waiting.unshift(bytes)
  }

  destroy(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#carrier?.close()
    this.#process.soon(() => this.emit('close'))
  }

  destroySoon(): void {
    this.#flush()
    this.destroy()
  }

  #flush(): void {
    const gathered = this.#gathered ?? []
    this.#gathered = null
    if (gathered.length === 0) return
    this.#carrier?.send(Buffer.concat(gathered.map(({ bytes }) => bytes)))
    for (const { sent } of gathered) if (this.#isOpen) sent?.()
  }
}
