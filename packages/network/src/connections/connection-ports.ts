/** The settings and the dependencies of a `Connection`. */
import type { Scheduler } from '@kavka/kernel'
import type { ClientSocket } from '../sockets/net.ts'
import type { ArrivalPacer } from './arrival-pacer.ts'
import type { MemoryPools } from './memory/memory-pool.ts'
import type { Peer } from './peer.ts'
import type { PipelinedRequest, WorkBudget } from './pipeline.ts'

export interface ConnectionOptions {
  /** `socket.request.max.bytes`. */
  readonly frameBytesMax: number
  /** The socket is not read while this many requests are in flight. */
  readonly requestsInFlightMax: number
  readonly requestBytesInFlightMax: number
  /** No further request is started while the unsent responses exceed this number of bytes. */
  readonly replyBytesWaitingMax: number
  /** See `FrameAssemblerOptions`. */
  readonly allocateFrame?: (sizeBytes: number) => Buffer
}

/** Callbacks from a connection to its listener. */
export interface ConnectionEvents {
  /**
   * Called when the peer is detected as a Kafka client. Returns the reason for closing the connection, or null. If the
   * result is null, `begin` is called when the client may be served, possibly synchronously.
   */
  clientDetected(begin: () => void): string | null
  /** Creates the request for a frame. The request owns the frame's memory. */
  requestOf(frame: Buffer): PipelinedRequest
  /**
   * Called when the peer uses HTTP/2. Returns the reason for closing the connection, or returns null after taking
   * ownership of the socket. The bytes that were already read have been pushed back into the socket.
   */
  http2(socket: ClientSocket): string | null
  /**
   * Called when the peer has started the node authentication handshake. Resolves with the reason for a failure, or
   * null. The socket is paused before and after the handshake.
   */
  greeted(socket: ClientSocket): Promise<string | null>
  /** Byte counts for the listener's metrics. */
  received(bytes: number): void
  sent(bytes: number): void
  /** Called when this side has closed the connection because of the peer's behavior. */
  refused(reason: string): void
  closed(): void
}

export interface ConnectionDeps {
  readonly socket: ClientSocket
  readonly peer: Peer
  readonly scheduler: Scheduler
  readonly pools: MemoryPools
  readonly pacer?: ArrivalPacer
  readonly budget?: WorkBudget
  readonly events: ConnectionEvents
}
