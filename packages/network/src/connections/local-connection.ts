/** A Kafka connection inside this process. It has the ordering, backpressure and throttling of a TCP connection. */
import { Duplex } from 'node:stream'
import type { ConnectionSocket } from '@kavka/client'
import type { Scheduler } from '@kavka/kernel'
import type { ClientSocket } from '../sockets/net.ts'
import { Connection } from './connection.ts'
import type { ConnectionOptions } from './connection-ports.ts'
import type { FairShares } from './fair-shares.ts'
import type { MemoryPools } from './memory/memory-pool.ts'
import type { Peer } from './peer.ts'
import type { PipelinedRequest } from './pipeline.ts'

export interface LocalConnectionDeps {
  readonly scheduler: Scheduler
  readonly pools: MemoryPools
  readonly shares: FairShares
  requestOf(frame: Buffer, peer: Peer): PipelinedRequest
}

/** Returns the client's end. */
export function connectLocally(peer: Peer, options: ConnectionOptions, deps: LocalConnectionDeps): ConnectionSocket {
  const { scheduler } = deps
  const [client, socket] = MemorySocket.pair(scheduler)
  const connection: Connection = new Connection(options, {
    socket,
    peer,
    scheduler,
    pools: deps.pools,
    budget: deps.shares.budgetOf(peer),
    events: {
      clientDetected: (begin) => {
        begin()
        return null
      },
      requestOf: (frame) => deps.requestOf(frame, peer),
      http2: () => 'gRPC is not served on a local connection',
      greeted: () => Promise.resolve('a local connection cannot authenticate as a node'),
      received: () => {},
      sent: () => {},
      refused: () => {},
      closed: () => peer.connectionEnd.happened(),
    },
  })
  client.once('close', () => connection.destroy())
  scheduler.soon(() => client.emit('connect'))
  return client
}

class MemorySocket extends Duplex implements ClientSocket {
  readonly #scheduler: Scheduler
  #other: MemorySocket = this
  /** Completes the other end's write once this end reads again. */
  #onRead: (() => void) | null = null
  bytesRead = 0
  bytesWritten = 0

  private constructor(scheduler: Scheduler) {
    super()
    this.#scheduler = scheduler
  }

  static pair(scheduler: Scheduler): readonly [MemorySocket, MemorySocket] {
    const [one, other] = [new MemorySocket(scheduler), new MemorySocket(scheduler)]
    one.#other = other
    other.#other = one
    return [one, other]
  }

  gather(): void {}

  destroySoon(): void {
    this.end(() => this.destroy())
  }

  /** Copies the bytes, because the writer reuses pooled memory. Delivery yields to the node's other connections. */
  override _writev(chunks: { chunk: Buffer }[], written: () => void): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk))
    const other = this.#other
    this.#scheduler.soon(() => {
      this.bytesWritten += bytes.length
      other.bytesRead += bytes.length
      if (other.destroyed || bytes.length === 0 || other.push(bytes)) written()
      else other.#onRead = written
    })
  }

  override _read(): void {
    const onRead = this.#onRead
    this.#onRead = null
    onRead?.()
  }

  override _destroy(error: Error | null, destroyed: (error: Error | null) => void): void {
    this.#other.destroy()
    destroyed(error)
  }
}
