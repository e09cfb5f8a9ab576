import type { Scheduler } from '@kavka/kernel'
import type { FollowerFrame, FollowerHello, FollowerStream, LeaderFrame } from '@kavka/replication'
import { identityFields } from '../call-headers.ts'
import { CONNECT_TIMEOUT_MS } from '../grpc-client.ts'
import type { DialDeps } from '../grpc-client.ts'
import { CallSocket } from '../http2/call-socket.ts'
import { connectCall } from '../http2/connect-call.ts'
import { requestFields, statusText } from '../http2/grpc-fields.ts'
import type { HeaderFields } from '../http2/header-block.ts'
import { MESSAGE_HEAD_BYTES } from '../http2/message-sender.ts'
import type { SlabPool } from '../http2/receive-memory.ts'
import type { NodeAddress } from '../node-address.ts'
import { WireDecodeError } from '../proto-runtime.ts'
import { FETCH_PATH } from './fetch-call.ts'
import {
  decodeLeaderFrame,
  encodeFollowerFrame,
  FRAME_VERSION_HEADER,
  LEADER_FRAME_VERSION_MAX,
} from './frame-codec.ts'
import type { DialedStreamEvents } from './listener-search.ts'

/**
 * The stream is closed if the leader leaves this many bytes unread. A frame with the positions of 100,000 partitions is
 * 6 MB.
 */
const FOLLOWER_STREAM_UNSENT_BYTES_MAX = 32 * 1024 * 1024

/** The leader controls the frame size. */
const LEADER_FRAME_BYTES_MAX = 2 ** 31

export interface FollowerStreamDeps extends DialDeps {
  readonly slabs: SlabPool
}

/** Opens a stream to one listener of the leader, on a dedicated connection that closes with the stream. */
export function openFollowerStream(
  leader: NodeAddress,
  hello: FollowerHello,
  deps: FollowerStreamDeps,
  events: DialedStreamEvents,
): FollowerStream & Pick<CallSocket, 'remoteAddress'> {
  return new GrpcFollowerStream(leader, hello, deps, events)
}

class GrpcFollowerStream implements FollowerStream {
  readonly #call: CallSocket
  readonly #scheduler: Scheduler
  readonly #events: DialedStreamEvents
  readonly #cancelTimeout: () => void
  readonly #hangUp: () => void
  #isAnswered = false
  #status: string | null = null

  constructor(leader: NodeAddress, hello: FollowerHello, deps: FollowerStreamDeps, events: DialedStreamEvents) {
    const { scheduler } = deps
    this.#scheduler = scheduler
    this.#events = events
    const options = {
      role: 'client',
      messageBytesMax: LEADER_FRAME_BYTES_MAX,
      unsentBytesMax: FOLLOWER_STREAM_UNSENT_BYTES_MAX,
    } as const
    this.#call = new CallSocket(options, {
      scheduler,
      slabs: deps.slabs,
      events: {
        headers: (fields) => this.#heard(fields),
        message: (bytes) => this.#received(bytes),
        drained: () => {},
        closed: (reason) => this.#closed(this.#status ?? reason),
      },
    })
    this.#call.sendHeaders(
      new Map([
        ...requestFields(FETCH_PATH, leader),
        ...identityOf(hello),
        [FRAME_VERSION_HEADER, String(LEADER_FRAME_VERSION_MAX)],
      ]),
    )
    const timeout = scheduler.after(CONNECT_TIMEOUT_MS, () => this.#call.fail('connecting timed out'))
    this.#cancelTimeout = () => timeout.cancel()
    this.#hangUp = connectCall(this.#call, leader, deps)
  }

  get remoteAddress(): string | null {
    return this.#call.remoteAddress
  }

  get receivedCount(): number {
    return this.#call.bytesRead
  }

  send(frame: FollowerFrame): void {
    if (!this.#call.isOpen) return
    this.#call.send(encodeFollowerFrame(frame, MESSAGE_HEAD_BYTES), [], 0)
    // Deferred, because the fetcher does not expect a `closed` event during `send`.
    if (this.#call.isFull) this.#scheduler.soon(() => this.#call.fail('the leader is not reading from the stream'))
  }

  close(): void {
    this.#cancelTimeout()
    this.#call.destroy()
    this.#hangUp()
  }

  /** Response headers mean that the call was accepted. Trailers carry its final status. */
  #heard(fields: HeaderFields): void {
    this.#cancelTimeout()
    this.#status = statusText(fields) ?? this.#status
    if (!this.#isAnswered && this.#status === null) this.#events.accepted()
    this.#isAnswered = true
  }

  #received(bytes: Buffer): void {
    const frame = decodeOrReason(bytes)
    if (typeof frame === 'string') this.#call.fail(frame)
    else this.#events.frame(frame)
  }

  #closed(reason: string): void {
    this.#cancelTimeout()
    this.#hangUp()
    if (!this.#isAnswered && this.#call.isHungUp) this.#events.turnedAway(reason)
    else this.#events.closed(reason)
  }
}

function identityOf(hello: FollowerHello): [name: string, value: string][] {
  const { clusterId, followerId, followerBrokerEpoch, leaderId } = hello
  return identityFields({ clusterId, nodeId: followerId, brokerEpoch: followerBrokerEpoch, leaderId })
}

function decodeOrReason(bytes: Buffer): LeaderFrame | string {
  try {
    return decodeLeaderFrame(bytes)
  } catch (error) {
    if (error instanceof WireDecodeError) return error.message
    throw error
  }
}
