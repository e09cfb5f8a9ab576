/**
 * Holds a call for several partitions until all their leaders are connected. Otherwise, each attempt of the application
 * during an outage would write the records of the healthy partitions again. Later calls that share a partition wait
 * behind it.
 */
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { BrokerError, DeadlineError } from '../errors.ts'
import type { ProducerConfig } from './producer-keys.ts'

interface HeldCall {
  readonly partitions: readonly TopicPartition[]
  /** The call may be sent if the error is null. */
  readonly done: (error: Error | null) => void
  readonly deadlineMs: number
  /** The end of the backoff. Failures before then do not count against `retries`. */
  retryMs: number
  failures: number
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export class LeaderGate {
  readonly #client: KafkaClient
  readonly #config: ProducerConfig
  /** Oldest first. */
  readonly #held: HeldCall[] = []
  /** Invariant: has exactly the partitions of the held calls. */
  readonly #blocked = new Map<string, TopicPartition>()
  readonly #connecting = new Set<number>()
  /** The error of the last connection attempt to each broker. */
  readonly #errors = new Map<number, Error>()
  #isWatching = false

  constructor(client: KafkaClient, config: ProducerConfig) {
    this.#client = client
    this.#config = config
  }

  admits(partitions: readonly TopicPartition[]): boolean {
    if (this.#blocked.size > 0 && partitions.some((one) => this.#blocked.has(keyOf(one)))) return false
    return partitions.length < 2 || this.#missingLeaders(partitions).length === 0
  }

  hold(partitions: readonly TopicPartition[], done: HeldCall['done']): void {
    const nowMs = this.#client.scheduler.monotonicMs()
    this.#keep({ partitions, done, deadlineMs: nowMs + this.#config.deliveryTimeoutMs, retryMs: nowMs, failures: 0 })
    for (const nodeId of this.#missingLeaders(partitions)) if (!this.#errors.has(nodeId)) void this.#connect(nodeId)
    if (!this.#isWatching) void this.#watch()
  }

  #keep(call: HeldCall): void {
    this.#held.push(call)
    for (const one of call.partitions) this.#blocked.set(keyOf(one), one)
  }

  #takeAll(): readonly HeldCall[] {
    this.#blocked.clear()
    return this.#held.splice(0)
  }

  /** -1 stands for offline partitions. Partitions with one common leader fail together, so they need no check. */
  #missingLeaders(partitions: readonly TopicPartition[]): number[] {
    // The sender reports a deleted topic, or creates it again.
    const leaders = new Set(partitions.flatMap((one) => this.#client.cluster.partition(one)?.leaderId ?? []))
    if (leaders.size === 1 && !leaders.has(-1)) return []
    return [...leaders].filter((nodeId) => !this.#client.isConnectedTo(nodeId))
  }

  async #connect(nodeId: number): Promise<void> {
    if (nodeId < 0 || this.#connecting.has(nodeId)) return
    this.#connecting.add(nodeId)
    try {
      await this.#client.connectTo(nodeId)
      this.#errors.delete(nodeId)
      this.#release(() => null)
    } catch (error) {
      if (this.#isWatching) this.#errors.set(nodeId, (error instanceof DeadlineError ? error.cause : error) as Error)
    }
    this.#connecting.delete(nodeId)
  }

  async #watch(): Promise<void> {
    this.#isWatching = true
    try {
      while (this.#held.length > 0) {
        const topics = new Set(Array.from(this.#blocked.values(), ({ topic }) => topic))
        await this.#client.refresh([...topics], { retriesMax: 0 }).catch((error: unknown) => {
          if (!isRetriable(error)) throw error
        })
        this.#release((call) => this.#countFailure(call))
        for (const nodeId of this.#missingLeaders([...this.#blocked.values()])) void this.#connect(nodeId)
        await this.#client.pause(this.#client.config.retryBackoffMs)
      }
    } catch (error) {
      for (const { done } of this.#takeAll()) done(error as Error)
    }
    this.#errors.clear()
    this.#isWatching = false
  }

  #release(finalErrorOf: (call: HeldCall) => Error | null): void {
    for (const call of this.#takeAll()) {
      const isAdmitted = this.admits(call.partitions)
      const error = isAdmitted ? null : finalErrorOf(call)
      if (isAdmitted || error !== null) call.done(error)
      else this.#keep(call)
    }
  }

  /** Returns an error if the call has no retries left. */
  #countFailure(call: HeldCall): Error | null {
    const { scheduler, retryPolicy, config } = this.#client
    const nowMs = scheduler.monotonicMs()
    if (nowMs < call.retryMs) return null
    const nodeId = this.#missingLeaders(call.partitions).find((one) => one < 0 || this.#errors.has(one))
    if (nodeId === undefined && nowMs < call.deadlineMs) return null
    const cause = this.#errors.get(nodeId ?? -1) ?? new BrokerError(ErrorCode.LEADER_NOT_AVAILABLE)
    if (!isRetriable(cause)) return cause
    const attempts = ++call.failures
    const lastBackoffMs = retryPolicy?.backoffMs(attempts) ?? config.retryBackoffMs
    call.retryMs = Math.min(call.deadlineMs, nowMs + lastBackoffMs)
    if (attempts <= this.#config.retries && nowMs < call.deadlineMs) return null
    return new DeadlineError('Produce', { attempts, neverSent: true, cause, lastBackoffMs })
  }
}
