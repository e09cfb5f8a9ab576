/**
 * Replication streams over the simulated network. Frames are copied and delivered in order, and a stream ends when its
 * connection ends.
 */
import { every } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { STREAM_PING_INTERVAL_MS } from '@kavka/replication'
import type {
  FollowerFrame,
  FollowerHello,
  FollowerStream,
  FollowerStreamEvents,
  LeaderFrame,
  LeaderStream,
  LeaderStreamEvents,
  ReplicationTransport,
} from '@kavka/replication'
import type { WireConnection, Wires } from './wires.ts'

export type AcceptFollower = (hello: FollowerHello, stream: LeaderStream) => LeaderStreamEvents

export interface TransportDependencies {
  readonly wires: Pick<Wires, 'connect'>
  /** Returns the follower handler of that broker, or null if it is not running. */
  readonly acceptOf: (id: NodeId) => AcceptFollower | null
  /** If this frame fills the stream's buffer, returns the time until the buffer drains. Otherwise returns null. */
  readonly congestionMs: () => number | null
  /** Called just before a leader frame is delivered. */
  readonly receiving: (frame: LeaderFrame) => void
  readonly scheduler: Scheduler
}

export class WiredReplicationTransport implements ReplicationTransport {
  readonly #nodeId: NodeId
  readonly #dependencies: TransportDependencies
  accept: AcceptFollower | null = null

  constructor(options: { readonly nodeId: NodeId }, dependencies: TransportDependencies) {
    this.#nodeId = options.nodeId
    this.#dependencies = dependencies
  }

  onFollower(accept: AcceptFollower): void {
    this.accept = accept
  }

  openStream(leader: { readonly id: NodeId }, hello: FollowerHello, events: FollowerStreamEvents): FollowerStream {
    const { wires, acceptOf, scheduler } = this.#dependencies
    let receivedCount = 0
    const pong = (): void => connection.toOpener(() => receivedCount++)
    const pings = every(scheduler, STREAM_PING_INTERVAL_MS, () => connection.toTarget(pong))
    const received = (frame: LeaderFrame): void => {
      receivedCount++
      events.frame(frame)
    }
    let leaderEvents: LeaderStreamEvents | null = null
    const connection: WireConnection = wires.connect(this.#nodeId, leader.id, {
      accepted: () => {
        const accept = acceptOf(leader.id)
        if (accept === null) return connection.close(leader.id)
        leaderEvents = accept(
          hello,
          this.#leaderStream(leader.id, connection, received, () => leaderEvents),
        )
      },
      endedAtOpener: () => {
        pings.cancel()
        events.closed('the stream broke')
      },
      endedAtTarget: () => leaderEvents?.closed(),
    })
    return {
      get receivedCount() {
        return receivedCount
      },
      send: (frame: FollowerFrame) => connection.toTarget(() => leaderEvents?.frame(frame)),
      close: () => {
        pings.cancel()
        connection.close(this.#nodeId)
      },
    }
  }

  #leaderStream(
    leaderId: NodeId,
    connection: WireConnection,
    received: (frame: LeaderFrame) => void,
    mine: () => LeaderStreamEvents | null,
  ): LeaderStream {
    const { congestionMs, receiving, scheduler } = this.#dependencies
    return {
      send: (frame) => {
        const copy = copyOf(frame)
        connection.toOpener(() => {
          receiving(copy)
          received(copy)
          scheduler.soon(() => wipe(copy))
        })
        const fullMs = congestionMs()
        if (fullMs === null) return true
        scheduler.after(fullMs, () => connection.isOpen && mine()?.drained())
        return false
      },
      unsentBytes: 0,
      close: () => connection.close(leaderId),
    }
  }
}

/** Copies the records, because real hosts share no memory. */
function copyOf(frame: LeaderFrame): LeaderFrame {
  return {
    partitions: frame.partitions.map((entry) => ({
      ...entry,
      records: entry.records.map((piece) => Buffer.from(piece)),
    })),
  }
}

/**
 * Overwrites the records after the current tick, because a real connection reuses its buffers. This exposes code that
 * keeps references to the records.
 */
function wipe({ partitions }: LeaderFrame): void {
  for (const { records } of partitions) for (const piece of records) piece.fill(0xdd)
}
