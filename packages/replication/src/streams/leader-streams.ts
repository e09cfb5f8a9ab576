/** The incoming follower streams. There is one per follower, and the newest broker epoch wins. */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { BacklogOptions } from './backlog-reads.ts'
import { LeaderStreamServer } from './leader-stream.ts'
import type { Partition } from '../partition/partition.ts'
import type { FollowerHello, LeaderStream, LeaderStreamEvents, PartitionKey } from '../ports.ts'
import type { ReplicationThrottles } from './replication-throttle.ts'
import type { ReplicationCounters } from '../replication-counters.ts'

export interface LeaderStreamsOptions extends BacklogOptions {
  readonly clusterId: string
  readonly localId: NodeId
}

export interface LeaderStreamsDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly counters: ReplicationCounters
  readonly find: (key: PartitionKey) => Partition | null
  readonly throttle: ReplicationThrottles['leader']
  /** Returns -1 if the broker is not in the local metadata. */
  readonly brokerEpochOf: (id: NodeId) => number
}

const REFUSED: LeaderStreamEvents = { frame: () => {}, drained: () => {}, closed: () => {} }

export class LeaderStreams {
  readonly #options: LeaderStreamsOptions
  readonly #dependencies: LeaderStreamsDependencies
  readonly #streams = new Map<NodeId, LeaderStreamServer>()
  #stopped = false

  constructor(options: LeaderStreamsOptions, dependencies: LeaderStreamsDependencies) {
    this.#options = options
    this.#dependencies = dependencies
  }

  get size(): number {
    return this.#streams.size
  }

  of(followerId: NodeId): Pick<LeaderStreamServer, 'onTimeMs'> | undefined {
    return this.#streams.get(followerId)
  }

  accept(hello: FollowerHello, stream: LeaderStream): LeaderStreamEvents {
    const problem = this.#problemWith(hello)
    if (problem !== null) {
      stream.close(problem)
      return REFUSED
    }
    this.#streams.get(hello.followerId)?.close('replaced by a newer stream of the same follower')
    const server = this.#serve(hello, stream)
    this.#streams.set(hello.followerId, server)
    return server
  }

  partitionChanged(partition: Partition): void {
    for (const stream of this.#streams.values()) stream.partitionChanged(partition)
  }

  /** Closes the stream of a follower that has re-registered with a newer epoch (KIP-903). */
  brokerChanged(id: NodeId): void {
    const stream = this.#streams.get(id)
    if (stream !== undefined && stream.followerBrokerEpoch < this.#dependencies.brokerEpochOf(id)) {
      stream.close('stale broker epoch')
    }
  }

  stop(): void {
    this.#stopped = true
    for (const stream of this.#streams.values()) stream.close('the leader is shutting down')
  }

  #problemWith(hello: FollowerHello): string | null {
    if (this.#stopped) return 'the leader is shutting down'
    if (hello.clusterId !== this.#options.clusterId) return 'cluster ID mismatch'
    if (hello.leaderId !== this.#options.localId) return `this is broker ${this.#options.localId}`
    if (hello.followerId === this.#options.localId) return 'a broker does not follow itself'
    const newest = Math.max(
      this.#dependencies.brokerEpochOf(hello.followerId),
      this.#streams.get(hello.followerId)?.followerBrokerEpoch ?? -1,
    )
    return hello.followerBrokerEpoch < newest ? 'stale broker epoch' : null
  }

  #serve(hello: FollowerHello, stream: LeaderStream): LeaderStreamServer {
    const server: LeaderStreamServer = new LeaderStreamServer(
      {
        followerId: hello.followerId,
        followerBrokerEpoch: hello.followerBrokerEpoch,
        frameBytesMax: this.#options.frameBytesMax,
        backlogFrameBytesMax: this.#options.backlogFrameBytesMax,
      },
      {
        ...this.#dependencies,
        stream,
        onClosed: () => {
          if (this.#streams.get(hello.followerId) === server) this.#streams.delete(hello.followerId)
        },
      },
    )
    return server
  }
}
