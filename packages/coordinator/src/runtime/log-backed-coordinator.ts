import { Signal } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { CoordinatorCore, Correlation, Now } from './coordinator-core.ts'
import { CoordinatorPartition } from './coordinator-partition.ts'

/** A restart loads all partitions at once. Together they buffer at most this many times `loadBufferBytes`. */
const LOAD_BUFFERS_MAX = 4

export interface LogBackedCoordinatorOptions {
  /** The internal topic that holds the state. */
  readonly topic: string
  /** A request that waits longer than this for replication gets a retriable error. */
  readonly writeTimeoutMs: number
  /** The maximum number of bytes buffered before replay. */
  readonly loadBufferBytes: number
}

export interface LogBackedCoordinatorDependencies<Core> {
  readonly replicas: ReplicaManager
  readonly scheduler: Scheduler
  /** Clock for session and offset expiry. Default: `scheduler`. */
  readonly calendar?: Scheduler
  readonly logger: Logger
  createCore(partition: number): Core
  onLoaded?(partition: number, core: Core, elapsedMs: number): void
}

/** `failed` means that the load will be retried shortly. */
export type PartitionState = 'loading' | 'active' | 'failed'

/**
 * The runtime that all coordinators share. It tracks the leadership of an internal topic's partitions and runs a core
 * for each partition that this broker leads. It handles loading, appends, responses and timers.
 */
export class LogBackedCoordinator<Core extends CoordinatorCore> {
  readonly #options: LogBackedCoordinatorOptions
  readonly #dependencies: LogBackedCoordinatorDependencies<Core>
  readonly #partitions = new Map<number, CoordinatorPartition<Core>>()
  readonly #changes = new Map<number, Signal>()
  #stopped = false

  constructor(options: LogBackedCoordinatorOptions, dependencies: LogBackedCoordinatorDependencies<Core>) {
    this.#options = options
    this.#dependencies = dependencies
    dependencies.replicas.onLeadership(options.topic, {
      elected: (partition, leaderEpoch) => this.#elected(partition, leaderEpoch),
      resigned: (partition, leaderEpoch) => this.#resigned(partition, leaderEpoch),
    })
  }

  /**
   * Resolves with the core's response. `refused` builds the error response if the core is unavailable or is unloaded
   * before it responds.
   */
  request<Answer>(
    partition: number,
    operation: (core: Core, correlation: Correlation<Answer>, now: Now) => void,
    refused: (errorCode: number) => Answer,
  ): Promise<Answer> {
    const owned = this.#partitions.get(partition)
    if (owned === undefined) return Promise.resolve(refused(ErrorCode.NOT_COORDINATOR))
    return owned.request(operation, refused)
  }

  /** Like `request`, for operations that respond synchronously. */
  ask<Answer>(
    partition: number,
    operation: (core: Core, now: Now) => Answer,
    refused: (errorCode: number) => Answer,
  ): Answer {
    const owned = this.#partitions.get(partition)
    return owned === undefined ? refused(ErrorCode.NOT_COORDINATOR) : owned.ask(operation, refused)
  }

  /** Notifies when appends to the partition have completed or failed, and when its core is loaded or unloaded. */
  changesOf(partition: number): Signal {
    return this.#changes.getOrInsertComputed(partition, () => new Signal())
  }

  /** Runs an operation on every loaded core. */
  askAll(operation: (core: Core, now: Now) => void): void {
    for (const partition of this.#partitions.values()) partition.ask(operation, () => {})
  }

  /** Cores that are loaded. */
  *cores(): Iterable<Core> {
    for (const { core } of this.#partitions.values()) if (core !== null) yield core
  }

  /** Returns null unless this broker leads the partition and has loaded it. */
  coreOf(partition: number): Core | null {
    return this.#partitions.get(partition)?.core ?? null
  }

  /** Null unless this broker leads the partition. */
  leaderEpochOf(partition: number): number | null {
    return this.#partitions.get(partition)?.leaderEpoch ?? null
  }

  /** Whether this broker leads the partition and has loaded it. */
  isLoaded(partition: number): boolean {
    return this.#partitions.get(partition)?.state === 'active'
  }

  /** Resolves when the partition's load has ended, or after `timeoutMs`. Null if the partition is not loading. */
  loadOf(partition: number, timeoutMs: number): Promise<unknown> | null {
    const hasEnded = (): boolean => this.#partitions.get(partition)?.state !== 'loading'
    return hasEnded() ? null : this.changesOf(partition).until(hasEnded, this.#dependencies.scheduler, timeoutMs)
  }

  get isLoading(): boolean {
    for (const { core } of this.#partitions.values()) if (core === null) return true
    return false
  }

  /** The number of partitions that this broker leads and that are in the given state. */
  countOf(state: PartitionState): number {
    return [...this.#partitions.values()].filter((partition) => partition.state === state).length
  }

  /** Fails all pending requests and accepts no more. */
  stop(): void {
    this.#stopped = true
    for (const partition of this.#partitions.values()) partition.close()
    this.#partitions.clear()
  }

  #elected(partition: number, leaderEpoch: LeaderEpoch): void {
    if (this.#stopped) return
    const current = this.#partitions.get(partition)
    if (current !== undefined) {
      current.reelected(leaderEpoch)
      return
    }
    const owned = this.#newPartition(partition, leaderEpoch)
    this.#partitions.set(partition, owned)
    owned.load()
  }

  /** Ends any leadership up to the given epoch. A leadership in a later epoch is not affected. */
  #resigned(partition: number, leaderEpoch: LeaderEpoch): void {
    const current = this.#partitions.get(partition)
    if (current === undefined || current.leaderEpoch > leaderEpoch) return
    current.close()
    this.#partitions.delete(partition)
    const name = `${this.#options.topic}-${partition}`
    this.#dependencies.logger.info(
      { event: 'coordinator-resigned', partition: name, leaderEpoch },
      `Resigned as the coordinator for partition ${name}: this broker is not its leader`,
    )
  }

  #newPartition(partition: number, leaderEpoch: LeaderEpoch): CoordinatorPartition<Core> {
    const { replicas, scheduler, calendar = scheduler, logger } = this.#dependencies
    const { topic, writeTimeoutMs } = this.#options
    const loadBufferBytes = (): number =>
      Math.ceil(this.#options.loadBufferBytes * Math.min(1, LOAD_BUFFERS_MAX / this.countOf('loading')))
    return new CoordinatorPartition(
      { writeTimeoutMs, leaderEpoch, loadBufferBytes },
      {
        replicas,
        scheduler,
        calendar,
        logger: logger.child({ topic, partition }),
        changes: this.changesOf(partition),
        view: () => replicas.partition({ topic, partition }),
        createCore: () => this.#dependencies.createCore(partition),
        onLoaded: (core, elapsedMs) => this.#dependencies.onLoaded?.(partition, core, elapsedMs),
      },
    )
  }
}
