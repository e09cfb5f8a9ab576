/**
 * The public API of `kavka/testing`: a cluster of real nodes inside the test process. The compiled declarations of this
 * file are the published types, so they must not reference the implementation or other packages.
 */
import type { ApiName, ErrorName } from './testing/protocol-names.ts'
import { runCluster } from './testing/run-cluster.ts'

export type { ApiName, ErrorName }

export interface ClusterOptions {
  /** The number of nodes. Default: 1. */
  readonly nodes?: number
  /**
   * `wall` (default): the clock follows real time, and `clock.advance` moves it ahead. `manual`: records, offsets and
   * group members age only through `clock.advance`.
   */
  readonly clock?: 'wall' | 'manual'
  /**
   * Seeds the cluster's random choices: IDs, replica placement and election timeouts. Timing between nodes still
   * depends on the host.
   */
  readonly seed?: number
  /** Settings for every node, as in Kafka's `server.properties`: `{ 'num.partitions': 3 }`. */
  readonly properties?: Readonly<Record<string, string | number | boolean>>
  /** The level of log output on standard error. Default: no logging. */
  readonly log?: 'error' | 'warn' | 'info' | 'debug'
  /** Serves the web console and the HTTP API (`/api/v1`) on loopback, without authentication. Default: false. */
  readonly console?: boolean
  /**
   * Files or directories for `kavka apply`, which are applied before `startCluster` resolves. ACLs are skipped unless
   * `properties` sets an authorizer.
   */
  readonly apply?: string | readonly string[]
}

export interface Duration {
  readonly days?: number
  readonly hours?: number
  readonly minutes?: number
  readonly seconds?: number
  readonly milliseconds?: number
}

export interface ClusterClock {
  /** The cluster's current time in milliseconds since the Unix epoch. New records get this timestamp. */
  now(): number
  /**
   * Moves the clock forward without waiting. Resolves after everything that became due has run, in order: retention,
   * compaction, timeouts, delivery delays and expiry. Group members send no heartbeats in the skipped time, so they are
   * removed if it exceeds their session timeout.
   */
  advance(duration: Duration): Promise<void>
}

export interface ClusterNode {
  readonly id: number
  /** The client address as `host:port`. It stays the same across restarts and is empty before the first start. */
  readonly address: string
  readonly isUp: boolean
  /**
   * Kills the node, like `kill -9`. Clients are disconnected and its partitions fail over. Its data is kept for the
   * next start.
   */
  kill(): Promise<void>
  /** Performs a controlled shutdown, as on SIGTERM. */
  stop(): Promise<void>
  /** Starts the node after `kill` or `stop`. Resolves when it is ready. */
  start(): Promise<void>
  /** Kills the node if it is running, then starts it. */
  restart(): Promise<void>
  /** Pauses the node, like a long garbage collection pause. Its connections stay open, but it does not respond. */
  pause(): void
  resume(): void
  /** Cuts the network between this node and all other nodes. Clients can still reach it. */
  isolate(): void
  /** Undoes `isolate`. */
  rejoin(): void
  /**
   * Takes all free space of the node's disk, as another program would. The node stays up and serves consumers. Its
   * partitions fail over if enough in-sync replicas have space. Otherwise producers get a retriable error.
   */
  fillDisk(): void
  /** Undoes `fillDisk`. The node accepts records again without a restart. */
  freeDisk(): void
}

/** A fault to inject into the next matching requests. */
export interface Answer {
  /** The name of the error to return, such as `NOT_LEADER_OR_FOLLOWER`. The request is not executed. */
  readonly error?: ErrorName
  /**
   * Closes the connection without a response, `before` or `after` executing the request. The client cannot tell the two
   * apart.
   */
  readonly close?: 'before' | 'after'
  /** Delays the request by this many milliseconds. */
  readonly delayMs?: number
  /** Matches only requests for this topic. */
  readonly topic?: string
  /** Matches only requests for this group. */
  readonly group?: string
  /** Matches only requests to this node. */
  readonly node?: number
  /** Matches only requests with this client ID. */
  readonly clientId?: string
  /** The number of requests to affect. Default: 1. */
  readonly times?: number
}

export interface PendingAnswer {
  /** The number of requests affected so far. */
  readonly given: number
  /** Stops injecting the fault. */
  cancel(): void
}

export interface TopicOptions {
  /** Default: 1. */
  readonly partitions?: number
  /** The replication factor. Default: the number of nodes, at most 3. */
  readonly replicas?: number
  /** Topic settings, as for `kafka-topics --config`: `{ 'retention.ms': 60_000 }`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>
}

/** A string, bytes, or any other value, which is serialized as JSON. */
export type Content = unknown

export interface RecordToProduce {
  readonly key?: string | Uint8Array | null
  readonly value: Content
  readonly headers?: Readonly<Record<string, string>>
  /** Default: chosen by the key's hash, or 0 without a key. */
  readonly partition?: number
  /** Default: `cluster.clock.now()`. */
  readonly timestamp?: number
}

/** A record as stored in the log. */
export interface StoredRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly key: string | null
  /** The value decoded as UTF-8. */
  readonly value: string | null
  readonly headers: Readonly<Record<string, string>>
  /** Parses the value as JSON. Throws if it is not valid JSON. */
  json(): unknown
  /** The key and the value as stored, for binary formats such as Avro and Protobuf. */
  keyBytes(): Uint8Array | null
  valueBytes(): Uint8Array | null
}

export interface RecordsWanted {
  /** Waits until there are at least this many records. Default: does not wait for new records. */
  readonly count?: number
  readonly partition?: number
  /** Default: 10 seconds. */
  readonly timeoutMs?: number
}

export interface GroupMember {
  readonly memberId: string
  readonly clientId: string
}

export interface GroupOffset {
  readonly topic: string
  readonly partition: number
  /** The committed offset. */
  readonly offset: number
  /** The number of records between the committed offset and the high watermark. */
  readonly lag: number
}

/** The state of a consumer group, as reported by its coordinator. */
export interface Group {
  /**
   * `Stable`, `Empty` or `Dead`. During a rebalance: `PreparingRebalance` or `CompletingRebalance`, or `Assigning` or
   * `Reconciling` (KIP-848).
   */
  readonly state: string
  readonly members: readonly GroupMember[]
  readonly offsets: readonly GroupOffset[]
  /** The total lag of all partitions in `offsets`. */
  readonly lag: number
}

export interface Cluster {
  /** The bootstrap servers: one `host:port` per node. */
  readonly bootstrap: string[]
  /**
   * The address of the console on the first running node. It requires `console: true`. The address changes when the
   * node restarts.
   */
  readonly consoleUrl: string
  /** The address of the schema registry on the first running node. The address changes when the node restarts. */
  readonly schemaRegistryUrl: string
  /** The address of the REST Proxy on the first running node. The address changes when the node restarts. */
  readonly restProxyUrl: string
  readonly clock: ClusterClock
  readonly nodes: readonly ClusterNode[]
  /** Returns the node with this ID. IDs start at 1. */
  node(id: number): ClusterNode
  /** Returns the leader of a partition. */
  leader(topic: string, partition?: number): ClusterNode
  /**
   * Creates a network partition: each node reaches only the nodes in its own group. Clients still reach all nodes.
   * `heal` undoes it.
   */
  partition(...parts: readonly (readonly number[])[]): void
  /** Adds this latency to every message between nodes. */
  slowLinks(delayMs: number): void
  /** Undoes `partition`, `isolate` and `slowLinks`. */
  heal(): void
  /**
   * Injects a fault into the next requests of an API, so that tests need no mock broker: `cluster.answer('Produce', {
   * error: 'NOT_LEADER_OR_FOLLOWER', times: 3 })`
   */
  answer(api: ApiName, answer: Answer): PendingAnswer
  /** Creates a topic. Resolves when clients can produce to it. */
  createTopic(name: string, options?: TopicOptions): Promise<void>
  /** Produces records, creating the topic if needed. Resolves when all in-sync replicas have them. */
  produce(topic: string, ...records: readonly (RecordToProduce | string)[]): Promise<void>
  /**
   * Returns the records of a topic, ordered by partition and offset. Includes every transaction whose commit was
   * acknowledged; omits open and aborted ones.
   */
  records(topic: string, wanted?: RecordsWanted): Promise<StoredRecord[]>
  /** Describes a consumer group. With `until`, waits up to 10 seconds for the condition to hold. */
  group(id: string, until?: (group: Group) => boolean): Promise<Group>
  /** Stops the cluster and releases all timers, sockets and files. Rejects if a node crashed with an internal error. */
  stop(): Promise<void>
  /**
   * Stops the cluster at the end of the block, even if the test fails: `await using cluster = await startCluster()`.
   */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Starts a cluster of real nodes in this process. Resolves when it accepts writes. Clients connect over TCP, from this
 * or another process.
 *
 * ```js
 * const cluster = await startCluster({ nodes: 3 })
 * const kafka = new Kafka({ brokers: cluster.bootstrap })
 * // …
 * await cluster.stop()
 * ```
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  return runCluster(options)
}
