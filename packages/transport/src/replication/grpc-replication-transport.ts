import type { Socket } from 'node:net'
import { status } from '@grpc/grpc-js'
import type { Logger, Scheduler } from '@kavka/kernel'
import { assert } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type {
  FollowerHello,
  FollowerStream,
  FollowerStreamEvents,
  LeaderAddress,
  LeaderStream,
  LeaderStreamEvents,
  ReplicationTransport,
} from '@kavka/replication'
import type { CallerIdentity } from '../call-headers.ts'
import type { CredentialsOf } from '../grpc-client.ts'
import { SlabPool } from '../http2/receive-memory.ts'
import type { SingleStreamProvider } from '../service-provider.ts'
import { wrongLeaderText } from './fetch-call.ts'
import { openFollowerStream } from './follower-stream.ts'
import { ListenerSearch } from './listener-search.ts'
import { serveFollower } from './serve-follower.ts'
import type { Judgment } from './serve-follower.ts'

export interface GrpcReplicationTransportOptions {
  readonly clusterId: string
  readonly nodeId: NodeId
}

export interface GrpcReplicationTransportDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly credentialsOf: CredentialsOf
  /** The epoch of this process's registration, which it reports to probes. */
  readonly brokerEpoch?: () => number
}

type AcceptFollower = (hello: FollowerHello, stream: LeaderStream) => LeaderStreamEvents

/** The size of the node's slab pool, enough for streams from six busy leaders. */
const FREE_SLABS_MAX = 12

/** Runs replication streams as gRPC calls, with one connection per follower and leader. The framing is in http2/. */
export class GrpcReplicationTransport implements ReplicationTransport, SingleStreamProvider {
  readonly group = 'replication'
  readonly #options: GrpcReplicationTransportOptions
  readonly #deps: GrpcReplicationTransportDeps
  readonly #slabs = new SlabPool({ slabsMax: FREE_SLABS_MAX })
  #acceptFollower: AcceptFollower | null = null

  constructor(options: GrpcReplicationTransportOptions, deps: GrpcReplicationTransportDeps) {
    this.#options = options
    this.#deps = deps
  }

  openStream(leader: LeaderAddress, hello: FollowerHello, events: FollowerStreamEvents): FollowerStream {
    assert(leader.id === hello.leaderId, 'the leader of the stream differs from the one in the handshake', {
      leader: leader.id,
      hello: hello.leaderId,
    })
    const deps = { ...this.#deps, slabs: this.#slabs }
    return new ListenerSearch(
      leader,
      (endpoint, streamEvents) => openFollowerStream(endpoint, hello, deps, streamEvents),
      events,
    )
  }

  onFollower(accept: AcceptFollower): void {
    assert(this.#acceptFollower === null, 'followers are accepted by one replica manager')
    this.#acceptFollower = accept
  }

  serve(socket: Socket, start: Buffer): void {
    serveFollower(socket, start, this.#options.clusterId, {
      ...this.#deps,
      slabs: this.#slabs,
      judge: (caller) => this.#judge(caller),
    })
  }

  #judge(caller: CallerIdentity): Judgment {
    const hello = helloOf(caller)
    if (hello.leaderId !== this.#options.nodeId) {
      const details = wrongLeaderText(this.#options.nodeId, hello.leaderId, this.#deps.brokerEpoch?.())
      return { ok: false, error: { code: status.FAILED_PRECONDITION, details } }
    }
    const accept = this.#acceptFollower
    if (accept === null) return { ok: false, error: { code: status.UNAVAILABLE, details: 'not started yet' } }
    return { ok: true, value: (stream) => accept(hello, stream) }
  }
}

function helloOf({ clusterId, nodeId, brokerEpoch, leaderId }: CallerIdentity): FollowerHello {
  return { clusterId, followerId: nodeId, followerBrokerEpoch: brokerEpoch, leaderId: leaderId as NodeId }
}
